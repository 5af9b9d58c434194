//! The resumable checker for a whole history. It checks one key at a time and, on failure, locates
//! and explains the first violation.

use crate::attempt::{Answer, Attempt, prefix, spans};
use crate::conflict::{Clash, clash};
use crate::history::{Action, History};
use crate::problem::{NEVER, Rank, Span};

/// The result of a linearizability check.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum CheckResult {
    /// `order` is a valid linearization, as indices into the history. It includes an operation that
    /// never returned only if that operation takes effect.
    Linearizable {
        order: Vec<usize>,
    },
    Broken(Broken),
    /// The step budget or the memory limit was exhausted while checking `key`.
    Undecided {
        key: u32,
    },
}

/// Evidence that a history is not linearizable.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Broken {
    pub key: u32,
    /// The index of the first operation whose return makes the history non-linearizable.
    pub blocked: usize,
    /// The longest partial linearization found for this key. It covers every operation that
    /// returned before the failing one, and possibly others that had been called by then.
    pub longest: Vec<usize>,
    pub clash: Clash,
    /// False if the budget ran out during bisection, in which case an earlier operation may already
    /// fail.
    pub exact: bool,
}

/// A resumable linearizability check of one history.
pub struct Checker {
    history: History,
    keys: Vec<Vec<usize>>,
    /// The linearization of each key checked so far; empty for an undecided key.
    orders: Vec<Vec<usize>>,
    undecided: Option<u32>,
    task: Option<Task>,
    verdict: Option<CheckResult>,
    /// Remaining step budget for deciding linearizability.
    left: u64,
    /// Remaining step budget for explaining a violation.
    explain_left: u64,
}

/// The work in progress on one key.
struct Task {
    key: usize,
    spans: Vec<Span>,
    doing: Doing,
    attempt: Attempt,
}

enum Doing {
    Deciding,
    /// Bisecting for the first failing return. The prefix with `good` returns is linearizable, and
    /// the prefix with `bad` returns is not.
    Halving {
        returns: Vec<Rank>,
        good: usize,
        bad: usize,
        tried: usize,
        longest: Vec<usize>,
        exact: bool,
    },
    /// Extending the partial linearization with open operations, one at a time.
    Stretching {
        /// The operations called before the failing return. Those with a return rank are required.
        base: Vec<Span>,
        /// Indices into `base` of the open operations still to try.
        more: Vec<usize>,
        /// The index into `base` of the operation being tried, or `usize::MAX` before the first.
        trying: usize,
        broken: Broken,
    },
}

/// Maximum number of open operations tried when extending a partial linearization.
const STRETCH_MAX: usize = 32;

impl Checker {
    /// Creates a checker that gives up with [`CheckResult::Undecided`] after `steps` steps.
    /// Explaining a violation may take a further quarter of that. A step takes about a microsecond
    /// in a native build.
    pub fn new(history: History, steps: u64) -> Checker {
        Checker {
            keys: history.by_key(),
            history,
            orders: Vec::new(),
            undecided: None,
            task: None,
            verdict: None,
            left: steps,
            explain_left: steps / 4,
        }
    }

    pub fn into_history(self) -> History {
        self.history
    }

    pub fn history(&self) -> &History {
        &self.history
    }

    /// Returns the number of keys that were found linearizable or given up on.
    pub fn keys_checked(&self) -> usize {
        self.orders.len()
    }

    /// Discards the remaining step budget, so that [`Checker::run`] concludes without further search.
    pub fn cancel(&mut self) {
        self.left = 0;
        self.explain_left = 0;
    }

    /// Runs for roughly `steps` steps. Returns the result once the check has finished.
    pub fn run(&mut self, mut steps: u64) -> Option<&CheckResult> {
        while self.verdict.is_none() && steps > 0 {
            let Some(mut task) = self.task.take().or_else(|| self.next_task()) else {
                self.verdict = Some(self.conclude());
                break;
            };
            let left = match task.doing {
                Doing::Deciding => &mut self.left,
                _ => &mut self.explain_left,
            };
            let mut slice = steps.min(*left);
            let slice_before = slice;
            let answer = task.attempt.run(&mut slice);
            // Charge for building the problem even if the search took no steps.
            let spent = (slice_before - slice).max(task.spans.len() as u64 / 8 + 1);
            *left = left.saturating_sub(spent);
            steps = steps.saturating_sub(spent);
            let answer = match answer {
                None if *left == 0 => Answer::TooMuch,
                None => {
                    self.task = Some(task);
                    continue;
                }
                Some(answer) => answer,
            };
            self.go_on(task, answer);
        }
        self.verdict.as_ref()
    }

    fn next_task(&self) -> Option<Task> {
        let done = self.orders.len();
        let spans = spans(&self.history, self.keys.get(done)?);
        Some(Task {
            key: done,
            attempt: Attempt::new(&self.history, &spans),
            spans,
            doing: Doing::Deciding,
        })
    }

    fn go_on(&mut self, task: Task, answer: Answer) {
        let key = self.keys[task.key].as_slice();
        let name = self.history.operations[key[0]].key;
        match task.doing {
            Doing::Deciding => match answer {
                Answer::Yes(order) => {
                    self.vouch(&order, &task.spans);
                    self.orders.push(order);
                }
                Answer::TooMuch => {
                    self.undecided = self.undecided.or(Some(name));
                    self.orders.push(Vec::new());
                }
                Answer::No => self.start_halving(task),
            },
            Doing::Halving { .. } => self.halve(task, answer, name),
            Doing::Stretching { .. } => self.stretch(task, answer),
        }
    }

    fn start_halving(&mut self, task: Task) {
        let mut returns: Vec<Rank> = task.spans.iter().filter_map(|span| span.returned).collect();
        returns.sort();
        let bad = returns.len();
        assert!(bad > 0, "a history without returns is always linearizable");
        let doing = Doing::Halving {
            returns,
            good: 0,
            bad,
            tried: bad,
            longest: Vec::new(),
            exact: true,
        };
        let name = self.history.operations[self.keys[task.key][0]].key;
        self.halve(Task { doing, ..task }, Answer::No, name);
    }

    fn halve(&mut self, mut task: Task, answer: Answer, name: u32) {
        let Doing::Halving {
            returns,
            good,
            bad,
            tried,
            longest,
            exact,
        } = &mut task.doing
        else {
            unreachable!("not in the bisection phase");
        };
        match answer {
            Answer::Yes(order) => (*good, *longest) = (*tried, order),
            Answer::No => *bad = *tried,
            Answer::TooMuch => *exact = false,
        }
        assert!(
            *good < *bad,
            "the linearizable prefix is shorter than the failing one"
        );
        if *bad - *good > 1 && *exact {
            *tried = usize::midpoint(*good, *bad);
            let until = returns[*tried - 1];
            task.attempt = Attempt::new(&self.history, &prefix(&task.spans, until));
            self.task = Some(task);
            return;
        }
        let until = returns[*bad - 1];
        let is_blocked = |span: &&Span| span.returned == Some(until);
        let blocked = task
            .spans
            .iter()
            .find(is_blocked)
            .expect("the rank belongs to a return")
            .index;
        let explained = good.checked_sub(1).map(|last| returns[last]);
        let order = std::mem::take(longest);
        let broken = Broken {
            key: name,
            blocked,
            clash: clash(&self.history, &self.keys[task.key], blocked),
            longest: order,
            exact: *exact,
        };
        self.start_stretching(task, broken, explained, until);
    }

    fn start_stretching(&mut self, task: Task, broken: Broken, until: Option<Rank>, end: Rank) {
        let called = task.spans.iter().filter(|span| span.call < end);
        let others = called.filter(|span| span.index != broken.blocked);
        let explained = |span: &Span| until.is_some_and(|until| span.returned <= Some(until));
        let base: Vec<Span> = others
            .map(|span| Span {
                returned: span.returned.filter(|_| explained(span)),
                ..*span
            })
            .collect();
        let mut more: Vec<usize> = Vec::new();
        for (at, span) in base.iter().enumerate() {
            let says = !matches!(span.action, Action::Read(None));
            if span.returned.is_none() && says && more.len() < STRETCH_MAX {
                more.push(at);
            }
        }
        more.reverse();
        let doing = Doing::Stretching {
            base,
            more,
            trying: usize::MAX,
            broken,
        };
        self.stretch(Task { doing, ..task }, Answer::No);
    }

    fn stretch(&mut self, mut task: Task, answer: Answer) {
        let Doing::Stretching {
            base,
            more,
            trying,
            broken,
        } = &mut task.doing
        else {
            unreachable!("not in the extension phase");
        };
        match answer {
            Answer::Yes(order) => broken.longest = order,
            Answer::No | Answer::TooMuch => {
                if let Some(span) = base.get_mut(*trying) {
                    span.returned = None;
                }
            }
        }
        if let Some(next) = more.pop().filter(|_| self.explain_left > 0) {
            *trying = next;
            // Make it required but returning last, so it can be linearized anywhere after its call.
            base[next].returned = Some(NEVER - 1 - next as Rank);
            task.attempt = Attempt::new(&self.history, base);
            self.task = Some(task);
            return;
        }
        let objection = self.history.objection(&broken.longest, &[]);
        assert_eq!(objection, None, "the partial linearization is valid");
        self.verdict = Some(CheckResult::Broken(broken.clone()));
    }

    /// Panics unless replaying `order` shows it to be a valid linearization of `spans`.
    fn vouch(&self, order: &[usize], spans: &[Span]) {
        let returned = spans.iter().filter(|span| span.returned.is_some());
        let must: Vec<usize> = returned.map(|span| span.index).collect();
        let objection = self.history.objection(order, &must);
        assert_eq!(objection, None, "the linearization is valid");
    }

    fn conclude(&self) -> CheckResult {
        if let Some(key) = self.undecided {
            return CheckResult::Undecided { key };
        }
        // Merge the per-key orders by giving each operation the earliest linearization point that
        // its key's order allows.
        let mut points: Vec<(i64, usize, usize, usize)> = Vec::new();
        for (key, order) in self.orders.iter().enumerate() {
            let mut latest = i64::MIN;
            for (at, &index) in order.iter().enumerate() {
                latest = latest.max(self.history.operations[index].call);
                points.push((latest, key, at, index));
            }
        }
        points.sort();
        let order = points.into_iter().map(|(.., index)| index).collect();
        CheckResult::Linearizable { order }
    }
}
