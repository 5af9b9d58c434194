//! Tests that the incremental checker agrees with the batch checker.

use std::assert_matches;

use quorate_linearizability::incremental::{IncrementalChecker, KeyStatus};
use quorate_linearizability::{Action, CheckResult, History, Model, Operation, Value, check};
use quorate_test_support::tier;

use crate::brute_force;
use crate::differential::{MODELS, events, small_history};
use crate::random::{HistoryParams, simulated_history};

const MAX_STEPS: u64 = 1_000_000;

/// Feeds a history to the incremental checker and compares it with the batch checker after each
/// response. Indeterminate operations are abandoned a few events after their call. Returns whether
/// the whole history is linearizable.
fn check_incrementally(history: &History, seed: u64) -> bool {
    let indices: Vec<usize> = (0..history.operations.len()).collect();
    let events = events(history, &indices);
    let mut checker = IncrementalChecker::new(history.model, MAX_STEPS);
    let mut op_ids = vec![0; indices.len()];
    // Pairs of an event index and the operation to abandon at that event.
    let mut to_abandon: Vec<(usize, usize)> = Vec::new();
    let intern_action = |checker: &mut IncrementalChecker, operation: &Operation| {
        use quorate_linearizability::Action::{Append, Cas, Read, Write};
        let mut value = |value| checker.intern(history.values.text(value));
        match operation.action {
            Read(observed) => Read(observed.map(value)),
            Write(written) => Write(value(written)),
            Append(suffix) => Append(value(suffix)),
            Cas {
                from,
                to,
                succeeded,
            } => Cas {
                from: value(from),
                to: value(to),
                succeeded,
            },
        }
    };
    for (event_index, (_, is_return, index)) in events.into_iter().enumerate() {
        if seed.is_multiple_of(5) {
            // This keeps every operation id, but renumbers the values.
            let all: Vec<usize> = (0..checker.history().operations.len()).collect();
            checker.retain(&all);
        }
        let operation = &history.operations[index];
        let action = intern_action(&mut checker, operation);
        if is_return {
            let status = checker.record_response(op_ids[index], action);
            assert_ne!(*status, KeyStatus::Undecided, "{seed}");
            let (_, verdict) = check(checker.history().clone(), MAX_STEPS);
            let keys = history.operations.iter().map(|operation| operation.key);
            let violated = keys
                .clone()
                .any(|key| *checker.status(key) != KeyStatus::Linearizable);
            let expected = !matches!(verdict, CheckResult::Linearizable { .. });
            assert_eq!(
                violated,
                expected,
                "{seed}, event {event_index}:\n{}",
                brute_force::format_history(history)
            );
            if let (
                CheckResult::NotLinearizable(violation),
                KeyStatus::NotLinearizable {
                    failed_op,
                    conflict,
                },
            ) = (verdict, checker.status(operation.key))
            {
                // Later calls can change the explanation, so only compare it when the violation is
                // first reported. Skip histories with compare-and-set, whose explanations can
                // depend on the results of open operations.
                let is_cas = |op: &Operation| matches!(op.action, Action::Cas { .. });
                let has_cas = history.operations.iter().any(is_cas);
                if *failed_op == op_ids[index] && violation.key == operation.key && !has_cas {
                    assert_eq!(
                        (*failed_op, conflict),
                        (violation.failed_op, &violation.conflict)
                    );
                }
            }
        } else {
            op_ids[index] = checker.record_call(operation.client, operation.key, action);
            if operation.returned.is_none() {
                to_abandon.push((event_index + seed as usize % 4, op_ids[index]));
            }
        }
        for (_, op_id) in to_abandon.extract_if(.., |(due, _)| *due <= event_index) {
            assert_ne!(*checker.abandon(op_id), KeyStatus::Undecided, "{seed}");
        }
    }
    let mut keys = history.operations.iter().map(|operation| operation.key);
    keys.all(|key| *checker.status(key) == KeyStatus::Linearizable)
}

#[test]
fn incremental_and_batch_checkers_agree() {
    let (mut accepted, mut rejected) = (0, 0);
    let seeds = tier::seeds(2_000, 6_000);
    let min_per_verdict = seeds.len() / 6;
    for seed in seeds {
        if check_incrementally(&small_history(seed), seed) {
            accepted += 1;
        } else {
            rejected += 1;
        }
    }
    println!("linearizable {accepted}, not {rejected}");
    assert!(
        accepted > min_per_verdict && rejected > min_per_verdict,
        "too few histories of one verdict: linearizable {accepted}, not {rejected}"
    );
}

/// Few clients make many cuts, across which abandoned updates are set aside and taken up again.
/// Each mutation can make a response depend on an update that was abandoned long before.
#[test]
fn abandoned_updates_across_cuts_match_brute_force() {
    let mut accepted = 0;
    let seeds = tier::seeds(3_000, 60_000);
    let count = seeds.len();
    for seed in seeds {
        let params = HistoryParams {
            model: MODELS[seed as usize % 3],
            clients: 1 + (seed / 3 % 3) as u32,
            operations: 14,
            keys: 1,
            values: [0, 3, 6][seed as usize / 9 % 3],
            indeterminate_percent: 40,
            unknown_result_percent: 10,
            mutations: (seed / 27 % 7) as u32,
            read_percent: 40,
            string_cas: true,
            max_delay: 2,
        };
        let history = simulated_history(params, seed);
        let expected = brute_force::is_linearizable(&history);
        let listing = brute_force::format_history(&history);
        let actual = check_incrementally(&history, seed);
        assert_eq!(actual, expected, "{seed}:\n{listing}");
        accepted += usize::from(expected);
    }
    assert!(
        (count / 10..count * 9 / 10).contains(&accepted),
        "too few histories of one verdict: {accepted} of {count} are linearizable"
    );
}

fn complete(checker: &mut IncrementalChecker, action: Action) -> KeyStatus {
    let op_id = checker.record_call(0, 0, action);
    checker.record_response(op_id, action).clone()
}

fn abandon(checker: &mut IncrementalChecker, action: Action) {
    let op_id = checker.record_call(0, 0, action);
    checker.abandon(op_id);
}

fn swap(from: Value, to: Value, succeeded: Option<bool>) -> Action {
    Action::Cas {
        from,
        to,
        succeeded,
    }
}

#[test]
fn abandoned_writes_join_a_check_only_when_they_are_read() {
    // A read stays open in the second round, so that the key has no cut.
    for has_cuts in [true, false] {
        let mut checker = IncrementalChecker::new(Model::Register, 2_000);
        if !has_cuts {
            checker.record_call(1, 0, Action::Read(None));
        }
        let max_window_len = if has_cuts { 0 } else { 100 };
        for round in 0..2_000 {
            let unknown = checker.intern(&format!("-{round}"));
            abandon(&mut checker, Action::Write(unknown));
            let written = checker.intern(&round.to_string());
            complete(&mut checker, Action::Write(written));
            assert!(checker.window_len(0) <= max_window_len, "{round}");
        }
        let [first, second] = ["-1", "-2"].map(|text| Action::Read(Some(checker.intern(text))));
        assert_eq!(complete(&mut checker, first), KeyStatus::Linearizable);
        assert_eq!(complete(&mut checker, second), KeyStatus::Linearizable);
        // These reads push the first one out of the recent operations.
        for _ in 0..200 {
            complete(&mut checker, second);
        }
        let status = complete(&mut checker, first);
        assert_matches!(
            status,
            KeyStatus::NotLinearizable { .. },
            "a write takes effect only once: {status:?}"
        );
    }
}

#[test]
fn read_can_depend_on_a_chain_of_abandoned_updates() {
    let mut checker = IncrementalChecker::new(Model::Cas, MAX_STEPS);
    let [one, two, three, four] = ["1", "2", "3", "4"].map(|text| checker.intern(text));
    abandon(&mut checker, swap(two, three, None));
    abandon(&mut checker, swap(one, two, None));
    abandon(&mut checker, Action::Write(one));
    complete(&mut checker, Action::Write(four));
    let status = complete(&mut checker, Action::Read(Some(three)));
    assert_eq!(status, KeyStatus::Linearizable);
}

#[test]
fn each_abandoned_write_explains_one_failed_swap() {
    let mut checker = IncrementalChecker::new(Model::Cas, MAX_STEPS);
    let [one, two, three] = ["1", "2", "3"].map(|text| checker.intern(text));
    abandon(&mut checker, Action::Write(two));
    abandon(&mut checker, Action::Write(three));
    for is_explained in [true, true, false] {
        complete(&mut checker, Action::Write(one));
        let status = complete(&mut checker, swap(one, two, Some(false)));
        assert_eq!(status == KeyStatus::Linearizable, is_explained);
    }
}

#[test]
fn restoring_a_checkpoint_undoes_calls_responses_and_violations() {
    let mut checker = IncrementalChecker::new(Model::Register, MAX_STEPS);
    let one = checker.intern("1");
    let write = checker.record_call(1, 0, Action::Write(one));
    complete(&mut checker, Action::Read(Some(one)));
    let checkpoint = checker.checkpoint();
    let expected = format!("{checker:?}");

    let two = checker.intern("2");
    complete(&mut checker, Action::Write(two));
    assert_ne!(*checker.record_failure(write), KeyStatus::Linearizable);
    checker.restore(&checkpoint);
    assert_eq!(format!("{checker:?}"), expected);
}

/// A cut is a moment at which a key has no open operation.
#[test]
fn completed_operations_are_dropped_at_each_cut() {
    use quorate_linearizability::Action::{Read, Write};
    let mut checker = IncrementalChecker::new(Model::Register, 100_000);
    let abandoned_value = checker.intern("-1");
    let op_id = checker.record_call(9, 0, Write(abandoned_value));
    checker.abandon(op_id);
    for round in 0..500 {
        let values = [2 * round, 2 * round + 1].map(|n| checker.intern(&n.to_string()));
        let op_ids = values.map(|value| checker.record_call(0, 0, Write(value)));
        for (op_id, value) in op_ids.into_iter().zip(values) {
            checker.record_response(op_id, Write(value));
        }
        assert_eq!(checker.window_len(0), 0);
        let read = checker.record_call(1, 0, Read(None));
        let observed = if round == 499 {
            abandoned_value
        } else {
            values[round % 2]
        };
        assert_eq!(
            *checker.record_response(read, Read(Some(observed))),
            KeyStatus::Linearizable,
            "{round}"
        );
    }
    let read = checker.record_call(1, 0, Read(None));
    let first = checker.intern("0");
    let status = checker.record_response(read, Read(Some(first)));
    assert_matches!(status, KeyStatus::NotLinearizable { .. });
}

/// Sixteen clients use one key, each calling again as soon as it is answered. Every fourth
/// operation writes, and each takes effect when it returns. The read with the number `stale`
/// instead returns what was written 200 operations earlier. Returns the last status.
fn check_busy_key(operations: usize, stale: Option<usize>) -> KeyStatus {
    const CLIENTS: usize = 16;
    let mut checker = IncrementalChecker::new(Model::Register, MAX_STEPS);
    let write = |checker: &mut IncrementalChecker, number: usize| {
        checker.intern(&(number - number % 4 + 1).to_string())
    };
    let action = |checker: &mut IncrementalChecker, number: usize| match number % 4 {
        0 => Action::Write(write(checker, number)),
        _ if stale == Some(number) => Action::Read(Some(write(checker, number - 200))),
        _ => Action::Read(Some(write(checker, number))),
    };
    for number in 0..operations {
        let called = action(&mut checker, number);
        checker.record_call((number % CLIENTS) as u32, 0, called);
        if let Some(oldest) = number.checked_sub(CLIENTS - 1) {
            let answered = action(&mut checker, oldest);
            if *checker.record_response(oldest, answered) != KeyStatus::Linearizable {
                break;
            }
            assert!(checker.window_len(0) < 150, "after {number} operations");
        }
    }
    checker.status(0).clone()
}

#[test]
fn key_that_is_never_quiescent_is_checked_in_a_short_window() {
    assert_eq!(check_busy_key(9_000, None), KeyStatus::Linearizable);
    for stale in [301, 4_301] {
        let status = check_busy_key(stale + 100, Some(stale));
        let is_found =
            matches!(status, KeyStatus::NotLinearizable { failed_op, .. } if failed_op == stale);
        assert!(is_found, "{status:?}");
    }
}

/// A read stays open during thousands of writes, so the key has no cut.
#[test]
fn result_is_exact_however_long_ago_the_last_cut_was() {
    let mut checker = IncrementalChecker::new(Model::Register, MAX_STEPS);
    let slow_read = checker.record_call(0, 0, Action::Read(None));
    let values: Vec<_> = (1..4_500).map(|n| checker.intern(&n.to_string())).collect();
    for &value in &values {
        let op_id = checker.record_call(1, 0, Action::Write(value));
        checker.record_response(op_id, Action::Write(value));
    }
    let mut other = checker.clone();
    let status = checker.record_response(slow_read, Action::Read(Some(values[3])));
    assert_eq!(*status, KeyStatus::Linearizable);

    let unwritten = other.intern("0");
    let status = other.record_response(slow_read, Action::Read(Some(unwritten)));
    assert_matches!(status, KeyStatus::NotLinearizable { .. }, "{status:?}");
}

/// A read that stays open may return a value that the checker has guessed to be overwritten.
#[test]
fn wrong_guess_is_not_a_violation() {
    let mut checker = IncrementalChecker::new(Model::Register, MAX_STEPS);
    let slow_read = checker.record_call(0, 0, Action::Read(None));
    let values: Vec<_> = (1..300).map(|n| checker.intern(&n.to_string())).collect();
    for &value in &values {
        let op_id = checker.record_call(1, 0, Action::Write(value));
        checker.record_response(op_id, Action::Write(value));
    }
    assert!(checker.window_len(0) < 150);
    let status = checker.record_response(slow_read, Action::Read(Some(values[3])));
    assert_eq!(*status, KeyStatus::Linearizable);
}

#[test]
fn incremental_and_batch_checkers_agree_on_long_busy_histories() {
    for seed in tier::seeds(12, 300) {
        let model = [Model::Register, Model::Cas, Model::Kv][seed as usize % 3];
        let params = HistoryParams {
            model,
            clients: 6,
            operations: 200,
            keys: 1,
            values: [0, 20][seed as usize / 3 % 2],
            indeterminate_percent: 2,
            unknown_result_percent: 0,
            mutations: seed as u32 / 6 % 2,
            read_percent: 60,
            string_cas: false,
            max_delay: 6,
        };
        check_incrementally(&simulated_history(params, seed), seed);
    }
}

/// A read stays open during more writes than a cut has steps.
#[test]
fn key_is_still_checked_after_a_cut_exceeds_the_budget() {
    let mut checker = IncrementalChecker::new(Model::Register, 1_000);
    let slow_read = checker.record_call(1, 0, Action::Read(None));
    let values: Vec<_> = (1..1_500).map(|n| checker.intern(&n.to_string())).collect();
    for &value in &values {
        complete(&mut checker, Action::Write(value));
    }
    assert_eq!(*checker.abandon(slow_read), KeyStatus::Linearizable);
    let latest = Action::Read(values.last().copied());
    assert_eq!(complete(&mut checker, latest), KeyStatus::Linearizable);
    let status = complete(&mut checker, Action::Read(Some(values[0])));
    assert_matches!(status, KeyStatus::NotLinearizable { .. }, "{status:?}");
}
