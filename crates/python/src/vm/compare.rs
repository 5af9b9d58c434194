//! Equality and ordering of values.
//!
//! Lists can be cyclic or huge, so comparisons have a depth limit and are charged to the work
//! budget. Beyond either limit, values compare as equal. If the budget is exhausted, the coroutine
//! then fails at its next instruction.

use std::cmp::Ordering;

use quorate_core::msg;

use super::{RuntimeResult, Vm};
use crate::value::{Obj, Val, as_float, as_int};

const MAX_DEPTH: u8 = 60;

impl Vm<'_> {
    /// Evaluates `a == b`.
    pub(crate) fn values_equal(&self, a: &Val, b: &Val) -> bool {
        self.equal_to_depth(a, b, MAX_DEPTH)
    }

    fn equal_to_depth(&self, a: &Val, b: &Val, depth: u8) -> bool {
        if !self.charge_comparison() || depth == 0 {
            return true;
        }
        if let (Some(a), Some(b)) = (as_int(a), as_int(b)) {
            return a == b;
        }
        if let (Some(a), Some(b)) = (as_float(a), as_float(b)) {
            return a == b;
        }
        let equal = |a: &Val, b: &Val| self.equal_to_depth(a, b, depth - 1);
        match (a, b) {
            (Val::Tuple(a), Val::Tuple(b)) => sequences_equal(a, b, equal),
            (Val::Ref(a), Val::Ref(b)) if a != b => {
                match (&self.heap[*a as usize], &self.heap[*b as usize]) {
                    (Obj::Set(a), Obj::Set(b)) => {
                        a.len() == b.len() && a.iter().all(|a| b.iter().any(|b| equal(a, b)))
                    }
                    (Obj::Dict(a), Obj::Dict(b)) => {
                        let has_entry = |(key, val): &(Val, Val)| {
                            b.iter()
                                .any(|item| equal(key, &item.0) && equal(val, &item.1))
                        };
                        a.len() == b.len() && a.iter().all(has_entry)
                    }
                    (Obj::Set(_) | Obj::Dict(_), _) | (_, Obj::Set(_) | Obj::Dict(_)) => false,
                    (a, b) => {
                        let items = |obj: &Obj| obj.items().unwrap_or_default().to_vec();
                        sequences_equal(&items(a), &items(b), equal)
                    }
                }
            }
            _ => a == b,
        }
    }

    pub(crate) fn contains(&self, items: &[Val], val: &Val) -> bool {
        items.iter().any(|item| self.values_equal(item, val))
    }

    /// Orders two values, or returns an error if their types cannot be compared.
    pub(crate) fn compare_values(&self, a: &Val, b: &Val) -> RuntimeResult<Ordering> {
        self.compare_to_depth(a, b, MAX_DEPTH)
    }

    fn compare_to_depth(&self, a: &Val, b: &Val, depth: u8) -> RuntimeResult<Ordering> {
        if !self.charge_comparison() || depth == 0 {
            return Ok(Ordering::Equal);
        }
        if let (Some(a), Some(b)) = (as_int(a), as_int(b)) {
            return Ok(a.cmp(&b));
        }
        if let (Some(a), Some(b)) = (as_float(a), as_float(b)) {
            return Ok(a.total_cmp(&b));
        }
        // Sequences are ordered lexicographically.
        let compare_sequences = |a: &[Val], b: &[Val]| {
            let first_difference = a.iter().zip(b).find(|(a, b)| !self.values_equal(a, b));
            match first_difference {
                Some((a, b)) => self.compare_to_depth(a, b, depth - 1),
                None => Ok(a.len().cmp(&b.len())),
            }
        };
        match (a, b) {
            (Val::Str(a), Val::Str(b)) => return Ok(a.cmp(b)),
            (Val::Node(a), Val::Node(b)) => return Ok(a.cmp(b)),
            (Val::Tuple(a), Val::Tuple(b)) => return compare_sequences(a, b),
            (Val::Ref(a), Val::Ref(b)) => {
                let [a, b] = [a, b].map(|address| &self.heap[*address as usize]);
                if let (Obj::List(a), Obj::List(b)) = (a, b) {
                    return compare_sequences(a, b);
                }
            }
            _ => {}
        }
        let (a, b) = (self.type_name(a), self.type_name(b));
        Err(msg!("python.not_comparable", a = a, b = b))
    }
}

fn sequences_equal(a: &[Val], b: &[Val], equal: impl Fn(&Val, &Val) -> bool) -> bool {
    a.len() == b.len() && a.iter().zip(b).all(|(a, b)| equal(a, b))
}
