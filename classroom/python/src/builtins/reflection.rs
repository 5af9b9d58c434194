//! Built-ins that work on the type or the attributes of any value.

use super::library::TYPE_ALIAS;
use super::strings::expect_str;
use super::{CallArgs, builtin_value, has_method};
use crate::error::{unsupported, vm_error};
use crate::value::{
    DictKind, ListKind, MAX_COLLECTION_LEN, Obj, Val, as_object, as_plain, as_tuple, nested_size,
};
use crate::vm::{RuntimeResult, Vm};

/// Work units per class that `isinstance` tries.
const TYPE_TEST_COST: usize = 10;

/// Returns the name of the built-in function that serves as the value's type.
pub(crate) fn builtin_type_name(vm: &Vm<'_>, val: &Val) -> Option<&'static str> {
    Some(match (val, as_object(&vm.heap, val)) {
        (Val::None, _) => "types.NoneType",
        (Val::Bool(_), _) => "bool",
        (Val::Int(_) | Val::LargeInt, _) => "int",
        (Val::Float(_), _) => "float",
        (Val::Str(_) | Val::Description(_), _) => "str",
        (Val::Tuple(_), _) => "tuple",
        (Val::Range(..), _) => "range",
        (Val::Class(_), _) => "type",
        (_, Some(Obj::List(_, ListKind::Deque))) => "collections.deque",
        (_, Some(Obj::List(..) | Obj::Replies(_))) => "list",
        (_, Some(Obj::Set(_))) => "set",
        (_, Some(Obj::Dict(_, DictKind::Plain))) => "dict",
        (_, Some(Obj::Dict(_, DictKind::Counter))) => "collections.Counter",
        (_, Some(Obj::Dict(_, DictKind::Default(_)))) => "collections.defaultdict",
        (_, Some(Obj::Dict(_, DictKind::Ordered))) => "collections.OrderedDict",
        (Val::Builtin(function), _) if function.is_type() => "type",
        _ => return None,
    })
}

pub(crate) fn type_of(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    // The name of the node class evaluates to this node.
    if let Val::Node(_) = args.first() {
        return Ok(Val::Node(vm.me));
    }
    let builtin = builtin_type_name(vm, args.first()).map(builtin_value);
    builtin
        .or(vm.class_of(args.first()).map(Val::Class))
        .ok_or_else(|| unsupported("type(…)"))
}

/// Evaluates `a | b` if both are types. One of them may be `None`.
pub(super) fn union_of_types(a: &Val, b: &Val) -> Option<Val> {
    let alternatives = |val: &Val| match val {
        Val::TypeUnion(types) => Some(types.to_vec()),
        Val::None => Some(vec![builtin_value("types.NoneType")]),
        Val::Builtin(function) if !function.is_type() && function.name() != TYPE_ALIAS => None,
        // The name of the node class evaluates to a node.
        Val::Builtin(_) | Val::Class(_) | Val::Node(_) => Some(vec![val.clone()]),
        _ => None,
    };
    match (a, b) {
        (Val::None, Val::None) | (Val::Node(_), Val::Node(_)) => None,
        _ => Some(Val::TypeUnion(
            [alternatives(a)?, alternatives(b)?].concat().into(),
        )),
    }
}

pub(crate) fn isinstance(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    vm.charge_loop(nested_size(args.second(), MAX_COLLECTION_LEN) * TYPE_TEST_COST);
    is_instance(vm, args.first(), args.second()).map(Val::Bool)
}

/// Like [`isinstance`], but accepts only an exception class or a tuple of them.
pub(crate) fn is_handled(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let Val::Class(root) = builtin_value("BaseException") else {
        unreachable!("exceptions are classes");
    };
    let is_exception = |val: &Val| matches!(val, Val::Class(class) if vm.is_subclass(*class, root));
    let is_valid = match args.second() {
        Val::Tuple(classes) => classes.iter().all(is_exception),
        class => is_exception(class),
    };
    if !is_valid {
        return Err(vm_error!(TypeError, "python.expected_exception_class"));
    }
    isinstance(vm, args)
}

fn is_instance(vm: &Vm<'_>, val: &Val, class: &Val) -> RuntimeResult<bool> {
    Ok(match class {
        Val::Tuple(classes) | Val::TypeUnion(classes) => {
            for class in &**classes {
                if is_instance(vm, val, class)? {
                    return Ok(true);
                }
            }
            false
        }
        Val::Class(class) => {
            let actual = vm.class_of(val).filter(|_| !matches!(val, Val::Class(_)));
            actual.is_some_and(|actual| vm.is_subclass(actual, *class))
        }
        // The name of the node class evaluates to a node.
        Val::Node(_) => matches!(val, Val::Node(_)),
        Val::Builtin(function) if !function.is_type() => {
            return Err(unsupported(&format!("isinstance(…, {})", function.name())));
        }
        Val::Builtin(function) => match (function.name(), builtin_type_name(vm, as_plain(val))) {
            ("int", Some("bool"))
            | (
                "dict",
                Some("collections.Counter" | "collections.OrderedDict" | "collections.defaultdict"),
            ) => true,
            ("tuple", _) => as_tuple(&vm.heap, val).is_some(),
            (expected, actual) => actual == Some(expected),
        },
        _ => {
            return Err(vm_error!(
                TypeError,
                "python.expected_class",
                type_name = vm.type_name(class)
            ));
        }
    })
}

/// Looks up the attribute that the second argument names on the first.
fn find_named_attribute(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Option<Val>> {
    let object = args.first();
    let name = expect_str(vm, args.second())?;
    vm.charge_scan(vm.program.symbols.len());
    // The program can only have defined an attribute whose name occurs in it.
    if let Some(symbol) = vm.program.symbol(name)
        && let Some(attribute) = vm.find_attribute(object, symbol)?
    {
        return Ok(Some(attribute));
    }
    let is_remote = matches!(object, Val::Node(node) if *node != vm.me);
    if is_remote || has_method(vm, object, name) || vm.may_have_attribute_in_cpython(object, name) {
        return Err(unsupported(&format!("getattr(…, '{name}')")));
    }
    Ok(None)
}

pub(crate) fn hasattr(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    Ok(Val::Bool(find_named_attribute(vm, args)?.is_some()))
}

pub(crate) fn getattr(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    match find_named_attribute(vm, args)?.or(args.positional.get(2).cloned()) {
        Some(val) => Ok(val),
        None => Err(vm.missing_attribute(args.first(), &vm.stringify(args.second(), false)?)),
    }
}

pub(crate) fn copy(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    let mut copy = match as_object(&vm.heap, args.first()) {
        None => return Ok(args.first().clone()),
        Some(Obj::Replies(replies)) => replies.to_list(),
        Some(obj) => obj.clone(),
    };
    let mut size = 0;
    copy.for_each_mut(|_| size += 1);
    vm.charge_copies(size)?;
    Ok(vm.allocate(copy))
}

pub(crate) fn deepcopy(vm: &mut Vm<'_>, args: &CallArgs) -> RuntimeResult<Val> {
    vm.deep_copy(args.first().clone())
}
