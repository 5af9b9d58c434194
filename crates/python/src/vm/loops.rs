//! Iteration over collections, and over RPC replies as they arrive.

use super::{Checked, Frame, Machine};
use crate::value::{Answers, Obj, Val, length, step_to};

impl Machine<'_> {
    /// Returns whether a loop has read every reply received so far while more are outstanding.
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

    /// Returns whether the top of the stack is a call to a single node that has not replied yet.
    pub(super) fn is_single_missing(&self, frame: &Frame) -> bool {
        let answers = self.answers_below(frame, 0);
        answers.is_some_and(|it| it.single && it.open != 0)
    }

    /// If the top of the stack is a call to a single node, replaces it with the reply.
    pub(super) fn take_single(&mut self, frame: &mut Frame) {
        if let Some(answers) = self.answers_below(frame, 0)
            && answers.single
        {
            let answer = answers.came.first().cloned().unwrap_or_default();
            frame.pop();
            frame.push(answer);
        }
    }

    /// Starts a loop, leaving the sequence and the position on the stack. Sets, dicts and strings
    /// are copied to a list first.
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

    /// Pushes the loop's next item, or pops the loop state and jumps to `end`.
    pub(super) fn next(&mut self, frame: &mut Frame, end: u32) {
        let (Val::Int(read), of) = (frame.pop(), frame.pop()) else {
            unreachable!("a loop's position is an integer");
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

    /// Returns the replies that lie below `below` other values on the stack, if the value there is
    /// a reply list.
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
