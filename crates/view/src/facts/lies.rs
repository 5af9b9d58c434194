//! Recognizes the messages with which a Byzantine node departs from its protocol.

use quorate_core::ids::NodeSet;
use quorate_protocol_api::MessageBody;
use quorate_protocol_api::inspect::Inspect as _;
use quorate_run::Run;
use quorate_run::record::{RecordedEvent, RecordedMessage};
use quorate_sim::observer::SimEvent;

/// How a message differs from what an honest node would have sent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Lie {
    /// The sender has left out these recipients. Never empty.
    WithheldFrom(NodeSet),
    /// The sender reports success to a client as soon as its request arrives.
    ForgedReply,
}

impl Lie {
    pub(crate) fn of(run: &Run, message: &RecordedMessage) -> Option<Lie> {
        let trace = run.trace();
        let event = trace.event(message.send_step)?;
        let withheld = **event.withheld_from.as_ref()?;
        match message.body {
            MessageBody::Protocol(_) => {
                // If all twins act in one event, each reaches the nodes that the others leave out.
                let reached = (event.first_message..)
                    .map_while(|number| trace.message(number))
                    .take_while(|other| other.send_step == message.send_step)
                    .filter_map(|other| other.key.to.node());
                Lie::withheld_from(withheld.difference(reached.collect()))
            }
            MessageBody::Response { .. } => {
                is_forged(run, event, message).then_some(Lie::ForgedReply)
            }
            MessageBody::Request { .. } => None,
        }
    }

    pub(crate) fn withheld_from(nodes: NodeSet) -> Option<Lie> {
        (!nodes.is_empty()).then_some(Lie::WithheldFrom(nodes))
    }
}

/// Returns whether a Byzantine node has made up `response`, which it has sent in `event`.
fn is_forged(run: &Run, event: &RecordedEvent, response: &RecordedMessage) -> bool {
    let SimEvent::Arrived(number) = event.kind else {
        return false;
    };
    let trigger = run.trace().message(number);
    // If the request has been executed before, the real result follows the forged one.
    let first_sent = run.trace().message(event.first_message);
    trigger.is_some_and(|trigger| matches!(trigger.body, MessageBody::Request { .. }))
        && first_sent.is_some_and(|first| first.key == response.key)
        && run.protocol().info().byzantine_nodes_forge_replies
}
