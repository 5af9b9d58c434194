//! Helpers for the status line below the stage, shared by the page and exported pictures.

use quorate_protocol_api::view_model::StatusKind;
pub use quorate_run::view_model::status_line::merge_status;

/// Returns a symbol for the status, so that it is not conveyed by color alone.
pub(crate) fn status_symbol(kind: StatusKind) -> &'static str {
    match kind {
        StatusKind::Idle => "○",
        StatusKind::Working => "◔",
        StatusKind::Committed => "✓",
        StatusKind::Blocked => "■",
        StatusKind::TimedOut => "?",
        StatusKind::Violated => "✕",
    }
}
