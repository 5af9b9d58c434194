//! The kinds of runtime error, which include Python's built-in exception types.

use quorate_core::localized::LocalizedMsg;

use crate::value::Val;

/// The classification of a compile or runtime error, as reported to the user.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum ErrorCategory {
    /// The program is invalid, raised an uncaught exception or exceeded a resource limit.
    Program,
    /// An `assert` failed, which indicates a violated property and does not stop the node.
    Assertion,
    /// The program may be valid Python, but uses a feature that this interpreter lacks.
    Unsupported,
}

/// A built-in exception type, identified by its index in the class hierarchy.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct ExceptionType(u8);

/// Each built-in exception type and its base class.
const HIERARCHY: [(&str, Option<&str>); 22] = [
    ("BaseException", None),
    ("Exception", Some("BaseException")),
    ("ArithmeticError", Some("Exception")),
    ("OverflowError", Some("ArithmeticError")),
    ("ZeroDivisionError", Some("ArithmeticError")),
    ("AssertionError", Some("Exception")),
    ("AttributeError", Some("Exception")),
    ("LookupError", Some("Exception")),
    ("IndexError", Some("LookupError")),
    ("KeyError", Some("LookupError")),
    ("MemoryError", Some("Exception")),
    ("NameError", Some("Exception")),
    ("OSError", Some("Exception")),
    ("ConnectionError", Some("OSError")),
    ("PermissionError", Some("OSError")),
    ("TimeoutError", Some("OSError")),
    ("RuntimeError", Some("Exception")),
    ("NotImplementedError", Some("RuntimeError")),
    ("RecursionError", Some("RuntimeError")),
    ("StopIteration", Some("Exception")),
    ("TypeError", Some("Exception")),
    ("ValueError", Some("Exception")),
];

impl ExceptionType {
    pub(crate) const ASSERTION_ERROR: ExceptionType =
        ExceptionType::from_name("AssertionError").expect("the type is in the hierarchy");
    pub(crate) const KEY_ERROR: ExceptionType =
        ExceptionType::from_name("KeyError").expect("the type is in the hierarchy");

    pub(crate) const fn from_name(name: &str) -> Option<ExceptionType> {
        let mut index = 0;
        while index < HIERARCHY.len() {
            if const_eq(HIERARCHY[index].0, name) {
                return Some(ExceptionType(index as u8));
            }
            index += 1;
        }
        None
    }

    pub(crate) fn name(self) -> &'static str {
        HIERARCHY[usize::from(self.0)].0
    }

    pub(crate) fn base(self) -> Option<ExceptionType> {
        ExceptionType::from_name(HIERARCHY[usize::from(self.0)].1?)
    }
}

/// Compares two strings in a `const` context, where `==` is not available.
const fn const_eq(a: &str, b: &str) -> bool {
    let (a, b) = (a.as_bytes(), b.as_bytes());
    let mut index = 0;
    while index < a.len() && index < b.len() && a[index] == b[index] {
        index += 1;
    }
    index == a.len() && index == b.len()
}

/// The cause of a runtime error. Only exceptions can be caught by `except`.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum ErrorKind {
    /// An exception raised by the interpreter. Its object is only created if it is caught.
    Exception(ExceptionType),
    /// Like `Exception`, but with the same `args` as in CPython, which the program may read.
    ExceptionWithArgs(ExceptionType, Vec<Val>),
    /// An exception object raised by the program.
    Raised(Val),
    /// The program exceeded a limit on work, memory or messages.
    ResourceLimit,
    /// The program did something that CPython allows but this interpreter does not.
    Unsupported,
}

/// A runtime error that is propagating up the call stack.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct VmError {
    pub kind: ErrorKind,
    pub message: LocalizedMsg,
}

impl VmError {
    /// Sets the `args` of an exception raised by the interpreter.
    pub(crate) fn with_args(mut self, args: Vec<Val>) -> VmError {
        if let ErrorKind::Exception(exception_type) = self.kind {
            self.kind = ErrorKind::ExceptionWithArgs(exception_type, args);
        }
        self
    }
}

/// Creates a [`VmError`]. The first argument is `ResourceLimit`, `Unsupported` or the name of a
/// built-in exception type, and the rest is passed to `msg!`.
macro_rules! vm_error {
    (@kind ResourceLimit) => { $crate::error::ErrorKind::ResourceLimit };
    (@kind Unsupported) => { $crate::error::ErrorKind::Unsupported };
    (@kind $name:ident) => {{
        const TYPE: $crate::error::ExceptionType =
            $crate::error::ExceptionType::from_name(stringify!($name)).expect("unknown exception type");
        $crate::error::ErrorKind::Exception(TYPE)
    }};
    ($kind:ident, $($message:tt)*) => {
        $crate::error::VmError {
            kind: vm_error!(@kind $kind),
            message: quorate_core::msg!($($message)*),
        }
    };
}
pub(crate) use vm_error;

/// Returns the error for a use of the named Python feature, which the interpreter lacks.
pub(crate) fn unsupported(feature: &str) -> VmError {
    vm_error!(Unsupported, "python.unsupported", word = feature)
}
