//! Makes values and looks into them, and keeps within bounds while it does.

use quorate_core::localized::Say;
use quorate_core::say;

use super::{Checked, Effect, Machine};
use crate::value::{self, Obj, SIZE_MAX, Shown, Val, int, step_to, text, weight};

/// What may be done between an input and when everything waits again. Comparing two values is 1.
const WORK_MAX: u32 = 2_000_000;
const INSTRUCTION: u32 = 40;
const COPY: u32 = 10;

/// How many values a node may remember.
const MEMORY_MAX: usize = 30_000;

/// How many values may hang together that cannot change.
const TUPLE_MAX: usize = 1_000;

impl Machine<'_> {
    /// Counts a little work, and says whether there may be more.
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

    /// Counts what it costs to make so many values, or letters.
    pub(crate) fn count_copies(&self, count: usize) -> Checked<()> {
        self.work((count as u32).saturating_mul(COPY))
    }

    /// Refuses what is too large.
    pub(crate) fn check_size(&self, size: usize) -> Checked<()> {
        match size <= SIZE_MAX {
            true => Ok(()),
            false => Err(say!("script.too_large", most = SIZE_MAX as u32)),
        }
    }

    /// The same, and counts what it costs to make something of this size.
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

    /// A value that may have others in it, if it is not too large.
    pub(crate) fn bounded(&self, val: Val) -> Checked<Val> {
        let weight = weight(&val, TUPLE_MAX);
        self.count_copies(weight)?;
        match weight < TUPLE_MAX {
            true => Ok(val),
            false => Err(say!("script.large_tuple")),
        }
    }

    /// An object that is about to change.
    pub(crate) fn change(&mut self, at: u32) -> &mut Obj {
        self.disk_changed |= (at as usize) < self.on_disk;
        &mut self.heap[at as usize]
    }

    /// What a value has in it, one after the other.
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
            Val::Ref(at) => match &self.heap[*at as usize] {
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

    /// As `str(…)`, or as `repr(…)` if `quoted`.
    pub(crate) fn written(&self, val: &Val, quoted: bool) -> Checked<String> {
        let mut shown = Shown::new(&self.heap, SIZE_MAX);
        shown.push(val, quoted);
        self.make(shown.text.len())?;
        Ok(shown.text)
    }

    /// Does something that others rely on.
    pub(crate) fn effect(&mut self, effect: Effect) {
        self.memory.spoke = Some(self.at);
        self.effects.push(effect);
    }

    pub(crate) fn print(&mut self, line: String) {
        self.memory.said = Some(line.as_str().into());
        self.effects.push(Effect::Print(line));
    }

    /// Whether the node remembers more than it may.
    pub(super) fn is_full(&mut self) -> bool {
        let mut left = MEMORY_MAX;
        let mut count = |val: &mut Val| left = left.saturating_sub(weight(val, TUPLE_MAX));
        self.heap.iter_mut().for_each(|obj| obj.each(&mut count));
        self.memory.each(&mut count);
        left.saturating_sub(self.heap.len()) == 0
    }

    /// A node that remembers too much has to forget everything: the page could not go on.
    pub(super) fn forget(&mut self) {
        self.blame(say!("script.full"));
        self.memory.own.clear();
        self.memory.globals.fill(Val::Gone);
        self.heap[0] = Obj::Dict(Vec::new());
    }
}
