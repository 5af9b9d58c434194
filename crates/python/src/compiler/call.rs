//! Compiles calls to functions, methods and remote nodes.

use quorate_core::say;

use super::Compiler;
use super::suggest::with_guess;
use crate::ast::{At, Call, Expr, ExprKind, Name, Read, wrong};
use crate::bytecode::Op;
use crate::quorum_inference::Names;

impl Compiler {
    pub(super) fn call(&mut self, at: At, call: &Call) -> Read<()> {
        match &call.function.kind {
            ExprKind::Name(name) if !self.is_taken(name) => match (name.as_str(), &call.args[..]) {
                ("any" | "all", [of]) => return self.first(at, name == "any", of),
                ("sleep", [time]) if call.named.is_empty() => {
                    self.expression(time)?;
                    self.body.add(at, Op::Sleep);
                    return Ok(());
                }
                ("sleep", _) => return wrong(at, say!("script.sleep")),
                _ => {}
            },
            ExprKind::Attribute(of, method) if self.is_method(method) || !self.is_own(method) => {
                self.expression(of)?;
                let (args, names) = self.arguments(call)?;
                let name = self.method(call.function.at, method)?;
                self.body
                    .add(call.function.at, Op::Method(name, args, names));
                if self.is_method(method) {
                    self.body.add(at, Op::Await);
                }
                return Ok(());
            }
            _ => {}
        }
        self.expression(&call.function)?;
        let (args, names) = self.arguments(call)?;
        self.body.add(at, Op::Call(args, names));
        Ok(())
    }

    /// Returns whether `name` is a data attribute, which may hold a function.
    fn is_own(&self, name: &str) -> bool {
        self.attributes.iter().any(|it| it == name)
    }

    /// Compiles the arguments. Returns their count and the index of the call's keyword list.
    pub(super) fn arguments(&mut self, call: &Call) -> Read<(u16, u16)> {
        let named = call.named.iter().map(|(_, value)| value);
        for arg in call.args.iter().chain(named) {
            self.expression(arg)?;
        }
        let names = call.named.iter().map(|(name, _)| self.word(name));
        let names: Vec<Name> = names.collect();
        let keywords = &mut self.program.keywords;
        let known = keywords.iter().position(|it| *it == names);
        let place = known.unwrap_or_else(|| {
            keywords.push(names);
            keywords.len() - 1
        });
        let count = call.args.len() + call.named.len();
        Ok((count as u16, place as u16))
    }

    /// Interns a method name, or returns an error if no such method exists.
    pub(super) fn method(&mut self, at: At, name: &str) -> Read<Name> {
        if self.methods().any(|known| known == name) {
            return Ok(self.word(name));
        }
        let why = match name {
            "format" => say!("script.use_f_string"),
            "randint" => say!("script.use_random"),
            _ => say!("script.no_method", name = name),
        };
        wrong(at, with_guess(why, name, self.methods()))
    }

    /// Matches a call to the built-in `ask(…)`.
    pub(super) fn is_ask(&self, expr: &Expr) -> bool {
        let ExprKind::Call(call) = &expr.kind else {
            return false;
        };
        matches!(&call.function.kind, ExprKind::Name(name) if name == "ask" && !self.is_taken(name))
    }

    /// Matches `ask(…).method(…)`.
    pub(super) fn is_asking(&self, expr: &Expr) -> bool {
        let ExprKind::Call(call) = &expr.kind else {
            return false;
        };
        matches!(&call.function.kind, ExprKind::Attribute(of, _) if self.is_ask(of))
    }
}
