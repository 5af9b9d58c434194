//! Parameters, metadata and view model of PBFT.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::LogCommand;
use quorate_core::{key, msg};
use quorate_protocol_api::definition::ProtocolDefinition;
use quorate_protocol_api::extensions::DecisionLabels;
use quorate_protocol_api::inspect::{
    BACKGROUND, Inspect, LogView, MessageReport, NodeReport, VoteCount,
};
use quorate_protocol_api::intersection::QuorumIntersection;
use quorate_protocol_api::param_reader::ParamReader;
use quorate_protocol_api::params::ParamError;
use quorate_protocol_api::view_model::{Phase, ProtocolInfo, SemanticColor};
use quorate_protocol_api::{
    PropertyId, Protocol, Slot, message_report, param, phase, protocol_info, rule,
};

use super::normal_case::voters_for;
use super::{Defects, Durable, Message, Pbft, Timer, Volatile, rules};

pub const DEFINITION: ProtocolDefinition = ProtocolDefinition {
    keywords: "Byzantine fault tolerance, pre-prepare, prepare, commit, view change, 3f + 1 \
        拜占庭容错 视图变更 更换视图",
    decision_points: &[rules::DECISION_POINTS],
    // The protocol recovers from a failure without a client retry, but takes its time.
    sandbox_client_timeout: Some(Micros::from_millis(6_000)),
    ..ProtocolDefinition::new("pbft", key!("pbft.name"))
};

/// Builds the protocol from a scenario's parameters.
pub fn build(reader: &mut ParamReader<'_>) -> Result<Pbft, ParamError> {
    let f = reader.node_count(param!(pbft, f), 1..=3, 1)?;
    let retained_slots = reader.node_count(param!(pbft, retained_slots), 1..=64, 64)?;
    let defects = Defects {
        too_few_nodes: reader.rule_disabled(
            rule!(pbft, too_few_nodes),
            &[PropertyId::Agreement, PropertyId::Linearizable],
        ),
        skip_commit: reader.rule_disabled(
            rule!(pbft, skip_commit),
            &[
                PropertyId::Agreement,
                PropertyId::DecisionDurability,
                PropertyId::Linearizable,
            ],
        ),
        skip_certificates: reader.rule_disabled(
            rule!(pbft, no_view_change_proof),
            &[PropertyId::Agreement, PropertyId::Linearizable],
        ),
        trust_first_reply: reader
            .rule_disabled(rule!(pbft, first_reply), &[PropertyId::Linearizable]),
    };
    let replies_early = false;
    Ok(Pbft {
        f,
        retained_slots,
        defects,
        replies_early,
    })
}

const PHASES: [Phase; 6] = [
    phase!(pbft, view),
    Phase::REQUEST,
    phase!(pbft, propose),
    phase!(pbft, prepare),
    phase!(pbft, commit),
    Phase::ANSWER,
];
const VIEW: usize = 0;
const REQUEST: usize = 1;
const PROPOSE: usize = 2;
const PREPARE: usize = 3;
const COMMIT: usize = 4;

/// Identifies the votes being counted: prepares or commits for a slot, or view-change messages.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct VoteSubject {
    phase: usize,
    view: u32,
    /// The slot and value, or `None` for a view change.
    proposal: Option<(Slot, LogCommand)>,
}

impl Inspect for Pbft {
    type VoteSubject = VoteSubject;

    fn info(&self) -> ProtocolInfo {
        ProtocolInfo {
            simplifications: &[
                key!("pbft.simplified.signatures"),
                key!("pbft.simplified.checkpoints"),
                key!("pbft.simplified.new_view"),
                key!("pbft.simplified.backoff"),
                key!("pbft.simplified.numbering"),
                key!("pbft.simplified.reply"),
                key!("pbft.simplified.recovery"),
                key!("pbft.simplified.byzantine"),
            ],
            phases: PHASES.to_vec(),
            supports_swap: true,
            supports_append: true,
            response_deadline: Micros::from_millis(60_000),
            intersections: vec![QuorumIntersection {
                max_byzantine: self.f,
                ..QuorumIntersection::for_votes(self.quorum(), self.size())
            }],
            commit_quorum_size: self.quorum(),
            leader_name: key!("pbft.role.primary"),
            term_name: key!("term_name.view"),
            ..protocol_info!(self, pbft)
        }
    }

    fn labels(&self) -> &dyn DecisionLabels {
        self
    }

    fn describe_node(
        &self,
        me: NodeId,
        durable: &Durable,
        volatile: &Volatile,
    ) -> NodeReport<VoteSubject> {
        let view = durable.view;
        let (role, color) = match durable.in_view_change {
            true => (
                msg!("pbft.role.changing", view = view),
                SemanticColor::Pending,
            ),
            false if self.primary(view) == me => (msg!("pbft.role.primary"), SemanticColor::Accent),
            false => (msg!("role.backup"), SemanticColor::Neutral),
        };
        NodeReport {
            role,
            color,
            caption: None,
            counts: self.vote_count(durable, volatile).into_iter().collect(),
        }
    }

    fn log_view(&self, durable: &Durable, _: &Volatile) -> Option<LogView> {
        let log = &durable.log;
        Some(log.to_view(|view| view, view_label))
    }

    fn describe_message(&self, message: &Message) -> MessageReport {
        match message {
            Message::Request { command, .. } => message_report!(
                Client,
                REQUEST,
                "pbft.message.forwarded_request",
                command = *command
            ),
            Message::PrePrepare { log_command, .. } => message_report!(
                Accent,
                PROPOSE,
                "pbft.message.pre_prepare",
                command = log_command.command
            ),
            Message::Prepare { log_command, .. } => message_report!(
                Pending,
                PREPARE,
                "pbft.message.prepare",
                command = log_command.command
            ),
            Message::Commit { log_command, .. } => message_report!(
                Success,
                COMMIT,
                "pbft.message.commit",
                command = log_command.command
            ),
            Message::ViewChange(view_change) => message_report!(
                Pending,
                VIEW,
                "pbft.message.view_change",
                view = view_change.view
            ),
            Message::NewView { view, .. } => {
                message_report!(Accent, VIEW, "pbft.message.new_view", view = *view)
            }
            Message::Status { .. } => message_report!(Neutral, BACKGROUND, "pbft.message.status"),
            Message::StateTransfer { .. } => {
                message_report!(Neutral, BACKGROUND, "pbft.message.state_transfer")
            }
        }
    }

    fn vote_in(&self, message: &Message, subject: &VoteSubject) -> Option<bool> {
        let (phase, view, slot, log_command) = match *message {
            Message::ViewChange(ref view_change) => {
                let matches = subject.phase == VIEW && subject.view == view_change.view;
                return matches.then_some(true);
            }
            Message::PrePrepare {
                view,
                slot,
                log_command,
            }
            | Message::Prepare {
                view,
                slot,
                log_command,
            } => (PREPARE, view, slot, log_command),
            Message::Commit {
                view,
                slot,
                log_command,
            } => (COMMIT, view, slot, log_command),
            _ => return None,
        };
        let (counted_slot, counted_value) = subject.proposal?;
        let matches = (subject.phase, subject.view, counted_slot) == (phase, view, slot);
        matches.then_some(counted_value == log_command)
    }

    fn timer_label(&self, timer: Timer) -> LocalizedMsg {
        match timer {
            Timer::ViewChange => msg!("pbft.timer.view_change"),
            Timer::Status => msg!("pbft.timer.status"),
        }
    }
}

impl DecisionLabels for Pbft {
    fn slot_label(&self, slot: Slot) -> LocalizedMsg {
        msg!("pbft.position", n = slot + 1)
    }

    fn request_label(&self, operation: LocalizedMsg) -> LocalizedMsg {
        msg!("pbft.request", operation = operation)
    }

    fn response_label(&self, result: LocalizedMsg) -> LocalizedMsg {
        msg!("pbft.reply", result = result)
    }
}

pub(super) fn view_label(view: u32) -> LocalizedMsg {
    msg!("log.view", view = view)
}

impl Pbft {
    /// Counts the view-change messages during a view change, and otherwise the votes for the first
    /// undecided slot.
    fn vote_count(&self, durable: &Durable, volatile: &Volatile) -> Option<VoteCount<VoteSubject>> {
        let view = durable.view;
        let (phase, proposal, label, yes, no) = if durable.in_view_change {
            let view_changes = volatile
                .view_changes
                .iter()
                .filter(|(_, view_change)| view_change.view == view);
            let yes = view_changes.map(|(node, _)| *node).collect();
            (
                VIEW,
                None,
                msg!("pbft.counts.view", view = view),
                yes,
                NodeSet::EMPTY,
            )
        } else {
            let mut unapplied = durable.log.entries_from(durable.log.applied_end());
            let (slot, entry) =
                unapplied.find(|(_, entry)| entry.ballot == view && !entry.decided)?;
            let slot_votes = durable.slot_votes.get(&slot)?;
            let (log_command, command) = (entry.log_command, entry.log_command.command);
            let prepared = slot_votes
                .certificate
                .is_some_and(|certificate| certificate.view == view);
            let (phase, votes, label) = if prepared {
                (
                    COMMIT,
                    &slot_votes.commits,
                    msg!("pbft.counts.commits", command = command),
                )
            } else {
                (
                    PREPARE,
                    &slot_votes.prepares,
                    msg!("pbft.counts.prepares", command = command),
                )
            };
            let conflicting = votes
                .iter()
                .filter(|(_, (vote_view, value))| *vote_view == view && *value != log_command);
            let no = conflicting.map(|(node, _)| *node).collect();
            (
                phase,
                Some((slot, log_command)),
                label,
                voters_for(votes, (view, log_command)),
                no,
            )
        };
        Some(VoteCount {
            subject: VoteSubject {
                phase,
                view,
                proposal,
            },
            title: label,
            phase,
            term: view.into(),
            request: proposal.and_then(|(_, log_command)| log_command.request),
            yes,
            no,
            members: NodeSet::all(self.size()),
            quorum_size: self.quorum(),
            weighted_voter: None,
        })
    }
}
