//! Parameters and introspection shared by single-decree Paxos and Multi-Paxos.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{MAX_NODES, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_protocol_api::definition::{Family, MenuPlace, ProtocolDefinition, ProtocolPreset};
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_protocol_api::fields::FieldValue;
use quorate_protocol_api::inspect::{Inspect, response_deadline};
use quorate_protocol_api::param_reader::ParamReader;
use quorate_protocol_api::params::ParamError;
use quorate_protocol_api::quorum::majority;
use quorate_protocol_api::tally::{Requirement, Subject, Tally, TallyOutcome, VoteKind};
use quorate_protocol_api::view_model::{Counting, ProtocolInfo};
use quorate_protocol_api::{PropertyId, Slot, choices, param, rule};

use super::multi::MultiPaxos;
use super::quorums::{QuorumSystem, Quorums};
use super::single::SinglePaxos;
use super::{AcceptedValue, Ballot, Config, Defects, rules};
use crate::common::LogLimits;

/// The properties at risk when a proposer can miss a chosen value.
const SAFETY_PROPERTIES: &[PropertyId] = &[
    PropertyId::Agreement,
    PropertyId::DecisionDurability,
    PropertyId::Linearizable,
];

pub const DEFINITION: ProtocolDefinition = ProtocolDefinition {
    family: Family::Consensus,
    menu_place: MenuPlace::Main,
    keywords: "Multi-Paxos, Prepare, Promise, Accept, Accepted, proposer, acceptor, learner, \
        proposal number, ballot, consensus 提议者 接受者 提案 共识",
    decision_points: &[rules::SINGLE_DECISION_POINTS, rules::MULTI_DECISION_POINTS],
    // Single-decree Paxos would accept only one write.
    sandbox_params: &[("mode", "multi")],
    presets: &[
        ProtocolPreset {
            id: "paxos",
            name: key!("paxos.mode.multi"),
            description: key!("paxos.preset.multi"),
            params: &[("mode", "multi")],
        },
        ProtocolPreset {
            id: "single-decree",
            name: key!("paxos.mode.single"),
            description: key!("paxos.preset.single"),
            params: &[("mode", "single")],
        },
    ],
    menu_presets: &[
        ("paxos", key!("paxos.mode.multi"), MenuPlace::Main),
        (
            "single-decree",
            key!("paxos.mode.single"),
            MenuPlace::More(key!("menu.single_decree")),
        ),
    ],
    ..ProtocolDefinition::new("paxos", key!("paxos.name"), build)
};

/// Constructs single-decree Paxos or Multi-Paxos from the parameters of a scenario.
fn build(reader: &mut ParamReader<'_>) -> Result<DynProtocol, ParamError> {
    let forget_promise = reader.rule_disabled(
        rule!(paxos, forget_promise, Kill = 1, Restart = 1),
        SAFETY_PROPERTIES,
    );
    let allow_disjoint = reader.rule_disabled(rule!(paxos, disjoint_quorums), SAFETY_PROPERTIES);
    let ignore_accepted =
        reader.rule_disabled(rule!(paxos, ignore_accepted_values), SAFETY_PROPERTIES);
    let modes = choices!(paxos, mode: single = false, multi = true);
    let is_multi = reader.choice(param!(paxos, mode), modes)?;
    let nodes = reader.node_count(param!(paxos, nodes), 1..=MAX_NODES, 5)?;
    // The zeros are placeholders for the parameters read below.
    let systems = choices!(paxos, quorums: majority = QuorumSystem::Majority,
        flexible = QuorumSystem::Sizes { q1: 0, q2: 0 }, grid = QuorumSystem::Grid,
        weighted = QuorumSystem::Weighted { weight: 0 });
    let system = reader.choice(param!(paxos, quorums), systems)?;
    let has_sizes = matches!(system, QuorumSystem::Sizes { .. });
    let has_weight = matches!(system, QuorumSystem::Weighted { .. });
    let q1 = reader.node_count(param!(paxos, q1), 1..=nodes, majority(nodes))?;
    reader.hide_last_if(!has_sizes);
    let min_intersecting = nodes - q1 + 1;
    let min_q2 = if allow_disjoint { 1 } else { min_intersecting };
    let q2 = reader.node_count(param!(paxos, q2), min_q2..=nodes, min_intersecting)?;
    reader.hide_last_if(!has_sizes);
    let weight = reader.node_count(param!(paxos, weight), 2..=9, 3)?;
    reader.hide_last_if(!has_weight);
    let system = match system {
        QuorumSystem::Sizes { .. } => QuorumSystem::Sizes { q1, q2 },
        QuorumSystem::Weighted { .. } => QuorumSystem::Weighted { weight },
        QuorumSystem::Majority | QuorumSystem::Grid => system,
    };
    let config = Config {
        quorums: Quorums {
            nodes,
            system,
            allow_disjoint,
        },
        back_off: reader.switch(param!(paxos, back_off), true)?,
        limits: LogLimits::default(),
        defects: Defects {
            forget_promise,
            ignore_accepted,
        },
        timeout: reader.duration(param!(paxos, timeout_ms), 20..=10_000, 250)?,
    };
    Ok(if is_multi {
        DynProtocol::new(MultiPaxos { settings: config })
    } else {
        DynProtocol::new(SinglePaxos::with_acceptors(
            config,
            reader.initial_acceptors(),
        ))
    })
}

// The positions of the phases in the phase chart, the row of boxes that shows a request's progress.
// In Multi-Paxos, phase 1 precedes the client's request.
pub(super) const ELECT: usize = 0;
pub(super) const PREPARE: usize = 1;
pub(super) const ACCEPT: usize = 2;
pub(super) const CHOSEN: usize = 3;

impl Ballot {
    /// Formats the ballot as round and node, such as `3.2`.
    pub(super) fn label(self) -> LocalizedMsg {
        msg!("paxos.ballot", round = self.round, node = self.node)
    }
}

impl FieldValue for Ballot {
    fn into_items(self) -> Vec<LocalizedMsg> {
        (self != Ballot::NONE).then(|| self.label()).into_items()
    }
}

impl Config {
    /// Returns the metadata common to both variants.
    pub(super) fn info(&self, protocol: &impl Inspect, description: TextKey) -> ProtocolInfo {
        ProtocolInfo {
            intersections: vec![self.quorums.intersection()],
            response_deadline: response_deadline(self.timeout),
            term_name: key!("term_name.round"),
            decision_verb: key!("decided_name.chosen"),
            vote_name: key!("flow.unit.acceptances"),
            has_leader: true,
            shows_recovery: true,
            counting: Some(Counting::Collector),
            leader_name: key!("raft.role.leader"),
            ..ProtocolInfo::new(protocol, &DEFINITION, description)
        }
    }

    /// Returns the tally of a ballot's promises for one slot, or for the whole log.
    pub(super) fn promise_tally(
        &self,
        ballot: Ballot,
        slot: Option<Slot>,
        (yes, no): (NodeSet, NodeSet),
        outcome: TallyOutcome,
    ) -> Tally {
        let round = ballot.round;
        let (subject, phase) = match slot {
            Some(_) => (Subject::Promises { round, slot }, PREPARE),
            None => (Subject::LeaderPromises { round }, ELECT),
        };
        Tally {
            subject,
            request: None,
            collector: ballot.node,
            phase,
            voters: NodeSet::all(self.nodes()),
            yes,
            no,
            not_asked: NodeSet::EMPTY,
            replies: Vec::new(),
            requirement: Requirement::Quorum(self.quorums.phase1()),
            outcome,
        }
    }

    /// Returns the tally of the acceptances of a value in a slot.
    pub(super) fn accept_tally(
        &self,
        (ballot, log_command): AcceptedValue,
        slot: Slot,
        (yes, no): (NodeSet, NodeSet),
        outcome: TallyOutcome,
    ) -> Tally {
        Tally {
            subject: Subject::Value {
                kind: VoteKind::Accept,
                term: ballot.round,
                slot,
                command: log_command.command,
            },
            request: log_command.request,
            collector: ballot.node,
            phase: ACCEPT,
            voters: NodeSet::all(self.nodes()),
            yes,
            no,
            not_asked: NodeSet::EMPTY,
            replies: Vec::new(),
            requirement: Requirement::Quorum(self.quorums.phase2()),
            outcome,
        }
    }
}

/// Formats an accepted value, such as `3.2: x = 7`.
pub(super) fn accepted_label((ballot, log_command): AcceptedValue) -> LocalizedMsg {
    let label = log_command.command;
    msg!("paxos.in_ballot", ballot = ballot.label(), value = label)
}

/// Formats the number that an acceptor has promised, or returns `None` before its first promise.
pub(super) fn promised_number(promised: Ballot) -> Option<LocalizedMsg> {
    (promised > Ballot::NONE).then(|| promised.label())
}

/// Returns the words that Paxos Made Simple has for a property.
pub(super) fn property_text(id: PropertyId) -> Option<(TextKey, TextKey)> {
    match id {
        PropertyId::Agreement => Some((
            key!("paxos.property.agreement"),
            key!("paxos.property.agreement.hint"),
        )),
        PropertyId::DecisionDurability => Some((
            key!("property.durability.name"),
            key!("paxos.property.durability.hint"),
        )),
        PropertyId::SomeValueCommitted => Some((
            key!("paxos.property.chosen"),
            key!("property.some_value_committed.hint"),
        )),
        _ => None,
    }
}
