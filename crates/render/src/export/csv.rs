//! Exports the client history as CSV (RFC 4180).

use quorate_core::i18n::{Lang, command};
use quorate_run::Run;

/// A history limit that includes every retained operation.
const ALL: usize = usize::MAX;

/// Returns one row per operation. Times are in microseconds, and unknown values are empty cells.
pub fn history(player: &Run, lang: Lang) -> String {
    let mut out = String::from("client,number,command,call_us,return_us,outcome,value\r\n");
    for seen in player.history(ALL) {
        let returned = seen.answered.map(|(at, _)| at.0.to_string());
        let (outcome, value) = seen.outcome();
        let cells = [
            seen.client.letter().to_string(),
            seen.number.to_string(),
            command(seen.command, lang),
            seen.asked.0.to_string(),
            returned.unwrap_or_default(),
            outcome.to_owned(),
            value.map(|value| value.to_string()).unwrap_or_default(),
        ];
        out.push_str(&cells.map(|cell| quoted(&cell)).join(","));
        out.push_str("\r\n");
    }
    out
}

fn quoted(cell: &str) -> String {
    if cell.contains([',', '"', '\r', '\n']) {
        format!("\"{}\"", cell.replace('"', "\"\""))
    } else {
        cell.to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cells_with_commas_and_quotes_are_quoted() {
        assert_eq!(quoted("x = 7"), "x = 7");
        assert_eq!(quoted("a, \"b\""), "\"a, \"\"b\"\"\"");
    }
}
