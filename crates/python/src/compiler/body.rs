//! A function that is being written.

use crate::ast::{At, Name};
use crate::bytecode::{Code, Op};

#[derive(Default)]
pub struct Body {
    pub code: Code,
    /// Names and their slots. The last one that fits is meant.
    pub names: Vec<(String, u16)>,
    /// The loops around the present place, the innermost last.
    pub loops: Vec<Loop>,
    /// Names outside of functions belong to the whole program.
    pub is_module: bool,
}

pub struct Loop {
    pub head: u32,
    /// Jumps that are to go to its end.
    pub exits: Vec<usize>,
    /// How much it keeps on the stack.
    pub keeps: u16,
}

impl Body {
    pub fn add(&mut self, at: At, op: Op) {
        self.code.ops.push(op);
        self.code.ats.push(at);
    }

    /// Adds a jump whose goal comes later: see [`Body::land`].
    pub fn jump(&mut self, at: At, op: Op) -> usize {
        self.add(at, op);
        self.code.ops.len() - 1
    }

    /// Where the next instruction will be.
    pub fn here(&self) -> u32 {
        self.code.ops.len() as u32
    }

    /// Lets a jump come here.
    pub fn land(&mut self, jump: usize) {
        let here = self.here();
        match &mut self.code.ops[jump] {
            Op::Jump(to) | Op::JumpIfNot(to) | Op::Next(to) | Op::JumpOrPop { to, .. } => {
                *to = here;
            }
            other => unreachable!("{other:?} is no jump"),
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

    /// A function that comes to its end returns `None`, which is the first constant.
    pub fn finish(mut self, name: Name, at: At) -> Code {
        let last = self.code.ats.last().copied().unwrap_or(at);
        self.add(last, Op::Constant(0));
        self.add(last, Op::Return);
        self.code.name = Some(name);
        self.code.at = at;
        self.code
    }
}
