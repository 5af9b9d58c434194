//! What a click on the stage does: select an object, pick nodes or apply a tool.

use crate::{PendingTool, RequestDraft};

/// The effect of a click on the stage.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum PointerMode {
    #[default]
    Select,
    /// Adds nodes to one side of a network partition.
    Partition,
    /// Adds nodes to the replicas of a request.
    Replicas(RequestDraft),
    /// Applies a tool to each node or link that is clicked.
    Armed(PendingTool),
}

impl PointerMode {
    pub fn is_partitioning(self) -> bool {
        self == PointerMode::Partition
    }

    /// Returns `true` if a click adds a node to the selection, or removes it.
    pub fn picks_nodes(self) -> bool {
        matches!(self, PointerMode::Partition | PointerMode::Replicas(_))
    }

    /// Returns the request whose replicas are being chosen.
    pub fn draft(self) -> Option<RequestDraft> {
        match self {
            PointerMode::Replicas(draft) => Some(draft),
            _ => None,
        }
    }

    pub fn armed(self) -> Option<PendingTool> {
        match self {
            PointerMode::Armed(tool) => Some(tool),
            _ => None,
        }
    }
}
