//! Built-in functions, methods and operators.
//!
//! A built-in method is a function that takes its receiver as the first argument.

mod collections;
pub(crate) mod comparisons;
mod dataclasses;
mod dicts;
pub(crate) mod format;
mod general;
pub(crate) mod index;
mod itertools;
pub(crate) mod library;
mod lists;
mod logging;
pub(crate) mod nodes;
pub(crate) mod number;
pub(crate) mod operators;
pub(crate) mod random;
pub(crate) mod reflection;
pub(crate) mod sets;
mod signature;
mod sorting;
pub(crate) mod strings;

use std::rc::Rc;

use crate::ast::Symbol;
use crate::class::ClassKind;
use crate::error::{unsupported, vm_error};
use crate::value::{DictKind, ListKind, Obj, Val, as_object, as_plain};
use crate::vm::{RuntimeResult, Vm};
use signature::run;

/// The signature and implementation of a built-in function or method.
pub(crate) struct Builtin {
    name: &'static str,
    /// Bounds on the number of positional arguments, excluding the receiver.
    min_args: usize,
    max_args: usize,
    /// The accepted keyword arguments, or [`ANY_KEYWORD`].
    keywords: &'static [&'static str],
    run: BuiltinFn,
}

type BuiltinFn = fn(&mut Vm<'_>, &CallArgs) -> RuntimeResult<Val>;

/// The arguments of a call to a built-in, already checked against its signature.
pub(crate) struct CallArgs {
    positional: Vec<Val>,
    keyword: Vec<(Rc<str>, Val)>,
}

impl CallArgs {
    fn first(&self) -> &Val {
        &self.positional[0]
    }

    fn second(&self) -> &Val {
        &self.positional[1]
    }

    fn keyword(&self, name: &str) -> Option<&Val> {
        let (_, val) = self
            .keyword
            .iter()
            .find(|(keyword, _)| **keyword == *name)?;
        Some(val)
    }
}

const fn builtin(
    name: &'static str,
    min_args: usize,
    max_args: usize,
    keywords: &'static [&'static str],
    run: BuiltinFn,
) -> Builtin {
    Builtin {
        name,
        min_args,
        max_args,
        keywords,
        run,
    }
}

const UNLIMITED: usize = usize::MAX;
const ANY_KEYWORD: &[&str] = &["**"];

/// The built-in functions, followed by the library functions under their qualified names.
static FUNCTIONS: &[Builtin] = &[
    builtin("ask", 1, 1, &["within"], nodes::ask),
    builtin("random", 2, 2, &[], random::between),
    builtin("decide", 1, 2, &[], nodes::decide),
    builtin("lead", 1, 1, &[], nodes::lead),
    builtin("print", 0, UNLIMITED, &["sep", "end"], general::print),
    builtin("len", 1, 1, &[], general::len),
    builtin("range", 1, 3, &[], general::range),
    builtin("sum", 1, 2, &[], general::sum),
    builtin("any", 1, 1, &[], general::any),
    builtin("all", 1, 1, &[], general::all),
    builtin("bool", 0, 1, &[], general::bool),
    builtin("str", 0, 1, &[], general::str),
    builtin("repr", 1, 1, &[], general::repr),
    builtin("list", 0, 1, &[], general::list),
    builtin("tuple", 0, 1, &[], general::tuple),
    builtin("set", 0, 1, &[], sets::set),
    builtin("dict", 0, 1, &[], dicts::dict),
    builtin("enumerate", 1, 2, &["start"], general::enumerate),
    builtin("zip", 0, UNLIMITED, &[], general::zip),
    builtin("reversed", 1, 1, &[], general::reversed),
    builtin("map", 2, 2, &[], general::map),
    builtin("filter", 2, 2, &[], general::filter),
    builtin("abs", 1, 1, &[], number::abs),
    builtin("int", 0, 1, &[], number::int),
    builtin("float", 0, 1, &[], number::float),
    builtin("round", 1, 2, &[], number::round),
    builtin("max", 1, UNLIMITED, &["key", "default"], sorting::max),
    builtin("min", 1, UNLIMITED, &["key", "default"], sorting::min),
    builtin("sorted", 1, 1, &["key", "reverse"], sorting::sorted),
    builtin("divmod", 2, 2, &[], number::divmod),
    builtin("pow", 2, 2, &[], number::pow),
    builtin("iter", 1, 1, &[], general::iter),
    builtin("isinstance", 2, 2, &[], reflection::isinstance),
    builtin(library::HANDLER_TEST, 2, 2, &[], reflection::is_handled),
    builtin("type", 1, 1, &[], reflection::type_of),
    builtin("getattr", 2, 3, &[], reflection::getattr),
    builtin("hasattr", 2, 2, &[], reflection::hasattr),
    builtin("collections.Counter", 0, 1, &[], collections::counter),
    builtin(
        "collections.defaultdict",
        0,
        2,
        &[],
        collections::defaultdict,
    ),
    builtin("collections.deque", 0, 1, &[], collections::deque),
    builtin(
        "collections.OrderedDict",
        0,
        1,
        &[],
        collections::ordered_dict,
    ),
    builtin("copy.copy", 1, 1, &[], reflection::copy),
    builtin("copy.deepcopy", 1, 1, &[], reflection::deepcopy),
    builtin("dataclasses.asdict", 1, 1, &[], dataclasses::asdict),
    builtin(
        "dataclasses.replace",
        1,
        1,
        ANY_KEYWORD,
        dataclasses::replace,
    ),
    builtin(
        "itertools.count",
        0,
        2,
        &["start", "step"],
        itertools::count,
    ),
    builtin("itertools.islice", 2, 3, &[], itertools::islice),
    builtin("logging.getLogger", 0, 1, &["name"], logging::get_logger),
    logging::discarding("logging.log"),
    builtin(logging::LOGGER, 0, UNLIMITED, &[], |_, _| {
        Err(unsupported("logging.Logger(…)"))
    }),
    builtin("math.ceil", 1, 1, &[], number::ceil),
    builtin("math.floor", 1, 1, &[], number::floor),
    builtin("math.isinf", 1, 1, &[], number::isinf),
    builtin("math.log", 1, 2, &[], number::log),
    builtin("math.log2", 1, 1, &[], number::log2),
    builtin("math.pow", 2, 2, &[], number::float_pow),
    builtin("math.sqrt", 1, 1, &[], number::sqrt),
    builtin("random.randint", 2, 2, &[], random::randint),
    builtin("random.random", 0, 0, &[], random::fraction),
    builtin("random.randrange", 1, 2, &[], random::randrange),
    builtin("random.uniform", 2, 2, &[], random::uniform),
    builtin("types.NoneType", 0, 0, &[], |_, _| Ok(Val::None)),
    builtin(library::TYPE_ALIAS, 0, UNLIMITED, &[], |_, _| {
        Err(unsupported("Type[…](…)"))
    }),
];

/// A built-in function, identified by its index in the table of functions.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct BuiltinId(u8);

impl BuiltinId {
    pub(crate) fn from_name(name: &str) -> Option<BuiltinId> {
        let index = FUNCTIONS.iter().position(|builtin| builtin.name == name)?;
        Some(BuiltinId(index as u8))
    }

    pub(crate) fn signature(self) -> &'static Builtin {
        &FUNCTIONS[usize::from(self.0)]
    }

    pub(crate) fn name(self) -> &'static str {
        self.signature().name
    }

    /// Returns whether `type` can return this built-in.
    pub(crate) fn is_type(self) -> bool {
        library::is_builtin_type(self.name())
    }

    /// Returns whether a call has to wait until any replies among its arguments are complete.
    pub(crate) fn reads_its_arguments(self) -> bool {
        !matches!(
            self.name(),
            library::HANDLER_TEST
                | "dataclasses.replace"
                | "iter"
                | "itertools.islice"
                | "isinstance"
                | "logging.log"
                | "print"
                | "repr"
                | "str"
                | "type"
        )
    }

    /// Returns whether CPython would read the arguments only as far as the result is used.
    pub(crate) fn is_lazy_in_cpython(self) -> bool {
        matches!(
            self.name(),
            "enumerate" | "filter" | "itertools.islice" | "map" | "zip"
        )
    }
}

/// Like [`BuiltinId::reads_its_arguments`], for a method of a list, a deque or a dict. The others
/// only store or return the value that they are given.
pub(crate) fn method_reads_its_arguments(name: &str) -> bool {
    !matches!(
        name,
        "append" | "appendleft" | "insert" | "setdefault" | "get" | "pop"
    )
}

/// Returns a built-in that generated code uses, even if the program redefines its name.
pub(crate) fn builtin_value(name: &str) -> Val {
    library::lookup(name).expect("the built-in exists")
}

/// Returns the names of all built-in functions, including those that compile to instructions.
pub(crate) fn function_names<'a>() -> impl Iterator<Item = &'a str> {
    FUNCTIONS
        .iter()
        .map(|builtin| builtin.name)
        .chain(["sleep", "next"])
}

/// Returns the names of all built-in methods.
pub(crate) fn method_names<'a>() -> impl Iterator<Item = &'a str> {
    methods().map(|builtin| builtin.name)
}

/// Returns the built-in methods of any type that have this name.
pub(crate) fn methods_named(name: &str) -> Vec<&'static Builtin> {
    methods().filter(|builtin| builtin.name == name).collect()
}

fn methods() -> impl Iterator<Item = &'static Builtin> {
    let tables = [
        lists::MUTABLE_METHODS,
        lists::LIST_METHODS,
        lists::DEQUE_METHODS,
        lists::SEQUENCE_METHODS,
        logging::METHODS,
        collections::NAMED_TUPLE_METHODS,
        dicts::METHODS,
        collections::COUNTER_METHODS,
        sets::METHODS,
        strings::METHODS,
    ];
    tables.into_iter().flatten()
}

/// Calls a built-in function. `names` are the keywords of the trailing arguments.
pub(crate) fn call(
    vm: &mut Vm<'_>,
    function: BuiltinId,
    args: Vec<Val>,
    names: &[Symbol],
) -> RuntimeResult<Val> {
    run(vm, function.signature(), args, names, 0)
}

/// Calls a built-in method. Methods of nodes are dispatched by the VM instead.
pub(crate) fn call_method(
    vm: &mut Vm<'_>,
    receiver: Val,
    name: Symbol,
    mut args: Vec<Val>,
    names: &[Symbol],
) -> RuntimeResult<Val> {
    let name_str = vm.program.resolve(name);
    let Some(method) = find_method(vm, &receiver, name_str) else {
        let is_collection = matches!(receiver, Val::Tuple(_) | Val::Ref(_));
        return Err(if is_collection && vm.program.method(name).is_some() {
            vm_error!(AttributeError, "python.ask_several", name = name_str)
        } else {
            vm.missing_attribute(&receiver, name_str)
        });
    };
    args.insert(0, receiver);
    run(vm, method, args, names, 1)
}

/// Returns whether the value has a built-in method with this name.
pub(crate) fn has_method(vm: &Vm<'_>, receiver: &Val, name: &str) -> bool {
    find_method(vm, receiver, name).is_some()
}

fn find_method(vm: &Vm<'_>, receiver: &Val, name: &str) -> Option<&'static Builtin> {
    let tables: &[&[Builtin]] = match (as_plain(receiver), as_object(&vm.heap, receiver)) {
        (Val::Str(_) | Val::Description(_), _) => &[strings::METHODS],
        (Val::Tuple(items), _) if items.iter().all(|item| matches!(item, Val::Node(_))) => {
            &[lists::SEQUENCE_METHODS, lists::LIST_LIKE_METHODS]
        }
        (_, Some(Obj::Replies(_))) => &[lists::SEQUENCE_METHODS, lists::LIST_LIKE_METHODS],
        (Val::Tuple(_) | Val::Range(..), _) => &[lists::SEQUENCE_METHODS],
        (_, Some(Obj::List(_, ListKind::Deque))) => &[
            lists::MUTABLE_METHODS,
            lists::DEQUE_METHODS,
            lists::SEQUENCE_METHODS,
        ],
        (_, Some(Obj::List(..))) => &[
            lists::MUTABLE_METHODS,
            lists::LIST_METHODS,
            lists::SEQUENCE_METHODS,
        ],
        (_, Some(Obj::Dict(_, DictKind::Counter))) => {
            &[collections::COUNTER_METHODS, dicts::METHODS]
        }
        (_, Some(Obj::Dict(..))) => &[dicts::METHODS],
        (_, Some(Obj::Set(_))) => &[sets::METHODS],
        (_, Some(Obj::Instance(instance))) if instance.kind == ClassKind::NamedTuple => {
            &[collections::NAMED_TUPLE_METHODS]
        }
        (Val::Builtin(builtin), _) if builtin.name() == logging::LOGGER => &[logging::METHODS],
        _ => &[],
    };
    tables
        .iter()
        .copied()
        .flatten()
        .find(|builtin| builtin.name == name)
}
