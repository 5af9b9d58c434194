//! AST traversals that find the names that code uses and assigns.

use crate::ast::{Comprehension, Expr, ExprKind, Stmt, StmtKind, default_values};

/// Returns the direct subexpressions of `expr`.
fn children(expr: &Expr) -> Vec<&Expr> {
    match &expr.kind {
        ExprKind::Literal(_) | ExprKind::Identifier(_) => Vec::new(),
        ExprKind::FString(parts) => parts.iter().map(|(part, _)| part).collect(),
        ExprKind::List(items)
        | ExprKind::Tuple(items)
        | ExprKind::Set(items)
        | ExprKind::And(items)
        | ExprKind::Or(items) => items.iter().collect(),
        ExprKind::Dict(pairs) => pairs.iter().flat_map(|(key, value)| [key, value]).collect(),
        ExprKind::Not(operand)
        | ExprKind::Negate(operand)
        | ExprKind::Starred(operand)
        | ExprKind::Attribute(operand, _) => vec![operand],
        ExprKind::Lambda(params, body) => default_values(params).chain([&**body]).collect(),
        ExprKind::Binary(first, rest) => rest
            .iter()
            .map(|(.., operand)| operand)
            .chain([&**first])
            .collect(),
        ExprKind::Compare(first, rest) => rest
            .iter()
            .map(|(_, operand)| operand)
            .chain([&**first])
            .collect(),
        ExprKind::Conditional {
            condition,
            if_true,
            if_false,
        } => vec![condition, if_true, if_false],
        ExprKind::Subscript(left, right) | ExprKind::Named(left, right) => vec![left, right],
        ExprKind::Slice(operand, bounds) => bounds
            .iter()
            .flatten()
            .chain([operand])
            .map(|part| &**part)
            .collect(),
        ExprKind::Call(call) => {
            let keyword_values = call.keyword_args.iter().map(|(_, value)| value);
            call.args
                .iter()
                .chain(keyword_values)
                .chain([&call.function])
                .collect()
        }
        ExprKind::Comprehension(comprehension) => comprehension_parts(comprehension),
    }
}

/// Returns the expressions of a comprehension, other than its targets.
pub(super) fn comprehension_parts(comprehension: &Comprehension) -> Vec<&Expr> {
    let clauses = comprehension.clauses.iter();
    clauses
        .flat_map(|clause| clause.conditions.iter().chain([&clause.iterable]))
        .chain([&comprehension.element])
        .chain(&comprehension.value)
        .collect()
}

/// Returns the assignment targets of `stmt`, excluding those of nested statements.
fn targets(stmt: &Stmt) -> Vec<&Expr> {
    match &stmt.kind {
        StmtKind::Assign(targets, _) => targets.iter().collect(),
        StmtKind::AugAssign(target, ..) | StmtKind::AnnAssign(target, _, Some(_)) => vec![target],
        StmtKind::For(for_loop) => vec![&for_loop.target],
        StmtKind::Try(try_stmt) => try_stmt
            .handlers
            .iter()
            .filter_map(|clause| clause.target.as_ref())
            .collect(),
        _ => Vec::new(),
    }
}

/// Returns the expressions of `stmt`, including its targets but excluding nested statements.
pub(super) fn expressions(stmt: &Stmt) -> Vec<&Expr> {
    let mut expressions = targets(stmt);
    match &stmt.kind {
        StmtKind::Expr(expr)
        | StmtKind::Delete(expr)
        | StmtKind::Assign(_, expr)
        | StmtKind::AugAssign(.., expr)
        | StmtKind::While(expr, ..) => expressions.push(expr),
        StmtKind::AnnAssign(.., expr) | StmtKind::Return(expr) | StmtKind::Raise(expr) => {
            expressions.extend(expr);
        }
        StmtKind::Assert(condition, message) => {
            expressions.extend(message.iter().chain([condition]));
        }
        StmtKind::If(branches, _) => {
            expressions.extend(branches.iter().map(|(condition, _)| condition));
        }
        StmtKind::FunctionDef(def) => expressions.extend(default_values(&def.params)),
        StmtKind::For(for_loop) => expressions.push(&for_loop.iterable),
        StmtKind::Try(try_stmt) => {
            expressions.extend(
                try_stmt
                    .handlers
                    .iter()
                    .filter_map(|clause| clause.class.as_ref()),
            );
        }
        _ => {}
    }
    expressions
}

/// Returns the blocks directly inside `stmt`, excluding the body of a function or class.
fn nested_blocks(stmt: &Stmt) -> Vec<&[Stmt]> {
    match &stmt.kind {
        StmtKind::If(branches, else_block) => branches
            .iter()
            .map(|(_, block)| &block[..])
            .chain([&else_block[..]])
            .collect(),
        StmtKind::While(_, body, else_block) => vec![body, else_block],
        StmtKind::For(for_loop) => vec![&for_loop.body, &for_loop.else_block],
        StmtKind::Try(try_stmt) => {
            let handlers = try_stmt.handlers.iter().map(|clause| &clause.body[..]);
            let others = [
                &try_stmt.body[..],
                &try_stmt.else_block,
                &try_stmt.finally_block,
            ];
            others.into_iter().chain(handlers).collect()
        }
        _ => Vec::new(),
    }
}

/// Returns the statements of one scope: `block` and everything in it, except for the bodies of
/// functions and classes.
pub(super) fn statements_in_scope(block: &[Stmt]) -> Vec<&Stmt> {
    let mut statements = Vec::new();
    for stmt in block {
        statements.push(stmt);
        statements.extend(
            nested_blocks(stmt)
                .into_iter()
                .flat_map(statements_in_scope),
        );
    }
    statements
}

/// Returns the statements in `block` at any depth, including those in functions and classes.
pub(super) fn all_statements(block: &[Stmt]) -> Vec<&Stmt> {
    let mut statements = Vec::new();
    for stmt in statements_in_scope(block) {
        statements.push(stmt);
        match &stmt.kind {
            StmtKind::FunctionDef(def) => statements.extend(all_statements(&def.body)),
            StmtKind::Class(class) => statements.extend(all_statements(&class.body)),
            _ => {}
        }
    }
    statements
}

/// Appends the identifiers in `expr` to `used`, including those bound by its lambdas and
/// comprehensions.
pub(super) fn collect_names<'a>(expr: &'a Expr, used: &mut Vec<&'a str>) {
    // Iterative, because a chain of postfix operators can be hundreds of levels deep.
    let mut unvisited = vec![expr];
    while let Some(expr) = unvisited.pop() {
        used.extend(expr.as_identifier());
        unvisited.extend(children(expr));
    }
}

/// Returns the sorted, distinct identifiers in `block`, including those in nested functions.
pub(super) fn used_names(block: &[Stmt]) -> Vec<&str> {
    let mut used = Vec::new();
    for stmt in all_statements(block) {
        for expr in expressions(stmt) {
            collect_names(expr, &mut used);
        }
        if let StmtKind::Nonlocal(names) = &stmt.kind {
            used.extend(names.iter().map(String::as_str));
        }
    }
    used.sort_unstable();
    used.dedup();
    used
}

/// Returns the identifiers that the lambdas in `expressions` use, other than their own parameters.
pub(super) fn lambda_names(mut expressions: Vec<&Expr>) -> Vec<&str> {
    let mut names = Vec::new();
    while let Some(expr) = expressions.pop() {
        let ExprKind::Lambda(params, body) = &expr.kind else {
            expressions.extend(children(expr));
            continue;
        };
        let mut used = Vec::new();
        collect_names(body, &mut used);
        used.retain(|name| params.iter().all(|(param, _)| param != name));
        names.append(&mut used);
        expressions.extend(default_values(params));
    }
    names
}

/// Returns the variables that `block` assigns in its own scope, possibly with repetitions.
pub(super) fn assigned_names(block: &[Stmt]) -> Vec<&str> {
    let mut names = Vec::new();
    for stmt in statements_in_scope(block) {
        for target in targets(stmt) {
            for_each_leaf(target, &mut |leaf| names.extend(leaf.as_identifier()));
        }
        if let StmtKind::FunctionDef(def) = &stmt.kind {
            names.push(def.name.as_str());
        }
        let mut unvisited = expressions(stmt);
        while let Some(expr) = unvisited.pop() {
            if let ExprKind::Named(target, _) = &expr.kind {
                names.extend(target.as_identifier());
            }
            if !matches!(expr.kind, ExprKind::Lambda(..)) {
                unvisited.extend(children(expr));
            }
        }
    }
    names
}

/// Returns the names of the attributes that are assigned anywhere in `block`, on any object.
pub(super) fn assigned_attributes(block: &[Stmt]) -> Vec<String> {
    let mut names = Vec::new();
    for target in all_statements(block).into_iter().flat_map(targets) {
        for_each_leaf(target, &mut |leaf| {
            if let ExprKind::Attribute(_, name) = &leaf.kind {
                names.push(name.clone());
            }
        });
    }
    names
}

/// Visits each leaf of a pattern such as `a, (b, *c)`.
pub(super) fn for_each_leaf<'a>(target: &'a Expr, visit: &mut impl FnMut(&'a Expr)) {
    match &target.kind {
        ExprKind::Tuple(items) | ExprKind::List(items) => {
            items.iter().for_each(|item| for_each_leaf(item, visit));
        }
        ExprKind::Starred(inner) => for_each_leaf(inner, visit),
        _ => visit(target),
    }
}
