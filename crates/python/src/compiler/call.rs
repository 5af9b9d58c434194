//! Compiles calls to functions, methods and remote nodes.

use quorate_core::msg;

use super::Compiler;
use super::suggest::with_suggestion;
use crate::ast::{Call, CompileResult, Expr, ExprKind, SourceOffset, Symbol, compile_error};
use crate::bytecode::Instruction;
use crate::quorum_inference::NameScope;

impl Compiler {
    pub(super) fn compile_call(&mut self, offset: SourceOffset, call: &Call) -> CompileResult<()> {
        match &call.function.kind {
            ExprKind::Identifier(name) if !self.is_user_defined(name) => {
                match (name.as_str(), &call.args[..]) {
                    ("any" | "all", [receiver]) => {
                        return self.compile_any_or_all(offset, name == "any", receiver);
                    }
                    ("sleep", [time]) if call.keyword_args.is_empty() => {
                        self.compile_expr(time)?;
                        self.builder.emit(offset, Instruction::Sleep);
                        return Ok(());
                    }
                    ("sleep", _) => return compile_error(offset, msg!("python.sleep")),
                    _ => {}
                }
            }
            ExprKind::Attribute(receiver, method)
                if self.is_method(method) || !self.is_attribute(method) =>
            {
                self.compile_expr(receiver)?;
                let (args, keywords) = self.compile_arguments(call)?;
                let name = self.resolve_method(call.function.offset, method)?;
                self.builder.emit(
                    call.function.offset,
                    Instruction::CallMethod(name, args, keywords),
                );
                if self.is_method(method) {
                    self.builder.emit(offset, Instruction::Await);
                }
                return Ok(());
            }
            _ => {}
        }
        self.compile_expr(&call.function)?;
        let (args, keywords) = self.compile_arguments(call)?;
        self.builder.emit(offset, Instruction::Call(args, keywords));
        Ok(())
    }

    /// Returns whether `name` is a data attribute, which may hold a function.
    fn is_attribute(&self, name: &str) -> bool {
        self.attributes.iter().any(|existing| existing == name)
    }

    /// Compiles the arguments. Returns their count and the index of the call's keyword list.
    pub(super) fn compile_arguments(&mut self, call: &Call) -> CompileResult<(u16, u16)> {
        let keyword_values = call.keyword_args.iter().map(|(_, value)| value);
        for arg in call.args.iter().chain(keyword_values) {
            self.compile_expr(arg)?;
        }
        let names = call.keyword_args.iter().map(|(name, _)| self.intern(name));
        let names: Vec<Symbol> = names.collect();
        let keywords = &mut self.program.keywords;
        let existing = keywords.iter().position(|existing| *existing == names);
        let index = existing.unwrap_or_else(|| {
            keywords.push(names);
            keywords.len() - 1
        });
        let count = call.args.len() + call.keyword_args.len();
        Ok((count as u16, index as u16))
    }

    /// Interns a method name, or returns an error if no such method exists.
    pub(super) fn resolve_method(
        &mut self,
        offset: SourceOffset,
        name: &str,
    ) -> CompileResult<Symbol> {
        if self.method_names().any(|existing| existing == name) {
            return Ok(self.intern(name));
        }
        let message = match name {
            "format" => msg!("python.use_f_string"),
            "randint" => msg!("python.use_random"),
            _ => msg!("python.no_method", name = name),
        };
        compile_error(offset, with_suggestion(message, name, self.method_names()))
    }

    /// Matches a call to the built-in `ask(…)`.
    pub(super) fn is_ask(&self, expr: &Expr) -> bool {
        let ExprKind::Call(call) = &expr.kind else {
            return false;
        };
        matches!(&call.function.kind, ExprKind::Identifier(name) if name == "ask" && !self.is_user_defined(name))
    }

    /// Matches `ask(…).method(…)`.
    pub(super) fn is_ask_call(&self, expr: &Expr) -> bool {
        let ExprKind::Call(call) = &expr.kind else {
            return false;
        };
        matches!(&call.function.kind, ExprKind::Attribute(receiver, _) if self.is_ask(receiver))
    }
}
