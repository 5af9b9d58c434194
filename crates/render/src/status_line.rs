//! Helpers for the status line below the stage, shared by the page and exported pictures.

use quorate_protocols::view_model::VerdictKind;
pub use quorate_run::view_model::status_line::summary;

/// Returns a symbol for the status, so that it is not conveyed by color alone.
pub fn sign(kind: VerdictKind) -> &'static str {
    match kind {
        VerdictKind::Idle => "○",
        VerdictKind::Working => "◔",
        VerdictKind::Committed => "✓",
        VerdictKind::Blocked => "■",
        VerdictKind::Broken => "✕",
    }
}
