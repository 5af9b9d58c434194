//! Creation, scheduling and completion of coroutines.

use quorate_core::localized::Say;
use quorate_core::say;

use super::gc::names_place;
use super::run::Came;
use super::{Effect, Fault, From, Machine, Task, Timer, Wait};
use crate::value::{Packet, Val, shown, text};

/// The maximum number of coroutines on a node.
const TASKS_MAX: usize = 200;

impl Machine<'_> {
    pub(super) fn spawn(&mut self, code: u16, args: Vec<Val>, from: From) {
        if self.memory.tasks.len() >= TASKS_MAX {
            return self.blame(say!("script.many_tasks", most = TASKS_MAX as u32));
        }
        match self.arranged(self.program.code(code), args, &[]) {
            Ok(args) => self.memory.tasks.push(Task {
                from,
                frames: vec![self.frame(code, args, &[])],
                wait: Wait::Ready,
            }),
            Err(why) => self.blame(why),
        }
    }

    /// Records an error. Only the first is kept, since later ones may be its consequences. Any
    /// error other than a failed `assert` stops the node.
    pub(super) fn blame(&mut self, why: Say) {
        let asserted = std::mem::take(&mut self.asserted);
        let at = self.at;
        self.disk.stopped |= !asserted;
        self.disk.fault.get_or_insert(Fault { at, why, asserted });
        self.disk_changed = true;
    }

    /// Drops all coroutines and cancels their sleep timers.
    pub(super) fn stop(&mut self) {
        for task in std::mem::take(&mut self.memory.tasks) {
            if let Wait::Sleep(id) = task.wait {
                self.cancel(Timer::Sleep(id));
            }
        }
    }

    pub(super) fn wake(&mut self, wait: Wait) {
        for task in &mut self.memory.tasks {
            if task.wait == wait {
                task.wait = Wait::Ready;
            }
        }
    }

    /// Runs ready coroutines, oldest first, until all have finished or blocked.
    pub(super) fn run_all(&mut self) {
        let is_ready = |task: &Task| task.wait == Wait::Ready;
        while let Some(place) = self.memory.tasks.iter().position(is_ready)
            && !self.disk.stopped
        {
            let mut frames = std::mem::take(&mut self.memory.tasks[place].frames);
            match self.run(&mut frames) {
                Ok(Came::Waits(wait)) => {
                    self.drop_what_is_not_read(&mut frames);
                    let task = &mut self.memory.tasks[place];
                    task.frames = frames;
                    task.wait = wait;
                }
                Ok(Came::Done(val)) => {
                    let from = self.memory.tasks.remove(place).from;
                    self.hand_back(from, val);
                }
                Err(why) => {
                    self.memory.tasks.remove(place);
                    self.blame(why);
                }
            }
        }
    }

    /// Clears dead local variables, which would otherwise make equivalent states compare unequal.
    fn drop_what_is_not_read(&self, frames: &mut [super::Frame]) {
        for frame in frames {
            let code = self.program.code(frame.code);
            let live = code.live[frame.next as usize];
            for slot in 0..code.slots.len().min(64) {
                if live >> slot & 1 == 0 {
                    frame.vals[slot] = Val::Gone;
                }
            }
        }
    }

    fn hand_back(&mut self, from: From, val: Val) {
        match from {
            From::Nobody | From::Node(_, 0) | From::Me(0) => {}
            From::Client(client, request) => {
                // Clients have no heap, so a value that contains references is sent as a string.
                let val = match names_place(&val) {
                    true => text(&shown(&self.heap, &val)),
                    false => val,
                };
                self.effect(Effect::Respond {
                    client,
                    request,
                    val,
                });
            }
            // The result is copied even if the node called itself.
            From::Me(call) | From::Node(_, call) => match self.pack(vec![val], 1) {
                Ok(with) => self.send_answer(from, call, with),
                Err(why) => self.blame(why),
            },
        }
    }

    fn send_answer(&mut self, from: From, call: u32, with: Packet) {
        if let From::Node(to, _) = from {
            return self.effects.push(Effect::Answer { to, call, with });
        }
        if let Some(answer) = self.unpack(with).pop() {
            self.take_answer(self.me, call, answer);
        }
    }
}
