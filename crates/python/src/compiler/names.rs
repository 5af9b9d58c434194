//! AST traversals that find the names an expression uses and the targets a block assigns.

use crate::ast::{Expr, ExprKind, Stmt, StmtKind};

/// Appends the identifiers in `expr` to `used`, including those bound by its lambdas and
/// comprehensions.
pub(crate) fn collect_names<'a>(expr: &'a Expr, used: &mut Vec<&'a str>) {
    match &expr.kind {
        ExprKind::Literal(_) => {}
        ExprKind::Identifier(name) => used.push(name),
        ExprKind::FString(parts) => parts.iter().for_each(|(part, _)| collect_names(part, used)),
        ExprKind::List(items)
        | ExprKind::Tuple(items)
        | ExprKind::Set(items)
        | ExprKind::And(items)
        | ExprKind::Or(items) => items.iter().for_each(|item| collect_names(item, used)),
        ExprKind::Dict(pairs) => {
            for (key, value) in pairs {
                collect_names(key, used);
                collect_names(value, used);
            }
        }
        ExprKind::Not(operand)
        | ExprKind::Negate(operand)
        | ExprKind::Attribute(operand, _)
        | ExprKind::Lambda(_, operand) => collect_names(operand, used),
        ExprKind::Binary(first, rest) => {
            collect_names(first, used);
            rest.iter()
                .for_each(|(_, _, item)| collect_names(item, used));
        }
        ExprKind::Compare(first, rest) => {
            collect_names(first, used);
            rest.iter().for_each(|(_, item)| collect_names(item, used));
        }
        ExprKind::Conditional {
            condition,
            if_true,
            if_false,
        } => {
            collect_names(condition, used);
            collect_names(if_true, used);
            collect_names(if_false, used);
        }
        ExprKind::Subscript(operand, index) => {
            collect_names(operand, used);
            collect_names(index, used);
        }
        ExprKind::Slice(operand, parts) => {
            collect_names(operand, used);
            parts
                .iter()
                .flatten()
                .for_each(|item| collect_names(item, used));
        }
        ExprKind::Call(call) => {
            collect_names(&call.function, used);
            call.args.iter().for_each(|item| collect_names(item, used));
            call.keyword_args
                .iter()
                .for_each(|(_, item)| collect_names(item, used));
        }
        ExprKind::Comprehension(comprehension) => {
            collect_names(&comprehension.element, used);
            comprehension
                .value
                .iter()
                .for_each(|item| collect_names(item, used));
            for clause in &comprehension.clauses {
                collect_names(&clause.iterable, used);
                clause
                    .conditions
                    .iter()
                    .for_each(|item| collect_names(item, used));
            }
        }
    }
}

/// Visits the target of every assignment and `for` loop in `block`, looking inside nested blocks
/// and tuple patterns.
pub(crate) fn for_each_target<'a>(block: &'a [Stmt], visit: &mut impl FnMut(&'a Expr)) {
    for stmt in block {
        match &stmt.kind {
            StmtKind::Assign(targets, _) => {
                targets.iter().for_each(|item| for_each_leaf(item, visit));
            }
            StmtKind::AugAssign(target, ..) => for_each_leaf(target, visit),
            StmtKind::If(branches, else_block) => {
                for (_, block) in branches {
                    for_each_target(block, visit);
                }
                for_each_target(else_block, visit);
            }
            StmtKind::While(_, block, else_block) => {
                for_each_target(block, visit);
                for_each_target(else_block, visit);
            }
            StmtKind::For(for_loop) => {
                for_each_leaf(&for_loop.target, visit);
                for_each_target(&for_loop.body, visit);
                for_each_target(&for_loop.else_block, visit);
            }
            _ => {}
        }
    }
}

/// Visits each leaf of a pattern such as `a, (b, c)`.
pub(crate) fn for_each_leaf<'a>(target: &'a Expr, visit: &mut impl FnMut(&'a Expr)) {
    match &target.kind {
        ExprKind::Tuple(items) | ExprKind::List(items) => {
            items.iter().for_each(|item| for_each_leaf(item, visit));
        }
        _ => visit(target),
    }
}
