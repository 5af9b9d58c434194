//! What is said under the stage, in the page and in pictures of it.

use quorate_protocols::view_model::VerdictKind;
pub use quorate_run::view_model::status_line::summary;

/// A shape for the kind, so that its colour is not its only sign.
pub fn sign(kind: VerdictKind) -> &'static str {
    match kind {
        VerdictKind::Idle => "○",
        VerdictKind::Working => "◔",
        VerdictKind::Committed => "✓",
        VerdictKind::Blocked => "■",
        VerdictKind::Broken => "✕",
    }
}
