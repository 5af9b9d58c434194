//! A proptest strategy for user actions.

use proptest::prelude::*;
use quorate_core::ids::{ClientId, NodeId};
use quorate_core::op::{Command, Key};
use quorate_sim::action::Action;

/// Returns the action that cuts or heals a link in both directions.
fn link_action(from: NodeId, to: NodeId, cut: bool) -> Action {
    let (from, to, both) = (from.into(), to.into(), true);
    if cut {
        Action::Cut { from, to, both }
    } else {
        Action::Heal { from, to, both }
    }
}

/// Generates actions for a five-node cluster. They are not necessarily valid in the current state.
pub fn any_action() -> impl Strategy<Value = Action> {
    let node = || (0u8..5).prop_map(NodeId);
    prop_oneof![
        node().prop_map(Action::Kill),
        node().prop_map(Action::Restart),
        node().prop_map(Action::Pause),
        node().prop_map(Action::Resume),
        node().prop_map(Action::LoseDisk),
        node().prop_map(Action::Isolate),
        (node(), node()).prop_map(|(from, to)| link_action(from, to, true)),
        (node(), node()).prop_map(|(from, to)| link_action(from, to, false)),
        Just(Action::HealAll),
        (1u32..100).prop_map(|value| Action::Request {
            client: ClientId(0),
            node: None,
            command: Command::Write { key: Key(0), value },
        }),
    ]
}
