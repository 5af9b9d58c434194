//! Compiles `while`, `for` and `break`.

use quorate_core::say;

use super::Compiler;
use super::body::Loop;
use crate::ast::{At, Expr, ExprKind, For, Operator, Read, Stmt, StmtKind, wrong};
use crate::bytecode::Op;
use crate::quorum_inference::{Enough, Kept, Looked, Names, counts, enough};
use crate::value::Val;

impl Compiler {
    pub(super) fn while_loop(
        &mut self,
        at: At,
        condition: &Expr,
        body: &[Stmt],
        otherwise: &[Stmt],
    ) -> Read<()> {
        let head = self.body.here();
        self.expression(condition)?;
        let end = self.body.jump(at, Op::JumpIfNot(0));
        let exits = self.loop_body(at, head, 0, body)?;
        self.loop_end(end, exits, otherwise)
    }

    pub(super) fn for_loop(&mut self, at: At, over: &For) -> Read<()> {
        let numbered = self.numbered(over);
        let counted = numbered.as_ref().map(|it| it.counted(over));
        let plain = counted.as_ref().unwrap_or(over);
        let number = match &numbered {
            Some(it) => Some(self.begin_numbers(at, it)?),
            None => None,
        };
        self.expression(&plain.from)?;
        let taken = self.is_asking(&plain.from);
        self.body.add(plain.from.at, Op::Iterate { taken });
        let head = self.body.here();
        let mut enough = enough(plain, self);
        if let (Some(Enough::Count { counter, .. }), Some(it)) = (&mut enough, &numbered)
            && self.body.find(it.number).map(Kept::Number) == Some(*counter)
        {
            *counter = Kept::Number(number.expect("the loop uses enumerate"));
        }
        let counts = counts(&plain.target, &over.body);
        self.body.code.looked.push(Looked {
            at: head,
            enough,
            counts,
        });
        let end = self.body.jump(over.from.at, Op::Next(0));
        if let (Some(slot), Some(it)) = (number, &numbered) {
            self.body.add(at, Op::Load(slot));
            self.push(at, &Val::Int(1));
            self.body.add(at, Op::Calculate(Operator::Add));
            self.body.add(at, Op::Copy(1));
            self.body.add(at, Op::Store(slot));
            self.assign(it.name)?;
        }
        self.assign(&plain.target)?;
        let exits = self.loop_body(at, head, 2, &over.body)?;
        self.loop_end(end, exits, &over.otherwise)
    }

    /// Matches `for i, item in enumerate(iterable, start)`. Such a loop is compiled inline so that
    /// it handles replies as they arrive; the built-in `enumerate` would wait for all of them.
    fn numbered<'a>(&self, over: &'a For) -> Option<Numbered<'a>> {
        let (ExprKind::Call(call), ExprKind::Tuple(target)) = (&over.from.kind, &over.target.kind)
        else {
            return None;
        };
        let is_it = matches!(&call.function.kind, ExprKind::Name(name) if name == "enumerate");
        let ([name, item], true, false) = (&target[..], is_it, self.is_taken("enumerate")) else {
            return None;
        };
        let (from, start) = match (&call.args[..], &call.named[..]) {
            ([from], []) => (from, None),
            ([from, start], []) => (from, Some(start)),
            ([from], [(name, start)]) if name == "start" => (from, Some(start)),
            _ => return None,
        };
        let ExprKind::Name(number) = &name.kind else {
            return None;
        };
        Some(Numbered {
            name,
            number,
            item,
            from,
            start,
        })
    }

    /// Allocates a temporary slot for the `enumerate` counter and initializes it to `start - 1`.
    fn begin_numbers(&mut self, at: At, numbered: &Numbered<'_>) -> Read<u16> {
        match numbered.start {
            Some(start) => self.expression(start)?,
            None => self.push(at, &Val::Int(0)),
        }
        self.push(at, &Val::Int(1));
        self.body.add(at, Op::Calculate(Operator::Subtract));
        let slot = self.body.add_slot(None);
        self.body.add(at, Op::Store(slot));
        Ok(slot)
    }

    /// Compiles a loop body and returns its unpatched `break` jumps.
    fn loop_body(&mut self, at: At, head: u32, keeps: u16, body: &[Stmt]) -> Read<Vec<usize>> {
        let exits = Vec::new();
        self.body.loops.push(Loop { head, exits, keeps });
        self.block(body)?;
        self.body.add(at, Op::Jump(head));
        Ok(self
            .body
            .loops
            .pop()
            .expect("the loop was pushed above")
            .exits)
    }

    /// Compiles the `else` block and patches the `break` jumps to skip it.
    fn loop_end(&mut self, end: usize, exits: Vec<usize>, otherwise: &[Stmt]) -> Read<()> {
        self.body.land(end);
        self.block(otherwise)?;
        exits.into_iter().for_each(|exit| self.body.land(exit));
        Ok(())
    }

    pub(super) fn leave(&mut self, at: At) -> Read<()> {
        let Some(keeps) = self.body.loops.last().map(|it| it.keeps) else {
            return wrong(at, say!("script.no_loop", word = "break"));
        };
        self.body.add(at, Op::Pop(keeps));
        let exit = self.body.jump(at, Op::Jump(0));
        let around = self.body.loops.last_mut().expect("break is inside a loop");
        around.exits.push(exit);
        Ok(())
    }
}

/// The parts of a loop over `enumerate(…)`.
struct Numbered<'a> {
    name: &'a Expr,
    number: &'a str,
    item: &'a Expr,
    from: &'a Expr,
    start: Option<&'a Expr>,
}

impl Numbered<'_> {
    /// Returns the loop rewritten with an explicit `i += 1`, the form that quorum inference
    /// recognizes.
    fn counted(&self, over: &For) -> For {
        let one = Expr {
            at: self.name.at,
            kind: ExprKind::Value(Val::Int(1)),
        };
        let count = Stmt {
            at: self.name.at,
            kind: StmtKind::Update(self.name.clone(), Operator::Add, one),
        };
        let mut body = over.body.clone();
        body.insert(0, count);
        For {
            target: self.item.clone(),
            from: self.from.clone(),
            body,
            otherwise: Vec::new(),
        }
    }
}
