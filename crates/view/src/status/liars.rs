//! The remark on what Byzantine nodes have done, or else on what they may do.

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::MessageBody;
use quorate_protocol_api::host::NodeStatus;
use quorate_run::Run;
use quorate_run::record::{MarkerEvent, RecordedMessage};
use quorate_sim::action::Action;

use super::Remark;
use crate::facts::lies::Lie;
use crate::facts::messages::{message_kind, messages_since, recorded_message_view};
use crate::stage::{ClusterView, NodeDetail};

/// The lies that a node has told since the latest request began. There is at least one.
#[derive(Clone, PartialEq, Debug)]
pub struct ToldLies {
    pub node: NodeId,
    /// The label of the first message that the node has withheld, and the nodes that did not get it.
    pub withheld: Option<(LocalizedMsg, NodeSet)>,
    /// The client to which the node has sent a forged reply, if any.
    pub deceived: Option<ClientId>,
}

/// Returns a remark on the running Byzantine nodes, if there are any.
pub(super) fn remark(run: &Run, cluster: &ClusterView) -> Option<Remark> {
    let is_liar = |node: &&NodeDetail| node.status == NodeStatus::Up && node.is_byzantine();
    let liars: Vec<_> = cluster.nodes.iter().filter(is_liar).collect();
    let several = Remark::Liars(liars.iter().map(|liar| liar.id).collect());
    let liar = match liars[..] {
        [] => return None,
        [liar] => liar,
        _ => return Some(several),
    };
    let Some(request_step) = latest_request_among_liars(run) else {
        return Some(Remark::UntestedLiar(liar.id));
    };
    if let Some(lies) = ToldLies::since(run, liar.id, request_step) {
        return Some(Remark::Lied(lies));
    }
    let groups = liar.twins.iter().map(|(peers, _)| peers.nodes);
    let groups: Vec<NodeSet> = groups.filter(|group| !group.is_empty()).collect();
    match groups[..] {
        [first, second] => Some(Remark::TwoFaced {
            node: liar.id,
            groups: [first, second],
        }),
        _ => Some(several),
    }
}

/// Returns the step of the latest request, unless a node has turned Byzantine since and no request
/// is pending.
fn latest_request_among_liars(run: &Run) -> Option<u64> {
    let latest = run.operation(run.requests().next_back()?.id)?;
    let steps = run.position().step;
    let end = match latest.answered_by(steps) {
        Some(_) => latest.response_step,
        None => steps,
    };
    let markers = run.trace().markers.iter().rev();
    let has_new_liar = markers
        .take_while(|marker| marker.step > end)
        .filter(|marker| marker.step < steps)
        .any(|marker| matches!(marker.event, MarkerEvent::Action(Action::Equivocate { .. })));
    (!has_new_liar).then_some(latest.invoke_step)
}

impl ToldLies {
    fn since(run: &Run, node: NodeId, step: u64) -> Option<ToldLies> {
        let sent = || {
            messages_since(run, step)
                .filter(|message| message.key.from == node.into() && !message_kind(run, message).1)
        };
        let withheld = sent().find_map(|message| {
            let Lie::WithheldFrom(nodes) = Lie::of(run, message)? else {
                return None;
            };
            // Another twin may have sent the same to the other nodes since.
            let label = recorded_message_view(run, message).label;
            let copies = sent().filter(|other| recorded_message_view(run, other).label == label);
            let nodes = nodes.difference(copies.filter_map(|it| it.key.to.node()).collect());
            (!nodes.is_empty()).then_some((label, nodes))
        });
        let deceived_client = |message: &RecordedMessage| match message.body {
            MessageBody::Response { id, .. } => Lie::of(run, message).map(|_| id.client),
            _ => None,
        };
        let deceived = sent().find_map(deceived_client);
        (withheld.is_some() || deceived.is_some()).then_some(ToldLies {
            node,
            withheld,
            deceived,
        })
    }

    pub(super) fn describe(&self) -> LocalizedMsg {
        let forged = self
            .deceived
            .map(|client| msg!("status.lied.forged", client = client));
        let withheld = self
            .withheld
            .clone()
            .map(|(message, nodes)| msg!("status.lied.withheld", message = message, nodes = nodes));
        let lies = forged
            .into_iter()
            .chain(withheld)
            .reduce(|first, second| msg!("status.lied.both", first = first, second = second))
            .expect("there is at least one lie");
        msg!("status.lied", node = self.node, lies = lies)
    }
}
