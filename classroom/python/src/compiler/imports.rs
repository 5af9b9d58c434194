//! Resolves imported names at compile time.
//!
//! An `import` never fails, because programs often import modules that they do not use. Using a
//! name that [`library`] lacks is reported as unsupported.

use quorate_core::msg;

use super::Compiler;
use super::names::{all_statements, statements_in_scope};
use crate::ast::{Expr, ExprKind, ImportedName, SourceOffset, Stmt, StmtKind};
use crate::builtins::{function_names, library};

/// Returns the names that `statements` import, except by a wildcard.
fn imports_in<'a>(
    statements: &[&'a Stmt],
) -> impl Iterator<Item = (SourceOffset, &'a ImportedName)> {
    statements.iter().flat_map(|stmt| {
        let imports = match &stmt.kind {
            StmtKind::Import(imports) => imports.as_slice(),
            _ => &[],
        };
        let named = imports.iter().filter(|it| !it.qualified.ends_with('*'));
        named.map(|import| (stmt.offset, import))
    })
}

impl Compiler {
    /// Records the program's imports, which apply everywhere regardless of their position.
    pub(super) fn declare_imports(&mut self, program: &[Stmt]) {
        for stmt in all_statements(program) {
            let StmtKind::Import(imports) = &stmt.kind else {
                continue;
            };
            for import in imports {
                let Some(prefix) = import.qualified.strip_suffix('*') else {
                    self.imports.push(import.clone());
                    continue;
                };
                self.has_wildcard_import |= prefix != "typing.";
                self.imports
                    .extend(library::qualified_names().filter_map(|qualified| {
                        Some(ImportedName {
                            local: qualified.strip_prefix(prefix)?.to_owned(),
                            qualified,
                        })
                    }));
            }
        }
        self.check_local_imports(program);
    }

    /// Reports the imports in functions and classes that would change the meaning of a name outside them.
    fn check_local_imports(&mut self, program: &[Stmt]) {
        let global = statements_in_scope(program);
        let global: Vec<_> = imports_in(&global).collect();
        for (offset, import) in imports_in(&all_statements(program)) {
            let ImportedName { local, qualified } = import;
            if global
                .iter()
                .any(|(_, it)| it.local == *local && it.qualified == *qualified)
            {
                continue;
            }
            let hides_builtin = local != qualified && function_names().any(|name| name == local);
            let mut others = self.imports.iter();
            if hides_builtin || others.any(|it| it.local == *local && it.qualified != *qualified) {
                let message = msg!("python.local_import", name = local.as_str());
                self.diagnostics.unsupported(offset, message);
            }
        }
    }

    /// Returns the full name of an imported module or member, such as `math.floor`, if `expr`
    /// refers to one.
    pub(super) fn qualified_name(&self, expr: &Expr) -> Option<String> {
        let imported = |name: &str| {
            let import = self.imports.iter().rfind(|import| import.local == name);
            // The built-in `random` function doubles as the module, so it needs no import.
            let qualified = import
                .map(|import| import.qualified.as_str())
                .or((name == "random").then_some("random"))?;
            (!self.is_variable(name)).then(|| qualified.to_owned())
        };
        match &expr.kind {
            ExprKind::Identifier(name) => imported(name),
            ExprKind::Attribute(module, member) => {
                Some(format!("{}.{member}", imported(module.as_identifier()?)?))
            }
            _ => None,
        }
    }

    /// Returns the name by which a decorator or base class is known: its qualified name if it is
    /// imported, and otherwise its identifier. Arguments and subscripts are ignored.
    pub(super) fn referenced_name(&self, expr: &Expr) -> Option<String> {
        let head = match &expr.kind {
            ExprKind::Call(call) => &call.function,
            ExprKind::Subscript(generic, _) => generic,
            _ => expr,
        };
        self.qualified_name(head)
            .or_else(|| head.as_identifier().map(str::to_owned))
    }

    pub(super) fn compile_library_name(&mut self, offset: SourceOffset, name: &str) {
        match library::lookup(name) {
            Some(value) => self.emit_constant(offset, &value),
            None => self.diagnostics.unsupported_feature(offset, name),
        }
    }

    /// Matches a name that is subscripted only to form a type, such as `Optional` or `dict`.
    pub(super) fn is_generic_type(&self, expr: &Expr) -> bool {
        match (self.qualified_name(expr), expr.as_identifier()) {
            (Some(name), _) => name.starts_with("typing."),
            (None, Some(name @ ("list" | "tuple" | "dict" | "set"))) => !self.is_variable(name),
            _ => false,
        }
    }

    pub(super) fn unsupported_decorator(&mut self, decorator: &Expr) {
        if matches!(&decorator.kind, ExprKind::Attribute(_, name) if name == "setter") {
            return self
                .diagnostics
                .unsupported(decorator.offset, msg!("python.setter"));
        }
        let name = self
            .referenced_name(decorator)
            .unwrap_or_else(|| "…".to_owned());
        self.diagnostics
            .unsupported_feature(decorator.offset, &format!("@{name}"));
    }
}
