//! Compiles expressions.

use quorate_core::say;

use super::Compiler;
use super::body::Body;
use super::names::names_used;
use super::suggest::with_guess;
use crate::ast::{At, Comparison, Expr, ExprKind, Read, wrong};
use crate::builtins::{self, Function};
use crate::bytecode::Op;
use crate::value::{Val, text};

/// Built-in variables and the instructions that load them.
const VALUES: [(&str, Op); 3] = [
    ("nodes", Op::Nodes),
    ("others", Op::Others),
    ("majority", Op::Majority),
];

impl Compiler {
    /// Emits code that pushes the value of `expr`.
    pub(super) fn expression(&mut self, expr: &Expr) -> Read<()> {
        let at = expr.at;
        match &expr.kind {
            ExprKind::Value(value) => self.push(at, value),
            ExprKind::Name(name) => self.load(at, name)?,
            ExprKind::Format(parts) => self.format(at, parts)?,
            ExprKind::List(all) => self.several(at, all, Op::List)?,
            ExprKind::Tuple(all) => {
                let is_value =
                    |it: &Expr| matches!(&it.kind, ExprKind::Name(name) if *name == self.value);
                if let (Some(place), None) = (all.iter().position(is_value), self.program.value_at)
                {
                    self.program.value_at = Some((all.len(), place));
                }
                self.several(at, all, Op::Tuple)?;
            }
            ExprKind::Set(all) => self.several(at, all, Op::Set)?,
            ExprKind::Dict(pairs) => {
                for (key, value) in pairs {
                    self.expression(key)?;
                    self.expression(value)?;
                }
                self.body.add(at, Op::Dict(pairs.len() as u16));
            }
            ExprKind::Not(of) => self.one(at, of, Op::Not)?,
            ExprKind::Negative(of) => self.one(at, of, Op::Negative)?,
            ExprKind::Calculate(first, rest) => {
                self.expression(first)?;
                for (at, operator, next) in rest {
                    self.one(*at, next, Op::Calculate(*operator))?;
                }
            }
            ExprKind::Compare(first, rest) => self.compare(first, rest)?,
            ExprKind::And(parts) => self.first_that(false, parts)?,
            ExprKind::Or(parts) => self.first_that(true, parts)?,
            ExprKind::If { condition, yes, no } => {
                self.expression(condition)?;
                let otherwise = self.body.jump(at, Op::JumpIfNot(0));
                self.expression(yes)?;
                let end = self.body.jump(at, Op::Jump(0));
                self.body.land(otherwise);
                self.expression(no)?;
                self.body.land(end);
            }
            ExprKind::Attribute(of, name) => self.attribute(at, of, name)?,
            ExprKind::Index(of, index) => {
                self.expression(of)?;
                self.one(at, index, Op::Index)?;
            }
            ExprKind::Slice(of, parts) => {
                self.expression(of)?;
                for part in parts {
                    match part {
                        Some(part) => self.expression(part)?,
                        None => self.push(at, &Val::None),
                    }
                }
                self.body.add(at, Op::Slice);
            }
            ExprKind::Call(call) => self.call(at, call)?,
            ExprKind::Lambda(takes, body) => self.lambda(at, takes, body)?,
            ExprKind::Comprehension(made) => self.comprehension(at, made)?,
        }
        Ok(())
    }

    pub(super) fn push(&mut self, at: At, value: &Val) {
        let place = self.constant(value);
        self.body.add(at, Op::Constant(place));
    }

    /// Compiles `of`, then emits `op`.
    fn one(&mut self, at: At, of: &Expr, op: Op) -> Read<()> {
        self.expression(of)?;
        self.body.add(at, op);
        Ok(())
    }

    fn several(&mut self, at: At, all: &[Expr], op: fn(u16) -> Op) -> Read<()> {
        all.iter().try_for_each(|it| self.expression(it))?;
        self.body.add(at, op(all.len() as u16));
        Ok(())
    }

    fn format(&mut self, at: At, parts: &[(Expr, String)]) -> Read<()> {
        for (part, format) in parts {
            self.expression(part)?;
            if !format.is_empty() {
                let format = self.constant(&text(format));
                self.body.add(part.at, Op::Format(format));
            }
        }
        self.body.add(at, Op::Join(parts.len() as u16));
        Ok(())
    }

    /// Compiles `and` (if `if_is` is false) or `or` (if true), with short-circuit evaluation.
    fn first_that(&mut self, if_is: bool, parts: &[Expr]) -> Read<()> {
        let mut ends = Vec::new();
        for (place, part) in parts.iter().enumerate() {
            self.expression(part)?;
            if place + 1 < parts.len() {
                let jump = Op::JumpOrPop { if_is, to: 0 };
                ends.push(self.body.jump(part.at, jump));
            }
        }
        ends.into_iter().for_each(|end| self.body.land(end));
        Ok(())
    }

    /// Compiles a comparison chain such as `a < b <= c`. Each middle operand is evaluated once and
    /// kept in a temporary slot.
    fn compare(&mut self, first: &Expr, rest: &[(Comparison, Expr)]) -> Read<()> {
        self.expression(first)?;
        let mut ends = Vec::new();
        for (place, (comparison, next)) in rest.iter().enumerate() {
            self.expression(next)?;
            if place + 1 == rest.len() {
                self.body.add(next.at, Op::Compare(*comparison));
                break;
            }
            let middle = self.body.add_slot(None);
            self.body.add(next.at, Op::Copy(1));
            self.body.add(next.at, Op::Store(middle));
            self.body.add(next.at, Op::Compare(*comparison));
            let if_is = false;
            ends.push(self.body.jump(next.at, Op::JumpOrPop { if_is, to: 0 }));
            self.body.add(next.at, Op::Load(middle));
        }
        ends.into_iter().for_each(|end| self.body.land(end));
        Ok(())
    }

    fn attribute(&mut self, at: At, of: &Expr, name: &str) -> Read<()> {
        let is_self = matches!(&of.kind, ExprKind::Name(of) if of == "self");
        let is_known = self.attributes.iter().any(|it| it == name) || self.is_method(name);
        if is_self && !is_known {
            let attributes = self.attributes.iter().map(String::as_str);
            let known = attributes.chain(self.methods());
            if VALUES.iter().any(|(value, _)| *value == name) {
                return wrong(at, say!("script.without_self", name = name));
            }
            let why = say!("script.never_set", name = name);
            return wrong(at, with_guess(why, name, known));
        }
        self.expression(of)?;
        let name = self.word(name);
        self.body.add(at, Op::Attribute(name));
        Ok(())
    }

    fn load(&mut self, at: At, name: &str) -> Read<()> {
        let op = if let Some(slot) = self.body.find(name) {
            Op::Load(slot)
        } else if let Some(place) = self.global(name) {
            Op::LoadGlobal(place)
        } else if let Some((_, code)) = self.functions.iter().find(|(known, _)| known == name) {
            let function = Val::Func(*code);
            Op::Constant(self.constant(&function))
        } else if let Some((_, op)) = VALUES.iter().find(|(known, _)| *known == name) {
            *op
        } else if name == "busy" {
            Op::Constant(self.constant(&Val::Busy))
        } else if name == "sleep" {
            return wrong(at, say!("script.sleep"));
        } else if let Some(function) = Function::named(name) {
            Op::Constant(self.constant(&Val::Native(function)))
        } else {
            return self.unknown(at, name);
        };
        self.body.add(at, op);
        Ok(())
    }

    /// Returns the error for an undefined name, with a suggestion if there is one.
    fn unknown(&self, at: At, name: &str) -> Read<()> {
        if self.is_method(name) || self.attributes.iter().any(|it| it == name) {
            return wrong(at, say!("script.write_self", name = name));
        }
        let own = self.body.names.iter().map(|(name, _)| name.as_str());
        let globals = self.program.globals.iter();
        let known = own
            .chain(globals.map(|it| self.program.name(*it)))
            .chain(self.functions.iter().map(|(name, _)| name.as_str()))
            .chain(VALUES.iter().map(|(name, _)| *name))
            .chain(builtins::functions())
            .chain(["None", "True", "False"]);
        let why = say!("script.unknown", name = name);
        wrong(at, with_guess(why, name, known))
    }

    /// Compiles a lambda. Local variables that it uses are captured by value.
    fn lambda(&mut self, at: At, takes: &[String], expr: &Expr) -> Read<()> {
        let mut caught = Vec::new();
        names_used(expr, &mut caught);
        caught.retain(|name| self.body.find(name).is_some() && !takes.iter().any(|it| it == name));
        caught.sort();
        caught.dedup();
        for name in &caught {
            self.load(at, name)?;
        }
        let around = std::mem::take(&mut self.body);
        for name in takes {
            let word = self.word(name);
            self.body.add_name(name, word);
            self.body.code.takes.push(word);
        }
        for name in &caught {
            let word = self.word(name);
            self.body.add_name(name, word);
        }
        self.expression(expr)?;
        self.body.add(at, Op::Return);
        let name = self.word("lambda");
        let inner = std::mem::replace(&mut self.body, around);
        let code = self.add_code(Body::finish(inner, name, at));
        self.body.add(at, Op::Lambda(code, caught.len() as u16));
        Ok(())
    }
}
