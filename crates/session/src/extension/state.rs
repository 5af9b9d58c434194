//! The values that the session carries for an extension: its commands, and its part of a document.

use std::any::Any;
use std::fmt::Debug;
use std::rc::Rc;

use serde::{Deserialize, Serialize};

/// A command for an extension.
pub trait ExtensionIntent: Any + Debug {
    fn equals(&self, other: &dyn Any) -> bool;

    /// Returns whether this command stops a *replay*, the simulation towards a distant position over several
    /// frames.
    fn interrupts_replay(&self) -> bool {
        true
    }
}

impl PartialEq for dyn ExtensionIntent {
    fn eq(&self, other: &Self) -> bool {
        self.equals(other)
    }
}

/// The type of an extension's part of a [`Document`](crate::Document).
pub trait DocumentPart: Any {
    fn to_json(&self) -> String;

    /// Returns the state that a new run should start with when it replaces the run that has this
    /// state.
    fn inherited(&self, relation: Relation) -> Rc<dyn DocumentPart>;
}

/// What a new run has in common with the one that it replaces.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Relation {
    /// The new run has the same scenario, without the user's actions.
    Restart,
    /// The new run has the same protocol, with other settings.
    Variant,
    Unrelated,
}

/// An extension's part of a document. It is shared with restore points and copied on write.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(from = "Option<String>", into = "Option<String>")]
pub enum ExtensionState {
    #[default]
    Unset,
    /// JSON from before a reload, which the extension reads when the document is shown.
    Saved(String),
    Typed(Rc<dyn DocumentPart>),
}

impl ExtensionState {
    pub fn new(part: impl DocumentPart) -> ExtensionState {
        ExtensionState::Typed(Rc::new(part))
    }

    pub fn get<T: DocumentPart>(&self) -> Option<&T> {
        let ExtensionState::Typed(part) = self else {
            return None;
        };
        (&**part as &dyn Any).downcast_ref()
    }

    pub fn get_mut<T: DocumentPart + Clone>(&mut self) -> Option<&mut T> {
        let ExtensionState::Typed(part) = self else {
            return None;
        };
        if Rc::get_mut(part).is_none() {
            let copy: T = (&**part as &dyn Any).downcast_ref().cloned()?;
            *part = Rc::new(copy);
        }
        (Rc::get_mut(part)? as &mut dyn Any).downcast_mut()
    }

    pub(crate) fn inherited(&self, relation: Relation) -> ExtensionState {
        match self {
            ExtensionState::Typed(part) => ExtensionState::Typed(part.inherited(relation)),
            ExtensionState::Unset | ExtensionState::Saved(_) => ExtensionState::Unset,
        }
    }
}

impl From<Option<String>> for ExtensionState {
    fn from(json: Option<String>) -> ExtensionState {
        json.map_or(ExtensionState::Unset, ExtensionState::Saved)
    }
}

impl From<ExtensionState> for Option<String> {
    fn from(state: ExtensionState) -> Option<String> {
        match state {
            ExtensionState::Unset => None,
            ExtensionState::Saved(json) => Some(json),
            ExtensionState::Typed(part) => Some(part.to_json()),
        }
    }
}
