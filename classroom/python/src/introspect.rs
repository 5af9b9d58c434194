//! Read-only views of a node's VM state for display: its running coroutines.

use quorate_core::ids::NodeSet;

use crate::bytecode::{Instruction, Program};
use crate::value::{Obj, Val, as_object, display_string, node_set};
use crate::vm::{CallFrame, Coroutine, DurableState, VolatileState, WaitState};

/// A method invocation that has not finished.
#[derive(Clone, PartialEq, Debug)]
pub struct CoroutineView<'a> {
    pub method: &'a str,
    /// The 1-based source line at which it is suspended.
    pub line: usize,
    pub wait: WaitState,
    /// The method whose replies it awaits, and the nodes that have yet to reply.
    pub awaited: Option<(&'a str, NodeSet)>,
    /// The construct in which it awaits all replies, although CPython may take them one at a time.
    pub eager_construct: Option<String>,
    /// The live local variables and their formatted values. Inner frames shadow outer ones.
    pub locals: Vec<(&'a str, String)>,
}

impl VolatileState {
    pub fn coroutine_views<'a>(
        &self,
        program: &'a Program,
        durable: &DurableState,
    ) -> Vec<CoroutineView<'a>> {
        let Some(heap) = self.combined_heap(durable) else {
            return Vec::new();
        };
        let coroutines = self.coroutines.iter();
        coroutines
            .filter_map(|coroutine| coroutine_view(coroutine, program, &heap))
            .collect()
    }

    /// Returns the durable and volatile heaps concatenated, which is what [`Val::Ref`] indexes.
    ///
    /// Returns `None` if the node has lost its disk and not restarted yet. The addresses in the
    /// state from before the crash then mean nothing.
    pub fn combined_heap(&self, durable: &DurableState) -> Option<Vec<Obj>> {
        let has_disk = !durable.heap.is_empty();
        has_disk.then(|| durable.heap.iter().chain(&self.heap).cloned().collect())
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
            let val = match as_object(heap, val) {
                Some(Obj::Cell(contents)) => contents,
                _ => val,
            };
            if *val != Val::Unbound && name != "self" && !is_shadowed {
                locals.push((name, display_string(heap, val)));
            }
        }
    }
    Some(CoroutineView {
        method: program.resolve(program.code(outer.code).name?),
        line: program.line_column(offset.0).0,
        wait: coroutine.wait,
        awaited: awaited_call(inner, program, heap)
            .filter(|_| coroutine.wait == WaitState::Replies),
        eager_construct: eager_construct(inner, program)
            .filter(|_| coroutine.wait == WaitState::Replies),
        locals,
    })
}

/// Returns the incomplete call that is nearest to the top of the stack, where the operands of the
/// blocked instruction are.
fn awaited_call<'a>(
    frame: &CallFrame,
    program: &'a Program,
    heap: &[Obj],
) -> Option<(&'a str, NodeSet)> {
    frame.vals.iter().rev().find_map(|val| {
        let sequence = match as_object(heap, val)? {
            Obj::Iterator { sequence, .. } => sequence,
            _ => val,
        };
        match as_object(heap, sequence)? {
            Obj::Replies(call) if call.pending != 0 => {
                Some((program.resolve(call.method), node_set(call.pending)))
            }
            _ => None,
        }
    })
}

fn eager_construct(frame: &CallFrame, program: &Program) -> Option<String> {
    let code = program.code(frame.code);
    let pc = frame.pc as usize;
    let builtin_at = |depth: usize| match frame.vals.iter().nth_back(depth) {
        Some(Val::Builtin(function)) => Some(*function),
        _ => None,
    };
    match code.ops.get(pc)? {
        Instruction::Call(args, _) => builtin_at(usize::from(*args))
            .filter(|function| function.is_lazy_in_cpython())
            .map(|function| format!("{}(ask(…))", function.name())),
        Instruction::NextItem(_) if program.eager_generators.contains(&code.offsets[pc]) => {
            // The function that takes the generator is below its list, its sequence and its position.
            // One such as `sum` would read all of it in CPython too.
            let may_stop_early = builtin_at(3).is_none_or(|taker| taker.is_lazy_in_cpython());
            may_stop_early.then(|| "(… for … in ask(…))".to_owned())
        }
        _ => None,
    }
}
