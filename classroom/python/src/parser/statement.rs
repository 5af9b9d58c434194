//! Parses statements and blocks.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;

use super::{KEYWORDS, Parser};
use crate::ast::{
    BinaryOp, CompileResult, ExceptClause, Expr, ExprKind, ForLoop, Stmt, StmtKind, Try,
    compile_error,
};
use crate::compiler::suggest::with_suggestion;
use crate::lexer::Token;
use crate::value::Val;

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

const AUG_ASSIGN_OPERATORS: [(&str, BinaryOp); 12] = [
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
    ("<<=", BinaryOp::ShiftLeft),
    (">>=", BinaryOp::ShiftRight),
];

impl Parser<'_> {
    /// Parses one compound statement, or one line of simple statements.
    pub(super) fn parse_stmt(&mut self, statements: &mut Vec<Stmt>) -> CompileResult<()> {
        self.link_count = 0;
        self.skip_async();
        let offset = self.offset();
        if self.at_punct("@") || self.at_keyword("def") || self.at_keyword("class") {
            let kind = self.parse_definition()?;
            statements.push(Stmt { offset, kind });
            return Ok(());
        }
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
            "try" => self.parse_try()?,
            "elif" | "else" => return compile_error(offset, msg!("python.no_if", word = word)),
            "match" if self.is_block_header() => return self.parse_match(statements),
            "with" => return self.parse_with(statements),
            _ => return self.parse_simple_line(statements),
        };
        statements.push(Stmt { offset, kind });
        Ok(())
    }

    /// Returns whether the current line ends with a colon.
    fn is_block_header(&self) -> bool {
        let line = self.tokens[self.next..].iter();
        let last = line
            .take_while(|(token, _)| *token != Token::Newline)
            .last();
        matches!(last, Some((Token::Punct(":"), _)))
    }

    pub(super) fn parse_block(&mut self) -> CompileResult<Vec<Stmt>> {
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
        let body = self.parse_block()?;
        let else_block = self.parse_else()?;
        Ok(StmtKind::For(Box::new(ForLoop {
            target,
            iterable,
            body,
            else_block,
        })))
    }

    fn parse_try(&mut self) -> CompileResult<StmtKind> {
        self.advance();
        let body = self.parse_block()?;
        let mut handlers = Vec::new();
        while self.eat_keyword("except") {
            if self.at_punct("*") {
                self.diagnostics
                    .unsupported_feature(self.offset(), "except*");
                self.advance();
            }
            let class = (!self.at_punct(":"))
                .then(|| self.parse_expr())
                .transpose()?;
            let target = if self.eat_keyword("as") {
                Some(Expr::identifier(self.offset(), &self.parse_identifier()?))
            } else {
                None
            };
            let body = self.parse_block()?;
            handlers.push(ExceptClause {
                class,
                target,
                body,
            });
        }
        if handlers.is_empty() && !self.at_keyword("finally") {
            return self.expected_error("except");
        }
        let else_block = self.parse_else()?;
        let finally_block = if self.eat_keyword("finally") {
            self.parse_block()?
        } else {
            Vec::new()
        };
        Ok(StmtKind::Try(Box::new(Try {
            body,
            handlers,
            else_block,
            finally_block,
        })))
    }

    /// Reports a `with` statement. An assignment for each item, followed by the body, stands in for it.
    fn parse_with(&mut self, statements: &mut Vec<Stmt>) -> CompileResult<()> {
        let offset = self.offset();
        self.diagnostics.unsupported_feature(offset, "with");
        self.advance();
        let is_parenthesized = self.eat_punct("(");
        while !self.at_punct(")") {
            let manager = self.parse_expr()?;
            let target = if self.eat_keyword("as") {
                self.parse_postfix()?
            } else {
                Expr::identifier(offset, "_")
            };
            let kind = StmtKind::Assign(vec![target], manager);
            statements.push(Stmt { offset, kind });
            if !self.eat_punct(",") {
                break;
            }
        }
        if is_parenthesized {
            self.expect_punct(")")?;
        }
        statements.extend(self.parse_block()?);
        Ok(())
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
        // `...` is a common placeholder for unfinished code.
        if self.eat_punct("...") {
            return Ok(StmtKind::Pass);
        }
        let Token::Identifier(word) = self.peek().clone() else {
            return self.parse_assignment();
        };
        let kind = match word.as_str() {
            "pass" => StmtKind::Pass,
            "break" => StmtKind::Break,
            "continue" => StmtKind::Continue,
            "return" => {
                self.advance();
                return Ok(StmtKind::Return(self.parse_optional_value()?));
            }
            "raise" => {
                self.advance();
                let exception = self.parse_optional_value()?;
                // Exception chaining only affects tracebacks, which are not shown.
                if self.eat_keyword("from") {
                    let cause = self.parse_expr()?;
                    if !matches!(
                        cause.kind,
                        ExprKind::Identifier(_) | ExprKind::Literal(Val::None)
                    ) {
                        self.diagnostics
                            .unsupported_feature(cause.offset, "raise … from …(…)");
                    }
                }
                return Ok(StmtKind::Raise(exception));
            }
            "import" | "from" => return self.parse_import(),
            "type" if matches!(self.peek_second(), Token::Identifier(name) if !KEYWORDS.contains(&name.as_str())) =>
            {
                return self.parse_type_alias();
            }
            "global" => return self.parse_declared_names().map(StmtKind::Global),
            "nonlocal" => return self.parse_declared_names().map(StmtKind::Nonlocal),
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
                return Ok(StmtKind::Delete(self.parse_expr_list()?));
            }
            _ => return self.parse_assignment(),
        };
        self.advance();
        Ok(kind)
    }

    /// Parses the operand of `return` or `raise`, if there is one.
    fn parse_optional_value(&mut self) -> CompileResult<Option<Expr>> {
        let is_bare = matches!(self.peek(), Token::Newline | Token::Punct(";"));
        (!is_bare).then(|| self.parse_expr_list()).transpose()
    }

    /// Parses `a = b`, `a += b`, `a: int = b` or an expression statement.
    fn parse_assignment(&mut self) -> CompileResult<StmtKind> {
        let first = self.parse_expr_list()?;
        if self.eat_punct(":") {
            let annotation = self.parse_expr()?;
            let value = self
                .eat_punct("=")
                .then(|| self.parse_expr_list())
                .transpose()?;
            return Ok(StmtKind::AnnAssign(first, annotation, value));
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
