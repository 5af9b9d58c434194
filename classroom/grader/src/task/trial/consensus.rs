//! The safety of single-value consensus, in which each write proposes a different value.
//!
//! All calls to `decide` must name the same value, whatever their subject (agreement), and a client
//! must have proposed it (validity). A write may succeed only once its value is decided, and may
//! fail only if its value is never decided.

use quorate_core::ids::{ClientId, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, LogCommand, RequestId, Response};
use quorate_protocol_api::ProtocolEvent;
use quorate_protocol_api::inspect::Inspect;
use quorate_python::protocol::ScriptedProtocol;

use super::cluster::Observation;

#[derive(Default)]
pub(super) struct Consensus {
    proposals: Vec<Proposal>,
    decided: Option<u32>,
    /// The next decision event stems from the `write_once` parameter, not from a call to `decide`.
    expects_implied_decision: bool,
}

struct Proposal {
    id: RequestId,
    value: u32,
    is_refused: bool,
}

impl Consensus {
    pub fn has_decided(&self) -> bool {
        self.decided.is_some()
    }

    pub fn observe(
        &mut self,
        protocol: &ScriptedProtocol,
        observation: Observation,
    ) -> Result<(), LocalizedMsg> {
        match observation {
            Observation::Invoked(id, Command::Write { value, .. }) => {
                self.proposals.push(Proposal {
                    id,
                    value,
                    is_refused: false,
                });
            }
            Observation::Completed(id, response) => return self.on_completed(id, response),
            Observation::Event(_, ProtocolEvent::WriteCommitted { .. }) => {
                self.expects_implied_decision = protocol.write_once;
            }
            Observation::Event(_, ProtocolEvent::Decided { .. })
                if self.expects_implied_decision =>
            {
                self.expects_implied_decision = false;
            }
            Observation::Event(node, ProtocolEvent::Decided { log_command, .. }) => {
                return self.on_decided(protocol, node, log_command);
            }
            _ => {}
        }
        Ok(())
    }

    fn on_decided(
        &mut self,
        protocol: &ScriptedProtocol,
        node: NodeId,
        decision: LogCommand,
    ) -> Result<(), LocalizedMsg> {
        let is_decided = |proposal: &&Proposal| matches!(decision.command, Command::Write { value, .. } if value == proposal.value);
        let Some(proposal) = self.proposals.iter().find(is_decided) else {
            let value = protocol.labels().decision_label(decision);
            return Err(msg!("grader.not_proposed", node = node, value = value));
        };
        let value = proposal.value;
        let first = *self.decided.get_or_insert(value);
        if first != value {
            return Err(msg!(
                "grader.two_values",
                node = node,
                value = value,
                other_value = first
            ));
        }
        if proposal.is_refused {
            return Err(refused_but_decided(proposal.id.client, value));
        }
        Ok(())
    }

    fn on_completed(&mut self, id: RequestId, response: Response) -> Result<(), LocalizedMsg> {
        let Some(proposal) = self.proposals.iter_mut().find(|proposal| proposal.id == id) else {
            return Ok(());
        };
        let client = id.client;
        let value = proposal.value;
        proposal.is_refused = response == Response::Failed;
        let is_decided = self.decided == Some(value);
        match response {
            Response::Done { .. } if !is_decided => {
                Err(msg!("grader.not_decided", client = client, value = value))
            }
            Response::Failed if is_decided => Err(refused_but_decided(client, value)),
            _ => Ok(()),
        }
    }
}

fn refused_but_decided(client: ClientId, value: u32) -> LocalizedMsg {
    msg!("grader.refused_but_decided", client = client, value = value)
}
