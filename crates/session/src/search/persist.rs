//! Saves the most recent search and its results in browser storage.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use quorate_run::search::{Counterexample, Coverage, SearchJob};
use quorate_run::worker_protocol::{from_bytes, to_bytes};
use serde::{Deserialize, Serialize};

use super::state::{SearchState, SearchStatus};
use crate::Storage;

const STORAGE_KEY: &str = "quorate-hunt";

/// Increment when the encoding of [`SavedSearch`] changes. Data with another version is ignored.
const FORMAT_VERSION: u8 = 2;

#[derive(Serialize, Deserialize)]
struct SavedSearch {
    version: u8,
    job: SearchJob,
    counterexamples: Vec<Counterexample>,
    coverage: Option<Coverage>,
}

/// Saves the search and its results so far. Does nothing if it has not started.
pub(crate) fn save(state: &SearchState, storage: &dyn Storage) {
    let Some(target) = &state.target else {
        return;
    };
    if state.status == SearchStatus::Configuring {
        return;
    }
    let bytes = to_bytes(&SavedSearch {
        version: FORMAT_VERSION,
        job: target.job.clone(),
        counterexamples: state.counterexamples.to_vec(),
        coverage: state.coverage.clone(),
    });
    storage.set(STORAGE_KEY, &URL_SAFE_NO_PAD.encode(bytes));
}

/// Loads the saved search, unless it is missing or cannot be decoded.
pub(crate) fn load(state: &mut SearchState, storage: &dyn Storage) {
    let bytes = storage
        .get(STORAGE_KEY)
        .and_then(|text| URL_SAFE_NO_PAD.decode(text).ok());
    let saved: Option<SavedSearch> = bytes.and_then(|bytes| from_bytes(&bytes));
    if let Some(saved) = saved.filter(|saved| saved.version == FORMAT_VERSION) {
        state.restore(saved.job, saved.counterexamples, saved.coverage);
    }
}
