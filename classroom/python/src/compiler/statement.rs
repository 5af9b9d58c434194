//! Compiles statements.

use quorate_core::msg;

use super::Compiler;
use super::builder::Exit;
use crate::ast::{BinaryOp, Expr, ExprKind, SourceOffset, Stmt, StmtKind};
use crate::bytecode::{GlobalIndex, Instruction};

impl Compiler {
    pub(super) fn compile_block(&mut self, block: &[Stmt]) {
        for stmt in block {
            self.compile_stmt(stmt);
        }
    }

    pub(super) fn compile_stmt(&mut self, stmt: &Stmt) {
        let offset = stmt.offset;
        match &stmt.kind {
            // Imports and declarations take effect at compile time.
            StmtKind::Pass
            | StmtKind::AnnAssign(.., None)
            | StmtKind::Import(_)
            | StmtKind::Global(_) => {}
            StmtKind::Nonlocal(names) => self.check_nonlocal(offset, names),
            StmtKind::AnnAssign(target, _, Some(value)) => {
                self.compile_assignment(std::slice::from_ref(target), value);
            }
            StmtKind::Expr(expr) => self.compile_expr_stmt(expr),
            StmtKind::Assign(targets, value) => self.compile_assignment(targets, value),
            StmtKind::AugAssign(target, operator, value) => {
                self.compile_aug_assign(offset, target, *operator, value);
            }
            StmtKind::If(branches, else_block) => self.compile_if(offset, branches, else_block),
            StmtKind::While(condition, body, else_block) => {
                self.compile_while(offset, condition, body, else_block);
            }
            StmtKind::For(for_loop) => self.compile_for(offset, for_loop),
            StmtKind::Break => self.compile_loop_exit(offset, Exit::Break),
            StmtKind::Continue => self.compile_loop_exit(offset, Exit::Continue),
            StmtKind::Try(try_stmt) => self.compile_try(offset, try_stmt),
            StmtKind::Raise(exception) => self.compile_raise(offset, exception.as_ref()),
            StmtKind::Return(value) => self.compile_return(offset, value.as_ref()),
            StmtKind::Assert(condition, message) => {
                self.compile_assert(offset, condition, message.as_ref());
            }
            StmtKind::Delete(target) => self.compile_delete(target),
            StmtKind::FunctionDef(def) => self.compile_nested_function(def),
            StmtKind::Class(def) => self.reject_nested_class(offset, def, "def …: class …"),
        }
    }

    fn compile_delete(&mut self, target: &Expr) {
        match &target.kind {
            ExprKind::Tuple(targets) => targets
                .iter()
                .for_each(|target| self.compile_delete(target)),
            ExprKind::Subscript(object, index) => {
                self.compile_expr(object);
                self.compile_expr(index);
                self.builder.emit(target.offset, Instruction::DeleteIndex);
            }
            ExprKind::Slice(..) => {
                self.diagnostics
                    .unsupported_feature(target.offset, "del x[a:b]");
                self.compile_expr(target);
            }
            ExprKind::Identifier(_) | ExprKind::Attribute(..) => self
                .diagnostics
                .unsupported_feature(target.offset, "del name"),
            _ => self.diagnostics.error(target.offset, msg!("python.delete")),
        }
    }

    /// Compiles an expression statement, rejecting those that are probably mistakes because they
    /// have no effect. An `ask` call whose result is unused becomes a one-way call.
    fn compile_expr_stmt(&mut self, expr: &Expr) {
        match &expr.kind {
            ExprKind::Literal(_) => return,
            ExprKind::Compare(..) => {
                self.diagnostics
                    .unsupported(expr.offset, msg!("python.unused_comparison"));
                self.compile_expr(expr);
            }
            ExprKind::Identifier(name) | ExprKind::Attribute(_, name) => {
                let error_count = self.diagnostics.error_count();
                self.compile_expr(expr);
                if self.diagnostics.error_count() == error_count {
                    self.diagnostics
                        .unsupported(expr.offset, msg!("python.not_called", name = name.as_str()));
                }
            }
            ExprKind::Call(call) => match &call.function.kind {
                ExprKind::Attribute(object, method) if self.is_builtin_call(object, "ask") => {
                    self.compile_expr(object);
                    let (args, keywords) = self.compile_arguments(call);
                    let method = self.resolve_method(call.function.offset, method);
                    self.builder
                        .emit(expr.offset, Instruction::CallOneWay(method, args, keywords));
                }
                _ => self.compile_expr(expr),
            },
            _ => self.compile_expr(expr),
        }
        self.builder.emit(expr.offset, Instruction::Pop(1));
    }

    fn compile_assignment(&mut self, targets: &[Expr], value: &Expr) {
        self.compile_expr(value);
        for _ in 1..targets.len() {
            self.builder.emit(value.offset, Instruction::Duplicate(1));
        }
        targets.iter().for_each(|target| self.compile_store(target));
    }

    /// Emits code that pops the top of the stack into `target`.
    pub(super) fn compile_store(&mut self, target: &Expr) {
        let offset = target.offset;
        match &target.kind {
            ExprKind::Identifier(name) => self.compile_store_name(offset, name),
            ExprKind::Tuple(items) | ExprKind::List(items) => self.compile_unpack(offset, items),
            ExprKind::Slice(..) => {
                self.diagnostics.unsupported_feature(offset, "x[a:b] = …");
                self.compile_expr(target);
            }
            ExprKind::Attribute(object, name) => {
                self.compile_expr(object);
                let store_op = self.attribute_store_op(offset, object, name);
                self.builder.emit(offset, store_op);
            }
            ExprKind::Subscript(object, index) => {
                self.compile_expr(object);
                self.compile_expr(index);
                self.builder.emit(offset, Instruction::SetIndex);
            }
            _ => self.diagnostics.error(offset, msg!("python.no_target")),
        }
    }

    pub(super) fn compile_store_name(&mut self, offset: SourceOffset, name: &str) {
        let op = match (self.builder.find_local(name), self.global_index(name)) {
            (Some(slot), _) if self.builder.cells.contains(&slot) => Instruction::StoreCell(slot),
            (Some(slot), _) => Instruction::Store(slot),
            (None, Some(index)) => Instruction::StoreGlobal(index),
            // Every other assignment declares its target.
            (None, None) => {
                return self
                    .diagnostics
                    .unsupported_feature(offset, &format!("{name} := …"));
            }
        };
        self.builder.emit(offset, op);
    }

    /// Emits code that pops a sequence into `targets`, one of which may be starred.
    fn compile_unpack(&mut self, offset: SourceOffset, targets: &[Expr]) {
        let count = targets.len() as u16;
        let star = targets
            .iter()
            .position(|target| matches!(target.kind, ExprKind::Starred(_)));
        let op = star.map_or(Instruction::Unpack(count), |star| {
            Instruction::UnpackStarred {
                before: star as u16,
                after: count - star as u16 - 1,
            }
        });
        self.builder.emit(offset, op);
        for (index, target) in targets.iter().enumerate() {
            match &target.kind {
                ExprKind::Starred(inner) if star == Some(index) => self.compile_store(inner),
                _ => self.compile_store(target),
            }
        }
    }

    fn attribute_store_op(
        &mut self,
        offset: SourceOffset,
        object: &Expr,
        name: &str,
    ) -> Instruction {
        self.check_not_overridden(offset, object, name);
        match name {
            "disk" if self.is_node_self(object) => self
                .diagnostics
                .error(offset, msg!("python.assign_to_disk")),
            "id" if self.is_node_self(object) => {
                self.diagnostics.error(offset, msg!("python.assign_to_id"));
            }
            _ => {}
        }
        Instruction::SetAttribute(self.intern(name))
    }

    /// Compiles `target += value` and similar, evaluating the target's subexpressions only once.
    fn compile_aug_assign(
        &mut self,
        offset: SourceOffset,
        target: &Expr,
        operator: BinaryOp,
        value: &Expr,
    ) {
        let (read, write, operand_count) = match &target.kind {
            ExprKind::Identifier(_) => {
                self.compile_expr(target);
                self.compile_expr(value);
                self.builder.emit(offset, Instruction::InPlace(operator));
                return self.compile_store(target);
            }
            ExprKind::Attribute(object, name) => {
                self.compile_expr(object);
                let store_op = self.attribute_store_op(target.offset, object, name);
                (Instruction::GetAttribute(self.intern(name)), store_op, 1)
            }
            ExprKind::Subscript(object, index) => {
                self.compile_expr(object);
                self.compile_expr(index);
                (Instruction::GetIndex, Instruction::SetIndex, 2)
            }
            _ => {
                return self
                    .diagnostics
                    .error(target.offset, msg!("python.no_target"));
            }
        };
        self.builder
            .emit(offset, Instruction::Duplicate(operand_count));
        self.builder.emit(target.offset, read);
        self.compile_expr(value);
        self.builder.emit(offset, Instruction::InPlace(operator));
        self.builder
            .emit(offset, Instruction::Rotate(operand_count));
        self.builder.emit(target.offset, write);
    }

    fn compile_if(
        &mut self,
        offset: SourceOffset,
        branches: &[(Expr, Vec<Stmt>)],
        else_block: &[Stmt],
    ) {
        let mut end_jumps = Vec::new();
        for (condition, block) in branches {
            self.compile_expr(condition);
            let next = self
                .builder
                .emit_jump(condition.offset, Instruction::JumpIfFalse(0));
            self.compile_block(block);
            end_jumps.push(self.builder.emit_jump(offset, Instruction::Jump(0)));
            self.builder.patch_jump(next);
        }
        self.compile_block(else_block);
        end_jumps
            .into_iter()
            .for_each(|end| self.builder.patch_jump(end));
    }

    fn compile_assert(&mut self, offset: SourceOffset, condition: &Expr, message: Option<&Expr>) {
        self.compile_expr(condition);
        let failure_jump = self.builder.emit_jump(offset, Instruction::JumpIfFalse(0));
        let success_jump = self.builder.emit_jump(offset, Instruction::Jump(0));
        self.builder.patch_jump(failure_jump);
        if let Some(message) = message {
            self.compile_expr(message);
        }
        self.builder
            .emit(offset, Instruction::AssertFailed(message.is_some()));
        self.builder.patch_jump(success_jump);
    }

    pub(super) fn global_index(&self, name: &str) -> Option<GlobalIndex> {
        let mut globals = self.program.globals.iter();
        let index = globals.position(|item| self.program.resolve(*item) == name)?;
        Some(GlobalIndex(index as u16))
    }

    /// Returns whether the program defines `name`, shadowing any built-in of that name.
    pub(super) fn is_user_defined(&self, name: &str) -> bool {
        self.is_variable(name) || self.imports.iter().any(|import| import.local == name)
    }
}
