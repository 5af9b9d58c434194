//! Builds the view of the cluster at the cursor: nodes, clients, faults and messages in flight.

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet, Peer, Peers};
use quorate_core::op::{Command, Key, Response};
use quorate_protocols::any::AnyProtocol;
use quorate_protocols::extensions::SourceView;
use quorate_protocols::inspect::Teach;
use quorate_protocols::view_model::input::{Carried, Cluster, Flight, Last, NodeView};
use quorate_protocols::view_model::{MessageFace, NodeFace, Tone, node, summary};
use quorate_protocols::{Body, Protocol};
use quorate_sim::action::Action;
use quorate_sim::observer::Happening;
use quorate_sim::world::World;

use super::{ClientDetail, Dot, Fate, LinkFault, MessageNo, NodeDetail, Stage, timeline};
use crate::record::Message;
use crate::tree::Run;

/// How long the cross for a lost message stays visible.
const CROSS_FADES: Micros = Micros::from_millis(60);

/// At this size the label table is cleared and a new generation begins.
const LABELS_MAX: usize = 2_048;

impl Run {
    /// Returns a node's local value for `key`.
    pub fn stored(&self, node: NodeId, key: Key) -> Option<u32> {
        let slot = self.here.world.nodes.get(node.index())?;
        self.protocol.stored(&slot.durable, &slot.volatile, key)
    }

    pub fn stage(&self) -> Stage {
        let world = &self.here.world;
        let cluster = Cluster {
            is_news: self.has_decided_last(),
            ..cluster(world, self.here.monitor.last(world))
        };
        let nodes = (0..self.protocol.size()).map(NodeId);
        let nodes: Vec<_> = nodes.map(|id| self.node_detail(id, &cluster)).collect();
        let islands = match world.network.is_healthy() {
            true => vec![NodeSet::all(self.protocol.size())],
            false => world.network.islands(),
        };
        let spec = self.protocol.spec();
        Stage {
            gatherings: self.gatherings(&nodes, &islands),
            heard: self.heard(&nodes),
            blocktree: self.blocktree(&islands),
            nodes,
            clients: world
                .clients
                .iter()
                .map(|slot| ClientDetail {
                    id: slot.client.id,
                    asks: self.first_asked(slot.client.id),
                    waiting: slot
                        .client
                        .asking
                        .map(|asking| (asking.command, asking.node, asking.tries)),
                    queued: slot.client.queued.len(),
                    seen: (0..Key::COUNT)
                        .map(|key| slot.client.last_seen(Key(key)))
                        .collect(),
                    read: self.last_read(slot.client.id),
                })
                .collect(),
            faults: world
                .network
                .faults()
                .into_iter()
                .map(|(from, to, cut, trouble)| LinkFault {
                    from,
                    to,
                    cut,
                    trouble,
                })
                .collect(),
            islands,
            scene: summary::scene(&*self.protocol, &cluster),
            is_led: spec.led,
            leads_alone: spec.leads_alone(),
        }
    }

    /// Returns the key and value read, as a write command, if the client's last request was a
    /// successful read.
    fn last_read(&self, id: ClientId) -> Option<Command> {
        let steps = self.here.world.steps();
        let operations = self.branch().record.operations.iter().rev();
        let mut own = operations.filter(|one| one.id.client == id && one.is_asked_by(steps));
        let last = own.next()?;
        match (last.command, last.answered_by(steps)?.1) {
            (Command::Read { key }, Response::Done { value: Some(value) }) => {
                Some(Command::Write { key, value })
            }
            _ => None,
        }
    }

    /// Returns the node that a client contacts first in the scenario. User actions are ignored so
    /// that the client's position on screen is stable.
    fn first_asked(&self, id: ClientId) -> NodeId {
        let mut planned = self.scenario.plan.iter();
        let named = planned.find_map(|planned| match planned.action {
            Action::Request { client, node, .. } if client == id => Some(node),
            _ => None,
        });
        named
            .flatten()
            .unwrap_or_else(|| self.protocol.first_contact(id))
    }

    fn node_detail(&self, id: NodeId, cluster: &Cluster<'_, AnyProtocol>) -> NodeDetail {
        let slot = &self.here.world.nodes[id.index()];
        NodeDetail {
            id,
            condition: slot.condition,
            disk_lost: slot.disk_lost,
            is_service: self.protocol.never_fails(id),
            face: node::node(&*self.protocol, id, cluster),
            timers: {
                let mut timers: Vec<_> = slot.timers.iter().map(|r| (r.timer, r.due)).collect();
                timers.sort();
                let named = timers.into_iter();
                named
                    .map(|(timer, due)| (self.protocol.timer(timer), due))
                    .collect()
            },
            skew_permille: slot.skew_permille,
            orders: node::orders(&*self.protocol, id, cluster)
                .into_iter()
                .map(|order| (timeline::order(order), order))
                .collect(),
            lines: self
                .protocol
                .source_view(id, &slot.durable, &slot.volatile)
                .map_or_else(Vec::new, |source| source.current_lines()),
            stories: self.stories(id),
        }
    }

    /// Returns the audience and view of each twin of a Byzantine node.
    fn stories(&self, id: NodeId) -> Vec<(Peers, NodeFace)> {
        let world = &self.here.world;
        let slot = &world.nodes[id.index()];
        if !slot.lies() {
            return Vec::new();
        }
        let others = NodeSet::all(self.protocol.size()).without(id).iter();
        let clients = world
            .clients
            .iter()
            .map(|slot| Peer::Client(slot.client.id));
        let all: Vec<Peer> = others.map(Peer::Node).chain(clients).collect();
        let story = |persona: usize| {
            let mut told = cluster(world, None);
            let view = &mut told.nodes[id.index()];
            (view.durable, view.volatile) = (
                &slot.persona(persona).durable,
                &slot.persona(persona).volatile,
            );
            let to = all
                .iter()
                .copied()
                .filter(|to| slot.persona_for(*to) == persona);
            (to.collect(), node::node(&*self.protocol, id, &told))
        };
        let stories = (0..slot.personas()).map(story);
        stories
            .filter(|(to, _): &(Peers, _)| !to.is_empty())
            .collect()
    }

    /// Replaces the contents of the buffer with the messages in flight or recently lost at the
    /// cursor.
    pub fn dots(&self, dots: &mut Vec<Dot>) {
        dots.clear();
        let at = self.here.at;
        let since = at.minus(CROSS_FADES);
        for (no, message) in self.branch().record.messages_between(since, at) {
            let end = message.end();
            let (tone, background) = self.tone_of(message);
            let lost = match message.fate {
                Fate::Lost(gone, _) if gone <= at => {
                    Some(1.0 - at.minus(gone).0 as f32 / CROSS_FADES.0 as f32)
                }
                _ if end <= at && message.fate != Fate::UnderWay => continue,
                _ => None,
            };
            let waiting = message.door.is_some_and(|door| door <= at);
            if message.fate == Fate::UnderWay && message.due < at && !waiting {
                continue;
            }
            dots.push(Dot {
                message: MessageNo(no),
                from: message.key.from,
                to: message.key.to,
                progress: message.progress(if lost.is_some() { end } else { at }),
                tone,
                label: self.label_of(message),
                lost,
                waiting,
                background,
            });
        }
    }

    /// Returns the display form of a message. An empty response is labeled differently for a read
    /// than for a write.
    pub(crate) fn face_of(&self, message: &Message) -> MessageFace {
        let response = Response::Done { value: None };
        let asked = match message.body {
            Body::Response { id, response: said } if said == response => self.operation(id),
            _ => None,
        };
        let asked = asked.map(|operation| operation.command);
        node::message(&*self.protocol, &message.body, asked)
    }

    /// Returns a message's color and whether it is background traffic. A plain reply to background
    /// traffic, such as a heartbeat, is also background.
    pub(crate) fn tone_of(&self, message: &Message) -> (Tone, bool) {
        if let Some(known) = message.tone.get() {
            return known;
        }
        let MessageFace {
            tone, background, ..
        } = self.face_of(message);
        let record = &self.branch().record;
        let answers_background = || match record.event(message.sent_by)?.what {
            Happening::Arrived(no) => record.message(no),
            _ => None,
        };
        let plain =
            matches!(message.body, Body::Between(_)) && matches!(tone, Tone::Yes | Tone::Plain);
        // A new leader may repeat responses that were delivered long ago.
        let answered = match message.body {
            Body::Response { id, .. } => self.operation(id).and_then(|one| one.answered),
            _ => None,
        };
        let background = background
            || answered.is_some_and(|(at, _)| at < message.sent)
            || plain && answers_background().is_some_and(|of| self.face_of(of).background);
        message.tone.set(Some((tone, background)));
        (tone, background)
    }

    /// Returns the index of a message's label in the label table, inserting it if necessary.
    pub(crate) fn label_of(&self, message: &Message) -> u16 {
        let (edition, place) = message.label.get();
        let (current, table) = &mut *self.labels.borrow_mut();
        if edition == *current {
            return place;
        }
        let label = self.face_of(message).label;
        let place = match table.iter().rposition(|known| *known == label) {
            Some(place) => place,
            None => {
                if table.len() >= LABELS_MAX {
                    table.clear();
                    *current = current.wrapping_add(1).max(1);
                }
                table.push(label);
                table.len() - 1
            }
        };
        message.label.set((*current, place as u16));
        place as u16
    }
}

/// Borrows the state of a world in the form that protocols use to describe it.
pub fn cluster(world: &World<AnyProtocol>, last: Option<Last>) -> Cluster<'_, AnyProtocol> {
    let mut waiting: Vec<_> = world
        .clients
        .iter()
        .filter_map(|slot| slot.client.asking.map(|asking| (asking.id, asking.command)))
        .collect();
    waiting.sort();
    let flights = world.in_flight().map(|flight| Flight {
        from: flight.key.from,
        to: flight.key.to,
        carries: match &flight.body {
            Body::Between(message) => Carried::Between(message),
            Body::Request { .. } => Carried::Request,
            Body::Response { response, .. } => Carried::Response(*response),
        },
    });
    let mut flights: Vec<_> = flights.collect();
    flights.sort_by_key(|flight| flight.to);
    Cluster {
        nodes: world
            .nodes
            .iter()
            .map(|slot| NodeView {
                condition: slot.condition,
                durable: &slot.durable,
                volatile: &slot.volatile,
            })
            .collect(),
        reach: world.network.reach(),
        flights,
        waiting,
        last,
        is_news: false,
    }
}
