//! Single-step tests of Multi-Paxos.

use super::*;

fn entry(ballot: Ballot, decree: Decree) -> Entry<Ballot> {
    Entry {
        ballot,
        decree,
        decided: false,
    }
}

fn told(ballot: Ballot, entries: Vec<(u32, Entry<Ballot>)>) -> multi::Message {
    multi::Message::Promise {
        ballot,
        snapshot: None,
        entries,
    }
}

/// Phase 1 covers the whole log: the highest ballot wins in each slot, and gaps become no-ops.
#[test]
fn a_new_leader_finishes_what_was_begun() {
    let mut node = Node::new(0, MultiPaxos(config()));
    let mine = ballot(1, 1);
    let ask = multi::Message::Prepare {
        ballot: mine,
        from: 0,
    };
    assert!(node.says(&ask), "the first node starts phase 1 immediately");
    // After seeing another proposer's ballot, the node retries with a higher one.
    let earlier = ballot(4, 3);
    node.hear(
        2,
        multi::Message::Prepare {
            ballot: earlier,
            from: 0,
        },
    );
    node.input(Input::Timeout(multi::Timer::Silence));
    let mine = ballot(5, 1);
    let (low, high) = (ballot(2, 2), ballot(4, 3));
    node.hear(
        1,
        told(
            mine,
            vec![(0, entry(low, decree(10))), (3, entry(low, decree(13)))],
        ),
    );
    node.hear(
        2,
        told(
            mine,
            vec![(0, entry(high, decree(20))), (1, entry(low, decree(21)))],
        ),
    );
    let propose = |slot, decree| multi::Message::Accept {
        ballot: mine,
        slot,
        decree,
    };
    assert!(
        node.says(&propose(0, decree(20))),
        "the value with the higher ballot wins"
    );
    assert!(node.says(&propose(1, decree(21))));
    assert!(
        node.says(&propose(2, Decree::GAP)),
        "the gap is filled with a no-op"
    );
    assert!(node.says(&propose(3, decree(13))));
    // A new request takes the next slot and needs only phase 2.
    node.ask(0, 1, write(1));
    let own = Decree {
        request: Some(id(0, 1)),
        command: write(1),
    };
    assert!(node.says(&propose(4, own)));
    let took = |slot| multi::Message::Accepted { ballot: mine, slot };
    node.hear(1, took(4)).hear(2, took(4));
    assert_eq!(node.decided(), [4]);
    assert!(
        node.answers().is_empty(),
        "earlier slots are still undecided"
    );
    for slot in 0..4 {
        node.hear(1, took(slot)).hear(2, took(slot));
    }
    let done = Response::Done { value: None };
    assert_eq!(node.answers().last(), Some(&(id(0, 1), done)));
    // A retry gets the cached response and does not take another slot.
    node.ask(0, 1, write(1));
    assert_eq!(node.answers(), [(id(0, 1), done)]);
    assert_eq!(node.durable.log.end(), 5);
}

#[test]
fn a_leader_that_is_rejected_steps_down() {
    let mut node = Node::new(0, MultiPaxos(config()));
    let mine = ballot(1, 1);
    node.hear(1, told(mine, Vec::new()))
        .hear(2, told(mine, Vec::new()));
    assert!(matches!(node.volatile, multi::Volatile::Leader { .. }));
    let late = multi::Message::Rejected {
        ballot: ballot(0, 1),
        promised: ballot(1, 3),
    };
    node.hear(3, late);
    assert!(
        matches!(node.volatile, multi::Volatile::Leader { .. }),
        "a rejection of an earlier ballot is ignored"
    );
    let promised = ballot(2, 3);
    node.hear(
        3,
        multi::Message::Rejected {
            ballot: mine,
            promised,
        },
    );
    assert_eq!(node.volatile, multi::Volatile::Follower { leader: None });
    node.ask(0, 1, write(1));
    assert_eq!(node.answers(), [(id(0, 1), Response::Busy)]);
    node.hear(
        2,
        multi::Message::Heartbeat {
            ballot: promised,
            applied: 0,
        },
    );
    node.ask(0, 1, write(1));
    let there = Response::Redirect(NodeId(2));
    assert_eq!(node.answers(), [(id(0, 1), there)]);
}

#[test]
fn a_rejection_of_an_earlier_ballot_says_nothing_of_the_next() {
    let mut node = Node::new(0, MultiPaxos(config()));
    let (first, second) = (ballot(1, 1), ballot(2, 1));
    node.input(Input::Timeout(multi::Timer::Silence));
    for from in [2, 3, 4] {
        let promised = ballot(1, 3);
        let ballot = first;
        node.hear(from, multi::Message::Rejected { ballot, promised });
    }
    node.hear(1, told(second, Vec::new()))
        .hear(2, told(second, Vec::new()));
    assert!(matches!(node.volatile, multi::Volatile::Leader { .. }));
}
