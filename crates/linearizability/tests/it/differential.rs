//! Compares the checker with independent ones on small random histories.

use std::assert_matches;

use quorate_linearizability::{Action, CheckResult, History, Model, check, sequential};
use quorate_test_support::tier;
use stateright::semantics::{
    ConsistencyTester, LinearizabilityTester, SequentialConsistencyTester, SequentialSpec,
};
use todc_utils::linearizability::{WGLChecker, history as todc};
use todc_utils::specifications::Specification;

use crate::brute_force;
use crate::random::{HistoryParams, arbitrary_history, simulated_history};

const MAX_STEPS: u64 = 1_000_000;

pub const MODELS: [Model; 3] = [Model::Register, Model::Cas, Model::Kv];

/// Generates a small history, deriving its model and parameters from the seed.
pub fn small_history(seed: u64) -> History {
    if seed.is_multiple_of(2) {
        return arbitrary_history(MODELS[seed as usize % 3], seed);
    }
    // Hashes the seed with a salt that differs for each parameter, so that they vary independently.
    let pick = |salt: u64, choices: &[u32]| {
        let mixed = (seed + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15 + 2 * salt) >> 33;
        choices[mixed as usize % choices.len()]
    };
    let params = HistoryParams {
        model: MODELS[seed as usize % 3],
        clients: pick(1, &[2, 3, 4, 5]),
        operations: pick(2, &[3, 5, 7, 9]),
        keys: pick(3, &[1, 1, 1, 2]),
        values: pick(4, &[0, 2, 3, 4]),
        indeterminate_percent: pick(5, &[0, 0, 15, 40]),
        unknown_result_percent: pick(6, &[0, 0, 20]),
        mutations: pick(7, &[0, 1, 3, 5]),
        read_percent: pick(8, &[30, 50, 70]),
        string_cas: pick(10, &[0, 1]) == 1,
        max_delay: pick(9, &[1, 3, 6]),
    };
    simulated_history(params, seed)
}

/// Runs the checker, validates the witness or violation that it reports, and returns whether the
/// history is linearizable.
pub fn check_and_validate(history: &History) -> bool {
    let (history, verdict) = check(history.clone(), MAX_STEPS);
    match verdict {
        CheckResult::Linearizable { order } => {
            for key_ops in history.by_key() {
                let required = |i: &&usize| history.operations[**i].returned.is_some();
                let required: Vec<usize> = key_ops.iter().filter(required).copied().collect();
                let has_key = |i: &&usize| key_ops.contains(i);
                let order: Vec<usize> = order.iter().filter(has_key).copied().collect();
                assert_eq!(history.find_order_error(&order, &required), None);
            }
            let mut latest = i64::MIN;
            for index in order {
                let operation = &history.operations[index];
                assert!(
                    operation.returned.is_none_or(|time| time >= latest),
                    "the merged order respects real time across keys"
                );
                latest = latest.max(operation.call);
            }
            true
        }
        CheckResult::NotLinearizable(violation) => {
            let failed_op = history.operations[violation.failed_op];
            assert!(
                violation.is_exact() && !violation.partial_order.contains(&violation.failed_op)
            );
            assert_eq!(
                history.find_order_error(&violation.partial_order, &[]),
                None
            );
            let returned = history.operations.iter().enumerate().filter(|(_, op)| {
                op.key == violation.key && op.returned.is_some() && op.returned < failed_op.returned
            });
            for (index, _) in returned {
                assert!(
                    violation.partial_order.contains(&index),
                    "the partial order covers all earlier returns"
                );
            }
            false
        }
        CheckResult::Undecided { .. } => panic!("a small history exhausted the step budget"),
    }
}

/// The sequential specification for stateright.
#[derive(Clone, PartialEq, Eq, Debug, Hash)]
struct StaterightSpec(String);

/// An operation and its observed response, with values as strings.
#[derive(Clone, PartialEq, Eq, Debug, Hash)]
enum TextOp {
    Read(Option<String>),
    Write(String),
    Append(String),
    Cas(String, String, Option<bool>),
}

impl TextOp {
    fn new(history: &History, action: Action) -> TextOp {
        let text = |value| history.values.text(value).to_owned();
        match action {
            Action::Read(observed) => TextOp::Read(observed.map(text)),
            Action::Write(value) => TextOp::Write(text(value)),
            Action::Append(suffix) => TextOp::Append(text(suffix)),
            Action::Cas {
                from,
                to,
                succeeded,
            } => TextOp::Cas(text(from), text(to), succeeded),
        }
    }

    /// Applies the operation and returns whether its response is correct.
    fn apply(&self, state: &mut String) -> bool {
        match self {
            TextOp::Read(observed) => {
                return observed.as_ref().is_none_or(|observed| observed == state);
            }
            TextOp::Write(value) => state.clone_from(value),
            TextOp::Append(suffix) => state.push_str(suffix),
            TextOp::Cas(from, to, succeeded) => {
                let matches = state == from;
                if matches {
                    state.clone_from(to);
                }
                return succeeded.is_none_or(|succeeded| succeeded == matches);
            }
        }
        true
    }
}

impl SequentialSpec for StaterightSpec {
    type Op = TextOp;
    type Ret = bool;

    fn invoke(&mut self, text_op: &TextOp) -> bool {
        text_op.apply(&mut self.0)
    }
}

/// Returns the calls and returns as sorted `(time, is_return, index)` tuples. At equal times, calls
/// come first.
pub fn events(history: &History, key_ops: &[usize]) -> Vec<(i64, bool, usize)> {
    let operations = key_ops
        .iter()
        .map(|&index| (index, &history.operations[index]));
    let mut events: Vec<(i64, bool, usize)> = operations
        .flat_map(|(index, op)| {
            let returned = op.returned.map(|time| (time, true, index));
            [(op.call, false, index)].into_iter().chain(returned)
        })
        .collect();
    events.sort_unstable();
    events
}

fn stateright_accepts(history: &History, key_ops: &[usize]) -> bool {
    let initial = StaterightSpec(history.model.initial().to_owned());
    let mut tester = LinearizabilityTester::new(initial);
    for (_, is_return, index) in events(history, key_ops) {
        // Use one thread per operation, since one that never returns would block its client's
        // thread.
        if is_return {
            tester
                .on_return(index, true)
                .expect("the operation was invoked");
        } else {
            let text_op = TextOp::new(history, history.operations[index].known_action());
            tester
                .on_invoke(index, text_op)
                .expect("each operation is invoked once");
        }
    }
    tester.is_consistent()
}

/// The sequential specification for todc-utils.
struct TodcSpec;

impl Specification for TodcSpec {
    type State = String;
    type Operation = TextOp;

    fn init() -> String {
        "overwritten by the initial write".to_owned()
    }

    fn apply(text_op: &TextOp, state: &String) -> (bool, String) {
        let mut state = state.clone();
        (text_op.apply(&mut state), state)
    }
}

/// Checks one key with todc-utils. It requires every operation to return, so this tries each subset
/// of the indeterminate operations, giving them a return after all others.
fn todc_accepts(history: &History, key_ops: &[usize]) -> bool {
    let events = events(history, key_ops);
    let indeterminate: Vec<usize> = key_ops
        .iter()
        .copied()
        .filter(|&index| history.operations[index].returned.is_none())
        .collect();
    (0u32..1 << indeterminate.len()).any(|subset| {
        let is_included = |index: usize| {
            let position = indeterminate.iter().position(|&other| other == index);
            position.is_none_or(|position| subset >> position & 1 == 1)
        };
        let initial = TextOp::Write(history.model.initial().to_owned());
        let mut actions = vec![
            (0, todc::Action::Call(initial.clone())),
            (0, todc::Action::Response(initial)),
        ];
        let text_op = |index: usize| TextOp::new(history, history.operations[index].known_action());
        for &(_, is_return, index) in events.iter().filter(|(.., index)| is_included(*index)) {
            let action = if is_return {
                todc::Action::Response(text_op(index))
            } else {
                todc::Action::Call(text_op(index))
            };
            actions.push((index + 1, action));
        }
        for &index in indeterminate.iter().filter(|&&index| is_included(index)) {
            actions.push((index + 1, todc::Action::Response(text_op(index))));
        }
        WGLChecker::<TodcSpec>::is_linearizable(todc::History::from_actions(actions))
    })
}

#[test]
fn verdicts_match_brute_force_stateright_and_todc() {
    let (mut accepted, mut rejected) = ([0; 3], [0; 3]);
    let seeds = tier::seeds(2_000, 10_000);
    let min_per_verdict = seeds.len() / 20;
    for seed in seeds {
        let history = small_history(seed);
        let verdict = check_and_validate(&history);
        let mismatch_message = |oracle| {
            format!(
                "{oracle} differs on history {seed}:\n{}",
                brute_force::format_history(&history)
            )
        };
        assert_eq!(
            verdict,
            brute_force::is_linearizable(&history),
            "{}",
            mismatch_message("brute force")
        );
        let keys = history.by_key();
        let stateright = keys.iter().all(|key| stateright_accepts(&history, key));
        assert_eq!(verdict, stateright, "{}", mismatch_message("stateright"));
        let todc = keys.iter().all(|key| todc_accepts(&history, key));
        assert_eq!(verdict, todc, "{}", mismatch_message("todc-utils"));
        if verdict {
            accepted[seed as usize % 3] += 1;
        } else {
            rejected[seed as usize % 3] += 1;
        }
    }
    println!("linearizable {accepted:?}, not {rejected:?}");
    let is_balanced = accepted
        .iter()
        .chain(&rejected)
        .all(|&count| count > min_per_verdict);
    assert!(
        is_balanced,
        "too few histories of one verdict: linearizable {accepted:?}, not {rejected:?}"
    );
}

#[test]
fn linearizable_history_is_sequentially_consistent() {
    let mut with_indeterminate = 0;
    for seed in tier::seeds(2_000, 10_000) {
        let mut history = small_history(seed);
        // Each operation joins the first client that is no longer waiting, having had a response or
        // given up at once.
        history.operations.sort_by_key(|operation| operation.call);
        let mut busy_until: Vec<i64> = Vec::new();
        for operation in &mut history.operations {
            let idle = busy_until.iter().position(|end| *end < operation.call);
            let client = idle.unwrap_or(busy_until.len());
            busy_until.resize(busy_until.len().max(client + 1), 0);
            busy_until[client] = operation.returned.unwrap_or(operation.call);
            operation.client = client as u32;
        }
        if brute_force::is_linearizable(&history) {
            let result = sequential::check(&history, 100_000);
            assert_matches!(
                result,
                sequential::SequentialResult::Consistent(_),
                "{seed}:\n{}",
                brute_force::format_history(&history)
            );
            let mut operations = history.operations.iter();
            with_indeterminate += u32::from(operations.any(|it| it.returned.is_none()));
        }
    }
    assert!(with_indeterminate > 100, "only {with_indeterminate}");
}

#[test]
fn sequential_consistency_matches_stateright() {
    let (mut accepted, mut rejected) = (0, 0);
    let seeds = tier::seeds(1_000, 3_000);
    let min_per_verdict = seeds.len() as u32 / 6;
    for seed in seeds {
        let params = HistoryParams {
            model: MODELS[seed as usize % 3],
            clients: 2 + seed as u32 / 3 % 2,
            operations: 6,
            keys: 1,
            values: 3,
            indeterminate_percent: 0,
            unknown_result_percent: 0,
            mutations: 3,
            read_percent: 50,
            string_cas: seed % 2 == 1,
            max_delay: 3,
        };
        let history = simulated_history(params, seed);
        let initial = StaterightSpec(history.model.initial().to_owned());
        let mut tester = SequentialConsistencyTester::new(initial);
        // Only each client's program order matters.
        for operation in &history.operations {
            let text_op = TextOp::new(&history, operation.known_action());
            let called = tester.on_invoke(operation.client, text_op).map(|_| ());
            called.expect("the client has no open operation");
            let returned = tester.on_return(operation.client, true).map(|_| ());
            returned.expect("the operation was invoked");
        }
        let consistent = match sequential::check(&history, 100_000) {
            sequential::SequentialResult::Consistent(_) => true,
            sequential::SequentialResult::Inconsistent => false,
            sequential::SequentialResult::Undecided => {
                panic!("a small history exhausted the state limit")
            }
        };
        assert_eq!(
            consistent,
            tester.is_consistent(),
            "{seed}:\n{}",
            brute_force::format_history(&history)
        );
        accepted += u32::from(consistent);
        rejected += u32::from(!consistent);
    }
    println!("consistent {accepted}, not {rejected}");
    assert!(
        accepted > min_per_verdict && rejected > min_per_verdict,
        "too few histories of one verdict: consistent {accepted}, not {rejected}"
    );
}

#[test]
#[ignore = "soak"]
fn verdicts_match_brute_force_on_many_histories() {
    for seed in tier::seeds(10_000, 1_000_000) {
        let history = small_history(seed);
        assert_eq!(
            check_and_validate(&history),
            brute_force::is_linearizable(&history),
            "{seed}:\n{}",
            brute_force::format_history(&history)
        );
    }
}
