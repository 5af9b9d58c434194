//! The interpreter loop, and the rules for when a coroutine blocks on replies.

use super::{CallFrame, RuntimeResult, Vm, WaitState};
use crate::ast::{BinaryOp, CompareOp, Symbol};
use crate::builtins::method_reads_its_arguments;
use crate::builtins::number::reject_opaque;
use crate::bytecode::Instruction;
use crate::error::{VmError, vm_error};
use crate::value::{Obj, Val, as_object, is_incomplete_replies};

/// The maximum call depth, which is CPython's default.
const MAX_CALL_DEPTH: usize = 1_000;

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
            let result = self.step(op, frame);
            if let Some(error) = self.comparison_error.take() {
                return Err(error);
            }
            let flow = match result {
                Ok(flow) => flow,
                Err(error) => {
                    self.unwind(frames, error)?;
                    continue;
                }
            };
            match flow {
                Flow::Continue => {}
                Flow::Blocked(wait) => return Ok(RunOutcome::Blocked(wait)),
                Flow::Enter(_) if depth >= MAX_CALL_DEPTH => {
                    return Err(vm_error!(ResourceLimit, "python.recursion"));
                }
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
        self.call_sync_with_keywords(function, args, &[])
    }

    /// Like [`Self::call_sync`]. `keywords` names the trailing arguments.
    pub(crate) fn call_sync_with_keywords(
        &mut self,
        function: &Val,
        args: Vec<Val>,
        keywords: &[Symbol],
    ) -> RuntimeResult<Val> {
        let has_incomplete_replies = args
            .iter()
            .any(|arg| is_incomplete_replies(&self.heap, arg));
        let frame = match self.call_value(function.clone(), args, keywords)? {
            // The function is a built-in, which has not waited for them.
            Flow::Return(_) if has_incomplete_replies => return Err(nested_replies_error()),
            Flow::Return(val) => return Ok(val),
            Flow::Enter(frame) => frame,
            Flow::Continue | Flow::Blocked(_) => {
                return Err(vm_error!(Unsupported, "python.cannot_wait"));
            }
        };
        if self.callback_depth >= MAX_CALLBACK_DEPTH {
            return Err(vm_error!(Unsupported, "python.nesting_too_deep"));
        }
        let call_offset = self.offset;
        self.callback_depth += 1;
        let outcome = self.run(&mut vec![frame]);
        self.callback_depth -= 1;
        match outcome? {
            RunOutcome::Returned(val) => {
                self.offset = call_offset;
                Ok(val)
            }
            RunOutcome::Blocked(_) => Err(vm_error!(Unsupported, "python.cannot_wait")),
        }
    }

    /// Returns whether `op` has to wait. A loop waits for the next reply, and any other use of a
    /// reply list waits for all of them. Turning it into text never waits, so that a `print` does not
    /// change what a program does.
    fn must_wait(&self, op: Instruction, frame: &CallFrame, is_outermost: bool) -> bool {
        let operand_count = match op {
            Instruction::NextItem(_) => return self.awaits_next_reply(frame),
            Instruction::Advance(_) => return self.awaits_reply_at(&frame.top(1)[0], 0),
            Instruction::Await => return self.awaits_single_reply(frame),
            Instruction::Return if is_outermost => 1,
            _ => inspected_operands(op, frame, self),
        };
        frame
            .top(operand_count)
            .iter()
            .any(|val| is_incomplete_replies(&self.heap, val))
    }

    /// Refuses to read a value that is not known: a random or large number, or incomplete replies.
    /// An instruction waits for its operands, but not for the replies inside them.
    pub(crate) fn check_known(&self, val: &Val) -> RuntimeResult<()> {
        if is_incomplete_replies(&self.heap, val) {
            return Err(nested_replies_error());
        }
        reject_opaque(val)
    }
}

pub(super) fn nested_replies_error() -> VmError {
    vm_error!(Unsupported, "python.nested_replies")
}

/// Returns how many values at the top of the stack have their contents read by `op`. Merely moving
/// a reference does not count.
fn inspected_operands(op: Instruction, frame: &CallFrame, vm: &Vm<'_>) -> usize {
    match op {
        Instruction::Compare(CompareOp::Is | CompareOp::IsNot) => 0,
        Instruction::Binary(BinaryOp::Remainder) if matches!(frame.top(2)[0], Val::Str(_)) => 0,
        Instruction::GetIndex | Instruction::DeleteIndex => 2,
        Instruction::Binary(_) | Instruction::InPlace(_) | Instruction::Compare(_) => 2,
        Instruction::Slice => 4,
        Instruction::Not
        | Instruction::JumpIfFalse(_)
        | Instruction::JumpOrPop { .. }
        | Instruction::Unpack(_)
        | Instruction::UnpackStarred { .. } => 1,
        Instruction::Call(args, _) => {
            let args = usize::from(args);
            match frame.top(args + 1)[0] {
                Val::Builtin(function) if function.reads_its_arguments() => args,
                _ => 0,
            }
        }
        Instruction::CallMethod(name, args, _) | Instruction::CallOneWay(name, args, _) => {
            let operand_count = usize::from(args) + 1;
            let receiver = &frame.top(operand_count)[0];
            let reads_operands = match as_object(&vm.heap, receiver) {
                Some(Obj::List(..) | Obj::Dict(..)) => {
                    method_reads_its_arguments(vm.program.resolve(name))
                }
                // A local method receives the reply list as is and can iterate over it.
                Some(Obj::Instance(_)) => false,
                None if matches!(receiver, Val::Str(_)) => vm.program.resolve(name) != "format",
                _ => {
                    *receiver != Val::Node(vm.me)
                        && !matches!(receiver, Val::Class(_) | Val::Builtin(_))
                }
            };
            if reads_operands { operand_count } else { 0 }
        }
        _ => 0,
    }
}
