//! What the status and the cluster view say under load, with lost shards and during a join.

use quorate_core::i18n::Lang;
use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{AdminCommand, Command, Key};
use quorate_run::{Run, WriteFate};
use quorate_sim::action::Action;
use quorate_test_support::{load_test, millis, open_scenario, scenario_with};
use quorate_view::stage::cluster_view;
use quorate_view::stage::load::LoadView;
use quorate_view::status::{StatusKind, diagnosed_status};

const SHARDED: [(&str, &str); 3] = [("nodes", "9"), ("replicas", "3"), ("placement", "ring")];
const X: Key = Key(0);
const Y: Key = Key(1);
const W: Key = Key(5);

fn idle_register(params: &[(&str, &str)]) -> Run {
    let mut scenario = scenario_with("register", params);
    scenario.schedule.clear();
    open_scenario(&scenario)
}

fn act(run: &mut Run, actions: &[Action], then_wait_ms: u64) {
    run.act_as_group(actions).expect("the actions apply");
    run.advance_to(run.position().at.saturating_add(millis(then_wait_ms)));
}

fn kill(numbers: &[u8]) -> Vec<Action> {
    let nodes = numbers.iter().map(|number| NodeId(number - 1));
    nodes.map(Action::Kill).collect()
}

fn write(key: Key) -> Action {
    Action::RequestOnce {
        client: ClientId(0),
        node: Some(NodeId(0)),
        command: Command::Write { key, value: 7 },
        replicas: None,
    }
}

fn set_cut(a: u8, b: u8, is_cut: bool) -> Action {
    let from = NodeId(a - 1).into();
    let to = NodeId(b - 1).into();
    let both = true;
    if is_cut {
        Action::Cut { from, to, both }
    } else {
        Action::Heal { from, to, both }
    }
}

/// Returns all the words of the status.
fn status_text(run: &Run) -> String {
    let status = diagnosed_status(run);
    let detail = status.detail(Lang::En).unwrap_or_default();
    format!("{} {detail}", status.to_plain_text(Lang::En))
}

#[test]
fn lost_shard_blocks_only_its_own_keys() {
    let mut run = idle_register(&SHARDED);
    act(&mut run, &kill(&[4, 5]), 100);
    assert!(
        status_text(&run).starts_with("Partly available."),
        "{}",
        status_text(&run)
    );
    for (key, after_ms, kind) in [
        (X, 1, StatusKind::Working),
        (X, 600, StatusKind::Committed),
        (Y, 1, StatusKind::Blocked),
        (Y, 400, StatusKind::Blocked),
    ] {
        let mut run = run.copy_to_cursor();
        act(&mut run, &[write(key)], after_ms);
        let text = status_text(&run);
        assert_eq!(diagnosed_status(&run).kind(), kind, "{key:?}: {text}");
        assert!(text.contains("no quorum for y, z"), "{text}");
    }
}

#[test]
fn fifteen_of_36_pairs_of_crashes_cost_a_key() {
    let pairs = (1..=9).flat_map(|a| (a + 1..=9).map(move |b| [a, b]));
    let costs_a_key = |pair: &[u8; 2]| {
        let mut run = idle_register(&SHARDED);
        act(&mut run, &kill(pair), 0);
        let shards = cluster_view(&run).shards.expect("the keys are sharded");
        shards.sides[0].iter().any(|reach| !reach.is_available())
    };
    assert_eq!(pairs.filter(costs_a_key).count(), 15);
}

#[test]
fn partition_that_leaves_each_key_on_some_side_is_not_called_blocked() {
    let mut run = idle_register(&SHARDED);
    act(&mut run, &[Action::Partition(NodeSet::all(3))], 100);
    act(&mut run, &[write(X)], 600);
    assert_eq!(diagnosed_status(&run).kind(), StatusKind::Committed);
}

#[test]
fn status_under_load_names_what_limits_the_rate() {
    let slow = [("slow_factor", "4"), ("replica_selection", "random")];
    for (params, keys, expected) in [
        (&slow[..], 6, "Node 3 is the bottleneck"),
        (&slow[..1], 6, "Node 3 drops messages"),
        (&[("nodes", "9"), slow[1]][..], 6, "The nodes are"),
        (&SHARDED[..], 1, "Nodes 1, 2 and 3 are the bottleneck"),
    ] {
        let mut scenario = load_test(params);
        scenario.clients.keys = keys;
        let mut run = open_scenario(&scenario);
        run.advance_to(millis(2_000));
        let text = status_text(&run);
        assert!(text.contains(expected), "{text}");
    }
}

#[test]
fn load_test_is_probed_again_after_a_fault_but_not_for_each_request() {
    let mut run = open_scenario(&load_test(&SHARDED));
    run.advance_to(millis(300));
    let key = run.probe_cache_key();
    run.advance_to(millis(600));
    assert_eq!(run.probe_cache_key(), key);
    act(&mut run, &kill(&[1]), 0);
    assert_ne!(run.probe_cache_key(), key);
}

#[test]
fn status_under_load_accounts_for_clients_that_a_fault_holds_up() {
    let mut run = open_scenario(&load_test(&SHARDED));
    run.advance_to(millis(500));
    let load = |run: &Run| cluster_view(run).load.expect("this is a load test");
    assert_eq!(load(&run).stalled.total(), 0);

    act(&mut run, &kill(&[1, 2]), 4_000);
    let LoadView { rate, stalled, .. } = load(&run);
    assert_eq!(rate, Some(0));
    assert_eq!(stalled.total(), cluster_view(&run).clients.len());
    let text = status_text(&run);
    assert!(text.contains("for a key without a quorum"), "{text}");
    assert!(text.contains("cannot reach"), "{text}");
}

/// The app refreshes the view only after an event, or while it is animating.
#[test]
fn rate_falls_to_zero_on_screen_while_every_client_is_held_up() {
    let mut run = open_scenario(&load_test(&SHARDED));
    run.advance_to(millis(500));
    act(&mut run, &kill(&[1, 2]), 0);
    let mut shown = cluster_view(&run);
    while run.position().at < millis(4_000) {
        let revision = run.revision();
        run.advance_to(run.position().at.saturating_add(millis(16)));
        if run.revision() != revision || shown.is_animating() {
            shown = cluster_view(&run);
        }
        let load = shown.load.as_ref().expect("this is a load test");
        if load.stalled.total() == shown.clients.len() {
            assert_eq!(load.rate, Some(0), "at {:?}", run.position().at);
        }
    }
    assert!(!shown.is_animating());
    let load = shown.load.expect("this is a load test");
    assert_eq!(
        (load.rate, load.stalled.total()),
        (Some(0), shown.clients.len())
    );
    assert!(load.nodes.iter().all(|node| node.busy_percent == Some(0)));
}

#[test]
fn client_is_held_up_by_a_key_that_has_its_quorum_on_another_side() {
    let mut run = open_scenario(&load_test(&SHARDED));
    run.advance_to(millis(500));
    act(&mut run, &[Action::Partition(NodeSet::all(3))], 4_000);
    let cluster = cluster_view(&run);
    let shards = cluster.shards.expect("the keys are sharded");
    assert!(shards.best_reaches().all(|reach| reach.is_available()));
    let LoadView { rate, stalled, .. } = cluster.load.expect("this is a load test");
    assert_eq!((rate, stalled.on_key), (Some(0), cluster.clients.len()));
}

/// A copy that has been handed over is on two disks, but only one of them counts.
#[test]
fn handover_neither_commits_nor_destroys_a_partial_write() {
    let params = [
        &SHARDED[..],
        &[("spare", "true"), ("read_before_write", "false")],
    ]
    .concat();
    let mut run = idle_register(&params);
    let old_owner = NodeId(2);
    let spare = NodeId(8);
    let partial_write = Action::RequestOnce {
        client: ClientId(0),
        node: Some(old_owner),
        command: Command::Write { key: W, value: 7 },
        replicas: None,
    };
    let isolate = [set_cut(3, 1, true), set_cut(3, 2, true), partial_write];
    act(&mut run, &isolate, 5_000);
    let join = Action::Admin {
        node: spare,
        command: AdminCommand::AddVoter(spare),
    };
    act(&mut run, &[join], 0);
    let mut holders = Vec::new();
    while run.next_event_at().is_some() {
        run.step_forward();
        let fate = run.requests().last().and_then(|request| request.fate);
        let fate = fate.expect("a write has a fate");
        assert_eq!(fate.fate, WriteFate::Pending);
        holders.push(fate.holders);
    }
    holders.dedup();
    assert_eq!(
        holders,
        [old_owner, spare].map(|node| NodeSet::EMPTY.with(node))
    );
}

#[test]
fn key_has_one_replica_fewer_during_its_handover() {
    let mut run = idle_register(&[&SHARDED[..], &[("spare", "true")]].concat());
    let spare = NodeId(8);
    let join = Action::Admin {
        node: spare,
        command: AdminCommand::AddVoter(spare),
    };
    let state = |run: &Run| {
        let shards = cluster_view(run).shards.expect("the keys are sharded");
        let keys = shards.nodes[spare.index()].iter();
        let awaited = keys.filter(|held| held.is_awaited).map(|held| held.key);
        let reachable = shards.sides[0][usize::from(W.0)].reachable;
        (awaited.collect::<Vec<_>>(), reachable.len())
    };
    let one_way = Action::Cut {
        from: NodeId(2).into(),
        to: spare.into(),
        both: false,
    };
    act(&mut run, &[one_way, join], 1_000);
    assert_eq!(state(&run), (vec![W], 2));
    act(&mut run, &[set_cut(3, 9, false)], 1_000);
    assert_eq!(state(&run), (vec![], 3));
}

#[test]
fn write_to_each_data_center_is_pending_until_both_have_a_majority() {
    let params = [
        ("nodes", "6"),
        ("datacenters", "2"),
        ("quorum_scope", "each"),
    ];
    let mut run = idle_register(&params);
    act(&mut run, &kill(&[5, 6]), 0);
    act(&mut run, &[write(X)], 700);
    let write = run.requests().last().and_then(|request| request.fate);
    let write = write.expect("a write has a fate");
    assert_eq!((write.fate, write.holders.len()), (WriteFate::Pending, 4));
    assert!(
        status_text(&run).contains("1 of 3 (DC 2)"),
        "{}",
        status_text(&run)
    );
}
