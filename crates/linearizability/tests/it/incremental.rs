//! Tests that the incremental checker agrees with the batch checker.

use quorate_linearizability::incremental::{KeyState, Live};
use quorate_linearizability::{Action, CheckResult, History, Model, Operation, check};
use quorate_test_support::tier;

use crate::brute_force;
use crate::differential::{events, small};

/// Feeds a history to the incremental checker and compares it with the batch checker after each
/// response. Indeterminate operations are abandoned a few events after their call. Returns whether
/// the whole history is linearizable.
fn follow(history: &History, number: u64) -> bool {
    let all: Vec<usize> = (0..history.operations.len()).collect();
    let events = events(history, &all);
    let mut live = Live::new(history.model, 1_000_000);
    let mut tickets = vec![0; all.len()];
    let mut lost: Vec<(usize, usize)> = Vec::new();
    let action = |live: &mut Live, operation: &Operation| {
        use quorate_linearizability::Action::{Append, Cas, Read, Write};
        let mut value = |value| live.value(history.values.spelling(value));
        match operation.action {
            Read(saw) => Read(saw.map(value)),
            Write(written) => Write(value(written)),
            Append(tail) => Append(value(tail)),
            Cas { from, to, worked } => Cas {
                from: value(from),
                to: value(to),
                worked,
            },
        }
    };
    for (at, (_, is_return, index)) in events.into_iter().enumerate() {
        let operation = &history.operations[index];
        let action = action(&mut live, operation);
        if is_return {
            live.answer(tickets[index], action);
            let (_, verdict) = check(live.history().clone(), 1_000_000);
            let keys = history.operations.iter().map(|operation| operation.key);
            let violated = keys
                .clone()
                .any(|key| *live.standing(key) != KeyState::Fine);
            let expected = !matches!(verdict, CheckResult::Linearizable { .. });
            assert_eq!(
                violated,
                expected,
                "{number}, event {at}:\n{}",
                brute_force::show(history)
            );
            if let (CheckResult::Broken(broken), KeyState::Broken { blocked, clash }) =
                (verdict, live.standing(operation.key))
            {
                // Later calls can change the explanation, so only compare it when the violation is
                // first reported. Skip histories with compare-and-set, whose explanations can
                // depend on the results of open operations.
                let cas = |op: &Operation| matches!(op.action, Action::Cas { .. });
                let known = history.operations.iter().any(cas);
                if *blocked == tickets[index] && broken.key == operation.key && !known {
                    assert_eq!((*blocked, clash), (broken.blocked, &broken.clash));
                }
            }
        } else {
            tickets[index] = live.call(operation.client, operation.key, action);
            if operation.returned.is_none() {
                lost.push((at + number as usize % 4, tickets[index]));
            }
        }
        lost.retain(|&(due, ticket)| {
            if due <= at {
                live.give_up(ticket);
            }
            due > at
        });
    }
    let mut keys = history.operations.iter().map(|operation| operation.key);
    keys.all(|key| *live.standing(key) == KeyState::Fine)
}

#[test]
fn live_and_afterwards_agree() {
    let (mut yes, mut no) = (0, 0);
    let seeds = tier::seeds(2_000, 6_000);
    let minimum = seeds.len() / 6;
    for number in seeds {
        match follow(&small(number), number) {
            true => yes += 1,
            false => no += 1,
        }
    }
    println!("linearizable {yes}, not {no}");
    assert!(
        yes > minimum && no > minimum,
        "too few histories of one verdict: linearizable {yes}, not {no}"
    );
}

#[test]
fn a_long_run_costs_no_more_than_its_busy_stretches() {
    use quorate_linearizability::Action::{Read, Write};
    let mut live = Live::new(Model::Register, 100_000);
    let lost = live.value("-1");
    let ticket = live.call(9, 0, Write(lost));
    live.give_up(ticket);
    for round in 0..500 {
        let values = [2 * round, 2 * round + 1].map(|n| live.value(&n.to_string()));
        let tickets = values.map(|value| live.call(0, 0, Write(value)));
        for (ticket, value) in tickets.into_iter().zip(values) {
            live.answer(ticket, Write(value));
        }
        assert!(live.stretch(0) <= 1, "only the abandoned write remains");
        let read = live.call(1, 0, Read(None));
        let saw = if round == 499 {
            lost
        } else {
            values[round % 2]
        };
        assert_eq!(
            *live.answer(read, Read(Some(saw))),
            KeyState::Fine,
            "{round}"
        );
    }
    let (read, first) = (live.call(1, 0, Read(None)), live.value("0"));
    let standing = live.answer(read, Read(Some(first)));
    assert!(matches!(standing, KeyState::Broken { .. }));
}
