//! What programs deal with. All of it is plain data that can be cloned, compared and hashed.
//!
//! Whatever can change lies in a heap, and a value names its place there. Equal heaps have equal places:
//! see `machine/sweep.rs`.

pub mod repr;

use std::rc::Rc;

use quorate_core::localized::Say;
use quorate_core::say;

use crate::ast::Name;
use crate::builtins::Function;
pub use repr::{Shown, show, shown};

/// How many things a list, dict or set may hold, and how many bytes a text.
pub const SIZE_MAX: usize = 10_000;

/// A float that is a number and not minus zero, so that equal ones have equal bits.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Real(u64);

impl Real {
    pub fn new(number: f64) -> Option<Real> {
        let number = if number == 0.0 { 0.0 } else { number };
        number.is_finite().then(|| Real(number.to_bits()))
    }

    pub fn get(self) -> f64 {
        f64::from_bits(self.0)
    }
}

#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub enum Val {
    /// What a name has before it gets a value.
    Gone,
    #[default]
    None,
    Bool(bool),
    Int(i64),
    Float(Real),
    Text(Rc<str>),
    Tuple(Rc<[Val]>),
    /// A place in the heap.
    Ref(u32),
    Node(u8),
    /// From, to and step.
    Range(i64, i64, i64),
    /// `random(150, 300)`: a time between the two, which chance chooses.
    Between(i64, i64),
    /// A function of the program, by its place among the codes.
    Func(u16),
    /// The same, with the values that it has caught.
    Lambda(Rc<(u16, Vec<Val>)>),
    Native(Function),
    /// `votes.get`: a method that is not called yet.
    Bound(Rc<(Val, Name)>),
    /// `ask(others)`: whom, and for how long.
    Asked(Rc<[u8]>, Option<(i64, i64)>),
    /// The client shall ask again later.
    Busy,
}

/// What can change, and so lies in a heap.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub enum Obj {
    #[default]
    Free,
    List(Vec<Val>),
    /// In the order in which the keys came.
    Dict(Vec<(Val, Val)>),
    /// In the order of the values, as nobody shall see in which they came.
    Set(Vec<Val>),
    Answers(Answers),
}

/// What comes back from other nodes. To a program it is a list that fills.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Answers {
    pub call: u32,
    pub method: Name,
    /// Who has not answered, who said something true, who `None`, and who anything else: a bit each.
    pub open: u128,
    pub yes: u128,
    pub silent: u128,
    pub no: u128,
    pub came: Vec<Val>,
    /// `node.store(…)`: there is one answer, and it takes the place of this.
    pub single: bool,
    /// A loop takes the answers out, as nobody else can look at them.
    pub taken: bool,
    /// There is a timer after which nobody waits any more.
    pub timed: bool,
}

/// Values on their way to another node, with all that they reach.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Packet {
    pub heap: Vec<Obj>,
    pub vals: Vec<Val>,
}

impl Obj {
    /// What is in it, one after the other; the keys of a dict are no list.
    pub fn items(&self) -> Option<&[Val]> {
        match self {
            Obj::List(all) | Obj::Set(all) => Some(all),
            Obj::Answers(answers) => Some(&answers.came),
            Obj::Dict(_) | Obj::Free => None,
        }
    }

    pub fn len(&self) -> usize {
        match self {
            Obj::Dict(pairs) => pairs.len(),
            _ => self.items().map_or(0, <[Val]>::len),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// All values in it, to be changed.
    pub fn each(&mut self, mut change: impl FnMut(&mut Val)) {
        match self {
            Obj::Free => {}
            Obj::List(all) | Obj::Set(all) => all.iter_mut().for_each(change),
            Obj::Answers(answers) => answers.came.iter_mut().for_each(change),
            Obj::Dict(pairs) => {
                for (key, val) in pairs {
                    change(key);
                    change(val);
                }
            }
        }
    }
}

pub fn text(text: &str) -> Val {
    Val::Text(text.into())
}

/// A whole number; `True` is one, too.
pub fn int(val: &Val) -> Option<i64> {
    match val {
        Val::Bool(yes) => Some(i64::from(*yes)),
        Val::Int(number) => Some(*number),
        _ => None,
    }
}

pub fn number(val: &Val) -> Option<f64> {
    match val {
        Val::Float(number) => Some(number.get()),
        _ => int(val).map(|number| number as f64),
    }
}

/// Whether an `if` takes it for true.
pub fn truth(heap: &[Obj], val: &Val) -> bool {
    match val {
        Val::None | Val::Gone => false,
        Val::Bool(yes) => *yes,
        Val::Int(number) => *number != 0,
        Val::Float(number) => number.get() != 0.0,
        _ => length(heap, val) != Some(0),
    }
}

/// How many there are, if there can be several.
pub fn length(heap: &[Obj], val: &Val) -> Option<i64> {
    let length = match val {
        Val::Text(text) => text.chars().count(),
        Val::Tuple(parts) => parts.len(),
        Val::Range(from, to, step) => return Some(steps(*from, *to, *step)),
        Val::Ref(at) => heap[*at as usize].len(),
        _ => return None,
    };
    Some(length as i64)
}

/// What a range has in this place. The way there may be longer than a number can say; the end never is.
pub fn step_to(from: i64, step: i64, place: i64) -> i64 {
    from.wrapping_add(place.wrapping_mul(step))
}

/// How many steps it takes to get there.
fn steps(from: i64, to: i64, step: i64) -> i64 {
    let [from, to, step] = [from, to, step].map(i128::from);
    let far = if step > 0 { to - from } else { from - to };
    let steps = (far + step.abs() - 1).div_euclid(step.abs());
    steps.clamp(0, i64::MAX.into()) as i64
}

/// What a value is, for people.
pub fn kind(heap: &[Obj], val: &Val) -> Say {
    match val {
        Val::Gone | Val::None => say!("script.kind.none"),
        Val::Bool(_) => say!("script.kind.bool"),
        Val::Int(_) => say!("script.kind.number"),
        Val::Float(_) => say!("script.kind.float"),
        Val::Text(_) => say!("script.kind.text"),
        Val::Tuple(_) => say!("script.kind.tuple"),
        Val::Node(_) => say!("script.kind.node"),
        Val::Range(..) => say!("script.kind.range"),
        Val::Between(..) => say!("script.kind.between"),
        Val::Func(_) | Val::Lambda(_) | Val::Native(_) | Val::Bound(_) => {
            say!("script.kind.function")
        }
        Val::Asked(..) => say!("script.kind.asked"),
        Val::Busy => say!("script.kind.busy"),
        Val::Ref(at) => match &heap[*at as usize] {
            Obj::List(_) | Obj::Free => say!("script.kind.list"),
            Obj::Dict(_) => say!("script.kind.dict"),
            Obj::Set(_) => say!("script.kind.set"),
            Obj::Answers(_) => say!("script.kind.answers"),
        },
    }
}

/// How many values hang on this one, together with it, as far as `most`. What cannot change is cloned, hashed
/// and dropped as a whole, so there is a bound on it, and on how deep it is.
pub fn weight(val: &Val, most: usize) -> usize {
    fn add(val: &Val, depth: u8, left: &mut usize) {
        let parts = match val {
            Val::Text(text) => {
                *left = left.saturating_sub(text.len() / 16);
                &[]
            }
            Val::Tuple(parts) => &**parts,
            Val::Lambda(function) => &function.1,
            Val::Bound(method) => std::slice::from_ref(&method.0),
            _ => &[],
        };
        *left = if depth == 0 {
            0
        } else {
            left.saturating_sub(1)
        };
        for part in parts {
            if *left > 0 {
                add(part, depth - 1, left);
            }
        }
    }
    let mut left = most;
    add(val, 20, &mut left);
    most - left
}
