//! What the pointer does.

use crate::PendingTool;

/// The effect of a click on the stage.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum PointerMode {
    #[default]
    Select,
    /// Adds nodes to one side of a network partition.
    Partition,
    /// Applies a tool to each node or link that is clicked.
    Armed(PendingTool),
}

impl PointerMode {
    pub fn is_partitioning(self) -> bool {
        self == PointerMode::Partition
    }

    pub fn armed(self) -> Option<PendingTool> {
        match self {
            PointerMode::Armed(tool) => Some(tool),
            _ => None,
        }
    }

    pub(crate) fn disarm(&mut self) {
        if self.armed().is_some() {
            *self = PointerMode::Select;
        }
    }

    pub(crate) fn stop_partitioning(&mut self) {
        if self.is_partitioning() {
            *self = PointerMode::Select;
        }
    }
}
