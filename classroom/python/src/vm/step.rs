//! The semantics of each bytecode instruction.

use std::rc::Rc;

use super::run::Flow;
use super::{CallFrame, RuntimeResult, Timer, Vm, WaitState};
use crate::ast::Symbol;
use crate::builtins::{comparisons, format, index, library, nodes, operators, sets};
use crate::bytecode::{BUILTIN_VARIABLES, GlobalIndex, Instruction, SPREAD_KEYWORD};
use crate::error::{unsupported, vm_error};
use crate::value::{DictKind, ListKind, Obj, Val, as_object};

impl<'a> Vm<'a> {
    pub(super) fn step(&mut self, op: Instruction, frame: &mut CallFrame) -> RuntimeResult<Flow> {
        match op {
            Instruction::LoadConst(index) => {
                frame.push(self.program.consts[usize::from(index)].clone());
            }
            Instruction::Load(slot) => frame.push(read_variable(&frame.vals[usize::from(slot)])?),
            Instruction::Store(slot) => frame.vals[usize::from(slot)] = frame.pop(),
            Instruction::Capture(slot) => frame.push(frame.vals[usize::from(slot)].clone()),
            Instruction::MakeCell(slot) => {
                let variable = &mut frame.vals[usize::from(slot)];
                *variable = self.allocate(Obj::Cell(variable.clone()));
            }
            Instruction::LoadCell(slot) => {
                match as_object(&self.heap, &frame.vals[usize::from(slot)]) {
                    Some(Obj::Cell(val)) => frame.push(read_variable(val)?),
                    _ => unreachable!("the slot refers to a cell"),
                }
            }
            Instruction::StoreCell(slot) => {
                let Val::Ref(address) = frame.vals[usize::from(slot)] else {
                    unreachable!("the slot refers to a cell");
                };
                *self.object_mut(address) = Obj::Cell(frame.pop());
            }
            Instruction::LoadSelf => frame.push(Val::Node(self.me)),
            Instruction::LoadGlobal(global) => frame.push(self.read_global(global)?),
            Instruction::StoreGlobal(global) => {
                self.volatile.globals[global.index()] = frame.pop();
            }
            Instruction::LoadNodes => {
                frame.push(Val::Tuple((0..self.node_count).map(Val::Node).collect()));
            }
            Instruction::LoadOthers => {
                let others = (0..self.node_count).filter(|node| *node != self.me);
                frame.push(Val::Tuple(others.map(Val::Node).collect()));
            }
            Instruction::LoadMajority => frame.push(Val::Int(i64::from(self.node_count / 2 + 1))),
            Instruction::Jump(target) => frame.pc = target,
            Instruction::JumpIfFalse(target) => {
                if !self.test_truth(&frame.pop())? {
                    frame.pc = target;
                }
            }
            Instruction::JumpOrPop { jump_if, target } => {
                if self.test_truth(&frame.top(1)[0])? == jump_if {
                    frame.pc = target;
                } else {
                    frame.pop();
                }
            }
            Instruction::Duplicate(count) => {
                let copies = frame.top(count.into()).to_vec();
                frame.vals.extend(copies);
            }
            Instruction::Pop(count) => drop(frame.pop_many(count)),
            Instruction::Rotate(depth) => {
                let val = frame.pop();
                let index = frame.vals.len() - usize::from(depth);
                frame.vals.insert(index, val);
            }
            Instruction::StartLoop { consume } => self.start_loop(frame, consume)?,
            Instruction::NextItem(end) => self.next_item(frame, end)?,
            Instruction::Advance(end) => match self.advance(&frame.pop())? {
                Some(item) => frame.push(item),
                None => frame.pc = end,
            },
            Instruction::Await => self.unwrap_single_reply(frame),
            Instruction::Sleep => return self.sleep(&frame.pop(), frame),
            Instruction::SleepSeconds => {
                let duration = nodes::seconds_to_millis(self, &frame.pop())?;
                return self.sleep(&duration, frame);
            }
            Instruction::Return => return Ok(Flow::Return(frame.pop())),
            Instruction::Raise => return Err(self.raise(frame.pop())?),
            Instruction::AssertFailed(has_message) => {
                let message = has_message.then(|| frame.pop());
                let error = self.assertion_error(message.as_ref())?;
                return Err(error.with_args(message.into_iter().collect()));
            }
            Instruction::Call(args, keywords) => {
                let (args, keywords) = self.pop_arguments(frame, args, keywords)?;
                let flow = self.call_value(frame.pop(), args, keywords)?;
                return Ok(push_result(frame, flow));
            }
            Instruction::CallMethod(name, args, keywords)
            | Instruction::CallOneWay(name, args, keywords) => {
                let (args, keywords) = self.pop_arguments(frame, args, keywords)?;
                let one_way = matches!(op, Instruction::CallOneWay(..));
                let flow = self.call_attribute(frame.pop(), name, args, keywords, one_way)?;
                return Ok(push_result(frame, flow));
            }
            _ => self.step_value_op(op, frame)?,
        }
        Ok(Flow::Continue)
    }

    /// Executes the instructions that compute, build or modify values.
    fn step_value_op(&mut self, op: Instruction, frame: &mut CallFrame) -> RuntimeResult<()> {
        let val = match op {
            Instruction::GetAttribute(name) => self.get_attribute(&frame.pop(), name)?,
            Instruction::SetAttribute(name) => {
                let object = frame.pop();
                return self.set_attribute(&object, name, frame.pop());
            }
            Instruction::GetIndex => {
                let subscript = frame.pop();
                index::get(self, &frame.pop(), &subscript)?
            }
            Instruction::SetIndex => {
                let subscript = frame.pop();
                let object = frame.pop();
                return index::set(self, &object, subscript, frame.pop());
            }
            Instruction::DeleteIndex => {
                let subscript = frame.pop();
                return index::delete(self, &frame.pop(), &subscript);
            }
            Instruction::Slice => {
                let parts = frame.pop_many(3);
                index::slice(self, &frame.pop(), &parts)?
            }
            Instruction::Binary(operator) => {
                let b = frame.pop();
                operators::binary_op(self, operator, &frame.pop(), &b)?
            }
            Instruction::InPlace(operator) => {
                let b = frame.pop();
                operators::in_place_op(self, operator, frame.pop(), &b)?
            }
            Instruction::Compare(comparison) => {
                let b = frame.pop();
                comparisons::compare(self, comparison, &frame.pop(), &b)?
            }
            Instruction::Not => Val::Bool(!self.test_truth(&frame.pop())?),
            Instruction::Negate => operators::negate(self, &frame.pop())?,
            Instruction::BuildList(count) => self.new_list(frame.pop_many(count))?,
            Instruction::BuildGenerator => {
                self.new_list_of_kind(Vec::new(), ListKind::Generated)?
            }
            Instruction::BuildTuple(count) => self.new_tuple(frame.pop_many(count))?,
            Instruction::BuildSet(count) => sets::new(self, frame.pop_many(count))?,
            Instruction::BuildDict(count) => {
                let dict = self.allocate(Obj::Dict(Vec::new(), DictKind::Plain));
                for [key, value] in frame.pop_many(2 * count).as_chunks().0 {
                    index::set(self, &dict, key.clone(), value.clone())?;
                }
                dict
            }
            Instruction::Append(depth) => {
                let val = frame.pop();
                let collection = frame.top(usize::from(depth) + 1)[0].clone();
                return sets::append(self, &collection, val);
            }
            Instruction::InsertPair(depth) => {
                let val = frame.pop();
                let key = frame.pop();
                let collection = frame.top(usize::from(depth) + 1)[0].clone();
                return index::set(self, &collection, key, val);
            }
            Instruction::Unpack(count) => return self.unpack_sequence(frame, count.into(), None),
            Instruction::UnpackStarred { before, after } => {
                return self.unpack_sequence(
                    frame,
                    usize::from(before + 1 + after),
                    Some(before.into()),
                );
            }
            Instruction::Format(spec) => {
                let spec = self.program.consts[usize::from(spec)].clone();
                format::format_value(self, &frame.pop(), &spec)?
            }
            Instruction::Concat(count) => self.concatenate(&frame.pop_many(count))?,
            Instruction::MakeClosure(code, count) => {
                self.check_nested_size(Val::Closure(Rc::new((code, frame.pop_many(count)))))?
            }
            _ => unreachable!("{op:?} is handled by the caller"),
        };
        frame.push(val);
        Ok(())
    }

    pub(super) fn read_global(&self, global: GlobalIndex) -> RuntimeResult<Val> {
        read_variable(&self.volatile.globals[global.index()]).map_err(|error| {
            let name = self.program.resolve(self.program.globals[global.index()]);
            // Until the global is assigned, CPython finds the built-in of that name.
            let is_builtin = library::lookup(name).is_some()
                || BUILTIN_VARIABLES
                    .iter()
                    .any(|(variable, _)| *variable == name);
            if is_builtin {
                unsupported(&format!("{name} = … {name} …"))
            } else {
                error
            }
        })
    }

    /// Pops a call's arguments, and returns them with the keywords of the trailing ones.
    fn pop_arguments(
        &self,
        frame: &mut CallFrame,
        count: u16,
        keywords: u16,
    ) -> RuntimeResult<(Vec<Val>, &'a [Symbol])> {
        let args = frame.pop_many(count);
        let program = self.program;
        match &program.keywords[usize::from(keywords)][..] {
            [first, keywords @ ..] if program.resolve(*first) == SPREAD_KEYWORD => {
                Ok(([&self.items(&args[0])?, &args[1..]].concat(), keywords))
            }
            keywords => Ok((args, keywords)),
        }
    }

    /// Pops a sequence and pushes its items in reverse. If `star` is set, the target at that index
    /// gets a list of the items that the other targets leave.
    fn unpack_sequence(
        &mut self,
        frame: &mut CallFrame,
        target_count: usize,
        star: Option<usize>,
    ) -> RuntimeResult<()> {
        let mut items = self.take_items(&frame.pop())?;
        if let Some(star) = star
            && let Some(rest_len) = (items.len() + 1).checked_sub(target_count)
        {
            let rest = items.drain(star..star + rest_len).collect();
            items.insert(star, self.new_list(rest)?);
        }
        if items.len() != target_count {
            return Err(vm_error!(
                ValueError,
                "python.unpack",
                expected = target_count as u32,
                found = items.len() as u32
            ));
        }
        frame.vals.extend(items.into_iter().rev());
        Ok(())
    }

    fn sleep(&mut self, duration: &Val, frame: &mut CallFrame) -> RuntimeResult<Flow> {
        let (min_ms, max_ms) = nodes::delay_range(self, duration)?;
        let mut used_ids: Vec<u16> = self.sleep_ids().collect();
        used_ids.sort_unstable();
        let id = (0..u16::MAX)
            .find(|id| used_ids.binary_search(id).is_err())
            .expect("there are fewer coroutines than timer ids");
        if self.callback_depth > 0 {
            return Err(vm_error!(Unsupported, "python.cannot_wait"));
        }
        self.set_timer(Timer::Sleep(id), min_ms, max_ms)?;
        frame.push(Val::None);
        Ok(Flow::Blocked(WaitState::Sleep(id)))
    }
}

/// Pushes the result of a call that completed immediately. Any other control flow is passed on.
fn push_result(frame: &mut CallFrame, flow: Flow) -> Flow {
    match flow {
        Flow::Return(val) => {
            frame.push(val);
            Flow::Continue
        }
        _ => flow,
    }
}

/// Returns a variable's value, or an error if it is unbound.
fn read_variable(val: &Val) -> RuntimeResult<Val> {
    match val {
        Val::Unbound => Err(vm_error!(NameError, "python.no_value")),
        _ => Ok(val.clone()),
    }
}
