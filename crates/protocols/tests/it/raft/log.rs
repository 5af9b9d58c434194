//! Log replication, commitment and snapshots. Section and figure numbers refer to the Raft paper.

use super::*;

/// Figure 7: a new leader makes every follower's log match its own.
#[test]
fn figure_7_all_logs_become_the_leaders() {
    let logs: [&[u32]; 7] = [
        &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6],
        &[1, 1, 1, 4, 4, 5, 5, 6, 6],
        &[1, 1, 1, 4],
        &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6],
        &[1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7],
        &[1, 1, 1, 4, 4, 4, 4],
        &[1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3],
    ];
    let mut pocket = Pocket::new(Config::plain(7));
    for (node, log) in (0..).zip(logs) {
        pocket.with_log(node, log);
    }
    pocket.nodes[0].0.term = 7;
    pocket.ring(0, Timer::Election);
    pocket.deliver(&[0, 1, 2, 3, 4, 5, 6]);
    assert!(pocket.leads(0) && pocket.term(0) == 8);
    // Followers (a), (b), (e) and (f) grant their votes. (c) has a longer log, and (d) a later last
    // term.
    let votes = pocket
        .delivered
        .iter()
        .filter_map(|(from, _, message)| match message {
            Message::Vote { granted: true, .. } => Some(*from),
            _ => None,
        });
    assert_eq!(votes.collect::<NodeSet>(), set(&[1, 2, 5, 6]));
    pocket.ring(0, Timer::Heartbeat);
    pocket.deliver(&[0, 1, 2, 3, 4, 5, 6]);
    let leader = &pocket.nodes[0];
    assert_eq!(pocket.terms(0), [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 8]);
    for (node, (durable, volatile)) in pocket.nodes.iter().enumerate() {
        assert_eq!(durable.log, leader.0.log, "follower {node}");
        assert_eq!(volatile.commit, 11, "follower {node}");
    }
}

/// §5.3: the client gets a response once a majority stores the entry, and not before.
#[test]
fn a_request_is_answered_when_a_majority_has_it() {
    let mut pocket = Pocket::new(Config::plain(5));
    pocket.elect(0, &ALL_5);
    pocket.ring(0, Timer::Heartbeat);
    pocket.deliver(&ALL_5);
    let id = pocket.ask(0, 1, write(7));
    pocket.deliver(&[0]);
    assert_eq!(pocket.answers, []);
    for _ in 0..2 {
        pocket.ring(0, Timer::Heartbeat);
    }
    pocket.deliver(&[0, 3]);
    assert_eq!(
        (pocket.answers.len(), pocket.commit(0)),
        (0, 1),
        "two replicas of five are not a quorum"
    );
    for _ in 0..2 {
        pocket.ring(0, Timer::Heartbeat);
    }
    pocket.deliver(&[0, 4]);
    let done = Response::Done { value: None };
    assert_eq!(pocket.answers, [(id, done)]);
    // A retry gets the cached response and does not append another entry.
    pocket.ask(0, 1, write(7));
    assert_eq!(pocket.answers.len(), 2);
    assert_eq!(pocket.nodes[0].0.log.end(), 2);
}

/// Figure 8 with three nodes: a majority stores an entry of term 1 during term 3.
#[test]
fn figure_8_an_old_entry_is_not_committed_by_its_copies() {
    for count_old_terms in [false, true] {
        let broken = Broken {
            count_old_terms,
            ..Broken::default()
        };
        let mut pocket = Pocket::new(Config {
            broken,
            ..Config::plain(3)
        });
        pocket.with_log(0, &[1]);
        pocket.with_log(1, &[2]);
        pocket.nodes[0].0.term = 2;
        pocket.elect(0, &[0, 2]);
        let old_entry_reached = pocket.terms(2).first() == Some(&1);
        // The leader's no-op of term 3 prevents node 1 from winning. With the rule disabled there
        // is no no-op, so node 1 can win and overwrite the committed entry.
        assert!(old_entry_reached);
        assert_eq!(
            pocket.terms(0),
            if count_old_terms { vec![1] } else { vec![1, 3] }
        );
        assert!(pocket.commit(0) > 0);
        pocket.nodes[1].0.term = 3;
        pocket.ring(1, Timer::Election);
        pocket.deliver(&[1, 2]);
        assert_eq!(
            pocket.leads(1),
            count_old_terms,
            "only the disabled rule lets a node without the committed entry win"
        );
    }
}

/// §5.4.2: replicas of an entry from an earlier term do not commit it.
#[test]
fn only_entries_of_the_own_term_are_committed_by_counting() {
    let mut pocket = Pocket::new(Config::plain(3));
    pocket.with_log(0, &[1]);
    pocket.with_log(2, &[1]);
    pocket.nodes[0].0.term = 2;
    pocket.ring(0, Timer::Election);
    // Deliver the vote, but drop the no-op of term 3.
    pocket.deliver_some(&[0, 2], no_copies);
    assert!(pocket.leads(0));
    let (term, round) = (3, 0);
    let message = |matched| Message::Appended {
        term,
        matched,
        round,
    };
    let from = NodeId(2);
    pocket.input(
        0,
        Input::Message {
            from,
            message: message(1),
        },
    );
    assert_eq!(pocket.commit(0), 0, "a majority stores only the old entry");
    pocket.input(
        0,
        Input::Message {
            from,
            message: message(2),
        },
    );
    assert_eq!(
        pocket.commit(0),
        2,
        "a majority stores the entry of the current term"
    );
}

/// §7: a follower that needs compacted entries receives a snapshot.
#[test]
fn a_snapshot_is_installed() {
    let mut pocket = Pocket::new(Config {
        compact: 4,
        ..Config::plain(3)
    });
    pocket.elect(0, &[0, 1]);
    for number in 1..=9 {
        pocket.ask(0, number, write(number));
        pocket.deliver(&[0, 1]);
    }
    let base = pocket.nodes[0].0.log.base().end;
    assert!(base >= 4 && pocket.nodes[2].0.log.end() == 0);
    pocket.ring(0, Timer::Heartbeat);
    pocket.deliver(&[0, 1, 2]);
    let installed = pocket.delivered.iter();
    let installed = installed.filter(|(_, _, m)| matches!(m, Message::Install { .. }));
    assert_eq!(installed.count(), 1);
    pocket.ring(0, Timer::Heartbeat);
    pocket.deliver(&[0, 1, 2]);
    assert_eq!(pocket.nodes[2].1.latest, pocket.nodes[0].1.latest);
    assert_eq!(pocket.nodes[2].0.log.end(), pocket.nodes[0].0.log.end());
    pocket.restart(2);
    assert_eq!(pocket.commit(2), pocket.nodes[2].0.log.base().end);
}

/// Figure 2, AppendEntries: a follower's commit index is limited to the prefix that the message
/// proves to match.
#[test]
fn nothing_is_committed_beyond_what_a_message_has_checked() {
    let mut pocket = Pocket::new(Config::plain(3));
    pocket.with_log(1, &[1, 1, 1]);
    let message = Message::Append {
        term: 2,
        prev: 1,
        prev_term: 1,
        entries: Vec::new(),
        commit: 3,
        round: 1,
    };
    let from = NodeId(0);
    pocket.input(1, Input::Message { from, message });
    assert_eq!(
        pocket.commit(1),
        1,
        "later entries may conflict with the leader's log"
    );
}
