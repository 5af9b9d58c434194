//! Requests whose client chooses the replicas, as in a textbook's figure: this write reaches these
//! replicas, and this read asks those.

use quorate_core::ids::NodeSet;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::Command;

use crate::Protocol;

/// What a client may choose from for one command.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ReplicaChoice {
    /// The replicas of the command's key.
    pub replicas: NodeSet,
    /// The number of chosen replicas that must answer. A client may choose fewer.
    pub required: u8,
    /// The conventional name of that number, such as `W`.
    pub symbol: &'static str,
}

impl ReplicaChoice {
    /// Returns the required number with its name, such as "W = 2".
    pub fn label(self) -> String {
        format!("{} = {}", self.symbol, self.required)
    }
}

/// Checks that a client may send `command` to the `chosen` nodes.
pub fn validate_replicas(
    protocol: &impl Protocol,
    command: Command,
    chosen: NodeSet,
) -> Result<(), LocalizedMsg> {
    let replicas = protocol.replica_choice(command)?.replicas;
    let others = chosen.difference(replicas);
    if chosen.is_empty() {
        Err(msg!("replicas.empty"))
    } else if others.is_empty() {
        Ok(())
    } else {
        Err(msg!("replicas.others", nodes = others, replicas = replicas))
    }
}

/// Returns whether the answers of these chosen replicas are enough for `command`.
pub fn are_enough(protocol: &impl Protocol, command: Command, answering: NodeSet) -> bool {
    let choice = protocol.replica_choice(command);
    choice.is_ok_and(|choice| answering.len() >= choice.required)
}
