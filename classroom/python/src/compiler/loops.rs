//! Compiles `while` and `for`.

use super::Compiler;
use super::builder::{Block, LoopBlock};
use super::expression::has_star;
use super::names::for_each_leaf;
use crate::ast::{BinaryOp, Expr, ExprKind, ForLoop, SourceOffset, Stmt};
use crate::bytecode::Instruction;
use crate::error::unsupported;
use crate::value::Val;

impl Compiler {
    pub(super) fn compile_while(
        &mut self,
        offset: SourceOffset,
        condition: &Expr,
        body: &[Stmt],
        else_block: &[Stmt],
    ) {
        let head = self.builder.next_pc();
        self.compile_expr(condition);
        let end = self.builder.emit_jump(offset, Instruction::JumpIfFalse(0));
        let break_jumps = self.compile_loop_body(offset, head, 0, body);
        self.finish_loop(end, break_jumps, else_block);
    }

    pub(super) fn compile_for(&mut self, offset: SourceOffset, for_loop: &ForLoop) {
        let end = self.compile_loop_header(&for_loop.target, &for_loop.iterable, None);
        let head = end as u32;
        let break_jumps = self.compile_loop_body(offset, head, 2, &for_loop.body);
        self.finish_loop(end, break_jumps, &for_loop.else_block);
    }

    /// Emits code that starts a loop and assigns its next item to `target`. Returns the index of the
    /// unpatched instruction with which each iteration begins.
    ///
    /// In a comprehension, the target's variables shadow any others. Each gets its slot from
    /// `comprehension_cells`, or else a fresh one.
    pub(super) fn compile_loop_header(
        &mut self,
        target: &Expr,
        iterable: &Expr,
        comprehension_cells: Option<&[(&str, u16)]>,
    ) -> usize {
        let offset = iterable.offset;
        let enumerated = self.match_enumerate(target, iterable);
        let counter = enumerated
            .as_ref()
            .map(|parts| self.init_counter(offset, parts));
        let iterable = enumerated.as_ref().map_or(iterable, |parts| parts.iterable);
        self.compile_expr(iterable);
        if iterable
            .as_identifier()
            .is_some_and(|name| self.is_enum(name))
        {
            self.diagnostics
                .latent(offset, unsupported("for … in Class").message);
        }
        let consume = self.is_ask_call(iterable);
        self.builder
            .emit(offset, Instruction::StartLoop { consume });
        let next = self.builder.emit_jump(offset, Instruction::NextItem(0));
        for_each_leaf(target, &mut |leaf| {
            let Some((name, cells)) = leaf.as_identifier().zip(comprehension_cells) else {
                return;
            };
            if let Some((_, slot)) = cells.iter().find(|(shared, _)| *shared == name) {
                self.builder.locals.push((name.to_owned(), *slot));
            } else {
                self.add_local(name);
            }
        });
        let Some((slot, parts)) = counter.zip(enumerated) else {
            self.compile_store(target);
            return next;
        };
        self.builder.emit(offset, Instruction::Load(slot));
        self.emit_constant(offset, &Val::Int(1));
        self.builder
            .emit(offset, Instruction::Binary(BinaryOp::Add));
        self.builder.emit(offset, Instruction::Duplicate(1));
        self.builder.emit(offset, Instruction::Store(slot));
        self.compile_store(parts.index_target);
        self.compile_store(parts.item);
        next
    }

    /// Matches `for i, item in enumerate(iterable, start)`. Such a loop is compiled inline so that
    /// it handles replies as they arrive; the built-in `enumerate` would wait for all of them.
    fn match_enumerate<'a>(
        &self,
        target: &'a Expr,
        iterable: &'a Expr,
    ) -> Option<EnumerateLoop<'a>> {
        let (ExprKind::Call(call), ExprKind::Tuple(target)) = (&iterable.kind, &target.kind) else {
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
            (args, _) if has_star(args) => return None,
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
    fn init_counter(&mut self, offset: SourceOffset, enumerated: &EnumerateLoop<'_>) -> u16 {
        match enumerated.start {
            Some(start) => self.compile_expr(start),
            None => self.emit_constant(offset, &Val::Int(0)),
        }
        self.emit_constant(offset, &Val::Int(1));
        self.builder
            .emit(offset, Instruction::Binary(BinaryOp::Subtract));
        let slot = self.builder.add_slot(None);
        self.builder.emit(offset, Instruction::Store(slot));
        slot
    }

    /// Compiles a loop body and returns its unpatched `break` jumps.
    fn compile_loop_body(
        &mut self,
        offset: SourceOffset,
        head: u32,
        stack_size: u16,
        body: &[Stmt],
    ) -> Vec<usize> {
        let break_jumps = Vec::new();
        self.builder.blocks.push(Block::Loop(LoopBlock {
            head,
            break_jumps,
            stack_size,
        }));
        self.compile_block(body);
        self.builder.emit(offset, Instruction::Jump(head));
        match self.builder.blocks.pop() {
            Some(Block::Loop(block)) => block.break_jumps,
            _ => unreachable!("the loop was pushed above"),
        }
    }

    /// Compiles the `else` block and patches the `break` jumps to skip it.
    fn finish_loop(&mut self, end: usize, break_jumps: Vec<usize>, else_block: &[Stmt]) {
        self.builder.patch_jump(end);
        self.compile_block(else_block);
        break_jumps
            .into_iter()
            .for_each(|exit| self.builder.patch_jump(exit));
    }
}

/// The parts of a loop over `enumerate(…)`.
struct EnumerateLoop<'a> {
    index_target: &'a Expr,
    item: &'a Expr,
    iterable: &'a Expr,
    start: Option<&'a Expr>,
}
