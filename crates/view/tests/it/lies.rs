//! The status and the sequence diagram name the lies of a Byzantine node, and accuse no other node.

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, Endpoint, Micros, NodeId, NodeSet};
use quorate_run::{Run, registry};
use quorate_sim::action::Action;
use quorate_sim::byzantine::default_twin_peers;
use quorate_test_support::{open_scenario, scenario_with};
use quorate_view::diagram::sequence::{Detail, ShownRow, sequence};
use quorate_view::facts::lies::Lie;
use quorate_view::status::{Remark, diagnosed_status};

use crate::write_status::{act, write};

const CLIENT: ClientId = ClientId(0);
const PRIMARY: NodeId = NodeId(0);

fn cluster_with_liar(protocol: &str, node: NodeId) -> Run {
    let mut scenario = scenario_with(protocol, &[]);
    scenario.schedule.clear();
    let mut run = open_scenario(&scenario);
    wait(&mut run);
    let to = default_twin_peers(node, run.cursor().world.nodes.len() as u8, 1);
    act(&mut run, Action::Equivocate { node, to });
    run
}

fn wait(run: &mut Run) {
    run.advance_to(run.position().at.saturating_add(Micros::from_millis(2_000)));
}

fn write_and_wait(run: &mut Run) {
    write(run, CLIENT, 1);
    wait(run);
}

fn rows_with_lies(run: &Run, detail: Detail) -> Vec<ShownRow> {
    let mut rows = sequence(run, Micros::ZERO, run.position().at, detail).rows;
    rows.retain(|shown| shown.row.messages().is_some_and(|it| it.lie.is_some()));
    rows
}

fn lie_labels(run: &Run) -> Vec<String> {
    let rows = rows_with_lies(run, Detail::Summary).into_iter();
    rows.map(|shown| render(&shown.row.text(), Lang::En))
        .collect()
}

#[test]
fn only_the_liar_is_accused_and_only_of_hiding_from_the_peers_of_its_other_twin() {
    let mut lie_count = 0;
    for protocol in registry::protocols() {
        for liar in [NodeId(0), NodeId(1)] {
            let mut run = cluster_with_liar(protocol.id, liar);
            write_and_wait(&mut run);
            let node = &run.cursor().world.nodes[liar.index()];
            for detail in [Detail::Summary, Detail::EveryMessage] {
                for shown in rows_with_lies(&run, detail) {
                    let group = shown.row.messages().expect("the row has messages");
                    let context = format!("{}: {group:?}", protocol.id);
                    assert_eq!(group.senders, Endpoint::from(liar).into(), "{context}");
                    let twin = node.twin_for(group.arrows[0].to);
                    let is_founded = match group.lie {
                        Some(Lie::WithheldFrom(nodes)) => {
                            nodes.iter().all(|it| node.twin_for(it.into()) != twin)
                        }
                        _ => protocol.id == "pbft",
                    };
                    assert!(is_founded, "{context}");
                    lie_count += 1;
                }
            }
        }
    }
    assert!(lie_count > 0);
}

#[test]
fn lying_primary_forges_one_reply_and_hides_its_messages() {
    let mut run = cluster_with_liar("pbft", PRIMARY);
    let remarks = |run: &Run| diagnosed_status(run).remarks;
    assert_eq!(remarks(&run), [Remark::UntestedLiar(PRIMARY)]);
    let before_write = run.position().step;

    write_and_wait(&mut run);
    assert_eq!(
        lie_labels(&run),
        [
            "REPLY ok, without a vote",
            "PRE-PREPARE x = 1, but not to node 3",
            "COMMIT x = 1, but not to node 3",
        ]
    );
    let [Remark::Lied(lies)] = &remarks(&run)[..] else {
        panic!("{:?}", remarks(&run));
    };
    assert_eq!(lies.deceived, Some(CLIENT));
    let left_out = lies.withheld.as_ref().map(|(_, nodes)| *nodes);
    assert_eq!(left_out, Some(NodeSet::EMPTY.with(NodeId(2))));

    run.seek_to_step(before_write);
    assert_eq!(remarks(&run), [Remark::UntestedLiar(PRIMARY)]);
}

#[test]
fn broadcast_that_all_twins_send_in_one_event_is_no_lie() {
    // A Zab server that restarts asks all others who the leader is.
    let mut run = cluster_with_liar("zab", PRIMARY);
    act(&mut run, Action::Kill(PRIMARY));
    wait(&mut run);
    act(&mut run, Action::Restart(PRIMARY));

    let now = run.position().at;
    let rows = sequence(&run, now, now, Detail::EveryMessage).rows;
    let groups: Vec<_> = rows.iter().filter_map(|it| it.row.messages()).collect();
    let [broadcast] = groups[..] else {
        panic!("{groups:?}");
    };
    assert_eq!(broadcast.arrows.len(), run.cursor().world.nodes.len() - 1);
    assert_eq!(broadcast.lie, None);
}
