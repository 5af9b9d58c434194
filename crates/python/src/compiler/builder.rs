//! The bytecode builder for a single function.

use crate::ast::{SourceOffset, Symbol};
use crate::bytecode::{CodeObject, Instruction};

#[derive(Default)]
pub(crate) struct CodeBuilder {
    pub code: CodeObject,
    /// The variables in scope and their slots. Later entries shadow earlier ones.
    pub locals: Vec<(String, u16)>,
    /// The enclosing loops, innermost last.
    pub loops: Vec<LoopContext>,
    /// Whether this is the top-level code, whose variables are global.
    pub is_module: bool,
}

pub(crate) struct LoopContext {
    /// The target of `continue`.
    pub head: u32,
    /// The `break` jumps that have to be patched to point past the loop.
    pub break_jumps: Vec<usize>,
    /// The number of values that the loop keeps on the stack, which `break` has to pop.
    pub stack_size: u16,
}

impl CodeBuilder {
    pub(crate) fn emit(&mut self, offset: SourceOffset, op: Instruction) {
        self.code.ops.push(op);
        self.code.offsets.push(offset);
    }

    /// Emits a forward jump and returns its index, to be passed to [`CodeBuilder::patch_jump`].
    pub(crate) fn emit_jump(&mut self, offset: SourceOffset, op: Instruction) -> usize {
        self.emit(offset, op);
        self.code.ops.len() - 1
    }

    /// Returns the index of the next instruction to be emitted.
    pub(crate) fn next_pc(&self) -> u32 {
        self.code.ops.len() as u32
    }

    /// Points an earlier jump at the next instruction to be emitted.
    pub(crate) fn patch_jump(&mut self, jump: usize) {
        let next_pc = self.next_pc();
        match &mut self.code.ops[jump] {
            Instruction::Jump(target)
            | Instruction::JumpIfFalse(target)
            | Instruction::NextItem(target)
            | Instruction::JumpOrPop { target, .. } => {
                *target = next_pc;
            }
            other => unreachable!("{other:?} is not a jump"),
        }
    }

    pub(crate) fn add_slot(&mut self, name: Option<Symbol>) -> u16 {
        self.code.slots.push(name);
        self.code.slots.len() as u16 - 1
    }

    pub(crate) fn add_local(&mut self, name: &str, symbol: Symbol) {
        let slot = self.add_slot(Some(symbol));
        self.locals.push((name.to_owned(), slot));
    }

    pub(crate) fn find_local(&self, name: &str) -> Option<u16> {
        let (_, slot) = self.locals.iter().rev().find(|(local, _)| local == name)?;
        Some(*slot)
    }

    /// Appends an implicit `return None` and returns the function. Constant 0 is always `None`.
    pub(crate) fn finish(mut self, name: Symbol, offset: SourceOffset) -> CodeObject {
        let last_offset = self.code.offsets.last().copied().unwrap_or(offset);
        self.emit(last_offset, Instruction::LoadConst(0));
        self.emit(last_offset, Instruction::Return);
        self.code.name = Some(name);
        self.code.offset = offset;
        self.code
    }
}
