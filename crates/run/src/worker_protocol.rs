//! The messages between the page and its worker, as bytes.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::search::counterexample::Finding;
use crate::search::coverage::Coverage;
use crate::search::driver::Progress;
use crate::search::job::Job;
use crate::sweep::{Sent, Summary};

/// From the page.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum ToWorker {
    /// Begins, and gives up what was under way.
    Begin(Job),
    Pause,
    GoOn,
    /// Stops and reports what was covered.
    Stop,
    /// Runs each of these with this many seeds. Paused and stopped like a hunt.
    Sweep(Vec<Sent>, u32),
}

/// From the worker.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum FromWorker {
    /// It listens. What was sent before is lost.
    Ready,
    /// How far it has come, and how much memory it takes in all.
    Progress(Progress, u64),
    /// Something was found. The worker waits to be told to go on.
    Found(Finding),
    Done(Coverage),
    /// What each sweep has come to so far, and after how many runs.
    Swept(Vec<Summary>, u32),
    /// It cannot go on, and this is what it said.
    Failed(String),
}

pub fn to_bytes(message: &impl Serialize) -> Vec<u8> {
    postcard::to_allocvec(message).expect("every message can be packed")
}

/// `None` for bytes that are no such message.
pub fn from_bytes<T: DeserializeOwned>(bytes: &[u8]) -> Option<T> {
    let (message, rest) = postcard::take_from_bytes(bytes).ok()?;
    rest.is_empty().then_some(message)
}
