//! Compares the faults that the timeline and the sequence diagram show with the simulator's state.

use quorate_core::ids::{ClientId, Endpoint, Micros, NodeId, NodeSet};
use quorate_protocol_api::host::NodeStatus;
use quorate_run::Run;
use quorate_sim::action::{Action, LinkOverride};
use quorate_test_support::{open_scenario, scenario_with};
use quorate_view::diagram::sequence::{Detail, sequence};
use quorate_view::diagram::{FaultInterval, timeline};

use crate::write_status::act;

const NODE: NodeId = NodeId(0);
const CLIENT: ClientId = ClientId(0);
const MILLISECOND: Micros = Micros::from_millis(1);

fn idle_cluster(protocol: &str) -> Run {
    let mut scenario = scenario_with(protocol, &[("nodes", "3")]);
    scenario.schedule.clear();
    open_scenario(&scenario)
}

fn wait(run: &mut Run, duration: Micros) {
    run.advance_to(run.position().at.saturating_add(duration));
}

fn intervals(run: &Run) -> Vec<FaultInterval> {
    timeline(run, Micros::ZERO, run.end().at).faults
}

/// Returns the end of each fault interval in milliseconds, for actions one millisecond apart.
fn ends(actions: &[Action]) -> Vec<Option<u64>> {
    let mut run = idle_cluster("vote");
    for &action in actions {
        act(&mut run, action);
        wait(&mut run, MILLISECOND);
    }
    let ends = intervals(&run).into_iter().map(|interval| interval.to);
    ends.map(|end| Some(end?.0 / MILLISECOND.0)).collect()
}

fn cut(from: u8, to: u8, both: bool) -> Action {
    let (from, to) = (NodeId(from).into(), NodeId(to).into());
    Action::Cut { from, to, both }
}

fn heal(from: u8, to: u8, both: bool) -> Action {
    let (from, to) = (NodeId(from).into(), NodeId(to).into());
    Action::Heal { from, to, both }
}

fn slow_down(slow_percent: Option<u32>) -> Action {
    Action::Degrade {
        a: NodeId(0).into(),
        b: NodeId(1).into(),
        settings: LinkOverride {
            slow_percent,
            loss_permille: None,
        },
    }
}

fn place_client(node: NodeId) -> Action {
    Action::PlaceClient {
        client: CLIENT,
        node,
    }
}

/// Returns every kind of fault and repair that has a lasting effect on a node or a link.
fn faults_and_repairs() -> Vec<Action> {
    vec![
        Action::Kill(NODE),
        Action::LoseDisk(NODE),
        Action::Restart(NODE),
        Action::Pause(NODE),
        Action::Resume(NODE),
        Action::vote_no(NODE),
        Action::vote_yes(NODE),
        Action::Equivocate {
            node: NODE,
            to: Endpoint::Node(NodeId(1)).into(),
        },
        cut(0, 1, false),
        heal(0, 1, true),
        Action::Cut {
            from: CLIENT.into(),
            to: NODE.into(),
            both: false,
        },
        Action::Partition(NodeSet::all(2)),
        Action::Isolate(NODE),
        slow_down(Some(300)),
        slow_down(None),
        Action::HealAll,
        place_client(NodeId(2)),
    ]
}

/// Checks the views against the world itself, without the record of effects that they read.
fn assert_views_match_world(run: &Run) {
    let world = &run.cursor().world;
    let schedule = run.schedule();
    let mut active = intervals(run);
    active.retain(|interval| interval.to.is_none());
    for (id, node) in (0..).map(NodeId).zip(&world.nodes) {
        let faults = [
            node.status != NodeStatus::Up,
            world.refusing_nodes().contains(id),
            !node.twins.is_empty(),
        ];
        let shown = active.iter().filter(|it| it.endpoint == Some(id.into()));
        let expected = faults.into_iter().filter(|is_active| *is_active);
        assert_eq!(shown.count(), expected.count(), "{id:?} in {schedule:?}");
    }
    let shows_link_fault = active.iter().any(|interval| interval.endpoint.is_none());
    assert_eq!(
        shows_link_fault,
        !world.network.is_healthy(),
        "{schedule:?}"
    );

    let lifelines = sequence(run, Micros::ZERO, run.end().at, Detail::Summary).lifelines;
    let client = lifelines
        .iter()
        .find(|it| it.members == Endpoint::Client(CLIENT).into());
    let home = client.expect("the client has a lifeline").home;
    assert_eq!(home, world.network.client_position(CLIENT), "{schedule:?}");
}

/// Checks each applicable sequence of up to `length` actions, and returns how many there are.
///
/// Rewinding makes each action start a branch, which must forget the fault of the previous one.
fn check_every_sequence(run: &mut Run, length: usize) -> usize {
    let start = run.position();
    let mut count = 0;
    for action in faults_and_repairs() {
        run.seek_to_position(start);
        if run.act(action).is_err() {
            continue;
        }
        assert_views_match_world(run);
        count += 1;
        if length > 1 {
            count += check_every_sequence(&mut run.copy_to_cursor(), length - 1);
        }
    }
    count
}

#[test]
fn views_match_the_world_after_any_three_faults_and_repairs() {
    let count = check_every_sequence(&mut idle_cluster("vote"), 3);
    assert!(count > 2_000, "only {count} sequences were applicable");
}

#[test]
fn faults_outlast_the_events_that_the_trace_retains() {
    let mut scenario = scenario_with("vote", &[("nodes", "3")]);
    scenario.schedule.clear();
    scenario.clients.request_interval = Some(MILLISECOND);
    let mut run = open_scenario(&scenario);
    act(&mut run, place_client(NODE));
    act(&mut run, Action::Isolate(NodeId(2)));
    act(&mut run, Action::Kill(NodeId(2)));
    let last_fault_step = run.position().step - 1;
    while run.first_step().min(run.trace().markers[0].step) <= last_fault_step {
        wait(&mut run, Micros::from_millis(1_000));
    }
    assert_views_match_world(&run);
}

#[test]
fn cut_lasts_until_both_directions_heal() {
    assert_eq!(ends(&[cut(0, 1, true), heal(1, 0, true)]), [Some(1)]);
    assert_eq!(ends(&[cut(0, 1, true), heal(1, 0, false)]), [None]);
    let one_by_one = [cut(0, 1, true), heal(1, 0, false), heal(0, 1, false)];
    assert_eq!(ends(&one_by_one), [Some(2)]);
    assert_eq!(ends(&[cut(0, 1, true), heal(0, 2, true)]), [None]);
    assert_eq!(ends(&[cut(0, 1, true), Action::HealAll]), [Some(1)]);
    let isolated = [Action::Isolate(NodeId(0)), heal(0, 1, true)];
    assert_eq!(ends(&isolated), [None]);
    assert_eq!(
        ends(&[isolated[0], isolated[1], heal(2, 0, true)]),
        [Some(2)]
    );
}

#[test]
fn one_way_cuts_have_separate_intervals() {
    let each = [cut(0, 1, false), cut(1, 0, false)];
    assert_eq!(ends(&each), [None, None]);
    let ends_after = |action| ends(&[each[0], each[1], action]);
    assert_eq!(ends_after(heal(0, 1, false)), [Some(2), None]);
    assert_eq!(ends_after(heal(1, 0, false)), [None, Some(2)]);
    assert_eq!(ends_after(heal(1, 0, true)), [Some(2), Some(2)]);
    assert_eq!(ends(&[cut(0, 1, false), heal(1, 0, false)]), [None]);
}

#[test]
fn degradation_lasts_until_link_is_reconfigured() {
    assert_eq!(ends(&[slow_down(Some(300)), heal(0, 1, true)]), [None]);
    let slower = [Some(300), Some(900), None].map(slow_down);
    assert_eq!(ends(&slower), [Some(1), Some(2)]);
    assert_eq!(ends(&[slow_down(Some(300)), Action::HealAll]), [Some(1)]);
}

#[test]
fn action_without_effect_has_no_interval() {
    assert_eq!(ends(&[Action::Isolate(NODE), cut(0, 1, true)]), [None]);
}

#[test]
fn only_a_crash_of_the_leader_ends_its_term() {
    for crash in [Action::Kill, Action::LoseDisk] {
        let mut run = idle_cluster("raft");
        wait(&mut run, Micros::from_millis(5_000));
        let last_term = |run: &Run| {
            let mut terms = timeline(run, Micros::ZERO, run.end().at).leader_terms;
            terms.pop().expect("a leader has been elected")
        };
        let leader = last_term(&run).leader;
        act(&mut run, crash(NodeId((leader.0 + 1) % 3)));
        act(&mut run, Action::Pause(leader));
        assert_eq!(last_term(&run).to, None);
        wait(&mut run, MILLISECOND);
        act(&mut run, crash(leader));
        assert_eq!(last_term(&run).to, Some(run.position().at));
    }
}
