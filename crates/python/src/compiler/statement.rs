//! Compiles statements.

use quorate_core::say;

use super::Compiler;
use crate::ast::{At, Expr, ExprKind, Operator, Read, Stmt, StmtKind, wrong};
use crate::bytecode::{GIVEN, Op};
use crate::quorum_inference::Names;

impl Compiler {
    pub(super) fn block(&mut self, block: &[Stmt]) -> Read<()> {
        block.iter().try_for_each(|stmt| self.statement(stmt))
    }

    fn statement(&mut self, stmt: &Stmt) -> Read<()> {
        let at = stmt.at;
        match &stmt.kind {
            StmtKind::Pass => Ok(()),
            StmtKind::Expr(expr) => self.alone(expr),
            StmtKind::Assign(targets, value) => self.assignment(targets, value),
            StmtKind::Update(target, operator, value) => self.update(at, target, *operator, value),
            StmtKind::If(cases, otherwise) => self.cases(at, cases, otherwise),
            StmtKind::While(condition, body, otherwise) => {
                self.while_loop(at, condition, body, otherwise)
            }
            StmtKind::For(over) => self.for_loop(at, over),
            StmtKind::Break => self.leave(at),
            StmtKind::Continue => {
                let Some(head) = self.body.loops.last().map(|it| it.head) else {
                    return wrong(at, say!("script.no_loop", word = "continue"));
                };
                self.body.add(at, Op::Jump(head));
                Ok(())
            }
            StmtKind::Return(value) => self.give_back(at, value.as_ref()),
            StmtKind::Assert(condition, why) => self.assert(at, condition, why.as_ref()),
            StmtKind::Delete(it) => {
                let ExprKind::Index(of, index) = &it.kind else {
                    return wrong(at, say!("script.delete"));
                };
                self.expression(of)?;
                self.expression(index)?;
                self.body.add(it.at, Op::DeleteIndex);
                Ok(())
            }
            StmtKind::Def(_) | StmtKind::Class(..) => wrong(at, say!("script.inner")),
        }
    }

    /// Compiles an expression statement, rejecting those that are probably mistakes because they
    /// have no effect. An `ask` call whose result is unused becomes a one-way call.
    fn alone(&mut self, expr: &Expr) -> Read<()> {
        match &expr.kind {
            ExprKind::Value(_) => return Ok(()),
            ExprKind::Compare(..) => return wrong(expr.at, say!("script.only_compares")),
            ExprKind::Name(name) | ExprKind::Attribute(_, name) => {
                self.expression(expr)?;
                return wrong(expr.at, say!("script.not_called", name = name.as_str()));
            }
            ExprKind::Call(call) => match &call.function.kind {
                ExprKind::Attribute(of, method) if self.is_ask(of) => {
                    self.expression(of)?;
                    let (args, names) = self.arguments(call)?;
                    let method = self.method(call.function.at, method)?;
                    self.body.add(expr.at, Op::Tell(method, args, names));
                }
                _ => self.expression(expr)?,
            },
            _ => self.expression(expr)?,
        }
        self.body.add(expr.at, Op::Pop(1));
        Ok(())
    }

    fn assignment(&mut self, targets: &[Expr], value: &Expr) -> Read<()> {
        self.expression(value)?;
        for _ in 1..targets.len() {
            self.body.add(value.at, Op::Copy(1));
        }
        targets.iter().try_for_each(|target| self.assign(target))
    }

    /// Emits code that pops the top of the stack into `target`.
    pub(super) fn assign(&mut self, target: &Expr) -> Read<()> {
        let at = target.at;
        match &target.kind {
            ExprKind::Name(name) => {
                let op = match self.body.find(name) {
                    Some(slot) => Op::Store(slot),
                    None => Op::StoreGlobal(
                        self.global(name)
                            .expect("top-level targets are declared as globals"),
                    ),
                };
                self.body.add(at, op);
            }
            ExprKind::Tuple(all) | ExprKind::List(all) => {
                self.body.add(at, Op::Unpack(all.len() as u16));
                all.iter().try_for_each(|it| self.assign(it))?;
            }
            ExprKind::Attribute(of, name) => {
                self.expression(of)?;
                let set = self.set_attribute(at, name)?;
                self.body.add(at, set);
            }
            ExprKind::Index(of, index) => {
                self.expression(of)?;
                self.expression(index)?;
                self.body.add(at, Op::SetIndex);
            }
            _ => return wrong(at, say!("script.no_target")),
        }
        Ok(())
    }

    fn set_attribute(&mut self, at: At, name: &str) -> Read<Op> {
        match GIVEN.contains(&name) {
            true if name == "disk" => wrong(at, say!("script.disk")),
            true => wrong(at, say!("script.id")),
            false => Ok(Op::SetAttribute(self.word(name))),
        }
    }

    /// Compiles `target += value` and similar, evaluating the target's subexpressions only once.
    fn update(&mut self, at: At, target: &Expr, operator: Operator, value: &Expr) -> Read<()> {
        let (read, write, keeps) = match &target.kind {
            ExprKind::Name(_) => {
                self.expression(target)?;
                self.expression(value)?;
                self.body.add(at, Op::Update(operator));
                return self.assign(target);
            }
            ExprKind::Attribute(of, name) => {
                self.expression(of)?;
                let set = self.set_attribute(target.at, name)?;
                (Op::Attribute(self.word(name)), set, 1)
            }
            ExprKind::Index(of, index) => {
                self.expression(of)?;
                self.expression(index)?;
                (Op::Index, Op::SetIndex, 2)
            }
            _ => return wrong(target.at, say!("script.no_target")),
        };
        self.body.add(at, Op::Copy(keeps));
        self.body.add(target.at, read);
        self.expression(value)?;
        self.body.add(at, Op::Update(operator));
        self.body.add(at, Op::Sink(keeps));
        self.body.add(target.at, write);
        Ok(())
    }

    fn cases(&mut self, at: At, cases: &[(Expr, Vec<Stmt>)], otherwise: &[Stmt]) -> Read<()> {
        let mut ends = Vec::new();
        for (condition, block) in cases {
            self.expression(condition)?;
            let next = self.body.jump(condition.at, Op::JumpIfNot(0));
            self.block(block)?;
            ends.push(self.body.jump(at, Op::Jump(0)));
            self.body.land(next);
        }
        self.block(otherwise)?;
        ends.into_iter().for_each(|end| self.body.land(end));
        Ok(())
    }

    fn give_back(&mut self, at: At, value: Option<&Expr>) -> Read<()> {
        if self.body.is_module {
            return wrong(at, say!("script.no_function"));
        }
        match value {
            Some(value) => self.expression(value)?,
            None => self.body.add(at, Op::Constant(0)),
        }
        self.body.add(at, Op::Return);
        Ok(())
    }

    fn assert(&mut self, at: At, condition: &Expr, why: Option<&Expr>) -> Read<()> {
        self.expression(condition)?;
        let failed = self.body.jump(at, Op::JumpIfNot(0));
        let holds = self.body.jump(at, Op::Jump(0));
        self.body.land(failed);
        if let Some(why) = why {
            self.expression(why)?;
        }
        self.body.add(at, Op::Failed(why.is_some()));
        self.body.land(holds);
        Ok(())
    }

    pub(super) fn global(&self, name: &str) -> Option<u16> {
        let mut globals = self.program.globals.iter();
        let place = globals.position(|it| self.program.name(*it) == name)?;
        Some(place as u16)
    }
}

impl Names for Compiler {
    fn slot(&self, name: &str) -> Option<u16> {
        self.body.find(name)
    }

    fn is_taken(&self, name: &str) -> bool {
        self.body.find(name).is_some()
            || self.global(name).is_some()
            || self.functions.iter().any(|(known, _)| known == name)
    }
}
