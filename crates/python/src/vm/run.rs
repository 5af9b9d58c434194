//! Carries out a task, instruction by instruction.

use quorate_core::say;

use super::{Checked, Frame, Machine, Wait};
use crate::ast::Comparison;
use crate::bytecode::Op;
use crate::value::{Obj, Val};

/// How deep functions may call each other.
const FRAMES_MAX: usize = 60;

/// How deep they may do so within functions of the language, which takes more of the stack.
const WITHIN_MAX: u32 = 5;

/// What a task comes to.
pub(super) enum Came {
    Done(Val),
    Waits(Wait),
}

/// Where a task goes on after an instruction.
pub(super) enum Flow {
    On,
    Into(Frame),
    Back(Val),
    Waits(Wait),
}

impl Machine<'_> {
    pub(super) fn run(&mut self, frames: &mut Vec<Frame>) -> Checked<Came> {
        loop {
            let depth = frames.len();
            let frame = frames.last_mut().expect("a task is in some function");
            let code = self.program.code(frame.code);
            let op = code.ops[frame.next as usize];
            self.at = code.ats[frame.next as usize];
            self.count_step()?;
            if self.wants_more_answers(op, frame, depth == 1) {
                return Ok(Came::Waits(Wait::Answers));
            }
            frame.next += 1;
            match self.step(op, frame)? {
                Flow::On => {}
                Flow::Waits(wait) => return Ok(Came::Waits(wait)),
                Flow::Into(_) if depth >= FRAMES_MAX => return Err(say!("script.recursion")),
                Flow::Into(inner) => frames.push(inner),
                Flow::Back(val) => {
                    frames.pop();
                    match frames.last_mut() {
                        Some(outer) => outer.push(val),
                        None => return Ok(Came::Done(val)),
                    }
                }
            }
        }
    }

    /// Calls a function for another one, such as `max`, which cannot wait.
    pub(crate) fn call_now(&mut self, function: &Val, args: Vec<Val>) -> Checked<Val> {
        let frame = match self.enter(function.clone(), args, &[])? {
            Flow::Back(val) => return Ok(val),
            Flow::Into(frame) => frame,
            Flow::On | Flow::Waits(_) => return Err(say!("script.cannot_wait")),
        };
        if self.within >= WITHIN_MAX {
            return Err(say!("script.recursion"));
        }
        self.within += 1;
        let came = self.run(&mut vec![frame]);
        self.within -= 1;
        match came? {
            Came::Done(val) => Ok(val),
            Came::Waits(_) => Err(say!("script.cannot_wait")),
        }
    }

    /// Whoever looks at answers as a whole waits until all are there, and a loop waits for the next one.
    fn wants_more_answers(&self, op: Op, frame: &Frame, is_outermost: bool) -> bool {
        let looked_at = match op {
            Op::Next(_) => return self.is_next_missing(frame),
            Op::Await => return self.is_single_missing(frame),
            Op::Return if is_outermost => 1,
            _ => looks_at(op, frame, self.me),
        };
        frame.top(looked_at).iter().any(|val| self.is_filling(val))
    }

    fn is_filling(&self, val: &Val) -> bool {
        let Val::Ref(at) = val else { return false };
        matches!(&self.heap[*at as usize], Obj::Answers(it) if it.open != 0 && !it.single)
    }
}

/// How many of the topmost values an instruction looks into.
pub(crate) fn looks_at(op: Op, frame: &Frame, me: u8) -> usize {
    match op {
        Op::Compare(Comparison::Is | Comparison::IsNot) => 0,
        Op::Index | Op::DeleteIndex => 2,
        Op::Calculate(_) | Op::Update(_) | Op::Compare(_) => 2,
        Op::Slice => 4,
        Op::Not | Op::JumpIfNot(_) | Op::JumpOrPop { .. } | Op::Unpack(_) | Op::Format(_) => 1,
        Op::Join(parts) => parts.into(),
        Op::Call(args, _) => {
            let args = usize::from(args);
            let is_native = matches!(frame.top(args + 1)[0], Val::Native(_));
            if is_native { args } else { 0 }
        }
        Op::Method(_, args, _) | Op::Tell(_, args, _) => {
            let all = usize::from(args) + 1;
            // A method of this node can go through them itself.
            let is_own = frame.top(all)[0] == Val::Node(me);
            if is_own { 0 } else { all }
        }
        _ => 0,
    }
}
