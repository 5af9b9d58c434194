//! Compiles functions, methods, nested functions and lambdas.
//!
//! A variable that a nested function or a lambda uses lives in a *cell* on the heap, which both
//! functions share. A parameter that is never assigned needs none, so a lambda copies it. Both kinds
//! of closure also capture the default values of their parameters.

use quorate_core::msg;

use super::Compiler;
use super::builder::{CodeBuilder, CodeKind};
use super::names::{assigned_names, expressions, lambda_names, statements_in_scope, used_names};
use crate::ast::{
    Expr, ExprKind, FunctionDef, Param, SourceOffset, Stmt, StmtKind, default_values,
};
use crate::bytecode::{DefaultValue, FunctionIndex, Instruction};
use crate::value::Val;

impl Compiler {
    /// Compiles a top-level function or a method into the entry that was declared for it.
    pub(super) fn compile_declared_function(&mut self, def: &FunctionDef, function: FunctionIndex) {
        self.builder = CodeBuilder {
            code: self.program.functions[function.index()].clone(),
            ..CodeBuilder::default()
        };
        let is_helper_method = self.current_class.is_some() && !self.is_in_node_class();
        if is_helper_method && def.name == "__init__" {
            self.builder.kind = CodeKind::Constructor;
        }
        self.compile_function_body(def, &[]);
        let name = self.intern(&def.name);
        self.program.functions[function.index()] =
            std::mem::take(&mut self.builder).finish(name, def.offset);
    }

    pub(super) fn compile_nested_function(&mut self, def: &FunctionDef) {
        for decorator in &def.decorators {
            self.unsupported_decorator(decorator);
        }
        self.compile_closure(def);
        self.compile_store_name(def.offset, &def.name);
    }

    pub(super) fn compile_lambda(&mut self, offset: SourceOffset, params: &[Param], body: &Expr) {
        let kind = StmtKind::Return(Some(body.clone()));
        self.compile_closure(&FunctionDef {
            name: "lambda".to_owned(),
            offset,
            params: params.to_vec(),
            keyword_only_count: 0,
            is_variadic: false,
            decorators: Vec::new(),
            body: vec![Stmt { offset, kind }],
        });
    }

    /// Emits code that pushes `def` with the variables that it captures.
    pub(super) fn compile_closure(&mut self, def: &FunctionDef) {
        let own_names = local_names(def);
        let global_names = declared_names(&def.body, Declaration::Global);
        let mut captures = Vec::new();
        for name in used_names(&def.body) {
            if let Some(slot) = self.builder.find_local(name)
                && !own_names.contains(&name)
                && !global_names.contains(&name)
            {
                self.builder.emit(def.offset, Instruction::Capture(slot));
                captures.push(Capture {
                    name: name.to_owned(),
                    is_cell: self.builder.cells.contains(&slot),
                });
            }
        }
        for default in computed_defaults(def) {
            self.compile_expr(default);
            captures.push(Capture {
                name: default_name(default),
                is_cell: false,
            });
        }
        let outer = std::mem::take(&mut self.builder);
        self.compile_function_body(def, &captures);
        let name = self.intern(&def.name);
        let inner = std::mem::replace(&mut self.builder, outer);
        let code = self.add_code(inner.finish(name, def.offset));
        self.builder.emit(
            def.offset,
            Instruction::MakeClosure(code, captures.len() as u16),
        );
    }

    /// Checks that an enclosing function has each of the variables in a `nonlocal` statement.
    pub(super) fn check_nonlocal(&mut self, offset: SourceOffset, names: &[String]) {
        for name in names {
            if self.builder.find_local(name).is_none() {
                self.diagnostics
                    .error(offset, msg!("python.undefined_name", name = name.as_str()));
                self.add_local(name);
            }
        }
    }

    /// Compiles `def` into the current builder. Its slots hold the parameters, then the captured
    /// variables, then the other local variables.
    fn compile_function_body(&mut self, def: &FunctionDef, captures: &[Capture]) {
        for (index, (name, default)) in def.params.iter().enumerate() {
            if self.builder.find_local(name).is_some() {
                self.diagnostics.error(
                    def.offset,
                    msg!("python.duplicate_name", name = name.as_str()),
                );
            }
            self.add_local(name);
            if !self.builder.code.is_node_method || index > 0 {
                let symbol = self.intern(name);
                self.builder.code.params.push(symbol);
                self.add_default(def, default.as_ref(), captures);
            }
        }
        let code = &mut self.builder.code;
        code.keyword_only_count = def.keyword_only_count.min(code.params.len());
        let last_positional = (code.params.len() - code.keyword_only_count).checked_sub(1);
        code.variadic_param = last_positional.filter(|_| def.is_variadic);
        for capture in captures {
            let slot = self.add_local(&capture.name);
            self.builder.cells.extend(capture.is_cell.then_some(slot));
        }
        for name in local_names(def) {
            if self.builder.find_local(name).is_none() {
                self.add_local(name);
            }
        }
        self.make_cells(def);
        self.compile_block(&def.body);
    }

    /// Moves the local variables that nested functions and lambdas share into cells.
    fn make_cells(&mut self, def: &FunctionDef) {
        let own_names = local_names(def);
        let assigned = assigned_names(&def.body);
        for stmt in statements_in_scope(&def.body) {
            let mut shared = lambda_names(expressions(stmt));
            shared.retain(|name| assigned.contains(name));
            if let StmtKind::FunctionDef(nested) = &stmt.kind {
                shared.extend(used_names(&nested.body));
            }
            for name in shared {
                if let Some(slot) = self.builder.find_local(name)
                    && own_names.contains(&name)
                    && !self.builder.cells.contains(&slot)
                {
                    self.builder.make_cell(def.offset, slot);
                }
            }
        }
    }

    fn add_default(&mut self, def: &FunctionDef, default: Option<&Expr>, captures: &[Capture]) {
        let default = match default.map(|default| (default, constant_value(default))) {
            None if self.builder.code.defaults.is_empty() => return,
            None => {
                return self
                    .diagnostics
                    .error(def.offset, msg!("python.default_order"));
            }
            Some((_, Some(constant))) => DefaultValue::Constant(constant),
            Some((default, None)) => {
                let name = default_name(default);
                match captures.iter().position(|capture| capture.name == name) {
                    Some(index) => DefaultValue::Captured(index as u16),
                    None => DefaultValue::Global(self.declare_global(&name)),
                }
            }
        };
        self.builder.code.defaults.push(default);
    }

    /// Emits the top-level code that evaluates the defaults of `def` that are not constants.
    pub(super) fn compile_defaults(&mut self, def: &FunctionDef) {
        for default in computed_defaults(def) {
            self.compile_expr(default);
            let index = self.declare_global(&default_name(default));
            self.builder
                .emit(default.offset, Instruction::StoreGlobal(index));
        }
    }
}

/// Returns the default values that are evaluated when the definition is executed.
fn computed_defaults(def: &FunctionDef) -> impl Iterator<Item = &Expr> {
    default_values(&def.params).filter(|default| constant_value(default).is_none())
}

/// Returns the name of the hidden variable that holds a default value.
fn default_name(default: &Expr) -> String {
    format!("<default at {}>", default.offset.0)
}

/// A variable of an enclosing function that a closure uses, or one of its default values.
struct Capture {
    name: String,
    is_cell: bool,
}

#[derive(Clone, Copy)]
enum Declaration {
    Global,
    Nonlocal,
}

/// Returns the names in the function body's `global` or `nonlocal` statements.
fn declared_names(body: &[Stmt], declaration: Declaration) -> Vec<&str> {
    let names =
        statements_in_scope(body)
            .into_iter()
            .filter_map(|stmt| match (&stmt.kind, declaration) {
                (StmtKind::Global(names), Declaration::Global)
                | (StmtKind::Nonlocal(names), Declaration::Nonlocal) => Some(names),
                _ => None,
            });
    names.flatten().map(String::as_str).collect()
}

/// Returns the parameters and local variables of a function, possibly with repetitions.
fn local_names(def: &FunctionDef) -> Vec<&str> {
    let outer_names = [Declaration::Global, Declaration::Nonlocal]
        .map(|kind| declared_names(&def.body, kind))
        .concat();
    let mut names = assigned_names(&def.body);
    names.retain(|name| !outer_names.contains(name));
    names.extend(def.params.iter().map(|(name, _)| name.as_str()));
    names
}

/// Evaluates a literal, or a tuple of literals.
pub(super) fn constant_value(expr: &Expr) -> Option<Val> {
    match &expr.kind {
        ExprKind::Literal(value) => Some(value.clone()),
        ExprKind::Tuple(items) => items
            .iter()
            .map(constant_value)
            .collect::<Option<_>>()
            .map(Val::Tuple),
        _ => None,
    }
}
