//! Metadata and view model of the quorum register.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::{AdminCommand, Command, Key};
use quorate_core::{key, msg};
use quorate_protocol_api::extensions::ReplicaSets;
use quorate_protocol_api::inspect::{
    BACKGROUND, Inspect, MessageReport, NodeReport, response_deadline,
};
use quorate_protocol_api::intersection::{NamedQuorum, QuorumIntersection};
use quorate_protocol_api::placement::{Access, Handover, KeyPlacement, PartialAccess, keys_label};
use quorate_protocol_api::quorum::Quorum;
use quorate_protocol_api::replica_choice::ReplicaChoice;
use quorate_protocol_api::view_model::{Counting, Phase, ProtocolInfo, RoleKind};
use quorate_protocol_api::{message_report, phase};

use super::version::{Version, VersionedValue};
use super::{
    DEFINITION, Durable, Message, OpPhase, QuorumScope, Register, Ring, Timer, Versioning,
    Volatile, key_index,
};

const PHASES: [Phase; 4] = [
    Phase::REQUEST,
    phase!(register, ask),
    phase!(register, store),
    Phase::ANSWER,
];
pub(super) const QUERY_PHASE: usize = 1;
pub(super) const STORE_PHASE: usize = 2;

impl Inspect for Register {
    fn info(&self) -> ProtocolInfo {
        let (write, read) = if self.has_sets() {
            (key!("quorums.write"), key!("quorums.read"))
        } else {
            (key!("register.quorum.write"), key!("register.quorum.read"))
        };
        let write = NamedQuorum::new(write, self.acks_needed());
        let read = NamedQuorum::new(read, self.replies_needed());
        let overlap = |second: &NamedQuorum| QuorumIntersection {
            first: write.clone(),
            second: second.clone(),
            nodes: self.quorum_population(),
            max_byzantine: 0,
        };
        ProtocolInfo {
            simplifications: &[
                key!("register.simplified.members"),
                key!("register.simplified.load"),
                key!("settings.crash_faults_only"),
                key!("register.simplified.siblings"),
                key!("register.simplified.values"),
                key!("register.simplified.coordinator"),
                key!("register.simplified.compare"),
            ],
            unsafe_settings: self.unsafe_settings(),
            phases: PHASES.to_vec(),
            intersections: vec![overlap(&read), overlap(&write)],
            datacenters: self.wan_delay.map_or_default(|_| self.halves().to_vec()),
            handovers: self.handovers().collect(),
            response_deadline: response_deadline(self.timeout),
            has_read_quorums: true,
            has_read_repair: self.read_repair,
            vote_name: key!("flow.unit.acks"),
            shows_recovery: true,
            voters_learn_outcome: false,
            counting: Some(Counting::Collector),
            ..ProtocolInfo::new(self, &DEFINITION, key!("register.description"))
        }
    }

    fn describe_node(&self, me: NodeId, durable: &Durable, volatile: &Volatile) -> NodeReport {
        let mut operations = volatile.operations.values();
        let coordinated = operations.find(|op| op.phase != OpPhase::Answered);
        let is_spare = self.spare() == Some(me);
        let is_awaited = |handover: Handover| !durable.join_acks.contains(handover.from);
        let (role, kind) = match (coordinated, durable.hints.is_empty()) {
            _ if is_spare && durable.ring == Ring::Initial => {
                (msg!("register.role.spare"), RoleKind::NonVoter)
            }
            _ if is_spare && self.handovers().any(is_awaited) => {
                (msg!("register.role.joining"), RoleKind::Waiting)
            }
            (Some(op), _) => (
                msg!("role.coordinator_for", command = op.command()),
                RoleKind::Coordinator,
            ),
            (_, false) => (msg!("register.role.substitute"), RoleKind::Waiting),
            // Without shards, the stage is about x, so a replica of other keys is not called one.
            _ if !self.is_sharded() && !self.serves(me, durable, Key(0)) => {
                (msg!("register.role.not_replica"), RoleKind::Follower)
            }
            _ => (msg!("register.role.replica"), RoleKind::Follower),
        };
        NodeReport {
            role,
            kind,
            caption: self.caption(me, durable),
        }
    }

    fn describe_message(&self, message: &Message) -> MessageReport {
        match message {
            Message::Query { key, .. } => message_report!(
                Proposal,
                QUERY_PHASE,
                "register.message.query",
                key = key.letter().to_string()
            ),
            Message::QueryReply {
                versioned: Some(stored),
                ..
            } => message_report!(
                Ack,
                QUERY_PHASE,
                "register.message.query_reply",
                value = stored.value,
                version = self.brief_version_label(stored.version)
            ),
            Message::QueryReply { .. } => {
                message_report!(Ack, QUERY_PHASE, "register.message.no_value")
            }
            Message::Store {
                key,
                versioned,
                intended_for,
                ..
            } => {
                let value = self.brief_value_label(*key, *versioned);
                match *intended_for {
                    Some(node) => message_report!(
                        Proposal,
                        STORE_PHASE,
                        "register.message.hint_store",
                        value = value,
                        node = node
                    ),
                    None => message_report!(
                        Proposal,
                        STORE_PHASE,
                        "register.message.store",
                        value = value
                    ),
                }
            }
            Message::StoreAck { .. } => {
                message_report!(Ack, STORE_PHASE, "register.message.ack")
            }
            Message::Repair(values) => match values.as_slice() {
                [(key, versioned)] => message_report!(
                    Notice,
                    STORE_PHASE,
                    "register.message.repair",
                    value = self.brief_value_label(*key, *versioned)
                ),
                many => message_report!(
                    Notice,
                    STORE_PHASE,
                    "register.message.repair_many",
                    count = many.len() as u32
                ),
            },
            Message::Handoff { key, versioned } => message_report!(
                Notice,
                STORE_PHASE,
                "register.message.handoff",
                value = self.brief_value_label(*key, *versioned)
            ),
            Message::HandoffAck { .. } => {
                message_report!(Ack, STORE_PHASE, "register.message.handoff_ack")
            }
            Message::AntiEntropy { .. } => {
                message_report!(Notice, BACKGROUND, "register.message.anti_entropy")
            }
            Message::Join => message_report!(Notice, STORE_PHASE, "register.message.join"),
            Message::JoinAck(values) if values.is_empty() => {
                message_report!(Ack, STORE_PHASE, "register.message.join_ack")
            }
            Message::JoinAck(_) => message_report!(
                Ack,
                STORE_PHASE,
                "register.message.handover",
                keys = keys_label(self.handed_over_keys(message))
            ),
        }
    }

    fn timer_label(&self, timer: &Timer) -> LocalizedMsg {
        match *timer {
            Timer::Timeout(client) => msg!("register.timer.retry", client = client),
            Timer::Speculate(client) => msg!("register.timer.speculative_retry", client = client),
            Timer::Handoff => msg!("register.timer.handoff"),
            Timer::AntiEntropy => msg!("register.timer.anti_entropy"),
            Timer::Join => msg!("register.timer.join"),
        }
    }

    fn admin_commands(
        &self,
        me: NodeId,
        durable: &Durable,
        _: &Volatile,
        _: NodeSet,
    ) -> Vec<AdminCommand> {
        let can_join = self.spare() == Some(me) && durable.ring == Ring::Initial;
        Vec::from_iter(can_join.then_some(AdminCommand::AddVoter(me)))
    }
}

impl ReplicaSets for Register {
    fn key_placement(&self, durable: &Durable, key: Key) -> KeyPlacement {
        let replicas = self.replicas_of(durable.ring, key);
        let write_quorum = if self.query_before_write {
            self.acks_needed()
                .min_size()
                .max(self.read_quorum.min_size())
        } else {
            self.acks_needed().min_size()
        };
        KeyPlacement {
            replicas,
            substitutes: self.eligible_nodes(durable.ring, key).difference(replicas),
            read_quorum: self.replies_needed().min_size(),
            write_quorum,
        }
    }

    fn key_access(&self, group: NodeSet, key: Key) -> Option<Access> {
        if self.has_spare {
            return None; // the replicas depend on how far the join has come
        }
        let nodes = group.intersection(self.eligible_nodes(Ring::Initial, key));
        let can_query = |quorum: &Quorum| {
            let mut scopes = group
                .iter()
                .map(|coordinator| self.query_scope(coordinator));
            scopes.any(|scope| quorum.is_met(scope.intersection(nodes)))
        };
        let can_store = group
            .iter()
            .any(|coordinator| self.completes_store(coordinator, nodes));
        let can_write = can_store && (!self.query_before_write || can_query(&self.read_quorum));
        let can_read = can_query(&self.replies_needed());
        Some(if can_read && self.write_back && !can_store {
            Access::Partial(PartialAccess::BlockedByWriteBack)
        } else {
            Access::new(can_read, can_write)
        })
    }

    fn replica_choice(&self, command: Command) -> Result<ReplicaChoice, LocalizedMsg> {
        let (key, quorum) = match command {
            _ if self.has_spare => return Err(msg!("register.error.replicas_with_spare")),
            _ if self.scope != QuorumScope::Global => {
                return Err(msg!("register.error.replicas_with_scope"));
            }
            Command::Write { key, .. } => (key, self.acks_needed()),
            Command::Read { key } => (key, self.replies_needed()),
            _ => return Err(msg!("register.error.replicas_with_command")),
        };
        Ok(ReplicaChoice {
            replicas: self.replicas_of(Ring::Initial, key),
            quorum,
            is_write: command.is_write(),
        })
    }

    fn handed_over_keys(&self, message: &Message) -> Vec<Key> {
        match message {
            Message::JoinAck(values) => values.iter().map(|(key, _)| *key).collect(),
            _ => Vec::new(),
        }
    }
}

impl Register {
    /// Returns the text shown below a node: its first stored value and any concurrent sibling
    /// value. A node that stores no value shows the first hint that it holds for another replica.
    fn caption(&self, me: NodeId, durable: &Durable) -> Option<LocalizedMsg> {
        let keys = (0..Key::COUNT).map(Key);
        let stored = keys
            .filter(|key| self.serves(me, durable, *key))
            .find_map(|key| {
                let siblings = &durable.values[key_index(key)];
                let newest = siblings.newest()?;
                let mut version = self.version_label(newest.version);
                if let Some(other) = siblings.siblings().first() {
                    version = msg!("register.siblings", version = version, value = other.value);
                }
                Some(labeled_value(key, newest, version))
            });
        stored.or_else(|| {
            let hint = durable.hints.first()?;
            let label = self.value_label(hint.key, hint.versioned);
            Some(msg!(
                "register.hinted_value",
                value = label,
                node = hint.intended_for
            ))
        })
    }

    /// Formats a version as a counter or a time, with its node.
    pub(super) fn version_label(&self, version: Version) -> LocalizedMsg {
        let timestamp = version.timestamp;
        let node = version.node;
        match self.versioning {
            Versioning::Counter => msg!("register.version", n = timestamp, node = node),
            Versioning::Clock => msg!(
                "register.version.clock",
                time = Micros(timestamp),
                node = node
            ),
        }
    }

    /// Leaves out the node of a counter, for which the label of a message has no room.
    fn brief_version_label(&self, version: Version) -> LocalizedMsg {
        match self.versioning {
            Versioning::Counter => msg!("register.version.counter", n = version.timestamp),
            Versioning::Clock => self.version_label(version),
        }
    }

    /// Formats a value as `x = 7 (v3)`.
    fn brief_value_label(&self, key: Key, versioned: VersionedValue) -> LocalizedMsg {
        labeled_value(key, versioned, self.brief_version_label(versioned.version))
    }

    /// Formats a value as `x = 7 (v3, via node 2)`.
    pub(super) fn value_label(&self, key: Key, versioned: VersionedValue) -> LocalizedMsg {
        labeled_value(key, versioned, self.version_label(versioned.version))
    }
}

fn labeled_value(key: Key, versioned: VersionedValue, version: LocalizedMsg) -> LocalizedMsg {
    let value = versioned.value;
    let command = Command::Write { key, value };
    msg!(
        "register.versioned_value",
        command = command,
        version = version
    )
}
