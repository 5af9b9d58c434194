//! Metadata and view model of the quorum register.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::{Command, Key, RequestId};
use quorate_core::{key, say};

use super::version::{Item, Version};
use super::{Durable, Message, Register, Stage, Timer, Versions, Volatile, place};
use crate::common::intersection::Overlap;
use crate::common::quorum::Quorum;
use crate::inspect::{
    ANSWERED, COMMITS, CONVERGES, Count, Face, LINEARIZABLE, Label, SEQUENTIAL, Teach,
    answer_within,
};
use crate::view_model::{Field, Phase, Spec, Tone};
use crate::{phase, spec};

const PHASES: [Phase; 4] = [
    Phase::REQUEST,
    phase!(register, ask),
    phase!(register, store),
    Phase::ANSWER,
];
const ASK: usize = 1;
const STORE: usize = 2;

impl Teach for Register {
    /// The request whose replies are being counted, with the version being stored or `None` in the
    /// query phase.
    type Question = (RequestId, Option<Version>);

    fn spec(&self) -> Spec {
        let write = (key!("register.meeting.write"), self.need_to_write());
        let read = (key!("register.meeting.read"), self.need_to_read());
        let overlap = |one: (TextKey, u8), other: (TextKey, u8)| Overlap {
            one: (one.0, Quorum::of_size(one.1)),
            other: (other.0, Quorum::of_size(other.1)),
            nodes: self.who_may_answer(Key(0)).len(),
            liars: 0,
        };
        Spec {
            simplified: &[
                key!("register.simplified.members"),
                key!("settings.honest"),
                key!("register.simplified.siblings"),
                key!("register.simplified.values"),
                key!("register.simplified.coordinator"),
                key!("register.simplified.compare"),
            ],
            phases: PHASES.to_vec(),
            promises: vec![
                LINEARIZABLE,
                SEQUENTIAL,
                ANSWERED,
                CONVERGES.made(self.anti_entropy),
                COMMITS,
            ],
            overlaps: vec![overlap(write, read), overlap(write, write)],
            answer_within: answer_within(self.patience),
            led: false,
            keeps: self.write,
            ..spec!(register)
        }
    }

    fn node(&self, _: NodeId, durable: &Durable, volatile: &Volatile) -> Face<Self::Question> {
        let operations = volatile.operations.values();
        let open = operations.filter(|op| op.stage != Stage::Answered);
        let counts = open.map(|op| {
            let what = match (op.stage, op.value) {
                (Stage::Store(item), Some(_)) => {
                    say!("register.counts.copies", what = self.item(op.key, item))
                }
                (Stage::Store(item), None) => {
                    say!(
                        "register.counts.written_back",
                        what = self.item(op.key, item)
                    )
                }
                (_, Some(_)) => say!("register.counts.versions", what = op.command()),
                (_, None) => say!("register.counts.replies", what = op.command()),
            };
            let (version, phase) = match op.stage {
                Stage::Store(item) => (Some(item.version), STORE),
                _ => (None, ASK),
            };
            Count {
                question: (op.id, version),
                what,
                phase,
                age: 0,
                request: Some(op.id),
                yes: op.replied,
                no: NodeSet::EMPTY,
                members: self.who_may_answer(op.key),
                need: op.need(self),
                heavy: None,
            }
        });
        let counts: Vec<_> = counts.collect();
        let (role, tone) = match (counts.is_empty(), durable.hints.is_empty()) {
            (false, _) => (say!("role.coordinator"), Tone::Accent),
            (_, false) => (say!("register.role.substitute"), Tone::Wait),
            _ => (say!("register.role.replica"), Tone::Plain),
        };
        Face {
            role,
            tone,
            caption: self.caption(durable),
            counts,
            fields: self.fields(durable),
        }
    }

    fn message(&self, message: &Message) -> Label {
        let (text, tone, phase) = match message {
            Message::Ask { key, .. } => {
                let command = Command::Read { key: *key };
                (
                    say!("register.message.ask", what = command),
                    Tone::Accent,
                    Some(ASK),
                )
            }
            Message::Tell { item, .. } => {
                let text = match item {
                    Some(item) => {
                        let version = self.version(item.version);
                        say!(
                            "register.message.tell",
                            value = item.value,
                            version = version
                        )
                    }
                    None => say!("register.message.nothing"),
                };
                (text, Tone::Yes, Some(ASK))
            }
            Message::Store {
                key,
                item,
                instead_of,
                ..
            } => {
                let what = self.item(*key, *item);
                let text = match instead_of {
                    Some(who) => say!("register.held_for", what = what, who = *who),
                    None => what,
                };
                (text, Tone::Accent, Some(STORE))
            }
            Message::Stored { version, .. } => {
                let version = self.version(*version);
                let text = say!("register.message.stored", version = version);
                (text, Tone::Yes, Some(STORE))
            }
            Message::Newer(items) => {
                let text = match items.as_slice() {
                    [(key, item)] => say!("register.message.newer", what = self.item(*key, *item)),
                    many => say!("register.message.newer_many", count = many.len() as u32),
                };
                (text, Tone::Plain, Some(STORE))
            }
            Message::HandOver { key, item } => {
                let what = self.item(*key, *item);
                let text = say!("register.message.hand_over", what = what);
                (text, Tone::Plain, Some(STORE))
            }
            Message::TookOver { .. } => {
                (say!("register.message.took_over"), Tone::Yes, Some(STORE))
            }
            Message::Compare { .. } => (say!("register.message.compare"), Tone::Plain, None),
        };
        let fields = Vec::new();
        Label {
            text,
            tone,
            phase,
            fields,
        }
    }

    fn answer(&self, message: &Message, question: &Self::Question) -> Option<bool> {
        let answered = match message {
            Message::Tell { id, .. } => (*id, None),
            Message::Stored { id, version } => (*id, Some(*version)),
            _ => return None,
        };
        (answered == *question).then_some(true)
    }

    fn timer(&self, timer: Timer) -> Say {
        match timer {
            Timer::Late(client) => say!("register.timer.late", who = client),
            Timer::Slow(client) => say!("register.timer.slow", who = client),
            Timer::HandOver => say!("register.timer.hand_over"),
            Timer::Compare => say!("register.timer.compare"),
        }
    }
}

impl Register {
    /// Describes the node's first stored value and its sibling, if any, or else its first hint.
    fn caption(&self, durable: &Durable) -> Option<Say> {
        let own = (0..Key::COUNT).map(Key).find_map(|key| {
            let copies = &durable.copies[place(key)];
            let what = self.item(key, copies.newest()?);
            Some(match copies.siblings().first() {
                Some(sibling) => say!("register.siblings", what = what, value = sibling.value),
                None => what,
            })
        });
        own.or_else(|| {
            let hint = durable.hints.first()?;
            let what = self.item(hint.key, hint.item);
            Some(say!(
                "register.held_for",
                what = what,
                who = hint.instead_of
            ))
        })
    }

    /// Lists the versions of all stored values, and all hints.
    fn fields(&self, durable: &Durable) -> Vec<Field> {
        let mut fields = Vec::new();
        for key in (0..Key::COUNT).map(Key) {
            let copies = &durable.copies[place(key)];
            for item in copies.newest().iter().chain(copies.siblings()) {
                let value = item.value;
                fields.push(Field {
                    name: say!(
                        "register.field.version",
                        what = Command::Write { key, value }
                    ),
                    value: self.version(item.version),
                });
            }
        }
        fields.extend(durable.hints.iter().map(|hint| Field {
            name: say!("register.field.hint", who = hint.instead_of),
            value: self.item(hint.key, hint.item),
        }));
        fields
    }

    /// Formats a version as `v3.2`, or as a time and a node.
    fn version(&self, version: Version) -> Say {
        let (stamp, who) = (version.stamp, version.node);
        match self.versions {
            Versions::Counter => say!("register.version", n = stamp, who = who),
            Versions::Clock => say!("register.version.clock", at = Micros(stamp), who = who),
        }
    }

    /// Formats a value as `x = 7 (v3.2)`.
    fn item(&self, key: Key, item: Item) -> Say {
        let value = item.value;
        let (command, version) = (Command::Write { key, value }, self.version(item.version));
        say!("register.item", what = command, version = version)
    }
}
