//! When each read mode may answer. Section numbers refer to Ongaro's dissertation.

use super::*;

/// §6.4.
#[test]
fn reads_wait_for_what_they_rest_on() {
    // Each row is a read mode and whether it answers on a follower, on a leader that a majority has
    // recently acknowledged, and after a new round trip to a majority.
    let table = [
        (Reads::Log, false, false, true),
        (Reads::Index, false, false, true),
        (Reads::Lease, false, true, true),
        (Reads::Stale, true, true, true),
    ];
    for (reads, alone, confirmed, asking) in table {
        let mut pocket = Pocket::new(Config {
            reads,
            ..Config::plain(3)
        });
        pocket.ask(0, 1, READ);
        let done = |pocket: &Pocket| {
            let last = pocket.answers.last();
            last.is_some_and(|(_, response)| matches!(response, Response::Done { .. }))
        };
        assert_eq!(done(&pocket), alone, "{reads:?}, on a follower");
        pocket.answers.clear();
        pocket.elect(0, &[0, 1, 2]);
        pocket.ring(0, Timer::Heartbeat);
        pocket.deliver(&[0, 1, 2]);
        pocket.clock = Micros::from_millis(200);
        pocket.ask(0, 2, READ);
        assert_eq!(done(&pocket), confirmed, "{reads:?}, during the lease");
        pocket.deliver(&[0, 1]);
        assert_eq!(done(&pocket), asking, "{reads:?}, with a majority");
        pocket.answers.clear();
        pocket.clock = Micros::from_millis(600);
        pocket.ask(0, 3, READ);
        assert_eq!(
            done(&pocket),
            reads == Reads::Stale,
            "{reads:?}, after the lease"
        );
    }
}

/// Drains the recorded responses and returns whether any of them was successful.
fn was_answered(pocket: &mut Pocket) -> bool {
    let answers = std::mem::take(&mut pocket.answers);
    let mut answers = answers.iter();
    answers.any(|(_, response)| matches!(response, Response::Done { .. }))
}

/// §6.4: even with its leadership confirmed, a leader does not know the commit index until it
/// commits an entry in its own term.
#[test]
fn no_read_is_answered_before_an_entry_of_the_term_is_committed() {
    for reads in [Reads::Index, Reads::Lease] {
        let mut pocket = Pocket::new(Config {
            reads,
            ..Config::plain(3)
        });
        pocket.with_log(0, &[1, 1]);
        pocket.ring(0, Timer::Election);
        pocket.deliver_some(&[0, 1, 2], no_copies);
        assert!(pocket.leads(0));
        pocket.ask(0, 1, READ);
        let Role::Leader(leader) = &pocket.nodes[0].1.role else {
            unreachable!("node 0 is the leader")
        };
        let (round, term) = (leader.round, pocket.term(0));
        pocket.mail.clear();
        for from in [NodeId(1), NodeId(2)] {
            let message = Message::Rejected {
                term,
                prev: 2,
                hint: 0,
                round,
            };
            pocket.input(0, Input::Message { from, message });
        }
        assert!(
            !was_answered(&mut pocket),
            "{reads:?}: nothing is committed"
        );
        pocket.ask(0, 2, READ);
        assert!(
            !was_answered(&mut pocket),
            "{reads:?}: still nothing is committed"
        );
        pocket.deliver(&[0, 1, 2]);
        assert!(
            was_answered(&mut pocket),
            "{reads:?}: the no-op is committed"
        );
    }
}

/// §6.4.1 and §3.10: the target of a transfer may take over at any time, so the leader stops using
/// leases even if the transfer is aborted.
#[test]
fn a_lease_ends_when_the_lead_is_handed_over() {
    let mut pocket = Pocket::new(Config {
        reads: Reads::Lease,
        ..Config::plain(3)
    });
    pocket.elect(0, &[0, 1, 2]);
    pocket.ring(0, Timer::Heartbeat);
    pocket.deliver(&[0, 1, 2]);
    pocket.ask(0, 1, READ);
    assert!(was_answered(&mut pocket), "the leader holds a lease");
    pocket.input(0, Input::Order(Order::HandOver(NodeId(1))));
    pocket.ask(0, 2, READ);
    assert!(
        !was_answered(&mut pocket),
        "node 1 may already be the leader"
    );
    // `TimeoutNow` is dropped and the transfer is aborted, but the leader cannot tell that the
    // message will never arrive.
    let no_hand_over = |message: &Message| !matches!(message, Message::TimeoutNow { .. });
    pocket.deliver_some(&[0, 1, 2], no_hand_over);
    pocket.ring(0, Timer::HandOver);
    pocket.ring(0, Timer::Heartbeat);
    pocket.deliver_some(&[0, 1, 2], no_hand_over);
    was_answered(&mut pocket);
    pocket.ask(0, 3, READ);
    assert!(!was_answered(&mut pocket), "the lease stays revoked");
    pocket.deliver_some(&[0, 1, 2], no_hand_over);
    assert!(was_answered(&mut pocket), "a quorum has confirmed the read");
}
