//! The abstract syntax tree (AST) and compile errors.
//!
//! Chains such as `a + b + c` and `if … elif …` are stored as flat lists, not nested nodes, because
//! the tree is traversed recursively and the WebAssembly stack is small.

use std::fmt;

use quorate_core::i18n::{Lang, render};
use quorate_core::localized::LocalizedMsg;

use crate::error::ErrorCategory;
use crate::value::Val;

/// An interned identifier: an index into the program's symbol table.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Symbol(pub u16);

/// A byte offset into the source code.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct SourceOffset(pub u32);

/// An error from the lexer, parser or compiler.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct CompileError {
    pub offset: SourceOffset,
    pub message: LocalizedMsg,
    pub category: ErrorCategory,
}

impl CompileError {
    /// Creates the error for a program that may be valid Python, but that the interpreter does not run.
    pub(crate) fn unsupported(offset: SourceOffset, message: LocalizedMsg) -> CompileError {
        CompileError {
            offset,
            message,
            category: ErrorCategory::Unsupported,
        }
    }

    pub fn is_unsupported(&self) -> bool {
        self.category == ErrorCategory::Unsupported
    }
}

impl fmt::Display for CompileError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&render(&self.message, Lang::En))
    }
}

impl std::error::Error for CompileError {}

pub type CompileResult<T> = Result<T, CompileError>;

/// Returns a [`CompileError`] as an `Err`.
pub(crate) fn compile_error<T>(offset: SourceOffset, message: LocalizedMsg) -> CompileResult<T> {
    Err(CompileError {
        offset,
        message,
        category: ErrorCategory::Program,
    })
}

/// An arithmetic or bitwise binary operator.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum BinaryOp {
    Add,
    Subtract,
    Multiply,
    Divide,
    FloorDivide,
    Remainder,
    Power,
    BitOr,
    BitAnd,
    BitXor,
    ShiftLeft,
    ShiftRight,
}

impl BinaryOp {
    pub(crate) fn applies_to_sets(self) -> bool {
        matches!(
            self,
            Self::BitAnd | Self::BitOr | Self::BitXor | Self::Subtract
        )
    }

    /// Returns the operator as written in Python.
    pub(crate) fn symbol(self) -> &'static str {
        match self {
            BinaryOp::Add => "+",
            BinaryOp::Subtract => "-",
            BinaryOp::Multiply => "*",
            BinaryOp::Divide => "/",
            BinaryOp::FloorDivide => "//",
            BinaryOp::Remainder => "%",
            BinaryOp::Power => "**",
            BinaryOp::BitOr => "|",
            BinaryOp::BitAnd => "&",
            BinaryOp::BitXor => "^",
            BinaryOp::ShiftLeft => "<<",
            BinaryOp::ShiftRight => ">>",
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CompareOp {
    Equal,
    NotEqual,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
    In,
    NotIn,
    Is,
    IsNot,
}

impl CompareOp {
    /// Returns whether this tests equality or order, as opposed to identity or membership.
    pub(crate) fn compares_contents(self) -> bool {
        !matches!(self, Self::Is | Self::IsNot | Self::In | Self::NotIn)
    }

    /// Returns the comparison that gives the same result if the operands are swapped.
    pub(crate) fn reflected(self) -> CompareOp {
        match self {
            Self::Less => Self::Greater,
            Self::LessOrEqual => Self::GreaterOrEqual,
            Self::Greater => Self::Less,
            Self::GreaterOrEqual => Self::LessOrEqual,
            _ => self,
        }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Expr {
    pub offset: SourceOffset,
    pub kind: ExprKind,
}

impl Expr {
    pub(crate) fn literal(offset: SourceOffset, value: Val) -> Expr {
        Expr {
            offset,
            kind: ExprKind::Literal(value),
        }
    }

    pub(crate) fn identifier(offset: SourceOffset, name: &str) -> Expr {
        Expr {
            offset,
            kind: ExprKind::Identifier(name.to_owned()),
        }
    }

    /// Builds the expression `self(args…)`.
    pub(crate) fn call(self, args: Vec<Expr>) -> Expr {
        let offset = self.offset;
        let call = Call {
            function: self,
            args,
            keyword_args: Vec::new(),
        };
        Expr {
            offset,
            kind: ExprKind::Call(Box::new(call)),
        }
    }

    /// Builds the expression `self.name`.
    pub(crate) fn attribute(self, name: &str) -> Expr {
        Expr {
            offset: self.offset,
            kind: ExprKind::Attribute(Box::new(self), name.to_owned()),
        }
    }

    pub(crate) fn as_identifier(&self) -> Option<&str> {
        match &self.kind {
            ExprKind::Identifier(name) => Some(name),
            _ => None,
        }
    }
}

#[derive(Clone, Debug)]
pub(crate) enum ExprKind {
    /// A number, a string, `None`, `True` or `False`.
    Literal(Val),
    /// An f-string: its parts, each with a format specifier that may be empty.
    FString(Vec<(Expr, String)>),
    Identifier(String),
    List(Vec<Expr>),
    Tuple(Vec<Expr>),
    Set(Vec<Expr>),
    Dict(Vec<(Expr, Expr)>),
    Not(Box<Expr>),
    Negate(Box<Expr>),
    /// A left-associative chain such as `a + b - c`.
    Binary(Box<Expr>, Vec<(SourceOffset, BinaryOp, Expr)>),
    /// A comparison chain such as `a < b <= c`.
    Compare(Box<Expr>, Vec<(CompareOp, Expr)>),
    And(Vec<Expr>),
    Or(Vec<Expr>),
    Conditional {
        condition: Box<Expr>,
        if_true: Box<Expr>,
        if_false: Box<Expr>,
    },
    Attribute(Box<Expr>, String),
    Subscript(Box<Expr>, Box<Expr>),
    /// The sliced value, and the start, stop and step.
    Slice(Box<Expr>, [Option<Box<Expr>>; 3]),
    /// A function or method call.
    Call(Box<Call>),
    /// The parameters and the body.
    Lambda(Vec<Param>, Box<Expr>),
    Comprehension(Box<Comprehension>),
    /// `target := value`.
    Named(Box<Expr>, Box<Expr>),
    /// `*items`, in a collection, an argument list or an assignment target.
    Starred(Box<Expr>),
}

#[derive(Clone, Debug)]
pub(crate) struct Call {
    pub function: Expr,
    pub args: Vec<Expr>,
    pub keyword_args: Vec<(String, Expr)>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum ComprehensionKind {
    List,
    Set,
    Dict,
    /// A generator expression, as in `any(… for …)`.
    Generator,
}

#[derive(Clone, Debug)]
pub(crate) struct Comprehension {
    pub kind: ComprehensionKind,
    /// The element expression, or the key in a dict comprehension.
    pub element: Expr,
    /// The value expression of a dict comprehension.
    pub value: Option<Expr>,
    pub clauses: Vec<ForClause>,
}

/// One `for … in … if …` clause of a comprehension.
#[derive(Clone, Debug)]
pub(crate) struct ForClause {
    pub target: Expr,
    pub iterable: Expr,
    pub conditions: Vec<Expr>,
}

#[derive(Clone, Debug)]
pub(crate) struct Stmt {
    pub offset: SourceOffset,
    pub kind: StmtKind,
}

#[derive(Clone, Debug)]
pub(crate) enum StmtKind {
    Expr(Expr),
    /// `a = b = value`.
    Assign(Vec<Expr>, Expr),
    /// `a: type` or `a: type = value`. The type is never evaluated.
    AnnAssign(Expr, Expr, Option<Expr>),
    /// `a += value`.
    AugAssign(Expr, BinaryOp, Expr),
    /// The `if` and `elif` branches, and the `else` block.
    If(Vec<(Expr, Vec<Stmt>)>, Vec<Stmt>),
    /// The condition, the body and the `else` block, which is skipped by `break`.
    While(Expr, Vec<Stmt>, Vec<Stmt>),
    For(Box<ForLoop>),
    Return(Option<Expr>),
    /// The condition and the optional message.
    Assert(Expr, Option<Expr>),
    Delete(Expr),
    Break,
    Continue,
    Pass,
    FunctionDef(FunctionDef),
    Class(ClassDef),
    Try(Box<Try>),
    /// Raises an exception, or re-raises the one being handled.
    Raise(Option<Expr>),
    Import(Vec<ImportedName>),
    Global(Vec<String>),
    Nonlocal(Vec<String>),
}

#[derive(Clone, Debug)]
pub(crate) struct ClassDef {
    pub name: String,
    pub bases: Vec<Expr>,
    pub decorators: Vec<Expr>,
    pub body: Vec<Stmt>,
}

#[derive(Clone, Debug)]
pub(crate) struct Try {
    pub body: Vec<Stmt>,
    pub handlers: Vec<ExceptClause>,
    pub else_block: Vec<Stmt>,
    pub finally_block: Vec<Stmt>,
}

/// `except class as target:`, where both parts are optional.
#[derive(Clone, Debug)]
pub(crate) struct ExceptClause {
    pub class: Option<Expr>,
    pub target: Option<Expr>,
    pub body: Vec<Stmt>,
}

/// A name bound by `import`. For `from math import floor as f`, these are `f` and `math.floor`.
#[derive(Clone, Debug)]
pub(crate) struct ImportedName {
    pub local: String,
    pub qualified: String,
}

#[derive(Clone, Debug)]
pub(crate) struct ForLoop {
    pub target: Expr,
    pub iterable: Expr,
    pub body: Vec<Stmt>,
    /// Runs when the loop ends without `break`.
    pub else_block: Vec<Stmt>,
}

#[derive(Clone, Debug)]
pub(crate) struct FunctionDef {
    pub name: String,
    pub offset: SourceOffset,
    pub params: Vec<Param>,
    /// The number of parameters that follow a `*`.
    pub keyword_only_count: usize,
    /// Whether the parameter before those is `*args`. Its default value is the empty tuple.
    pub is_variadic: bool,
    pub decorators: Vec<Expr>,
    pub body: Vec<Stmt>,
}

/// A parameter's name and default value.
pub(crate) type Param = (String, Option<Expr>);

pub(crate) fn default_values(params: &[Param]) -> impl Iterator<Item = &Expr> {
    params.iter().filter_map(|(_, default)| default.as_ref())
}
