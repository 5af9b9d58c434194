//! Read-only views of a node's VM state for display: its running coroutines and pending RPCs.

use crate::bytecode::{Op, Program};
pub use crate::quorum_inference::Counts;
use crate::quorum_inference::Kept;
use crate::value::{Answers, Obj, Val, int, length, shown};
use crate::vm::{Disk, Frame, Memory, Task, Wait, looks_at};

/// A method invocation that has not finished.
#[derive(Clone, PartialEq, Debug)]
pub struct UnderWay<'a> {
    pub method: &'a str,
    /// The 1-based source line at which it is suspended.
    pub line: usize,
    pub wait: Wait,
    /// The live local variables and their formatted values. Inner frames shadow outer ones.
    pub names: Vec<(&'a str, String)>,
}

/// An RPC for which some replies are outstanding.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Asking<'a> {
    pub answers: &'a Answers,
    pub counts: Counts,
    /// How many more counting replies the waiting coroutine needs. `None` if that cannot be
    /// inferred or no coroutine is waiting.
    pub missing: Option<u32>,
}

impl Memory {
    pub fn under_way<'a>(&self, program: &'a Program, disk: &Disk) -> Vec<UnderWay<'a>> {
        let heap = self.with_disk(disk);
        let tasks = self.tasks.iter();
        tasks
            .filter_map(|task| under_way(task, program, &heap))
            .collect()
    }

    /// Returns the pending RPCs of node `me` in a cluster of `nodes` nodes.
    pub fn asking(&self, program: &Program, disk: &Disk, me: u8, nodes: u8) -> Vec<Asking<'_>> {
        let heap = self.with_disk(disk);
        let waits = self.tasks.iter().filter(|task| task.wait == Wait::Answers);
        let frames: Vec<&Frame> = waits.filter_map(|task| task.frames.last()).collect();
        let answers = self
            .heap
            .iter()
            .enumerate()
            .filter_map(|(place, obj)| match obj {
                Obj::Answers(answers) if answers.open != 0 => Some((place, answers)),
                _ => None,
            });
        let asking = answers.map(|(place, answers)| {
            let place = (disk.heap.len() + place) as u32;
            let wait = |frame: &&Frame| waited_for(program, &heap, frame, place, me, nodes);
            let (counts, missing) = match frames.iter().find_map(wait) {
                Some((counts, missing)) => (counts, missing),
                None => (Counts::NoRefusal, None),
            };
            Asking {
                answers,
                counts,
                missing,
            }
        });
        asking.collect()
    }

    /// Returns the durable and volatile heaps concatenated, which is what [`Val::Ref`] indexes.
    pub fn with_disk(&self, disk: &Disk) -> Vec<Obj> {
        disk.heap.iter().chain(&self.heap).cloned().collect()
    }
}

fn under_way<'a>(task: &Task, program: &'a Program, heap: &[Obj]) -> Option<UnderWay<'a>> {
    let (outer, inner) = (task.frames.first()?, task.frames.last()?);
    // A sleeping coroutine is already past its `sleep` instruction, while one that waits for
    // replies has yet to execute the blocking instruction.
    let asleep = u32::from(matches!(task.wait, Wait::Sleep(_)));
    let at = program.code(inner.code).ats[(inner.next - asleep) as usize];
    let mut names: Vec<(&str, String)> = Vec::new();
    for frame in task.frames.iter().rev() {
        for (name, val) in program.code(frame.code).slots.iter().zip(&frame.vals) {
            let Some(name) = name.map(|name| program.name(name)) else {
                continue;
            };
            let is_known = names.iter().any(|(known, _)| *known == name);
            if *val != Val::Gone && name != "self" && !is_known {
                names.push((name, shown(heap, val)));
            }
        }
    }
    Some(UnderWay {
        method: program.name(program.code(outer.code).name?),
        line: program.place(at.0).0,
        wait: task.wait,
        names,
    })
}

/// If `frame` is blocked on the replies at heap address `place`, returns which replies count and,
/// if known, how many more are needed.
fn waited_for(
    program: &Program,
    heap: &[Obj],
    frame: &Frame,
    place: u32,
    me: u8,
    nodes: u8,
) -> Option<(Counts, Option<u32>)> {
    let Some(Obj::Answers(answers)) = heap.get(place as usize) else {
        return None;
    };
    let is_it = |val: &Val| *val == Val::Ref(place);
    let code = program.code(frame.code);
    match code.ops[frame.next as usize] {
        Op::Await => is_it(&frame.top(1)[0]).then_some((Counts::NoRefusal, Some(1))),
        Op::Next(_) if is_it(&frame.top(2)[0]) => {
            let looked = code.looked.iter().find(|it| it.at == frame.next)?;
            let kept = |variable: Kept| match variable {
                Kept::Number(slot) => int(&frame.vals[usize::from(slot)]),
                Kept::List(slot) => length(heap, &frame.vals[usize::from(slot)]),
            };
            let open = answers.open.count_ones();
            let enough = looked.enough.as_ref();
            let missing = enough.and_then(|it| it.missing(open, nodes, kept));
            Some((looked.counts, missing))
        }
        Op::Next(_) => None,
        op => {
            let looked_at = looks_at(op, frame, me).max(usize::from(op == Op::Return));
            let waits = frame.top(looked_at).iter().any(is_it);
            waits.then(|| (Counts::NoRefusal, Some(answers.open.count_ones())))
        }
    }
}
