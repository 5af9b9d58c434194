//! Classification exercises: the learner assigns each item to a category.

use quorate_core::localized::LocalizedString;
use serde::{Deserialize, Serialize};

#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ClassifyExercise {
    pub text: LocalizedString,
    /// The categories, which are the same for every item.
    pub kinds: Vec<LocalizedString>,
    #[serde(alias = "things")]
    pub items: Vec<ClassifyItem>,
}

#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ClassifyItem {
    pub name: LocalizedString,
    /// The one-based index of the correct category.
    pub kind: usize,
}
