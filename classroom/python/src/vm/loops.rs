//! Iteration over collections, and over RPC replies as they arrive.

use super::{CallFrame, RuntimeResult, Vm};
use crate::error::vm_error;
use crate::value::{ListKind, Obj, Replies, Val, as_object, length, range_item};

impl Vm<'_> {
    /// Returns whether a loop has read every reply received so far while more are outstanding.
    pub(super) fn awaits_next_reply(&self, frame: &CallFrame) -> bool {
        let [iterable, Val::Int(position)] = frame.top(2) else {
            unreachable!("a loop's position is an integer");
        };
        self.awaits_reply_at(iterable, *position)
    }

    /// Returns whether the item at `position` is a reply that has not arrived yet. An iterator
    /// uses its own position instead.
    pub(super) fn awaits_reply_at(&self, iterable: &Val, position: i64) -> bool {
        match as_object(&self.heap, iterable) {
            Some(Obj::Replies(replies)) => {
                replies.pending != 0 && replies.received.len() as i64 <= position
            }
            Some(Obj::Iterator {
                sequence, position, ..
            }) => self.awaits_reply_at(sequence, *position),
            _ => false,
        }
    }

    /// Returns whether the top of the stack is a call to a single node that has not replied yet.
    pub(super) fn awaits_single_reply(&self, frame: &CallFrame) -> bool {
        let replies = self.replies_on_top(frame);
        replies.is_some_and(|replies| replies.is_single && replies.pending != 0)
    }

    /// If the top of the stack is a call to a single node, replaces it with the reply.
    pub(super) fn unwrap_single_reply(&mut self, frame: &mut CallFrame) {
        if let Some(replies) = self.replies_on_top(frame)
            && replies.is_single
        {
            let reply = replies.received.first().cloned().unwrap_or_default();
            frame.pop();
            frame.push(reply);
        }
    }

    /// Starts a loop, leaving the sequence and the position on the stack.
    pub(super) fn start_loop(&mut self, frame: &mut CallFrame, consume: bool) -> RuntimeResult<()> {
        let sequence = self.make_indexable(frame.pop())?;
        if let Val::Ref(address) = sequence
            && let Obj::Replies(replies) = &mut self.heap[address as usize]
        {
            replies.consume = consume;
        }
        frame.vals.extend([sequence, Val::Int(0)]);
        Ok(())
    }

    /// Returns what a loop keeps on the stack: an iterator for a collection that must keep its length,
    /// a list for a string, and any other iterable unchanged.
    fn make_indexable(&mut self, iterable: Val) -> RuntimeResult<Val> {
        match (&iterable, as_object(&self.heap, &iterable)) {
            (_, Some(Obj::Dict(..) | Obj::Set(_) | Obj::List(_, ListKind::Deque))) => {
                let length = length(&self.heap, &iterable);
                Ok(self.allocate(Obj::iterator(iterable, length)))
            }
            (Val::Tuple(_) | Val::Range(..), _)
            | (_, Some(Obj::List(..) | Obj::Replies(_) | Obj::Iterator { .. })) => Ok(iterable),
            _ => {
                let items = self.items(&iterable)?;
                self.new_list(items)
            }
        }
    }

    /// Implements `iter`. Iterators never nest, because an iterator is returned unchanged.
    pub(crate) fn new_iterator(&mut self, iterable: Val) -> RuntimeResult<Val> {
        let sequence = self.make_indexable(iterable)?;
        Ok(match as_object(&self.heap, &sequence) {
            Some(Obj::Iterator { .. }) => sequence,
            _ => self.allocate(Obj::iterator(sequence, None)),
        })
    }

    /// Pushes the loop's next item, or pops the loop state and jumps to `end`.
    pub(super) fn next_item(&mut self, frame: &mut CallFrame, end: u32) -> RuntimeResult<()> {
        let (Val::Int(position), iterable) = (frame.pop(), frame.pop()) else {
            unreachable!("a loop's position is an integer");
        };
        let (item, position) = match as_object(&self.heap, &iterable) {
            Some(Obj::Iterator { .. } | Obj::Replies(Replies { consume: true, .. })) => {
                (self.advance(&iterable)?, 0)
            }
            _ => (self.item_at(&iterable, position), position + 1),
        };
        match item {
            Some(item) => frame.vals.extend([iterable, Val::Int(position), item]),
            None => frame.pc = end,
        }
        Ok(())
    }

    /// Takes the next item of an iterator.
    ///
    /// Replies count as an iterator that loses its first item. So do the lists that result from
    /// generator expressions and from functions such as `filter`.
    pub(super) fn advance(&mut self, iterator: &Val) -> RuntimeResult<Option<Val>> {
        self.charge_shift(iterator, 0);
        if let Val::Ref(address) = iterator {
            match self.object_mut(*address) {
                Obj::List(items, ListKind::Generated)
                | Obj::Replies(Replies {
                    received: items, ..
                }) => {
                    return Ok((!items.is_empty()).then(|| items.remove(0)));
                }
                Obj::Iterator {
                    sequence,
                    position,
                    fixed_length,
                } => {
                    let sequence = sequence.clone();
                    let current = *position;
                    let fixed_length = *fixed_length;
                    *position += 1;
                    if fixed_length.is_some() && fixed_length != length(&self.heap, &sequence) {
                        return Err(vm_error!(RuntimeError, "python.changed_in_loop"));
                    }
                    let item = self.item_at(&sequence, current);
                    if item.is_none() {
                        // An iterator stays exhausted even if its collection grows.
                        *self.object_mut(*address) = Obj::iterator(Val::Tuple([].into()), None);
                    }
                    return Ok(item);
                }
                _ => {}
            }
        }
        Err(vm_error!(
            TypeError,
            "python.not_an_iterator",
            type_name = self.type_name(iterator)
        ))
    }

    fn item_at(&self, sequence: &Val, position: i64) -> Option<Val> {
        let items = match sequence {
            Val::Range(start, _, step) => {
                let in_range = Some(position) < length(&self.heap, sequence);
                return in_range.then(|| Val::Int(range_item(*start, *step, position)));
            }
            Val::Tuple(items) => &items[..],
            _ => match as_object(&self.heap, sequence)? {
                Obj::Dict(pairs, _) => return Some(pairs.get(position as usize)?.0.clone()),
                obj => obj.items()?,
            },
        };
        items.get(position as usize).cloned()
    }

    /// Returns the value on top of the stack, if it is a reply list.
    fn replies_on_top<'a>(&'a self, frame: &CallFrame) -> Option<&'a Replies> {
        match as_object(&self.heap, &frame.top(1)[0])? {
            Obj::Replies(replies) => Some(replies),
            _ => None,
        }
    }
}
