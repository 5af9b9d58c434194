//! Raising exceptions, and unwinding the call stack to their handlers.

use std::rc::Rc;

use quorate_core::msg;

use super::{CallFrame, RuntimeError, RuntimeResult, Vm};
use crate::class::{ClassId, ClassKind, Instance};
use crate::error::{ErrorCategory, ErrorKind, ExceptionType, VmError, vm_error};
use crate::lexer::lex;
use crate::value::{Obj, Val, as_instance};

impl Vm<'_> {
    /// Returns the error that `raise operand` propagates.
    pub(super) fn raise(&mut self, operand: Val) -> RuntimeResult<VmError> {
        let exception = match operand {
            Val::Class(_) => self.call_sync(&operand, Vec::new())?,
            _ => operand,
        };
        let instance = as_instance(&self.heap, &exception);
        let Some(instance) = instance.filter(|instance| instance.kind == ClassKind::Exception)
        else {
            return Err(vm_error!(
                TypeError,
                "python.not_an_exception",
                type_name = self.type_name(&exception)
            ));
        };
        let message = if let Some(origin) = &instance.origin {
            self.offset = origin.offset;
            origin.message.clone()
        } else {
            let description = self.display(&exception);
            let separator = if description.is_empty() { "" } else { ": " };
            let exception = format!("{}{separator}{description}", instance.class_name);
            msg!("python.uncaught_exception", exception = exception)
        };
        Ok(VmError {
            kind: ErrorKind::Raised(exception),
            message,
        })
    }

    /// Pops frames until one has a handler for `error`, and jumps to that handler. Returns the
    /// error if there is none, or if it cannot be caught.
    pub(super) fn unwind(
        &mut self,
        frames: &mut Vec<CallFrame>,
        error: VmError,
    ) -> RuntimeResult<()> {
        while let Some(frame) = frames.last_mut() {
            let code = self.program.code(frame.code);
            // The program counter is already past the instruction that failed or made the call.
            if let Some(handler) = code.handler_at(frame.pc - 1) {
                let exception = self.exception_object(error)?;
                frame
                    .vals
                    .truncate(code.slots.len() + usize::from(handler.stack_size));
                frame.push(exception);
                frame.pc = handler.target;
                return Ok(());
            }
            frames.pop();
        }
        Err(error)
    }

    /// Returns the object that `except` receives, or the error itself if it cannot be caught.
    fn exception_object(&mut self, error: VmError) -> RuntimeResult<Val> {
        let category = self.category_of(&error);
        let (exception_type, args) = match error.kind {
            ErrorKind::ResourceLimit | ErrorKind::Unsupported => return Err(error),
            ErrorKind::Raised(exception) => return Ok(exception),
            ErrorKind::Exception(exception_type) => (exception_type, None),
            ErrorKind::ExceptionWithArgs(exception_type, args) => (exception_type, Some(args)),
        };
        let mut instance = Instance::new(self.program, ClassId::Exception(exception_type));
        if let Some(args) = args {
            instance.set(&"args".into(), self.new_tuple(args)?);
        }
        instance.origin = Some(Rc::new(RuntimeError {
            offset: self.offset,
            message: error.message,
            category,
        }));
        Ok(self.allocate(Obj::Instance(Box::new(instance))))
    }

    pub(super) fn category_of(&self, error: &VmError) -> ErrorCategory {
        let class = match &error.kind {
            ErrorKind::Unsupported => return ErrorCategory::Unsupported,
            ErrorKind::ResourceLimit => None,
            ErrorKind::Exception(exception_type)
            | ErrorKind::ExceptionWithArgs(exception_type, _) => {
                Some(ClassId::Exception(*exception_type))
            }
            ErrorKind::Raised(exception) => {
                as_instance(&self.heap, exception).map(|instance| instance.class)
            }
        };
        if class == Some(ClassId::Exception(ExceptionType::ASSERTION_ERROR)) {
            ErrorCategory::Assertion
        } else {
            ErrorCategory::Program
        }
    }

    /// Returns the error for a failed `assert`: its message if it has one, and otherwise the source
    /// text of its condition.
    pub(super) fn assertion_error(&mut self, message: Option<&Val>) -> RuntimeResult<VmError> {
        if let Some(message) = message {
            let message = self.text_of(message, false)?.string;
            return Ok(vm_error!(
                AssertionError,
                "python.assertion_message",
                message = message
            ));
        }
        let rest = &self.program.source[self.offset.0 as usize..];
        let line = rest.lines().next().unwrap_or_default();
        self.charge_copies(line.len() * (1 + line.matches('#').count()))?;
        // A `#` inside a string starts no comment, and the text before it is not well-formed.
        let mut before_comments = line.match_indices('#').map(|(end, _)| &line[..end]);
        let line = before_comments
            .find(|code| lex(code).is_ok())
            .unwrap_or(line);
        let condition = line.trim_start_matches("assert").trim();
        Ok(vm_error!(
            AssertionError,
            "python.assertion_failed",
            condition = condition
        ))
    }
}
