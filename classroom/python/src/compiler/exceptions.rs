//! Compiles `try` and `raise`, and the statements that can jump through a `finally` clause.
//!
//! A `finally` clause is compiled once. Each early exit from the protected code records its kind in
//! a slot and jumps to the clause, which ends by dispatching on that slot to resume the exit.

use quorate_core::msg;

use super::Compiler;
use super::builder::{Block, CodeKind, Exit, FinallyBlock};
use crate::ast::{CompareOp, Expr, ExprKind, SourceOffset, Stmt, StmtKind, Try};
use crate::builtins::builtin_value;
use crate::builtins::library::HANDLER_TEST;
use crate::bytecode::{ExceptionHandler, Instruction};
use crate::value::Val;

impl Compiler {
    pub(super) fn compile_try(&mut self, offset: SourceOffset, stmt: &Try) {
        if stmt.finally_block.is_empty() {
            return self.compile_try_except(offset, stmt);
        }
        let exit_slot = self.builder.add_slot(None);
        let value_slot = self.builder.add_slot(None);
        self.builder.blocks.push(Block::Finally(FinallyBlock {
            exit_slot,
            value_slot,
            exits: Vec::new(),
        }));
        let start = self.builder.next_pc();
        self.compile_try_except(offset, stmt);
        self.emit_constant(offset, &Val::None);
        self.builder.emit(offset, Instruction::Store(exit_slot));
        let normal_jump = self.builder.emit_jump(offset, Instruction::Jump(0));
        self.begin_handler(start..self.builder.next_pc());
        self.emit_jump_to_finally(offset, Exit::Raise, self.builder.blocks.len() - 1);
        let Some(Block::Finally(FinallyBlock { mut exits, .. })) = self.builder.blocks.pop() else {
            unreachable!("the block was pushed above");
        };
        self.builder.patch_jump(normal_jump);
        for (_, jump) in &exits {
            self.builder.patch_jump(*jump);
        }
        self.compile_block(&stmt.finally_block);

        exits.sort_unstable();
        exits.dedup_by_key(|(exit, _)| *exit);
        for (exit, _) in exits {
            self.builder.emit(offset, Instruction::Load(exit_slot));
            self.emit_constant(offset, &Val::Int(exit as i64));
            self.builder
                .emit(offset, Instruction::Compare(CompareOp::Is));
            let next = self.builder.emit_jump(offset, Instruction::JumpIfFalse(0));
            if matches!(exit, Exit::Return | Exit::Raise) {
                self.builder.emit(offset, Instruction::Load(value_slot));
            }
            self.emit_exit(offset, exit);
            self.builder.patch_jump(next);
        }
    }

    /// Compiles a `try` statement without its `finally` clause.
    fn compile_try_except(&mut self, offset: SourceOffset, stmt: &Try) {
        let start = self.builder.next_pc();
        self.compile_block(&stmt.body);
        let end = self.builder.next_pc();
        self.compile_block(&stmt.else_block);
        if stmt.handlers.is_empty() {
            return;
        }
        let mut end_jumps = vec![self.builder.emit_jump(offset, Instruction::Jump(0))];
        self.begin_handler(start..end);
        let exception_slot = self.builder.add_slot(None);
        self.builder
            .emit(offset, Instruction::Store(exception_slot));
        self.builder.handled_exceptions.push(exception_slot);
        for clause in &stmt.handlers {
            let mut mismatch_jump = None;
            if let Some(class) = &clause.class {
                self.emit_constant(class.offset, &builtin_value(HANDLER_TEST));
                self.builder
                    .emit(class.offset, Instruction::Load(exception_slot));
                self.compile_expr(class);
                self.builder.emit(class.offset, Instruction::Call(2, 0));
                mismatch_jump = Some(
                    self.builder
                        .emit_jump(class.offset, Instruction::JumpIfFalse(0)),
                );
            }
            match &clause.target {
                Some(target) => self.compile_named_handler(target, exception_slot, &clause.body),
                None => self.compile_block(&clause.body),
            }
            end_jumps.push(self.builder.emit_jump(offset, Instruction::Jump(0)));
            if let Some(jump) = mismatch_jump {
                self.builder.patch_jump(jump);
            }
        }
        self.compile_raise(offset, None);
        self.builder.handled_exceptions.pop();
        for jump in end_jumps {
            self.builder.patch_jump(jump);
        }
    }

    /// Compiles the body of `except … as target`. However it ends, it leaves `target` unassigned.
    fn compile_named_handler(&mut self, target: &Expr, exception_slot: u16, body: &[Stmt]) {
        let offset = target.offset;
        self.builder.emit(offset, Instruction::Load(exception_slot));
        self.compile_store(target);
        let kind = StmtKind::Assign(vec![target.clone()], Expr::literal(offset, Val::Unbound));
        let protected = Try {
            body: body.to_vec(),
            handlers: Vec::new(),
            else_block: Vec::new(),
            finally_block: vec![Stmt { offset, kind }],
        };
        self.compile_try(offset, &protected);
    }

    /// Makes the next instruction the handler for exceptions in `range`.
    fn begin_handler(&mut self, range: std::ops::Range<u32>) {
        let target = self.builder.next_pc();
        let stack_size = self.builder.stack_size();
        self.builder.code.handlers.push(ExceptionHandler {
            range,
            target,
            stack_size,
        });
    }

    pub(super) fn compile_raise(&mut self, offset: SourceOffset, exception: Option<&Expr>) {
        match (exception, self.builder.handled_exceptions.last()) {
            (Some(exception), _) => self.compile_expr(exception),
            (None, Some(&slot)) => self.builder.emit(offset, Instruction::Load(slot)),
            (None, None) => self
                .diagnostics
                .unsupported(offset, msg!("python.bare_raise")),
        }
        self.emit_exit(offset, Exit::Raise);
    }

    pub(super) fn compile_return(&mut self, offset: SourceOffset, value: Option<&Expr>) {
        match (self.builder.kind, value) {
            (CodeKind::Module, _) => self.diagnostics.error(offset, msg!("python.no_function")),
            (CodeKind::Function, Some(value)) => self.compile_expr(value),
            (CodeKind::Constructor, Some(value))
                if !matches!(value.kind, ExprKind::Literal(Val::None)) =>
            {
                self.diagnostics
                    .unsupported_feature(offset, "def __init__(…): return …");
                self.compile_expr(value);
            }
            _ => self.builder.emit_default_result(offset),
        }
        self.emit_exit(offset, Exit::Return);
    }

    /// Compiles `break` or `continue`.
    pub(super) fn compile_loop_exit(&mut self, offset: SourceOffset, exit: Exit) {
        if !self
            .builder
            .blocks
            .iter()
            .any(|block| matches!(block, Block::Loop(_)))
        {
            let keyword = if exit == Exit::Break {
                "break"
            } else {
                "continue"
            };
            return self
                .diagnostics
                .error(offset, msg!("python.no_loop", word = keyword));
        }
        self.emit_exit(offset, exit);
    }

    /// Emits an exit, or a jump to the first `finally` clause on its way.
    fn emit_exit(&mut self, offset: SourceOffset, exit: Exit) {
        let builder = &mut self.builder;
        let intercepts = |block: &Block| match exit {
            Exit::Break | Exit::Continue => true,
            Exit::Return => matches!(block, Block::Finally(_)),
            // The exception table leads to the `finally` clause.
            Exit::Raise => false,
        };
        let Some(index) = builder.blocks.iter().rposition(intercepts) else {
            let op = if exit == Exit::Raise {
                Instruction::Raise
            } else {
                Instruction::Return
            };
            return builder.emit(offset, op);
        };
        // A `break` is two instructions, of which the second is the jump.
        let break_jump = builder.code.ops.len() + 1;
        match &mut builder.blocks[index] {
            Block::Finally(_) => self.emit_jump_to_finally(offset, exit, index),
            Block::Loop(block) if exit == Exit::Continue => {
                let head = block.head;
                builder.emit(offset, Instruction::Jump(head));
            }
            Block::Loop(block) => {
                block.break_jumps.push(break_jump);
                let stack_size = block.stack_size;
                builder.emit(offset, Instruction::Pop(stack_size));
                builder.emit(offset, Instruction::Jump(0));
            }
        }
    }

    /// Records `exit` and jumps to the `finally` clause of the block at `index`.
    fn emit_jump_to_finally(&mut self, offset: SourceOffset, exit: Exit, index: usize) {
        let total_stack_size = self.builder.stack_size();
        let mut inner_blocks = self.builder.blocks.split_off(index);
        let Block::Finally(block) = &mut inner_blocks[0] else {
            unreachable!("the caller passes the index of a `finally` block");
        };
        if matches!(exit, Exit::Return | Exit::Raise) {
            self.builder
                .emit(offset, Instruction::Store(block.value_slot));
        }
        let inner_stack_size = total_stack_size - self.builder.stack_size();
        self.builder
            .emit(offset, Instruction::Pop(inner_stack_size));
        self.emit_constant(offset, &Val::Int(exit as i64));
        self.builder
            .emit(offset, Instruction::Store(block.exit_slot));
        block
            .exits
            .push((exit, self.builder.emit_jump(offset, Instruction::Jump(0))));
        self.builder.blocks.append(&mut inner_blocks);
    }
}
