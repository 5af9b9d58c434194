//! Compiles statements.

use quorate_core::msg;

use super::Compiler;
use crate::ast::{
    BinaryOp, CompileResult, Expr, ExprKind, SourceOffset, Stmt, StmtKind, compile_error,
};
use crate::bytecode::{BUILTIN_ATTRIBUTES, Instruction};
use crate::quorum_inference::NameScope;

impl Compiler {
    pub(super) fn compile_block(&mut self, block: &[Stmt]) -> CompileResult<()> {
        block.iter().try_for_each(|stmt| self.compile_stmt(stmt))
    }

    fn compile_stmt(&mut self, stmt: &Stmt) -> CompileResult<()> {
        let offset = stmt.offset;
        match &stmt.kind {
            StmtKind::Pass => Ok(()),
            StmtKind::Expr(expr) => self.compile_expr_stmt(expr),
            StmtKind::Assign(targets, value) => self.compile_assignment(targets, value),
            StmtKind::AugAssign(target, operator, value) => {
                self.compile_aug_assign(offset, target, *operator, value)
            }
            StmtKind::If(branches, else_block) => self.compile_if(offset, branches, else_block),
            StmtKind::While(condition, body, else_block) => {
                self.compile_while(offset, condition, body, else_block)
            }
            StmtKind::For(for_loop) => self.compile_for(offset, for_loop),
            StmtKind::Break => self.compile_break(offset),
            StmtKind::Continue => {
                let Some(head) = self.builder.loops.last().map(|inner| inner.head) else {
                    return compile_error(offset, msg!("python.no_loop", word = "continue"));
                };
                self.builder.emit(offset, Instruction::Jump(head));
                Ok(())
            }
            StmtKind::Return(value) => self.compile_return(offset, value.as_ref()),
            StmtKind::Assert(condition, message) => {
                self.compile_assert(offset, condition, message.as_ref())
            }
            StmtKind::Delete(inner) => {
                let ExprKind::Subscript(object, index) = &inner.kind else {
                    return compile_error(offset, msg!("python.delete"));
                };
                self.compile_expr(object)?;
                self.compile_expr(index)?;
                self.builder.emit(inner.offset, Instruction::DeleteIndex);
                Ok(())
            }
            StmtKind::FunctionDef(_) | StmtKind::Class(..) => {
                compile_error(offset, msg!("python.nested_function"))
            }
        }
    }

    /// Compiles an expression statement, rejecting those that are probably mistakes because they
    /// have no effect. An `ask` call whose result is unused becomes a one-way call.
    fn compile_expr_stmt(&mut self, expr: &Expr) -> CompileResult<()> {
        match &expr.kind {
            ExprKind::Literal(_) => return Ok(()),
            ExprKind::Compare(..) => {
                return compile_error(expr.offset, msg!("python.unused_comparison"));
            }
            ExprKind::Identifier(name) | ExprKind::Attribute(_, name) => {
                self.compile_expr(expr)?;
                return compile_error(expr.offset, msg!("python.not_called", name = name.as_str()));
            }
            ExprKind::Call(call) => match &call.function.kind {
                ExprKind::Attribute(object, method) if self.is_ask(object) => {
                    self.compile_expr(object)?;
                    let (args, keywords) = self.compile_arguments(call)?;
                    let method = self.resolve_method(call.function.offset, method)?;
                    self.builder
                        .emit(expr.offset, Instruction::CallOneWay(method, args, keywords));
                }
                _ => self.compile_expr(expr)?,
            },
            _ => self.compile_expr(expr)?,
        }
        self.builder.emit(expr.offset, Instruction::Pop(1));
        Ok(())
    }

    fn compile_assignment(&mut self, targets: &[Expr], value: &Expr) -> CompileResult<()> {
        self.compile_expr(value)?;
        for _ in 1..targets.len() {
            self.builder.emit(value.offset, Instruction::Duplicate(1));
        }
        targets
            .iter()
            .try_for_each(|target| self.compile_store(target))
    }

    /// Emits code that pops the top of the stack into `target`.
    pub(super) fn compile_store(&mut self, target: &Expr) -> CompileResult<()> {
        let offset = target.offset;
        match &target.kind {
            ExprKind::Identifier(name) => {
                let op = match self.builder.find_local(name) {
                    Some(slot) => Instruction::Store(slot),
                    None => Instruction::StoreGlobal(
                        self.global_index(name)
                            .expect("top-level targets are declared as globals"),
                    ),
                };
                self.builder.emit(offset, op);
            }
            ExprKind::Tuple(items) | ExprKind::List(items) => {
                self.builder
                    .emit(offset, Instruction::Unpack(items.len() as u16));
                items.iter().try_for_each(|item| self.compile_store(item))?;
            }
            ExprKind::Attribute(object, name) => {
                self.compile_expr(object)?;
                let store_op = self.attribute_store_op(offset, name)?;
                self.builder.emit(offset, store_op);
            }
            ExprKind::Subscript(object, index) => {
                self.compile_expr(object)?;
                self.compile_expr(index)?;
                self.builder.emit(offset, Instruction::SetIndex);
            }
            _ => return compile_error(offset, msg!("python.no_target")),
        }
        Ok(())
    }

    fn attribute_store_op(
        &mut self,
        offset: SourceOffset,
        name: &str,
    ) -> CompileResult<Instruction> {
        match BUILTIN_ATTRIBUTES.contains(&name) {
            true if name == "disk" => compile_error(offset, msg!("python.assign_to_disk")),
            true => compile_error(offset, msg!("python.assign_to_id")),
            false => Ok(Instruction::SetAttribute(self.intern(name))),
        }
    }

    /// Compiles `target += value` and similar, evaluating the target's subexpressions only once.
    fn compile_aug_assign(
        &mut self,
        offset: SourceOffset,
        target: &Expr,
        operator: BinaryOp,
        value: &Expr,
    ) -> CompileResult<()> {
        let (read, write, operand_count) = match &target.kind {
            ExprKind::Identifier(_) => {
                self.compile_expr(target)?;
                self.compile_expr(value)?;
                self.builder.emit(offset, Instruction::InPlace(operator));
                return self.compile_store(target);
            }
            ExprKind::Attribute(object, name) => {
                self.compile_expr(object)?;
                let store_op = self.attribute_store_op(target.offset, name)?;
                (Instruction::GetAttribute(self.intern(name)), store_op, 1)
            }
            ExprKind::Subscript(object, index) => {
                self.compile_expr(object)?;
                self.compile_expr(index)?;
                (Instruction::GetIndex, Instruction::SetIndex, 2)
            }
            _ => return compile_error(target.offset, msg!("python.no_target")),
        };
        self.builder
            .emit(offset, Instruction::Duplicate(operand_count));
        self.builder.emit(target.offset, read);
        self.compile_expr(value)?;
        self.builder.emit(offset, Instruction::InPlace(operator));
        self.builder
            .emit(offset, Instruction::Rotate(operand_count));
        self.builder.emit(target.offset, write);
        Ok(())
    }

    fn compile_if(
        &mut self,
        offset: SourceOffset,
        branches: &[(Expr, Vec<Stmt>)],
        else_block: &[Stmt],
    ) -> CompileResult<()> {
        let mut end_jumps = Vec::new();
        for (condition, block) in branches {
            self.compile_expr(condition)?;
            let next = self
                .builder
                .emit_jump(condition.offset, Instruction::JumpIfFalse(0));
            self.compile_block(block)?;
            end_jumps.push(self.builder.emit_jump(offset, Instruction::Jump(0)));
            self.builder.patch_jump(next);
        }
        self.compile_block(else_block)?;
        end_jumps
            .into_iter()
            .for_each(|end| self.builder.patch_jump(end));
        Ok(())
    }

    fn compile_return(&mut self, offset: SourceOffset, value: Option<&Expr>) -> CompileResult<()> {
        if self.builder.is_module {
            return compile_error(offset, msg!("python.no_function"));
        }
        match value {
            Some(value) => self.compile_expr(value)?,
            None => self.builder.emit(offset, Instruction::LoadConst(0)),
        }
        self.builder.emit(offset, Instruction::Return);
        Ok(())
    }

    fn compile_assert(
        &mut self,
        offset: SourceOffset,
        condition: &Expr,
        message: Option<&Expr>,
    ) -> CompileResult<()> {
        self.compile_expr(condition)?;
        let failure_jump = self.builder.emit_jump(offset, Instruction::JumpIfFalse(0));
        let success_jump = self.builder.emit_jump(offset, Instruction::Jump(0));
        self.builder.patch_jump(failure_jump);
        if let Some(message) = message {
            self.compile_expr(message)?;
        }
        self.builder
            .emit(offset, Instruction::AssertFailed(message.is_some()));
        self.builder.patch_jump(success_jump);
        Ok(())
    }

    pub(super) fn global_index(&self, name: &str) -> Option<u16> {
        let mut globals = self.program.globals.iter();
        let index = globals.position(|item| self.program.resolve(*item) == name)?;
        Some(index as u16)
    }
}

impl NameScope for Compiler {
    fn slot(&self, name: &str) -> Option<u16> {
        self.builder.find_local(name)
    }

    fn is_user_defined(&self, name: &str) -> bool {
        self.builder.find_local(name).is_some()
            || self.global_index(name).is_some()
            || self
                .functions
                .iter()
                .any(|(function_name, _)| function_name == name)
    }
}
