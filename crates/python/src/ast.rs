//! What a program says, as a tree.
//!
//! Chains such as `a + b + c` and `if … elif …` are lists here and no deep trees: everything that walks a
//! tree does so by recursion, and the stack of a page is small.

use quorate_core::localized::Say;

use crate::value::Val;

/// A word of the program, by number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Name(pub u16);

/// Where something is said: a byte of the program's text.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct At(pub u32);

/// Why a text is no program, and where.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Wrong {
    pub at: At,
    pub why: Say,
}

pub type Read<T> = Result<T, Wrong>;

pub fn wrong<T>(at: At, why: Say) -> Read<T> {
    Err(Wrong { at, why })
}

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
    /// A number, a text, `None`, `True` or `False`.
    Value(Val),
    /// The parts of an f-text, each with its format.
    Format(Vec<(Expr, String)>),
    Name(String),
    List(Vec<Expr>),
    Tuple(Vec<Expr>),
    Set(Vec<Expr>),
    Dict(Vec<(Expr, Expr)>),
    Not(Box<Expr>),
    Negative(Box<Expr>),
    /// `a + b - c`, from left to right.
    Calculate(Box<Expr>, Vec<(At, Operator, Expr)>),
    /// `a < b <= c`.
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
    /// From, to and step.
    Slice(Box<Expr>, [Option<Box<Expr>>; 3]),
    Call(Box<Call>),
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
    /// In the brackets of a call: `any(… for …)`.
    Generator,
}

#[derive(Clone, Debug)]
pub struct Comprehension {
    pub into: Collect,
    pub item: Expr,
    /// What belongs to the item, if it is the key of a dict.
    pub value: Option<Expr>,
    pub clauses: Vec<Clause>,
}

/// `for target in from if …`.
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
    /// Each condition with its block, and what happens else.
    If(Vec<(Expr, Vec<Stmt>)>, Vec<Stmt>),
    /// What comes after `else` is done when the condition no longer holds, and not after a `break`.
    While(Expr, Vec<Stmt>, Vec<Stmt>),
    For(Box<For>),
    Return(Option<Expr>),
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
    /// What comes then, unless a `break` ended it.
    pub otherwise: Vec<Stmt>,
}

#[derive(Clone, Debug)]
pub struct Def {
    pub name: String,
    pub at: At,
    /// Each with its usual value.
    pub takes: Vec<(String, Option<Expr>)>,
    pub body: Vec<Stmt>,
}
