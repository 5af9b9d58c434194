//! A single linearizability query on one key. Uses the fast path in [`zones`] where it applies, and
//! the general search otherwise.

use crate::history::{History, INITIAL};
use crate::problem::{After, NEVER, Problem, Rank, Span, Start};
use crate::search::{End, Goal, Search};
use crate::{witness, zones};

/// Memory limit of one search.
pub const BYTES_MAX: usize = 512 << 20;

/// The result of an [`Attempt`].
pub enum Answer {
    /// A valid order of all required operations and some of the optional ones, as history indices.
    Yes(Vec<usize>),
    No,
    /// The memory limit or the limit on concurrent operations was exceeded.
    TooMuch,
}

/// A resumable query for a linearization of one key's operations.
pub enum Attempt {
    /// Decided without a search. `None` once the result has been taken.
    Answered(Option<Answer>),
    Searching(Box<Search>),
}

impl Attempt {
    /// Starts a query from the model's initial value.
    pub fn new(history: &History, spans: &[Span]) -> Attempt {
        let start = Start {
            state: INITIAL,
            used: Vec::new(),
        };
        Attempt::from(history, spans, &[start])
    }

    /// Starts a query that succeeds if the operations can be linearized from any of `starts`.
    pub fn from(history: &History, spans: &[Span], starts: &[Start]) -> Attempt {
        let strings = history.model == crate::Model::Kv;
        let (values, after) = (&history.values, After::Nothing);
        let Some(problem) = Problem::new(spans, starts, values, strings, after) else {
            return Attempt::Answered(Some(Answer::TooMuch));
        };
        match zones::check(&problem) {
            Some(Ok(order)) => Attempt::Answered(Some(Answer::Yes(order))),
            Some(Err(())) => Attempt::Answered(Some(Answer::No)),
            None => {
                let search = Search::new(problem, Goal::First, BYTES_MAX);
                Attempt::Searching(Box::new(search))
            }
        }
    }

    /// Runs for roughly `steps` steps and subtracts the steps used. Returns `None` if unfinished.
    /// Must not be called again after it has returned a result.
    pub fn run(&mut self, steps: &mut u64) -> Option<Answer> {
        match self {
            Attempt::Answered(answer) => {
                Some(answer.take().expect("the result is taken only once"))
            }
            Attempt::Searching(search) => Some(match search.run(steps)? {
                End::Exhausted => Answer::No,
                End::Full => Answer::TooMuch,
                End::Found => {
                    let (start, chain) = search.chain();
                    Answer::Yes(witness::order(&mut search.problem, &chain, start))
                }
            }),
        }
    }
}

/// Converts the operations of one key to spans, replacing timestamps with ranks. A call ranks
/// before a return with the same timestamp, so the two operations count as concurrent.
pub fn spans(history: &History, key: &[usize]) -> Vec<Span> {
    let mut events: Vec<(i64, bool, usize)> = Vec::with_capacity(2 * key.len());
    for (at, &index) in key.iter().enumerate() {
        let operation = &history.operations[index];
        events.push((operation.call, false, at));
        events.extend(operation.returned.map(|returned| (returned, true, at)));
    }
    events.sort();
    assert!(
        events.len() < NEVER as usize / 2,
        "too many events: the highest ranks are reserved"
    );
    let span = |&index: &usize| Span {
        index,
        action: history.operations[index].as_known(),
        call: 0,
        returned: None,
    };
    let mut spans: Vec<Span> = key.iter().map(span).collect();
    for (rank, (_, is_return, at)) in events.into_iter().enumerate() {
        match is_return {
            true => spans[at].returned = Some(rank as Rank),
            false => spans[at].call = rank as Rank,
        }
    }
    spans
}

/// Returns the history as of rank `until`: later calls are dropped, and operations that return
/// later become optional.
pub fn prefix(spans: &[Span], until: Rank) -> Vec<Span> {
    let called = spans.iter().filter(|span| span.call <= until);
    let open = called.map(|span| Span {
        returned: span.returned.filter(|&returned| returned <= until),
        ..*span
    });
    open.collect()
}
