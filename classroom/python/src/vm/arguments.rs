//! Call dispatch, and the binding of arguments to parameters.

use super::run::Flow;
use super::{CallFrame, RuntimeResult, Vm};
use crate::ast::Symbol;
use crate::builtins;
use crate::bytecode::{CodeObject, DefaultValue, FunctionIndex};
use crate::class::{ClassId, ClassKind, Instance, MethodKind};
use crate::error::{VmError, unsupported, vm_error};
use crate::value::{Obj, Val};

/// The number of a function's variables that the fixed cost of calling it covers.
const FREE_SLOTS: usize = 32;

impl Vm<'_> {
    /// Calls a function value. `keywords` names the trailing arguments.
    pub(super) fn call_value(
        &mut self,
        function: Val,
        args: Vec<Val>,
        keywords: &[Symbol],
    ) -> RuntimeResult<Flow> {
        let (code, captured) = match &function {
            Val::Function(code) => (*code, &[][..]),
            Val::Closure(callee) => (callee.0, &callee.1[..]),
            Val::Builtin(callee) => {
                return builtins::call(self, *callee, args, keywords).map(Flow::Return);
            }
            Val::Class(class) => return self.instantiate(*class, args, keywords),
            Val::BoundMethod(callee) => {
                return self.call_method(callee.0.clone(), callee.1, args, keywords, false);
            }
            other => {
                return Err(vm_error!(
                    TypeError,
                    "python.not_a_function",
                    type_name = self.type_name(other)
                ));
            }
        };
        let args = self.bind_arguments(self.program.code(code), args, keywords)?;
        self.new_frame(code, args, captured).map(Flow::Enter)
    }

    /// Creates an instance, and enters its `__init__` if it has one.
    fn instantiate(
        &mut self,
        class: ClassId,
        mut args: Vec<Val>,
        keywords: &[Symbol],
    ) -> RuntimeResult<Flow> {
        let mut instance = Instance::new(self.program, class);
        let init = self.program.method_of(class, "__init__");
        let class_name = instance.class_name.clone();
        match instance.kind {
            ClassKind::Enum => return Err(unsupported(&format!("{class_name}(…)"))),
            ClassKind::Exception if init.is_some() || keywords.is_empty() => {
                let positional = args[..args.len() - keywords.len()].to_vec();
                instance.set(&"args".into(), self.new_tuple(positional)?);
            }
            _ if init.is_none() && !args.is_empty() => {
                return Err(vm_error!(
                    TypeError,
                    "python.takes_no_arguments",
                    name = &*class_name
                ));
            }
            _ => {}
        }
        let instance = self.allocate(Obj::Instance(Box::new(instance)));
        let Some(init) = init else {
            return Ok(Flow::Return(instance));
        };
        args.insert(0, instance);
        self.call_value(Val::Function(init), args, keywords)
    }

    /// Evaluates `receiver.name(…)`. An attribute hides a method of the same name. If `one_way` is
    /// set, a remote call requests no replies.
    pub(super) fn call_attribute(
        &mut self,
        receiver: Val,
        name: Symbol,
        args: Vec<Val>,
        keywords: &[Symbol],
        one_way: bool,
    ) -> RuntimeResult<Flow> {
        let is_local = receiver == Val::Node(self.me) || self.class_of(&receiver).is_some();
        let calls_value = is_local
            && (self.stored_attribute(&receiver, name).is_some()
                || matches!(
                    self.method_kind(&receiver, name),
                    None | Some(MethodKind::Property)
                ));
        if calls_value {
            let function = self.get_attribute(&receiver, name)?;
            return self.call_value(function, args, keywords);
        }
        self.call_method(receiver, name, args, keywords, one_way)
    }

    /// Calls a method of this node, of remote nodes, or of any other value.
    fn call_method(
        &mut self,
        receiver: Val,
        name: Symbol,
        mut args: Vec<Val>,
        keywords: &[Symbol],
        one_way: bool,
    ) -> RuntimeResult<Flow> {
        if let Some(code) = self.local_method(&receiver, name) {
            let first_arg = match (self.program.code(code).kind, &receiver) {
                (MethodKind::Static, _) | (_, Val::Node(_)) => None,
                (MethodKind::Class, _) => self.class_of(&receiver).map(Val::Class),
                // In `Base.method(self)`, the caller passes the instance.
                (_, Val::Class(_)) => None,
                _ => Some(receiver),
            };
            args.splice(..0, first_arg);
            return self.call_value(Val::Function(code), args, keywords);
        }
        let targets = match &receiver {
            Val::Node(node) => std::slice::from_ref(node),
            Val::RpcTargets(targets, _) => targets,
            _ => {
                return builtins::call_method(self, receiver, name, args, keywords)
                    .map(Flow::Return);
            }
        };
        let Some(method) = self.program.method(name) else {
            let name = self.program.resolve(name);
            return Err(vm_error!(
                AttributeError,
                "python.no_attribute",
                type_name = self.type_name(&receiver),
                name = name
            ));
        };
        let mut args = self.bind_arguments(self.program.code(method), args, keywords)?;
        while args.last() == Some(&Val::Unbound) {
            args.pop();
        }
        match &receiver {
            Val::RpcTargets(..) if one_way => self.send_one_way(targets, name, args),
            Val::RpcTargets(_, timeout) => self.send_rpc(targets, name, args, *timeout, false),
            _ => self.send_rpc(targets, name, args, None, true),
        }
    }

    /// Like [`Self::match_arguments`], for a call in the program.
    fn bind_arguments(
        &self,
        code: &CodeObject,
        args: Vec<Val>,
        keywords: &[Symbol],
    ) -> RuntimeResult<Vec<Val>> {
        let args = self.gather_variadic(code, args, keywords)?;
        let max_positional = code.params.len() - code.keyword_only_count;
        if code.keyword_only_count > 0 && args.len() - keywords.len() > max_positional {
            let name = self.program.resolve(code.params[max_positional]);
            return Err(vm_error!(TypeError, "python.keyword_only", name = name));
        }
        self.match_arguments(code, args, keywords)
    }

    /// Replaces the positional arguments that belong to `*args` with a tuple.
    pub(super) fn gather_variadic(
        &self,
        code: &CodeObject,
        mut args: Vec<Val>,
        keywords: &[Symbol],
    ) -> RuntimeResult<Vec<Val>> {
        let Some(index) = code.variadic_param else {
            return Ok(args);
        };
        if keywords.contains(&code.params[index]) {
            return Err(self.signature_error(code, args.len()));
        }
        let positional_count = args.len() - keywords.len();
        if positional_count > index {
            let rest = args.drain(index..positional_count).collect();
            args.insert(index, self.new_tuple(rest)?);
        }
        Ok(args)
    }

    /// Returns the arguments in parameter order, with constant defaults filled in. Other defaults
    /// belong to the node that runs the function, so their arguments stay unbound.
    pub(super) fn match_arguments(
        &self,
        code: &CodeObject,
        mut args: Vec<Val>,
        keywords: &[Symbol],
    ) -> RuntimeResult<Vec<Val>> {
        let arg_count = args.len();
        let keyword_values = args.split_off(arg_count - keywords.len());
        if args.len() > code.params.len() {
            return Err(self.signature_error(code, arg_count));
        }
        args.resize(code.params.len(), Val::Unbound);
        for (name, val) in keywords.iter().zip(keyword_values) {
            match code.params.iter().position(|param| param == name) {
                Some(index) if args[index] == Val::Unbound => args[index] = val,
                _ => return Err(self.signature_error(code, arg_count)),
            }
        }
        let required_count = code.params.len() - code.defaults.len();
        for (index, arg) in args.iter_mut().enumerate() {
            if *arg == Val::Unbound {
                let default_index = index.checked_sub(required_count);
                let default_index =
                    default_index.ok_or_else(|| self.signature_error(code, arg_count))?;
                if let DefaultValue::Constant(val) = &code.defaults[default_index] {
                    *arg = val.clone();
                }
            }
        }
        Ok(args)
    }

    /// Returns the error for a call that does not match the function's parameters.
    fn signature_error(&self, code: &CodeObject, arg_count: usize) -> VmError {
        let name = code.name.map_or("", |name| self.program.resolve(name));
        let params: Vec<&str> = code
            .params
            .iter()
            .map(|param| self.program.resolve(*param))
            .collect();
        if params.is_empty() {
            vm_error!(TypeError, "python.takes_no_arguments", name = name)
        } else {
            vm_error!(
                TypeError,
                "python.argument_count",
                name = name,
                expected = params.len() as u32,
                names = params.join(", "),
                found = arg_count as u32,
            )
        }
    }

    /// Creates the frame for a call with the given matched arguments and captured values.
    pub(super) fn new_frame(
        &self,
        code: FunctionIndex,
        mut args: Vec<Val>,
        captured: &[Val],
    ) -> RuntimeResult<CallFrame> {
        let function = self.program.code(code);
        for (arg, default) in args.iter_mut().rev().zip(function.defaults.iter().rev()) {
            *arg = match (&*arg, default) {
                (Val::Unbound, DefaultValue::Global(index)) => self.read_global(*index)?,
                (Val::Unbound, DefaultValue::Captured(index)) => {
                    captured[usize::from(*index)].clone()
                }
                _ => continue,
            };
        }
        self.charge_copies(function.slots.len().saturating_sub(FREE_SLOTS))?;
        let mut vals = Vec::with_capacity(function.slots.len() + 4);
        if function.is_node_method {
            vals.push(Val::Node(self.me));
        }
        vals.extend(args);
        vals.extend_from_slice(captured);
        vals.resize(function.slots.len(), Val::Unbound);
        Ok(CallFrame { code, pc: 0, vals })
    }
}
