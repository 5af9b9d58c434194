//! The variables of the selected node and the fields of the selected message.

use crate::facts::contents::{MessageContents, NodeState};
use crate::facts::messages::request_of_empty_response;
use crate::facts::snapshot::NodeSnapshot;
use quorate_core::ids::NodeId;
use quorate_run::{MessageId, Run};

/// Returns the variables of a node at the cursor, or `None` if there is no such node. A
/// Byzantine node is simulated as several copies, and the variables are those of the first
/// copy.
pub fn node_state(run: &Run, id: NodeId) -> Option<NodeState> {
    let node = run.cursor().world.nodes.get(id.index())?;
    let snapshot = NodeSnapshot {
        status: node.status,
        durable: &node.durable,
        volatile: &node.volatile,
    };
    Some(NodeState::new(run.protocol(), id, &snapshot))
}

/// Returns the explanation and the fields of a message, or `None` if the trace no longer has it.
pub fn message_contents(run: &Run, id: MessageId) -> Option<MessageContents> {
    let message = run.trace().message(id.0)?;
    let request = request_of_empty_response(run, message);
    Some(MessageContents::new(
        run.protocol(),
        message.key.from,
        &message.body,
        request,
    ))
}
