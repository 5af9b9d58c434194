//! Single-step tests of Multi-Paxos.

use std::assert_matches;

use super::*;

fn entry(ballot: Ballot, log_command: LogCommand) -> Entry<Ballot> {
    Entry {
        ballot,
        log_command,
        decided: false,
    }
}

fn promise(ballot: Ballot, entries: Vec<(u32, Entry<Ballot>)>) -> multi::Message {
    multi::Message::Promise {
        ballot,
        snapshot: None,
        entries,
    }
}

/// Phase 1 covers the whole log: the highest ballot wins in each slot, and gaps become no-ops.
#[test]
fn new_leader_reproposes_accepted_values_and_fills_gaps() {
    let mut node = TestNode::new(0, MultiPaxos { settings: config() });
    let own_ballot = ballot(1, 1);
    let prepare = multi::Message::Prepare {
        ballot: own_ballot,
        from_slot: 0,
    };
    assert!(
        node.has_sent(&prepare),
        "the first node starts phase 1 immediately"
    );
    // After seeing another proposer's ballot, the node retries with a higher one.
    let rival = ballot(4, 3);
    node.receive(
        2,
        multi::Message::Prepare {
            ballot: rival,
            from_slot: 0,
        },
    );
    node.step(Input::Timeout(multi::Timer::Election));
    let own_ballot = ballot(5, 1);
    let (low, high) = (ballot(2, 2), ballot(4, 3));
    node.receive(
        1,
        promise(
            own_ballot,
            vec![
                (0, entry(low, other_write(10))),
                (3, entry(low, other_write(13))),
            ],
        ),
    );
    node.receive(
        2,
        promise(
            own_ballot,
            vec![
                (0, entry(high, other_write(20))),
                (1, entry(low, other_write(21))),
            ],
        ),
    );
    let accept = |slot, log_command| multi::Message::Accept {
        ballot: own_ballot,
        slot,
        log_command,
    };
    assert!(
        node.has_sent(&accept(0, other_write(20))),
        "the value with the higher ballot wins"
    );
    assert!(node.has_sent(&accept(1, other_write(21))));
    assert!(
        node.has_sent(&accept(2, LogCommand::NOOP)),
        "the gap is filled with a no-op"
    );
    assert!(node.has_sent(&accept(3, other_write(13))));
    // A new request takes the next slot and needs only phase 2.
    node.submit(0, 1, write(1));
    let own_write = LogCommand {
        request: Some(request_id(0, 1)),
        command: write(1),
    };
    assert!(node.has_sent(&accept(4, own_write)));
    let accepted = |slot| multi::Message::Accepted {
        ballot: own_ballot,
        slot,
    };
    node.receive(1, accepted(4)).receive(2, accepted(4));
    assert_eq!(node.decided_slots(), [4]);
    assert!(
        node.responses().is_empty(),
        "earlier slots are still undecided"
    );
    for slot in 0..4 {
        node.receive(1, accepted(slot)).receive(2, accepted(slot));
    }
    let done = Response::Done { value: None };
    assert_eq!(node.responses().last(), Some(&(request_id(0, 1), done)));
    // A retry gets the cached response and does not take another slot.
    node.submit(0, 1, write(1));
    assert_eq!(node.responses(), [(request_id(0, 1), done)]);
    assert_eq!(node.durable.log.end(), 5);
}

#[test]
fn rejected_leader_steps_down() {
    let mut node = TestNode::new(0, MultiPaxos { settings: config() });
    let own_ballot = ballot(1, 1);
    node.receive(1, promise(own_ballot, Vec::new()))
        .receive(2, promise(own_ballot, Vec::new()));
    assert_matches!(node.volatile, multi::Volatile::Leader { .. });
    let stale_rejection = multi::Message::Rejected {
        ballot: ballot(0, 1),
        promised: ballot(1, 3),
    };
    node.receive(3, stale_rejection);
    assert_matches!(
        node.volatile,
        multi::Volatile::Leader { .. },
        "a rejection of an earlier ballot is ignored"
    );
    let promised = ballot(2, 3);
    node.receive(
        3,
        multi::Message::Rejected {
            ballot: own_ballot,
            promised,
        },
    );
    assert_eq!(node.volatile, multi::Volatile::Follower { leader: None });
    node.submit(0, 1, write(1));
    assert_eq!(node.responses(), [(request_id(0, 1), Response::Busy)]);
    node.receive(
        2,
        multi::Message::Heartbeat {
            ballot: promised,
            applied_end: 0,
        },
    );
    node.submit(0, 1, write(1));
    let redirect = Response::Redirect(NodeId(2));
    assert_eq!(node.responses(), [(request_id(0, 1), redirect)]);
}

#[test]
fn candidate_ignores_rejections_of_earlier_ballot() {
    let mut node = TestNode::new(0, MultiPaxos { settings: config() });
    let (first, second) = (ballot(1, 1), ballot(2, 1));
    node.step(Input::Timeout(multi::Timer::Election));
    for from in [2, 3, 4] {
        let promised = ballot(1, 3);
        let ballot = first;
        node.receive(from, multi::Message::Rejected { ballot, promised });
    }
    node.receive(1, promise(second, Vec::new()))
        .receive(2, promise(second, Vec::new()));
    assert_matches!(node.volatile, multi::Volatile::Leader { .. });
}

#[test]
fn answering_a_lower_prepare_keeps_the_higher_promise() {
    let prepare = |ballot| multi::Message::Prepare {
        ballot,
        from_slot: 0,
    };
    let (low, high) = (ballot(1, 2), ballot(2, 3));
    let mut node = TestNode::new(4, MultiPaxos { settings: config() });
    node.receive(2, prepare(high));
    node.receive_despite(PREPARE_NOT_OUTDATED, 1, prepare(low));
    assert_eq!(node.reply(), &promise(low, Vec::new()));
    assert_eq!(node.durable.promised, high);
}
