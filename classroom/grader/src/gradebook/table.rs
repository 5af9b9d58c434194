//! Tables of translated text, and their export as CSV.

use std::fmt;

use quorate_core::csv::push_row;
use quorate_sim::scenario::parse::is_bidi_control;

/// Spreadsheets evaluate a cell that starts with one of these characters as a formula.
const FORMULA_PREFIXES: [char; 8] = ['=', '+', '-', '@', '＝', '＋', '－', '＠'];

/// The longest cell that Excel reads. It spills a longer one into the next row.
const MAX_CELL_CHARS: usize = 32_767;

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Table {
    pub header: Vec<String>,
    /// Each row has one cell per header.
    pub rows: Vec<Vec<Cell>>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Cell {
    /// One line of text, which may come from a student.
    Text(String),
    Number(u32),
    /// A URL that replays a failure.
    Link(String),
}

impl Cell {
    pub(super) const EMPTY: Cell = Cell::Text(String::new());

    pub(super) fn text(text: &str) -> Cell {
        Cell::Text(printable(text))
    }
}

/// Removes the control characters with which a student's text could break a row, reorder it or
/// drive a terminal.
pub fn printable(text: &str) -> String {
    text.replace(is_bidi_control, "")
        .replace(char::is_control, " ")
}

impl fmt::Display for Cell {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Cell::Text(text) | Cell::Link(text) => f.write_str(text),
            Cell::Number(number) => number.fmt(f),
        }
    }
}

impl Table {
    /// Returns the table as CSV (RFC 4180). It starts with a byte order mark, without which Excel
    /// does not read UTF-8.
    pub(super) fn to_csv(&self) -> String {
        let header = self.header.iter().map(|name| Cell::text(name)).collect();
        let mut csv = String::from('\u{feff}');
        for row in std::iter::once(&header).chain(&self.rows) {
            push_row(&mut csv, row.iter().map(csv_field));
        }
        csv
    }
}

/// Returns the text of a cell in a form that is safe to open in a spreadsheet.
fn csv_field(cell: &Cell) -> String {
    let text = cell.to_string();
    if text.chars().count() > MAX_CELL_CHARS {
        return String::new();
    }
    // Where Excel splits at semicolons instead of commas, a cell can also start after one.
    let parts: Vec<String> = text.split(';').map(escape_formula).collect();
    parts.join(";")
}

fn escape_formula(text: &str) -> String {
    let content = text.trim_start_matches(|c: char| c.is_whitespace() || c == '"');
    if content.starts_with(FORMULA_PREFIXES) {
        format!("'{text}")
    } else {
        text.to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn csv_has_a_byte_order_mark_and_quotes_special_characters() {
        let table = Table {
            header: vec!["学生".to_owned(), "Score".to_owned()],
            rows: vec![vec![Cell::text("Lee, \"Ann\"\n张"), Cell::Number(3)]],
        };
        let expected = "\u{feff}学生,Score\r\n\"Lee, \"\"Ann\"\" 张\",3\r\n";
        assert_eq!(table.to_csv(), expected);
    }

    #[test]
    fn text_cannot_reorder_its_row() {
        assert_eq!(Cell::text("a\u{202e}b\u{2067}").to_string(), "ab");
    }

    #[test]
    fn formulas_are_escaped() {
        for (text, field) in [
            ("=1+1", "'=1+1"),
            ("\t@SUM(A1)", "' @SUM(A1)"),
            ("-2,3", "'-2,3"),
            ("ann;=1+1", "ann;'=1+1"),
            ("x = 4", "x = 4"),
        ] {
            assert_eq!(csv_field(&Cell::text(text)), field);
        }
    }
}
