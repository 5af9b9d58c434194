//! The abstract syntax tree (AST) and compile errors.
//!
//! Chains such as `a + b + c` and `if … elif …` are stored as flat lists, not nested nodes, because
//! the tree is traversed recursively and the WebAssembly stack is small.

use quorate_core::localized::Say;

use crate::value::Val;

/// An interned identifier: an index into the program's symbol table.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Name(pub u16);

/// A byte offset into the source code.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct At(pub u32);

/// An error from the lexer, parser or compiler.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Wrong {
    pub at: At,
    pub why: Say,
}

pub type Read<T> = Result<T, Wrong>;

/// Returns a [`Wrong`] as an `Err`.
pub fn wrong<T>(at: At, why: Say) -> Read<T> {
    Err(Wrong { at, why })
}

/// An arithmetic or bitwise binary operator.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Operator {
    Add,
    Subtract,
    Multiply,
    Divide,
    DivideWhole,
    Remainder,
    Power,
    Or,
    And,
    Xor,
}

impl Operator {
    /// Returns the operator as written in Python.
    pub fn sign(self) -> &'static str {
        match self {
            Operator::Add => "+",
            Operator::Subtract => "-",
            Operator::Multiply => "*",
            Operator::Divide => "/",
            Operator::DivideWhole => "//",
            Operator::Remainder => "%",
            Operator::Power => "**",
            Operator::Or => "|",
            Operator::And => "&",
            Operator::Xor => "^",
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Comparison {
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

#[derive(Clone, Debug)]
pub struct Expr {
    pub at: At,
    pub kind: ExprKind,
}

#[derive(Clone, Debug)]
pub enum ExprKind {
    /// A number, a string, `None`, `True` or `False`.
    Value(Val),
    /// An f-string: its parts, each with a format specifier that may be empty.
    Format(Vec<(Expr, String)>),
    Name(String),
    List(Vec<Expr>),
    Tuple(Vec<Expr>),
    Set(Vec<Expr>),
    Dict(Vec<(Expr, Expr)>),
    Not(Box<Expr>),
    Negative(Box<Expr>),
    /// A left-associative chain such as `a + b - c`.
    Calculate(Box<Expr>, Vec<(At, Operator, Expr)>),
    /// A comparison chain such as `a < b <= c`.
    Compare(Box<Expr>, Vec<(Comparison, Expr)>),
    And(Vec<Expr>),
    Or(Vec<Expr>),
    If {
        condition: Box<Expr>,
        yes: Box<Expr>,
        no: Box<Expr>,
    },
    Attribute(Box<Expr>, String),
    Index(Box<Expr>, Box<Expr>),
    /// The sliced value, and the start, stop and step.
    Slice(Box<Expr>, [Option<Box<Expr>>; 3]),
    /// A function or method call.
    Call(Box<Call>),
    /// The parameters and the body.
    Lambda(Vec<String>, Box<Expr>),
    Comprehension(Box<Comprehension>),
}

#[derive(Clone, Debug)]
pub struct Call {
    pub function: Expr,
    pub args: Vec<Expr>,
    pub named: Vec<(String, Expr)>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Collect {
    List,
    Set,
    Dict,
    /// A generator expression, as in `any(… for …)`.
    Generator,
}

#[derive(Clone, Debug)]
pub struct Comprehension {
    pub into: Collect,
    /// The element expression, or the key in a dict comprehension.
    pub item: Expr,
    /// The value expression of a dict comprehension.
    pub value: Option<Expr>,
    pub clauses: Vec<Clause>,
}

/// One `for … in … if …` clause of a comprehension.
#[derive(Clone, Debug)]
pub struct Clause {
    pub target: Expr,
    pub from: Expr,
    pub conditions: Vec<Expr>,
}

#[derive(Clone, Debug)]
pub struct Stmt {
    pub at: At,
    pub kind: StmtKind,
}

#[derive(Clone, Debug)]
pub enum StmtKind {
    Expr(Expr),
    /// `a = b = value`.
    Assign(Vec<Expr>, Expr),
    /// `a += value`.
    Update(Expr, Operator, Expr),
    /// The `if` and `elif` branches, and the `else` block.
    If(Vec<(Expr, Vec<Stmt>)>, Vec<Stmt>),
    /// The condition, the body and the `else` block, which is skipped by `break`.
    While(Expr, Vec<Stmt>, Vec<Stmt>),
    For(Box<For>),
    Return(Option<Expr>),
    /// The condition and the optional message.
    Assert(Expr, Option<Expr>),
    Delete(Expr),
    Break,
    Continue,
    Pass,
    Def(Def),
    Class(String, Vec<Stmt>),
}

#[derive(Clone, Debug)]
pub struct For {
    pub target: Expr,
    pub from: Expr,
    pub body: Vec<Stmt>,
    /// Runs when the loop ends without `break`.
    pub otherwise: Vec<Stmt>,
}

#[derive(Clone, Debug)]
pub struct Def {
    pub name: String,
    pub at: At,
    /// Parameter names with their default values.
    pub takes: Vec<(String, Option<Expr>)>,
    pub body: Vec<Stmt>,
}
