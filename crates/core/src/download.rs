//! Support for the parts of the web app that a release build downloads after its first screen.

use std::fmt;
use std::sync::OnceLock;

/// A downloaded file is incomplete, or is something else, such as a proxy's error page.
#[derive(Debug, PartialEq, Eq)]
pub struct InvalidDownloadError;

impl fmt::Display for InvalidDownloadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the downloaded file does not match this build")
    }
}

impl std::error::Error for InvalidDownloadError {}

/// Function pointers to code that the first screen does not need.
///
/// With the `external-content` feature, they are missing until they are installed. The release build
/// moves code that is reachable only from [`Deferred::install`] into a second wasm module, which the
/// web app downloads later. In other builds, they are always available.
pub struct Deferred<T> {
    embedded: Option<T>,
    installed: OnceLock<T>,
}

impl<T: Copy> Deferred<T> {
    /// Use this to initialize a `static`, so that `code` is discarded at compile time.
    pub const fn new(code: T) -> Deferred<T> {
        Deferred {
            embedded: if cfg!(feature = "external-content") {
                None
            } else {
                Some(code)
            },
            installed: OnceLock::new(),
        }
    }

    pub fn install(&self, code: T) {
        self.installed.get_or_init(|| code);
    }

    pub fn get(&self) -> Option<&T> {
        self.embedded.as_ref().or_else(|| self.installed.get())
    }
}
