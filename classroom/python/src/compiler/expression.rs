//! Compiles expressions.

use quorate_core::msg;

use super::Compiler;
use super::functions::constant_value;
use super::suggest::with_suggestion;
use crate::ast::{BinaryOp, CompareOp, Expr, ExprKind, SourceOffset};
use crate::builtins::{self, builtin_value, comparisons, format, library};
use crate::bytecode::{BUILTIN_VARIABLES, Instruction};
use crate::value::{Val, str_value};

impl Compiler {
    /// Emits code that pushes the value of `expr`.
    pub(super) fn compile_expr(&mut self, expr: &Expr) {
        let offset = expr.offset;
        if let Some(name) = self.qualified_name(expr) {
            return self.compile_library_name(offset, &name);
        }
        if let Some(method) = view_used_as_set(expr).filter(|method| !self.is_method(method)) {
            self.diagnostics
                .unsupported_feature(offset, &format!("….{method}() &, |, -, ==, <= …"));
        }
        match &expr.kind {
            ExprKind::List(items) if has_star(items) => {
                self.compile_spread(offset, items, "list");
            }
            ExprKind::Tuple(items) if has_star(items) => {
                self.compile_spread(offset, items, "tuple");
            }
            ExprKind::Set(items) if has_star(items) => self.compile_spread(offset, items, "set"),
            ExprKind::Starred(_) => self
                .diagnostics
                .error(offset, msg!("python.misplaced_star")),
            ExprKind::Named(target, value) => {
                self.compile_then_emit(offset, value, Instruction::Duplicate(1));
                self.compile_store(target);
            }
            // A type alias such as `Tuple[int, int]` can only be used in annotations.
            ExprKind::Subscript(generic, _) if self.is_generic_type(generic) => {
                self.emit_constant(offset, &builtin_value(library::TYPE_ALIAS));
            }
            ExprKind::Literal(value) => self.emit_constant(offset, value),
            ExprKind::Identifier(name) => self.compile_name(offset, name),
            ExprKind::FString(parts) => self.compile_f_string(offset, parts),
            ExprKind::List(items) => {
                self.compile_collection(offset, items, Instruction::BuildList);
            }
            ExprKind::Tuple(items) => {
                let is_value_param = |item: &Expr| matches!(&item.kind, ExprKind::Identifier(name) if *name == self.value_param);
                if let (Some(index), None) = (
                    items.iter().position(is_value_param),
                    self.program.value_position,
                ) {
                    self.program.value_position = Some((items.len(), index));
                }
                self.compile_collection(offset, items, Instruction::BuildTuple);
            }
            ExprKind::Set(items) => {
                self.compile_collection(offset, items, Instruction::BuildSet);
            }
            ExprKind::Dict(pairs) => {
                for (key, value) in pairs {
                    self.compile_expr(key);
                    self.compile_expr(value);
                }
                self.builder
                    .emit(offset, Instruction::BuildDict(pairs.len() as u16));
            }
            ExprKind::Not(operand) => self.compile_then_emit(offset, operand, Instruction::Not),
            ExprKind::Negate(operand) => {
                self.compile_then_emit(offset, operand, Instruction::Negate);
            }
            ExprKind::Binary(first, rest) => {
                self.compile_expr(first);
                for (offset, operator, next) in rest {
                    self.compile_then_emit(*offset, next, Instruction::Binary(*operator));
                }
            }
            ExprKind::Compare(first, rest) => self.compile_comparison(first, rest),
            ExprKind::And(parts) => self.compile_short_circuit(false, parts),
            ExprKind::Or(parts) => self.compile_short_circuit(true, parts),
            ExprKind::Conditional {
                condition,
                if_true,
                if_false,
            } => {
                self.compile_expr(condition);
                let else_jump = self.builder.emit_jump(offset, Instruction::JumpIfFalse(0));
                self.compile_expr(if_true);
                let end = self.builder.emit_jump(offset, Instruction::Jump(0));
                self.builder.patch_jump(else_jump);
                self.compile_expr(if_false);
                self.builder.patch_jump(end);
            }
            ExprKind::Attribute(operand, name) => self.compile_attribute(offset, operand, name),
            ExprKind::Subscript(operand, index) => {
                self.compile_expr(operand);
                self.compile_then_emit(offset, index, Instruction::GetIndex);
            }
            ExprKind::Slice(operand, parts) => {
                self.compile_expr(operand);
                for part in parts {
                    match part {
                        Some(part) => self.compile_expr(part),
                        None => self.emit_constant(offset, &Val::None),
                    }
                }
                self.builder.emit(offset, Instruction::Slice);
            }
            ExprKind::Call(call) => self.compile_call(offset, call),
            ExprKind::Lambda(params, body) => self.compile_lambda(offset, params, body),
            ExprKind::Comprehension(comprehension) => {
                self.compile_comprehension(offset, comprehension);
            }
        }
    }

    pub(super) fn emit_constant(&mut self, offset: SourceOffset, value: &Val) {
        let index = self.add_constant(value);
        self.builder.emit(offset, Instruction::LoadConst(index));
    }

    /// Compiles `operand`, then emits `op`.
    fn compile_then_emit(&mut self, offset: SourceOffset, operand: &Expr, op: Instruction) {
        self.compile_expr(operand);
        self.builder.emit(offset, op);
    }

    fn compile_collection(
        &mut self,
        offset: SourceOffset,
        items: &[Expr],
        op: fn(u16) -> Instruction,
    ) {
        items.iter().for_each(|item| self.compile_expr(item));
        self.builder.emit(offset, op(items.len() as u16));
    }

    /// Compiles a collection with starred items, such as `(a, *b)`, by building a list first.
    /// `constructor` names the built-in that creates the collection.
    pub(super) fn compile_spread(
        &mut self,
        offset: SourceOffset,
        items: &[Expr],
        constructor: &str,
    ) {
        self.emit_constant(offset, &builtin_value(constructor));
        self.builder.emit(offset, Instruction::BuildList(0));
        for item in items {
            if let ExprKind::Starred(iterable) = &item.kind {
                self.compile_then_emit(item.offset, iterable, Instruction::InPlace(BinaryOp::Add));
            } else {
                self.compile_then_emit(item.offset, item, Instruction::Append(0));
            }
        }
        self.builder.emit(offset, Instruction::Call(1, 0));
    }

    fn compile_f_string(&mut self, offset: SourceOffset, parts: &[(Expr, String)]) {
        for (part, spec) in parts {
            self.compile_expr(part);
            if !spec.is_empty() {
                if !format::is_supported_spec(spec) {
                    self.diagnostics
                        .latent(part.offset, msg!("python.format", format = spec.as_str()));
                }
                let spec = self.add_constant(&str_value(spec));
                self.builder.emit(part.offset, Instruction::Format(spec));
            }
        }
        self.builder
            .emit(offset, Instruction::Concat(parts.len() as u16));
    }

    /// Compiles `and` (if `jump_if` is false) or `or` (if true), with short-circuit evaluation.
    fn compile_short_circuit(&mut self, jump_if: bool, parts: &[Expr]) {
        let mut end_jumps = Vec::new();
        for (index, part) in parts.iter().enumerate() {
            self.compile_expr(part);
            if index + 1 < parts.len() {
                let jump = Instruction::JumpOrPop { jump_if, target: 0 };
                end_jumps.push(self.builder.emit_jump(part.offset, jump));
            }
        }
        end_jumps
            .into_iter()
            .for_each(|end| self.builder.patch_jump(end));
    }

    /// Compiles a comparison chain such as `a < b <= c`. Each middle operand is evaluated once and
    /// kept in a temporary slot.
    fn compile_comparison(&mut self, first: &Expr, rest: &[(CompareOp, Expr)]) {
        self.compile_expr(first);
        let mut end_jumps = Vec::new();
        let mut previous = first;
        for (index, (comparison, next)) in rest.iter().enumerate() {
            if matches!(comparison, CompareOp::Is | CompareOp::IsNot) {
                let mut constants = [previous, next].into_iter().filter_map(constant_value);
                if constants.any(|constant| !comparisons::has_identity(&constant)) {
                    self.diagnostics
                        .latent(next.offset, msg!("python.identity"));
                }
            }
            previous = next;
            self.compile_expr(next);
            if index + 1 == rest.len() {
                self.builder
                    .emit(next.offset, Instruction::Compare(*comparison));
                break;
            }
            let middle = self.builder.add_slot(None);
            self.builder.emit(next.offset, Instruction::Duplicate(1));
            self.builder.emit(next.offset, Instruction::Store(middle));
            self.builder
                .emit(next.offset, Instruction::Compare(*comparison));
            let jump_if = false;
            end_jumps.push(
                self.builder
                    .emit_jump(next.offset, Instruction::JumpOrPop { jump_if, target: 0 }),
            );
            self.builder.emit(next.offset, Instruction::Load(middle));
        }
        end_jumps
            .into_iter()
            .for_each(|end| self.builder.patch_jump(end));
    }

    fn compile_attribute(&mut self, offset: SourceOffset, object: &Expr, name: &str) {
        self.check_not_overridden(offset, object, name);
        let is_known = self.attributes.iter().any(|item| item == name) || self.is_method(name);
        if self.is_node_self(object) && !is_known {
            if library::is_special_name(name) {
                return self.diagnostics.unsupported_feature(offset, name);
            }
            if BUILTIN_VARIABLES.iter().any(|(value, _)| *value == name) {
                return self
                    .diagnostics
                    .error(offset, msg!("python.without_self", name = name));
            }
            let attributes = self.attributes.iter().map(String::as_str);
            let candidates = attributes.chain(self.method_names());
            let message = msg!("python.never_set", name = name);
            return self
                .diagnostics
                .error(offset, with_suggestion(message, name, candidates));
        }
        self.compile_expr(object);
        let name = self.intern(name);
        self.builder.emit(offset, Instruction::GetAttribute(name));
    }

    fn compile_name(&mut self, offset: SourceOffset, name: &str) {
        let builtin_variable = BUILTIN_VARIABLES
            .iter()
            .find(|(candidate, _)| *candidate == name);
        let op = if let Some(slot) = self.builder.find_local(name) {
            if self.builder.cells.contains(&slot) {
                Instruction::LoadCell(slot)
            } else {
                Instruction::Load(slot)
            }
        } else if let Some(class) = self.class_body_defining(name) {
            self.emit_class(offset, class);
            Instruction::GetAttribute(self.intern(name))
        } else if let Some(index) = self.global_index(name) {
            Instruction::LoadGlobal(index)
        } else if let Some(code) = self.function_index(name) {
            Instruction::LoadConst(self.add_constant(&Val::Function(code)))
        } else if let Some(class) = self.class_index(name) {
            self.emit_class(offset, class);
            return;
        } else if let Some((_, op)) = builtin_variable {
            *op
        } else if name == "sleep" {
            return self.diagnostics.error(offset, msg!("python.sleep"));
        } else if let Some(value) = library::lookup(name) {
            Instruction::LoadConst(self.add_constant(&value))
        } else {
            return self.report_undefined_name(offset, name);
        };
        self.builder.emit(offset, op);
    }

    /// Reports an undefined name, with a suggestion if there is one.
    fn report_undefined_name(&mut self, offset: SourceOffset, name: &str) {
        if self.is_method(name) || self.attributes.iter().any(|item| item == name) {
            let message = msg!("python.write_self", name = name);
            // `id` is also a built-in function.
            if library::is_unsupported_builtin(name) {
                return self.diagnostics.unsupported(offset, message);
            }
            return self.diagnostics.error(offset, message);
        }
        if library::is_unsupported_builtin(name) || self.has_wildcard_import {
            return self.diagnostics.unsupported_feature(offset, name);
        }
        let locals = self.builder.locals.iter().map(|(name, _)| name.as_str());
        let globals = self.program.globals.iter();
        let candidates = locals
            .chain(globals.map(|item| self.program.resolve(*item)))
            .chain(self.functions.iter().map(|(name, _)| name.as_str()))
            .chain(BUILTIN_VARIABLES.iter().map(|(name, _)| *name))
            .chain(builtins::function_names())
            .chain(["None", "True", "False"]);
        let message = msg!("python.undefined_name", name = name);
        self.diagnostics
            .error(offset, with_suggestion(message, name, candidates));
    }
}

/// Returns `keys` or `items` if `expr` applies a set operator or a comparison to the result of that
/// method. It is a list here, and a set in CPython.
fn view_used_as_set(expr: &Expr) -> Option<&str> {
    let operands: Vec<&Expr> = match &expr.kind {
        ExprKind::Binary(first, rest) if rest.iter().all(|(_, op, _)| op.applies_to_sets()) => rest
            .iter()
            .map(|(.., next)| next)
            .chain([&**first])
            .collect(),
        ExprKind::Compare(first, rest) if rest.iter().all(|(op, _)| op.compares_contents()) => rest
            .iter()
            .map(|(_, next)| next)
            .chain([&**first])
            .collect(),
        _ => return None,
    };
    operands
        .into_iter()
        .find_map(|operand| match &operand.kind {
            ExprKind::Call(call) => match &call.function.kind {
                ExprKind::Attribute(_, method) if method == "keys" || method == "items" => {
                    Some(method.as_str())
                }
                _ => None,
            },
            _ => None,
        })
}

pub(super) fn has_star(items: &[Expr]) -> bool {
    items
        .iter()
        .any(|item| matches!(item.kind, ExprKind::Starred(_)))
}
