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

use crate::ast::{
    BinaryOp, Call, CompareOp, Expr, ExprKind, ForLoop, SourceOffset, Stmt, StmtKind,
};
use crate::compiler::names::{collect_names, for_each_leaf, nested_blocks};
use crate::value::Val;

/// The exit condition of a loop over replies.
#[derive(Clone, PartialEq, Debug)]
pub enum InferredQuorum {
    /// The loop ends when every node has replied.
    All,
    /// The first reply that counts ends the loop.
    First,
    /// The loop ends when a counter that is incremented per reply reaches a threshold.
    Threshold {
        counter: TrackedVariable,
        comparison: CompareOp,
        threshold: ThresholdExpr,
    },
}

/// Which replies count toward a quorum.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum ReplyFilter {
    All,
    /// Only truthy replies, because the loop tests `if reply` or similar.
    True,
    /// Truthy replies and `None`: a method that returns nothing has not rejected the request.
    TruthyOrNone,
}

impl ReplyFilter {
    /// Returns whether `reply`, whose truth value is `is_truthy`, counts.
    pub fn accepts(self, reply: &Val, is_truthy: bool) -> bool {
        match self {
            ReplyFilter::All => true,
            ReplyFilter::True => is_truthy,
            ReplyFilter::TruthyOrNone => is_truthy || *reply == Val::None,
        }
    }
}

/// The inferred properties of one loop.
#[derive(Clone, PartialEq, Debug)]
pub struct LoopInfo {
    /// The index of the loop's `Instruction::NextItem` instruction.
    pub pc: u32,
    pub quorum: Option<InferredQuorum>,
    pub filter: ReplyFilter,
}

/// The integer value or the length of a local variable, identified by its slot.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum TrackedVariable {
    Value(u16),
    Length(u16),
}

/// An arithmetic expression whose value does not change during the loop.
#[derive(Clone, PartialEq, Debug)]
pub enum ThresholdExpr {
    Number(i64),
    Nodes,
    Others,
    Majority,
    Variable(TrackedVariable),
    Binary(Box<ThresholdExpr>, BinaryOp, Box<ThresholdExpr>),
}

impl ThresholdExpr {
    fn evaluate(
        &self,
        node_count: u8,
        read_variable: &impl Fn(TrackedVariable) -> Option<i64>,
    ) -> Option<f64> {
        Some(match self {
            ThresholdExpr::Number(number) => *number as f64,
            ThresholdExpr::Nodes => f64::from(node_count),
            ThresholdExpr::Others => f64::from(node_count) - 1.0,
            ThresholdExpr::Majority => f64::from(node_count / 2 + 1),
            ThresholdExpr::Variable(variable) => read_variable(*variable)? as f64,
            ThresholdExpr::Binary(a, operator, b) => {
                let (a, b) = (
                    a.evaluate(node_count, read_variable)?,
                    b.evaluate(node_count, read_variable)?,
                );
                match operator {
                    BinaryOp::Add => a + b,
                    BinaryOp::Subtract => a - b,
                    BinaryOp::Multiply => a * b,
                    BinaryOp::FloorDivide => (a / b).floor(),
                    _ => a / b,
                }
            }
        })
    }
}

impl InferredQuorum {
    /// Returns how many of the `outstanding` replies are still needed, assuming that they all
    /// count. `read_variable` reads a local variable. For a threshold, returns `None` if it is unreachable
    /// or already met.
    pub(crate) fn missing(
        &self,
        outstanding: u32,
        node_count: u8,
        read_variable: impl Fn(TrackedVariable) -> Option<i64>,
    ) -> Option<u32> {
        match self {
            InferredQuorum::All => Some(outstanding),
            InferredQuorum::First => Some(1),
            InferredQuorum::Threshold {
                counter,
                comparison,
                threshold,
            } => {
                let (count, required) = (
                    read_variable(*counter)?,
                    threshold.evaluate(node_count, &read_variable)?,
                );
                let is_enough = |more: &u32| {
                    let count = count as f64 + f64::from(*more);
                    match comparison {
                        CompareOp::Greater => count > required,
                        CompareOp::GreaterOrEqual => count >= required,
                        _ => count == required,
                    }
                };
                // If the threshold is met and the loop still waits, it has some other condition.
                (0..=outstanding).find(is_enough).filter(|more| *more > 0)
            }
        }
    }
}

/// Name resolution at the position of a loop.
pub(crate) trait NameScope {
    /// Returns the slot of a local variable.
    fn slot(&self, name: &str) -> Option<u16>;
    /// Returns whether the program defines `name`, shadowing any built-in of that name.
    fn is_user_defined(&self, name: &str) -> bool;
}

/// Infers the exit condition of a loop, if it follows a recognized pattern.
pub(crate) fn infer_quorum(for_loop: &ForLoop, scope: &impl NameScope) -> Option<InferredQuorum> {
    if always_exits(&for_loop.body) {
        return Some(InferredQuorum::First);
    }
    let mut exits = Vec::new();
    find_exits(&for_loop.body, &for_loop.target, &mut exits)?;
    match exits[..] {
        [] => Some(InferredQuorum::All),
        [condition] if is_same_name(condition, &for_loop.target) => Some(InferredQuorum::First),
        [condition] => match_threshold(condition, &for_loop.body, scope),
        _ => None,
    }
}

/// Infers which replies count, from an `if` that tests the reply before anything is counted.
pub(crate) fn infer_reply_filter(reply: &Expr, body: &[Stmt]) -> ReplyFilter {
    let mut reply_names = Vec::new();
    for_each_leaf(reply, &mut |name| collect_names(name, &mut reply_names));
    for stmt in body {
        match &stmt.kind {
            StmtKind::If(branches, _) => {
                let tests_reply = |(condition, _): &&(Expr, _)| {
                    reply_names.iter().any(|name| uses(condition, name))
                };
                match branches.iter().find(tests_reply) {
                    Some((condition, _)) if compares_to_false(condition) => {
                        return ReplyFilter::TruthyOrNone;
                    }
                    Some(_) => return ReplyFilter::True,
                    None => {}
                }
            }
            StmtKind::AugAssign(..) | StmtKind::Expr(_) => break,
            _ => {}
        }
    }
    ReplyFilter::All
}

/// Matches `x is False` and `x == False`.
fn compares_to_false(condition: &Expr) -> bool {
    let ExprKind::Compare(_, rest) = &condition.kind else {
        return false;
    };
    let [(CompareOp::Is | CompareOp::Equal, operand)] = &rest[..] else {
        return false;
    };
    matches!(operand.kind, ExprKind::Literal(Val::Bool(false)))
}

/// Collects the conditions under which `body` exits its loop. Returns `None` if the control flow is
/// too complex.
///
/// Exits on a rejection (`if not reply`) are ignored, since such a loop still needs all replies to
/// succeed.
fn find_exits<'a>(body: &'a [Stmt], reply: &Expr, exits: &mut Vec<&'a Expr>) -> Option<()> {
    for stmt in body {
        match &stmt.kind {
            StmtKind::If(branches, else_block) => {
                let is_single_branch = branches.len() == 1 && else_block.is_empty();
                for (condition, block) in branches {
                    match always_exits(block) {
                        false => find_exits(block, reply, exits)?,
                        true if !is_single_branch => return None,
                        true if is_rejection_test(condition, reply) => {}
                        true => exits.push(condition),
                    }
                }
                if always_exits(else_block) {
                    return None;
                }
                find_exits(else_block, reply, exits)?;
            }
            StmtKind::While(..) | StmtKind::For(_) | StmtKind::Try(_)
                if may_exit(std::slice::from_ref(stmt)) =>
            {
                return None;
            }
            _ => {}
        }
    }
    Some(())
}

/// Returns whether `block` unconditionally exits the enclosing loop.
fn always_exits(block: &[Stmt]) -> bool {
    let is_exit = |stmt: &Stmt| {
        matches!(
            stmt.kind,
            StmtKind::Break | StmtKind::Return(_) | StmtKind::Raise(_)
        )
    };
    block.iter().any(is_exit)
}

/// Returns whether `block` contains a `break` or `return` at any depth. Conservatively includes a
/// `break` that only exits an inner loop.
fn may_exit(block: &[Stmt]) -> bool {
    always_exits(block) || block.iter().flat_map(nested_blocks).any(may_exit)
}

/// Matches `not reply`, and tests of the reply against `None` or `False`.
fn is_rejection_test(condition: &Expr, reply: &Expr) -> bool {
    match &condition.kind {
        ExprKind::Not(operand) => is_same_name(operand, reply),
        ExprKind::Compare(operand, rest) => match &rest[..] {
            [(CompareOp::Is | CompareOp::Equal, literal)] => {
                let is_falsy_literal = matches!(
                    literal.kind,
                    ExprKind::Literal(Val::None | Val::Bool(false))
                );
                is_falsy_literal && is_same_name(operand, reply)
            }
            _ => false,
        },
        _ => false,
    }
}

fn is_same_name(a: &Expr, b: &Expr) -> bool {
    matches!(&b.kind, ExprKind::Identifier(name) if is_name(a, name))
}

fn is_name(expr: &Expr, name: &str) -> bool {
    matches!(&expr.kind, ExprKind::Identifier(identifier) if identifier == name)
}

/// Matches a threshold test such as `acks > len(nodes) / 2`, alone or as an operand of `and`.
fn match_threshold(
    condition: &Expr,
    body: &[Stmt],
    scope: &impl NameScope,
) -> Option<InferredQuorum> {
    if let ExprKind::And(parts) = &condition.kind {
        return parts
            .iter()
            .find_map(|part| match_threshold(part, body, scope));
    }
    let ExprKind::Compare(counter, rest) = &condition.kind else {
        return None;
    };
    let [(comparison, threshold)] = &rest[..] else {
        return None;
    };
    let is_lower_bound = matches!(
        comparison,
        CompareOp::Greater | CompareOp::GreaterOrEqual | CompareOp::Equal
    );
    let name = match &counter.kind {
        ExprKind::Identifier(name) => name,
        _ => len_argument(counter, scope)?,
    };
    let mut increments = Vec::new();
    find_increments(body, name, &mut increments)?;
    // A test that precedes the increment would need one more reply.
    if !is_lower_bound || increments.len() != 1 || increments[0].0 > condition.offset.0 {
        return None;
    }
    Some(InferredQuorum::Threshold {
        counter: match_variable(counter, scope)?,
        comparison: *comparison,
        threshold: match_threshold_expr(threshold, body, scope)?,
    })
}

/// Matches `x` or `len(x)` for a local variable `x`.
fn match_variable(expr: &Expr, scope: &impl NameScope) -> Option<TrackedVariable> {
    match &expr.kind {
        ExprKind::Identifier(name) => scope.slot(name).map(TrackedVariable::Value),
        _ => scope
            .slot(len_argument(expr, scope)?)
            .map(TrackedVariable::Length),
    }
}

/// Matches `len(x)` and returns the name `x`.
fn len_argument<'a>(expr: &'a Expr, scope: &impl NameScope) -> Option<&'a String> {
    let ExprKind::Call(call) = &expr.kind else {
        return None;
    };
    let Call { function, args, .. } = &**call;
    match &args[..] {
        [
            Expr {
                kind: ExprKind::Identifier(name),
                ..
            },
        ] if is_name(function, "len") && !scope.is_user_defined("len") => Some(name),
        _ => None,
    }
}

/// Collects the statements in `body` that increment the variable `name` or append to it. Returns
/// `None` if the variable may change in any other way.
fn find_increments(body: &[Stmt], name: &str, increments: &mut Vec<SourceOffset>) -> Option<()> {
    for stmt in body {
        match &stmt.kind {
            StmtKind::AugAssign(target, operator, amount) if is_name(target, name) => {
                let is_one = matches!(amount.kind, ExprKind::Literal(Val::Int(1)));
                if *operator != BinaryOp::Add || !is_one {
                    return None;
                }
                increments.push(stmt.offset);
            }
            StmtKind::Expr(expr) if appends_to(expr, name) => increments.push(stmt.offset),
            StmtKind::Expr(expr) | StmtKind::Delete(expr) if uses(expr, name) => return None,
            StmtKind::If(branches, else_block) => {
                for (_, block) in branches {
                    find_increments(block, name, increments)?;
                }
                find_increments(else_block, name, increments)?;
            }
            StmtKind::Assign(targets, _) if targets.iter().any(|target| uses(target, name)) => {
                return None;
            }
            StmtKind::AnnAssign(target, _) if uses(target, name) => return None,
            StmtKind::While(..) | StmtKind::For(_) | StmtKind::Try(_) => return None,
            _ => {}
        }
    }
    Some(())
}

fn uses(expr: &Expr, name: &str) -> bool {
    let mut used = Vec::new();
    collect_names(expr, &mut used);
    used.contains(&name)
}

fn appends_to(expr: &Expr, name: &str) -> bool {
    let ExprKind::Call(call) = &expr.kind else {
        return false;
    };
    match &call.function.kind {
        ExprKind::Attribute(receiver, method) => is_name(receiver, name) && method == "append",
        _ => false,
    }
}

/// Converts `expr` to a threshold, provided that the loop `body` does not change its value.
fn match_threshold_expr(
    expr: &Expr,
    body: &[Stmt],
    scope: &impl NameScope,
) -> Option<ThresholdExpr> {
    let builtin = |name: &str| match name {
        _ if scope.is_user_defined(name) => None,
        "nodes" => Some(ThresholdExpr::Nodes),
        "others" => Some(ThresholdExpr::Others),
        "majority" => Some(ThresholdExpr::Majority),
        _ => None,
    };
    let name = match &expr.kind {
        ExprKind::Literal(Val::Int(number)) => return Some(ThresholdExpr::Number(*number)),
        ExprKind::Binary(first, rest) => {
            let first = match_threshold_expr(first, body, scope)?;
            return rest.iter().try_fold(first, |left, (_, operator, next)| {
                let next = Box::new(match_threshold_expr(next, body, scope)?);
                is_supported(*operator)
                    .then(|| ThresholdExpr::Binary(Box::new(left), *operator, next))
            });
        }
        ExprKind::Identifier(name) => name,
        _ => len_argument(expr, scope)?,
    };
    let mut increments = Vec::new();
    find_increments(body, name, &mut increments)?;
    let variable = match_variable(expr, scope).filter(|_| increments.is_empty());
    builtin(name).or(variable.map(ThresholdExpr::Variable))
}

fn is_supported(operator: BinaryOp) -> bool {
    matches!(
        operator,
        BinaryOp::Add
            | BinaryOp::Subtract
            | BinaryOp::Multiply
            | BinaryOp::Divide
            | BinaryOp::FloorDivide
    )
}
