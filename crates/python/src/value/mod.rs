//! Runtime values. All of them are plain data that can be cloned, compared and hashed.
//!
//! Immutable values are stored inline or behind an `Rc`. Mutable objects live in a heap and are
//! referred to by address; [`crate::vm::gc`] keeps these addresses canonical.

pub mod repr;

use std::rc::Rc;

use quorate_core::localized::Say;
use quorate_core::say;

use crate::ast::Name;
use crate::builtins::Function;
pub use repr::{Shown, show, shown};

/// The maximum number of items in a list, dict or set, and of bytes in a string.
pub const SIZE_MAX: usize = 10_000;

/// A finite float other than negative zero, so that equal values have equal bits.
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
    /// The contents of a variable that has not been assigned, or that is dead.
    Gone,
    #[default]
    None,
    Bool(bool),
    Int(i64),
    Float(Real),
    Text(Rc<str>),
    Tuple(Rc<[Val]>),
    /// The address of an [`Obj`] in the heap.
    Ref(u32),
    /// A node, by its 0-based index.
    Node(u8),
    /// Start, stop and step.
    Range(i64, i64, i64),
    /// The result of `random(min, max)`: a range from which the simulator samples a delay.
    Between(i64, i64),
    /// A user-defined function, by its index in the program.
    Func(u16),
    /// A function index and the values that the lambda captured.
    Lambda(Rc<(u16, Vec<Val>)>),
    Native(Function),
    /// A method bound to its receiver, such as `votes.get`.
    Bound(Rc<(Val, Name)>),
    /// The result of `ask(…)`: the target nodes, and the range of the timeout in milliseconds.
    Asked(Rc<[u8]>, Option<(i64, i64)>),
    /// The `busy` response, which tells the client to retry later.
    Busy,
}

/// A mutable heap object.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub enum Obj {
    /// A placeholder for an object that has been moved.
    #[default]
    Free,
    List(Vec<Val>),
    /// Entries in insertion order.
    Dict(Vec<(Val, Val)>),
    /// Sorted, so that insertion order cannot be observed.
    Set(Vec<Val>),
    Answers(Answers),
}

/// The replies to an RPC. A program sees them as a list that grows as they arrive.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Answers {
    pub call: u32,
    pub method: Name,
    /// Bit mask of the nodes whose reply is still awaited.
    pub open: u128,
    /// Bit mask of the nodes that replied with a truthy value.
    pub yes: u128,
    /// Bit mask of the nodes that replied with `None`.
    pub silent: u128,
    /// Bit mask of the nodes that replied with any other falsy value.
    pub no: u128,
    /// The replies in order of arrival.
    pub came: Vec<Val>,
    /// Whether this is a call to one node, such as `node.store(…)`, which evaluates to the reply
    /// itself.
    pub single: bool,
    /// Whether a loop has the only reference and removes replies as it reads them.
    pub taken: bool,
    /// Whether a timeout is pending for this call.
    pub timed: bool,
}

/// Values in transit to another node, with a copy of every object that they reference.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Packet {
    pub heap: Vec<Obj>,
    pub vals: Vec<Val>,
}

impl Obj {
    /// Returns the elements of a list, set or reply list, or `None` for a dict.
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

    /// Calls `change` on every value that the object directly contains, including dict keys.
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

/// Returns the value of an integer or a boolean.
pub fn int(val: &Val) -> Option<i64> {
    match val {
        Val::Bool(yes) => Some(i64::from(*yes)),
        Val::Int(number) => Some(*number),
        _ => None,
    }
}

/// Returns the value of a float, an integer or a boolean.
pub fn number(val: &Val) -> Option<f64> {
    match val {
        Val::Float(number) => Some(number.get()),
        _ => int(val).map(|number| number as f64),
    }
}

/// Returns the value's truthiness under Python's rules.
pub fn truth(heap: &[Obj], val: &Val) -> bool {
    match val {
        Val::None | Val::Gone => false,
        Val::Bool(yes) => *yes,
        Val::Int(number) => *number != 0,
        Val::Float(number) => number.get() != 0.0,
        _ => length(heap, val) != Some(0),
    }
}

/// Returns `len(val)`, or `None` if the value is not a collection or string.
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

/// Returns element `place` of a range. The product may overflow, but wrapping still gives the right
/// result for any element within the range.
pub fn step_to(from: i64, step: i64, place: i64) -> i64 {
    from.wrapping_add(place.wrapping_mul(step))
}

fn steps(from: i64, to: i64, step: i64) -> i64 {
    let [from, to, step] = [from, to, step].map(i128::from);
    let far = if step > 0 { to - from } else { from - to };
    let steps = (far + step.abs() - 1).div_euclid(step.abs());
    steps.clamp(0, i64::MAX.into()) as i64
}

/// Returns the localized name of the value's type, for error messages.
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

/// Returns the number of values nested in `val`, including itself, capped at `most`. Strings also
/// count one per 16 bytes, and references are not followed.
///
/// Immutable values are compared, hashed and dropped recursively, so their depth has to be limited
/// too: nesting deeper than 20 levels returns the cap.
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
