//! The bundle: the JSON files of the built-in lessons, lectures, tasks and library, one per line.
//!
//! It is normally embedded. With the `external-content` feature it is not, and the web app must call
//! [`install`] before it uses any content.

use std::sync::OnceLock;

use quorate_core::InvalidDownloadError;
use quorate_sim::scenario::parse::parse_bundled;
use serde::de::DeserializeOwned;

const EMBEDDED: &str = include_str!(concat!(env!("OUT_DIR"), "/bundle.txt"));
/// The number of files in the complete bundle.
const FILE_COUNT: usize = include!(concat!(env!("OUT_DIR"), "/file_count.rs"));

static DOWNLOADED: OnceLock<String> = OnceLock::new();

/// Installs a downloaded bundle. Only the first successful call has an effect.
///
/// Library entries refer to the built-in scenarios, which must be installed before they are used.
pub fn install(bundle: String) -> Result<(), InvalidDownloadError> {
    validate(&bundle)?;
    DOWNLOADED.get_or_init(|| bundle);
    Ok(())
}

/// Rejects a truncated file, or a page that a host or proxy sent in its place.
fn validate(bundle: &str) -> Result<(), InvalidDownloadError> {
    let is_valid = bundle.starts_with("lessons/") && bundle.matches('\n').count() == FILE_COUNT;
    is_valid.then_some(()).ok_or(InvalidDownloadError)
}

/// Parses the files whose path, such as `lessons/01-replication`, starts with `prefix`.
pub fn parse_files<T: DeserializeOwned>(prefix: &str) -> impl Iterator<Item = T> {
    parse_named_files(prefix).map(|(_, file)| file)
}

/// Like [`parse_files`], but also returns the rest of each path.
pub fn parse_named_files<T: DeserializeOwned>(
    prefix: &str,
) -> impl Iterator<Item = (&'static str, T)> {
    let bundle = DOWNLOADED.get().map_or(EMBEDDED, String::as_str);
    let files = bundle.lines().filter_map(|line| line.split_once(' '));
    files.filter_map(move |(path, json)| {
        Some((path.strip_prefix(prefix)?, parse_bundled(path, json)))
    })
}

/// Parses a file that contains a list.
pub fn parse_list<T: DeserializeOwned>(path: &str) -> Vec<T> {
    parse_files(path).next().expect("the bundle has the file")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_whole_bundle_is_valid() {
        assert_eq!(validate(EMBEDDED), Ok(()));
        for damaged in [EMBEDDED.trim_end(), "<!doctype html>\n", ""] {
            assert_eq!(validate(damaged), Err(InvalidDownloadError));
        }
    }
}
