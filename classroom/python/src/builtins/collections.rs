//! `Counter`, `defaultdict`, `deque`, `OrderedDict` and named tuples from the `collections` module.

use super::{ANY_KEYWORD, Builtin, CallArgs, builtin, dicts, general, index, operators, sorting};
use crate::ast::BinaryOp;
use crate::error::vm_error;
use crate::value::{DictKind, ListKind, Obj, Val, as_instance, as_object};
use crate::vm::{RuntimeResult, Vm};

/// The methods that a `Counter` has in addition to, or instead of, those of a dict.
pub(crate) const COUNTER_METHODS: &[Builtin] = &[
    builtin("most_common", 0, 1, &[], most_common),
    builtin("total", 0, 0, &[], total),
    builtin("update", 1, 1, &[], update),
];

pub(crate) const NAMED_TUPLE_METHODS: &[Builtin] =
    &[builtin("_replace", 0, 0, ANY_KEYWORD, replace_fields)];

fn replace_fields(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let Some(mut tuple) = as_instance(&vm.heap, args.first()).cloned() else {
        unreachable!("the receiver is a named tuple");
    };
    vm.charge_copies(tuple.values.len())?;
    for (name, val) in &args.keyword {
        if tuple.get(name).is_none() {
            return Err(vm_error!(
                ValueError,
                "python.no_such_argument",
                name = "_replace",
                argument = &**name
            ));
        }
        tuple.set(name, val.clone());
    }
    Ok(vm.allocate(Obj::Instance(Box::new(tuple))))
}

pub(crate) fn defaultdict(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let factory = args.positional.first().cloned().unwrap_or_default();
    if !matches!(
        factory,
        Val::None
            | Val::Function(_)
            | Val::Closure(_)
            | Val::Builtin(_)
            | Val::BoundMethod(_)
            | Val::Class(_)
    ) {
        return Err(vm_error!(
            TypeError,
            "python.not_a_function",
            type_name = vm.type_name(&factory)
        ));
    }
    dicts::new(vm, DictKind::Default(factory), args.positional.get(1))
}

pub(crate) fn ordered_dict(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    dicts::new(vm, DictKind::Ordered, args.positional.first())
}

pub(crate) fn deque(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let items = general::first_arg_items(vm, args)?;
    vm.new_list_of_kind(items, ListKind::Deque)
}

pub(crate) fn counter(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let counter = vm.allocate(Obj::Dict(Vec::new(), DictKind::Counter));
    if let Some(source) = args.positional.first() {
        add_counts(vm, &counter, source)?;
    }
    Ok(counter)
}

/// Adds the counts in a dict, or one for each item of any other iterable.
fn add_counts(vm: &mut Vm<'_>, counter: &Val, source: &Val) -> RuntimeResult<()> {
    let counts = match as_object(&vm.heap, source) {
        Some(Obj::Dict(pairs, _)) => pairs.clone(),
        _ if *source == Val::None => Vec::new(),
        _ => vm
            .take_items(source)?
            .into_iter()
            .map(|item| (item, Val::Int(1)))
            .collect(),
    };
    for (key, count) in counts {
        let previous = index::get(vm, counter, &key)?;
        let sum = operators::binary_op(vm, BinaryOp::Add, &previous, &count)?;
        index::set(vm, counter, key, sum)?;
    }
    Ok(())
}

fn update(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    add_counts(vm, args.first(), args.second())?;
    Ok(Val::None)
}

fn total(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let pairs = index::pairs(vm, args.first()).to_vec();
    vm.charge_copies(pairs.len())?;
    pairs.iter().try_fold(Val::Int(0), |sum, (_, count)| {
        operators::binary_op(vm, BinaryOp::Add, &sum, count)
    })
}

/// Returns `(item, count)` pairs by decreasing count. Ties keep their insertion order.
fn most_common(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let limit = match args.positional.get(1) {
        None | Some(Val::None) => usize::MAX,
        Some(limit) => vm.expect_int(limit)?.clamp(0, u32::MAX.into()) as usize,
    };
    let mut keyed = Vec::new();
    for (item, count) in index::pairs(vm, args.first()) {
        keyed.push((
            operators::negate(vm, count)?,
            vm.new_tuple(vec![item.clone(), count.clone()])?,
        ));
    }
    let sorted = sorting::merge_sort(vm, keyed)?.into_iter();
    vm.new_list(sorted.take(limit).map(|(_, pair)| pair).collect())
}
