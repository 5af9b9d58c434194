//! Read-only views of a node's VM state for display: its running coroutines and pending RPCs.

use crate::bytecode::{Instruction, Program};
pub use crate::quorum_inference::ReplyFilter;
use crate::quorum_inference::TrackedVariable;
use crate::value::{Obj, Replies, Val, as_int, display_string, length};
use crate::vm::{CallFrame, Coroutine, DurableState, VolatileState, WaitState, inspected_operands};

/// A method invocation that has not finished.
#[derive(Clone, PartialEq, Debug)]
pub struct CoroutineView<'a> {
    pub method: &'a str,
    /// The 1-based source line at which it is suspended.
    pub line: usize,
    pub wait: WaitState,
    /// The live local variables and their formatted values. Inner frames shadow outer ones.
    pub locals: Vec<(&'a str, String)>,
}

/// An RPC for which some replies are outstanding.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct PendingRpc<'a> {
    pub replies: &'a Replies,
    pub filter: ReplyFilter,
    /// How many more counting replies the waiting coroutine needs. `None` if that cannot be
    /// inferred or no coroutine is waiting.
    pub missing: Option<u32>,
}

impl VolatileState {
    pub fn coroutine_views<'a>(
        &self,
        program: &'a Program,
        durable: &DurableState,
    ) -> Vec<CoroutineView<'a>> {
        let heap = self.combined_heap(durable);
        let coroutines = self.coroutines.iter();
        coroutines
            .filter_map(|coroutine| coroutine_view(coroutine, program, &heap))
            .collect()
    }

    /// Returns the pending RPCs of node `me` in a cluster of `node_count` nodes.
    pub fn pending_rpcs(
        &self,
        program: &Program,
        durable: &DurableState,
        me: u8,
        node_count: u8,
    ) -> Vec<PendingRpc<'_>> {
        let heap = self.combined_heap(durable);
        let waiting = self
            .coroutines
            .iter()
            .filter(|coroutine| coroutine.wait == WaitState::Replies);
        let frames: Vec<&CallFrame> = waiting
            .filter_map(|coroutine| coroutine.frames.last())
            .collect();
        let replies = self
            .heap
            .iter()
            .enumerate()
            .filter_map(|(address, obj)| match obj {
                Obj::Replies(replies) if replies.pending != 0 => Some((address, replies)),
                _ => None,
            });
        let pending = replies.map(|(address, replies)| {
            let address = (durable.heap.len() + address) as u32;
            let requirement = |frame: &&CallFrame| {
                reply_requirement(program, &heap, frame, address, me, node_count)
            };
            let (filter, missing) = match frames.iter().find_map(requirement) {
                Some((filter, missing)) => (filter, missing),
                None => (ReplyFilter::TruthyOrNone, None),
            };
            PendingRpc {
                replies,
                filter,
                missing,
            }
        });
        pending.collect()
    }

    /// Returns the durable and volatile heaps concatenated, which is what [`Val::Ref`] indexes.
    pub fn combined_heap(&self, durable: &DurableState) -> Vec<Obj> {
        durable.heap.iter().chain(&self.heap).cloned().collect()
    }
}

fn coroutine_view<'a>(
    coroutine: &Coroutine,
    program: &'a Program,
    heap: &[Obj],
) -> Option<CoroutineView<'a>> {
    let (outer, inner) = (coroutine.frames.first()?, coroutine.frames.last()?);
    // A sleeping coroutine is already past its `sleep` instruction, while one that waits for
    // replies has yet to execute the blocking instruction.
    let asleep = u32::from(matches!(coroutine.wait, WaitState::Sleep(_)));
    let offset = program.code(inner.code).offsets[(inner.pc - asleep) as usize];
    let mut locals: Vec<(&str, String)> = Vec::new();
    for frame in coroutine.frames.iter().rev() {
        for (name, val) in program.code(frame.code).slots.iter().zip(&frame.vals) {
            let Some(name) = name.map(|name| program.resolve(name)) else {
                continue;
            };
            let is_shadowed = locals.iter().any(|(existing, _)| *existing == name);
            if *val != Val::Unbound && name != "self" && !is_shadowed {
                locals.push((name, display_string(heap, val)));
            }
        }
    }
    Some(CoroutineView {
        method: program.resolve(program.code(outer.code).name?),
        line: program.line_column(offset.0).0,
        wait: coroutine.wait,
        locals,
    })
}

/// If `frame` is blocked on the replies at heap address `address`, returns which replies count and,
/// if known, how many more are needed.
fn reply_requirement(
    program: &Program,
    heap: &[Obj],
    frame: &CallFrame,
    address: u32,
    me: u8,
    node_count: u8,
) -> Option<(ReplyFilter, Option<u32>)> {
    let Some(Obj::Replies(replies)) = heap.get(address as usize) else {
        return None;
    };
    let is_target = |val: &Val| *val == Val::Ref(address);
    let code = program.code(frame.code);
    match code.ops[frame.pc as usize] {
        Instruction::Await => {
            is_target(&frame.top(1)[0]).then_some((ReplyFilter::TruthyOrNone, Some(1)))
        }
        Instruction::NextItem(_) if is_target(&frame.top(2)[0]) => {
            let loop_info = code.loops.iter().find(|info| info.pc == frame.pc)?;
            let read_variable = |variable: TrackedVariable| match variable {
                TrackedVariable::Value(slot) => as_int(&frame.vals[usize::from(slot)]),
                TrackedVariable::Length(slot) => length(heap, &frame.vals[usize::from(slot)]),
            };
            let outstanding = replies.pending.count_ones();
            let quorum = loop_info.quorum.as_ref();
            let missing =
                quorum.and_then(|info| info.missing(outstanding, node_count, read_variable));
            Some((loop_info.filter, missing))
        }
        Instruction::NextItem(_) => None,
        op => {
            let operand_count =
                inspected_operands(op, frame, heap, me).max(usize::from(op == Instruction::Return));
            let waiting = frame.top(operand_count).iter().any(is_target);
            waiting.then(|| {
                (
                    ReplyFilter::TruthyOrNone,
                    Some(replies.pending.count_ones()),
                )
            })
        }
    }
}
