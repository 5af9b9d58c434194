//! Iteration over collections, and over RPC replies as they arrive.

use super::{CallFrame, RuntimeResult, Vm};
use crate::value::{Obj, Replies, Val, length, range_item};

impl Vm<'_> {
    /// Returns whether a loop has read every reply received so far while more are outstanding.
    pub(super) fn awaits_next_reply(&self, frame: &CallFrame) -> bool {
        let Some(replies) = self.replies_at_depth(frame, 1) else {
            return false;
        };
        let position = match frame.top(1)[0] {
            Val::Int(position) => position as usize,
            _ => 0,
        };
        replies.pending != 0 && replies.received.len() <= position
    }

    /// Returns whether the top of the stack is a call to a single node that has not replied yet.
    pub(super) fn awaits_single_reply(&self, frame: &CallFrame) -> bool {
        let replies = self.replies_at_depth(frame, 0);
        replies.is_some_and(|replies| replies.is_single && replies.pending != 0)
    }

    /// If the top of the stack is a call to a single node, replaces it with the reply.
    pub(super) fn unwrap_single_reply(&mut self, frame: &mut CallFrame) {
        if let Some(replies) = self.replies_at_depth(frame, 0)
            && replies.is_single
        {
            let reply = replies.received.first().cloned().unwrap_or_default();
            frame.pop();
            frame.push(reply);
        }
    }

    /// Starts a loop, leaving the sequence and the position on the stack. Sets, dicts and strings
    /// are copied to a list first.
    pub(super) fn start_loop(&mut self, frame: &mut CallFrame, consume: bool) -> RuntimeResult<()> {
        let iterable = frame.pop();
        let is_indexable = match &iterable {
            Val::Tuple(_) | Val::Range(..) => true,
            Val::Ref(address) => match &mut self.heap[*address as usize] {
                Obj::Replies(replies) => {
                    replies.consume = consume;
                    true
                }
                Obj::List(_) => true,
                _ => false,
            },
            _ => false,
        };
        let iterable = if is_indexable {
            iterable
        } else {
            let items = self.items(&iterable)?;
            self.new_list(items)?
        };
        frame.push(iterable);
        frame.push(Val::Int(0));
        Ok(())
    }

    /// Pushes the loop's next item, or pops the loop state and jumps to `end`.
    pub(super) fn next_item(&mut self, frame: &mut CallFrame, end: u32) {
        let (Val::Int(position), iterable) = (frame.pop(), frame.pop()) else {
            unreachable!("a loop's position is an integer");
        };
        let index = position as usize;
        let (item, position) = match &iterable {
            Val::Tuple(items) => (items.get(index).cloned(), position + 1),
            Val::Range(start, _, step) => {
                let in_range = Some(position) < length(&self.heap, &iterable);
                let item = in_range.then(|| Val::Int(range_item(*start, *step, position)));
                (item, position + 1)
            }
            Val::Ref(address) => match &mut self.heap[*address as usize] {
                Obj::Replies(replies) if replies.consume && !replies.received.is_empty() => {
                    (Some(replies.received.remove(0)), 0)
                }
                obj => {
                    let items = obj.items().unwrap_or_default();
                    (items.get(index).cloned(), position + 1)
                }
            },
            _ => (None, position),
        };
        match item {
            Some(item) => frame.vals.extend([iterable, Val::Int(position), item]),
            None => frame.pc = end,
        }
    }

    /// Returns the replies that lie below `depth` other values on the stack, if the value there is
    /// a reply list.
    fn replies_at_depth<'a>(&'a self, frame: &CallFrame, depth: usize) -> Option<&'a Replies> {
        let Val::Ref(address) = frame.top(depth + 1)[0] else {
            return None;
        };
        match &self.heap[address as usize] {
            Obj::Replies(replies) => Some(replies),
            _ => None,
        }
    }
}
