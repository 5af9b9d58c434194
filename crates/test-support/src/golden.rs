//! Golden runs with pinned state hashes.
//!
//! Native and browser tests share this table, which catches both platform-dependent behavior and
//! changes that would break existing permalinks.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_sim::action::{Action, LinkOverride, MessageKey, TimedAction};
use quorate_sim::delay::Delay;
use quorate_sim::scenario::{Scenario, catalog};

/// Returns the name, scenario, end time and expected hash of each golden run.
pub fn runs() -> Vec<(&'static str, Scenario, Micros, u64)> {
    let ms = Micros::from_millis;
    let default_scenario = catalog::default_scenario();
    let mut lossy = catalog::vote("peer", 6);
    lossy.seed = 42;
    lossy.network.delay = Delay::LogNormal {
        median: ms(30),
        spread_permille: 800,
    };
    lossy.network.loss_permille = 50;
    lossy.network.duplicate_permille = 20;
    lossy.clients.count = 3;
    lossy.clients.request_interval = Some(ms(200));
    let mut exponential = lossy.clone();
    exponential
        .params
        .extend(catalog::vote("leaderless", 31).params);
    exponential.network.delay = Delay::Exponential {
        min: ms(2),
        mean: ms(25),
    };
    let mut partitioned = catalog::vote("coordinator", 5);
    partitioned.clients.request_interval = Some(ms(100));
    let minority = NodeSet::EMPTY.with(NodeId(0)).with(NodeId(1));
    partitioned.schedule = vec![
        TimedAction {
            at: ms(400),
            action: Action::Partition(minority),
        },
        TimedAction {
            at: ms(1_500),
            action: Action::Kill(NodeId(3)),
        },
        TimedAction {
            at: ms(2_500),
            action: Action::HealAll,
        },
        TimedAction {
            at: ms(3_000),
            action: Action::Restart(NodeId(3)),
        },
    ];
    // Covers the actions on links, clocks and individual messages.
    let mut mixed_faults = catalog::default_scenario();
    mixed_faults.network.reorder = false;
    mixed_faults.clients.request_interval = Some(ms(150));
    let first_message = |from: u8, to: u8| MessageKey {
        from: NodeId(from).into(),
        to: NodeId(to).into(),
        number: 0,
        copy: 0,
    };
    let (from, to) = (NodeId(1).into(), NodeId(0).into());
    let both = false;
    let degradation = LinkOverride {
        loss_permille: Some(300),
        slow_percent: Some(250),
    };
    let actions = [
        (
            90,
            Action::Delay {
                message: first_message(0, 2),
                by: ms(80),
            },
        ),
        (90, Action::Duplicate(first_message(0, 3))),
        (90, Action::Drop(first_message(0, 4))),
        (90, Action::DeliverNow(first_message(0, 1))),
        (
            400,
            Action::Skew {
                node: NodeId(2),
                permille: 500,
            },
        ),
        (600, Action::Cut { from, to, both }),
        (
            900,
            Action::Degrade {
                a: NodeId(0).into(),
                b: NodeId(3).into(),
                settings: degradation,
            },
        ),
        (1_500, Action::Pause(NodeId(4))),
        (2_500, Action::Resume(NodeId(4))),
        (3_000, Action::Isolate(NodeId(0))),
    ];
    let actions = actions.map(|(millis, action)| TimedAction {
        at: ms(millis),
        action,
    });
    mixed_faults.schedule.extend(actions);
    let pinned = vec![
        ("mixed faults", mixed_faults, ms(6_000), 0x2fd37d38604c646f),
        ("default", default_scenario, ms(3_000), 0x218b7007ccf8dc2),
        ("lossy", lossy, ms(10_000), 0xd9175109b6f37c90),
        ("exponential", exponential, ms(5_000), 0x74f6a81cd3e2dfe9),
        ("partitioned", partitioned, ms(6_000), 0xefb3f48b60a3b121),
    ];
    // The hashes were recorded with scenario version 1.
    let as_version_1 = |(name, mut scenario, until, hash): (_, Scenario, _, _)| {
        scenario.version = 1;
        (name, scenario, until, hash)
    };
    pinned.into_iter().map(as_version_1).collect()
}
