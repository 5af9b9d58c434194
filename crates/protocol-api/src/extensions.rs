//! Mechanisms that few protocols have.
//!
//! Each is a trait. A protocol implements it, and lists itself in [`Protocol::extensions`]:
//!
//! ```text
//! impl Leases for Lock { … }
//!
//! fn extensions(&self) -> Extensions<'_, Self> {
//!     Extensions {
//!         leases: Some(self),
//!         ..Extensions::NONE
//!     }
//! }
//! ```

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::{Command, Key, RequestId};

use crate::doubt::KeyReport;
use crate::placement::{Access, KeyPlacement};
use crate::replica_choice::ReplicaChoice;
use crate::view_model::Lease;
use crate::view_model::blocktree::{BlockId, BlockView, ChainTip, PendingPayment};
use crate::writes::WriteVersion;
use crate::{Protocol, Slot};

/// The optional traits that a protocol implements.
pub struct Extensions<'a, P: Protocol> {
    pub acceptors: Option<&'a dyn Acceptors<P>>,
    pub blockchain: Option<&'a dyn Blockchain<P>>,
    pub broadcasts: Option<&'a dyn Broadcasts<P>>,
    pub leadership: Option<&'a dyn Leadership<P>>,
    pub leases: Option<&'a dyn Leases<P>>,
    pub open_votes: Option<&'a dyn OpenVotes<P>>,
    pub program: Option<&'a dyn UserProgram<P>>,
    pub refusals: Option<&'a dyn Refusals<P>>,
    pub replica_sets: Option<&'a dyn ReplicaSets<P>>,
    pub timing: Option<&'a dyn Timing<P>>,
    pub versions: Option<&'a dyn Versions<P>>,
}

impl<P: Protocol> Extensions<'_, P> {
    pub const NONE: Self = Extensions {
        acceptors: None,
        blockchain: None,
        broadcasts: None,
        leadership: None,
        leases: None,
        open_votes: None,
        program: None,
        refusals: None,
        replica_sets: None,
        timing: None,
        versions: None,
    };
}

/// Acceptors choose a value by accepting a numbered proposal, and a node that decides it only learns
/// of that.
pub trait Acceptors<P: Protocol = Self> {
    /// Returns whether a value is chosen once `acceptors` have [accepted](crate::fact::Fact::Accepted)
    /// the same proposal.
    fn is_chosen_by(&self, acceptors: NodeSet) -> bool;

    /// Returns what the node has promised, accepted and learned.
    fn acceptor_state(&self, durable: &P::Durable) -> AcceptorState;
}

/// What an acceptor shows beside its value. Proposal numbers are formatted, as in "(2,5)".
#[derive(Clone, PartialEq, Debug, Default)]
pub struct AcceptorState {
    /// The number below which the node refuses proposals.
    pub promised: Option<LocalizedMsg>,
    /// The number of the proposal that it has accepted, while it does not know the outcome.
    pub accepted: Option<LocalizedMsg>,
    /// The node knows that its value is chosen, and no later value can replace it.
    pub has_learned: bool,
}

/// Nodes extend a tree of blocks, which the stage draws.
pub trait Blockchain<P: Protocol = Self> {
    /// Returns the node's view of the chain.
    fn chain_view<'a>(
        &'a self,
        me: NodeId,
        durable: &'a P::Durable,
        volatile: &'a P::Volatile,
    ) -> Box<dyn ChainView + 'a>;

    /// Returns the number of blocks that confirm a request, or `None` if votes do.
    fn confirmation_depth(&self) -> Option<u8>;

    /// Returns the node that mines dishonestly, if there is one.
    fn attacker(&self) -> Option<NodeId>;
}

/// Each slot is a broadcast of its own. Convergence then means totality, which compares what the nodes
/// have delivered instead of their values.
pub trait Broadcasts<P: Protocol = Self> {
    /// Returns the broadcasts that the node has delivered and not yet discarded.
    fn deliveries(&self, durable: &P::Durable) -> Vec<(Slot, Command)>;
}

/// The nodes elect a leader. Required by [`StableLeader`](crate::PropertyId::StableLeader).
pub trait Leadership<P: Protocol = Self> {
    /// Returns whether the node acts as the leader, even if it has been replaced without knowing.
    fn is_leader(&self, me: NodeId, durable: &P::Durable, volatile: &P::Volatile) -> bool;

    /// Returns whether the nodes replace a failed leader only while a request is waiting.
    fn elects_on_demand(&self) -> bool {
        false
    }
}

/// Nodes hold rights that expire. The stage draws the time that is left.
pub trait Leases<P: Protocol = Self> {
    /// Returns the lease whose time the node keeps. It may have expired.
    fn lease(&self, me: NodeId, durable: &P::Durable, volatile: &P::Volatile) -> Option<Lease>;

    /// Returns whether a lease ends when `timer` expires.
    fn is_lease_timer(&self, _timer: &P::Timer) -> bool {
        false
    }
}

/// No node takes over the proposal of another, so a vote can stay open after its proposer has failed.
pub trait OpenVotes<P: Protocol = Self> {
    /// Returns what the node would tell a reader of `key`, if a write can be [in doubt](crate::doubt).
    fn key_report(&self, durable: &P::Durable, key: Key) -> Option<KeyReport>;

    /// Returns whether a value that `holders` store in `slot` can be decided after its proposer has
    /// forgotten it. `holders` is not empty.
    fn can_recover(&self, slot: Slot, holders: NodeSet) -> bool;

    /// Returns whether a node may yet ask the others about `slot`. A value that is stored there can
    /// be recovered only while some node may.
    fn may_propose_in(&self, durable: &P::Durable, volatile: &P::Volatile, slot: Slot) -> bool;
}

/// Nodes interpret a program that the user wrote, so its quorums are unknown, and a step can take
/// milliseconds.
pub trait UserProgram<P: Protocol = Self> {
    /// Returns the node's position in the source code.
    fn source_view(&self, durable: &P::Durable, volatile: &P::Volatile) -> SourceView;
}

/// A node can be told to [vote no](quorate_core::op::AdminCommand::VoteNo).
pub trait Refusals<P: Protocol = Self> {
    /// Returns whether the node has been told to vote no.
    fn is_refusing(&self, durable: &P::Durable) -> bool;

    /// Returns whether `command` is put to a vote, so that no votes can block it.
    fn needs_yes_votes(&self, command: Command) -> bool;
}

/// Each key has its own replicas, with one quorum for reads and one for writes.
pub trait ReplicaSets<P: Protocol = Self> {
    /// Returns where a node believes that `key` is stored.
    fn key_placement(&self, durable: &P::Durable, key: Key) -> KeyPlacement;

    /// Returns what `group` can do with `key`, or `None` to let [`Protocol::can_serve`] decide.
    fn key_access(&self, group: NodeSet, key: Key) -> Option<Access>;

    /// Returns the replicas that a client may choose for `command`, or why it may not choose.
    fn replica_choice(&self, command: Command) -> Result<ReplicaChoice, LocalizedMsg>;

    /// Returns the keys that `message` hands over to their new owner.
    fn handed_over_keys(&self, _message: &P::Message) -> Vec<Key> {
        Vec::new()
    }
}

/// Time depends on more than the network and the timers. The model checker ignores this.
pub trait Timing<P: Protocol = Self> {
    /// Returns how long `node` works on `message` before it handles it. Messages that take time wait
    /// in a bounded queue and are served one by one.
    fn service_time(&self, _node: NodeId, _message: &P::Message) -> Micros {
        Micros::ZERO
    }

    /// Returns the delay that distance adds to every message from one node to another.
    fn extra_delay(&self, _from: NodeId, _to: NodeId) -> Micros {
        Micros::ZERO
    }

    /// Returns whether the user can make `timer` expire now. That is impossible if the node has another
    /// timer that must expire first, because they share one clock.
    fn can_expire(&self, _volatile: &P::Volatile, _timer: &P::Timer) -> bool {
        true
    }
}

/// Nodes store one value per key, of which the highest version wins. Required by
/// [`WriteStorage::Versions`](crate::writes::WriteStorage::Versions).
pub trait Versions<P: Protocol = Self> {
    /// Returns the version of `key` that the node reports to a read.
    fn stored_version(&self, durable: &P::Durable, key: Key) -> Option<WriteVersion>;

    /// Returns whether a read may yet return a version although all replicas but `nodes` store a newer
    /// one.
    fn may_return_version(&self, nodes: NodeSet) -> bool;

    /// Returns whether a write of `coordinator` is committed once `holders` store it.
    fn is_write_quorum(&self, coordinator: NodeId, holders: NodeSet) -> bool;

    /// Returns the node whose copy of `key` this node has received in a handover.
    fn inherited_from(&self, _durable: &P::Durable, _key: Key) -> Option<NodeId> {
        None
    }
}

/// One node's view of a blockchain.
pub trait ChainView {
    /// Returns the block that the node is extending.
    fn tip(&self) -> ChainTip;

    /// Returns the tip and its ancestors, newest first, up to but excluding the first block for
    /// which `is_known` returns `true`.
    fn new_blocks(&self, is_known: &dyn Fn(BlockId) -> bool) -> Vec<BlockView>;

    /// Returns the node's share of the total mining power, in percent.
    fn mining_share(&self) -> u32;

    /// Returns the payments that clients sent to this node and that it has not yet confirmed.
    fn pending_payments(&self) -> Vec<PendingPayment>;

    /// Returns the confirmed payment that keeps the node from mining that of `request`, because both
    /// spend the same coin.
    fn conflicting_payment(&self, _request: RequestId) -> Option<Command> {
        None
    }
}

/// Where one node is in the source code of a user-written protocol.
pub struct SourceView {
    /// The current line of each running coroutine, and whether it is awaiting replies.
    pub current_lines: Vec<(u32, bool)>,
    /// The line at which the node failed, or else the line at which it last answered a client or
    /// reported a decision or leadership.
    pub last_line: Option<u32>,
}
