//! Online linearizability checking of the clients' history.
//!
//! A history is linearizable if each operation can be placed between its invocation and its
//! response such that all responses match those of a single copy of the data. A violation is
//! reported with a message and the conflicting operations. After a violation, the monitor falls
//! back to checking sequential consistency.

use quorate_core::ids::Micros;
use quorate_core::localized::Say;
use quorate_core::op::{Command, Key, RequestId, Response};
use quorate_core::say;
use quorate_linearizability::incremental::{KeyState, Live, Ticket};
use quorate_linearizability::sequential::{self, Sequential};
use quorate_linearizability::{Action, Clash, Model, Value};

/// The search budget for checking one response.
const STEPS: u64 = 20_000;

/// A longer history is pruned to the operations that the checker still needs and the [`LATEST`]
/// most recent ones.
const OPERATIONS_MAX: usize = 6_000;
const LATEST: usize = 1_000;

/// The longest history that is checked for sequential consistency.
const SEQUENTIAL_MAX: usize = 80;
/// The maximum number of search states for that check.
const PLACES_MAX: usize = 3_000;

/// A linearizability violation.
#[derive(Clone, PartialEq, Debug)]
pub struct Contradiction {
    pub step: u64,
    pub at: Micros,
    pub why: Say,
    /// The conflicting operations, starting with the one that could not be linearized.
    pub between: Vec<RequestId>,
}

/// The result of checking a history against a consistency model.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Consistency {
    Consistent,
    Violated,
    /// The check exceeded its budget, or the history is incomplete.
    Unknown,
}

#[derive(Clone, Copy, Debug)]
struct Asked {
    id: RequestId,
    command: Command,
}

/// Checks the operations of all clients as they complete.
#[derive(Clone, Debug)]
pub struct Judge {
    /// Models each key as a compare-and-set register.
    registers: Live,
    /// Models each key as a string of digits that supports append, which is slower. Both checkers
    /// receive every operation.
    strings: Live,
    /// Whether each key has been appended to, in which case `strings` determines its result.
    appended: [bool; Key::COUNT as usize],
    /// The invocations, indexed by ticket.
    invocations: Vec<Asked>,
    /// Operations that have neither completed nor been abandoned; at most one per client.
    open: Vec<Ticket>,
    /// The history was pruned, so a value may stem from a write that is no longer known.
    forgot: bool,
    /// The search budget was exceeded, or the history is incomplete.
    too_much: bool,
    pub broken: Option<Contradiction>,
    /// `Ok` while the history is sequentially consistent; otherwise the result, and the step and
    /// time at which it was reached.
    sequential: Result<(), (Consistency, u64, Micros)>,
    pub answers: u64,
}

impl Default for Judge {
    fn default() -> Self {
        Judge {
            registers: Live::new(Model::Cas, STEPS),
            strings: Live::new(Model::Kv, STEPS),
            appended: [false; Key::COUNT as usize],
            invocations: Vec::new(),
            open: Vec::new(),
            forgot: false,
            too_much: false,
            broken: None,
            sequential: Ok(()),
            answers: 0,
        }
    }
}

impl Judge {
    /// Returns a monitor with an empty history.
    pub fn begin() -> Option<Judge> {
        Some(Judge::default())
    }

    /// Returns the first linearizability violation.
    pub fn broken(&self) -> Option<&Contradiction> {
        self.broken.as_ref()
    }

    /// Returns the number of responses checked.
    pub fn answers(&self) -> u64 {
        self.answers
    }

    pub fn verdict(&self) -> Consistency {
        match (&self.broken, self.too_much) {
            (Some(_), _) => Consistency::Violated,
            (None, true) => Consistency::Unknown,
            (None, false) => Consistency::Consistent,
        }
    }

    /// Returns the result for sequential consistency, and the step and time at which it stopped
    /// being `Consistent`.
    pub fn sequential(&self) -> (Consistency, Option<(u64, Micros)>) {
        match self.sequential {
            _ if self.broken.is_none() => (self.verdict(), None),
            Ok(()) => (Consistency::Consistent, None),
            Err((verdict, step, at)) => (verdict, Some((step, at))),
        }
    }

    /// Returns the number of operations retained.
    pub fn remembered(&self) -> usize {
        self.invocations.len()
    }

    /// Marks the history as incomplete, so that it is no longer reported as consistent.
    pub fn lost_its_beginning(&mut self) {
        self.too_much = true;
    }

    /// Records an invocation. Commands without a key are ignored.
    pub fn asked(&mut self, id: RequestId, command: Command) {
        let Some(key) = command.key() else { return };
        let place = usize::from(key.0 % Key::COUNT);
        self.appended[place] |= matches!(command, Command::Append { .. });
        let (client, number) = (id.client.0.into(), key.0.into());
        let action = action(&mut self.registers, Model::Cas, command, None);
        let ticket = self.registers.call(client, number, action);
        let action = self::action(&mut self.strings, Model::Kv, command, None);
        assert_eq!(ticket, self.strings.call(client, number, action));
        assert_eq!(ticket, self.invocations.len(), "tickets are consecutive");
        self.invocations.push(Asked { id, command });
        self.open.push(ticket);
    }

    /// Records and checks the outcome of a request. `Response::Unsure` means that the client gave
    /// up.
    pub fn settled(&mut self, id: RequestId, response: Response, step: u64, at: Micros) {
        let is_it = |ticket: &Ticket| self.invocations[*ticket].id == id;
        let Some(place) = self.open.iter().position(is_it) else {
            return;
        };
        let ticket = self.open.swap_remove(place);
        let command = self.invocations[ticket].command;
        self.answers += 1;
        let settle = |live: &mut Live, model| -> KeyState {
            let standing = match response {
                Response::Unsure => live.give_up(ticket),
                Response::Failed => live.deny(ticket),
                _ => {
                    let action = action(live, model, command, Some(response));
                    live.answer(ticket, action)
                }
            };
            standing.clone()
        };
        let as_register = settle(&mut self.registers, Model::Cas);
        let as_string = settle(&mut self.strings, Model::Kv);
        let key = command.key().expect("only keyed commands are recorded");
        let place = usize::from(key.0 % Key::COUNT);
        let standing = match self.appended[place] {
            true => as_string,
            false => as_register,
        };
        match standing {
            KeyState::Fine => {}
            KeyState::Lost => self.too_much = true,
            KeyState::Broken { blocked, clash } if self.broken.is_none() => {
                let (why, between) = self.in_words(key, blocked, &clash);
                self.broken = Some(Contradiction {
                    step,
                    at,
                    why,
                    between,
                });
            }
            KeyState::Broken { .. } => {}
        }
        if self.broken.is_some() && self.sequential.is_ok() {
            self.ask_less(step, at);
        }
        if self.invocations.len() > OPERATIONS_MAX {
            self.forget();
        }
    }

    fn ask_less(&mut self, step: u64, at: Micros) {
        let short = self.invocations.len() <= SEQUENTIAL_MAX && !self.forgot;
        let history = match self.appended.contains(&true) {
            true => self.strings.history(),
            false => self.registers.history(),
        };
        let answer = short.then(|| sequential::check(history, PLACES_MAX));
        let verdict = match answer {
            Some(Sequential::Consistent(_)) => return,
            Some(Sequential::Inconsistent) => Consistency::Violated,
            Some(Sequential::Undecided) | None => Consistency::Unknown,
        };
        self.sequential = Err((verdict, step, at));
    }

    /// Drops old operations that the checkers no longer need, and renumbers the tickets.
    fn forget(&mut self) {
        let total = self.invocations.len();
        let mut kept: Vec<Ticket> = (total.saturating_sub(LATEST)..total).collect();
        kept.extend(self.registers.needed().chain(self.strings.needed()));
        kept.extend(&self.open);
        kept.sort();
        kept.dedup();
        self.registers.keep(&kept);
        self.strings.keep(&kept);
        self.invocations = kept
            .iter()
            .map(|&ticket| self.invocations[ticket])
            .collect();
        for ticket in &mut self.open {
            *ticket = kept
                .binary_search(ticket)
                .expect("pending operations are retained");
        }
        self.forgot = true;
    }

    /// Returns a description of the conflict and the operations involved.
    fn in_words(&self, key: Key, blocked: Ticket, clash: &Clash) -> (Say, Vec<RequestId>) {
        let id = |ticket: Ticket| self.invocations[ticket].id;
        let shown = |value: Value| self.shown(key, value);
        let plain = || {
            let why = say!("clash.no_order", who = id(blocked).client);
            (why, vec![id(blocked)])
        };
        match *clash {
            Clash::NeverWritten { .. } if self.forgot => plain(),
            Clash::NeverWritten { value } => {
                let who = id(blocked).client;
                let why = say!("clash.never_written", who = who, what = shown(value));
                (why, vec![id(blocked)])
            }
            Clash::NotYetWritten { value, write } => {
                let (who, writer) = (id(blocked).client, id(write).client);
                let what = shown(value);
                let why = say!("clash.not_yet", who = who, what = what, writer = writer);
                (why, vec![id(blocked), id(write)])
            }
            Clash::Stale { old, new, seen, .. } => {
                let first = match self.invocations[seen].command {
                    Command::Read { .. } => {
                        say!("clash.had_read", who = id(seen).client, what = shown(new))
                    }
                    _ => say!(
                        "clash.had_written",
                        who = id(seen).client,
                        what = shown(new)
                    ),
                };
                let who = id(blocked).client;
                let why = match self.invocations[blocked].command {
                    Command::Swap { .. } => {
                        say!(
                            "clash.stale_swap",
                            who = who,
                            what = shown(old),
                            first = first
                        )
                    }
                    _ => say!("clash.stale", who = who, what = shown(old), first = first),
                };
                (why, vec![id(blocked), id(seen)])
            }
            Clash::TakenTwice { value, other } => {
                let (who, with) = (id(blocked).client, id(other).client);
                let why = say!("clash.twice", who = who, with = with, what = shown(value));
                (why, vec![id(blocked), id(other)])
            }
            Clash::NoOrder => plain(),
        }
    }

    /// Formats a value of `key` for a violation message.
    fn shown(&self, key: Key, value: Value) -> Say {
        let live = match self.appended[usize::from(key.0 % Key::COUNT)] {
            true => &self.strings,
            false => &self.registers,
        };
        match live.history().values.spelling(value).parse() {
            Ok(value) => say!("clash.value", what = Command::Write { key, value }),
            Err(_) => say!("clash.nothing", key = &*key.letter().to_string()),
        }
    }
}

/// Converts a command and its response to an action of `model`. The register model treats an append
/// as a no-op, since its result is ignored for keys that are appended to.
fn action(live: &mut Live, model: Model, command: Command, response: Option<Response>) -> Action {
    let mut spelt = |value: Option<u32>| match value {
        None => live.value(model.initial()),
        Some(value) => live.value(&value.to_string()),
    };
    match (command, model) {
        (Command::Write { value, .. }, _) => Action::Write(spelt(Some(value))),
        (Command::Read { .. }, _) => match response {
            Some(Response::Done { value }) => Action::Read(Some(spelt(value))),
            _ => Action::Read(None),
        },
        (Command::Swap { from, to, .. }, _) => Action::Cas {
            from: spelt(from),
            to: spelt(Some(to)),
            worked: match response {
                Some(Response::Swapped { worked }) => Some(worked),
                _ => None,
            },
        },
        (Command::Append { digit, .. }, Model::Kv) => Action::Append(spelt(Some(digit))),
        _ => Action::Read(None),
    }
}
