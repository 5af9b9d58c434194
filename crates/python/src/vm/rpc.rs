//! Remote procedure calls (RPCs): sending requests and collecting replies.

use quorate_core::say;

use super::run::Flow;
use super::{Checked, Effect, From, Machine, Timer, Wait};
use crate::ast::Name;
use crate::value::{Answers, Obj, Val, truth};

/// The maximum number of requests that a node may send between client requests or timeouts. This
/// stops programs whose messages multiply without bound.
const MESSAGES_MAX: u32 = 2_000;

impl Machine<'_> {
    /// Calls a method on `whom` without expecting replies, which is signaled by call id 0.
    pub(super) fn tell(&mut self, whom: &[u8], method: Name, args: Vec<Val>) -> Checked<Flow> {
        self.send(whom, 0, method, args)?;
        Ok(Flow::Back(Val::None))
    }

    /// Calls a method on `whom` and returns the reply list, which fills as replies arrive. If
    /// `single` is set, the list is later replaced by its only reply.
    pub(super) fn ask(
        &mut self,
        whom: &[u8],
        method: Name,
        args: Vec<Val>,
        within: Option<(i64, i64)>,
        single: bool,
    ) -> Checked<Flow> {
        self.memory.calls = (self.memory.calls + 1) & 0xffff;
        // Including the start count keeps ids distinct across restarts.
        let call = self.disk.starts << 16 | self.memory.calls;
        self.send(whom, call, method, args)?;
        if let Some((least, most)) = within {
            self.set_timer(Timer::Call(call), least, most);
        }
        let answers = self.add(Obj::Answers(Answers {
            call,
            method,
            open: whom.iter().fold(0, |open, node| open | 1 << node),
            yes: 0,
            silent: 0,
            no: 0,
            came: Vec::new(),
            single,
            taken: false,
            timed: within.is_some(),
        }));
        Ok(Flow::Back(answers))
    }

    fn send(&mut self, whom: &[u8], call: u32, method: Name, args: Vec<Val>) -> Checked<()> {
        self.memory.sent += whom.len() as u32;
        if self.memory.sent > MESSAGES_MAX {
            return Err(say!("script.many_messages", most = MESSAGES_MAX));
        }
        let with = self.pack(args, whom.len())?;
        for to in whom.iter().copied().filter(|to| *to != self.me) {
            let with = with.clone();
            self.effects.push(Effect::Call {
                to,
                call,
                method,
                with,
            });
        }
        let code = self.program.method(method);
        if let Some(code) = code.filter(|_| whom.contains(&self.me)) {
            let args = self.unpack(with);
            self.spawn(code, args, From::Me(call));
        }
        Ok(())
    }

    /// Returns the heap address of the call's replies, if a reply from this node is still awaited.
    fn open_answers(&mut self, from: u8, call: u32) -> Option<u32> {
        let is_open = |obj: &Obj| matches!(obj, Obj::Answers(it) if it.call == call && it.open >> from & 1 == 1);
        let place = self.heap.iter().position(is_open)?;
        Some(place as u32)
    }

    pub(super) fn is_open(&mut self, from: u8, call: u32) -> bool {
        self.open_answers(from, call).is_some()
    }

    pub(super) fn take_answer(&mut self, from: u8, call: u32, answer: Val) {
        let is_yes = truth(&self.heap, &answer);
        let place = self.open_answers(from, call);
        if let Some(Obj::Answers(answers)) = place.map(|place| self.change(place)) {
            let node = 1 << from;
            answers.open &= !node;
            match answer {
                _ if is_yes => answers.yes |= node,
                Val::None => answers.silent |= node,
                _ => answers.no |= node,
            }
            answers.came.push(answer);
        }
        self.wake(Wait::Answers);
    }

    /// Handles a call's timeout by giving up on its outstanding replies.
    pub(super) fn stop_waiting(&mut self, call: u32) {
        for place in 0..self.heap.len() as u32 {
            let is_it = matches!(&self.heap[place as usize], Obj::Answers(it) if it.call == call);
            if is_it && let Obj::Answers(answers) = self.change(place) {
                answers.open = 0;
                answers.timed = false;
            }
        }
        self.wake(Wait::Answers);
    }
}
