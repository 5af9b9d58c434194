//! The parts of the `logging` module that programs commonly call. A node has no standard error, so
//! the messages are discarded.

use super::{ANY_KEYWORD, Builtin, CallArgs, UNLIMITED, builtin, builtin_value};
use crate::value::Val;
use crate::vm::{RuntimeResult, Vm};

/// The built-in that stands for every logger.
pub(super) const LOGGER: &str = "logging.Logger";

pub(super) const METHODS: &[Builtin] = &[
    discarding("critical"),
    discarding("debug"),
    discarding("error"),
    discarding("exception"),
    discarding("info"),
    discarding("setLevel"),
    discarding("warning"),
];

pub(super) const fn discarding(name: &'static str) -> Builtin {
    builtin(name, 0, UNLIMITED, ANY_KEYWORD, |_, _| Ok(Val::None))
}

pub(super) fn get_logger(_: &mut Vm<'_>, _: &CallArgs) -> RuntimeResult<Val> {
    Ok(builtin_value(LOGGER))
}

/// Returns a level such as `INFO`, or a function such as `info`.
pub(super) fn lookup(name: &str) -> Option<Val> {
    Some(match name {
        "DEBUG" => Val::Int(10),
        "INFO" => Val::Int(20),
        "WARNING" => Val::Int(30),
        "ERROR" => Val::Int(40),
        "CRITICAL" => Val::Int(50),
        "basicConfig" | "critical" | "debug" | "error" | "exception" | "info" | "warning" => {
            builtin_value("logging.log")
        }
        _ => return None,
    })
}
