//! The semantics of each bytecode instruction.

use std::rc::Rc;

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;

use super::run::Flow;
use super::{CallFrame, RuntimeResult, Timer, Vm, WaitState};
use crate::ast::Symbol;
use crate::builtins::{format, has_method, index, nodes, operators, sets};
use crate::bytecode::{DISK, ID, Instruction};
use crate::value::{Obj, Val, is_truthy};

impl Vm<'_> {
    pub(super) fn step(&mut self, op: Instruction, frame: &mut CallFrame) -> RuntimeResult<Flow> {
        match op {
            Instruction::LoadConst(index) => {
                frame.push(self.program.consts[usize::from(index)].clone());
            }
            Instruction::Load(slot) => frame.push(read_variable(&frame.vals[usize::from(slot)])?),
            Instruction::Store(slot) => frame.vals[usize::from(slot)] = frame.pop(),
            Instruction::LoadGlobal(index) => {
                frame.push(read_variable(&self.volatile.globals[usize::from(index)])?);
            }
            Instruction::StoreGlobal(index) => {
                self.volatile.globals[usize::from(index)] = frame.pop();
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
                if !is_truthy(&self.heap, &frame.pop()) {
                    frame.pc = target;
                }
            }
            Instruction::JumpOrPop { jump_if, target } => {
                if is_truthy(&self.heap, &frame.top(1)[0]) == jump_if {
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
            Instruction::NextItem(end) => self.next_item(frame, end),
            Instruction::Await => self.unwrap_single_reply(frame),
            Instruction::Sleep => return self.sleep(frame),
            Instruction::Return => return Ok(Flow::Return(frame.pop())),
            Instruction::AssertFailed(has_message) => {
                return Err(self.assertion_error(frame, has_message)?);
            }
            Instruction::Call(args, keywords) => {
                let args = frame.pop_many(args);
                let keywords = &self.program.keywords[usize::from(keywords)];
                let flow = self.call_value(frame.pop(), args, keywords)?;
                return Ok(push_result(frame, flow));
            }
            Instruction::CallMethod(name, args, keywords)
            | Instruction::CallOneWay(name, args, keywords) => {
                let args = frame.pop_many(args);
                let keywords = &self.program.keywords[usize::from(keywords)];
                let one_way = matches!(op, Instruction::CallOneWay(..));
                let flow = self.call_method(frame.pop(), name, args, keywords, one_way)?;
                return Ok(push_result(frame, flow));
            }
            _ => self.step_value_op(op, frame)?,
        }
        Ok(Flow::Continue)
    }

    /// Executes the instructions that compute, build or modify values.
    fn step_value_op(&mut self, op: Instruction, frame: &mut CallFrame) -> RuntimeResult<()> {
        let val = match op {
            Instruction::GetAttribute(name) => self.get_attribute(frame.pop(), name)?,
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
                Val::Bool(operators::compare(self, comparison, &frame.pop(), &b)?)
            }
            Instruction::Not => Val::Bool(!is_truthy(&self.heap, &frame.pop())),
            Instruction::Negate => operators::negate(self, &frame.pop())?,
            Instruction::BuildList(count) => self.new_list(frame.pop_many(count))?,
            Instruction::BuildTuple(count) => self.new_tuple(frame.pop_many(count))?,
            Instruction::BuildSet(count) => sets::new(self, frame.pop_many(count))?,
            Instruction::BuildDict(count) => {
                let dict = self.allocate(Obj::Dict(Vec::new()));
                for pair in frame.pop_many(2 * count).chunks_exact(2) {
                    index::set(self, &dict, pair[0].clone(), pair[1].clone())?;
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
            Instruction::Unpack(count) => {
                let items = self.items(&frame.pop())?;
                if items.len() != usize::from(count) {
                    let actual = items.len() as u32;
                    return Err(msg!(
                        "python.unpack",
                        expected = u32::from(count),
                        found = actual
                    ));
                }
                frame.vals.extend(items.into_iter().rev());
                return Ok(());
            }
            Instruction::Format(spec) => {
                let spec = self.program.consts[usize::from(spec)].clone();
                format::format_value(self, &frame.pop(), &spec)?
            }
            Instruction::Concat(count) => {
                let mut joined = String::new();
                for part in frame.pop_many(count) {
                    joined.push_str(&self.stringify(&part, false)?);
                }
                self.new_str(&joined)?
            }
            Instruction::MakeClosure(code, count) => {
                self.check_nested_size(Val::Closure(Rc::new((code, frame.pop_many(count)))))?
            }
            _ => unreachable!("{op:?} is handled by the caller"),
        };
        frame.push(val);
        Ok(())
    }

    fn get_attribute(&mut self, object: Val, name: Symbol) -> RuntimeResult<Val> {
        let name_str = self.program.resolve(name);
        match object {
            Val::Node(node) if name == ID => Ok(Val::Int(i64::from(node) + 1)),
            Val::Node(node) if node != self.me => {
                Err(msg!("python.remote_attribute", name = name_str))
            }
            Val::Node(_) if name == DISK => Ok(Val::Ref(0)),
            Val::Node(_) => {
                let attributes = &self.volatile.attributes;
                if let Ok(index) = attributes.binary_search_by_key(&name, |(name, _)| *name) {
                    return Ok(attributes[index].1.clone());
                }
                match self.program.method(name) {
                    Some(_) => Ok(Val::BoundMethod(Rc::new((object, name)))),
                    None => Err(msg!("python.not_set", name = name_str)),
                }
            }
            Val::RpcTargets(..) => {
                self.check_nested_size(Val::BoundMethod(Rc::new((object, name))))
            }
            _ if has_method(self, &object, name) => {
                self.check_nested_size(Val::BoundMethod(Rc::new((object, name))))
            }
            _ => Err(msg!(
                "python.no_attribute",
                type_name = self.type_name(&object),
                name = name_str
            )),
        }
    }

    fn set_attribute(&mut self, object: &Val, name: Symbol, val: Val) -> RuntimeResult<()> {
        if *object != Val::Node(self.me) {
            let name = self.program.resolve(name);
            return Err(match object {
                Val::Node(_) => msg!("python.remote_attribute", name = name),
                _ => msg!("python.no_attributes", type_name = self.type_name(object)),
            });
        }
        let attributes = &mut self.volatile.attributes;
        match attributes.binary_search_by_key(&name, |(name, _)| *name) {
            Ok(index) => attributes[index].1 = val,
            Err(index) => attributes.insert(index, (name, val)),
        }
        Ok(())
    }

    fn sleep(&mut self, frame: &mut CallFrame) -> RuntimeResult<Flow> {
        let (min_ms, max_ms) = nodes::delay_range(self, &frame.pop())?;
        let coroutines = &self.volatile.coroutines;
        let is_free = |id: &u16| {
            coroutines
                .iter()
                .all(|coroutine| coroutine.wait != WaitState::Sleep(*id))
        };
        let id = (0..u16::MAX)
            .find(is_free)
            .expect("there are fewer coroutines than timer ids");
        if self.callback_depth > 0 {
            return Err(msg!("python.cannot_wait"));
        }
        self.set_timer(Timer::Sleep(id), min_ms, max_ms);
        frame.push(Val::None);
        Ok(Flow::Blocked(WaitState::Sleep(id)))
    }

    /// Returns the error for a failed `assert`: its message if it has one, and otherwise the source
    /// text of its condition.
    fn assertion_error(
        &mut self,
        frame: &mut CallFrame,
        has_message: bool,
    ) -> RuntimeResult<LocalizedMsg> {
        if has_message {
            let message = self.stringify(&frame.pop(), false)?;
            self.assertion_failed = true;
            return Ok(msg!("python.assertion_message", message = message));
        }
        let rest = &self.program.source[self.offset.0 as usize..];
        let line = rest.lines().next().unwrap_or_default();
        let line = line.split('#').next().unwrap_or_default();
        let condition = line.trim_start_matches("assert").trim();
        self.assertion_failed = true;
        Ok(msg!("python.assertion_failed", condition = condition))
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
        Val::Unbound => Err(msg!("python.no_value")),
        _ => Ok(val.clone()),
    }
}
