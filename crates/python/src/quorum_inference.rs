//! Static analysis that infers how many replies a loop waits for, so that the UI can show progress
//! toward a quorum.
//!
//! ```python
//! for reply in ask(nodes).store(key, value):
//!     acks += 1
//!     if acks > len(nodes) / 2:
//!         return True
//! ```
//!
//! This loop exits once `acks` exceeds half the cluster size. The counter is a local variable, so
//! the number of missing replies can be computed from the VM state at any time. The analysis only
//! recognizes simple patterns and infers nothing for other loops.

use crate::ast::{At, Call, Comparison, Expr, ExprKind, For, Operator, Stmt, StmtKind};
use crate::compiler::names::{each_part, names_used};
use crate::value::Val;

/// The exit condition of a loop over replies.
#[derive(Clone, PartialEq, Debug)]
pub enum Enough {
    /// The loop ends when every node has replied.
    All,
    /// The first reply that counts ends the loop.
    One,
    /// The loop ends when a counter that is incremented per reply reaches a threshold.
    Count {
        counter: Kept,
        comparison: Comparison,
        of: Size,
    },
}

/// Which replies count toward a quorum.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Counts {
    All,
    /// Only truthy replies, because the loop tests `if reply` or similar.
    True,
    /// Truthy replies and `None`: a method that returns nothing has not rejected the request.
    NoRefusal,
}

impl Counts {
    /// Returns whether `answer`, whose truth value is `is_true`, counts.
    pub fn has(self, answer: &Val, is_true: bool) -> bool {
        match self {
            Counts::All => true,
            Counts::True => is_true,
            Counts::NoRefusal => is_true || *answer == Val::None,
        }
    }
}

/// The inferred properties of one loop.
#[derive(Clone, PartialEq, Debug)]
pub struct Looked {
    /// The index of the loop's [`Op::Next`](crate::bytecode::Op::Next) instruction.
    pub at: u32,
    pub enough: Option<Enough>,
    pub counts: Counts,
}

/// The integer value or the length of a local variable, identified by its slot.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum Kept {
    Number(u16),
    List(u16),
}

/// An arithmetic expression whose value does not change during the loop.
#[derive(Clone, PartialEq, Debug)]
pub enum Size {
    Number(i64),
    Nodes,
    Others,
    Majority,
    Kept(Kept),
    Calculated(Box<Size>, Operator, Box<Size>),
}

impl Size {
    fn of(&self, nodes: u8, kept: &impl Fn(Kept) -> Option<i64>) -> Option<f64> {
        Some(match self {
            Size::Number(number) => *number as f64,
            Size::Nodes => f64::from(nodes),
            Size::Others => f64::from(nodes) - 1.0,
            Size::Majority => f64::from(nodes / 2 + 1),
            Size::Kept(it) => kept(*it)? as f64,
            Size::Calculated(a, operator, b) => {
                let (a, b) = (a.of(nodes, kept)?, b.of(nodes, kept)?);
                match operator {
                    Operator::Add => a + b,
                    Operator::Subtract => a - b,
                    Operator::Multiply => a * b,
                    Operator::DivideWhole => (a / b).floor(),
                    _ => a / b,
                }
            }
        })
    }
}

impl Enough {
    /// Returns how many of the `open` outstanding replies are still needed, assuming that they all
    /// count. `kept` reads a local variable. For a threshold, returns `None` if it is unreachable
    /// or already met.
    pub fn missing(&self, open: u32, nodes: u8, kept: impl Fn(Kept) -> Option<i64>) -> Option<u32> {
        match self {
            Enough::All => Some(open),
            Enough::One => Some(1),
            Enough::Count {
                counter,
                comparison,
                of,
            } => {
                let (have, need) = (kept(*counter)?, of.of(nodes, &kept)?);
                let is_enough = |more: &u32| {
                    let have = have as f64 + f64::from(*more);
                    match comparison {
                        Comparison::Greater => have > need,
                        Comparison::GreaterOrEqual => have >= need,
                        _ => have == need,
                    }
                };
                // If the threshold is met and the loop still waits, it has some other condition.
                (0..=open).find(is_enough).filter(|more| *more > 0)
            }
        }
    }
}

/// Name resolution at the position of a loop.
pub trait Names {
    /// Returns the slot of a local variable.
    fn slot(&self, name: &str) -> Option<u16>;
    /// Returns whether the program defines `name`, shadowing any built-in of that name.
    fn is_taken(&self, name: &str) -> bool;
}

/// Infers the exit condition of a loop, if it follows a recognized pattern.
pub fn enough(over: &For, names: &impl Names) -> Option<Enough> {
    if leaves_at_once(&over.body) {
        return Some(Enough::One);
    }
    let mut exits = Vec::new();
    find_exits(&over.body, &over.target, &mut exits)?;
    match exits[..] {
        [] => Some(Enough::All),
        [condition] if is_same_name(condition, &over.target) => Some(Enough::One),
        [condition] => counted(condition, &over.body, names),
        _ => None,
    }
}

/// Infers which replies count, from an `if` that tests the reply before anything is counted.
pub fn counts(answer: &Expr, body: &[Stmt]) -> Counts {
    let mut names = Vec::new();
    each_part(answer, &mut |name| names_used(name, &mut names));
    for stmt in body {
        match &stmt.kind {
            StmtKind::If(cases, _) => {
                let looks =
                    |(condition, _): &&(Expr, _)| names.iter().any(|it| uses(condition, it));
                match cases.iter().find(looks) {
                    Some((condition, _)) if is_false(condition) => return Counts::NoRefusal,
                    Some(_) => return Counts::True,
                    None => {}
                }
            }
            StmtKind::Update(..) | StmtKind::Expr(_) => break,
            _ => {}
        }
    }
    Counts::All
}

/// Matches `x is False` and `x == False`.
fn is_false(condition: &Expr) -> bool {
    let ExprKind::Compare(_, rest) = &condition.kind else {
        return false;
    };
    let [(Comparison::Is | Comparison::Equal, than)] = &rest[..] else {
        return false;
    };
    matches!(than.kind, ExprKind::Value(Val::Bool(false)))
}

/// Collects the conditions under which `body` exits its loop. Returns `None` if the control flow is
/// too complex.
///
/// Exits on a rejection (`if not reply`) are ignored, since such a loop still needs all replies to
/// succeed.
fn find_exits<'a>(body: &'a [Stmt], answer: &Expr, exits: &mut Vec<&'a Expr>) -> Option<()> {
    for stmt in body {
        match &stmt.kind {
            StmtKind::If(cases, otherwise) => {
                let is_plain = cases.len() == 1 && otherwise.is_empty();
                for (condition, block) in cases {
                    match leaves_at_once(block) {
                        false => find_exits(block, answer, exits)?,
                        true if !is_plain => return None,
                        true if is_no(condition, answer) => {}
                        true => exits.push(condition),
                    }
                }
                if leaves_at_once(otherwise) {
                    return None;
                }
                find_exits(otherwise, answer, exits)?;
            }
            StmtKind::While(..) | StmtKind::For(_) if leaves(std::slice::from_ref(stmt)) => {
                return None;
            }
            _ => {}
        }
    }
    Some(())
}

/// Returns whether `block` unconditionally exits the enclosing loop.
fn leaves_at_once(block: &[Stmt]) -> bool {
    let leaves = |stmt: &Stmt| matches!(stmt.kind, StmtKind::Break | StmtKind::Return(_));
    block.iter().any(leaves)
}

/// Returns whether `block` contains a `break` or `return` at any depth. Conservatively includes a
/// `break` that only exits an inner loop.
fn leaves(block: &[Stmt]) -> bool {
    let within = |stmt: &Stmt| match &stmt.kind {
        StmtKind::If(cases, otherwise) => {
            cases.iter().any(|(_, block)| leaves(block)) || leaves(otherwise)
        }
        StmtKind::While(_, block, otherwise) => leaves(block) || leaves(otherwise),
        StmtKind::For(inner) => leaves(&inner.body) || leaves(&inner.otherwise),
        _ => false,
    };
    leaves_at_once(block) || block.iter().any(within)
}

/// Matches `not reply`, and tests of the reply against `None` or `False`.
fn is_no(condition: &Expr, answer: &Expr) -> bool {
    match &condition.kind {
        ExprKind::Not(of) => is_same_name(of, answer),
        ExprKind::Compare(of, rest) => match &rest[..] {
            [(Comparison::Is | Comparison::Equal, no)] => {
                let is_no = matches!(no.kind, ExprKind::Value(Val::None | Val::Bool(false)));
                is_no && is_same_name(of, answer)
            }
            _ => false,
        },
        _ => false,
    }
}

fn is_same_name(a: &Expr, b: &Expr) -> bool {
    matches!(&b.kind, ExprKind::Name(name) if is_name(a, name))
}

fn is_name(expr: &Expr, name: &str) -> bool {
    matches!(&expr.kind, ExprKind::Name(it) if it == name)
}

/// Matches a threshold test such as `acks > len(nodes) / 2`, alone or as an operand of `and`.
fn counted(condition: &Expr, body: &[Stmt], names: &impl Names) -> Option<Enough> {
    if let ExprKind::And(parts) = &condition.kind {
        return parts.iter().find_map(|part| counted(part, body, names));
    }
    let ExprKind::Compare(counter, rest) = &condition.kind else {
        return None;
    };
    let [(comparison, of)] = &rest[..] else {
        return None;
    };
    let grows = matches!(
        comparison,
        Comparison::Greater | Comparison::GreaterOrEqual | Comparison::Equal
    );
    let name = match &counter.kind {
        ExprKind::Name(name) => name,
        _ => length_of(counter, names)?,
    };
    let mut grown = Vec::new();
    growth(body, name, &mut grown)?;
    // A test that precedes the increment would need one more reply.
    if !grows || grown.len() != 1 || grown[0].0 > condition.at.0 {
        return None;
    }
    Some(Enough::Count {
        counter: kept(counter, names)?,
        comparison: *comparison,
        of: size(of, body, names)?,
    })
}

/// Matches `x` or `len(x)` for a local variable `x`.
fn kept(expr: &Expr, names: &impl Names) -> Option<Kept> {
    match &expr.kind {
        ExprKind::Name(name) => names.slot(name).map(Kept::Number),
        _ => names.slot(length_of(expr, names)?).map(Kept::List),
    }
}

/// Matches `len(x)` and returns the name `x`.
fn length_of<'a>(expr: &'a Expr, names: &impl Names) -> Option<&'a String> {
    let ExprKind::Call(call) = &expr.kind else {
        return None;
    };
    let Call { function, args, .. } = &**call;
    match &args[..] {
        [
            Expr {
                kind: ExprKind::Name(name),
                ..
            },
        ] if is_name(function, "len") && !names.is_taken("len") => Some(name),
        _ => None,
    }
}

/// Collects the statements in `body` that increment the variable `name` or append to it. Returns
/// `None` if the variable may change in any other way.
fn growth(body: &[Stmt], name: &str, grown: &mut Vec<At>) -> Option<()> {
    for stmt in body {
        match &stmt.kind {
            StmtKind::Update(target, operator, by) if is_name(target, name) => {
                let is_one = matches!(by.kind, ExprKind::Value(Val::Int(1)));
                if *operator != Operator::Add || !is_one {
                    return None;
                }
                grown.push(stmt.at);
            }
            StmtKind::Expr(expr) if appends_to(expr, name) => grown.push(stmt.at),
            StmtKind::Expr(expr) | StmtKind::Delete(expr) if uses(expr, name) => return None,
            StmtKind::If(cases, otherwise) => {
                for (_, block) in cases {
                    growth(block, name, grown)?;
                }
                growth(otherwise, name, grown)?;
            }
            StmtKind::Assign(targets, _) if targets.iter().any(|it| uses(it, name)) => return None,
            StmtKind::While(..) | StmtKind::For(_) => return None,
            _ => {}
        }
    }
    Some(())
}

fn uses(expr: &Expr, name: &str) -> bool {
    let mut used = Vec::new();
    names_used(expr, &mut used);
    used.contains(&name)
}

fn appends_to(expr: &Expr, name: &str) -> bool {
    let ExprKind::Call(call) = &expr.kind else {
        return false;
    };
    match &call.function.kind {
        ExprKind::Attribute(of, method) => is_name(of, name) && method == "append",
        _ => false,
    }
}

/// Converts `expr` to a threshold, provided that the loop `body` does not change its value.
fn size(expr: &Expr, body: &[Stmt], names: &impl Names) -> Option<Size> {
    let given = |name: &str| match name {
        _ if names.is_taken(name) => None,
        "nodes" => Some(Size::Nodes),
        "others" => Some(Size::Others),
        "majority" => Some(Size::Majority),
        _ => None,
    };
    let name = match &expr.kind {
        ExprKind::Value(Val::Int(number)) => return Some(Size::Number(*number)),
        ExprKind::Calculate(first, rest) => {
            let first = size(first, body, names)?;
            return rest.iter().try_fold(first, |all, (_, operator, next)| {
                let next = Box::new(size(next, body, names)?);
                is_plain(*operator).then(|| Size::Calculated(Box::new(all), *operator, next))
            });
        }
        ExprKind::Name(name) => name,
        _ => length_of(expr, names)?,
    };
    let mut grown = Vec::new();
    growth(body, name, &mut grown)?;
    let kept = kept(expr, names).filter(|_| grown.is_empty());
    given(name).or(kept.map(Size::Kept))
}

fn is_plain(operator: Operator) -> bool {
    matches!(
        operator,
        Operator::Add
            | Operator::Subtract
            | Operator::Multiply
            | Operator::Divide
            | Operator::DivideWhole
    )
}
