//! The variables of the selected node and the fields of the selected message.

use super::contents::{MessageContents, NodeState};
use super::snapshot::NodeSnapshot;
use quorate_core::ids::NodeId;

use super::MessageId;
use crate::tree::Run;

impl Run {
    /// Returns the variables of a node at the cursor, or `None` if there is no such node. A
    /// Byzantine node is simulated as several copies, and the variables are those of the first
    /// copy.
    pub fn node_state(&self, id: NodeId) -> Option<NodeState> {
        let node = self.cursor.world.nodes.get(id.index())?;
        let snapshot = NodeSnapshot {
            status: node.status,
            durable: &node.durable,
            volatile: &node.volatile,
        };
        Some(NodeState::new(&*self.protocol, id, &snapshot))
    }

    /// Returns the explanation and the fields of a message, if it is retained.
    pub fn message_contents(&self, id: MessageId) -> Option<MessageContents> {
        let message = self.branch().trace.message(id.0)?;
        let request = self.request_of_empty_response(message);
        Some(MessageContents::new(
            &*self.protocol,
            message.key.from,
            &message.body,
            request,
        ))
    }
}
