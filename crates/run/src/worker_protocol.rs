//! Messages between the main thread and the web worker that runs searches and sweeps, encoded with
//! postcard.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::search::counterexample::Counterexample;
use crate::search::coverage::Coverage;
use crate::search::driver::SearchProgress;
use crate::search::job::SearchJob;
use crate::sweep::{EncodedSweep, SweepSummary};

/// A command from the main thread to the worker.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum ToWorker {
    /// Starts a search, abandoning any work in progress.
    StartSearch(SearchJob),
    Pause,
    Resume,
    /// Stops and reports the coverage so far.
    Stop,
    /// Runs each scenario with the given number of seeds. Can be paused and stopped like a search.
    Sweep(Vec<EncodedSweep>, u32),
}

/// A report from the worker to the main thread.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum FromWorker {
    /// The worker is listening. Commands sent earlier were lost.
    Ready,
    /// Search progress and the worker's total memory use in bytes.
    Progress(SearchProgress, u64),
    /// A counterexample was found. The worker pauses until it is resumed.
    Found(Counterexample),
    Done(Coverage),
    /// The summary of each sweep so far, and the number of completed runs.
    SweepProgress(Vec<SweepSummary>, u32),
    /// The worker cannot continue; holds the error message.
    Failed(String),
}

pub fn to_bytes(message: &impl Serialize) -> Vec<u8> {
    postcard::to_allocvec(message).expect("worker messages are serializable")
}

/// Decodes a message. Returns `None` if it is malformed or has trailing bytes.
pub fn from_bytes<T: DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    let (message, rest) = postcard::take_from_bytes(bytes).ok()?;
    rest.is_empty().then_some(message)
}
