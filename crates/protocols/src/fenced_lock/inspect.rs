//! Parameters, metadata and view model of the fenced lock.

use quorate_core::ids::NodeId;
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::{RequestId, Response};
use quorate_core::{key, msg};

use super::{Durable, FencedLock, Message, Timer, Volatile};
use crate::any::AnyProtocol;
use crate::inspect::{COMMITS, FENCED, Inspect, MessageReport, NodeReport, number_field};
use crate::param_reader::ParamReader;
use crate::params::ParamError;
use crate::view_model::{Phase, ProtocolInfo, SemanticColor};
use crate::{PropertyId, param, phase, protocol_info, rule};

/// Builds the protocol from a scenario's parameters.
pub fn build(reader: &mut ParamReader<'_>) -> Result<AnyProtocol, ParamError> {
    let workers = reader.node_count(param!(lock, nodes), 1..=9, 3)?;
    let lease = reader.duration(param!(lock, lease_ms), 500..=60_000, 2_000)?;
    let no_fencing = reader.rule_disabled(rule!(lock, no_fencing), &[PropertyId::Fenced]);
    let config = FencedLock {
        workers,
        lease,
        no_fencing,
    };
    Ok(config.into())
}

const PHASES: [Phase; 4] = [
    Phase::REQUEST,
    phase!(lock, lock),
    phase!(lock, write),
    Phase::ANSWER,
];
const LOCK: usize = 1;
const WRITE: usize = 2;

impl Inspect for FencedLock {
    /// This protocol has no votes to count.
    type VoteSubject = ();

    fn info(&self) -> ProtocolInfo {
        ProtocolInfo {
            simplifications: &[
                key!("lock.simplified.services"),
                key!("lock.simplified.reads"),
            ],
            phases: PHASES.to_vec(),
            properties: vec![FENCED, COMMITS],
            supports_read: false,
            has_leader: false,
            ..protocol_info!(lock)
        }
    }

    fn describe_node(&self, me: NodeId, durable: &Durable, volatile: &Volatile) -> NodeReport<()> {
        let (role, color, caption, fields) = if me == self.service() {
            let caption = match durable.holder {
                Some(holder) => msg!(
                    "lock.caption.held",
                    node = holder,
                    number = durable.last_token
                ),
                None => msg!("lock.caption.free"),
            };
            let fields = vec![number_field(msg!("lock.field.number"), durable.last_token)];
            (
                msg!("lock.role.service"),
                SemanticColor::Neutral,
                Some(caption),
                fields,
            )
        } else if me == self.store() {
            let fields = vec![number_field(msg!("lock.field.seen"), durable.highest_token)];
            (
                msg!("lock.role.store"),
                SemanticColor::Neutral,
                None,
                fields,
            )
        } else {
            match volatile.token {
                Some(token) => {
                    let role = msg!("lock.role.holds", number = token);
                    (role, SemanticColor::Accent, None, Vec::new())
                }
                None => (
                    msg!("lock.role.program"),
                    SemanticColor::Neutral,
                    None,
                    Vec::new(),
                ),
            }
        };
        NodeReport {
            role,
            color,
            caption,
            counts: Vec::new(),
            fields,
        }
    }

    fn is_processing(&self, volatile: &Volatile, request: RequestId) -> bool {
        volatile
            .pending
            .iter()
            .any(|(pending, _)| *pending == request)
    }

    fn describe_message(&self, message: &Message) -> MessageReport {
        let (text, color, phase) = match message {
            Message::Acquire => (msg!("lock.message.ask"), SemanticColor::Pending, LOCK),
            Message::Granted(token) => {
                let text = msg!("lock.message.granted", number = *token);
                (text, SemanticColor::Accent, LOCK)
            }
            Message::Release(token) => {
                let text = msg!("lock.message.release", number = *token);
                (text, SemanticColor::Neutral, LOCK)
            }
            Message::Write { token, command, .. } => {
                let text = msg!("lock.message.write", command = *command, number = *token);
                (text, SemanticColor::Accent, WRITE)
            }
            Message::WriteResult(_, Response::Failed) => (
                msg!("lock.message.stale_token"),
                SemanticColor::Danger,
                WRITE,
            ),
            Message::WriteResult(..) => {
                (msg!("lock.message.written"), SemanticColor::Success, WRITE)
            }
        };
        MessageReport {
            text,
            color,
            phase: Some(phase),
            fields: Vec::new(),
        }
    }

    fn vote_in(&self, _: &Message, (): &()) -> Option<bool> {
        None
    }

    fn timer_label(&self, timer: Timer) -> LocalizedMsg {
        match timer {
            Timer::Lease => msg!("lock.timer.lease"),
            Timer::Prepare => msg!("lock.timer.ready"),
            Timer::Retry => msg!("lock.timer.retry"),
        }
    }
}
