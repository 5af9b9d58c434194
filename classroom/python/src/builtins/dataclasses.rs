//! `replace` and `asdict` from the `dataclasses` module. The compiler implements the rest of it.

use std::rc::Rc;

use super::{CallArgs, dicts, index};
use crate::ast::Symbol;
use crate::class::{ClassId, ClassKind};
use crate::error::{VmError, unsupported, vm_error};
use crate::value::{DictKind, ListKind, Obj, Val, as_instance, as_object};
use crate::vm::{RuntimeResult, Vm};

/// The maximum nesting of the values that `asdict` converts. It recurses on the native stack.
const MAX_DEPTH: u8 = 20;

/// The class of an instance of a dataclass.
struct Dataclass<'a> {
    id: ClassId,
    fields: &'a [Rc<str>],
    init_fields: &'a [Rc<str>],
}

fn dataclass_of<'a>(vm: &Vm<'a>, val: &Val) -> Option<Dataclass<'a>> {
    let id = as_instance(&vm.heap, val)?.class;
    let record = vm.program.record(id)?;
    Some(Dataclass {
        id,
        fields: &record.fields,
        init_fields: record.init_fields.as_ref()?,
    })
}

fn not_a_dataclass(vm: &Vm<'_>, val: &Val) -> VmError {
    match val {
        // The node class may be a dataclass.
        Val::Node(_) => unsupported("asdict(self), replace(self)"),
        _ => vm_error!(
            TypeError,
            "python.expected_dataclass",
            type_name = vm.type_name(val)
        ),
    }
}

/// Returns the symbol of a field. It has none if an `__init__` of the program's own leaves it out.
fn symbol_of(vm: &Vm<'_>, name: &str) -> RuntimeResult<Symbol> {
    vm.charge_scan(vm.program.symbols.len());
    vm.program
        .symbol(name)
        .ok_or_else(|| unsupported(&format!(".{name}")))
}

/// Calls the class again, with the changes and the other fields as keyword arguments.
pub(super) fn replace(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let original = args.first();
    let class = dataclass_of(vm, original).ok_or_else(|| not_a_dataclass(vm, original))?;
    let (mut keywords, mut values) = (Vec::new(), Vec::new());
    for (name, val) in &args.keyword {
        keywords.push(symbol_of(vm, name)?);
        values.push(val.clone());
    }
    for name in class.init_fields {
        let symbol = symbol_of(vm, name)?;
        if args.keyword(name).is_none() {
            keywords.push(symbol);
            values.push(vm.get_attribute(original, symbol)?);
        }
    }
    vm.call_sync_with_keywords(&Val::Class(class.id), values, &keywords)
}

pub(super) fn asdict(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    match dataclass_of(vm, args.first()) {
        Some(_) => convert(vm, args.first(), MAX_DEPTH),
        None => Err(not_a_dataclass(vm, args.first())),
    }
}

/// Copies a value. Dataclasses become dicts, also inside lists, tuples and dicts.
fn convert(vm: &mut Vm<'_>, val: &Val, remaining_depth: u8) -> RuntimeResult<Val> {
    let depth = remaining_depth.checked_sub(1);
    let depth = depth.ok_or_else(|| vm_error!(Unsupported, "python.nesting_too_deep"))?;
    vm.charge_copies(1)?;
    if let Some(class) = dataclass_of(vm, val) {
        let dict = dicts::new(vm, DictKind::Plain, None)?;
        for name in class.fields {
            let field = vm.get_attribute(val, symbol_of(vm, name)?)?;
            let field = convert(vm, &field, depth)?;
            index::set(vm, &dict, Val::Str(name.clone()), field)?;
        }
        return Ok(dict);
    }
    let convert_all = |vm: &mut Vm<'_>, items: &[Val]| -> RuntimeResult<Vec<Val>> {
        items.iter().map(|item| convert(vm, item, depth)).collect()
    };
    match (val, as_object(&vm.heap, val).cloned()) {
        (Val::Tuple(items), _) => {
            let items = convert_all(vm, items)?;
            vm.new_tuple(items)
        }
        (_, None) => Ok(val.clone()),
        (_, Some(Obj::List(_, ListKind::Plain | ListKind::Received) | Obj::Replies(_))) => {
            let items = convert_all(vm, &vm.items(val)?)?;
            vm.new_list(items)
        }
        (_, Some(Obj::Instance(mut tuple))) if tuple.kind == ClassKind::NamedTuple => {
            tuple.values = convert_all(vm, &tuple.values)?;
            Ok(vm.allocate(Obj::Instance(tuple)))
        }
        // CPython would count the pairs instead of copying them.
        (_, Some(Obj::Dict(_, DictKind::Counter))) => Err(unsupported("asdict(… Counter …)")),
        (_, Some(Obj::Dict(pairs, kind))) => {
            let dict = dicts::new(vm, kind, None)?;
            for (key, val) in &pairs {
                let (key, val) = (convert(vm, key, depth)?, convert(vm, val, depth)?);
                index::set(vm, &dict, key, val)?;
            }
            Ok(dict)
        }
        _ => vm.deep_copy(val.clone()),
    }
}
