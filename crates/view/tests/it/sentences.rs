//! Tests of sentences that must not name the wrong cause.

use quorate_core::i18n::Lang;
use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, Key};
use quorate_run::Run;
use quorate_sim::action::Action;
use quorate_view::stage::cluster_view;
use quorate_view::status::{Reader, diagnosed_status};

use crate::flow::settled_run;
use crate::write_status::{A, B, VOTE, act, cluster, request_at, wait, write_command};

const READ: Command = Command::Read { key: Key(0) };

fn sentence(run: &Run) -> String {
    let text = diagnosed_status(run).sentence(Reader::User, Lang::En);
    let clauses = text.lines.iter().map(|line| line.body.as_str());
    Vec::from_iter(clauses).join(" ")
}

#[test]
fn node_that_crashes_in_the_instant_of_a_pause_is_not_called_paused() {
    let mut run = cluster(VOTE, 5);
    act(&mut run, Action::Kill(NodeId(3)));
    act(&mut run, Action::Pause(NodeId(4)));
    let sentence = sentence(&run);
    assert!(sentence.contains("Node 5 is paused"), "{sentence}");
}

/// Returns whether the status ever has these `words` before the client of the last request is answered.
fn says_before_answer(run: &mut Run, words: &str) -> bool {
    let mut has_said = false;
    for _ in 0..250 {
        let request = run.requests().next_back().expect("there is a request");
        if request.answered.is_some() {
            return has_said;
        }
        has_said |= sentence(run).contains(words);
        wait(run, 10);
    }
    panic!("the request gets no answer: {}", sentence(run));
}

#[test]
fn cut_link_is_not_blamed_for_a_request_that_succeeds_without_it() {
    let cut = |node: NodeId, both| Action::Cut {
        from: A.into(),
        to: node.into(),
        both,
    };
    // A follower in Zab answers a read, and forwards a write.
    for command in [READ, write_command(2)] {
        let mut run = cluster(("zab", &[]), 3);
        let leader = run.newest_leader().expect("there is a leader");
        act(&mut run, cut(leader, true));
        request_at(&mut run, A, (leader.0 + 1) % 3, command);
        assert!(!says_before_answer(&mut run, "their link"), "{command:?}");
    }
    // The request has arrived, and its answer needs another link or direction.
    for (protocol, both) in [("pbft", true), ("vote", false)] {
        let mut run = settled_run(protocol, &[]);
        let node = run.newest_leader().unwrap_or(NodeId(0));
        request_at(&mut run, A, node.0, write_command(2));
        let request = run.requests().next_back().expect("there is a request");
        while run.is_request_in_flight(request.id) {
            run.step_forward();
        }
        act(&mut run, cut(node, both));
        assert!(!says_before_answer(&mut run, "their link"), "{protocol}");
    }
}

#[test]
fn adopted_value_displaces_a_write_but_no_read() {
    for (command, is_displaced) in [(write_command(2), true), (READ, false)] {
        let mut run = settled_run("paxos", &[("mode", "single"), ("nodes", "3")]);
        request_at(&mut run, A, 0, write_command(1));
        while !cluster_view(&run).nodes[1].labels.is_undecided() {
            run.step_forward();
        }
        act(&mut run, Action::Kill(NodeId(0)));
        let node = NodeId(1);
        act(&mut run, Action::PlaceClient { client: B, node });
        request_at(&mut run, B, node.0, command);
        let has_said = says_before_answer(&mut run, "had to propose");
        assert_eq!(has_said, is_displaced, "{command:?}");
    }
}

#[test]
fn side_with_all_sentinels_lacks_data_and_not_votes() {
    let mut run = cluster(("primary_backup", &[("voters", "sentinels")]), 2);
    act(&mut run, Action::Partition(NodeSet::all(2)));
    let sentence = sentence(&run);
    assert!(sentence.contains("3, 4 and 5 store no data"), "{sentence}");
}
