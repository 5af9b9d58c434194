//! Single-step tests of single-decree Paxos.

use super::*;

const NO_SLOTS: [u32; 0] = [];

fn prepare(ballot: Ballot) -> single::Message {
    single::Message::Prepare { key: X, ballot }
}

fn promise(ballot: Ballot, accepted: Option<(Ballot, LogCommand)>) -> single::Message {
    single::Message::Promise {
        key: X,
        ballot,
        accepted,
    }
}

fn accept(ballot: Ballot, log_command: LogCommand) -> single::Message {
    single::Message::Accept {
        key: X,
        ballot,
        log_command,
    }
}

fn accepted(ballot: Ballot) -> single::Message {
    single::Message::Accepted { key: X, ballot }
}

fn rejected(ballot: Ballot, promised: Ballot) -> single::Message {
    single::Message::Rejected {
        key: X,
        ballot,
        promised,
    }
}

fn single_node(me: u8) -> TestNode<SinglePaxos> {
    TestNode::new(me, SinglePaxos::new(config()))
}

/// "Paxos Made Simple", P1a and phases 1b and 2b. The acceptor has promised ballot 3.2 and accepted
/// a value in ballot 2.1.
#[test]
fn acceptor_rejects_ballots_below_its_promise() {
    let old = ballot(2, 1);
    let promised = ballot(3, 2);
    let acceptor = || {
        let mut node = single_node(4);
        node.receive(0, accept(old, other_write(4)));
        node.receive(1, prepare(promised));
        node
    };
    let reported = Some((old, other_write(4)));
    assert_eq!(
        *acceptor().reply(),
        promise(promised, reported),
        "the promise reports the accepted value"
    );
    // Each row is a requested ballot, and the new promise unless the ballot is rejected.
    let table = [
        (ballot(3, 1), None),
        (ballot(2, 9), None),
        (promised, Some(promised)),
        (ballot(3, 3), Some(ballot(3, 3))),
        (ballot(4, 1), Some(ballot(4, 1))),
    ];
    for (requested, expected_state) in table {
        let mut node = acceptor();
        node.receive(0, prepare(requested));
        let expected = match expected_state {
            Some(_) => promise(requested, reported),
            None => rejected(requested, promised),
        };
        assert_eq!(*node.reply(), expected, "prepare {requested:?}");
        assert_eq!(
            node.durable.instances[0].promised,
            expected_state.unwrap_or(promised)
        );

        let mut node = acceptor();
        node.receive(0, accept(requested, other_write(7)));
        let expected = match expected_state {
            Some(_) => accepted(requested),
            None => rejected(requested, promised),
        };
        assert_eq!(*node.reply(), expected, "accept {requested:?}");
        let instance = node.durable.instances[0];
        let expected_state = expected_state.map_or((promised, reported), |ballot| {
            (ballot, Some((ballot, other_write(7))))
        });
        assert_eq!(
            (instance.promised, instance.accepted),
            expected_state,
            "accept {requested:?}"
        );
    }
}

/// Phase 2a, condition B3 in "The Part-Time Parliament": the proposer picks the reported value with
/// the highest ballot, or its own value if none is reported.
#[test]
fn proposer_picks_value_with_highest_ballot() {
    let accepted_in =
        |round, node_number, value| Some((ballot(round, node_number), other_write(value)));
    let own_write = LogCommand {
        request: Some(request_id(0, 1)),
        command: write(1),
    };
    let table = [
        ([None, None], own_write),
        ([accepted_in(1, 2, 5), None], other_write(5)),
        ([accepted_in(1, 2, 5), accepted_in(1, 3, 6)], other_write(6)),
        ([accepted_in(2, 1, 5), accepted_in(1, 3, 6)], other_write(5)),
        ([None, accepted_in(1, 5, 8)], other_write(8)),
    ];
    for (reported, expected) in table {
        let mut node = single_node(0);
        // A rival's ballot makes the proposer start above all ballots in the table.
        node.receive(1, prepare(ballot(2, 2)));
        node.submit(0, 1, write(1));
        let own_ballot = ballot(3, 1);
        assert!(
            node.has_sent(&prepare(own_ballot)),
            "the ballot exceeds all ballots seen"
        );
        node.receive(1, promise(own_ballot, reported[0]));
        assert!(
            !node.has_sent(&accept(own_ballot, expected)),
            "two promises of five are not a quorum"
        );
        node.receive(1, promise(own_ballot, reported[0]));
        assert!(
            !node.has_sent(&accept(own_ballot, expected)),
            "a duplicate promise does not count"
        );
        node.receive(2, promise(own_ballot, reported[1]));
        assert!(node.has_sent(&accept(own_ballot, expected)), "{reported:?}");

        // With the rule disabled, the proposer ignores the reported values.
        let mut faulty = single_node(0);
        faulty.protocol.settings.defects.ignore_accepted = true;
        faulty.submit(0, 1, write(1));
        let own_ballot = ballot(1, 1);
        faulty.receive(1, promise(own_ballot, reported[0]));
        faulty.receive(2, promise(own_ballot, reported[1]));
        assert!(faulty.has_sent(&accept(own_ballot, own_write)));
    }
}

#[test]
fn value_is_chosen_when_quorum_accepts_in_one_ballot() {
    let mut node = single_node(0);
    node.submit(0, 1, write(1));
    let own_ballot = ballot(1, 1);
    node.receive(1, promise(own_ballot, None))
        .receive(2, promise(own_ballot, None));
    node.receive(3, accepted(ballot(1, 2)));
    node.receive(3, accepted(own_ballot))
        .receive(3, accepted(own_ballot));
    assert_eq!(
        node.decided_slots(),
        NO_SLOTS,
        "two acceptances of five are not a quorum"
    );
    node.receive(1, accepted(own_ballot));
    assert_eq!(node.decided_slots(), [0]);
    let done = Response::Done { value: None };
    assert_eq!(node.responses(), [(request_id(0, 1), done)]);
    // From now on, writes fail, and both reads and rival proposers receive the chosen value.
    node.submit(1, 1, write(2));
    assert_eq!(node.responses(), [(request_id(1, 1), Response::Failed)]);
    node.submit(1, 2, Command::Read { key: X });
    let chosen = Response::Done { value: Some(1) };
    assert_eq!(node.responses(), [(request_id(1, 2), chosen)]);
    node.receive(4, prepare(ballot(9, 5)));
    let log_command = LogCommand {
        request: Some(request_id(0, 1)),
        command: write(1),
    };
    assert_eq!(
        *node.reply(),
        single::Message::Chosen {
            key: X,
            log_command
        }
    );
}

/// A proposer's value can change between ballots, so acceptances in one ballot do not count toward
/// the next.
#[test]
fn acceptances_of_an_earlier_ballot_do_not_count() {
    let mut node = single_node(0);
    node.submit(0, 1, write(1));
    let first = ballot(1, 1);
    let rival = ballot(1, 5);
    let second = ballot(2, 1);
    node.receive(1, promise(first, None))
        .receive(2, promise(first, None));
    for from in [2, 3, 4] {
        node.receive(from, rejected(first, rival));
    }
    node.step(Input::Timeout(single::Timer(X)));
    assert!(node.has_sent(&prepare(second)));
    node.receive(3, promise(second, Some((rival, other_write(5)))))
        .receive(4, promise(second, None));
    assert!(node.has_sent(&accept(second, other_write(5))));
    node.receive(1, accepted(first)).receive(2, accepted(first));
    assert_eq!(
        node.decided_slots(),
        NO_SLOTS,
        "these acceptances are for a different value"
    );
    node.receive(3, accepted(second));
    assert_eq!(node.decided_slots(), NO_SLOTS);
    node.receive(4, accepted(second));
    assert_eq!(node.decided_slots(), [0]);
}

/// A quorum of empty promises proves that nothing was chosen when the ballot began. It proves
/// nothing to a read that arrived later.
#[test]
fn read_of_unset_key_needs_ballot_started_after_it() {
    let mut node = single_node(0);
    let read = Command::Read { key: X };
    let own_ballot = ballot(1, 1);
    node.submit(0, 1, read)
        .receive(1, promise(own_ballot, None));
    node.submit(1, 1, read)
        .receive(2, promise(own_ballot, None));
    let unset = Response::Done { value: None };
    assert_eq!(
        node.responses(),
        [(request_id(0, 1), unset)],
        "only the first read is answered"
    );
    let next = ballot(2, 1);
    assert!(
        node.has_sent(&prepare(next)),
        "the second read starts a new ballot"
    );
    node.receive(1, promise(next, None))
        .receive(2, promise(next, None));
    assert_eq!(node.responses(), [(request_id(1, 1), unset)]);
    assert!(node.volatile.proposals.is_empty());

    // An accepted value may have been chosen, so a read completes phase 2 for it.
    node.submit(0, 2, read);
    let last = ballot(3, 1);
    node.receive(3, promise(last, Some((ballot(1, 4), other_write(6)))));
    node.receive(4, promise(last, None));
    assert!(node.responses().is_empty() && node.has_sent(&accept(last, other_write(6))));
    node.receive(3, accepted(last)).receive(4, accepted(last));
    let chosen = Response::Done { value: Some(6) };
    assert_eq!(node.responses(), [(request_id(0, 2), chosen)]);
}

#[test]
fn proposer_retries_only_when_quorum_is_impossible() {
    for back_off in [true, false] {
        let mut node = single_node(0);
        node.protocol.settings.back_off = back_off;
        node.submit(0, 1, write(1));
        let own_ballot = ballot(1, 1);
        let higher = ballot(1, 3);
        node.receive(2, rejected(own_ballot, higher))
            .receive(3, rejected(own_ballot, higher));
        assert!(
            node.outputs.is_empty(),
            "the remaining three nodes can form a quorum"
        );
        node.receive(4, rejected(own_ballot, higher));
        let next = prepare(ballot(2, 1));
        assert_eq!(node.has_sent(&next), !back_off);
        if back_off {
            node.step(Input::Timeout(single::Timer(X)));
            assert!(
                node.has_sent(&next),
                "the proposer retries after the backoff"
            );
        }
    }
}

#[test]
fn promise_survives_restart_unless_rule_is_disabled() {
    for forget_promise in [false, true] {
        let mut node = single_node(1);
        node.protocol.settings.defects.forget_promise = forget_promise;
        node.receive(4, prepare(ballot(3, 5)));
        node.restart()
            .receive(0, accept(ballot(2, 1), other_write(2)));
        let expected = if forget_promise {
            accepted(ballot(2, 1))
        } else {
            rejected(ballot(2, 1), ballot(3, 5))
        };
        assert_eq!(*node.reply(), expected);
        assert_eq!(
            node.durable.instances[0].max_round, 3,
            "the highest seen round survives a restart"
        );
    }
}

#[test]
fn answering_a_lower_prepare_keeps_the_higher_promise() {
    let (low, high) = (ballot(1, 2), ballot(2, 3));
    let mut node = single_node(0);
    node.receive(2, prepare(high));
    node.receive_despite(PREPARE_NOT_OUTDATED, 1, prepare(low));
    assert_eq!(node.reply(), &promise(low, None));
    node.receive(1, accept(low, other_write(4)));
    assert_eq!(node.reply(), &rejected(low, high));
}
