//! The interpreter loop, and the rules for when a coroutine blocks on replies.

use quorate_core::say;

use super::{Checked, Frame, Machine, Wait};
use crate::ast::Comparison;
use crate::bytecode::Op;
use crate::value::{Obj, Val};

/// The maximum call depth.
const FRAMES_MAX: usize = 60;

/// The maximum nesting of callbacks from built-ins. It is lower because these recurse on the native
/// stack.
const WITHIN_MAX: u32 = 5;

/// The reason a coroutine stopped running.
pub(super) enum Came {
    Done(Val),
    Waits(Wait),
}

/// The control flow after an instruction.
pub(super) enum Flow {
    On,
    Into(Frame),
    Back(Val),
    Waits(Wait),
}

impl Machine<'_> {
    /// Executes a coroutine until it returns from its outermost frame or blocks.
    pub(super) fn run(&mut self, frames: &mut Vec<Frame>) -> Checked<Came> {
        loop {
            let depth = frames.len();
            let frame = frames
                .last_mut()
                .expect("a coroutine has at least one frame");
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

    /// Calls a function on behalf of a built-in such as `max`. It is an error for the function to
    /// block.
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

    /// Returns whether `op` has to wait. A loop waits for the next reply, and any other use of a
    /// reply list waits for all of them.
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

/// Returns how many values at the top of the stack have their contents read by `op`. Merely moving
/// a reference does not count.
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
            // A local method receives the reply list as is and can iterate over it.
            let is_own = frame.top(all)[0] == Val::Node(me);
            if is_own { 0 } else { all }
        }
        _ => 0,
    }
}
