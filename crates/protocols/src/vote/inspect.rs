//! Parameters, phase charts and introspection shared by the three voting modes.

use quorate_core::ids::{NODES_MAX, NodeSet};
use quorate_core::localized::Say;
use quorate_core::op::Decree;
use quorate_core::{key, say};

use super::ballotless::BallotlessVote;
use super::coordinator::PrimaryVote;
use super::{Broken, Config, Mode};
use crate::any::AnyProtocol;
use crate::common::intersection::Overlap;
use crate::common::quorum::{Threshold, majority};
use crate::inspect::{
    AGREEMENT, ANSWERED, COMMITS, CONVERGES, Count, Face, SURVIVAL, answer_within,
};
use crate::param_reader::Form;
use crate::params::BadParam;
use crate::view_model::{Phase, Spec, Tone};
use crate::{PropertyId, param, phase, rule, spec, words};

/// The properties at risk when quorums need not intersect or votes are lost.
const ALL: &[PropertyId] = &[PropertyId::Agreement, PropertyId::Survival];

/// Constructs the selected voting mode from the parameters of a scenario.
pub fn build(form: &mut Form<'_>) -> Result<AnyProtocol, BadParam> {
    let modes = words!(vote, mode: coordinator = Mode::Coordinator, peer = Mode::Peer,
        leaderless = Mode::Leaderless);
    let mode = form.choice(param!(vote, mode), modes)?;
    let nodes = form.nodes(param!(vote, nodes), 1..=NODES_MAX, 5)?;
    let threshold = threshold(form, nodes)?;
    let patience = form.millis(param!(vote, patience_ms), 20..=10_000, 250)?;
    let led = mode == Mode::Coordinator;
    let broken = Broken {
        count_replies_only: form.broken(rule!(vote, count_replies_only), ALL, true),
        believe_leaders: form.broken(rule!(vote, believe_leaders), &[PropertyId::Agreement], led),
        forget_on_restart: form.broken(rule!(vote, forget_on_restart), ALL, true),
    };
    let config = Config {
        mode,
        nodes,
        threshold,
        broken,
        patience,
    };
    Ok(match mode {
        Mode::Coordinator => PrimaryVote(config).into(),
        Mode::Peer | Mode::Leaderless => BallotlessVote(config).into(),
    })
}

/// Reads the threshold rule and, where it has one, its numeric argument.
fn threshold(form: &mut Form<'_>, nodes: u8) -> Result<Threshold, BadParam> {
    let rules = words!(vote, threshold: majority = Threshold::Majority,
        ceil_half_plus_one = Threshold::CeilHalfPlusOne, all = Threshold::All, one = Threshold::One,
        t_plus_one = Threshold::TPlusOne(0), two_t_plus_one = Threshold::TwoTPlusOne(0),
        number = Threshold::Exactly(0));
    let rule = form.choice(param!(vote, threshold), rules)?;
    let half = (nodes - 1) / 2;
    let most = match rule {
        Threshold::TwoTPlusOne(_) => half,
        _ => nodes - 1,
    };
    let t = form.nodes(param!(vote, t), 0..=most, half)?;
    if !matches!(rule, Threshold::TPlusOne(_) | Threshold::TwoTPlusOne(_)) {
        form.hide_last();
    }
    let votes = form.nodes(param!(vote, votes), 1..=nodes, majority(nodes))?;
    if !matches!(rule, Threshold::Exactly(_)) {
        form.hide_last();
    }
    Ok(match rule {
        Threshold::TPlusOne(_) => Threshold::TPlusOne(t),
        Threshold::TwoTPlusOne(_) => Threshold::TwoTPlusOne(t),
        Threshold::Exactly(_) => Threshold::Exactly(votes),
        _ => rule,
    })
}

/// The phase chart of the coordinator and leaderless modes.
const PHASES: [Phase; 4] = [
    Phase::REQUEST,
    phase!(vote, collect),
    phase!(vote, commit),
    Phase::ANSWER,
];
pub(super) const COLLECT: usize = 1;
pub(super) const COMMIT: usize = 2;

/// The phase chart of peer mode: the six steps in the article on quorums in practice.
const PEER_PHASES: [Phase; 6] = [
    phase!(vote, join),
    phase!(vote, send),
    phase!(vote, receive),
    phase!(vote, confirm),
    phase!(vote, build),
    phase!(vote, execute),
];
pub(super) const JOIN: usize = 0;
pub(super) const SEND: usize = 1;
pub(super) const CONFIRM: usize = 3;
pub(super) const BUILD: usize = 4;
pub(super) const EXECUTE: usize = 5;

pub(super) fn spec(config: &Config) -> Spec {
    let led = config.mode == Mode::Coordinator;
    // If only replies are counted, the coordinator's own vote can suffice.
    let keeps = config.need_when_late(1);
    let essay = match config.mode {
        Mode::Coordinator => key!("vote.essay.coordinator"),
        Mode::Peer => key!("vote.essay.peer"),
        Mode::Leaderless => key!("vote.essay.leaderless"),
    };
    Spec {
        simplified: match led {
            true => &[
                key!("vote.simplified.primary_coordinates"),
                key!("vote.simplified.members"),
                key!("vote.simplified.values"),
                key!("vote.simplified.folding"),
                key!("settings.honest"),
            ],
            false => &[
                key!("vote.simplified.no_order"),
                key!("vote.simplified.split_slots"),
                key!("vote.simplified.members"),
                key!("vote.simplified.folding"),
                key!("settings.honest"),
            ],
        },
        phases: match config.mode {
            Mode::Coordinator | Mode::Leaderless => PHASES.to_vec(),
            Mode::Peer => PEER_PHASES.to_vec(),
        },
        promises: vec![AGREEMENT, SURVIVAL, CONVERGES, ANSWERED, COMMITS],
        reads: false,
        led,
        overlaps: vec![Overlap::of_votes(keeps, config.nodes)],
        answer_within: answer_within(config.patience),
        keeps,
        leader: key!("role.coordinator"),
        ..spec!(vote, essay)
    }
}

/// Describes a voter. `open` is its latest vote, if that slot is not known to be decided.
pub(super) fn voter<Q>(role: Say, open: Option<Decree>) -> Face<Q> {
    Face {
        role,
        tone: match open {
            Some(_) => Tone::Yes,
            None => Tone::Plain,
        },
        caption: open.map(|decree| say!("caption.voted", what = decree.command)),
        counts: Vec::new(),
        fields: Vec::new(),
    }
}

/// Builds the vote count for `decree` among all nodes.
pub(super) fn votes<Q>(
    config: &Config,
    question: Q,
    decree: Decree,
    phase: usize,
    (yes, no): (NodeSet, NodeSet),
) -> Count<Q> {
    let replies = yes.union(no).len();
    let what = match config.broken.count_replies_only {
        true => say!("tally.replies", what = decree.command),
        false => say!("tally.votes", what = decree.command),
    };
    Count {
        question,
        what,
        phase,
        age: 0,
        request: decree.request,
        yes,
        no,
        members: NodeSet::all(config.nodes),
        need: config.need_when_late(replies),
        heavy: None,
    }
}
