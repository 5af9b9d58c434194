//! Equality and ordering of values.
//!
//! Lists can be cyclic or huge, so comparisons have a depth limit and are charged to the work
//! budget. Beyond either limit, values compare as equal. If the budget is exhausted, the coroutine
//! then fails at its next instruction.

use std::cmp::Ordering;

use quorate_core::say;

use super::{Checked, Machine};
use crate::value::{Obj, Val, int, number};

const DEPTH_MAX: u8 = 60;

impl Machine<'_> {
    /// Evaluates `a == b`.
    pub fn same(&self, a: &Val, b: &Val) -> bool {
        self.same_within(a, b, DEPTH_MAX)
    }

    fn same_within(&self, a: &Val, b: &Val, depth: u8) -> bool {
        if !self.may_go_on() || depth == 0 {
            return true;
        }
        if let (Some(a), Some(b)) = (int(a), int(b)) {
            return a == b;
        }
        if let (Some(a), Some(b)) = (number(a), number(b)) {
            return a == b;
        }
        let same = |a: &Val, b: &Val| self.same_within(a, b, depth - 1);
        match (a, b) {
            (Val::Tuple(a), Val::Tuple(b)) => pairwise(a, b, same),
            (Val::Ref(a), Val::Ref(b)) if a != b => {
                match (&self.heap[*a as usize], &self.heap[*b as usize]) {
                    (Obj::Set(a), Obj::Set(b)) => {
                        a.len() == b.len() && a.iter().all(|a| b.iter().any(|b| same(a, b)))
                    }
                    (Obj::Dict(a), Obj::Dict(b)) => {
                        let has = |(key, val): &(Val, Val)| {
                            b.iter().any(|it| same(key, &it.0) && same(val, &it.1))
                        };
                        a.len() == b.len() && a.iter().all(has)
                    }
                    (Obj::Set(_) | Obj::Dict(_), _) | (_, Obj::Set(_) | Obj::Dict(_)) => false,
                    (a, b) => {
                        let items = |obj: &Obj| obj.items().unwrap_or_default().to_vec();
                        pairwise(&items(a), &items(b), same)
                    }
                }
            }
            _ => a == b,
        }
    }

    pub fn has(&self, all: &[Val], val: &Val) -> bool {
        all.iter().any(|it| self.same(it, val))
    }

    /// Orders two values, or returns an error if their types cannot be compared.
    pub fn order(&self, a: &Val, b: &Val) -> Checked<Ordering> {
        self.order_within(a, b, DEPTH_MAX)
    }

    fn order_within(&self, a: &Val, b: &Val, depth: u8) -> Checked<Ordering> {
        if !self.may_go_on() || depth == 0 {
            return Ok(Ordering::Equal);
        }
        if let (Some(a), Some(b)) = (int(a), int(b)) {
            return Ok(a.cmp(&b));
        }
        if let (Some(a), Some(b)) = (number(a), number(b)) {
            return Ok(a.total_cmp(&b));
        }
        // Sequences are ordered lexicographically.
        let lists = |a: &[Val], b: &[Val]| {
            let differ = a.iter().zip(b).find(|(a, b)| !self.same(a, b));
            match differ {
                Some((a, b)) => self.order_within(a, b, depth - 1),
                None => Ok(a.len().cmp(&b.len())),
            }
        };
        match (a, b) {
            (Val::Text(a), Val::Text(b)) => return Ok(a.cmp(b)),
            (Val::Node(a), Val::Node(b)) => return Ok(a.cmp(b)),
            (Val::Tuple(a), Val::Tuple(b)) => return lists(a, b),
            (Val::Ref(a), Val::Ref(b)) => {
                let [a, b] = [a, b].map(|at| &self.heap[*at as usize]);
                if let (Obj::List(a), Obj::List(b)) = (a, b) {
                    return lists(a, b);
                }
            }
            _ => {}
        }
        let (a, b) = (self.kind(a), self.kind(b));
        Err(say!("script.no_order", a = a, b = b))
    }
}

fn pairwise(a: &[Val], b: &[Val], same: impl Fn(&Val, &Val) -> bool) -> bool {
    a.len() == b.len() && a.iter().zip(b).all(|(a, b)| same(a, b))
}
