//! Compiles the AST to bytecode. All names are resolved at compile time, so typos are reported
//! before the program runs.

mod builder;
mod call;
mod classes;
mod comprehension;
mod enums;
mod exceptions;
mod expression;
mod functions;
mod imports;
mod inheritance;
mod loops;
pub(crate) mod names;
mod records;
mod statement;
pub(crate) mod suggest;

use quorate_core::msg;

use crate::ast::{
    CompareOp, CompileResult, ExprKind, FunctionDef, ImportedName, SourceOffset, Stmt, StmtKind,
    Symbol, compile_error, unsupported_error,
};
use crate::builtins;
use crate::bytecode::{
    BUILTIN_ATTRIBUTES, ClassIndex, CodeObject, FunctionIndex, GlobalIndex, Program,
};
use crate::class::Record;
use crate::error::ErrorCategory;
use crate::parser::parse;
use crate::value::{Val, str_value};
use builder::{CodeBuilder, CodeKind};
use names::{all_statements, assigned_attributes, assigned_names};

/// The maximum length of a program, in characters.
pub(crate) const MAX_SOURCE_CHARS: usize = 20_000;

/// Compiles source code to a [`Program`], or returns the first error. An unsupported feature takes
/// precedence, since it can cause errors elsewhere: the methods of an unknown library are unknown too.
pub fn compile(source: &str) -> CompileResult<Program> {
    if let Some((offset, _)) = source.char_indices().nth(MAX_SOURCE_CHARS) {
        let max_chars = MAX_SOURCE_CHARS as u32;
        return unsupported_error(
            SourceOffset(offset as u32),
            msg!("python.program_too_long", max = max_chars),
        );
    }
    let mut statements = parse(source)?;
    statements.retain(|stmt| !is_main_guard(stmt));
    let mut compiler = Compiler::default();
    compiler.program.source = source.to_owned();
    compiler.declare_imports(&statements);
    for stmt in &mut statements {
        compiler.lower_record(stmt)?;
    }
    let definitions = compiler.declare(&statements)?;
    let mut errors = Vec::new();
    for (function, definition) in (0..).map(FunctionIndex).zip(&definitions) {
        compiler.current_class = definition.class;
        errors.extend(
            compiler
                .compile_declared_function(definition.def, function)
                .err(),
        );
    }
    compiler.current_class = None;
    errors.extend(compiler.compile_module(&statements).err());
    let errors = errors.into_iter();
    if let Some(error) = errors.min_by_key(|error| error.category != ErrorCategory::Unsupported) {
        return Err(error);
    }
    let mut program = compiler.program;
    program
        .functions
        .iter_mut()
        .for_each(CodeObject::compute_liveness);
    Ok(program)
}

/// Matches `if __name__ == "__main__":`, whose body never runs on a node.
fn is_main_guard(stmt: &Stmt) -> bool {
    let StmtKind::If(branches, else_block) = &stmt.kind else {
        return false;
    };
    let [(condition, _)] = &branches[..] else {
        return false;
    };
    let ExprKind::Compare(left, rest) = &condition.kind else {
        return false;
    };
    let [(CompareOp::Equal, right)] = &rest[..] else {
        return false;
    };
    else_block.is_empty()
        && left.as_identifier() == Some("__name__")
        && functions::constant_value(right) == Some(str_value("__main__"))
}

/// A top-level function or a method.
struct Definition<'a> {
    def: &'a FunctionDef,
    /// The class that it belongs to.
    class: Option<ClassIndex>,
}

#[derive(Default)]
struct Compiler {
    program: Program,
    /// The name and index of each top-level function.
    functions: Vec<(String, FunctionIndex)>,
    imports: Vec<ImportedName>,
    /// A name that is not defined may come from a `from … import *`.
    has_wildcard_import: bool,
    /// The names of all attributes that the program assigns anywhere, and the built-in ones.
    attributes: Vec<String>,
    /// The name of the value parameter of the `write` method. See [`Program::value_position`].
    value_param: String,
    /// The class whose method or body is being compiled.
    current_class: Option<ClassIndex>,
    /// The attributes that the class body being compiled has assigned so far.
    class_body_names: Vec<String>,
    /// The dataclasses and named tuples, and their subclasses, by name.
    records: Vec<(String, Record)>,
    /// The function being compiled.
    builder: CodeBuilder,
}

impl Compiler {
    /// Declares all classes, functions, attributes and globals up front, so that uses may precede
    /// definitions. Returns the functions and methods in the order of their indices.
    fn declare<'a>(&mut self, statements: &'a [Stmt]) -> CompileResult<Vec<Definition<'a>>> {
        self.program.consts.push(Val::None);
        self.program.keywords.push(Vec::new());
        for attribute in BUILTIN_ATTRIBUTES {
            self.intern(attribute);
            self.attributes.push(attribute.to_owned());
        }
        self.attributes.extend(assigned_attributes(statements));
        let node_classes = classes::node_class_names(statements);
        let mut definitions = Vec::new();
        for stmt in statements {
            match &stmt.kind {
                StmtKind::Class(class) => {
                    let is_node_class = node_classes.contains(&class.name.as_str());
                    self.declare_class(stmt.offset, class, is_node_class, &mut definitions)?;
                }
                StmtKind::FunctionDef(def) => {
                    self.declare_function(def)?;
                    definitions.push(Definition { def, class: None });
                }
                _ => {
                    for name in assigned_names(std::slice::from_ref(stmt)) {
                        self.declare_global(name);
                    }
                }
            }
        }
        for stmt in all_statements(statements) {
            if let StmtKind::Global(names) = &stmt.kind {
                for name in names {
                    self.declare_global(name);
                }
            }
        }
        statements
            .iter()
            .try_for_each(|stmt| self.check_not_rebound(stmt))?;
        if self.program.methods.is_empty() {
            return compile_error(SourceOffset(0), msg!("python.no_class"));
        }
        Ok(definitions)
    }

    /// Refuses a function or class whose name is also bound to something else. Its uses are resolved
    /// at compile time, so they cannot depend on which binding came last.
    fn check_not_rebound(&self, stmt: &Stmt) -> CompileResult<()> {
        let (name, has_namesake) = match &stmt.kind {
            StmtKind::FunctionDef(def) => (&*def.name, self.class_index(&def.name).is_some()),
            StmtKind::Class(class) => (&*class.name, self.function_index(&class.name).is_some()),
            _ => return Ok(()),
        };
        if has_namesake || self.global_index(name).is_some() {
            return unsupported_error(stmt.offset, msg!("python.duplicate_name", name = name));
        }
        Ok(())
    }

    fn declare_function(&mut self, def: &FunctionDef) -> CompileResult<()> {
        if let Some(decorator) = def.decorators.first() {
            return self.unsupported_decorator(decorator);
        }
        if self.function_index(&def.name).is_some() {
            return unsupported_error(
                def.offset,
                msg!("python.duplicate_name", name = def.name.as_str()),
            );
        }
        let code = self.add_code(CodeObject::default());
        self.functions.push((def.name.clone(), code));
        Ok(())
    }

    /// Returns the index of a global, adding it if necessary.
    fn declare_global(&mut self, name: &str) -> GlobalIndex {
        self.global_index(name).unwrap_or_else(|| {
            let symbol = self.intern(name);
            self.program.globals.push(symbol);
            GlobalIndex(self.program.globals.len() as u16 - 1)
        })
    }

    /// Adds a local variable in a fresh slot, and returns the slot.
    fn add_local(&mut self, name: &str) -> u16 {
        let symbol = self.intern(name);
        let slot = self.builder.add_slot(Some(symbol));
        self.builder.locals.push((name.to_owned(), slot));
        slot
    }

    fn compile_module(&mut self, statements: &[Stmt]) -> CompileResult<()> {
        self.builder = CodeBuilder::default();
        self.builder.kind = CodeKind::Module;
        for stmt in statements {
            match &stmt.kind {
                StmtKind::FunctionDef(def) => self.compile_defaults(def)?,
                StmtKind::Class(class) => self.compile_class_body(class)?,
                _ => self.compile_stmt(stmt)?,
            }
        }
        if !self.builder.code.ops.is_empty() {
            let name = self.intern("program");
            let code = std::mem::take(&mut self.builder).finish(name, SourceOffset(0));
            self.program.module = Some(self.add_code(code));
        }
        Ok(())
    }

    fn add_code(&mut self, code: CodeObject) -> FunctionIndex {
        self.program.functions.push(code);
        FunctionIndex(self.program.functions.len() as u16 - 1)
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

    fn function_index(&self, name: &str) -> Option<FunctionIndex> {
        let (_, code) = self
            .functions
            .iter()
            .find(|(function, _)| function == name)?;
        Some(*code)
    }

    /// Returns whether `name` is a variable, function or class of the program.
    fn is_variable(&self, name: &str) -> bool {
        self.builder.find_local(name).is_some()
            || self.global_index(name).is_some()
            || self.function_index(name).is_some()
            || self.class_index(name).is_some()
    }

    /// Returns whether `name` is a method of the node class.
    fn is_method(&self, name: &str) -> bool {
        self.program.method_named(name).is_some()
    }

    /// Returns the names of the program's methods and of all built-in methods.
    fn method_names(&self) -> impl Iterator<Item = &str> {
        let user_defined = self.program.classes.iter().flat_map(|class| &class.methods);
        user_defined
            .map(|(name, _)| self.program.resolve(*name))
            .chain(builtins::method_names())
    }
}
