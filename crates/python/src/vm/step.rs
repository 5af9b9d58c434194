//! The semantics of each bytecode instruction.

use std::rc::Rc;

use quorate_core::localized::Say;
use quorate_core::say;

use super::run::Flow;
use super::{Checked, Frame, Machine, Timer, Wait};
use crate::ast::Name;
use crate::builtins::{format, has_method, index, nodes, operators, sets};
use crate::bytecode::{DISK, ID, Op};
use crate::value::{Obj, Val, truth};

impl Machine<'_> {
    pub(super) fn step(&mut self, op: Op, frame: &mut Frame) -> Checked<Flow> {
        match op {
            Op::Constant(place) => frame.push(self.program.consts[usize::from(place)].clone()),
            Op::Load(slot) => frame.push(known(&frame.vals[usize::from(slot)])?),
            Op::Store(slot) => frame.vals[usize::from(slot)] = frame.pop(),
            Op::LoadGlobal(place) => {
                frame.push(known(&self.memory.globals[usize::from(place)])?);
            }
            Op::StoreGlobal(place) => self.memory.globals[usize::from(place)] = frame.pop(),
            Op::Nodes => frame.push(Val::Tuple((0..self.nodes).map(Val::Node).collect())),
            Op::Others => {
                let others = (0..self.nodes).filter(|node| *node != self.me);
                frame.push(Val::Tuple(others.map(Val::Node).collect()));
            }
            Op::Majority => frame.push(Val::Int(i64::from(self.nodes / 2 + 1))),
            Op::Jump(to) => frame.next = to,
            Op::JumpIfNot(to) => {
                if !truth(&self.heap, &frame.pop()) {
                    frame.next = to;
                }
            }
            Op::JumpOrPop { if_is, to } => {
                if truth(&self.heap, &frame.top(1)[0]) == if_is {
                    frame.next = to;
                } else {
                    frame.pop();
                }
            }
            Op::Copy(count) => {
                let again = frame.top(count.into()).to_vec();
                frame.vals.extend(again);
            }
            Op::Pop(count) => drop(frame.pop_many(count)),
            Op::Sink(below) => {
                let val = frame.pop();
                let place = frame.vals.len() - usize::from(below);
                frame.vals.insert(place, val);
            }
            Op::Iterate { taken } => self.iterate(frame, taken)?,
            Op::Next(end) => self.next(frame, end),
            Op::Await => self.take_single(frame),
            Op::Sleep => return self.sleep(frame),
            Op::Return => return Ok(Flow::Back(frame.pop())),
            Op::Failed(has_words) => return Err(self.failed(frame, has_words)?),
            Op::Call(args, names) => {
                let args = frame.pop_many(args);
                let names = &self.program.keywords[usize::from(names)];
                let flow = self.enter(frame.pop(), args, names)?;
                return Ok(on_with(frame, flow));
            }
            Op::Method(name, args, names) | Op::Tell(name, args, names) => {
                let args = frame.pop_many(args);
                let names = &self.program.keywords[usize::from(names)];
                let is_told = matches!(op, Op::Tell(..));
                let flow = self.method(frame.pop(), name, args, names, is_told)?;
                return Ok(on_with(frame, flow));
            }
            _ => self.work_out(op, frame)?,
        }
        Ok(Flow::On)
    }

    /// Executes the instructions that compute, build or modify values.
    fn work_out(&mut self, op: Op, frame: &mut Frame) -> Checked<()> {
        let val = match op {
            Op::Attribute(name) => self.attribute(frame.pop(), name)?,
            Op::SetAttribute(name) => {
                let of = frame.pop();
                return self.set_attribute(&of, name, frame.pop());
            }
            Op::Index => {
                let at = frame.pop();
                index::get(self, &frame.pop(), &at)?
            }
            Op::SetIndex => {
                let at = frame.pop();
                let of = frame.pop();
                return index::set(self, &of, at, frame.pop());
            }
            Op::DeleteIndex => {
                let at = frame.pop();
                return index::delete(self, &frame.pop(), &at);
            }
            Op::Slice => {
                let parts = frame.pop_many(3);
                index::slice(self, &frame.pop(), &parts)?
            }
            Op::Calculate(operator) => {
                let b = frame.pop();
                operators::calculate(self, operator, &frame.pop(), &b)?
            }
            Op::Update(operator) => {
                let b = frame.pop();
                operators::update(self, operator, frame.pop(), &b)?
            }
            Op::Compare(comparison) => {
                let b = frame.pop();
                Val::Bool(operators::compare(self, comparison, &frame.pop(), &b)?)
            }
            Op::Not => Val::Bool(!truth(&self.heap, &frame.pop())),
            Op::Negative => operators::negative(self, &frame.pop())?,
            Op::List(count) => self.new_list(frame.pop_many(count))?,
            Op::Tuple(count) => self.new_tuple(frame.pop_many(count))?,
            Op::Set(count) => sets::new(self, frame.pop_many(count))?,
            Op::Dict(count) => {
                let dict = self.add(Obj::Dict(Vec::new()));
                for pair in frame.pop_many(2 * count).chunks_exact(2) {
                    index::set(self, &dict, pair[0].clone(), pair[1].clone())?;
                }
                dict
            }
            Op::Append(below) => {
                let val = frame.pop();
                let to = frame.top(usize::from(below) + 1)[0].clone();
                return sets::append(self, &to, val);
            }
            Op::AppendPair(below) => {
                let val = frame.pop();
                let key = frame.pop();
                let to = frame.top(usize::from(below) + 1)[0].clone();
                return index::set(self, &to, key, val);
            }
            Op::Unpack(count) => {
                let all = self.items(&frame.pop())?;
                if all.len() != usize::from(count) {
                    let have = all.len() as u32;
                    return Err(say!("script.unpack", want = u32::from(count), have = have));
                }
                frame.vals.extend(all.into_iter().rev());
                return Ok(());
            }
            Op::Format(how) => {
                let how = self.program.consts[usize::from(how)].clone();
                format::formatted(self, &frame.pop(), &how)?
            }
            Op::Join(count) => {
                let mut joined = String::new();
                for part in frame.pop_many(count) {
                    joined.push_str(&self.written(&part, false)?);
                }
                self.new_text(&joined)?
            }
            Op::Lambda(code, count) => {
                self.bounded(Val::Lambda(Rc::new((code, frame.pop_many(count)))))?
            }
            _ => unreachable!("{op:?} is handled by the caller"),
        };
        frame.push(val);
        Ok(())
    }

    fn attribute(&mut self, of: Val, name: Name) -> Checked<Val> {
        let word = self.program.name(name);
        match of {
            Val::Node(node) if name == ID => Ok(Val::Int(i64::from(node) + 1)),
            Val::Node(node) if node != self.me => Err(say!("script.others_memory", name = word)),
            Val::Node(_) if name == DISK => Ok(Val::Ref(0)),
            Val::Node(_) => {
                let own = &self.memory.own;
                if let Ok(place) = own.binary_search_by_key(&name, |(name, _)| *name) {
                    return Ok(own[place].1.clone());
                }
                match self.program.method(name) {
                    Some(_) => Ok(Val::Bound(Rc::new((of, name)))),
                    None => Err(say!("script.not_set", name = word)),
                }
            }
            Val::Asked(..) => self.bounded(Val::Bound(Rc::new((of, name)))),
            _ if has_method(self, &of, name) => self.bounded(Val::Bound(Rc::new((of, name)))),
            _ => Err(say!("script.has_no", what = self.kind(&of), name = word)),
        }
    }

    fn set_attribute(&mut self, of: &Val, name: Name, val: Val) -> Checked<()> {
        if *of != Val::Node(self.me) {
            let name = self.program.name(name);
            return Err(match of {
                Val::Node(_) => say!("script.others_memory", name = name),
                _ => say!("script.no_attributes", what = self.kind(of)),
            });
        }
        let own = &mut self.memory.own;
        match own.binary_search_by_key(&name, |(name, _)| *name) {
            Ok(place) => own[place].1 = val,
            Err(place) => own.insert(place, (name, val)),
        }
        Ok(())
    }

    fn sleep(&mut self, frame: &mut Frame) -> Checked<Flow> {
        let (least, most) = nodes::time(self, &frame.pop())?;
        let tasks = &self.memory.tasks;
        let is_free = |id: &u16| tasks.iter().all(|task| task.wait != Wait::Sleep(*id));
        let id = (0..u16::MAX)
            .find(is_free)
            .expect("there are fewer coroutines than timer ids");
        if self.within > 0 {
            return Err(say!("script.cannot_wait"));
        }
        self.set_timer(Timer::Sleep(id), least, most);
        frame.push(Val::None);
        Ok(Flow::Waits(Wait::Sleep(id)))
    }

    /// Returns the error for a failed `assert`: its message if it has one, and otherwise the source
    /// text of its condition.
    fn failed(&mut self, frame: &mut Frame, has_words: bool) -> Checked<Say> {
        if has_words {
            let words = self.written(&frame.pop(), false)?;
            self.asserted = true;
            return Ok(say!("script.said", what = words));
        }
        let rest = &self.program.text[self.at.0 as usize..];
        let line = rest.lines().next().unwrap_or_default();
        let line = line.split('#').next().unwrap_or_default();
        let condition = line.trim_start_matches("assert").trim();
        self.asserted = true;
        Ok(say!("script.not_so", what = condition))
    }
}

/// Pushes the result of a call that completed immediately. Any other control flow is passed on.
fn on_with(frame: &mut Frame, flow: Flow) -> Flow {
    match flow {
        Flow::Back(val) => {
            frame.push(val);
            Flow::On
        }
        _ => flow,
    }
}

/// Returns a variable's value, or an error if it is unbound.
fn known(val: &Val) -> Checked<Val> {
    match val {
        Val::Gone => Err(say!("script.no_value")),
        _ => Ok(val.clone()),
    }
}
