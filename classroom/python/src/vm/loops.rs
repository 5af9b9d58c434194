//! Iteration over collections, and over RPC replies as they arrive.

use super::{CallFrame, RuntimeResult, Vm};
use crate::error::{VmError, unsupported, vm_error};
use crate::value::{ListKind, Obj, Replies, Val, as_object, is_iterator, length, range_item};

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
                sequence,
                position,
                end,
                ..
            }) => position < end && self.awaits_reply_at(sequence, *position),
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
        if self.is_endless(&sequence) && self.program.eager_generators.contains(&self.offset) {
            return Err(unsupported("(… for … in count())"));
        }
        if let Val::Ref(address) = sequence
            && let Obj::Replies(replies) = &mut self.heap[address as usize]
        {
            replies.consume = consume;
        }
        frame.vals.extend([sequence, Val::Int(0)]);
        Ok(())
    }

    /// Returns what a loop keeps on the stack: an iterator for a collection that must keep its length
    /// and for a generator, a list for a string, and any other iterable unchanged.
    fn make_indexable(&mut self, iterable: Val) -> RuntimeResult<Val> {
        match (&iterable, as_object(&self.heap, &iterable)) {
            (_, Some(Obj::Dict(..) | Obj::Set(_) | Obj::List(_, ListKind::Deque))) => {
                let length = length(&self.heap, &iterable);
                Ok(self.allocate(Obj::iterator(iterable, length)))
            }
            (_, Some(Obj::List(_, ListKind::Overread))) => Err(overread_error()),
            (Val::Ref(address), Some(Obj::List(_, ListKind::Generated))) => {
                let items = std::mem::take(self.object_mut(*address));
                let items = self.allocate(items);
                *self.object_mut(*address) = Obj::iterator(items, None);
                Ok(iterable)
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

    /// Returns the remaining items of an iterable, which exhausts it if it is an iterator.
    pub(crate) fn take_items(&mut self, iterable: &Val) -> RuntimeResult<Vec<Val>> {
        match (iterable, as_object(&self.heap, iterable)) {
            (Val::Ref(address), Some(Obj::List(_, ListKind::Generated))) => {
                let items = self.items(iterable)?;
                *self.object_mut(*address) = Obj::List(Vec::new(), ListKind::Generated);
                Ok(items)
            }
            _ if is_iterator(&self.heap, iterable) => {
                self.check_known(iterable)?;
                let mut items = Vec::new();
                while let Some(item) = self.advance(iterable)? {
                    items.push(item);
                    self.check_size(items.len())?;
                }
                self.charge_copies(items.len())?;
                Ok(items)
            }
            _ => self.items(iterable),
        }
    }

    /// Like [`Self::take_items`], for a function that takes them only as they are needed in CPython.
    pub(crate) fn take_items_early(&mut self, iterable: &Val) -> RuntimeResult<Vec<Val>> {
        if self.is_endless(iterable) {
            return Err(unsupported("zip(count(), …), map(…, count())"));
        }
        let items = self.take_items(iterable)?;
        if let Val::Ref(address) = iterable
            && is_iterator(&self.heap, iterable)
            && !items.is_empty()
        {
            *self.object_mut(*address) = Obj::List(Vec::new(), ListKind::Overread);
        }
        Ok(items)
    }

    /// Matches the result of `itertools.count`.
    fn is_endless(&self, iterable: &Val) -> bool {
        matches!(
            as_object(&self.heap, iterable),
            Some(Obj::Iterator {
                sequence: Val::Range(_, i64::MIN | i64::MAX, _),
                end: i64::MAX,
                ..
            })
        )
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
    pub(crate) fn advance(&mut self, iterator: &Val) -> RuntimeResult<Option<Val>> {
        self.charge_shift(iterator, 0);
        if let Val::Ref(address) = iterator {
            match self.object_mut(*address) {
                Obj::List(items, ListKind::Generated | ListKind::Received)
                | Obj::Replies(Replies {
                    received: items, ..
                }) => {
                    return Ok((!items.is_empty()).then(|| items.remove(0)));
                }
                Obj::List(_, ListKind::Overread) => return Err(overread_error()),
                Obj::Iterator {
                    sequence,
                    position,
                    end,
                    fixed_length,
                } => {
                    let sequence = sequence.clone();
                    let current = *position;
                    let fixed_length = *fixed_length;
                    if current >= *end {
                        return Ok(None);
                    }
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
                Obj::Dict(pairs, _) => {
                    return Some(pairs.get(usize::try_from(position).ok()?)?.0.clone());
                }
                obj => obj.items()?,
            },
        };
        items.get(usize::try_from(position).ok()?).cloned()
    }

    /// Returns the value on top of the stack, if it is a reply list.
    fn replies_on_top<'a>(&'a self, frame: &CallFrame) -> Option<&'a Replies> {
        match as_object(&self.heap, &frame.top(1)[0])? {
            Obj::Replies(replies) => Some(replies),
            _ => None,
        }
    }
}

fn overread_error() -> VmError {
    vm_error!(Unsupported, "python.overread")
}
