//! Compiles the members of an enumeration to constants.

use std::rc::Rc;

use super::Compiler;
use super::functions::constant_value;
use crate::ast::Expr;
use crate::bytecode::ClassIndex;
use crate::class::{ClassId, ClassKind, EnumMember};
use crate::value::{Val, compare_numbers, str_value};

impl Compiler {
    /// Returns whether `name` refers to an enumeration.
    pub(super) fn is_enum(&self, name: &str) -> bool {
        let class = self
            .class_index(name)
            .filter(|_| self.builder.find_local(name).is_none());
        class.is_some_and(|class| self.program.classes[class.index()].kind == ClassKind::Enum)
    }

    /// Returns the literal for the member `target = value`, and adds it to the earlier `members`. A
    /// value that one of those has makes `target` an alias of that member.
    pub(super) fn enum_member(
        &mut self,
        class: ClassIndex,
        target: &Expr,
        value: &Expr,
        members: &mut Vec<Rc<EnumMember>>,
    ) -> Expr {
        let offset = value.offset;
        let Some(name) = target.as_identifier().filter(|name| !name.starts_with('_')) else {
            self.diagnostics
                .unsupported_feature(offset, "class …(Enum): _name = …");
            return Expr::literal(offset, Val::None);
        };
        let is_str = self.program.classes[class.index()].is_str_enum;
        let (constant, feature) = match self.referenced_name(value).as_deref() {
            Some("enum.auto") if is_str => (Some(str_value(&name.to_lowercase())), "auto()"),
            Some("enum.auto") => (next_auto_value(members), "auto()"),
            _ if is_str => (
                constant_value(value).filter(|constant| matches!(constant, Val::Str(_))),
                "class …(StrEnum): NAME = expression",
            ),
            _ => (constant_value(value), "class …(Enum): NAME = variable"),
        };
        let Some(constant) = constant else {
            self.diagnostics.unsupported_feature(offset, feature);
            return Expr::literal(offset, Val::None);
        };
        let original = members.iter().find(|member| {
            let order = compare_numbers(&member.value, &constant);
            order.map_or(member.value == constant, |order| order.is_eq())
        });
        let member = original.cloned().unwrap_or_else(|| {
            Rc::new(EnumMember {
                class: ClassId::Defined(class),
                class_name: self.program.classes[class.index()].name.clone(),
                name: name.into(),
                value: constant,
                is_str,
            })
        });
        members.push(member.clone());
        Expr::literal(offset, Val::EnumMember(member))
    }
}

/// Returns the value of `auto()`. Versions of CPython agree on it only after ascending integers.
fn next_auto_value(members: &[Rc<EnumMember>]) -> Option<Val> {
    let mut last = None;
    for member in members {
        match member.value {
            Val::Int(number) if Some(number) >= last => last = Some(number),
            _ => return None,
        }
    }
    last.unwrap_or(0).checked_add(1).map(Val::Int)
}
