//! The names of Python's built-ins and standard library: which exist here, and which do not.

use std::f64::consts::{E, PI};

use super::{BuiltinId, function_names, logging};
use crate::class::ClassId;
use crate::error::ExceptionType;
use crate::value::{OrderedFloat, Val, str_value};

/// The built-in that stands for every type from `typing`, and for types such as `list[int]`.
pub(crate) const TYPE_ALIAS: &str = "typing.Any";

/// The built-in with which an `except` clause tests an exception. Programs have no name for it.
pub(crate) const HANDLER_TEST: &str = "<except clause>";

/// The built-ins that are the types of values.
const BUILTIN_TYPES: &str = "\
    bool collections.Counter collections.OrderedDict collections.defaultdict collections.deque \
    dict float int list range set str tuple type types.NoneType";

/// The library names other than functions that `from module import *` binds.
const OTHER_NAMES: &str = "\
    collections.namedtuple dataclasses.dataclass dataclasses.field enum.Enum enum.Flag enum.IntEnum \
    enum.IntFlag enum.StrEnum enum.auto math.e math.inf math.pi operator.attrgetter operator.itemgetter \
    time.sleep";

/// The names that `from typing import *` binds in Python 3.11, except for the aliases of `collections.Counter`
/// and `collections.OrderedDict`, and for `Any`, which is a built-in.
const TYPING_NAMES: &str = "\
    AbstractSet Annotated AnyStr AsyncContextManager AsyncGenerator AsyncIterable AsyncIterator \
    Awaitable BinaryIO ByteString Callable ChainMap ClassVar Collection Concatenate Container \
    ContextManager Coroutine DefaultDict Deque Dict Final ForwardRef FrozenSet Generator Generic \
    Hashable IO ItemsView Iterable Iterator KeysView List Literal LiteralString Mapping MappingView \
    Match MutableMapping MutableSequence MutableSet NamedTuple Never NewType NoReturn NotRequired \
    Optional ParamSpec ParamSpecArgs ParamSpecKwargs Pattern Protocol Required Reversible Self \
    Sequence Set Sized SupportsAbs SupportsBytes SupportsComplex SupportsFloat SupportsIndex \
    SupportsInt SupportsRound TYPE_CHECKING Text TextIO Tuple Type TypeAlias TypeGuard TypeVar \
    TypeVarTuple TypedDict Union Unpack ValuesView assert_never assert_type cast clear_overloads \
    dataclass_transform final get_args get_origin get_overloads get_type_hints is_typeddict \
    no_type_check no_type_check_decorator overload reveal_type runtime_checkable";

/// Built-in functions, classes and constants of CPython that are missing here.
const UNSUPPORTED_BUILTINS: &str = "\
    ... BaseExceptionGroup BlockingIOError BrokenPipeError BufferError BytesWarning \
    ChildProcessError ConnectionAbortedError ConnectionRefusedError ConnectionResetError \
    DeprecationWarning EOFError Ellipsis EncodingWarning EnvironmentError ExceptionGroup \
    FileExistsError FileNotFoundError FloatingPointError FutureWarning GeneratorExit IOError \
    ImportError ImportWarning IndentationError InterruptedError IsADirectoryError \
    KeyboardInterrupt ModuleNotFoundError NotADirectoryError PendingDeprecationWarning \
    ProcessLookupError ReferenceError ResourceWarning RuntimeWarning \
    StopAsyncIteration SyntaxError SyntaxWarning SystemError SystemExit TabError \
    UnboundLocalError UnicodeDecodeError UnicodeEncodeError UnicodeError UnicodeTranslateError \
    UnicodeWarning UserWarning Warning aiter anext ascii bin breakpoint bytearray bytes callable \
    chr classmethod compile complex copyright credits delattr dir eval exec exit format \
    frozenset globals hash help hex id input issubclass license locals memoryview next object \
    oct open ord property quit setattr slice staticmethod super vars";

/// Types, and the attributes that they have in CPython but not here. A list also stands for a view
/// of a dict. The interpreter's exceptions lack `args` if that would hold CPython's wording.
const UNSUPPORTED_ATTRIBUTES: [(&str, &str); 12] = [
    (
        "bool int float",
        "as_integer_ratio bit_count bit_length conjugate denominator from_bytes fromhex hex imag \
        is_integer numerator real to_bytes",
    ),
    (
        "str",
        "capitalize casefold center encode expandtabs format_map index isalnum isalpha isascii \
        isdecimal isidentifier islower isnumeric isprintable isspace istitle isupper ljust \
        lstrip maketrans partition removeprefix removesuffix rfind rindex rjust rpartition \
        rsplit rstrip splitlines swapcase translate zfill",
    ),
    ("list", "isdisjoint mapping"),
    ("collections.deque", "extendleft maxlen rotate"),
    (
        "set",
        "difference_update intersection_update isdisjoint symmetric_difference \
        symmetric_difference_update",
    ),
    (
        "dict collections.Counter collections.OrderedDict collections.defaultdict",
        "_keep_positive default_factory elements fromkeys move_to_end subtract",
    ),
    (
        logging::LOGGER,
        "addFilter addHandler fatal getChild getEffectiveLevel hasHandlers isEnabledFor log \
        removeHandler warn",
    ),
    ("range", "start step stop"),
    (
        "namedtuple",
        "_asdict _field_defaults _fields _make count index",
    ),
    ("type", "_field_defaults _fields _make mro"),
    ("Enum", "_name_ _value_ name value"),
    (
        "Exception",
        "add_note args characters_written errno filename filename2 name obj strerror value \
        with_traceback",
    ),
];

/// The built-ins that CPython lets a program call with more arguments, or with none.
const WIDER_SIGNATURES: &str = "\
    collections.deque copy.deepcopy count difference endswith find index int intersection iter \
    itertools.islice map popitem pow random.randrange replace split startswith str strip type union update";

/// The keyword arguments that some built-in has in CPython but not here.
const UNSUPPORTED_KEYWORDS: &str = "\
    _nil a b base count default dict_factory encoding errors exp file flush iterable key last maxlen maxsplit \
    memo mod n ndigits number object sep start step stop strict x";

/// Returns the value of a built-in name, or of a qualified library name such as `math.inf`.
pub(crate) fn lookup(name: &str) -> Option<Val> {
    let float = |number| OrderedFloat::new(number).map(Val::Float);
    match name {
        "busy" => Some(Val::Busy),
        "__name__" => Some(str_value("node")),
        "NotImplemented" => Some(Val::NotImplemented),
        "typing.TYPE_CHECKING" => Some(Val::Bool(false)),
        "math.e" => float(E),
        "math.inf" => float(f64::INFINITY),
        "math.pi" => float(PI),
        "typing.NamedTuple" | "typing.NewType" | "typing.TypeVar" | "typing.TypedDict" => None,
        // Annotations are discarded, so a type can only be stored in an alias.
        _ if name
            .strip_prefix("typing.")
            .is_some_and(|name| name.starts_with(char::is_uppercase)) =>
        {
            BuiltinId::from_name(TYPE_ALIAS).map(Val::Builtin)
        }
        _ => {
            let exception = ExceptionType::from_name(name).map(ClassId::Exception);
            BuiltinId::from_name(name)
                .map(Val::Builtin)
                .or(exception.map(Val::Class))
                .or_else(|| logging::lookup(name.strip_prefix("logging.")?))
        }
    }
}

pub(crate) fn qualified_names() -> impl Iterator<Item = String> {
    let names = function_names().chain(OTHER_NAMES.split(' '));
    let types = TYPING_NAMES.split(' ').map(|name| format!("typing.{name}"));
    names.map(str::to_owned).chain(types)
}

fn is_listed(list: &str, name: &str) -> bool {
    list.split(' ').any(|listed| listed == name)
}

pub(super) fn is_builtin_type(name: &str) -> bool {
    is_listed(BUILTIN_TYPES, name)
}

/// Matches the names that Python reserves for itself, such as `__class__`.
pub(crate) fn is_special_name(name: &str) -> bool {
    name.starts_with("__") && name.ends_with("__")
}

pub(crate) fn is_unsupported_builtin(name: &str) -> bool {
    is_special_name(name) || is_listed(UNSUPPORTED_BUILTINS, name)
}

/// Returns whether the named type, or with `None` any type, lacks an attribute that it has in CPython.
pub(crate) fn is_unsupported_attribute(type_name: Option<&str>, name: &str) -> bool {
    is_special_name(name)
        || UNSUPPORTED_ATTRIBUTES.iter().any(|(types, names)| {
            type_name.is_none_or(|type_name| is_listed(types, type_name)) && is_listed(names, name)
        })
}

/// Returns whether CPython may accept a number of arguments that the built-in rejects here.
pub(super) fn has_wider_signature(function: &str) -> bool {
    is_listed(WIDER_SIGNATURES, function)
}

/// Returns whether CPython may accept a keyword argument that the built-in lacks here.
pub(super) fn is_unsupported_keyword(function: &str, keyword: &str) -> bool {
    matches!(
        function,
        "dict"
            | "update"
            | "format"
            | "collections.Counter"
            | "collections.OrderedDict"
            | "collections.defaultdict"
    ) || is_listed(UNSUPPORTED_KEYWORDS, keyword)
}
