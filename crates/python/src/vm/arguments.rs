//! Call dispatch, and the binding of arguments to parameters.

use quorate_core::localized::Say;
use quorate_core::say;

use super::run::Flow;
use super::{Checked, Frame, Machine};
use crate::ast::Name;
use crate::builtins;
use crate::bytecode::Code;
use crate::value::Val;

impl Machine<'_> {
    /// Calls a function value. `names` are the keywords of the trailing arguments.
    pub(super) fn enter(&mut self, function: Val, args: Vec<Val>, names: &[Name]) -> Checked<Flow> {
        let (code, caught) = match &function {
            Val::Func(code) => (*code, &[][..]),
            Val::Lambda(it) => (it.0, &it.1[..]),
            Val::Native(it) => return builtins::call(self, *it, args, names).map(Flow::Back),
            Val::Bound(it) => return self.method(it.0.clone(), it.1, args, names, false),
            other => return Err(say!("script.not_a_function", what = self.kind(other))),
        };
        let args = self.arranged(self.program.code(code), args, names)?;
        Ok(Flow::Into(self.frame(code, args, caught)))
    }

    /// Calls a method of this node, of remote nodes, or of a built-in type. If `is_told` is set, no
    /// replies are requested.
    pub(super) fn method(
        &mut self,
        of: Val,
        name: Name,
        args: Vec<Val>,
        names: &[Name],
        is_told: bool,
    ) -> Checked<Flow> {
        let whom = match &of {
            Val::Node(node) => std::slice::from_ref(node),
            Val::Asked(whom, _) => whom,
            _ => return builtins::method(self, of, name, args, names).map(Flow::Back),
        };
        let Some(method) = self.program.method(name) else {
            let name = self.program.name(name);
            return Err(say!("script.has_no", what = self.kind(&of), name = name));
        };
        let args = self.arranged(self.program.code(method), args, names)?;
        match &of {
            Val::Node(node) if *node == self.me => Ok(Flow::Into(self.frame(method, args, &[]))),
            Val::Asked(..) if is_told => self.tell(whom, name, args),
            Val::Asked(_, within) => self.ask(whom, name, args, *within, false),
            _ => self.ask(whom, name, args, None, true),
        }
    }

    /// Returns the arguments in parameter order, with defaults filled in.
    pub(super) fn arranged(
        &self,
        code: &Code,
        mut args: Vec<Val>,
        names: &[Name],
    ) -> Checked<Vec<Val>> {
        let have = args.len();
        let named = args.split_off(have - names.len());
        if args.len() > code.takes.len() {
            return Err(self.takes(code, have));
        }
        args.resize(code.takes.len(), Val::Gone);
        for (name, val) in names.iter().zip(named) {
            match code.takes.iter().position(|it| it == name) {
                Some(place) if args[place] == Val::Gone => args[place] = val,
                _ => return Err(self.takes(code, have)),
            }
        }
        let without_usual = code.takes.len() - code.usual.len();
        for (place, arg) in args.iter_mut().enumerate() {
            if *arg == Val::Gone {
                let usual = place.checked_sub(without_usual);
                let usual = usual.ok_or_else(|| self.takes(code, have))?;
                *arg = code.usual[usual].clone();
            }
        }
        Ok(args)
    }

    /// Returns the error for a call that does not match the function's parameters.
    fn takes(&self, code: &Code, have: usize) -> Say {
        let name = code.name.map_or("", |name| self.program.name(name));
        let names: Vec<&str> = code.takes.iter().map(|it| self.program.name(*it)).collect();
        match names.is_empty() {
            true => say!("script.takes_nothing", name = name),
            false => say!(
                "script.takes",
                name = name,
                want = names.len() as u32,
                names = names.join(", "),
                have = have as u32,
            ),
        }
    }

    /// Creates the frame for a call with the given bound arguments and captured values.
    pub(super) fn frame(&self, code: u16, args: Vec<Val>, caught: &[Val]) -> Frame {
        let it = self.program.code(code);
        let mut vals = Vec::with_capacity(it.slots.len() + 4);
        if it.method {
            vals.push(Val::Node(self.me));
        }
        vals.extend(args);
        vals.extend_from_slice(caught);
        vals.resize(it.slots.len(), Val::Gone);
        Frame {
            code,
            next: 0,
            vals,
        }
    }
}
