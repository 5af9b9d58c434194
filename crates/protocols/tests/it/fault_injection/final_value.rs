//! Checks the values that nodes store against the answers that clients received. It trusts nothing
//! that a protocol reports about its own decisions.

use quorate_check::history::ClientOperation;
use quorate_core::ids::NodeId;
use quorate_core::op::{Command, Key, Response};
use quorate_linearizability::history::INITIAL_VALUE;
use quorate_linearizability::{Action, CheckResult, History, Model, Operation, check};
use quorate_protocol_api::Protocol;
use quorate_test_support::fault_harness::FaultHarness;

const MAX_CHECKER_STEPS: u64 = 1_000_000;

/// The replicas that must end with the value of the latest write.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FinalValue {
    OnEveryReplica,
    OnSomeReplica,
    NotPromised,
}

impl FinalValue {
    /// Treats the stored values as reads that follow the clients' writes.
    pub fn check<P: Protocol>(self, harness: &FaultHarness<P>) -> Result<(), String> {
        let world = &harness.world;
        for key in (0..Key::COUNT).map(Key) {
            let value_of = |node: NodeId| {
                let node = &world.nodes[node.index()];
                world
                    .protocol
                    .local_value(&node.durable, &node.volatile, key)
            };
            let stored: Vec<_> = world.replicas_of(key).iter().map(value_of).collect();
            let can_read = |values| is_linearizable(&harness.history, key, values);
            let is_kept = match self {
                FinalValue::OnEveryReplica => can_read(&stored),
                FinalValue::OnSomeReplica => stored.chunks(1).any(can_read),
                FinalValue::NotPromised => true,
            };
            if !is_kept {
                return Err(format!(
                    "no order of the writes leaves {stored:?} in {key:?}"
                ));
            }
        }
        Ok(())
    }
}

/// Returns whether concurrent reads of `key` can return `values` after the writes in `requests`.
fn is_linearizable(requests: &[ClientOperation], key: Key, values: &[Option<u32>]) -> bool {
    let mut history = History::new(Model::Register);
    let mut intern = |value: u32| history.values.intern(&value.to_string());
    let mut push = |action, call, returned| {
        let client = history.operations.len() as u32;
        history.operations.push(Operation {
            client,
            key: 0,
            action,
            call,
            returned,
        });
    };
    for request in requests {
        if let Command::Write {
            key: written,
            value,
        } = request.command
            && written == key
            && !matches!(request.answered, Some((_, Response::Failed)))
        {
            let returned = request.acknowledged_at().map(|at| at.0 as i64);
            push(
                Action::Write(intern(value)),
                request.invoked_at.0 as i64,
                returned,
            );
        }
    }
    for value in values {
        let value = value.map_or(INITIAL_VALUE, &mut intern);
        push(Action::Read(Some(value)), i64::MAX - 1, Some(i64::MAX - 1));
    }
    let (_, result) = check(history, MAX_CHECKER_STEPS);
    matches!(result, CheckResult::Linearizable { .. })
}
