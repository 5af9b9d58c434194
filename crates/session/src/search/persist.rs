//! Saves the most recent search and its results in browser storage.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use quorate_run::search::{Coverage, Finding, Job};
use quorate_run::worker_protocol::{from_bytes, to_bytes};
use serde::{Deserialize, Serialize};

use super::state::{Desk, Status};
use crate::Storage;

const HUNT: &str = "quorate-hunt";

/// Increment when the encoding of [`Kept`] changes. Data with another version is ignored.
const FORM: u8 = 2;

#[derive(Serialize, Deserialize)]
struct Kept {
    form: u8,
    job: Job,
    findings: Vec<Finding>,
    coverage: Option<Coverage>,
}

/// Saves the search and its results so far. Does nothing if it has not started.
pub fn store(desk: &Desk, storage: &dyn Storage) {
    let Some(subject) = &desk.subject else {
        return;
    };
    if desk.status == Status::SetUp {
        return;
    }
    let bytes = to_bytes(&Kept {
        form: FORM,
        job: subject.job.clone(),
        findings: desk.findings.to_vec(),
        coverage: desk.coverage.clone(),
    });
    storage.set(HUNT, &URL_SAFE_NO_PAD.encode(bytes));
}

/// Loads the saved search, unless it is missing or cannot be decoded.
pub fn recall(desk: &mut Desk, storage: &dyn Storage) {
    let bytes = storage
        .get(HUNT)
        .and_then(|text| URL_SAFE_NO_PAD.decode(text).ok());
    let kept: Option<Kept> = bytes.and_then(|bytes| from_bytes(&bytes));
    if let Some(kept) = kept.filter(|kept| kept.form == FORM) {
        desk.recall(kept.job, kept.findings, kept.coverage);
    }
}
