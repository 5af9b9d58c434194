//! Checks the arguments of a call against the signature of a built-in.

use quorate_core::msg;

use super::{ANY_KEYWORD, Builtin, CallArgs, library};
use crate::ast::Symbol;
use crate::error::{VmError, unsupported, vm_error};
use crate::value::Val;
use crate::vm::{RuntimeResult, Vm};

impl Builtin {
    fn has_keyword(&self, keyword: &str) -> bool {
        self.keywords.contains(&keyword) || self.keywords == ANY_KEYWORD
    }

    /// Returns the error for a keyword argument that only CPython may accept.
    pub(crate) fn unsupported_keyword(&self, keyword: &str) -> Option<VmError> {
        (!self.has_keyword(keyword) && library::is_unsupported_keyword(self.name, keyword))
            .then(|| unsupported(&format!("{}({keyword}=…)", self.name)))
    }

    /// Returns the error for a number of positional arguments that only CPython may accept.
    pub(crate) fn unsupported_count(&self, count: usize) -> Option<VmError> {
        let is_unusual = count > self.max_args || (count == 0 && self.min_args > 0);
        (is_unusual && library::has_wider_signature(self.name))
            .then(|| unsupported(&format!("{}({})", self.name, vec!["…"; count].join(", "))))
    }
}

/// Checks the arguments against the signature and runs the built-in. The first `implicit_args` arguments are
/// implicit (the receiver) and are not counted.
pub(super) fn run(
    vm: &mut Vm<'_>,
    builtin: &Builtin,
    mut positional: Vec<Val>,
    names: &[Symbol],
    implicit_args: usize,
) -> RuntimeResult<Val> {
    let keyword_values = positional.split_off(positional.len() - names.len());
    let mut keyword_args = Vec::new();
    for (name, val) in names.iter().zip(keyword_values) {
        let name_str = vm.program.resolve(*name);
        if !builtin.has_keyword(name_str) {
            let mut error = vm_error!(
                TypeError,
                "python.no_such_argument",
                name = builtin.name,
                argument = name_str
            );
            if let [only] = builtin.keywords {
                error.message = msg!(
                    "python.did_you_mean",
                    reason = error.message,
                    suggestion = *only
                );
            }
            return Err(builtin.unsupported_keyword(name_str).unwrap_or(error));
        }
        keyword_args.push((vm.program.shared_name(*name).clone(), val));
    }
    let arg_count = positional.len() - implicit_args;
    if let Some(error) = builtin.unsupported_count(arg_count) {
        return Err(error);
    }
    if arg_count < builtin.min_args {
        let name = builtin.name;
        let min_args = builtin.min_args as u32;
        return Err(vm_error!(
            TypeError,
            "python.too_few",
            name = name,
            min = min_args,
            found = arg_count as u32
        ));
    }
    if arg_count > builtin.max_args {
        let name = builtin.name;
        let max_args = builtin.max_args as u32;
        return Err(vm_error!(
            TypeError,
            "python.too_many",
            name = name,
            max = max_args,
            found = arg_count as u32
        ));
    }
    for arg in &positional {
        vm.charge_contents(arg);
    }
    vm.check_budget()?;
    (builtin.run)(
        vm,
        &CallArgs {
            positional,
            keyword: keyword_args,
        },
    )
}
