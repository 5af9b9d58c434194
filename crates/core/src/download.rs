//! The error for content that the release build of the web app downloads instead of embedding.

use std::fmt;

/// A downloaded file is damaged or belongs to another version of the app.
#[derive(Debug, PartialEq, Eq)]
pub struct InvalidDownloadError;

impl fmt::Display for InvalidDownloadError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the downloaded file does not match this build")
    }
}

impl std::error::Error for InvalidDownloadError {}
