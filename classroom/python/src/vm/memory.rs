//! Allocation and inspection of values, and the limits on work and memory.
//!
//! An instruction pays a fixed cost. Anything that takes time or memory in proportion to the size of
//! its data must charge for that as well, or a short program could keep the grader busy for hours.

use quorate_core::localized::LocalizedMsg;

use super::{RuntimeResult, Vm, VmOutput};
use crate::builtins::number::reject_opaque;
use crate::error::{unsupported, vm_error};
use crate::value::{
    self, DictKind, ListKind, MAX_COLLECTION_LEN, Obj, Val, as_int, nested_size, range_item,
    str_value,
};

/// The work budget for handling one input. Comparing two values costs one unit.
const MAX_WORK: u32 = 2_000_000;
/// Work units per instruction.
const INSTRUCTION_COST: u32 = 40;
/// Work units per value or byte copied.
pub(super) const COPY_COST: u32 = 10;

/// The number of bytes or values that can be scanned or shifted for one work unit.
const SCAN_LEN_PER_UNIT: usize = 16;

/// The maximum number of values that one input can copy.
pub(super) const MAX_COPIES: usize = (MAX_WORK / COPY_COST) as usize;

/// The maximum number of values in a node's state.
pub(super) const MAX_VALUES: usize = 30_000;

/// The limit on the [`nested_size`] of an immutable value.
pub(super) const MAX_NESTED_SIZE: usize = 1_000;

impl Vm<'_> {
    /// Charges one work unit and returns whether the budget still holds.
    pub(super) fn charge_comparison(&self) -> bool {
        self.work_done.set(self.work_done.get().saturating_add(1));
        self.work_done.get() <= MAX_WORK
    }

    /// Uses up the work budget, so that the coroutine fails at its next instruction.
    pub(super) fn exhaust_budget(&self) {
        self.work_done.set(u32::MAX);
    }

    fn charge(&self, cost: u32) -> RuntimeResult<()> {
        self.work_done
            .set(self.work_done.get().saturating_add(cost));
        self.check_budget()
    }

    /// Returns an error if the work budget is used up.
    pub(crate) fn check_budget(&self) -> RuntimeResult<()> {
        if self.work_done.get() <= MAX_WORK {
            Ok(())
        } else {
            Err(vm_error!(ResourceLimit, "python.step_limit"))
        }
    }

    pub(super) fn charge_instruction(&self) -> RuntimeResult<()> {
        self.charge(INSTRUCTION_COST)
    }

    /// Charges for creating `count` values or bytes.
    pub(crate) fn charge_copies(&self, count: usize) -> RuntimeResult<()> {
        self.charge(u32::try_from(count).map_or(u32::MAX, |count| count.saturating_mul(COPY_COST)))
    }

    /// Charges for scanning or shifting `len` bytes or values. If that exceeds the budget, the
    /// coroutine fails at its next instruction.
    pub(crate) fn charge_scan(&self, len: usize) {
        self.add_work(len / SCAN_LEN_PER_UNIT);
    }

    /// Like [`Self::charge_scan`], for a slower loop that takes `cost` work units. The fixed cost of
    /// the instruction covers a short one.
    pub(crate) fn charge_loop(&self, cost: usize) {
        self.add_work(cost.saturating_sub(INSTRUCTION_COST as usize));
    }

    pub(super) fn add_work(&self, cost: usize) {
        let cost = u32::try_from(cost).unwrap_or(u32::MAX);
        self.work_done
            .set(self.work_done.get().saturating_add(cost));
    }

    /// Like [`Self::charge_scan`], for moving the items of a collection from `position` on.
    pub(crate) fn charge_shift(&self, collection: &Val, position: usize) {
        let len = value::length(&self.heap, collection).unwrap_or(0);
        self.charge_scan((len as usize).saturating_sub(position));
    }

    /// Like [`Self::charge_scan`], for the contents of a string or of another immutable value.
    pub(crate) fn charge_contents(&self, val: &Val) {
        self.charge_scan((nested_size(val, MAX_VALUES) - 1) * SCAN_LEN_PER_UNIT);
    }

    pub(crate) fn check_size(&self, size: usize) -> RuntimeResult<()> {
        if size <= MAX_COLLECTION_LEN {
            Ok(())
        } else {
            Err(vm_error!(
                ResourceLimit,
                "python.too_large",
                max = MAX_COLLECTION_LEN as u32
            ))
        }
    }

    /// Checks the size of a new collection or string and charges for creating it.
    pub(crate) fn charge_allocation(&self, size: usize) -> RuntimeResult<()> {
        self.check_size(size)?;
        self.charge_copies(size)
    }

    pub(crate) fn allocate(&mut self, obj: Obj) -> Val {
        self.heap.push(obj);
        Val::Ref(self.heap.len() as u32 - 1)
    }

    pub(crate) fn new_list(&mut self, items: Vec<Val>) -> RuntimeResult<Val> {
        self.new_list_of_kind(items, ListKind::Plain)
    }

    pub(crate) fn new_list_of_kind(
        &mut self,
        items: Vec<Val>,
        kind: ListKind,
    ) -> RuntimeResult<Val> {
        self.charge_allocation(items.len())?;
        Ok(self.allocate(Obj::List(items, kind)))
    }

    pub(crate) fn new_tuple(&self, items: Vec<Val>) -> RuntimeResult<Val> {
        self.check_nested_size(Val::Tuple(items.into()))
    }

    pub(crate) fn new_str(&self, string: &str) -> RuntimeResult<Val> {
        self.charge_allocation(string.len())?;
        Ok(str_value(string))
    }

    /// Charges for a compound immutable value, and returns it unless it is too large or too deep.
    pub(crate) fn check_nested_size(&self, val: Val) -> RuntimeResult<Val> {
        let size = nested_size(&val, MAX_NESTED_SIZE);
        self.charge_copies(size)?;
        if size < MAX_NESTED_SIZE {
            Ok(val)
        } else {
            Err(vm_error!(Unsupported, "python.large_tuple"))
        }
    }

    pub(crate) fn object_mut(&mut self, address: u32) -> &mut Obj {
        &mut self.heap[address as usize]
    }

    /// Returns the items of a collection: its elements, characters or dict keys. For a value that may
    /// be an iterator, use [`Self::take_items`].
    pub(crate) fn items(&self, iterable: &Val) -> RuntimeResult<Vec<Val>> {
        self.check_known(iterable)?;
        if matches!(iterable, Val::Class(_)) {
            return Err(unsupported("for … in Class"));
        }
        let Some(length) = value::length(&self.heap, iterable) else {
            return Err(vm_error!(
                TypeError,
                "python.not_iterable",
                type_name = self.type_name(iterable)
            ));
        };
        self.charge_allocation(usize::try_from(length).unwrap_or(usize::MAX))?;
        Ok(match value::as_plain(iterable) {
            Val::Str(items) => items
                .chars()
                .map(|ch| str_value(ch.encode_utf8(&mut [0; 4])))
                .collect(),
            Val::Range(start, _, step) => (0..length)
                .map(|index| Val::Int(range_item(*start, *step, index)))
                .collect(),
            Val::Tuple(items) => items.to_vec(),
            Val::Ref(address) => match &self.heap[*address as usize] {
                Obj::Dict(pairs, _) => pairs.iter().map(|(key, _)| key.clone()).collect(),
                obj => obj.items().unwrap_or_default().to_vec(),
            },
            _ => Vec::new(),
        })
    }

    pub(crate) fn type_name(&self, val: &Val) -> LocalizedMsg {
        value::type_name(&self.heap, val)
    }

    pub(crate) fn expect_int(&self, val: &Val) -> RuntimeResult<i64> {
        reject_opaque(val)?;
        as_int(val).ok_or_else(|| {
            vm_error!(
                TypeError,
                "python.expected_int",
                type_name = self.type_name(val)
            )
        })
    }

    /// Evaluates `val` as a condition.
    pub(crate) fn test_truth(&self, val: &Val) -> RuntimeResult<bool> {
        self.check_known(val)?;
        Ok(value::is_truthy(&self.heap, val))
    }

    pub(crate) fn expect_number(&self, val: &Val) -> RuntimeResult<f64> {
        reject_opaque(val)?;
        value::as_float(val).ok_or_else(|| {
            vm_error!(
                TypeError,
                "python.expected_number",
                type_name = self.type_name(val)
            )
        })
    }

    /// Emits a client response, decision or leadership claim, and records its source position.
    pub(crate) fn emit_observable(&mut self, output: VmOutput) {
        self.volatile.last_output_offset = Some(self.offset);
        self.outputs.push(output);
    }

    pub(crate) fn print(&mut self, line: String) {
        self.volatile.last_printed = Some(line.as_str().into());
        self.outputs.push(VmOutput::Print(line));
    }

    /// Stops the node with an out-of-memory error and drops its state, which would otherwise be too
    /// large to simulate.
    pub(super) fn abort_out_of_memory(&mut self) {
        self.record_error(vm_error!(ResourceLimit, "python.memory_limit"));
        self.volatile.attributes.clear();
        self.volatile.globals.fill(Val::Unbound);
        self.heap[0] = Obj::Dict(Vec::new(), DictKind::Plain);
    }
}
