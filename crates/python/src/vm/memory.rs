//! Allocation and inspection of values, and the limits on work and memory.

use quorate_core::localized::Say;
use quorate_core::say;

use super::{Checked, Effect, Machine};
use crate::value::{self, Obj, SIZE_MAX, Shown, Val, int, step_to, text, weight};

/// The work budget for handling one input. Comparing two values costs one unit.
const WORK_MAX: u32 = 2_000_000;
/// Work units per instruction.
const INSTRUCTION: u32 = 40;
/// Work units per value or byte copied.
const COPY: u32 = 10;

/// The maximum number of values in a node's state.
const MEMORY_MAX: usize = 30_000;

/// The limit on the [`weight`] of an immutable value.
const TUPLE_MAX: usize = 1_000;

impl Machine<'_> {
    /// Charges one work unit and returns whether the budget still holds.
    pub(super) fn may_go_on(&self) -> bool {
        self.work.set(self.work.get().saturating_add(1));
        self.work.get() <= WORK_MAX
    }

    fn work(&self, work: u32) -> Checked<()> {
        self.work.set(self.work.get().saturating_add(work));
        match self.work.get() <= WORK_MAX {
            true => Ok(()),
            false => Err(say!("script.endless")),
        }
    }

    pub(super) fn count_step(&self) -> Checked<()> {
        self.work(INSTRUCTION)
    }

    /// Charges for creating `count` values or bytes.
    pub(crate) fn count_copies(&self, count: usize) -> Checked<()> {
        self.work((count as u32).saturating_mul(COPY))
    }

    pub(crate) fn check_size(&self, size: usize) -> Checked<()> {
        match size <= SIZE_MAX {
            true => Ok(()),
            false => Err(say!("script.too_large", most = SIZE_MAX as u32)),
        }
    }

    /// Checks the size of a new collection or string and charges for creating it.
    pub(crate) fn make(&self, size: usize) -> Checked<()> {
        self.check_size(size)?;
        self.count_copies(size)
    }

    pub(crate) fn add(&mut self, obj: Obj) -> Val {
        self.heap.push(obj);
        Val::Ref(self.heap.len() as u32 - 1)
    }

    pub(crate) fn new_list(&mut self, all: Vec<Val>) -> Checked<Val> {
        self.make(all.len())?;
        Ok(self.add(Obj::List(all)))
    }

    pub(crate) fn new_tuple(&self, all: Vec<Val>) -> Checked<Val> {
        self.bounded(Val::Tuple(all.into()))
    }

    pub(crate) fn new_text(&self, letters: &str) -> Checked<Val> {
        self.make(letters.len())?;
        Ok(text(letters))
    }

    /// Charges for a compound immutable value, and returns it unless it is too large or too deep.
    pub(crate) fn bounded(&self, val: Val) -> Checked<Val> {
        let weight = weight(&val, TUPLE_MAX);
        self.count_copies(weight)?;
        match weight < TUPLE_MAX {
            true => Ok(val),
            false => Err(say!("script.large_tuple")),
        }
    }

    /// Returns an object for modification, marking the disk as changed if the object is durable.
    pub(crate) fn change(&mut self, at: u32) -> &mut Obj {
        self.disk_changed |= (at as usize) < self.on_disk;
        &mut self.heap[at as usize]
    }

    /// Returns the items of an iterable: its elements, characters or dict keys.
    pub(crate) fn items(&self, of: &Val) -> Checked<Vec<Val>> {
        let Some(length) = value::length(&self.heap, of) else {
            return Err(say!("script.not_several", what = self.kind(of)));
        };
        self.make(usize::try_from(length).unwrap_or(usize::MAX))?;
        Ok(match of {
            Val::Text(all) => all
                .chars()
                .map(|it| text(it.encode_utf8(&mut [0; 4])))
                .collect(),
            Val::Range(from, _, step) => (0..length)
                .map(|at| Val::Int(step_to(*from, *step, at)))
                .collect(),
            Val::Tuple(all) => all.to_vec(),
            Val::Ref(address) => match &self.heap[*address as usize] {
                Obj::Dict(pairs) => pairs.iter().map(|(key, _)| key.clone()).collect(),
                obj => obj.items().unwrap_or_default().to_vec(),
            },
            _ => Vec::new(),
        })
    }

    pub(crate) fn kind(&self, val: &Val) -> Say {
        value::kind(&self.heap, val)
    }

    pub(crate) fn whole(&self, val: &Val) -> Checked<i64> {
        int(val).ok_or_else(|| say!("script.whole", what = self.kind(val)))
    }

    /// Returns `repr(val)` if `quoted` is set, and `str(val)` otherwise.
    pub(crate) fn written(&self, val: &Val, quoted: bool) -> Checked<String> {
        let mut shown = Shown::new(&self.heap, SIZE_MAX);
        shown.push(val, quoted);
        self.make(shown.text.len())?;
        Ok(shown.text)
    }

    /// Emits a client response, decision or leadership claim, and records its source position.
    pub(crate) fn effect(&mut self, effect: Effect) {
        self.memory.spoke = Some(self.at);
        self.effects.push(effect);
    }

    pub(crate) fn print(&mut self, line: String) {
        self.memory.said = Some(line.as_str().into());
        self.effects.push(Effect::Print(line));
    }

    /// Returns whether the node's state has reached [`MEMORY_MAX`].
    pub(super) fn is_full(&mut self) -> bool {
        let mut left = MEMORY_MAX;
        let mut count = |val: &mut Val| left = left.saturating_sub(weight(val, TUPLE_MAX));
        self.heap.iter_mut().for_each(|obj| obj.each(&mut count));
        self.memory.each(&mut count);
        left.saturating_sub(self.heap.len()) == 0
    }

    /// Stops the node with an out-of-memory error and drops its state, which would otherwise be too
    /// large to simulate.
    pub(super) fn forget(&mut self) {
        self.blame(say!("script.full"));
        self.memory.own.clear();
        self.memory.globals.fill(Val::Gone);
        self.heap[0] = Obj::Dict(Vec::new());
    }
}
