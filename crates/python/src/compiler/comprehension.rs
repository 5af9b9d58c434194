//! Compiles comprehensions, generator expressions, `any` and `all` to inline loops.

use super::Compiler;
use crate::ast::{At, Clause, Collect, Comprehension, Expr, ExprKind, Read};
use crate::bytecode::Op;
use crate::quorum_inference::{Counts, Enough, Looked};
use crate::value::Val;

impl Compiler {
    /// Compiles a list, set or dict comprehension. A generator expression is evaluated eagerly as a
    /// list.
    pub(super) fn comprehension(&mut self, at: At, made: &Comprehension) -> Read<()> {
        let empty = match made.into {
            Collect::List | Collect::Generator => Op::List(0),
            Collect::Set => Op::Set(0),
            Collect::Dict => Op::Dict(0),
        };
        self.body.add(at, empty);
        // Each loop keeps two values on the stack, above the collection being built.
        let below = 2 * made.clauses.len() as u16;
        self.loops(&made.clauses, &Enough::All, &mut |compiler| {
            compiler.expression(&made.item)?;
            let add = match &made.value {
                Some(value) => {
                    compiler.expression(value)?;
                    Op::AppendPair(below)
                }
                None => Op::Append(below),
            };
            compiler.body.add(at, add);
            Ok(())
        })
    }

    /// Compiles `any(…)` or `all(…)` so that it short-circuits without waiting for further replies.
    pub(super) fn first(&mut self, at: At, is_any: bool, of: &Expr) -> Read<()> {
        let whole;
        let made = match &of.kind {
            ExprKind::Comprehension(made) if made.into == Collect::Generator => &**made,
            _ => {
                whole = each_of(of);
                &whole
            }
        };
        let enough = if is_any { Enough::One } else { Enough::All };
        let mut known = Vec::new();
        self.loops(&made.clauses, &enough, &mut |compiler| {
            compiler.expression(&made.item)?;
            let body = &mut compiler.body;
            if is_any {
                body.add(at, Op::Not);
            }
            let is_found = body.jump(at, Op::JumpIfNot(0));
            let next = body.jump(at, Op::Jump(0));
            body.land(is_found);
            body.add(at, Op::Pop(2 * made.clauses.len() as u16));
            compiler.push(at, &Val::Bool(is_any));
            known.push(compiler.body.jump(at, Op::Jump(0)));
            compiler.body.land(next);
            Ok(())
        })?;
        self.push(at, &Val::Bool(!is_any));
        known.into_iter().for_each(|jump| self.body.land(jump));
        Ok(())
    }

    /// Compiles one nested loop per clause, and calls `inner` to emit the innermost body.
    fn loops(
        &mut self,
        clauses: &[Clause],
        enough: &Enough,
        inner: &mut dyn FnMut(&mut Compiler) -> Read<()>,
    ) -> Read<()> {
        let Some((clause, rest)) = clauses.split_first() else {
            return inner(self);
        };
        let next = self.begin_loop(&clause.from, enough)?;
        let names = self.body.names.len();
        self.add_inner(&clause.target);
        self.assign(&clause.target)?;
        for condition in &clause.conditions {
            self.expression(condition)?;
            self.body.add(condition.at, Op::Not);
            let holds = self.body.jump(condition.at, Op::JumpIfNot(0));
            self.body.add(condition.at, Op::Jump(next as u32));
            self.body.land(holds);
        }
        self.loops(rest, enough, inner)?;
        self.body.names.truncate(names);
        self.end_loop(clause.from.at, next);
        Ok(())
    }

    /// Emits a loop header, which pushes the next item on each iteration, and returns its index.
    fn begin_loop(&mut self, from: &Expr, enough: &Enough) -> Read<usize> {
        self.expression(from)?;
        let taken = self.is_asking(from);
        self.body.add(from.at, Op::Iterate { taken });
        let head = self.body.here();
        self.body.code.looked.push(Looked {
            at: head,
            enough: Some(enough.clone()),
            counts: match enough {
                Enough::One => Counts::True,
                _ => Counts::NoRefusal,
            },
        });
        Ok(self.body.jump(from.at, Op::Next(0)))
    }

    fn end_loop(&mut self, at: At, next: usize) {
        self.body.add(at, Op::Jump(next as u32));
        self.body.land(next);
    }
}

/// Builds the generator `x for x in iterable`. The variable's name is empty, so it cannot collide
/// with a user's.
fn each_of(of: &Expr) -> Comprehension {
    let at = of.at;
    let it = Expr {
        at,
        kind: ExprKind::Name(String::new()),
    };
    Comprehension {
        into: Collect::Generator,
        item: it.clone(),
        value: None,
        clauses: vec![Clause {
            target: it,
            from: of.clone(),
            conditions: Vec::new(),
        }],
    }
}
