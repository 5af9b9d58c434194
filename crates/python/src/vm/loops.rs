//! Going through things one by one, and through answers as they come.

use super::{Checked, Frame, Machine};
use crate::value::{Answers, Obj, Val, length, step_to};

impl Machine<'_> {
    /// Whether a loop has read all answers that there are, and more may come.
    pub(super) fn is_next_missing(&self, frame: &Frame) -> bool {
        let Some(answers) = self.answers_below(frame, 1) else {
            return false;
        };
        let read = match frame.top(1)[0] {
            Val::Int(read) => read as usize,
            _ => 0,
        };
        answers.open != 0 && answers.came.len() <= read
    }

    pub(super) fn is_single_missing(&self, frame: &Frame) -> bool {
        let answers = self.answers_below(frame, 0);
        answers.is_some_and(|it| it.single && it.open != 0)
    }

    /// Puts the one answer in the place of the question. Whatever else is there stays.
    pub(super) fn take_single(&mut self, frame: &mut Frame) {
        if let Some(answers) = self.answers_below(frame, 0)
            && answers.single
        {
            let answer = answers.came.first().cloned().unwrap_or_default();
            frame.pop();
            frame.push(answer);
        }
    }

    /// Begins a loop: what it goes through, and how many it has read, stay on the stack.
    pub(super) fn iterate(&mut self, frame: &mut Frame, taken: bool) -> Checked<()> {
        let of = frame.pop();
        let stays = match &of {
            Val::Tuple(_) | Val::Range(..) => true,
            Val::Ref(at) => match &mut self.heap[*at as usize] {
                Obj::Answers(answers) => {
                    answers.taken = taken;
                    true
                }
                Obj::List(_) => true,
                _ => false,
            },
            _ => false,
        };
        let of = match stays {
            true => of,
            false => {
                let all = self.items(&of)?;
                self.new_list(all)?
            }
        };
        frame.push(of);
        frame.push(Val::Int(0));
        Ok(())
    }

    /// Puts the next value on the stack, or goes on behind the loop.
    pub(super) fn next(&mut self, frame: &mut Frame, end: u32) {
        let (Val::Int(read), of) = (frame.pop(), frame.pop()) else {
            unreachable!("a loop counts what it has read");
        };
        let place = read as usize;
        let (next, read) = match &of {
            Val::Tuple(all) => (all.get(place).cloned(), read + 1),
            Val::Range(from, _, step) => {
                let is_there = Some(read) < length(&self.heap, &of);
                let next = is_there.then(|| Val::Int(step_to(*from, *step, read)));
                (next, read + 1)
            }
            Val::Ref(at) => match &mut self.heap[*at as usize] {
                Obj::Answers(it) if it.taken && !it.came.is_empty() => (Some(it.came.remove(0)), 0),
                obj => {
                    let all = obj.items().unwrap_or_default();
                    (all.get(place).cloned(), read + 1)
                }
            },
            _ => (None, read),
        };
        match next {
            Some(next) => frame.vals.extend([of, Val::Int(read), next]),
            None => frame.next = end,
        }
    }

    /// The answers on top of the stack, below so many other values.
    fn answers_below<'a>(&'a self, frame: &Frame, below: usize) -> Option<&'a Answers> {
        let Val::Ref(at) = frame.top(below + 1)[0] else {
            return None;
        };
        match &self.heap[at as usize] {
            Obj::Answers(answers) => Some(answers),
            _ => None,
        }
    }
}
