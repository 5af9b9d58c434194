//! Compiles calls to functions, methods and remote nodes.

use quorate_core::msg;

use super::Compiler;
use super::expression::has_star;
use super::suggest::with_suggestion;
use crate::ast::{Call, Expr, ExprKind, SourceOffset, Symbol};
use crate::builtins::{Builtin, BuiltinId, library, methods_named};
use crate::bytecode::{Instruction, SPREAD_KEYWORD};
use crate::error::{VmError, unsupported};
use crate::value::str_value;

impl Compiler {
    pub(super) fn compile_call(&mut self, offset: SourceOffset, call: &Call) {
        if let Some(direct_call) = self.resolve_class_call(call) {
            return self.compile_call(offset, &direct_call);
        }
        if self.compile_library_call(offset, call) {
            return;
        }
        match &call.function.kind {
            ExprKind::Identifier(name) if !self.is_user_defined(name) && !has_star(&call.args) => {
                match (name.as_str(), &call.args[..], &call.keyword_args[..]) {
                    ("any" | "all", [iterable], []) => {
                        return self.compile_any_or_all(offset, name == "any", iterable);
                    }
                    ("next", [iterator, default @ ..], []) if default.len() <= 1 => {
                        return self.compile_next(offset, iterator, default.first());
                    }
                    ("dict", [], entries @ [_, ..]) => {
                        let key = |name: &str| Expr::literal(offset, str_value(name));
                        let pairs = entries
                            .iter()
                            .map(|(name, value)| (key(name), value.clone()));
                        return self.compile_expr(&Expr {
                            offset,
                            kind: ExprKind::Dict(pairs.collect()),
                        });
                    }
                    ("sleep", [duration], []) => {
                        self.compile_expr(duration);
                        self.builder.emit(offset, Instruction::Sleep);
                        return;
                    }
                    ("sleep", ..) => self.diagnostics.error(offset, msg!("python.sleep")),
                    _ => {}
                }
            }
            ExprKind::Attribute(receiver, method) if self.is_builtin_call(receiver, "super") => {
                return self.compile_super_call(receiver, method, call);
            }
            ExprKind::Attribute(receiver, method)
                if self.qualified_name(&call.function).is_none() =>
            {
                if !self.is_defined_member(method) {
                    self.check_arguments(call, &methods_named(method));
                }
                self.compile_expr(receiver);
                let (args, keywords) = self.compile_arguments(call);
                let name = self.resolve_method(call.function.offset, method);
                self.builder.emit(
                    call.function.offset,
                    Instruction::CallMethod(name, args, keywords),
                );
                if self.is_method(method) {
                    self.builder.emit(offset, Instruction::Await);
                }
                return;
            }
            _ => {}
        }
        self.check_callee(call);
        self.compile_expr(&call.function);
        let (args, keywords) = self.compile_arguments(call);
        self.builder.emit(offset, Instruction::Call(args, keywords));
    }

    /// Notes what the VM refuses in a call of a built-in function or an enum.
    fn check_callee(&mut self, call: &Call) {
        let identifier = call.function.as_identifier();
        if let Some(name) = identifier.filter(|name| self.is_enum(name)) {
            let error = unsupported(&format!("{name}(…)"));
            self.diagnostics.latent(call.function.offset, error.message);
        }
        let identifier = identifier.filter(|name| !self.is_user_defined(name));
        let name = self.qualified_name(&call.function);
        if let Some(function) = name
            .as_deref()
            .or(identifier)
            .and_then(BuiltinId::from_name)
        {
            self.check_arguments(call, &[function.signature()]);
        }
    }

    /// Notes the arguments that CPython accepts, but that all the built-ins in `callees` refuse.
    fn check_arguments(&mut self, call: &Call, callees: &[&Builtin]) {
        let mut check = |refusal: &dyn Fn(&Builtin) -> Option<VmError>| {
            let errors: Option<Vec<_>> = callees.iter().map(|callee| refusal(callee)).collect();
            if let Some(error) = errors.and_then(|mut errors| errors.pop()) {
                self.diagnostics.latent(call.function.offset, error.message);
            }
        };
        for (keyword, _) in &call.keyword_args {
            check(&|callee| callee.unsupported_keyword(keyword));
        }
        if !has_star(&call.args) {
            check(&|callee| callee.unsupported_count(call.args.len()));
        }
    }

    /// Compiles the arguments. Returns their count and the index of the call's keyword list.
    pub(super) fn compile_arguments(&mut self, call: &Call) -> (u16, u16) {
        let mut names: Vec<Symbol> = Vec::new();
        let mut positional_count = 0;
        if has_star(&call.args) {
            self.compile_spread(call.function.offset, &call.args, "list");
            names.push(self.intern(SPREAD_KEYWORD));
        } else {
            call.args.iter().for_each(|arg| self.compile_expr(arg));
            positional_count = call.args.len();
        }
        for (name, value) in &call.keyword_args {
            self.compile_expr(value);
            names.push(self.intern(name));
        }
        let count = positional_count + names.len();
        let keywords = &mut self.program.keywords;
        let existing = keywords.iter().position(|existing| *existing == names);
        let index = existing.unwrap_or_else(|| {
            keywords.push(names);
            keywords.len() - 1
        });
        (count as u16, index as u16)
    }

    /// Returns whether the program has a method or an attribute with this name, in any class.
    fn is_defined_member(&self, name: &str) -> bool {
        let mut methods = self.program.classes.iter().flat_map(|class| &class.methods);
        methods.any(|(method, _)| self.program.resolve(*method) == name)
            || self.attributes.iter().any(|attribute| attribute == name)
    }

    /// Interns a method name, and reports an error if no such method exists.
    pub(super) fn resolve_method(&mut self, offset: SourceOffset, name: &str) -> Symbol {
        // An attribute may hold a function.
        let exists = self.is_defined_member(name) || !methods_named(name).is_empty();
        if !exists && library::is_unsupported_attribute(None, name) {
            self.diagnostics
                .unsupported_feature(offset, &format!(".{name}()"));
        } else if !exists {
            let message = msg!("python.no_method", name = name);
            let message = with_suggestion(message, name, self.method_names());
            self.diagnostics.error(offset, message);
        }
        self.intern(name)
    }

    /// Matches a call to the named built-in function, unless the program redefines that name.
    pub(super) fn is_builtin_call(&self, expr: &Expr, name: &str) -> bool {
        matches!(&expr.kind, ExprKind::Call(call) if call.function.as_identifier() == Some(name))
            && !self.is_user_defined(name)
    }

    /// Matches `ask(…).method(…)`.
    pub(super) fn is_ask_call(&self, expr: &Expr) -> bool {
        let ExprKind::Call(call) = &expr.kind else {
            return false;
        };
        matches!(&call.function.kind, ExprKind::Attribute(receiver, _) if self.is_builtin_call(receiver, "ask"))
    }
}
