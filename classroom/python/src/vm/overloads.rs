//! Comparisons that call a class's special methods, such as `__lt__`.

use super::{RuntimeResult, Vm};
use crate::ast::CompareOp;
use crate::builtins::comparisons;
use crate::bytecode::FunctionIndex;
use crate::class::{COMPARISON_METHODS, ClassId};
use crate::value::Val;

impl Vm<'_> {
    /// Evaluates a comparison with the operands' special methods. Returns `None` if they have none
    /// that applies.
    pub(crate) fn overloaded_comparison(
        &mut self,
        comparison: CompareOp,
        a: &Val,
        b: &Val,
    ) -> RuntimeResult<Option<Val>> {
        let mut attempts = [(comparison, a, b), (comparison.reflected(), b, a)];
        match (self.instance_class(a), self.instance_class(b)) {
            (None, None) => return Ok(None),
            // A subclass can override how it compares with its base.
            (Some(a), Some(b)) if a != b && self.is_subclass(b, a) => attempts.reverse(),
            _ => {}
        }
        let mut was_declined = false;
        for (comparison, receiver, other) in attempts {
            match self.call_comparison(comparison, receiver, other)? {
                Some(Val::NotImplemented) => was_declined = true,
                Some(result) => return Ok(Some(result)),
                None => {}
            }
        }
        Ok(match comparison {
            CompareOp::Equal if was_declined => Some(Val::Bool(a == b)),
            CompareOp::NotEqual if was_declined => Some(Val::Bool(a != b)),
            _ => None,
        })
    }

    /// Special methods compare instances, not the classes that define them.
    fn instance_class(&self, val: &Val) -> Option<ClassId> {
        self.class_of(val).filter(|_| !matches!(val, Val::Class(_)))
    }

    /// Calls the receiver's method for `comparison`, or derives the result from another method.
    fn call_comparison(
        &mut self,
        comparison: CompareOp,
        receiver: &Val,
        other: &Val,
    ) -> RuntimeResult<Option<Val>> {
        self.charge_member_search(receiver);
        let class = self.instance_class(receiver);
        let Some((defined, code)) =
            class.and_then(|class| self.comparison_method(class, comparison))
        else {
            return Ok(None);
        };
        let result = self.call_sync(&Val::Function(code), vec![receiver.clone(), other.clone()])?;
        if defined == comparison || result == Val::NotImplemented {
            return Ok(Some(result));
        }
        let is_less = |op| matches!(op, CompareOp::Less | CompareOp::LessOrEqual);
        let is_strict = |op| matches!(op, CompareOp::Less | CompareOp::Greater);
        let is_negated = defined == CompareOp::Equal || is_less(defined) != is_less(comparison);
        let holds = self.test_truth(&result)? != is_negated;
        // Negating `<` gives `>=`. What then remains is to include or to exclude equal operands.
        let is_complete = defined == CompareOp::Equal
            || (is_strict(defined) != is_negated) == is_strict(comparison);
        match (is_complete, is_strict(comparison), holds) {
            (false, true, true) => comparisons::compare(self, CompareOp::NotEqual, receiver, other),
            (false, false, false) => comparisons::compare(self, CompareOp::Equal, receiver, other),
            _ => Ok(Val::Bool(holds)),
        }
        .map(Some)
    }

    /// Returns the method that decides `comparison`, and the comparison that it implements. `!=` falls
    /// back on `==`, and with `total_ordering` any ordering method provides all four.
    fn comparison_method(
        &self,
        class: ClassId,
        comparison: CompareOp,
    ) -> Option<(CompareOp, FunctionIndex)> {
        let find = |is_wanted: &dyn Fn(CompareOp) -> bool| {
            let mut methods = COMPARISON_METHODS.iter().filter(|(op, _)| is_wanted(*op));
            methods.find_map(|(op, name)| Some((*op, self.program.method_of(class, name)?)))
        };
        let has_total_ordering = self.program.class(class)?.has_total_ordering;
        find(&|op| op == comparison).or_else(|| match comparison {
            CompareOp::Equal => None,
            CompareOp::NotEqual => find(&|op| op == CompareOp::Equal),
            _ => find(&|op| {
                has_total_ordering && !matches!(op, CompareOp::Equal | CompareOp::NotEqual)
            }),
        })
    }
}
