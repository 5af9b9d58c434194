//! Tracks what became of each write, independently of what its client was told.
//!
//! While a simulation runs, the tracker only collects facts from the protocol's events: who stores
//! a write, who decided it, and what the client heard. `slots` does so for logs and `versions` for
//! registers. A [`WriteFate`] is judged on demand, from those facts and the state of the world, so an
//! ordinary step never searches nodes or messages for a write. `losses` notices when one is lost.
//!
//! Nothing else may call a write lost. The status and the captions repeat this judgment, and the first
//! loss is what violates durability.

mod losses;
mod outranked;
mod placement;
mod position;
mod slots;
mod verdict;
mod versions;
mod write_list;

use std::collections::BTreeSet;

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Key, LogCommand, RequestId, Response};
use quorate_protocol_api::writes::{LocateWrites, WriteStorage};
use quorate_protocol_api::{PropertyId, Protocol};
use quorate_sim::scenario::Scenario;
use quorate_sim::world::World;
use serde::Serialize;
use smallvec::SmallVec;

pub use self::losses::Loss;
use self::placement::Placement;
pub use self::position::WritePosition;
use self::slots::LatestLeader;
use self::verdict::has_too_many_byzantine;
use self::versions::VersionState;
use self::write_list::WriteList;
use crate::monitor::{Monitor, MonitorEvent};

/// What became of a write.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum WriteFate {
    /// It is not committed, but can still take effect.
    Pending,
    /// It is committed by the protocol's own rule. A later write to the key does not change this.
    Committed,
    /// It has not been acknowledged, and can no longer take effect. If an acknowledgment was already
    /// in flight when its last copy was destroyed, it becomes `Lost` when that arrives.
    Discarded,
    /// It was acknowledged, and then destroyed.
    Lost,
}

/// A write's [`WriteFate`] and the circumstances.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct FateRecord {
    pub fate: WriteFate,
    /// When a pending write was issued, or a committed one was committed. Otherwise, the last time
    /// that the write lost a copy or its slot, or that its client was answered.
    pub since: Micros,
    /// The number of events simulated by `since`.
    pub since_step: u64,
    /// The nodes, running or not, whose stored copy of the write still counts. Empty if the write
    /// is discarded or lost.
    pub holders: NodeSet,
    /// The nodes that still store a lost write, and would bring it back if one of them were elected.
    pub stranded_on: NodeSet,
    /// The largest set of nodes that stored the write at the same time.
    pub peak_holders: NodeSet,
    /// The command that took the slot of a discarded or lost write, or won its key in a register.
    pub replaced_by: Option<Command>,
    /// The number of events simulated when the write was first committed, even if it is now lost.
    pub commit_step: Option<u64>,
    /// Present once the write has a decided slot or a version.
    pub position: Option<WritePosition>,
    /// Every node that had decided the write has revoked that at some time, as when a longer chain
    /// replaces its block. It may have been decided again since.
    pub was_reverted: bool,
}

/// A position in a simulation.
#[derive(Clone, Copy, Debug)]
struct Moment {
    at: Micros,
    step: u64,
}

impl Moment {
    fn now<P: Protocol>(world: &World<P>) -> Moment {
        Moment {
            at: world.now(),
            step: world.steps(),
        }
    }
}

/// The facts about one write.
#[derive(Clone, Debug)]
struct TrackedWrite {
    id: RequestId,
    command: Command,
    invoked: Moment,
    /// The step in which the client stopped waiting, and what it concluded.
    answer: Option<(u64, Response)>,
    /// When the write was first committed, even if it has been destroyed since.
    committed: Option<Moment>,
    /// When the write last lost a copy or its slot, or its client was answered.
    changed: Moment,
    peak_holders: NodeSet,
    replaced_by: Option<Command>,
    /// The slots in which nodes have stored the write. A retry can add a second one.
    placements: SmallVec<Placement, 1>,
    /// Present once the write has a version, in a protocol without slots.
    version: Option<VersionState>,
    /// See [`FateRecord::was_reverted`].
    was_reverted: bool,
    /// Its fate has been [`WriteFate::Lost`] at some time.
    was_lost: bool,
}

impl TrackedWrite {
    fn log_command(&self) -> LogCommand {
        LogCommand {
            request: Some(self.id),
            command: self.command,
        }
    }

    fn response(&self) -> Option<Response> {
        self.answer.map(|(_, response)| response)
    }

    fn is_acknowledged(&self) -> bool {
        matches!(
            self.response(),
            Some(Response::Done { .. } | Response::Swapped { .. })
        )
    }

    fn record_holders(&mut self, holders: NodeSet) {
        if holders.len() > self.peak_holders.len() {
            self.peak_holders = holders;
        }
    }
}

/// The facts about the most recent writes of one simulation. It is cloned with every snapshot.
#[derive(Clone, Debug)]
pub struct FateTracker {
    storage: WriteStorage,
    writes: WriteList,
    /// A decided slot cannot be decided again: the protocol guarantees agreement, no rule is
    /// disabled or has been seen to fail, and no disk has been erased.
    are_decisions_final: bool,
    /// The protocol claims that a failover keeps every acknowledged write.
    promises_durability: bool,
    /// Present if the protocol has a leader's log.
    leader: Option<LatestLeader>,
    /// The indices of the writes whose versions a read may still return.
    contenders: Vec<usize>,
    /// The replicas of each key before any handover.
    initial_replicas: [NodeSet; Key::COUNT as usize],
    /// The indices of the acknowledged writes that any step could lose.
    endangered: BTreeSet<usize>,
    first_loss: Option<Loss>,
    first_untraceable: Option<Command>,
}

impl FateTracker {
    pub fn new<P: LocateWrites>(protocol: &P, scenario: &Scenario) -> FateTracker {
        let properties = protocol.properties();
        let guarantees_agreement = properties.contains(&PropertyId::Agreement.guaranteed());
        let durable = protocol.initial_durable();
        let initial_replicas = |key: usize| {
            let nodes = NodeSet::all(protocol.size()).iter();
            let is_replica = |node: &NodeId| protocol.is_replica(*node, &durable, Key(key as u8));
            nodes.filter(is_replica).collect()
        };
        FateTracker {
            storage: protocol.write_storage(),
            writes: WriteList::default(),
            are_decisions_final: guarantees_agreement && scenario.disabled_rules.is_empty(),
            promises_durability: properties.contains(&PropertyId::DecisionDurability.guaranteed()),
            leader: None,
            contenders: Vec::new(),
            initial_replicas: std::array::from_fn(initial_replicas),
            endangered: BTreeSet::new(),
            first_loss: None,
            first_untraceable: None,
        }
    }

    /// Stops tracking, as if the protocol's storage were opaque.
    pub fn disable(&mut self) {
        self.storage = WriteStorage::Opaque;
        self.writes = WriteList::default();
    }

    /// Processes the events of the simulation step that produced `world`. `monitor` must have
    /// observed them already.
    pub fn observe<P: LocateWrites>(
        &mut self,
        world: &World<P>,
        monitor: &Monitor,
        events: &[MonitorEvent],
    ) {
        match self.storage {
            WriteStorage::Log | WriteStorage::Slots => self.observe_slots(world, monitor, events),
            WriteStorage::Versions => self.observe_versions(world, events),
            WriteStorage::Opaque => return,
        }
        let now = Moment::now(world);
        for event in events {
            match *event {
                MonitorEvent::Invoked(id, command) => self.on_invoked(id, command, now),
                MonitorEvent::Completed(id, response) => self.on_completed(id, response, now),
                _ => {}
            }
        }
        self.are_decisions_final &= monitor.violation(PropertyId::Agreement).is_none()
            && monitor.violation(PropertyId::DecisionDurability).is_none();
    }

    /// Returns the fate of a write in `world`, the state that was observed last. Returns `None` for
    /// a read, for a write that is too old or that a Byzantine node may have kept, and if
    /// the protocol's storage is opaque.
    pub fn fate<P: LocateWrites>(&self, world: &World<P>, id: RequestId) -> Option<FateRecord> {
        self.known_fate(world, self.writes.find(id)?)
    }

    /// A Byzantine node reports neither what it stores nor the versions that it assigns. If there are
    /// too many, they can get such a copy decided at any time.
    fn known_fate<P: LocateWrites>(&self, world: &World<P>, index: usize) -> Option<FateRecord> {
        let record = self.judge(world, index);
        let write = &self.writes[index];
        let has_unknown_version = self.storage == WriteStorage::Versions
            && write.version.is_none()
            && !world.byzantine_nodes().is_empty();
        let is_known = match record.fate {
            WriteFate::Pending => true,
            _ if has_unknown_version => false,
            WriteFate::Committed => true,
            // The honest nodes have left the chain that has it.
            WriteFate::Lost if write.was_reverted => true,
            WriteFate::Discarded if write.response() == Some(Response::Failed) => true,
            WriteFate::Discarded | WriteFate::Lost => !has_too_many_byzantine(world),
        };
        is_known.then_some(record)
    }

    /// Returns the write that was lost most recently, among those that are lost in `world`.
    pub fn last_lost<P: LocateWrites>(&self, world: &World<P>) -> Option<RequestId> {
        let indices = self.writes.indices();
        let suspects = indices.filter(|&index| self.writes[index].may_be_lost());
        let lost = suspects.filter(|&index| {
            let record = self.known_fate(world, index);
            record.is_some_and(|record| record.fate == WriteFate::Lost)
        });
        let last = lost.max_by_key(|&index| self.writes[index].changed.step)?;
        Some(self.writes[last].id)
    }

    fn on_invoked(&mut self, id: RequestId, command: Command, now: Moment) {
        if !command.is_write() {
            return;
        }
        self.writes.push(TrackedWrite {
            id,
            command,
            invoked: now,
            answer: None,
            committed: None,
            changed: now,
            peak_holders: NodeSet::EMPTY,
            replaced_by: None,
            placements: SmallVec::new(),
            version: None,
            was_reverted: false,
            was_lost: false,
        });
        let oldest = self.writes.indices().start;
        self.contenders.retain(|&index| index >= oldest);
    }

    fn on_completed(&mut self, id: RequestId, response: Response, now: Moment) {
        if let Some(index) = self.writes.find(id) {
            let write = &mut self.writes[index];
            write.answer = Some((now.step, response));
            write.changed = now;
            self.note_change(index);
        }
    }
}

fn all_nodes<P: Protocol>(world: &World<P>) -> impl Iterator<Item = NodeId> + use<P> {
    (0..world.protocol.size()).map(NodeId)
}
