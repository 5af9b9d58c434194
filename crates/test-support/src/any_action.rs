//! A proptest strategy for user actions.

use proptest::prelude::*;
use quorate_core::ids::{ClientId, NodeId};
use quorate_core::op::{Command, Key};
use quorate_sim::action::Action;

fn cut_link(from: NodeId, to: NodeId) -> Action {
    Action::Cut {
        from: from.into(),
        to: to.into(),
        both: true,
    }
}

fn heal_link(from: NodeId, to: NodeId) -> Action {
    Action::Heal {
        from: from.into(),
        to: to.into(),
        both: true,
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
        (node(), node()).prop_map(|(from, to)| cut_link(from, to)),
        (node(), node()).prop_map(|(from, to)| heal_link(from, to)),
        Just(Action::HealAll),
        (1u32..100).prop_map(|value| Action::Request {
            client: ClientId(0),
            node: None,
            command: Command::Write { key: Key(0), value },
            replicas: None
        }),
    ]
}
