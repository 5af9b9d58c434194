//! Compiles comprehensions, generator expressions, `any`, `all` and `next` to inline loops.

use super::Compiler;
use super::names::{comprehension_parts, for_each_leaf, lambda_names};
use crate::ast::{Comprehension, ComprehensionKind, Expr, ExprKind, ForClause, SourceOffset};
use crate::builtins::builtin_value;
use crate::bytecode::Instruction;
use crate::value::Val;

impl Compiler {
    /// Compiles a list, set or dict comprehension. A generator expression is evaluated eagerly as a
    /// list.
    pub(super) fn compile_comprehension(
        &mut self,
        offset: SourceOffset,
        comprehension: &Comprehension,
    ) {
        let empty = match comprehension.kind {
            ComprehensionKind::List => Instruction::BuildList(0),
            ComprehensionKind::Generator => Instruction::BuildGenerator,
            ComprehensionKind::Set => Instruction::BuildSet(0),
            ComprehensionKind::Dict => Instruction::BuildDict(0),
        };
        self.builder.emit(offset, empty);
        if comprehension.kind == ComprehensionKind::Generator {
            let outer_loop = comprehension.clauses[0].iterable.offset;
            self.program.eager_generators.push(outer_loop);
        }
        // Each loop keeps two values on the stack, above the collection being built.
        let depth = 2 * comprehension.clauses.len() as u16;
        self.compile_loops(comprehension, &mut |compiler| {
            compiler.compile_expr(&comprehension.element);
            let append_op = match &comprehension.value {
                Some(value) => {
                    compiler.compile_expr(value);
                    Instruction::InsertPair(depth)
                }
                None => Instruction::Append(depth),
            };
            compiler.builder.emit(offset, append_op);
        });
    }

    /// Compiles `any(…)` or `all(…)` with short-circuit evaluation: iteration stops at the first
    /// element that determines the result. A loop over RPC replies therefore does not wait for the
    /// outstanding ones.
    pub(super) fn compile_any_or_all(
        &mut self,
        offset: SourceOffset,
        is_any: bool,
        iterable: &Expr,
    ) {
        let identity;
        let comprehension = match &iterable.kind {
            ExprKind::Comprehension(comprehension)
                if comprehension.kind == ComprehensionKind::Generator =>
            {
                &**comprehension
            }
            _ => {
                identity = identity_generator(iterable);
                &identity
            }
        };
        let mut exit_jumps = Vec::new();
        self.compile_loops(comprehension, &mut |compiler| {
            compiler.compile_expr(&comprehension.element);
            let body = &mut compiler.builder;
            if is_any {
                body.emit(offset, Instruction::Not);
            }
            let decided_jump = body.emit_jump(offset, Instruction::JumpIfFalse(0));
            let next = body.emit_jump(offset, Instruction::Jump(0));
            body.patch_jump(decided_jump);
            body.emit(
                offset,
                Instruction::Pop(2 * comprehension.clauses.len() as u16),
            );
            compiler.emit_constant(offset, &Val::Bool(is_any));
            exit_jumps.push(compiler.builder.emit_jump(offset, Instruction::Jump(0)));
            compiler.builder.patch_jump(next);
        });
        self.emit_constant(offset, &Val::Bool(!is_any));
        exit_jumps
            .into_iter()
            .for_each(|jump| self.builder.patch_jump(jump));
    }

    /// Compiles `next(iterator, default)`. A generator expression is only evaluated up to its first
    /// element, so a loop over RPC replies does not wait for the outstanding ones.
    pub(super) fn compile_next(
        &mut self,
        offset: SourceOffset,
        iterator: &Expr,
        default: Option<&Expr>,
    ) {
        let mut found_jump = 0;
        let default_slot;
        if let ExprKind::Comprehension(generator) = &iterator.kind
            && generator.kind == ComprehensionKind::Generator
        {
            default_slot = self.compile_to_slot(default);
            let loop_values = 2 * generator.clauses.len() as u16;
            self.compile_loops(generator, &mut |compiler| {
                compiler.compile_expr(&generator.element);
                compiler
                    .builder
                    .emit(offset, Instruction::Rotate(loop_values));
                compiler.builder.emit(offset, Instruction::Pop(loop_values));
                found_jump = compiler.builder.emit_jump(offset, Instruction::Jump(0));
            });
        } else {
            self.compile_expr(iterator);
            default_slot = self.compile_to_slot(default);
            let exhausted_jump = self.builder.emit_jump(offset, Instruction::Advance(0));
            found_jump = self.builder.emit_jump(offset, Instruction::Jump(0));
            self.builder.patch_jump(exhausted_jump);
        }
        if let Some(slot) = default_slot {
            self.builder.emit(offset, Instruction::Load(slot));
        } else {
            self.emit_constant(offset, &builtin_value("StopIteration"));
            self.builder.emit(offset, Instruction::Raise);
        }
        self.builder.patch_jump(found_jump);
    }

    /// Evaluates an optional argument into a temporary slot, and returns the slot.
    fn compile_to_slot(&mut self, argument: Option<&Expr>) -> Option<u16> {
        let argument = argument?;
        self.compile_expr(argument);
        let slot = self.builder.add_slot(None);
        self.builder.emit(argument.offset, Instruction::Store(slot));
        Some(slot)
    }

    /// Compiles one nested loop per clause, and calls `emit_body` to emit the innermost body.
    fn compile_loops(
        &mut self,
        comprehension: &Comprehension,
        emit_body: &mut dyn FnMut(&mut Compiler),
    ) {
        let offset = comprehension.element.offset;
        let shared = lambda_names(comprehension_parts(comprehension));
        let mut cells = Vec::new();
        for clause in &comprehension.clauses {
            for_each_leaf(&clause.target, &mut |leaf| {
                if let Some(name) = leaf.as_identifier().filter(|name| shared.contains(name)) {
                    let symbol = self.intern(name);
                    let slot = self.builder.add_slot(Some(symbol));
                    self.emit_constant(offset, &Val::Unbound);
                    self.builder.emit(offset, Instruction::Store(slot));
                    self.builder.make_cell(offset, slot);
                    cells.push((name, slot));
                }
            });
        }
        self.compile_clauses(&comprehension.clauses, &cells, emit_body);
    }

    /// `cells` are the names and slots of the loop variables that lambdas share.
    fn compile_clauses(
        &mut self,
        clauses: &[ForClause],
        cells: &[(&str, u16)],
        emit_body: &mut dyn FnMut(&mut Compiler),
    ) {
        let Some((clause, rest)) = clauses.split_first() else {
            return emit_body(self);
        };
        let outer_local_count = self.builder.locals.len();
        let next = self.compile_loop_header(&clause.target, &clause.iterable, Some(cells));
        for condition in &clause.conditions {
            self.compile_expr(condition);
            self.builder.emit(condition.offset, Instruction::Not);
            let pass_jump = self
                .builder
                .emit_jump(condition.offset, Instruction::JumpIfFalse(0));
            self.builder
                .emit(condition.offset, Instruction::Jump(next as u32));
            self.builder.patch_jump(pass_jump);
        }
        self.compile_clauses(rest, cells, emit_body);
        self.builder.locals.truncate(outer_local_count);
        self.end_loop(clause.iterable.offset, next);
    }

    fn end_loop(&mut self, offset: SourceOffset, next: usize) {
        self.builder.emit(offset, Instruction::Jump(next as u32));
        self.builder.patch_jump(next);
    }
}

/// Builds the generator `x for x in iterable`. The variable's name is empty, so it cannot collide
/// with a user's.
fn identity_generator(iterable: &Expr) -> Comprehension {
    let offset = iterable.offset;
    let variable = Expr {
        offset,
        kind: ExprKind::Identifier(String::new()),
    };
    Comprehension {
        kind: ComprehensionKind::Generator,
        element: variable.clone(),
        value: None,
        clauses: vec![ForClause {
            target: variable,
            iterable: iterable.clone(),
            conditions: Vec::new(),
        }],
    }
}
