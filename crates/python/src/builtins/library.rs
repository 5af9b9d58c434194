//! The names of Python's built-ins and standard library: which exist here, and which do not.

use std::f64::consts::{E, PI};

use super::{BuiltinId, function_names};
use crate::class::ClassId;
use crate::error::ExceptionType;
use crate::value::{OrderedFloat, Val, str_value};

/// The library names other than functions that `from module import *` binds.
const OTHER_NAMES: [&str; 22] = [
    "collections.OrderedDict",
    "collections.deque",
    "collections.namedtuple",
    "dataclasses.dataclass",
    "dataclasses.field",
    "enum.Enum",
    "enum.auto",
    "math.e",
    "math.inf",
    "math.pi",
    "typing.Any",
    "typing.Callable",
    "typing.Dict",
    "typing.Final",
    "typing.Iterable",
    "typing.List",
    "typing.NamedTuple",
    "typing.Optional",
    "typing.Sequence",
    "typing.Set",
    "typing.Tuple",
    "typing.Union",
];

/// Built-in functions and constants of CPython that are missing here.
const UNSUPPORTED_BUILTINS: &str = "ascii bin breakpoint bytearray bytes callable chr compile complex delattr dir eval exec \
    exit format frozenset globals hash hex id input issubclass locals next object oct open ord quit setattr slice super vars \
    ImportError KeyboardInterrupt SystemExit UnboundLocalError";

/// Methods of CPython's built-in and library types that are missing here.
const UNSUPPORTED_METHODS: &str = "_asdict _make _replace bit_length capitalize center difference_update elements encode \
    extendleft fromkeys intersection_update isalnum isalpha isdisjoint isnumeric ljust lstrip move_to_end partition \
    removeprefix removesuffix rfind rjust rotate rsplit rstrip splitlines subtract symmetric_difference zfill";

/// Returns the value of a built-in name, or of a qualified library name such as `math.inf`.
pub(crate) fn lookup(name: &str) -> Option<Val> {
    let float = |number| OrderedFloat::new(number).map(Val::Float);
    match name {
        "busy" => Some(Val::Busy),
        "__name__" => Some(str_value("node")),
        // A comparison method returns this for an operand of another type.
        "NotImplemented" | "typing.TYPE_CHECKING" => Some(Val::Bool(false)),
        "math.e" => float(E),
        "math.inf" => float(f64::INFINITY),
        "math.pi" => float(PI),
        // Dicts keep their insertion order, and lists have the methods of a deque.
        "collections.OrderedDict" => lookup("dict"),
        "collections.deque" => lookup("list"),
        "typing.NamedTuple" | "typing.NewType" | "typing.TypeVar" | "typing.TypedDict" => None,
        // Annotations are discarded, so a type can only be stored in an alias.
        _ if name
            .strip_prefix("typing.")
            .is_some_and(|name| name.starts_with(char::is_uppercase)) =>
        {
            Some(Val::None)
        }
        _ => {
            let exception = ExceptionType::from_name(name).map(ClassId::Exception);
            BuiltinId::from_name(name)
                .map(Val::Builtin)
                .or(exception.map(Val::Class))
        }
    }
}

pub(crate) fn qualified_names() -> impl Iterator<Item = &'static str> {
    function_names().chain(OTHER_NAMES)
}

pub(crate) fn is_unsupported_builtin(name: &str) -> bool {
    UNSUPPORTED_BUILTINS.split(' ').any(|known| known == name)
}

pub(crate) fn is_unsupported_method(name: &str) -> bool {
    UNSUPPORTED_METHODS.split(' ').any(|known| known == name)
}

/// Returns whether CPython accepts a keyword argument that the built-in lacks here.
pub(super) fn is_unsupported_keyword(function: &str, keyword: &str) -> bool {
    matches!(
        function,
        "dict" | "update" | "format" | "collections.Counter" | "collections.defaultdict"
    ) || matches!(
        keyword,
        "base" | "file" | "flush" | "maxlen" | "maxsplit" | "ndigits" | "start" | "strict"
    )
}
