//! Compiles the AST to bytecode. All names are resolved at compile time, so typos are reported
//! before the program runs.

mod builder;
mod call;
mod comprehension;
mod expression;
mod loops;
pub(crate) mod names;
mod statement;
pub(crate) mod suggest;

use quorate_core::msg;

use crate::ast::{
    CompileResult, Expr, ExprKind, FunctionDef, SourceOffset, Stmt, StmtKind, Symbol, compile_error,
};
use crate::builtins;
use crate::bytecode::{BUILTIN_ATTRIBUTES, CodeObject, Program};
use crate::parser::parse;
use crate::value::Val;
use builder::CodeBuilder;
use names::{for_each_leaf, for_each_target};

/// The maximum length of a program, in characters.
pub(crate) const MAX_SOURCE_CHARS: usize = 20_000;

/// Compiles source code to a [`Program`], or returns the first error.
pub fn compile(source: &str) -> CompileResult<Program> {
    if let Some((offset, _)) = source.char_indices().nth(MAX_SOURCE_CHARS) {
        let max_chars = MAX_SOURCE_CHARS as u32;
        return compile_error(
            SourceOffset(offset as u32),
            msg!("python.program_too_long", max = max_chars),
        );
    }
    let top_level = TopLevel::from_ast(parse(source)?)?;
    let mut compiler = Compiler::default();
    compiler.program.source = source.to_owned();
    compiler.declare(&top_level)?;
    for (index, (def, is_method)) in top_level.defs.iter().enumerate() {
        compiler.program.functions[index] = compiler.compile_function(def, *is_method)?;
    }
    if !top_level.statements.is_empty() {
        compiler.compile_module(&top_level.statements)?;
    }
    Ok(compiler.finish())
}

/// The top-level items of a program.
#[derive(Default)]
struct TopLevel {
    /// Function definitions, each with a flag that is true for methods.
    defs: Vec<(FunctionDef, bool)>,
    /// The statements outside functions and the class.
    statements: Vec<Stmt>,
}

impl TopLevel {
    fn from_ast(ast: Vec<Stmt>) -> CompileResult<TopLevel> {
        let mut top_level = TopLevel::default();
        let mut class: Option<String> = None;
        for stmt in ast {
            match stmt.kind {
                StmtKind::FunctionDef(def) => top_level.defs.push((def, false)),
                StmtKind::Class(name, body) => {
                    if let Some(first) = class {
                        return compile_error(stmt.offset, msg!("python.one_class", name = first));
                    }
                    class = Some(name);
                    top_level.add_methods(body)?;
                }
                _ => top_level.statements.push(stmt),
            }
        }
        if !top_level.defs.iter().any(|(_, is_method)| *is_method) {
            return compile_error(SourceOffset(0), msg!("python.no_class"));
        }
        Ok(top_level)
    }

    fn add_methods(&mut self, class: Vec<Stmt>) -> CompileResult<()> {
        for stmt in class {
            match stmt.kind {
                StmtKind::FunctionDef(def) => {
                    if def.params.first().is_none_or(|(name, _)| name != "self") {
                        return compile_error(def.offset, msg!("python.no_self", name = def.name));
                    }
                    self.defs.push((def, true));
                }
                StmtKind::Pass => {}
                StmtKind::Expr(expr) if matches!(expr.kind, ExprKind::Literal(_)) => {}
                _ => return compile_error(stmt.offset, msg!("python.class_body")),
            }
        }
        Ok(())
    }
}

#[derive(Default)]
struct Compiler {
    program: Program,
    functions: Vec<(String, u16)>,
    /// The names of all attributes that the program assigns anywhere, and the built-in ones.
    attributes: Vec<String>,
    /// The name of the value parameter of the `write` method. See [`Program::value_position`].
    value_param: String,
    /// The function being compiled.
    builder: CodeBuilder,
}

impl Compiler {
    /// Declares all functions, attributes and globals up front, so that uses may precede
    /// definitions.
    fn declare(&mut self, top_level: &TopLevel) -> CompileResult<()> {
        self.program.consts.push(Val::None);
        self.program.keywords.push(Vec::new());
        for attribute in BUILTIN_ATTRIBUTES {
            self.intern(attribute);
            self.attributes.push(attribute.to_owned());
        }
        for (index, (def, is_method)) in top_level.defs.iter().enumerate() {
            let code = index as u16;
            let name = self.intern(&def.name);
            if let ("write", [_, _, (value, _), ..]) = (&*def.name, &def.params[..]) {
                self.value_param.clone_from(value);
            }
            let is_duplicate = if *is_method {
                self.program.method(name).is_some()
            } else {
                self.functions
                    .iter()
                    .any(|(existing, _)| *existing == def.name)
            };
            if is_duplicate {
                return compile_error(
                    def.offset,
                    msg!("python.duplicate_name", name = def.name.as_str()),
                );
            }
            if *is_method {
                self.program.methods.push((name, code));
            } else {
                self.functions.push((def.name.clone(), code));
            }
            self.program.functions.push(CodeObject::default());
            for_each_target(&def.body, &mut |target| {
                if let ExprKind::Attribute(_, name) = &target.kind {
                    self.attributes.push(name.clone());
                }
            });
        }
        for_each_target(&top_level.statements, &mut |target| {
            if let ExprKind::Identifier(name) = &target.kind {
                let name = self.intern(name);
                if !self.program.globals.contains(&name) {
                    self.program.globals.push(name);
                }
            }
        });
        Ok(())
    }

    fn compile_function(
        &mut self,
        def: &FunctionDef,
        is_method: bool,
    ) -> CompileResult<CodeObject> {
        self.builder = CodeBuilder::default();
        for (index, (name, default)) in def.params.iter().enumerate() {
            if self.builder.find_local(name).is_some() {
                return compile_error(
                    def.offset,
                    msg!("python.duplicate_name", name = name.as_str()),
                );
            }
            let symbol = self.intern(name);
            self.builder.add_local(name, symbol);
            if !is_method || index > 0 {
                self.builder.code.params.push(symbol);
                self.add_default(def, default.as_ref())?;
            }
        }
        self.add_locals(&def.body);
        self.compile_block(&def.body)?;
        let name = self.intern(&def.name);
        self.builder.code.is_method = is_method;
        Ok(std::mem::take(&mut self.builder).finish(name, def.offset))
    }

    /// Records a parameter's default value. Defaults are shared between calls, so they must be
    /// immutable.
    fn add_default(&mut self, def: &FunctionDef, default: Option<&Expr>) -> CompileResult<()> {
        let defaults = &mut self.builder.code.defaults;
        let Some(default) = default else {
            return if defaults.is_empty() {
                Ok(())
            } else {
                compile_error(def.offset, msg!("python.default_order"))
            };
        };
        match &default.kind {
            ExprKind::Literal(value) => defaults.push(value.clone()),
            ExprKind::Tuple(items) if items.is_empty() => defaults.push(Val::Tuple([].into())),
            _ => return compile_error(default.offset, msg!("python.invalid_default")),
        }
        Ok(())
    }

    /// Declares every name that `block` assigns as a local variable.
    fn add_locals(&mut self, block: &[Stmt]) {
        for_each_target(block, &mut |target| self.add_local(target));
    }

    fn add_local(&mut self, target: &Expr) {
        if let ExprKind::Identifier(name) = &target.kind
            && self.builder.find_local(name).is_none()
        {
            let symbol = self.intern(name);
            self.builder.add_local(name, symbol);
        }
    }

    /// Declares the target of a comprehension in fresh slots, which shadow outer variables until
    /// the comprehension ends.
    fn add_comprehension_locals(&mut self, target: &Expr) {
        for_each_leaf(target, &mut |part| {
            if let ExprKind::Identifier(name) = &part.kind {
                let symbol = self.intern(name);
                self.builder.add_local(name, symbol);
            }
        });
    }

    fn compile_module(&mut self, statements: &[Stmt]) -> CompileResult<()> {
        self.builder = CodeBuilder::default();
        self.builder.is_module = true;
        self.compile_block(statements)?;
        let name = self.intern("program");
        let code = std::mem::take(&mut self.builder).finish(name, SourceOffset(0));
        self.program.module = Some(self.add_code(code));
        Ok(())
    }

    fn finish(mut self) -> Program {
        self.program
            .functions
            .iter_mut()
            .for_each(CodeObject::compute_liveness);
        let entry_points = ["start", "__init__"].map(|name| self.program.method_named(name));
        self.program.start = entry_points.into_iter().flatten().next();
        self.program
    }

    fn add_code(&mut self, code: CodeObject) -> u16 {
        self.program.functions.push(code);
        self.program.functions.len() as u16 - 1
    }

    fn intern(&mut self, identifier: &str) -> Symbol {
        self.program.symbol(identifier).unwrap_or_else(|| {
            self.program.symbols.push(identifier.into());
            Symbol(self.program.symbols.len() as u16 - 1)
        })
    }

    /// Returns the index of `value` in the constant pool, adding it if necessary.
    fn add_constant(&mut self, value: &Val) -> u16 {
        let consts = &mut self.program.consts;
        let existing = consts.iter().position(|constant| constant == value);
        let index = existing.unwrap_or_else(|| {
            consts.push(value.clone());
            consts.len() - 1
        });
        index as u16
    }

    fn is_method(&self, name: &str) -> bool {
        self.program.method_named(name).is_some()
    }

    /// Returns the names of the program's methods and of all built-in methods.
    fn method_names(&self) -> impl Iterator<Item = &str> {
        let user_defined = self.program.methods.iter();
        user_defined
            .map(|(name, _)| self.program.resolve(*name))
            .chain(builtins::method_names())
    }
}
