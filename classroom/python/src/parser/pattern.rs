//! Parses `match` into an assignment and an `if`. Only patterns that compare with constants are
//! supported.

use quorate_core::msg;

use super::Parser;
use crate::ast::{CompareOp, CompileResult, Expr, ExprKind, Stmt, StmtKind};
use crate::lexer::Token;
use crate::value::Val;

/// The hidden variable that holds the subject. Nested statements can share it, because no pattern is
/// tried after a case has been entered.
const SUBJECT: &str = "<subject>";

impl Parser<'_> {
    pub(super) fn parse_match(&mut self, statements: &mut Vec<Stmt>) -> CompileResult<()> {
        let offset = self.offset();
        self.advance();
        let target = Expr::identifier(offset, SUBJECT);
        let kind = StmtKind::Assign(vec![target], self.parse_expr_list()?);
        statements.push(Stmt { offset, kind });
        self.expect_punct(":")?;
        for token in [Token::Newline, Token::Indent] {
            if *self.peek() != token {
                return self.expected_error("case");
            }
            self.advance();
        }
        let mut cases = Vec::new();
        while !matches!(self.peek(), Token::Dedent | Token::Eof) {
            self.expect_keyword("case")?;
            cases.push((self.parse_case_condition()?, self.parse_block()?));
        }
        self.advance();
        let kind = StmtKind::If(cases, Vec::new());
        statements.push(Stmt { offset, kind });
        Ok(())
    }

    /// Parses `a | b if guard`.
    fn parse_case_condition(&mut self) -> CompileResult<Expr> {
        let offset = self.offset();
        let start = self.next;
        let mut alternatives = vec![self.parse_pattern()?];
        while self.eat_punct("|") {
            alternatives.push(self.parse_pattern()?);
        }
        let is_compound = self.at_punct(",") || self.at_keyword("as");
        if is_compound || alternatives.iter().any(Option::is_none) {
            self.diagnostics.unsupported(offset, msg!("python.pattern"));
            self.next = start;
            self.skip_pattern();
        }
        let kind = ExprKind::Or(alternatives.into_iter().flatten().collect());
        let mut conditions = vec![Expr { offset, kind }];
        if self.eat_keyword("if") {
            conditions.push(self.parse_expr()?);
        }
        let kind = ExprKind::And(conditions);
        Ok(Expr { offset, kind })
    }

    /// Advances to the guard or the colon that ends a pattern.
    fn skip_pattern(&mut self) {
        let mut depth = 0;
        loop {
            match self.peek() {
                Token::Punct("(" | "[" | "{") => depth += 1,
                Token::Punct(")" | "]" | "}") => depth -= 1,
                Token::Newline | Token::Eof => return,
                _ if depth == 0 && (self.at_punct(":") || self.at_keyword("if")) => return,
                _ => {}
            }
            self.advance();
        }
    }

    /// Parses a literal, a dotted name or `_`, and returns the test for it. Returns `None` for any
    /// other pattern, of which it may have consumed a part.
    fn parse_pattern(&mut self) -> CompileResult<Option<Expr>> {
        let offset = self.offset();
        let starts_compound = ["(", "[", "{", "*"]
            .iter()
            .any(|punct| self.at_punct(punct));
        if starts_compound || self.peek_second() == &Token::Punct("(") {
            return Ok(None);
        }
        // The lowest precedence is that of `|`.
        let pattern = self.parse_binary(1)?;
        let comparison = match &pattern.kind {
            ExprKind::Identifier(name) if name == "_" => {
                return Ok(Some(Expr::literal(offset, Val::Bool(true))));
            }
            ExprKind::Literal(Val::None | Val::Bool(_)) => CompareOp::Is,
            ExprKind::Literal(_) | ExprKind::Negate(_) | ExprKind::Attribute(..) => {
                CompareOp::Equal
            }
            _ => return Ok(None),
        };
        let subject = Box::new(Expr::identifier(offset, SUBJECT));
        let kind = ExprKind::Compare(subject, vec![(comparison, pattern)]);
        Ok(Some(Expr { offset, kind }))
    }
}
