//! Results that outlive the page: the last hunt, in the browser's storage.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use quorate_run::search::{Coverage, Finding, Job};
use quorate_run::worker_protocol::{from_bytes, to_bytes};
use serde::{Deserialize, Serialize};

use super::state::{Desk, Status};
use crate::Storage;

const HUNT: &str = "quorate-hunt";

/// Changes with the form of what is kept; what has another is let go.
const FORM: u8 = 2;

#[derive(Serialize, Deserialize)]
struct Kept {
    form: u8,
    job: Job,
    findings: Vec<Finding>,
    coverage: Option<Coverage>,
}

/// Keeps a hunt that was begun, and what came of it so far.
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

/// What was kept; nothing where it is not to be read any more.
pub fn recall(desk: &mut Desk, storage: &dyn Storage) {
    let bytes = storage
        .get(HUNT)
        .and_then(|text| URL_SAFE_NO_PAD.decode(text).ok());
    let kept: Option<Kept> = bytes.and_then(|bytes| from_bytes(&bytes));
    if let Some(kept) = kept.filter(|kept| kept.form == FORM) {
        desk.recall(kept.job, kept.findings, kept.coverage);
    }
}
