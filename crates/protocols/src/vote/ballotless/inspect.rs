//! Introspection of peer and leaderless voting for the UI.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::Decree;
use quorate_core::say;

use super::{BallotlessVote, Durable, Message, Timer, Volatile};
use crate::Slot;
use crate::inspect::{Face, Label, Teach, number};
use crate::view_model::input::Last;
use crate::view_model::{Spec, Tone};
use crate::vote::inspect::{
    BUILD, COLLECT, COMMIT, CONFIRM, EXECUTE, JOIN, SEND, spec, voter, votes,
};

impl Teach for BallotlessVote {
    /// A slot and the value proposed for it.
    type Question = (Slot, Decree);

    fn spec(&self) -> Spec {
        spec(&self.0)
    }

    fn node(&self, me: NodeId, ledger: &Durable, volatile: &Volatile) -> Face<(Slot, Decree)> {
        let last = ledger.from(ledger.base()).last();
        let open = last.filter(|(_, entry)| !entry.decided);
        let mut face = voter(say!("role.peer"), open.map(|(_, entry)| entry.decree));
        if !volatile.proposals.is_empty() {
            face.tone = Tone::Accent;
            face.role = match self.among_peers() {
                true => say!("role.proposer"),
                false => say!("role.coordinator"),
            };
        }
        let mut count = |slot, decree, answers: (NodeSet, NodeSet)| {
            let phase = match self.among_peers() {
                true if answers.0 == NodeSet::EMPTY.with(me) => SEND,
                true => BUILD,
                false => COLLECT,
            };
            face.counts
                .push(votes(&self.0, (slot, decree), decree, phase, answers));
        };
        for own in &volatile.proposals {
            count(own.slot, own.decree, (own.yes, own.no));
        }
        // In peer mode, a node also counts votes for other nodes' proposals.
        let is_own = |decree| volatile.proposals.iter().any(|own| own.decree == decree);
        for heard in volatile.heard.iter().rev() {
            if !is_own(heard.decree) {
                count(heard.slot, heard.decree, (heard.by, NodeSet::EMPTY));
            }
        }
        let kept = ledger.from(ledger.base());
        let decided = kept.filter(|(_, entry)| entry.decided).count() as u32;
        face.fields
            .push(number(say!("field.decided"), ledger.base() + decided));
        face
    }

    fn message(&self, message: &Message) -> Label {
        let [asks, votes, tells] = match self.among_peers() {
            true => [SEND, CONFIRM, EXECUTE],
            false => [COLLECT, COLLECT, COMMIT],
        };
        let (text, tone, phase, slot) = match message {
            Message::Join => (say!("message.join"), Tone::Plain, Some(JOIN), None),
            Message::Propose { slot, decree } => {
                let text = say!("message.propose", what = decree.command);
                (text, Tone::Accent, Some(asks), Some(slot))
            }
            Message::Confirm { slot, decree } => {
                let text = say!("message.confirm", what = decree.command);
                (text, Tone::Yes, Some(votes), Some(slot))
            }
            Message::Closed { slot } => (say!("message.closed"), Tone::No, Some(votes), Some(slot)),
            Message::Decided { slot, decree } => {
                let text = say!("message.is_decided", what = decree.command);
                (text, Tone::Plain, Some(tells), Some(slot))
            }
            Message::Compare(_) => (say!("vote.message.compare"), Tone::Plain, None, None),
            Message::Known(_) => (say!("vote.message.known"), Tone::Plain, None, None),
        };
        let slot = slot.map(|slot| number(say!("field.slot"), slot + 1));
        Label {
            text,
            tone,
            phase,
            fields: slot.into_iter().collect(),
        }
    }

    fn answer(&self, message: &Message, question: &(Slot, Decree)) -> Option<bool> {
        match message {
            // A proposal implies the proposer's own vote.
            Message::Propose { slot, decree } | Message::Confirm { slot, decree } => {
                (*slot == question.0).then_some(*decree == question.1)
            }
            _ => None,
        }
    }

    fn question_of(&self, last: &Last) -> Option<(Slot, Decree)> {
        Some((last.slot?, last.decree))
    }

    fn timer(&self, timer: Timer) -> Say {
        match timer {
            Timer::Votes => say!("timer.votes"),
            Timer::Again => say!("timer.again"),
            Timer::Compare => say!("timer.compare"),
        }
    }
}
