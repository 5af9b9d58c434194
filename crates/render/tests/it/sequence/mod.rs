//! Checks the live sequence diagram: its rows, how it follows the cursor, and the work it does.

mod drawing;
mod folds;
mod order;
mod rows;
mod viewport;

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Key};
use quorate_protocol_api::params::ParamValue;
use quorate_run::{Run, catalog, open};
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;
use quorate_view::diagram::sequence::{Detail, NoteKind, SequenceLog, ShownRow};
use quorate_view::stage::cluster_view;

/// Returns a scenario in which nothing happens until the test acts.
fn idle_scenario(protocol: &str, nodes: u32) -> Scenario {
    let mut scenario = catalog::default_for_protocol(protocol);
    scenario.schedule.clear();
    scenario.clients.request_interval = None;
    let nodes = ParamValue::Number(nodes);
    scenario.params.insert("nodes".to_owned(), nodes);
    scenario
}

/// Returns a run that has had time to elect a leader.
fn settled_run(protocol: &str, nodes: u32) -> Run {
    let mut run = open(&idle_scenario(protocol, nodes)).expect("the scenario is valid");
    advance_ms(&mut run, 2_000);
    run
}

/// Returns a run whose client writes continuously.
fn busy_run(protocol: &str, nodes: u32) -> Run {
    let mut scenario = idle_scenario(protocol, nodes);
    scenario.clients.request_interval = Some(Micros::from_millis(20));
    open(&scenario).expect("the scenario is valid")
}

fn advance_ms(run: &mut Run, millis: u64) {
    run.advance_to(
        run.position()
            .at
            .saturating_add(Micros::from_millis(millis)),
    );
}

fn act(run: &mut Run, action: Action) {
    run.act(action).expect("the action applies");
}

/// Sends the write x = 1 to the leader, or to the default node if there is none.
fn write(run: &mut Run) {
    let node = cluster_view(run).coordinator;
    write_to(run, ClientId(0), node, 1);
}

fn write_to(run: &mut Run, client: ClientId, node: Option<NodeId>, value: u32) {
    let command = Command::Write { key: Key(0), value };
    act(
        run,
        Action::RequestOnce {
            client,
            node,
            command,
            replicas: None,
        },
    );
}

fn kill_two_followers(run: &mut Run) {
    let leader = cluster_view(run).coordinator;
    let followers = (0..5)
        .rev()
        .map(NodeId)
        .filter(|node| Some(*node) != leader);
    for node in followers.take(2) {
        run.act(Action::Kill(node)).expect("the node is up");
    }
}

/// Partitions `minority` from the other nodes. Client A writes x = 2 to those, and then client B
/// writes x = 3 to the minority.
fn write_on_both_sides(run: &mut Run, minority: NodeSet) {
    let cluster = cluster_view(run);
    let majority = NodeSet::all(cluster.nodes.len() as u8).difference(minority);
    act(run, Action::Partition(minority));
    let targets = [(ClientId(0), majority), (ClientId(1), minority)].map(|(client, side)| {
        let leader = cluster.coordinator.filter(|leader| side.contains(*leader));
        let node = leader.or(side.iter().next()).expect("the side has a node");
        act(run, Action::PlaceClient { client, node });
        (client, node)
    });
    for ((client, node), value) in targets.into_iter().zip([2, 3]) {
        advance_ms(run, 1_500);
        write_to(run, client, Some(node), value);
    }
}

/// Returns a log at the run's cursor, with room for `capacity` rows.
fn log_of(run: &Run, detail: Detail, capacity: usize) -> SequenceLog {
    let mut log = SequenceLog::default();
    log.set_detail(detail);
    log.set_capacity(capacity);
    while log.update(run) > 0 {}
    log
}

fn rows_of(run: &Run, detail: Detail) -> Vec<ShownRow> {
    log_of(run, detail, usize::MAX).to_sequence(run).rows
}

fn is_note(shown: &ShownRow, kind: NoteKind) -> bool {
    shown.row.note().is_some_and(|note| note.kind == kind)
}

/// Returns the text of each row, with a mark before those that stand for a story.
fn texts(rows: &[ShownRow]) -> Vec<String> {
    let text = |shown: &ShownRow| {
        let mark = if shown.fold.is_some() { "> " } else { "" };
        mark.to_owned() + &render(&shown.row.text(), Lang::En).replace('\u{a0}', " ")
    };
    rows.iter().map(text).collect()
}
