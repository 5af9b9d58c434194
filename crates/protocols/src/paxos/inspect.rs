//! Parameters and introspection shared by single-decree Paxos and Multi-Paxos.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{NODES_MAX, NodeId, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::{Decree, RequestId};
use quorate_core::say;

use super::multi::MultiPaxos;
use super::quorums::{Quorums, System};
use super::single::SinglePaxos;
use super::{Accepted, Ballot, Broken, Config};
use crate::any::AnyProtocol;
use crate::common::quorum::{Quorum, majority};
use crate::inspect::{AGREEMENT, ANSWERED, COMMITS, Count, LINEARIZABLE, SURVIVAL, answer_within};
use crate::param_reader::Form;
use crate::params::BadParam;
use crate::view_model::Spec;
use crate::{PropertyId, Slot, param, rule, spec, words};

/// The properties at risk when a proposer can miss a chosen value.
const BREAKS: &[PropertyId] = &[
    PropertyId::Agreement,
    PropertyId::Survival,
    PropertyId::Linearizable,
];

/// Constructs single-decree Paxos or Multi-Paxos from the parameters of a scenario.
pub fn build(form: &mut Form<'_>) -> Result<AnyProtocol, BadParam> {
    let forget_promise = form.broken(rule!(paxos, forget_promise), BREAKS, true);
    let apart = form.broken(rule!(paxos, quorums_apart), BREAKS, true);
    let ignore_learnt = form.broken(rule!(paxos, ignore_learnt), BREAKS, true);
    let modes = words!(paxos, mode: single = false, multi = true);
    let has_log = form.choice(param!(paxos, mode), modes)?;
    let nodes = form.nodes(param!(paxos, nodes), 1..=NODES_MAX, 5)?;
    // The zeros are placeholders for the parameters read below.
    let systems = words!(paxos, quorums: majority = System::Majority,
        sizes = System::Sizes { q1: 0, q2: 0 }, grid = System::Grid,
        weighted = System::Weighted { weight: 0 });
    let system = form.choice(param!(paxos, quorums), systems)?;
    let (has_sizes, has_weight) = (
        matches!(system, System::Sizes { .. }),
        matches!(system, System::Weighted { .. }),
    );
    let q1 = form.nodes(param!(paxos, q1), 1..=nodes, majority(nodes))?;
    if !has_sizes {
        form.hide_last();
    }
    let rest = nodes - q1 + 1;
    let least = if apart { 1 } else { rest };
    let q2 = form.nodes(param!(paxos, q2), least..=nodes, rest)?;
    if !has_sizes {
        form.hide_last();
    }
    let weight = form.nodes(param!(paxos, weight), 2..=9, 3)?;
    if !has_weight {
        form.hide_last();
    }
    let system = match system {
        System::Sizes { .. } => System::Sizes { q1, q2 },
        System::Weighted { .. } => System::Weighted { weight },
        System::Majority | System::Grid => system,
    };
    let config = Config {
        quorums: Quorums {
            nodes,
            system,
            apart,
        },
        back_off: form.switch(param!(paxos, back_off), true)?,
        broken: Broken {
            forget_promise,
            ignore_learnt,
        },
        patience: form.millis(param!(paxos, patience_ms), 20..=10_000, 250)?,
    };
    Ok(match has_log {
        true => MultiPaxos(config).into(),
        false => SinglePaxos(config).into(),
    })
}

// Indices into the phase charts. In Multi-Paxos, phase 1 precedes the client's request.
pub(super) const LEAD: usize = 0;
pub(super) const PREPARE: usize = 1;
pub(super) const ACCEPT: usize = 2;
pub(super) const CHOSEN: usize = 3;

/// The subject of a vote: the index of its phase, its ballot and its slot. Single-decree Paxos uses
/// the key as the slot. Multi-Paxos uses slot 0 for phase 1, which covers the whole log.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Question(pub usize, pub Ballot, pub Slot);

impl Ballot {
    /// Formats the ballot as round and node, such as `3.2`.
    pub(super) fn say(self) -> Say {
        say!("paxos.ballot", round = self.round, who = self.node)
    }
}

impl Config {
    /// Returns the metadata common to both variants.
    pub(super) fn spec(&self, essay: TextKey) -> Spec {
        let mut promises = vec![AGREEMENT, SURVIVAL, LINEARIZABLE, COMMITS];
        // Without backoff, dueling proposers can livelock.
        if self.back_off {
            promises.push(ANSWERED);
        }
        Spec {
            promises,
            overlaps: vec![self.quorums.overlap()],
            answer_within: answer_within(self.patience),
            keeps: self.quorums.second().smallest(),
            ..spec!(paxos, essay)
        }
    }

    fn quorum(&self, question: &Question) -> Quorum {
        match question.0 {
            ACCEPT => self.quorums.second(),
            _ => self.quorums.first(),
        }
    }

    /// Returns the rows or columns of a grid quorum system, and nothing for other systems.
    pub(super) fn groups(&self, question: &Question) -> Vec<NodeSet> {
        match self.quorum(question) {
            Quorum::Lines(lines) => lines,
            Quorum::Votes { .. } => Vec::new(),
        }
    }

    /// Describes the promises or, if `decree` is given, the acceptances that a proposer has
    /// received.
    pub(super) fn count(
        &self,
        question: Question,
        decree: Option<Decree>,
        request: Option<RequestId>,
        (yes, no): (NodeSet, NodeSet),
    ) -> Count<Question> {
        let Question(phase, ballot, _) = question;
        let what = match decree {
            Some(decree) => {
                let what = decree.command;
                say!("paxos.counts.accepted", what = what, ballot = ballot.say())
            }
            None => say!("paxos.counts.promises", ballot = ballot.say()),
        };
        let (what, need, heavy) = match self.quorum(&question) {
            Quorum::Votes { need, weight } => (what, need, Some((NodeId(0), weight))),
            // The quorum size is taken from `groups` instead.
            Quorum::Lines(_) => (say!("paxos.counts.line", what = what), 0, None),
        };
        Count {
            question,
            what,
            phase,
            age: u64::from(ballot.round) << 8 | u64::from(ballot.node.0),
            request,
            yes,
            no,
            members: NodeSet::all(self.nodes()),
            need,
            heavy,
        }
    }
}

/// Formats an accepted value, such as `3.2: x = 7`.
pub(super) fn in_ballot((ballot, decree): Accepted) -> Say {
    let what = decree.command;
    say!("paxos.in_ballot", ballot = ballot.say(), what = what)
}
