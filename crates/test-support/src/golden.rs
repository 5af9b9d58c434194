//! Golden runs with pinned state hashes.
//!
//! Native and browser tests share this table, which catches both platform-dependent behavior and
//! changes that would break existing permalinks.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_sim::action::{Action, Intervention, LinkTrouble, MessageKey};
use quorate_sim::delay::Delay;
use quorate_sim::scenario::{Scenario, catalog};

/// Returns the name, scenario, end time and expected hash of each golden run.
pub fn runs() -> Vec<(&'static str, Scenario, Micros, u64)> {
    let ms = Micros::from_millis;
    let opening = catalog::opening();
    let mut rough = catalog::vote("peer", 6);
    rough.seed = 42;
    rough.network.delay = Delay::LogNormal {
        median: ms(30),
        spread_permille: 800,
    };
    rough.network.loss_permille = 50;
    rough.network.duplicate_permille = 20;
    rough.clients.count = 3;
    rough.clients.busy_every = Some(ms(200));
    let mut exponential = rough.clone();
    exponential
        .params
        .extend(catalog::vote("leaderless", 31).params);
    exponential.network.delay = Delay::Exponential {
        min: ms(2),
        mean: ms(25),
    };
    let mut broken = catalog::vote("coordinator", 5);
    broken.clients.busy_every = Some(ms(100));
    let group = NodeSet::EMPTY.with(NodeId(0)).with(NodeId(1));
    broken.plan = vec![
        Intervention {
            at: ms(400),
            action: Action::Split(group),
        },
        Intervention {
            at: ms(1_500),
            action: Action::Kill(NodeId(3)),
        },
        Intervention {
            at: ms(2_500),
            action: Action::HealAll,
        },
        Intervention {
            at: ms(3_000),
            action: Action::Restart(NodeId(3)),
        },
    ];
    // Covers the actions on links, clocks and individual messages.
    let mut meddled = catalog::opening();
    meddled.network.reorder = false;
    meddled.clients.busy_every = Some(ms(150));
    let key = |from: u8, to: u8| MessageKey {
        from: NodeId(from).into(),
        to: NodeId(to).into(),
        number: 0,
        copy: 0,
    };
    let (from, to) = (NodeId(1).into(), NodeId(0).into());
    let both = false;
    let trouble = LinkTrouble {
        loss_permille: Some(300),
        slow_percent: Some(250),
    };
    let acts = [
        (
            90,
            Action::Delay {
                message: key(0, 2),
                by: ms(80),
            },
        ),
        (90, Action::Duplicate(key(0, 3))),
        (90, Action::Drop(key(0, 4))),
        (90, Action::DeliverNow(key(0, 1))),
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
            Action::Trouble {
                a: NodeId(0).into(),
                b: NodeId(3).into(),
                trouble,
            },
        ),
        (1_500, Action::Pause(NodeId(4))),
        (2_500, Action::Resume(NodeId(4))),
        (3_000, Action::Isolate(NodeId(0))),
    ];
    let acts = acts.map(|(at, action)| Intervention { at: ms(at), action });
    meddled.plan.extend(acts);
    let pinned = vec![
        ("meddled", meddled, ms(6_000), 0x2fd37d38604c646f),
        ("opening", opening, ms(3_000), 0x218b7007ccf8dc2),
        ("rough", rough, ms(10_000), 0xd9175109b6f37c90),
        ("exponential", exponential, ms(5_000), 0x74f6a81cd3e2dfe9),
        ("broken", broken, ms(6_000), 0xefb3f48b60a3b121),
    ];
    // The hashes were recorded with scenario version 1.
    let first = |(name, mut scenario, until, hash): (_, Scenario, _, _)| {
        scenario.version = 1;
        (name, scenario, until, hash)
    };
    pinned.into_iter().map(first).collect()
}
