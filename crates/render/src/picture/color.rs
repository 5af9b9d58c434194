//! The color palette shared by the page and exported pictures.

use quorate_protocol_api::view_model::SemanticColor;

/// A semantic color, resolved to RGB by a [`Theme`] or by the style sheet.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum ColorToken {
    None,
    /// The page background.
    Background,
    /// The fill of surfaces on top of the background.
    Panel,
    Foreground,
    Muted,
    Border,
    Accent,
    Success,
    SuccessSoft,
    Danger,
    DangerSoft,
    Pending,
    PendingSoft,
    /// The fill of a vote that has not decided anything yet.
    Vote,
    AccentSoft,
    Inactive,
    InactiveSoft,
    Client,
    /// The color of the later of two competing counts.
    Rival,
    RivalSoft,
    Term1,
    Term2,
    Term3,
    Term4,
    Term5,
    Term6,
    Term7,
}

/// Opacity of the tint behind one side of a partition, low enough to keep text on it legible.
pub(crate) const TINT_OPACITY: f64 = 0.045;

/// The color scheme of an exported picture.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum Theme {
    #[default]
    Light,
    Dark,
}

impl ColorToken {
    /// Every token except `None`, in declaration order, with its CSS variable and its light and
    /// dark values.
    pub const ALL: [(ColorToken, &'static str, [&'static str; 2]); 26] = [
        (
            ColorToken::Background,
            "var(--surface)",
            ["#ffffff", "#151a23"],
        ),
        (ColorToken::Panel, "var(--panel)", ["#ffffff", "#1a1f29"]),
        (
            ColorToken::Foreground,
            "var(--foreground)",
            ["#1d2330", "#e8eaf0"],
        ),
        (ColorToken::Muted, "var(--muted)", ["#5b6475", "#9aa4b5"]),
        (ColorToken::Border, "var(--border)", ["#dcd9d0", "#3a4252"]),
        (ColorToken::Accent, "var(--accent)", ["#2f5bd7", "#86a6ff"]),
        (
            ColorToken::Success,
            "var(--success)",
            ["#08704f", "#3ecf9a"],
        ),
        (
            ColorToken::SuccessSoft,
            "var(--success-soft)",
            ["#d8f0e6", "#12352a"],
        ),
        (ColorToken::Danger, "var(--danger)", ["#b03a0a", "#ff8a5c"]),
        (
            ColorToken::DangerSoft,
            "var(--danger-soft)",
            ["#fbe3d6", "#40241a"],
        ),
        (
            ColorToken::Pending,
            "var(--pending)",
            ["#7a6000", "#e6c34d"],
        ),
        (
            ColorToken::PendingSoft,
            "var(--pending-soft)",
            ["#f7edc8", "#3a3214"],
        ),
        (ColorToken::Vote, "var(--vote)", ["#ffe08a", "#5c4a10"]),
        (
            ColorToken::AccentSoft,
            "var(--accent-soft)",
            ["#e3eafc", "#1f2b4d"],
        ),
        (
            ColorToken::Inactive,
            "var(--inactive)",
            ["#7c8492", "#6f7a8d"],
        ),
        (
            ColorToken::InactiveSoft,
            "var(--inactive-soft)",
            ["#eceae4", "#232936"],
        ),
        (ColorToken::Client, "var(--client)", ["#6b4bb8", "#b79bff"]),
        (ColorToken::Rival, "var(--rival)", ["#9c3a78", "#ee8fc4"]),
        (
            ColorToken::RivalSoft,
            "var(--rival-soft)",
            ["#f6e0ee", "#43203a"],
        ),
        (ColorToken::Term1, "var(--term-1)", ["#5f6c84", "#9aa8c0"]),
        (ColorToken::Term2, "var(--term-2)", ["#a3447b", "#ee8fc4"]),
        (ColorToken::Term3, "var(--term-3)", ["#17759f", "#62bfe6"]),
        (ColorToken::Term4, "var(--term-4)", ["#ad4a10", "#ffab73"]),
        (ColorToken::Term5, "var(--term-5)", ["#2a4fc0", "#93adff"]),
        (ColorToken::Term6, "var(--term-6)", ["#7d3cc2", "#cba4ff"]),
        (ColorToken::Term7, "var(--term-7)", ["#b52d3a", "#ff9a9e"]),
    ];

    fn table_entry(self) -> Option<&'static (ColorToken, &'static str, [&'static str; 2])> {
        // `None` has discriminant 0 and no entry in the table.
        ColorToken::ALL.get((self as usize).checked_sub(1)?)
    }

    /// Returns the color as `#rrggbb`, or `none`.
    pub fn hex(self, theme: Theme) -> &'static str {
        self.table_entry()
            .map_or("none", |(.., colors)| colors[theme as usize])
    }

    /// Returns the CSS `var()` expression, which follows the page's current theme.
    pub fn css(self) -> &'static str {
        self.table_entry()
            .map_or("none", |(_, variable, _)| variable)
    }

    pub(crate) fn from_semantic(color: SemanticColor) -> ColorToken {
        match color {
            SemanticColor::Neutral => ColorToken::Muted,
            SemanticColor::Accent => ColorToken::Accent,
            SemanticColor::Success => ColorToken::Success,
            SemanticColor::Danger => ColorToken::Danger,
            SemanticColor::Pending => ColorToken::Pending,
            SemanticColor::Inactive => ColorToken::Inactive,
            SemanticColor::Client => ColorToken::Client,
        }
    }

    /// Returns the color of a term. Terms cycle through seven colors, as many as Figure 7 of the
    /// Raft paper needs. None is green or yellow, which say whether an entry is committed.
    pub fn for_term(term: u32) -> ColorToken {
        let colors = [
            ColorToken::Term1,
            ColorToken::Term2,
            ColorToken::Term3,
            ColorToken::Term4,
            ColorToken::Term5,
            ColorToken::Term6,
            ColorToken::Term7,
        ];
        colors[term.saturating_sub(1) as usize % colors.len()]
    }

    /// Returns the color of the `index`th twin (one of the honest copies that simulate a Byzantine
    /// node). Twins cycle through three colors.
    pub(crate) fn for_twin(index: usize) -> ColorToken {
        [ColorToken::Term3, ColorToken::Term2, ColorToken::Term4][index % 3]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seven_successive_terms_have_different_colors() {
        for theme in [Theme::Light, Theme::Dark] {
            let colors = (1..=7).map(|term| ColorToken::for_term(term).hex(theme));
            assert_eq!(colors.collect::<std::collections::BTreeSet<_>>().len(), 7);
        }
    }

    #[test]
    fn color_table_is_ordered_and_differs_by_theme() {
        for (index, (color, ..)) in ColorToken::ALL.into_iter().enumerate() {
            assert_eq!(
                color as usize,
                index + 1,
                "the table is in declaration order"
            );
            assert_ne!(color.hex(Theme::Light), color.hex(Theme::Dark));
        }
    }
}
