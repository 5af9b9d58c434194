//! AST traversals that find the names an expression uses and the targets a block assigns.

use crate::ast::{Expr, ExprKind, Stmt, StmtKind};

/// Appends the identifiers in `expr` to `used`, including those bound by its lambdas and
/// comprehensions.
pub fn names_used<'a>(expr: &'a Expr, used: &mut Vec<&'a str>) {
    match &expr.kind {
        ExprKind::Value(_) => {}
        ExprKind::Name(name) => used.push(name),
        ExprKind::Format(parts) => parts.iter().for_each(|(part, _)| names_used(part, used)),
        ExprKind::List(all)
        | ExprKind::Tuple(all)
        | ExprKind::Set(all)
        | ExprKind::And(all)
        | ExprKind::Or(all) => all.iter().for_each(|it| names_used(it, used)),
        ExprKind::Dict(pairs) => {
            for (key, value) in pairs {
                names_used(key, used);
                names_used(value, used);
            }
        }
        ExprKind::Not(of)
        | ExprKind::Negative(of)
        | ExprKind::Attribute(of, _)
        | ExprKind::Lambda(_, of) => names_used(of, used),
        ExprKind::Calculate(first, rest) => {
            names_used(first, used);
            rest.iter().for_each(|(_, _, it)| names_used(it, used));
        }
        ExprKind::Compare(first, rest) => {
            names_used(first, used);
            rest.iter().for_each(|(_, it)| names_used(it, used));
        }
        ExprKind::If { condition, yes, no } => {
            names_used(condition, used);
            names_used(yes, used);
            names_used(no, used);
        }
        ExprKind::Index(of, index) => {
            names_used(of, used);
            names_used(index, used);
        }
        ExprKind::Slice(of, parts) => {
            names_used(of, used);
            parts.iter().flatten().for_each(|it| names_used(it, used));
        }
        ExprKind::Call(call) => {
            names_used(&call.function, used);
            call.args.iter().for_each(|it| names_used(it, used));
            call.named.iter().for_each(|(_, it)| names_used(it, used));
        }
        ExprKind::Comprehension(made) => {
            names_used(&made.item, used);
            made.value.iter().for_each(|it| names_used(it, used));
            for clause in &made.clauses {
                names_used(&clause.from, used);
                clause.conditions.iter().for_each(|it| names_used(it, used));
            }
        }
    }
}

/// Visits the target of every assignment and `for` loop in `block`, looking inside nested blocks
/// and tuple patterns.
pub fn each_target<'a>(block: &'a [Stmt], visit: &mut impl FnMut(&'a Expr)) {
    for stmt in block {
        match &stmt.kind {
            StmtKind::Assign(targets, _) => targets.iter().for_each(|it| each_part(it, visit)),
            StmtKind::Update(target, ..) => each_part(target, visit),
            StmtKind::If(cases, otherwise) => {
                for (_, block) in cases {
                    each_target(block, visit);
                }
                each_target(otherwise, visit);
            }
            StmtKind::While(_, block, otherwise) => {
                each_target(block, visit);
                each_target(otherwise, visit);
            }
            StmtKind::For(over) => {
                each_part(&over.target, visit);
                each_target(&over.body, visit);
                each_target(&over.otherwise, visit);
            }
            _ => {}
        }
    }
}

/// Visits each leaf of a pattern such as `a, (b, c)`.
pub fn each_part<'a>(target: &'a Expr, visit: &mut impl FnMut(&'a Expr)) {
    match &target.kind {
        ExprKind::Tuple(all) | ExprKind::List(all) => {
            all.iter().for_each(|it| each_part(it, visit));
        }
        _ => visit(target),
    }
}
