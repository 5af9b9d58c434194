//! Parses statements and blocks.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;

use super::{KEYWORDS, Parser};
use crate::ast::{
    BinaryOp, CompileResult, Expr, ExprKind, ForLoop, FunctionDef, SourceOffset, Stmt, StmtKind,
    compile_error,
};
use crate::compiler::suggest::with_suggestion;
use crate::lexer::Token;

/// Adds a keyword suggestion to an error if the statement is a bare name, as happens for `retrun 1`
/// or `fro node in nodes:`.
fn suggest_keyword(stmt: Option<&Stmt>, message: LocalizedMsg) -> LocalizedMsg {
    match stmt.map(|stmt| &stmt.kind) {
        Some(StmtKind::Expr(Expr {
            kind: ExprKind::Identifier(word),
            ..
        })) => with_suggestion(message, word, KEYWORDS.iter().copied()),
        _ => message,
    }
}

const AUG_ASSIGN_OPERATORS: [(&str, BinaryOp); 10] = [
    ("+=", BinaryOp::Add),
    ("-=", BinaryOp::Subtract),
    ("*=", BinaryOp::Multiply),
    ("/=", BinaryOp::Divide),
    ("//=", BinaryOp::FloorDivide),
    ("%=", BinaryOp::Remainder),
    ("**=", BinaryOp::Power),
    ("|=", BinaryOp::BitOr),
    ("&=", BinaryOp::BitAnd),
    ("^=", BinaryOp::BitXor),
];

impl Parser {
    /// Parses one compound statement, or one line of simple statements.
    pub(super) fn parse_stmt(&mut self, statements: &mut Vec<Stmt>) -> CompileResult<()> {
        self.postfix_count = 0;
        let offset = self.offset();
        let Token::Identifier(word) = self.peek().clone() else {
            return self.parse_simple_line(statements);
        };
        let kind = match word.as_str() {
            "if" => self.parse_if()?,
            "while" => {
                self.advance();
                StmtKind::While(self.parse_expr()?, self.parse_block()?, self.parse_else()?)
            }
            "for" => self.parse_for()?,
            "def" => StmtKind::FunctionDef(self.parse_function()?),
            "class" => self.parse_class()?,
            _ => {
                self.reject_unsupported(&word, offset)?;
                return self.parse_simple_line(statements);
            }
        };
        statements.push(Stmt { offset, kind });
        Ok(())
    }

    /// Returns a specific error if `word` is an unsupported or misplaced Python keyword.
    fn reject_unsupported(&self, word: &str, offset: SourceOffset) -> CompileResult<()> {
        let message = match word {
            "try" | "except" | "raise" | "finally" => msg!("python.no_exceptions", word = word),
            "with" | "async" | "await" | "yield" => msg!("python.unsupported", word = word),
            "global" | "nonlocal" => msg!("python.no_global", word = word),
            "import" | "from" => msg!("python.no_import"),
            "elif" | "else" => msg!("python.no_if", word = word),
            _ => return Ok(()),
        };
        compile_error(offset, message)
    }

    fn parse_block(&mut self) -> CompileResult<Vec<Stmt>> {
        self.expect_punct(":")?;
        let mut block = Vec::new();
        if self.peek() != &Token::Newline {
            self.parse_simple_line(&mut block)?;
            return Ok(block);
        }
        self.advance();
        if self.peek() != &Token::Indent {
            return compile_error(self.offset(), msg!("python.indent.missing"));
        }
        self.advance();
        self.nested(|parser| {
            while !matches!(parser.peek(), Token::Dedent | Token::Eof) {
                if parser.peek() == &Token::Indent {
                    return compile_error(parser.offset(), msg!("python.indent.unexpected"));
                }
                parser.parse_stmt(&mut block)?;
            }
            Ok(())
        })?;
        self.advance();
        Ok(block)
    }

    fn parse_if(&mut self) -> CompileResult<StmtKind> {
        self.advance();
        let mut branches = vec![(self.parse_expr()?, self.parse_block()?)];
        while self.eat_keyword("elif") {
            branches.push((self.parse_expr()?, self.parse_block()?));
        }
        Ok(StmtKind::If(branches, self.parse_else()?))
    }

    /// Parses an optional `else` block.
    fn parse_else(&mut self) -> CompileResult<Vec<Stmt>> {
        if !self.eat_keyword("else") {
            return Ok(Vec::new());
        }
        if matches!(self.peek(), Token::Identifier(word) if word == "if") {
            let message = msg!("python.symbol.foreign", symbol = "else if", python = "elif");
            return compile_error(self.offset(), message);
        }
        self.parse_block()
    }

    fn parse_for(&mut self) -> CompileResult<StmtKind> {
        self.advance();
        let target = self.parse_targets()?;
        self.expect_keyword("in")?;
        let iterable = self.parse_expr_list()?;
        let (body, else_block) = (self.parse_block()?, self.parse_else()?);
        Ok(StmtKind::For(Box::new(ForLoop {
            target,
            iterable,
            body,
            else_block,
        })))
    }

    /// Parses a class definition. Base classes are accepted and ignored.
    fn parse_class(&mut self) -> CompileResult<StmtKind> {
        self.advance();
        let name = self.parse_identifier()?;
        if self.eat_punct("(") {
            self.parse_list_until(")", |parser| parser.parse_expr().map(drop))?;
        }
        Ok(StmtKind::Class(name, self.parse_block()?))
    }

    /// Parses a function definition. Type annotations are accepted and ignored.
    fn parse_function(&mut self) -> CompileResult<FunctionDef> {
        self.advance();
        let offset = self.offset();
        let name = self.parse_identifier()?;
        self.expect_punct("(")?;
        let mut params = Vec::new();
        self.parse_list_until(")", |parser| {
            if parser.at_punct("*") || parser.at_punct("**") {
                return compile_error(parser.offset(), msg!("python.no_stars"));
            }
            let name = parser.parse_identifier()?;
            if parser.eat_punct(":") {
                parser.parse_expr()?;
            }
            let default = if parser.eat_punct("=") {
                Some(parser.parse_expr()?)
            } else {
                None
            };
            params.push((name, default));
            Ok(())
        })?;
        if self.eat_punct("->") {
            self.parse_expr()?;
        }
        let body = self.parse_block()?;
        Ok(FunctionDef {
            name,
            offset,
            params,
            body,
        })
    }

    /// Parses a line of simple statements separated by semicolons.
    fn parse_simple_line(&mut self, statements: &mut Vec<Stmt>) -> CompileResult<()> {
        loop {
            let offset = self.offset();
            let kind = self.parse_simple_stmt()?;
            statements.push(Stmt { offset, kind });
            if self.eat_punct(";") && self.peek() != &Token::Newline {
                continue;
            }
            if self.peek() != &Token::Newline {
                let message = msg!("python.expected_newline", found = self.describe_next());
                return compile_error(self.offset(), suggest_keyword(statements.last(), message));
            }
            self.advance();
            return Ok(());
        }
    }

    fn parse_simple_stmt(&mut self) -> CompileResult<StmtKind> {
        let Token::Identifier(word) = self.peek().clone() else {
            return self.parse_assignment();
        };
        let kind = match word.as_str() {
            "pass" => StmtKind::Pass,
            "break" => StmtKind::Break,
            "continue" => StmtKind::Continue,
            "return" => {
                self.advance();
                let is_bare = matches!(self.peek(), Token::Newline | Token::Punct(";"));
                let value = if is_bare {
                    None
                } else {
                    Some(self.parse_expr_list()?)
                };
                return Ok(StmtKind::Return(value));
            }
            "assert" => {
                self.advance();
                let condition = self.parse_expr()?;
                let message = if self.eat_punct(",") {
                    Some(self.parse_expr()?)
                } else {
                    None
                };
                return Ok(StmtKind::Assert(condition, message));
            }
            "del" => {
                self.advance();
                return Ok(StmtKind::Delete(self.parse_expr()?));
            }
            _ => return self.parse_assignment(),
        };
        self.advance();
        Ok(kind)
    }

    /// Parses `a = b`, `a += b`, `a: int = b` or an expression statement.
    fn parse_assignment(&mut self) -> CompileResult<StmtKind> {
        let first = self.parse_expr_list()?;
        if self.eat_punct(":") {
            self.parse_expr()?;
            if !self.at_punct("=") {
                return Ok(StmtKind::Pass);
            }
        }
        for (punct, operator) in AUG_ASSIGN_OPERATORS {
            if self.eat_punct(punct) {
                return Ok(StmtKind::AugAssign(
                    first,
                    operator,
                    self.parse_expr_list()?,
                ));
            }
        }
        let mut targets: Vec<Expr> = Vec::new();
        let mut last = first;
        while self.eat_punct("=") {
            targets.push(last);
            last = self.parse_expr_list()?;
        }
        Ok(if targets.is_empty() {
            StmtKind::Expr(last)
        } else {
            StmtKind::Assign(targets, last)
        })
    }
}
