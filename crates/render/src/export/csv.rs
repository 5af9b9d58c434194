//! Exports the client history as CSV (RFC 4180).

use quorate_core::i18n::{Lang, format_command};
use quorate_run::Run;

/// A history limit that includes every retained operation.
const NO_LIMIT: usize = usize::MAX;

/// Returns one row per operation. Times are in microseconds, and unknown values are empty cells.
pub(crate) fn history_csv(run: &Run, lang: Lang) -> String {
    let mut out = String::from("client,number,command,call_us,return_us,outcome,value\r\n");
    for operation in run.history(NO_LIMIT) {
        let return_us = operation.answered.map(|(time, _)| time.0.to_string());
        let (outcome, value) = operation.outcome();
        let cells = [
            operation.client.letter().to_string(),
            operation.number.to_string(),
            format_command(operation.command, lang),
            operation.invoked_at.0.to_string(),
            return_us.unwrap_or_default(),
            outcome.to_owned(),
            value.map(|value| value.to_string()).unwrap_or_default(),
        ];
        out.push_str(&cells.map(|cell| quote(&cell)).join(","));
        out.push_str("\r\n");
    }
    out
}

fn quote(cell: &str) -> String {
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
        assert_eq!(quote("x = 7"), "x = 7");
        assert_eq!(quote("a, \"b\""), "\"a, \"\"b\"\"\"");
    }
}
