//! Parses atoms: literals, identifiers, bracketed expressions and comprehensions.

use quorate_core::say;

use super::Parser;
use crate::ast::{Clause, Collect, Comprehension, Expr, ExprKind, Read, wrong};
use crate::lexer::Token;
use crate::value::{Val, text};

impl Parser {
    pub(super) fn atom(&mut self) -> Read<Expr> {
        let at = self.at();
        let kind = match self.peek().clone() {
            Token::Number(number) => {
                self.advance();
                ExprKind::Value(number)
            }
            Token::Text(_) => self.text(),
            Token::Format(raw, began) => {
                self.advance();
                self.format(&raw, began)?
            }
            Token::Word(word) => self.named(&word)?,
            // `...` is a common placeholder for unfinished code. It evaluates to `None`.
            Token::Sign("...") => {
                self.advance();
                ExprKind::Value(Val::None)
            }
            Token::Sign("(") => return self.in_round_brackets(),
            Token::Sign("[") => self.list()?,
            Token::Sign("{") => self.in_braces()?,
            Token::Sign("*" | "**") => return wrong(at, say!("script.no_stars")),
            _ => return wrong(at, say!("script.missing.value", found = self.found())),
        };
        Ok(Expr { at, kind })
    }

    /// Parses a string literal, concatenating adjacent ones.
    fn text(&mut self) -> ExprKind {
        let mut all = String::new();
        while let Token::Text(part) = self.peek() {
            all.push_str(part);
            self.advance();
        }
        ExprKind::Value(text(&all))
    }

    fn named(&mut self, word: &str) -> Read<ExprKind> {
        let value = match word {
            "None" => Val::None,
            "True" => Val::Bool(true),
            "False" => Val::Bool(false),
            _ => return self.name().map(ExprKind::Name),
        };
        self.advance();
        Ok(ExprKind::Value(value))
    }

    /// Parses an expression or a generator expression inside parentheses.
    pub(super) fn item(&mut self) -> Read<Expr> {
        let item = self.expression()?;
        match self.is_word("for") {
            true => self.comprehension(Collect::Generator, item, None),
            false => Ok(item),
        }
    }

    /// Parses a tuple or a parenthesized expression.
    fn in_round_brackets(&mut self) -> Read<Expr> {
        let at = self.at();
        self.advance();
        let mut all = Vec::new();
        let mut is_tuple = true;
        self.until(")", |parser| {
            all.push(parser.item()?);
            is_tuple = parser.is_sign(",");
            Ok(())
        })?;
        match all.pop() {
            Some(only) if all.is_empty() && !is_tuple => Ok(only),
            last => {
                all.extend(last);
                let kind = ExprKind::Tuple(all);
                Ok(Expr { at, kind })
            }
        }
    }

    fn list(&mut self) -> Read<ExprKind> {
        self.advance();
        let mut all = Vec::new();
        while !self.is_sign("]") {
            let item = self.expression()?;
            if all.is_empty() && self.is_word("for") {
                let made = self.comprehension(Collect::List, item, None)?;
                self.expect_sign("]")?;
                return Ok(made.kind);
            }
            all.push(item);
            if !self.sign(",") {
                break;
            }
        }
        self.expect_sign("]")?;
        Ok(ExprKind::List(all))
    }

    /// Parses a dict or a set, either as a literal or as a comprehension.
    fn in_braces(&mut self) -> Read<ExprKind> {
        let at = self.at();
        self.advance();
        let (mut pairs, mut items) = (Vec::new(), Vec::new());
        while !self.is_sign("}") {
            let item = self.expression()?;
            let value = match self.sign(":") {
                true => Some(self.expression()?),
                false => None,
            };
            if pairs.is_empty() && items.is_empty() && self.is_word("for") {
                let into = value.as_ref().map_or(Collect::Set, |_| Collect::Dict);
                let made = self.comprehension(into, item, value)?;
                self.expect_sign("}")?;
                return Ok(made.kind);
            }
            match value {
                Some(value) => pairs.push((item, value)),
                None => items.push(item),
            }
            if !self.sign(",") {
                break;
            }
        }
        self.expect_sign("}")?;
        match (pairs.is_empty(), items.is_empty()) {
            (_, true) => Ok(ExprKind::Dict(pairs)),
            (true, false) => Ok(ExprKind::Set(items)),
            (false, false) => wrong(at, say!("script.half_a_dict")),
        }
    }

    fn comprehension(&mut self, into: Collect, item: Expr, value: Option<Expr>) -> Read<Expr> {
        let at = item.at;
        let mut clauses = Vec::new();
        while self.word("for") {
            let target = self.targets()?;
            self.expect_word("in")?;
            let from = self.or()?;
            let mut conditions = Vec::new();
            while self.word("if") {
                conditions.push(self.or()?);
            }
            clauses.push(Clause {
                target,
                from,
                conditions,
            });
        }
        let kind = ExprKind::Comprehension(Box::new(Comprehension {
            into,
            item,
            value,
            clauses,
        }));
        Ok(Expr { at, kind })
    }

    /// Parses the comma-separated targets of a `for`.
    pub(super) fn targets(&mut self) -> Read<Expr> {
        let at = self.at();
        let first = self.with_links()?;
        if !self.is_sign(",") {
            return Ok(first);
        }
        let mut all = vec![first];
        while self.sign(",") && !self.is_word("in") {
            all.push(self.with_links()?);
        }
        let kind = ExprKind::Tuple(all);
        Ok(Expr { at, kind })
    }
}
