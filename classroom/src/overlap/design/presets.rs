//! The quorum systems of the textbooks.

use quorate_core::i18n::TextKey;
use quorate_core::key;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Preset {
    Majority,
    Sizes,
    Weighted,
    /// A write takes a row, and a read a column.
    Grid,
    RowAndColumn,
    /// A majority of the nodes in each of a majority of three zones.
    Zones,
    List,
}

impl Preset {
    pub const ALL: [Preset; 7] = [
        Preset::Majority,
        Preset::Sizes,
        Preset::Weighted,
        Preset::Grid,
        Preset::RowAndColumn,
        Preset::Zones,
        Preset::List,
    ];

    /// Returns the id of the preset's button, and its label.
    pub(crate) fn button(self) -> (&'static str, TextKey) {
        match self {
            Preset::Majority => ("design-majority", key!("design.preset.majority")),
            Preset::Sizes => ("design-sizes", key!("design.preset.sizes")),
            Preset::Weighted => ("design-weighted", key!("design.preset.weighted")),
            Preset::Grid => ("design-grid", key!("design.preset.grid")),
            Preset::RowAndColumn => (
                "design-row-and-column",
                key!("design.preset.row_and_column"),
            ),
            Preset::Zones => ("design-zones", key!("design.preset.zones")),
            Preset::List => ("design-list", key!("design.preset.list")),
        }
    }

    /// Returns the expression for writes, and that for reads if it differs.
    pub fn expressions(self) -> [&'static str; 2] {
        match self {
            Preset::Majority => ["3 of (1, 2, 3, 4, 5)", ""],
            Preset::Sizes => ["4 of (1, 2, 3, 4, 5, 6)", "3 of (1, 2, 3, 4, 5, 6)"],
            Preset::Weighted => ["4 of (1, 1, 1, 2, 3, 4, 5)", ""],
            Preset::Grid => [
                "(1 and 2 and 3) or (4 and 5 and 6) or (7 and 8 and 9)",
                "(1 and 4 and 7) or (2 and 5 and 8) or (3 and 6 and 9)",
            ],
            Preset::RowAndColumn => [
                "((1 and 2 and 3) or (4 and 5 and 6) or (7 and 8 and 9)) and \
                 ((1 and 4 and 7) or (2 and 5 and 8) or (3 and 6 and 9))",
                "",
            ],
            Preset::Zones => ["2 of (2 of (1, 2, 3), 2 of (4, 5, 6), 2 of (7, 8, 9))", ""],
            Preset::List => [
                "(1 and 2) or (1 and 3 and 4) or (2 and 3 and 5) or (2 and 4 and 5)",
                "",
            ],
        }
    }
}
