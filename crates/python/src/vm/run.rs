//! The interpreter loop, and the rules for when a coroutine blocks on replies.

use quorate_core::msg;

use super::{CallFrame, RuntimeResult, Vm, WaitState};
use crate::ast::CompareOp;
use crate::bytecode::Instruction;
use crate::value::{Obj, Val};

/// The maximum call depth.
const MAX_CALL_DEPTH: usize = 60;

/// The maximum nesting of callbacks from built-ins. It is lower because these recurse on the native
/// stack.
const MAX_CALLBACK_DEPTH: u32 = 5;

/// The reason a coroutine stopped running.
pub(super) enum RunOutcome {
    Returned(Val),
    Blocked(WaitState),
}

/// The control flow after an instruction.
pub(super) enum Flow {
    Continue,
    Enter(CallFrame),
    Return(Val),
    Blocked(WaitState),
}

impl Vm<'_> {
    /// Executes a coroutine until it returns from its outermost frame or blocks.
    pub(super) fn run(&mut self, frames: &mut Vec<CallFrame>) -> RuntimeResult<RunOutcome> {
        loop {
            let depth = frames.len();
            let frame = frames
                .last_mut()
                .expect("a coroutine has at least one frame");
            let code = self.program.code(frame.code);
            let op = code.ops[frame.pc as usize];
            self.offset = code.offsets[frame.pc as usize];
            self.charge_instruction()?;
            if self.must_wait(op, frame, depth == 1) {
                return Ok(RunOutcome::Blocked(WaitState::Replies));
            }
            frame.pc += 1;
            match self.step(op, frame)? {
                Flow::Continue => {}
                Flow::Blocked(wait) => return Ok(RunOutcome::Blocked(wait)),
                Flow::Enter(_) if depth >= MAX_CALL_DEPTH => return Err(msg!("python.recursion")),
                Flow::Enter(callee) => frames.push(callee),
                Flow::Return(val) => {
                    frames.pop();
                    match frames.last_mut() {
                        Some(caller) => caller.push(val),
                        None => return Ok(RunOutcome::Returned(val)),
                    }
                }
            }
        }
    }

    /// Calls a function on behalf of a built-in such as `max`. It is an error for the function to
    /// block.
    pub(crate) fn call_sync(&mut self, function: &Val, args: Vec<Val>) -> RuntimeResult<Val> {
        let frame = match self.call_value(function.clone(), args, &[])? {
            Flow::Return(val) => return Ok(val),
            Flow::Enter(frame) => frame,
            Flow::Continue | Flow::Blocked(_) => return Err(msg!("python.cannot_wait")),
        };
        if self.callback_depth >= MAX_CALLBACK_DEPTH {
            return Err(msg!("python.recursion"));
        }
        self.callback_depth += 1;
        let outcome = self.run(&mut vec![frame]);
        self.callback_depth -= 1;
        match outcome? {
            RunOutcome::Returned(val) => Ok(val),
            RunOutcome::Blocked(_) => Err(msg!("python.cannot_wait")),
        }
    }

    /// Returns whether `op` has to wait. A loop waits for the next reply, and any other use of a
    /// reply list waits for all of them.
    fn must_wait(&self, op: Instruction, frame: &CallFrame, is_outermost: bool) -> bool {
        let operand_count = match op {
            Instruction::NextItem(_) => return self.awaits_next_reply(frame),
            Instruction::Await => return self.awaits_single_reply(frame),
            Instruction::Return if is_outermost => 1,
            _ => inspected_operands(op, frame, self.me),
        };
        frame
            .top(operand_count)
            .iter()
            .any(|val| self.is_incomplete_replies(val))
    }

    fn is_incomplete_replies(&self, val: &Val) -> bool {
        let Val::Ref(address) = val else { return false };
        matches!(&self.heap[*address as usize], Obj::Replies(replies) if replies.pending != 0 && !replies.is_single)
    }
}

/// Returns how many values at the top of the stack have their contents read by `op`. Merely moving
/// a reference does not count.
pub(crate) fn inspected_operands(op: Instruction, frame: &CallFrame, me: u8) -> usize {
    match op {
        Instruction::Compare(CompareOp::Is | CompareOp::IsNot) => 0,
        Instruction::GetIndex | Instruction::DeleteIndex => 2,
        Instruction::Binary(_) | Instruction::InPlace(_) | Instruction::Compare(_) => 2,
        Instruction::Slice => 4,
        Instruction::Not
        | Instruction::JumpIfFalse(_)
        | Instruction::JumpOrPop { .. }
        | Instruction::Unpack(_)
        | Instruction::Format(_) => 1,
        Instruction::Concat(parts) => parts.into(),
        Instruction::Call(args, _) => {
            let args = usize::from(args);
            let is_builtin = matches!(frame.top(args + 1)[0], Val::Builtin(_));
            if is_builtin { args } else { 0 }
        }
        Instruction::CallMethod(_, args, _) | Instruction::CallOneWay(_, args, _) => {
            let operand_count = usize::from(args) + 1;
            // A local method receives the reply list as is and can iterate over it.
            let is_local = frame.top(operand_count)[0] == Val::Node(me);
            if is_local { 0 } else { operand_count }
        }
        _ => 0,
    }
}
