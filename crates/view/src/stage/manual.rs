//! What the user can make happen next in [manual mode](quorate_sim::manual): deliver a waiting
//! message, or fire a timer.

use std::collections::BTreeSet;

use quorate_core::ids::{Endpoint, Micros, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::view_model::MessageViewModel;
use quorate_run::{MessageId, Run, describe_body, endpoint_label};
use quorate_sim::action::{Action, MessageKey};

use crate::facts::node::message_view;

/// Everything that waits for the user.
#[derive(Clone, PartialEq, Debug)]
pub struct ManualView {
    /// The undelivered messages, newest first.
    pub waiting: Vec<WaitingBroadcast>,
    pub timers: Vec<PausedTimer>,
}

impl ManualView {
    /// Returns what waits for the user at the cursor, or `None` outside manual mode.
    pub(crate) fn new(run: &Run) -> Option<ManualView> {
        run.is_manual().then(|| ManualView {
            waiting: waiting_broadcasts(run),
            timers: paused_timers(run),
        })
    }

    /// Returns the newest deliverable message on each link that starts or ends at `node`, newest first.
    pub fn conversation(&self, node: NodeId) -> Vec<(MessageKey, &MessageViewModel)> {
        let mut newest: Vec<(MessageKey, &MessageViewModel)> = Vec::new();
        for broadcast in &self.waiting {
            for &WaitingMessage { key, .. } in broadcast.deliverable() {
                let mut links = newest.iter().map(|(other, _)| (other.from, other.to));
                if [key.from, key.to].contains(&node.into())
                    && links.all(|link| link != (key.from, key.to))
                {
                    newest.push((key, &broadcast.view));
                }
            }
        }
        newest
    }

    /// Returns the timers of the `selected` node and of the waiting clients.
    pub fn offered_timers(&self, selected: Option<NodeId>) -> impl Iterator<Item = &PausedTimer> {
        let timers = self.timers.iter();
        timers.filter(move |timer| timer.owner.node().is_none_or(|node| Some(node) == selected))
    }
}

/// Waiting messages with the same label that one sender has sent at the same time, to different receivers.
#[derive(Clone, PartialEq, Debug)]
pub struct WaitingBroadcast {
    pub from: Endpoint,
    pub sent_at: Micros,
    pub view: MessageViewModel,
    /// The messages in the order in which they were sent. Never empty.
    pub messages: Vec<WaitingMessage>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct WaitingMessage {
    pub id: MessageId,
    pub key: MessageKey,
    /// Whether the link keeps messages in order, and an earlier message still waits on it.
    pub is_blocked: bool,
}

impl WaitingBroadcast {
    pub fn deliverable(&self) -> impl Iterator<Item = &WaitingMessage> {
        self.messages.iter().filter(|message| !message.is_blocked)
    }
}

/// A timer in manual mode. It does not run down, and fires only when the user chooses it.
#[derive(Clone, PartialEq, Debug)]
pub struct PausedTimer {
    pub owner: Endpoint,
    /// The protocol's name for the timer, such as "Election timeout".
    pub label: LocalizedMsg,
    /// The action that fires it.
    pub action: Action,
}

impl PausedTimer {
    /// Returns the label, with the owner if that is a client. Several clients can wait at once.
    pub fn button_label(&self) -> LocalizedMsg {
        let timer = self.label.clone();
        match self.owner {
            Endpoint::Node(_) => timer,
            Endpoint::Client(client) => msg!("manual.client_timer", client = client, timer = timer),
        }
    }

    /// Describes the effect of firing the timer.
    pub fn description(&self) -> LocalizedMsg {
        let timer = self.label.clone();
        let owner = endpoint_label(self.owner);
        msg!("manual.fire", timer = timer, owner = owner)
    }
}

/// Describes the effect of delivering a message.
pub fn describe_delivery(key: MessageKey, view: &MessageViewModel) -> LocalizedMsg {
    msg!(
        "manual.deliver",
        message = view.label.clone(),
        from = endpoint_label(key.from),
        to = endpoint_label(key.to)
    )
}

/// Returns the messages that wait at the cursor, newest broadcast first.
pub fn waiting_broadcasts(run: &Run) -> Vec<WaitingBroadcast> {
    let mut broadcasts: Vec<WaitingBroadcast> = Vec::new();
    let world = &run.cursor().world;
    let mut occupied_links = BTreeSet::new();
    for message in world.waiting_messages() {
        let key = message.key;
        let sent_at = message.sent_at;
        let waiting = WaitingMessage {
            id: MessageId(message.id),
            key,
            is_blocked: world.keeps_order_of(key) && !occupied_links.insert((key.from, key.to)),
        };
        let mut view = message_view(run.protocol(), &message.body, None);
        // Without its term, an old reply would look like a new one.
        if let Some(term) = describe_body(run.protocol(), &message.body, None).reply_term {
            view.label = msg!("manual.in_term", label = view.label, term = term);
        }
        let is_part_of = |broadcast: &&mut WaitingBroadcast| {
            let mut others = broadcast.messages.iter();
            broadcast.from == key.from
                && broadcast.view == view
                && others.all(|other| other.key.to != key.to)
        };
        let newest_first = broadcasts.iter_mut().rev();
        let mut simultaneous = newest_first.take_while(|other| other.sent_at == sent_at);
        match simultaneous.find(is_part_of) {
            Some(broadcast) => broadcast.messages.push(waiting),
            None => broadcasts.push(WaitingBroadcast {
                from: key.from,
                sent_at,
                view,
                messages: vec![waiting],
            }),
        }
    }
    broadcasts.reverse();
    broadcasts
}

/// Returns the timers of the running nodes, and then those of the clients that wait for a response.
/// There are none outside manual mode.
pub fn paused_timers(run: &Run) -> Vec<PausedTimer> {
    if !run.is_manual() {
        return Vec::new();
    }
    let nodes = run.running_nodes().iter();
    let of_nodes = nodes.flat_map(|node| timers_of(run, node));
    let clients = run.cursor().world.clients.iter();
    let waiting = clients.filter_map(|sim_client| sim_client.client.pending);
    let of_clients = waiting.map(|pending| PausedTimer {
        owner: pending.id.client.into(),
        label: msg!("timer.request"),
        action: Action::TimeOut(pending.id.client),
    });
    of_nodes.chain(of_clients).collect()
}

/// Returns the timers of a node that the user can fire now. A Byzantine node is simulated as several copies,
/// and the timers of all of them are included.
fn timers_of(run: &Run, node: NodeId) -> impl Iterator<Item = PausedTimer> {
    let world = &run.cursor().world;
    let sim_node = &world.nodes[node.index()];
    let labels = (0..sim_node.twin_count()).flat_map(|index| {
        let twin = sim_node.twin(index);
        let mut timers: Vec<_> = twin.timers.iter().map(|active| &active.timer).collect();
        timers.sort_unstable();
        timers.into_iter().map(|timer| {
            let effect = run.protocol().timer_effect(&twin.volatile, timer);
            effect.unwrap_or_else(|| run.protocol().timer_label(timer))
        })
    });
    (0..=u8::MAX)
        .zip(labels)
        .filter(move |(timer, _)| world.can_fire(node, *timer))
        .map(move |(timer, label)| PausedTimer {
            owner: node.into(),
            label,
            action: Action::FireTimer { node, timer },
        })
}
