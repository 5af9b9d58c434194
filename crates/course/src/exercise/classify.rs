//! Things to tell apart by one question that is asked of each.

use quorate_core::localized::Words;
use serde::{Deserialize, Serialize};

#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Sort {
    pub text: Words,
    /// The answers, the same for each thing.
    pub kinds: Vec<Words>,
    pub things: Vec<Thing>,
}

#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Thing {
    pub name: Words,
    /// Which of the answers is right, from 1.
    pub kind: usize,
}
