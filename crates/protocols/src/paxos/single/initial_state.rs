//! Acceptors that start with a promise or an accepted value for the first key.

use quorate_core::ids::NodeId;
use quorate_core::op::{Command, Key, LogCommand};
use quorate_protocol_api::initial_state::Acceptor;
use quorate_protocol_api::{Outbox, ProtocolEvent};

use super::{Instance, SinglePaxos};
use crate::paxos::{Ballot, Config, acceptance};

impl SinglePaxos {
    /// Creates a cluster that has promised and accepted nothing.
    pub fn new(config: Config) -> SinglePaxos {
        SinglePaxos {
            settings: config,
            initial_acceptors: Vec::new(),
        }
    }

    pub(crate) fn with_acceptors(config: Config, mut acceptors: Vec<Acceptor>) -> SinglePaxos {
        acceptors.truncate(config.nodes().into());
        SinglePaxos {
            settings: config,
            initial_acceptors: acceptors,
        }
    }

    pub(super) fn has_initial_values(&self) -> bool {
        self.initial_acceptors
            .iter()
            .any(|acceptor| acceptor.accepted.is_some())
    }

    /// Proposal numbers become rounds of the first node. Every node has seen the highest of them,
    /// so no number is used again.
    pub(super) fn load_initial_state(
        &self,
        me: NodeId,
        instance: &mut Instance,
        out: &mut Outbox<Self>,
    ) {
        let acceptors = &self.initial_acceptors;
        let promises = acceptors.iter().map(|acceptor| acceptor.promised);
        instance.max_round = promises.max().unwrap_or(0);
        let acceptor = acceptors.get(me.index()).copied().unwrap_or_default();
        let node = NodeId(0);
        let ballot = |round| Ballot { round, node };
        instance.promised = ballot(acceptor.promised);
        if let Some(proposal) = acceptor.accepted {
            let key = Key(0);
            let value = proposal.value;
            let log_command = LogCommand {
                request: None,
                command: Command::Write { key, value },
            };
            let accepted = (ballot(proposal.number), log_command);
            instance.accepted = Some(accepted);
            let slot = key.0.into();
            out.emit(ProtocolEvent::Stored { slot, log_command });
            out.report_fact(acceptance(slot, accepted));
        }
    }
}
