//! The bytecode builder for a single function.

use crate::ast::{At, Name};
use crate::bytecode::{Code, Op};

#[derive(Default)]
pub struct Body {
    pub code: Code,
    /// The variables in scope and their slots. Later entries shadow earlier ones.
    pub names: Vec<(String, u16)>,
    /// The enclosing loops, innermost last.
    pub loops: Vec<Loop>,
    /// Whether this is the top-level code, whose variables are global.
    pub is_module: bool,
}

pub struct Loop {
    /// The target of `continue`.
    pub head: u32,
    /// The `break` jumps that have to be patched to point past the loop.
    pub exits: Vec<usize>,
    /// The number of values that the loop keeps on the stack, which `break` has to pop.
    pub keeps: u16,
}

impl Body {
    pub fn add(&mut self, at: At, op: Op) {
        self.code.ops.push(op);
        self.code.ats.push(at);
    }

    /// Emits a forward jump and returns its index, to be passed to [`Body::land`].
    pub fn jump(&mut self, at: At, op: Op) -> usize {
        self.add(at, op);
        self.code.ops.len() - 1
    }

    /// Returns the index of the next instruction to be emitted.
    pub fn here(&self) -> u32 {
        self.code.ops.len() as u32
    }

    /// Points an earlier jump at the next instruction to be emitted.
    pub fn land(&mut self, jump: usize) {
        let here = self.here();
        match &mut self.code.ops[jump] {
            Op::Jump(to) | Op::JumpIfNot(to) | Op::Next(to) | Op::JumpOrPop { to, .. } => {
                *to = here;
            }
            other => unreachable!("{other:?} is not a jump"),
        }
    }

    pub fn add_slot(&mut self, name: Option<Name>) -> u16 {
        self.code.slots.push(name);
        self.code.slots.len() as u16 - 1
    }

    pub fn add_name(&mut self, name: &str, word: Name) {
        let slot = self.add_slot(Some(word));
        self.names.push((name.to_owned(), slot));
    }

    pub fn find(&self, name: &str) -> Option<u16> {
        let (_, slot) = self.names.iter().rev().find(|(known, _)| known == name)?;
        Some(*slot)
    }

    /// Appends an implicit `return None` and returns the function. Constant 0 is always `None`.
    pub fn finish(mut self, name: Name, at: At) -> Code {
        let last = self.code.ats.last().copied().unwrap_or(at);
        self.add(last, Op::Constant(0));
        self.add(last, Op::Return);
        self.code.name = Some(name);
        self.code.at = at;
        self.code
    }
}
