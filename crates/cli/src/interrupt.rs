//! Cooperative cancellation on Ctrl-C.

use std::sync::atomic::{AtomicBool, Ordering};

use anyhow::{Context, Result};

use crate::{Status, output};

static INSTALLED: AtomicBool = AtomicBool::new(false);
static REQUESTED: AtomicBool = AtomicBool::new(false);

/// Makes the first Ctrl-C set [`is_requested`] and the second exit immediately.
///
/// Call this after reading the input, so that Ctrl-C still ends a command that is waiting on
/// standard input. Later calls do nothing.
pub fn install_handler() -> Result<()> {
    if INSTALLED.swap(true, Ordering::Relaxed) {
        return Ok(());
    }
    ctrlc::set_handler(|| {
        if REQUESTED.swap(true, Ordering::Relaxed) {
            std::process::exit(Status::Interrupted as i32);
        }
        output::note(format_args!(
            "\nstopping; press Ctrl-C again to quit without results"
        ));
    })
    .context("cannot install the Ctrl-C handler")
}

/// Returns whether the command should stop and report its partial results.
pub fn is_requested() -> bool {
    REQUESTED.load(Ordering::Relaxed)
}
