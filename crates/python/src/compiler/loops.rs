//! Compiles `while` and `for`.

use super::Compiler;
use super::builder::{Block, LoopBlock};
use crate::ast::{BinaryOp, CompileResult, Expr, ExprKind, ForLoop, SourceOffset, Stmt};
use crate::bytecode::Instruction;
use crate::value::Val;

impl Compiler {
    pub(super) fn compile_while(
        &mut self,
        offset: SourceOffset,
        condition: &Expr,
        body: &[Stmt],
        else_block: &[Stmt],
    ) -> CompileResult<()> {
        let head = self.builder.next_pc();
        self.compile_expr(condition)?;
        let end = self.builder.emit_jump(offset, Instruction::JumpIfFalse(0));
        let break_jumps = self.compile_loop_body(offset, head, 0, body)?;
        self.finish_loop(end, break_jumps, else_block)
    }

    pub(super) fn compile_for(
        &mut self,
        offset: SourceOffset,
        for_loop: &ForLoop,
    ) -> CompileResult<()> {
        let enumerated = self.match_enumerate(for_loop);
        let (target, iterable) = match &enumerated {
            Some(enumerate_loop) => (enumerate_loop.item, enumerate_loop.iterable),
            None => (&for_loop.target, &for_loop.iterable),
        };
        let counter_slot = match &enumerated {
            Some(enumerate_loop) => Some(self.init_counter(offset, enumerate_loop)?),
            None => None,
        };
        self.compile_expr(iterable)?;
        let consume = self.is_ask_call(iterable);
        self.builder
            .emit(iterable.offset, Instruction::StartLoop { consume });
        let head = self.builder.next_pc();
        let end = self
            .builder
            .emit_jump(for_loop.iterable.offset, Instruction::NextItem(0));
        if let (Some(slot), Some(enumerate_loop)) = (counter_slot, &enumerated) {
            self.builder.emit(offset, Instruction::Load(slot));
            self.emit_constant(offset, &Val::Int(1));
            self.builder
                .emit(offset, Instruction::Binary(BinaryOp::Add));
            self.builder.emit(offset, Instruction::Duplicate(1));
            self.builder.emit(offset, Instruction::Store(slot));
            self.compile_store(enumerate_loop.index_target)?;
        }
        self.compile_store(target)?;
        let break_jumps = self.compile_loop_body(offset, head, 2, &for_loop.body)?;
        self.finish_loop(end, break_jumps, &for_loop.else_block)
    }

    /// Matches `for i, item in enumerate(iterable, start)`. Such a loop is compiled inline so that
    /// it handles replies as they arrive; the built-in `enumerate` would wait for all of them.
    fn match_enumerate<'a>(&self, for_loop: &'a ForLoop) -> Option<EnumerateLoop<'a>> {
        let (ExprKind::Call(call), ExprKind::Tuple(target)) =
            (&for_loop.iterable.kind, &for_loop.target.kind)
        else {
            return None;
        };
        let is_enumerate =
            matches!(&call.function.kind, ExprKind::Identifier(name) if name == "enumerate");
        let ([index_target, item], true, false) =
            (&target[..], is_enumerate, self.is_user_defined("enumerate"))
        else {
            return None;
        };
        let (iterable, start) = match (&call.args[..], &call.keyword_args[..]) {
            ([iterable], []) => (iterable, None),
            ([iterable, start], []) => (iterable, Some(start)),
            ([iterable], [(name, start)]) if name == "start" => (iterable, Some(start)),
            _ => return None,
        };
        index_target.as_identifier()?;
        Some(EnumerateLoop {
            index_target,
            item,
            iterable,
            start,
        })
    }

    /// Allocates a temporary slot for the `enumerate` counter and initializes it to `start - 1`.
    fn init_counter(
        &mut self,
        offset: SourceOffset,
        enumerated: &EnumerateLoop<'_>,
    ) -> CompileResult<u16> {
        match enumerated.start {
            Some(start) => self.compile_expr(start)?,
            None => self.emit_constant(offset, &Val::Int(0)),
        }
        self.emit_constant(offset, &Val::Int(1));
        self.builder
            .emit(offset, Instruction::Binary(BinaryOp::Subtract));
        let slot = self.builder.add_slot(None);
        self.builder.emit(offset, Instruction::Store(slot));
        Ok(slot)
    }

    /// Compiles a loop body and returns its unpatched `break` jumps.
    fn compile_loop_body(
        &mut self,
        offset: SourceOffset,
        head: u32,
        stack_size: u16,
        body: &[Stmt],
    ) -> CompileResult<Vec<usize>> {
        let break_jumps = Vec::new();
        self.builder.blocks.push(Block::Loop(LoopBlock {
            head,
            break_jumps,
            stack_size,
        }));
        self.compile_block(body)?;
        self.builder.emit(offset, Instruction::Jump(head));
        match self.builder.blocks.pop() {
            Some(Block::Loop(block)) => Ok(block.break_jumps),
            _ => unreachable!("the loop was pushed above"),
        }
    }

    /// Compiles the `else` block and patches the `break` jumps to skip it.
    fn finish_loop(
        &mut self,
        end: usize,
        break_jumps: Vec<usize>,
        else_block: &[Stmt],
    ) -> CompileResult<()> {
        self.builder.patch_jump(end);
        self.compile_block(else_block)?;
        break_jumps
            .into_iter()
            .for_each(|exit| self.builder.patch_jump(exit));
        Ok(())
    }
}

/// The parts of a loop over `enumerate(…)`.
struct EnumerateLoop<'a> {
    index_target: &'a Expr,
    item: &'a Expr,
    iterable: &'a Expr,
    start: Option<&'a Expr>,
}
