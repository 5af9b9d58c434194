//! Parses atoms: literals, identifiers, bracketed expressions and comprehensions.

use quorate_core::msg;

use super::Parser;
use crate::ast::{
    CompileResult, Comprehension, ComprehensionKind, Expr, ExprKind, ForClause, compile_error,
};
use crate::lexer::Token;
use crate::value::{Val, str_value};

impl Parser {
    pub(super) fn parse_atom(&mut self) -> CompileResult<Expr> {
        let offset = self.offset();
        let kind = match self.peek().clone() {
            Token::Number(number) => {
                self.advance();
                ExprKind::Literal(number)
            }
            Token::Str(_) => self.parse_string(),
            Token::FString(raw, start) => {
                self.advance();
                self.parse_f_string(&raw, start)?
            }
            Token::Identifier(word) => self.parse_name_or_constant(&word)?,
            // `...` is a common placeholder for unfinished code. It evaluates to `None`.
            Token::Punct("...") => {
                self.advance();
                ExprKind::Literal(Val::None)
            }
            Token::Punct("(") => return self.parse_parenthesized(),
            Token::Punct("[") => self.parse_list()?,
            Token::Punct("{") => self.parse_dict_or_set()?,
            Token::Punct("*" | "**") => return compile_error(offset, msg!("python.no_stars")),
            _ => {
                return compile_error(
                    offset,
                    msg!("python.missing.value", found = self.describe_next()),
                );
            }
        };
        Ok(Expr { offset, kind })
    }

    /// Parses a string literal, concatenating adjacent ones.
    fn parse_string(&mut self) -> ExprKind {
        let mut contents = String::new();
        while let Token::Str(part) = self.peek() {
            contents.push_str(part);
            self.advance();
        }
        ExprKind::Literal(str_value(&contents))
    }

    fn parse_name_or_constant(&mut self, word: &str) -> CompileResult<ExprKind> {
        let value = match word {
            "None" => Val::None,
            "True" => Val::Bool(true),
            "False" => Val::Bool(false),
            _ => return self.parse_identifier().map(ExprKind::Identifier),
        };
        self.advance();
        Ok(ExprKind::Literal(value))
    }

    /// Parses an expression or a generator expression inside parentheses.
    pub(super) fn parse_expr_or_generator(&mut self) -> CompileResult<Expr> {
        let item = self.parse_expr()?;
        if self.at_keyword("for") {
            self.parse_comprehension(ComprehensionKind::Generator, item, None)
        } else {
            Ok(item)
        }
    }

    /// Parses a tuple or a parenthesized expression.
    fn parse_parenthesized(&mut self) -> CompileResult<Expr> {
        let offset = self.offset();
        self.advance();
        let mut elements = Vec::new();
        let mut is_tuple = true;
        self.parse_list_until(")", |parser| {
            elements.push(parser.parse_expr_or_generator()?);
            is_tuple = parser.at_punct(",");
            Ok(())
        })?;
        match elements.pop() {
            Some(only) if elements.is_empty() && !is_tuple => Ok(only),
            last => {
                elements.extend(last);
                let kind = ExprKind::Tuple(elements);
                Ok(Expr { offset, kind })
            }
        }
    }

    fn parse_list(&mut self) -> CompileResult<ExprKind> {
        self.advance();
        let mut elements = Vec::new();
        while !self.at_punct("]") {
            let item = self.parse_expr()?;
            if elements.is_empty() && self.at_keyword("for") {
                let comprehension =
                    self.parse_comprehension(ComprehensionKind::List, item, None)?;
                self.expect_punct("]")?;
                return Ok(comprehension.kind);
            }
            elements.push(item);
            if !self.eat_punct(",") {
                break;
            }
        }
        self.expect_punct("]")?;
        Ok(ExprKind::List(elements))
    }

    /// Parses a dict or a set, either as a literal or as a comprehension.
    fn parse_dict_or_set(&mut self) -> CompileResult<ExprKind> {
        let offset = self.offset();
        self.advance();
        let (mut pairs, mut items) = (Vec::new(), Vec::new());
        while !self.at_punct("}") {
            let item = self.parse_expr()?;
            let value = if self.eat_punct(":") {
                Some(self.parse_expr()?)
            } else {
                None
            };
            if pairs.is_empty() && items.is_empty() && self.at_keyword("for") {
                let collection = value
                    .as_ref()
                    .map_or(ComprehensionKind::Set, |_| ComprehensionKind::Dict);
                let comprehension = self.parse_comprehension(collection, item, value)?;
                self.expect_punct("}")?;
                return Ok(comprehension.kind);
            }
            match value {
                Some(value) => pairs.push((item, value)),
                None => items.push(item),
            }
            if !self.eat_punct(",") {
                break;
            }
        }
        self.expect_punct("}")?;
        match (pairs.is_empty(), items.is_empty()) {
            (_, true) => Ok(ExprKind::Dict(pairs)),
            (true, false) => Ok(ExprKind::Set(items)),
            (false, false) => compile_error(offset, msg!("python.mixed_dict_and_set")),
        }
    }

    fn parse_comprehension(
        &mut self,
        collection: ComprehensionKind,
        element: Expr,
        value: Option<Expr>,
    ) -> CompileResult<Expr> {
        let offset = element.offset;
        let mut clauses = Vec::new();
        while self.eat_keyword("for") {
            let target = self.parse_targets()?;
            self.expect_keyword("in")?;
            let iterable = self.parse_or()?;
            let mut conditions = Vec::new();
            while self.eat_keyword("if") {
                conditions.push(self.parse_or()?);
            }
            clauses.push(ForClause {
                target,
                iterable,
                conditions,
            });
        }
        let kind = ExprKind::Comprehension(Box::new(Comprehension {
            kind: collection,
            element,
            value,
            clauses,
        }));
        Ok(Expr { offset, kind })
    }

    /// Parses the comma-separated targets of a `for`.
    pub(super) fn parse_targets(&mut self) -> CompileResult<Expr> {
        let offset = self.offset();
        let first = self.parse_postfix()?;
        if !self.at_punct(",") {
            return Ok(first);
        }
        let mut elements = vec![first];
        while self.eat_punct(",") && !self.at_keyword("in") {
            elements.push(self.parse_postfix()?);
        }
        let kind = ExprKind::Tuple(elements);
        Ok(Expr { offset, kind })
    }
}
