//! Random history generators for tests and benchmarks.

use quorate_linearizability::{Action, History, Model, Operation, Value};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};

/// The parameters of [`simulated_history`].
#[derive(Clone, Copy, Debug)]
pub struct HistoryParams {
    pub model: Model,
    pub clients: u32,
    pub operations: u32,
    pub keys: u32,
    /// The number of distinct values, or 0 to make every value unique.
    pub values: u32,
    /// The percentage of operations that never return. Half of them take effect.
    pub indeterminate_percent: u32,
    /// The percentage of responses whose result is unknown.
    pub unknown_result_percent: u32,
    /// The number of mutations applied afterwards, each of which may break linearizability.
    pub mutations: u32,
    /// The percentage of operations that are reads.
    pub read_percent: u32,
    /// Whether the string model also uses compare-and-set.
    pub string_cas: bool,
    /// The maximum number of a client's simulation steps between an operation's call and its
    /// linearization point, and also between that point and its return.
    pub max_delay: u32,
}

/// An operation in progress.
struct OpenOperation {
    /// The operation's index in the history.
    index: usize,
    /// The client's steps until the linearization point, or `None` once it has passed.
    until_effect: Option<u32>,
    /// The client's steps until the return.
    until_return: u32,
}

/// Generates a history by simulating clients of a single copy of the data, so it is linearizable
/// unless it is mutated afterwards. Some events share a timestamp.
pub fn simulated_history(params: HistoryParams, seed: u64) -> History {
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
    let mut history = History::new(params.model);
    let mut states = vec![history.model.initial().to_owned(); params.keys as usize];
    let mut open_ops: Vec<Option<OpenOperation>> = (0..params.clients).map(|_| None).collect();
    let mut time = 0i64;
    let mut unique_value = 0;
    while (history.operations.len() as u32) < params.operations
        || open_ops.iter().any(Option::is_some)
    {
        time += i64::from(rng.random_range(0..4u32) > 0);
        let client = rng.random_range(0..params.clients);
        let client_op = &mut open_ops[client as usize];
        match client_op {
            None if (history.operations.len() as u32) < params.operations => {
                let key = rng.random_range(0..params.keys);
                unique_value += 1;
                let action = random_action(&mut history, params, &mut rng, unique_value);
                history.operations.push(Operation {
                    client,
                    key,
                    action,
                    call: time,
                    returned: None,
                });
                let delay = rng.random_range(0..params.max_delay);
                *client_op = Some(OpenOperation {
                    index: history.operations.len() - 1,
                    until_effect: Some(delay),
                    until_return: delay + rng.random_range(0..params.max_delay),
                });
            }
            None => {}
            Some(open_op) => {
                if open_op.until_effect == Some(0) {
                    open_op.until_effect = None;
                    let is_indeterminate =
                        rng.random_range(0..100u32) < params.indeterminate_percent;
                    let takes_effect = !is_indeterminate || rng.random_range(0..2u32) == 0;
                    if takes_effect {
                        take_effect(&mut history, open_op.index, &mut states);
                    }
                    if is_indeterminate {
                        *client_op = None; // The operation never returns.
                        continue;
                    }
                }
                open_op.until_effect = open_op.until_effect.map(|delay| delay - 1);
                if open_op.until_effect.is_none() && open_op.until_return == 0 {
                    let operation = &mut history.operations[open_op.index];
                    operation.returned = Some(time);
                    if rng.random_range(0..100u32) < params.unknown_result_percent {
                        operation.action = match operation.action {
                            Action::Cas { from, to, .. } => Action::Cas {
                                from,
                                to,
                                succeeded: None,
                            },
                            Action::Read(_) => Action::Read(None),
                            other => other,
                        };
                    }
                    *client_op = None;
                } else {
                    open_op.until_return = open_op.until_return.saturating_sub(1);
                }
            }
        }
    }
    for _ in 0..params.mutations {
        mutate(&mut history, &mut rng);
    }
    history
}

fn random_value(
    history: &mut History,
    params: HistoryParams,
    rng: &mut Xoshiro256PlusPlus,
    unique_value: u32,
) -> Value {
    let number = match params.values {
        0 => unique_value,
        values => rng.random_range(0..values),
    };
    match (params.model, number) {
        (Model::Kv, 0) => history.values.intern(""),
        (Model::Kv, _) => {
            let letters = "abcdefghijklmnopqrstuvwxyz";
            let letter = &letters[number as usize % 26..][..1];
            let text = letter.repeat(1 + number as usize / 26);
            history.values.intern(&text)
        }
        (_, 0) => history.values.intern("null"),
        _ => history.values.intern(&number.to_string()),
    }
}

fn random_action(
    history: &mut History,
    params: HistoryParams,
    rng: &mut Xoshiro256PlusPlus,
    unique_value: u32,
) -> Action {
    if rng.random_range(0..100u32) < params.read_percent {
        return Action::Read(None);
    }
    let first = random_value(history, params, rng, unique_value);
    let second = random_value(history, params, rng, unique_value + 1_000_000);
    match (params.model, rng.random_range(0..3u32)) {
        (Model::Cas, 0 | 1) => Action::Cas {
            from: first,
            to: second,
            succeeded: None,
        },
        (Model::Kv, 0) if params.string_cas => Action::Cas {
            from: first,
            to: second,
            succeeded: None,
        },
        (Model::Kv, 0 | 1) => Action::Append(first),
        _ => Action::Write(first),
    }
}

fn take_effect(history: &mut History, index: usize, states: &mut [String]) {
    let operation = &mut history.operations[index];
    let state = &mut states[operation.key as usize];
    let text = |value| history.values.text(value).to_owned();
    match &mut operation.action {
        Action::Read(observed) => *observed = Some(history.values.intern(state)),
        Action::Write(value) => *state = text(*value),
        Action::Append(suffix) => *state += &text(*suffix),
        Action::Cas {
            from,
            to,
            succeeded,
        } => {
            let matches = *state == text(*from);
            *succeeded = Some(matches);
            if matches {
                *state = text(*to);
            }
        }
    }
}

/// Changes a random operation's result or moves its return earlier.
fn mutate(history: &mut History, rng: &mut Xoshiro256PlusPlus) {
    let count = history.operations.len() as u32;
    let [first, second] = [(); 2].map(|()| rng.random_range(0..count) as usize);
    let replacement = match history.operations[second].action {
        Action::Write(value) | Action::Append(value) | Action::Read(Some(value)) => value,
        Action::Cas { to, .. } => to,
        Action::Read(None) => return,
    };
    let operation = &mut history.operations[first];
    match &mut operation.action {
        Action::Read(Some(observed)) => *observed = replacement,
        Action::Cas {
            succeeded: Some(succeeded),
            ..
        } => *succeeded = !*succeeded,
        _ => {
            let duration = operation.returned.unwrap_or(operation.call) - operation.call;
            operation.returned = operation
                .returned
                .map(|_| operation.call + rng.random_range(0..=duration.unsigned_abs()) as i64);
        }
    }
}

/// Generates a history with independently random intervals and results.
pub fn arbitrary_history(model: Model, seed: u64) -> History {
    let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
    let mut history = History::new(model);
    let texts = match model {
        Model::Kv => ["", "a", "b"],
        Model::Register | Model::Cas => ["null", "1", "2"],
    };
    let values = texts.map(|text| history.values.intern(text));
    let concatenations = ["aa", "ab", "ba", "aba"].map(|text| history.values.intern(text));
    let operations = rng.random_range(3..10u32);
    let time_range = rng.random_range(4..40i64);
    for client in 0..operations {
        let mut pick_value = || values[rng.random_range(0..3u32) as usize];
        let (first, second) = (pick_value(), pick_value());
        let action = match (model, rng.random_range(0..4u32)) {
            (Model::Kv, 0) => {
                let index = rng.random_range(0..8u32) as usize;
                Action::Read(Some(*concatenations.get(index).unwrap_or(&first)))
            }
            (_, 0 | 1) => Action::Read(Some(first)),
            (Model::Kv, 2) => Action::Append(first),
            (Model::Cas, 2) | (Model::Kv, 3) if model == Model::Cas || seed % 4 < 2 => {
                Action::Cas {
                    from: first,
                    to: second,
                    succeeded: [Some(true), Some(false), None][rng.random_range(0..3u32) as usize],
                }
            }
            _ => Action::Write(first),
        };
        let call = rng.random_range(0..time_range);
        let returned = call + rng.random_range(0..time_range);
        history.operations.push(Operation {
            client,
            key: 0,
            action,
            call,
            returned: (rng.random_range(0..6u32) > 0).then_some(returned),
        });
    }
    history
}
