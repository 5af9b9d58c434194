//! Parameters, metadata and view model of Zab.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::{Command, Key};
use quorate_core::{key, msg};
use quorate_protocol_api::definition::ProtocolDefinition;
use quorate_protocol_api::extensions::{DecisionLabels, LogIndexLabels};
use quorate_protocol_api::inspect::{
    BACKGROUND, Inspect, LogView, MessageReport, NodeReport, VoteCount,
};
use quorate_protocol_api::intersection::QuorumIntersection;
use quorate_protocol_api::param_reader::{ParamReader, SESSIONS};
use quorate_protocol_api::params::ParamError;
use quorate_protocol_api::quorum::majority;
use quorate_protocol_api::view_model::{Phase, ProtocolInfo, SemanticColor};
use quorate_protocol_api::{
    PropertyId, Slot, choices, message_report, param, phase, protocol_info, rule,
};

use super::{Defects, Durable, Message, MessageBody, ReadMode, Role, Timer, Volatile, Zab, Zxid};
use crate::common::log::replicas_of;

pub const DEFINITION: ProtocolDefinition = ProtocolDefinition {
    keywords: "atomic broadcast, zxid, epoch, observer 原子广播 观察者",
    ..ProtocolDefinition::new("zab", key!("zab.name"))
};

/// Builds the protocol from a scenario's parameters.
pub fn build(reader: &mut ParamReader<'_>) -> Result<Zab, ParamError> {
    let nodes = reader.node_count(param!(zab, nodes), 2..=15, 3)?;
    let observers = reader.node_count(param!(zab, observers), 0..=nodes - 2, 0)?;
    let choices =
        choices!(zab, reads: local = ReadMode::Local, sync = ReadMode::Sync, log = ReadMode::Log);
    let read_mode = reader.choice(param!(zab, reads), choices)?;
    let sessions = reader.switch(SESSIONS, true)?;
    let affected: &[PropertyId] = match read_mode {
        ReadMode::Log if sessions => &[
            PropertyId::Agreement,
            PropertyId::DecisionDurability,
            PropertyId::Linearizable,
        ],
        _ => &[PropertyId::Agreement, PropertyId::DecisionDurability],
    };
    let defects = Defects {
        skip_sync: reader.rule_disabled(rule!(zab, skip_sync), affected),
        ignore_zxid: reader.rule_disabled(rule!(zab, ignore_zxid), affected),
    };
    Ok(Zab {
        nodes,
        observers,
        read_mode,
        sessions,
        defects,
    })
}

const PHASES: [Phase; 6] = [
    phase!(zab, elect),
    phase!(zab, discover),
    phase!(zab, sync),
    Phase::REQUEST,
    phase!(zab, broadcast),
    Phase::ANSWER,
];
const ELECT: usize = 0;
const DISCOVER: usize = 1;
const SYNC: usize = 2;
const REQUEST: usize = 3;
const BROADCAST: usize = 4;

/// The replies being counted.
#[derive(Clone, Copy, Debug)]
pub enum VoteSubject {
    /// Offers to follow this server.
    Followers,
    /// Acknowledgments of this server's new epoch.
    Epoch,
    /// Acknowledgments of this slot.
    Acks(Slot),
}

impl Inspect for Zab {
    type VoteSubject = VoteSubject;

    fn info(&self) -> ProtocolInfo {
        let voters = self.voters().len();
        let quorum = majority(voters);
        ProtocolInfo {
            simplifications: &[
                key!("zab.simplified.election"),
                key!("zab.simplified.yield"),
                key!("zab.simplified.no_op"),
                key!("zab.simplified.counter"),
                key!("zab.simplified.history"),
                key!("zab.simplified.sessions"),
                key!("zab.simplified.observers"),
                key!("settings.crash_faults_only"),
            ],
            phases: PHASES.to_vec(),
            supports_swap: true,
            supports_append: true,
            intersections: vec![QuorumIntersection::for_leader(quorum, quorum, voters)],
            term_name: key!("term_name.epoch"),
            ..protocol_info!(self, zab)
        }
    }

    fn labels(&self) -> &dyn DecisionLabels {
        &LogIndexLabels
    }

    fn describe_node(
        &self,
        me: NodeId,
        durable: &Durable,
        volatile: &Volatile,
    ) -> NodeReport<VoteSubject> {
        let voters = self.voters();
        let count = |subject, label, phase, yes: NodeSet| VoteCount {
            subject,
            title: label,
            phase,
            term: durable.accepted_epoch.into(),
            request: None,
            yes: yes.intersection(voters),
            no: NodeSet::EMPTY,
            members: voters,
            quorum_size: majority(voters.len()),
            weighted_voter: None,
        };
        let (role, color, counts) = match &volatile.role {
            Role::Looking { best, joined, .. } => {
                let label = msg!("zab.counts.followers", node = me);
                let is_candidate = voters.contains(me) && best.1 == me;
                let counts =
                    is_candidate.then(|| count(VoteSubject::Followers, label, ELECT, *joined));
                (msg!("zab.role.looking"), SemanticColor::Pending, counts)
            }
            Role::Prospective { accepted } => {
                let label = msg!("zab.counts.epoch", epoch = durable.accepted_epoch);
                let counts = count(VoteSubject::Epoch, label, DISCOVER, *accepted);
                (
                    msg!("zab.role.chosen"),
                    SemanticColor::Pending,
                    Some(counts),
                )
            }
            Role::Leader { acks, .. } => {
                let slot = volatile.commit_index;
                let counts = durable.log.get(slot).map(|entry| {
                    let yes = replicas_of(me, slot, acks.iter().copied());
                    let command = entry.log_command.command;
                    if entry.term < durable.accepted_epoch || command == Command::Noop {
                        let label = msg!("zab.counts.history", node = me);
                        return count(VoteSubject::Acks(slot), label, SYNC, yes);
                    }
                    let label = msg!("log.counts.copies", command = command, slot = slot + 1);
                    let ack_count = count(VoteSubject::Acks(slot), label, BROADCAST, yes);
                    VoteCount {
                        request: entry.log_command.request,
                        ..ack_count
                    }
                });
                (msg!("raft.role.leader"), SemanticColor::Accent, counts)
            }
            Role::Follower(_) if voters.contains(me) => {
                (msg!("raft.role.follower"), SemanticColor::Neutral, None)
            }
            Role::Follower(_) => (msg!("zab.role.observer"), SemanticColor::Neutral, None),
        };
        let state_machine = &volatile.state_machine;
        let stored = (0..Key::COUNT).map(Key).find_map(|key| {
            let value = state_machine.value(key)?;
            Some(Command::Write { key, value })
        });
        let caption = match stored {
            _ if voters.contains(me) => None,
            Some(command) => Some(msg!("zab.caption.observer", command = command)),
            None => Some(msg!("zab.role.observer")),
        };
        NodeReport {
            role,
            color,
            caption,
            counts: counts.into_iter().collect(),
        }
    }

    fn term(&self, durable: &Durable) -> Option<u64> {
        Some(durable.accepted_epoch.into())
    }

    fn log_view(&self, durable: &Durable, volatile: &Volatile) -> Option<LogView> {
        let epoch = |epoch| msg!("log.epoch", epoch = epoch);
        Some(durable.log.to_view(volatile.commit_index, epoch))
    }

    fn describe_message(&self, Message { epoch, body }: &Message) -> MessageReport {
        match body {
            MessageBody::Notification(last_zxid) => message_report!(
                Pending,
                ELECT,
                "zab.message.notification",
                zxid = zxid_label(*last_zxid)
            ),
            MessageBody::CurrentEpoch => {
                message_report!(Success, ELECT, "zab.message.current_epoch", epoch = *epoch)
            }
            MessageBody::NewEpoch => {
                message_report!(Pending, DISCOVER, "zab.message.new_epoch", epoch = *epoch)
            }
            MessageBody::AckEpoch(_) => message_report!(Success, DISCOVER, "zab.message.ack_epoch"),
            MessageBody::NewLeader(_) => message_report!(Accent, SYNC, "zab.message.new_leader"),
            MessageBody::AckLeader(_) => message_report!(Success, SYNC, "zab.message.ack_leader"),
            MessageBody::Propose(_, entry) => message_report!(
                Accent,
                BROADCAST,
                "zab.message.propose",
                command = entry.log_command.command
            ),
            MessageBody::Ack(end) => message_report!(
                Success,
                BROADCAST,
                "zab.message.ack",
                zxid = zxid_label((*epoch, *end))
            ),
            MessageBody::Commit(end) => message_report!(
                Accent,
                BROADCAST,
                "zab.message.commit",
                zxid = zxid_label((*epoch, *end))
            ),
            MessageBody::Ping { .. } => message_report!(Neutral, BACKGROUND, "zab.message.ping"),
            MessageBody::Forward(_, command) => {
                message_report!(Client, REQUEST, "zab.message.request", command = *command)
            }
            MessageBody::Sync(..) => message_report!(Client, REQUEST, "zab.message.sync"),
            MessageBody::SyncReply(..) => {
                message_report!(Client, REQUEST, "zab.message.sync_reply")
            }
        }
    }

    fn vote_in(&self, message: &Message, subject: &VoteSubject) -> Option<bool> {
        let yes = match (&message.body, subject) {
            (MessageBody::CurrentEpoch, VoteSubject::Followers)
            | (MessageBody::AckEpoch(_), VoteSubject::Epoch) => true,
            (MessageBody::AckLeader(end) | MessageBody::Ack(end), VoteSubject::Acks(slot)) => {
                end > slot
            }
            _ => false,
        };
        yes.then_some(true)
    }

    fn timer_label(&self, timer: Timer) -> LocalizedMsg {
        match timer {
            Timer::Liveness => msg!("zab.timer.election"),
            Timer::Ping => msg!("timer.heartbeat"),
        }
    }
}

pub(super) fn zxid_label((epoch, end): Zxid) -> LocalizedMsg {
    msg!("zab.zxid", epoch = epoch, end = end)
}
