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
mod library_calls;
mod loops;
pub(crate) mod names;
mod records;
mod statement;
pub(crate) mod suggest;

use quorate_core::msg;

use crate::ast::{
    CompareOp, CompileError, CompileResult, ExprKind, FunctionDef, ImportedName, SourceOffset,
    Stmt, StmtKind, Symbol,
};
use crate::builtins;
use crate::bytecode::{
    BUILTIN_ATTRIBUTES, ClassIndex, CodeObject, FunctionIndex, GlobalIndex, Program,
};
use crate::class::Record;
use crate::diagnostics::Diagnostics;
use crate::parser::parse;
use crate::value::{Val, str_value};
use builder::{CodeBuilder, CodeKind};
use names::{all_statements, assigned_attributes, assigned_names};

/// The maximum length of a program, in characters.
pub(crate) const MAX_SOURCE_CHARS: usize = 20_000;

/// Compiles source code to a [`Program`], or returns one error. An unsupported feature takes
/// precedence over other errors, and [`unsupported_features`] returns them all.
pub fn compile(source: &str) -> CompileResult<Program> {
    let mut compiler = Compiler::default();
    let parsed = compiler.compile_source(source);
    if let Some(error) = compiler.diagnostics.main_error() {
        return Err(error.clone());
    }
    parsed?;
    let mut program = compiler.program;
    program
        .functions
        .iter_mut()
        .for_each(CodeObject::compute_liveness);
    Ok(program)
}

/// Returns the unsupported features that can be found without running a program, in the order of the
/// source and once per line. If a syntax error has ended the search, it is among them.
///
/// A program that compiles can also have some, which stop it only if it reaches them.
pub fn unsupported_features(source: &str) -> Vec<CompileError> {
    let mut compiler = Compiler::default();
    let syntax_error = compiler.compile_source(source).err();
    let mut errors = compiler.diagnostics.into_unsupported();
    errors.extend(syntax_error);
    errors.sort_by_key(|error| error.offset.0);
    let is_same_line = |a: &CompileError, b: &CompileError| {
        !source.as_bytes()[a.offset.0 as usize..b.offset.0 as usize].contains(&b'\n')
    };
    let mut distinct: Vec<CompileError> = Vec::new();
    for line in errors.chunk_by(is_same_line) {
        let start = distinct.len();
        for error in line {
            if distinct[start..]
                .iter()
                .all(|other| other.message != error.message)
            {
                distinct.push(error.clone());
            }
        }
    }
    distinct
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
    diagnostics: Diagnostics,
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
    /// Fills in the program and the diagnostics, unless the source cannot be parsed.
    fn compile_source(&mut self, source: &str) -> CompileResult<()> {
        if let Some((offset, _)) = source.char_indices().nth(MAX_SOURCE_CHARS) {
            let message = msg!("python.program_too_long", max = MAX_SOURCE_CHARS as u32);
            return Err(CompileError::unsupported(
                SourceOffset(offset as u32),
                message,
            ));
        }
        let mut statements = parse(source, &mut self.diagnostics)?;
        statements.retain(|stmt| !is_main_guard(stmt));
        self.program.source = source.to_owned();
        self.declare_imports(&statements);
        for stmt in &mut statements {
            self.lower_record(stmt);
        }
        let definitions = self.declare(&statements);
        for (function, definition) in (0..).map(FunctionIndex).zip(&definitions) {
            self.current_class = definition.class;
            self.compile_declared_function(definition.def, function);
        }
        self.current_class = None;
        self.compile_module(&statements);
        Ok(())
    }

    /// Declares all classes, functions, attributes and globals up front, so that uses may precede
    /// definitions. Returns the functions and methods in the order of their indices.
    fn declare<'a>(&mut self, statements: &'a [Stmt]) -> Vec<Definition<'a>> {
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
                    self.declare_class(stmt.offset, class, is_node_class, &mut definitions);
                }
                StmtKind::FunctionDef(def) => {
                    self.declare_function(def);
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
        for stmt in statements {
            self.check_not_rebound(stmt);
        }
        if self.program.methods.is_empty() {
            self.diagnostics
                .error(SourceOffset(0), msg!("python.no_class"));
        }
        definitions
    }

    /// Refuses a function or class whose name is also bound to something else. Its uses are resolved
    /// at compile time, so they cannot depend on which binding came last.
    fn check_not_rebound(&mut self, stmt: &Stmt) {
        let (name, has_namesake) = match &stmt.kind {
            StmtKind::FunctionDef(def) => (&*def.name, self.class_index(&def.name).is_some()),
            StmtKind::Class(class) => (&*class.name, self.function_index(&class.name).is_some()),
            _ => return,
        };
        if has_namesake || self.global_index(name).is_some() {
            self.diagnostics
                .unsupported(stmt.offset, msg!("python.duplicate_name", name = name));
        }
    }

    fn declare_function(&mut self, def: &FunctionDef) {
        for decorator in &def.decorators {
            self.unsupported_decorator(decorator);
        }
        if self.function_index(&def.name).is_some() {
            self.diagnostics.unsupported(
                def.offset,
                msg!("python.duplicate_name", name = def.name.as_str()),
            );
        }
        let code = self.add_code(CodeObject::default());
        self.functions.push((def.name.clone(), code));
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

    fn compile_module(&mut self, statements: &[Stmt]) {
        self.builder = CodeBuilder::default();
        self.builder.kind = CodeKind::Module;
        for stmt in statements {
            match &stmt.kind {
                StmtKind::FunctionDef(def) => self.compile_defaults(def),
                StmtKind::Class(class) => self.compile_class_body(class),
                _ => self.compile_stmt(stmt),
            }
        }
        if !self.builder.code.ops.is_empty() {
            let name = self.intern("program");
            let code = std::mem::take(&mut self.builder).finish(name, SourceOffset(0));
            self.program.module = Some(self.add_code(code));
        }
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
