//! Interned states of one key, as used by the search.
//!
//! All values that will not be observed again are merged into one state, which collapses most
//! orderings of unread writes. A string stays distinct while it is a prefix of a string that will
//! be observed, because appends can still complete it.

use std::collections::BTreeMap;

use crate::history::{Value, Values};
use crate::prefix_ranges::{Stretch, Stretches};
use crate::problem::{NEVER, Rank};

/// An index into [`States`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct State(pub u32);

/// The state that represents every value that will not be observed.
pub const UNSEEN: State = State(0);

/// The values that the search has to distinguish.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Seen {
    /// Every value, because more operations may follow.
    All,
    /// Only these values, each until the rank of the last return that observes it.
    Until(BTreeMap<Value, Rank>),
}

/// The interned argument of an append.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Tail(pub u32);

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Form {
    Unseen,
    Value(Value),
    /// A full string, used with [`Seen::All`].
    Text(String),
    /// A prefix of an observed string, used with [`Seen::Until`].
    Start(Stretch),
}

/// The interner for states and append suffixes.
#[derive(Clone, Debug)]
pub struct States {
    strings: bool,
    seen: Seen,
    stretches: Stretches,
    forms: Vec<Form>,
    numbers: BTreeMap<Form, State>,
    /// For each state, the rank of the last return that can observe it.
    fades: Vec<Rank>,
    tails: Vec<String>,
    tail_numbers: BTreeMap<Value, Tail>,
    /// Memoized results of appends, by state and suffix.
    joined: BTreeMap<(State, u32), State>,
    text_bytes: usize,
}

impl States {
    pub fn new(values: &Values, seen: Seen, strings: bool) -> States {
        let texts = match (&seen, strings) {
            (Seen::Until(until), true) => until
                .iter()
                .map(|(&value, &at)| (values.spelling(value).to_owned(), at))
                .collect(),
            _ => Vec::new(),
        };
        let mut states = States {
            strings,
            seen,
            stretches: Stretches::new(texts),
            forms: Vec::new(),
            numbers: BTreeMap::new(),
            fades: Vec::new(),
            tails: Vec::new(),
            tail_numbers: BTreeMap::new(),
            joined: BTreeMap::new(),
            text_bytes: 0,
        };
        let first = states.number(Form::Unseen, 0);
        assert_eq!(first, UNSEEN, "the unobserved state is interned first");
        states
    }

    pub fn strings(&self) -> bool {
        self.strings
    }

    /// Returns the state in which the key holds `value`.
    pub fn of(&mut self, value: Value, values: &Values) -> State {
        match (&self.seen, self.strings) {
            (Seen::All, false) => self.number(Form::Value(value), NEVER),
            (Seen::All, true) => self.number(Form::Text(values.spelling(value).to_owned()), NEVER),
            (Seen::Until(until), false) => match until.get(&value) {
                Some(&fades) => self.number(Form::Value(value), fades),
                None => UNSEEN,
            },
            (Seen::Until(_), true) => {
                let all = self.stretches.all();
                self.start(all.and_then(|all| self.stretches.join(all, values.spelling(value))))
            }
        }
    }

    fn start(&mut self, stretch: Option<Stretch>) -> State {
        stretch.map_or(UNSEEN, |stretch| {
            self.number(Form::Start(stretch), self.stretches.until(stretch))
        })
    }

    fn number(&mut self, form: Form, fades: Rank) -> State {
        if let Some(&known) = self.numbers.get(&form) {
            return known;
        }
        let state = State(self.forms.len() as u32);
        if let Form::Text(text) = &form {
            self.text_bytes += 2 * text.len();
        }
        self.forms.push(form.clone());
        self.numbers.insert(form, state);
        self.fades.push(fades);
        assert_eq!(self.forms.len(), self.fades.len());
        state
    }

    /// Returns `state`, or [`UNSEEN`] if its last observer returns before `rank`.
    pub fn at(&self, state: State, rank: Rank) -> State {
        match self.fades(state) < rank {
            true => UNSEEN,
            false => state,
        }
    }

    /// Returns the rank of the last return that can observe `state`.
    pub fn fades(&self, state: State) -> Rank {
        self.fades[state.0 as usize]
    }

    pub fn tail(&mut self, tail: Value, values: &Values) -> Tail {
        let (tails, next) = (&mut self.tails, Tail(self.tail_numbers.len() as u32));
        *self.tail_numbers.entry(tail).or_insert_with(|| {
            tails.push(values.spelling(tail).to_owned());
            next
        })
    }

    /// Returns the state that results from appending `tail`.
    pub fn join(&mut self, state: State, tail: Tail) -> State {
        if let Some(&known) = self.joined.get(&(state, tail.0)) {
            return known;
        }
        let added = &self.tails[tail.0 as usize];
        let joined = match &self.forms[state.0 as usize] {
            Form::Unseen => UNSEEN,
            Form::Text(text) => {
                let text = [text.as_str(), added.as_str()].concat();
                self.number(Form::Text(text), NEVER)
            }
            Form::Start(stretch) => self.start(self.stretches.join(*stretch, added)),
            Form::Value(_) => unreachable!("only string states support append"),
        };
        self.joined.insert((state, tail.0), joined);
        joined
    }

    /// Returns whether `start` is a prefix of `state`.
    pub fn starts_with(&self, state: State, start: State) -> bool {
        match (&self.forms[state.0 as usize], &self.forms[start.0 as usize]) {
            (Form::Text(text), Form::Text(start)) => text.starts_with(start.as_str()),
            (Form::Start(stretch), Form::Start(start)) => stretch.starts_with(*start),
            _ => false,
        }
    }

    /// Converts a state back to a value. Requires [`Seen::All`].
    pub fn value(&self, state: State, values: &mut Values) -> Value {
        match &self.forms[state.0 as usize] {
            Form::Value(value) => *value,
            Form::Text(text) => values.intern(text),
            Form::Unseen | Form::Start(_) => {
                unreachable!("states are not merged when all values are observed")
            }
        }
    }

    /// Estimates the memory used by the tables that grow during a search.
    pub fn bytes(&self) -> usize {
        (self.forms.len() + self.joined.len()) * 96 + self.text_bytes
    }
}
