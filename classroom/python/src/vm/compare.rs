//! Equality and ordering of values, apart from the special methods that `overloads` calls.
//!
//! Lists can be cyclic or huge, so comparisons have a depth limit and are charged to the work
//! budget. Beyond either limit the result is arbitrary, and the coroutine fails at its next
//! instruction. It also fails if it has compared a value that is not known yet.

use std::cmp::Ordering;
use std::mem::discriminant;

use super::{RuntimeResult, Vm};
use crate::builtins::number::reject_opaque;
use crate::class::Instance;
use crate::error::{unsupported, vm_error};
use crate::value::{
    DictKind, Obj, Val, as_instance, as_list, as_object, as_plain, as_tuple, compare_numbers,
    length,
};

const MAX_DEPTH: u8 = 60;

impl Vm<'_> {
    /// Evaluates `a == b`.
    pub(crate) fn values_equal(&self, a: &Val, b: &Val) -> bool {
        self.equal_to_depth(a, b, MAX_DEPTH)
    }

    /// Charges for one comparison, and returns whether it is within both limits.
    fn may_compare(&self, remaining_depth: u8) -> bool {
        if remaining_depth == 0 {
            self.exhaust_budget();
        }
        self.charge_comparison()
    }

    fn equal_to_depth(&self, a: &Val, b: &Val, depth: u8) -> bool {
        if !self.may_compare(depth) {
            return true;
        }
        if let Some(order) = compare_numbers(a, b) {
            return order.is_eq();
        }
        let (a, b) = (as_plain(a), as_plain(b));
        let equal = |a: &Val, b: &Val| self.equal_to_depth(a, b, depth - 1);
        match (a, b) {
            (Val::Ref(a), Val::Ref(b)) if a == b => return true,
            (Val::Range(a_start, _, a_step), Val::Range(b_start, _, b_step)) => {
                let count = length(&self.heap, a);
                return count == length(&self.heap, b)
                    && (count == Some(0) || a_start == b_start)
                    && (count <= Some(1) || a_step == b_step);
            }
            _ => {}
        }
        if let Err(error) = self.check_known(a).and_then(|()| self.check_known(b)) {
            self.comparison_error.set(Some(error));
        }
        if let Some((a, b)) = self.as_sequences(a, b) {
            return sequences_equal(a, b, equal);
        }
        match (as_object(&self.heap, a), as_object(&self.heap, b)) {
            (Some(Obj::Set(a)), Some(Obj::Set(b))) => {
                a.len() == b.len() && a.iter().all(|a| b.iter().any(|b| equal(a, b)))
            }
            (Some(Obj::Dict(a, a_kind)), Some(Obj::Dict(b, b_kind))) => {
                let is_same_kind = discriminant(a_kind) == discriminant(b_kind);
                dicts_equal(a, b, is_same_kind.then_some(a_kind), equal)
            }
            (Some(Obj::Instance(a)), Some(Obj::Instance(b))) => self.instances_equal(a, b, equal),
            _ => {
                self.charge_comparing(a, b);
                a == b
            }
        }
    }

    /// Charges for comparing the contents of two immutable values. Strings differ by the end of the
    /// shorter one.
    pub(crate) fn charge_comparing(&self, a: &Val, b: &Val) {
        match (as_plain(a), as_plain(b)) {
            (Val::Str(a), Val::Str(b)) => self.charge_scan(a.len().min(b.len())),
            _ if discriminant(a) == discriminant(b) => self.charge_contents(a),
            _ => {}
        }
    }

    /// Charges for finding each attribute of an instance by its name, and one of its methods.
    fn charge_lookups(&self, instance: &Instance) {
        let class = self.program.class(instance.class);
        let member_count = class.map_or(0, |class| class.methods.len() + class.attributes.len());
        let name_count = instance.names.len();
        self.charge_scan((name_count + 1) * (name_count + member_count));
    }

    fn instances_equal(
        &self,
        a: &Instance,
        b: &Instance,
        equal: impl Fn(&Val, &Val) -> bool,
    ) -> bool {
        if a.class != b.class {
            return false;
        }
        self.charge_lookups(b);
        // The attributes stand in for `__eq__`, which cannot run in the middle of a collection's method.
        if self.program.method_of(a.class, "__eq__").is_some() {
            let mut attributes = a.names.iter().zip(&a.values);
            return a.names.len() == b.names.len()
                && attributes.all(|(name, a)| b.get(name).is_some_and(|b| equal(a, b)));
        }
        self.program
            .record(a.class)
            .is_some_and(|record| record.has_equality)
            && sequences_equal(&self.compared_fields(a), &self.compared_fields(b), equal)
    }

    /// Returns the values by which an instance of a dataclass is compared.
    pub(crate) fn compared_fields(&self, instance: &Instance) -> Vec<Val> {
        self.charge_lookups(instance);
        let record = self.program.record(instance.class);
        let names = record.iter().flat_map(|record| &record.compared_fields);
        let values = names.map(|name| {
            let own = instance.get(name).cloned();
            own.or_else(|| self.class_attribute(instance.class, name))
        });
        values.map(Option::unwrap_or_default).collect()
    }

    /// Returns the items of two tuples, two lists or two deques.
    fn as_sequences<'v>(&'v self, a: &'v Val, b: &'v Val) -> Option<(&'v [Val], &'v [Val])> {
        let heap = &self.heap;
        match (as_list(heap, a), as_list(heap, b)) {
            (Some((a, a_is_deque)), Some((b, b_is_deque))) => {
                (a_is_deque == b_is_deque).then_some((a, b))
            }
            _ => as_tuple(heap, a).zip(as_tuple(heap, b)),
        }
    }

    pub(crate) fn contains(&self, items: &[Val], val: &Val) -> bool {
        items.iter().any(|item| self.values_equal(item, val))
    }

    /// Orders two values, or returns an error if their types cannot be compared.
    pub(crate) fn compare_values(&self, a: &Val, b: &Val) -> RuntimeResult<Ordering> {
        let (a, b) = self.deciding_pair(a, b);
        if let Some(order) = compare_numbers(&a, &b) {
            return Ok(order);
        }
        self.charge_comparing(&a, &b);
        match (as_plain(&a), as_plain(&b), as_object(&self.heap, &a)) {
            (Val::Str(a), Val::Str(b), _) => return Ok(a.cmp(b)),
            (Val::Node(a), Val::Node(b), _) => return Ok(a.cmp(b)),
            (_, _, Some(Obj::Dict(_, DictKind::Counter))) => {
                return Err(unsupported("Counter <= …"));
            }
            _ => {}
        }
        reject_opaque(&a)?;
        reject_opaque(&b)?;
        let (a, b) = (self.type_name(&a), self.type_name(&b));
        Err(vm_error!(TypeError, "python.not_comparable", a = a, b = b))
    }

    /// Returns the two values whose order is that of `a` and `b`. Sequences and ordered dataclasses
    /// are ordered by their first difference, at any depth, or else by their lengths.
    pub(crate) fn deciding_pair(&self, a: &Val, b: &Val) -> (Val, Val) {
        let first_difference =
            |a: &[Val], b: &[Val]| match a.iter().zip(b).find(|(a, b)| !self.values_equal(a, b)) {
                Some((a, b)) => (a.clone(), b.clone()),
                None => (Val::Int(a.len() as i64), Val::Int(b.len() as i64)),
            };
        let (mut a, mut b) = (a.clone(), b.clone());
        let mut depth = MAX_DEPTH;
        while self.may_compare(depth) {
            depth -= 1;
            (a, b) = if let Some((a, b)) = self.as_sequences(&a, &b) {
                first_difference(a, b)
            } else if let (Some(a), Some(b)) =
                (as_instance(&self.heap, &a), as_instance(&self.heap, &b))
                && a.class == b.class
                && self
                    .program
                    .record(a.class)
                    .is_some_and(|record| record.has_order)
            {
                first_difference(&self.compared_fields(a), &self.compared_fields(b))
            } else {
                return (a, b);
            };
        }
        (Val::Int(0), Val::Int(0))
    }
}

/// Compares the entries of two dicts. `common_kind` is their kind, if it is the same.
fn dicts_equal(
    a: &[(Val, Val)],
    b: &[(Val, Val)],
    common_kind: Option<&DictKind>,
    equal: impl Fn(&Val, &Val) -> bool,
) -> bool {
    let same_entry = |a: &(Val, Val), b: &(Val, Val)| equal(&a.0, &b.0) && equal(&a.1, &b.1);
    let is_in =
        |entry: &(Val, Val), dict: &[(Val, Val)]| dict.iter().any(|other| same_entry(entry, other));
    match common_kind {
        // A missing count is zero.
        Some(DictKind::Counter) => [(a, b), (b, a)].iter().all(|(a, b)| {
            a.iter()
                .all(|entry| equal(&entry.1, &Val::Int(0)) || is_in(entry, b))
        }),
        _ if a.len() != b.len() => false,
        Some(DictKind::Ordered) => a.iter().zip(b).all(|(a, b)| same_entry(a, b)),
        _ => a.iter().all(|entry| is_in(entry, b)),
    }
}

fn sequences_equal(a: &[Val], b: &[Val], equal: impl Fn(&Val, &Val) -> bool) -> bool {
    a.len() == b.len() && a.iter().zip(b).all(|(a, b)| equal(a, b))
}
