//! Classification exercises: the learner assigns each item to a category.

use quorate_core::localized::Words;
use serde::{Deserialize, Serialize};

#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Sort {
    pub text: Words,
    /// The categories, which are the same for every item.
    pub kinds: Vec<Words>,
    pub things: Vec<Thing>,
}

#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Thing {
    pub name: Words,
    /// The one-based index of the correct category.
    pub kind: usize,
}
