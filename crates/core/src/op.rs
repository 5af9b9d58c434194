//! Client commands and responses.
//!
//! All protocols implement the same small key-value interface, so they can share one client model,
//! one history format and one consistency checker.

use serde::{Deserialize, Serialize};

use crate::ids::{ClientId, NodeId, NodeSet};
use crate::localized::MsgArg;
use crate::msg;

/// A key of the replicated store. Key 0 is shown as `x`, key 1 as `y`, and so on.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Key(pub u8);

impl Key {
    /// The number of distinct keys.
    pub const COUNT: u8 = 6;

    /// Returns the letter shown to users.
    pub fn letter(self) -> char {
        char::from(b"xyzuvw"[usize::from(self.0) % usize::from(Self::COUNT)])
    }
}

/// An operation on the replicated key-value store.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase", deny_unknown_fields)]
pub enum Command {
    /// Fills a gap in a log. Never issued by a client.
    #[cfg_attr(feature = "schema", schemars(skip))]
    Noop,
    Write {
        key: Key,
        #[cfg_attr(feature = "schema", schemars(range(max = u32::MAX)))]
        value: u32,
    },
    Read {
        key: Key,
    },
    /// Compare-and-swap: atomically writes `to` if the current value is `from`.
    #[serde(rename = "swap")]
    CompareAndSwap {
        key: Key,
        #[cfg_attr(
            feature = "schema",
            schemars(schema_with = "crate::schema::nullable_value")
        )]
        from: Option<u32>,
        #[cfg_attr(feature = "schema", schemars(range(max = u32::MAX)))]
        to: u32,
    },
    /// A membership change. Never issued by a client.
    ///
    /// The log stores the configuration separately. `config_tag` only distinguishes configurations from
    /// each other and may encode the voters; see `Command::new_voters`.
    #[cfg_attr(feature = "schema", schemars(skip))]
    Reconfigure {
        config_tag: u32,
    },
    /// Appends a decimal digit from 1 to 9 to the current value.
    Append {
        key: Key,
        #[cfg_attr(feature = "schema", schemars(range(min = 1, max = 9)))]
        digit: u32,
    },
    /// The content of a log entry that a node started with, of which only the term is known. It has
    /// no effect, and is never issued by a client.
    #[cfg_attr(feature = "schema", schemars(skip))]
    Opaque {
        term: u32,
    },
}

/// The number of nodes that the voter mask of a configuration tag can represent.
const VOTER_MASK_BITS: u8 = 31;

impl Command {
    /// Set in a configuration tag whose lower 31 bits are a bit mask of the voters.
    pub const VOTER_MASK_FLAG: u32 = 1 << VOTER_MASK_BITS;

    /// Encodes `voters` as a configuration tag, or returns `None` if a node id is 31 or higher.
    pub fn encode_voters(voters: NodeSet) -> Option<u32> {
        let fits = voters.iter().all(|node| node.0 < VOTER_MASK_BITS);
        fits.then(|| {
            voters
                .iter()
                .fold(Self::VOTER_MASK_FLAG, |config_tag, node| {
                    config_tag | 1 << node.0
                })
        })
    }

    /// Returns the voters after a membership change, if its tag encodes them.
    pub(crate) fn new_voters(self) -> Option<NodeSet> {
        match self {
            Command::Reconfigure { config_tag } if config_tag & Self::VOTER_MASK_FLAG != 0 => Some(
                (0..VOTER_MASK_BITS)
                    .filter(|bit| config_tag >> bit & 1 == 1)
                    .map(NodeId)
                    .collect(),
            ),
            _ => None,
        }
    }

    /// Returns the command as a message argument that spells out a write: "write x = 7".
    pub fn to_spelled_out_arg(self) -> MsgArg {
        match self {
            Command::Write { .. } => msg!("op.write", command = self).into(),
            _ => self.into(),
        }
    }

    /// Returns the key that the command accesses, or `None` for an internal command.
    pub fn key(self) -> Option<Key> {
        match self {
            Command::Noop | Command::Reconfigure { .. } | Command::Opaque { .. } => None,
            Command::Write { key, .. }
            | Command::Read { key }
            | Command::CompareAndSwap { key, .. }
            | Command::Append { key, .. } => Some(key),
        }
    }

    /// Returns whether the command can change the value of a key.
    pub fn is_write(self) -> bool {
        matches!(
            self,
            Command::Write { .. } | Command::Append { .. } | Command::CompareAndSwap { .. }
        )
    }
}

/// An administrative command. A node that cannot carry it out ignores it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum AdminCommand {
    /// Transfers leadership to the node.
    TransferLeadership(NodeId),
    /// Adds the node as a non-voting member.
    AddLearner(NodeId),
    /// Adds the node as a voting member.
    AddVoter(NodeId),
    /// Removes the node from the cluster.
    Remove(NodeId),
    /// Replaces the set of voting members.
    SetVoters(NodeSet),
    /// Makes the node that gets the command vote no to every proposal, also after a restart.
    VoteNo,
    /// Lets the node that gets the command vote yes again.
    VoteYes,
}

/// Uniquely identifies a client request across retries.
///
/// A client has at most one request outstanding, so a higher sequence number from the same client
/// implies that all its earlier requests have ended.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
pub struct RequestId {
    pub client: ClientId,
    /// The client's sequence number for this request.
    pub number: u32,
}

/// The value that protocols agree on: a command and the request that submitted it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct LogCommand {
    /// `None` if no client submitted the command, as for a no-op.
    pub request: Option<RequestId>,
    pub command: Command,
}

impl LogCommand {
    /// The no-op that a new leader proposes for a slot with no known value.
    pub const NOOP: LogCommand = LogCommand {
        request: None,
        command: Command::Noop,
    };
}

/// A node's response to a client request.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Response {
    /// The operation took effect. For a read, `value` is the result.
    Done { value: Option<u32> },
    /// The client should retry at the given node.
    Redirect(NodeId),
    /// No leader is known yet. The client should retry later.
    Busy,
    /// The result of a compare-and-swap.
    Swapped { succeeded: bool },
    /// The node claims that the operation did not take effect and never will.
    Failed,
    /// The operation may have taken effect, may do so later, or may never do so.
    Indeterminate,
}
