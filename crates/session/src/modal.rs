//! The modal dialog that is open, if any.

use crate::active_run::branches::BranchSheet;
use crate::share::Sharing;

/// At most one modal dialog is open: opening another replaces it.
#[derive(Clone, PartialEq, Default)]
pub enum Modal {
    #[default]
    None,
    Help,
    Library,
    /// The list of slides in the current lecture or lesson.
    SlideList,
    Share(Box<Sharing>),
    Files,
    Branches(BranchSheet),
    Search,
    LectureEditor,
}

impl Modal {
    /// Closes `dialog` if it is open. Any other dialog stays open.
    pub(crate) fn close(&mut self, dialog: Modal) {
        if *self == dialog {
            *self = Modal::None;
        }
    }

    pub(crate) fn set_open(&mut self, dialog: Modal, open: bool) {
        if open {
            *self = dialog;
        } else {
            self.close(dialog);
        }
    }

    pub fn sharing(&self) -> Option<&Sharing> {
        match self {
            Modal::Share(sharing) => Some(sharing),
            _ => None,
        }
    }

    pub fn branches(&self) -> Option<BranchSheet> {
        match self {
            Modal::Branches(sheet) => Some(*sheet),
            _ => None,
        }
    }
}
