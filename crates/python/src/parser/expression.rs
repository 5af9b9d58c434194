//! Parses expressions, with one function per precedence level from lowest to highest.

use quorate_core::say;

use super::{LINKS_MAX, Parser};
use crate::ast::{Call, Comparison, Expr, ExprKind, Operator, Read, wrong};
use crate::lexer::Token;
use crate::value::Val;

/// The left-associative binary operators, grouped by precedence from lowest to highest.
const OPERATORS: [&[(&str, Operator)]; 5] = [
    &[("|", Operator::Or)],
    &[("^", Operator::Xor)],
    &[("&", Operator::And)],
    &[("+", Operator::Add), ("-", Operator::Subtract)],
    &[
        ("*", Operator::Multiply),
        ("/", Operator::Divide),
        ("//", Operator::DivideWhole),
        ("%", Operator::Remainder),
    ],
];

impl Parser {
    /// Parses an expression or an unparenthesized tuple.
    pub(super) fn expressions(&mut self) -> Read<Expr> {
        let at = self.at();
        let first = self.expression()?;
        if !self.is_sign(",") {
            return Ok(first);
        }
        let mut all = vec![first];
        while self.sign(",") && !self.ends() {
            all.push(self.expression()?);
        }
        let kind = ExprKind::Tuple(all);
        Ok(Expr { at, kind })
    }

    /// Returns whether the next token ends a tuple, which makes the preceding comma a trailing one.
    fn ends(&self) -> bool {
        matches!(
            self.peek(),
            Token::LineEnd | Token::End | Token::Sign("=" | ")" | ":" | "]" | ";")
        )
    }

    pub(super) fn expression(&mut self) -> Read<Expr> {
        self.deeper(|parser| match parser.is_word("lambda") {
            true => parser.lambda(),
            false => parser.choice(),
        })
    }

    fn lambda(&mut self) -> Read<Expr> {
        let at = self.at();
        self.advance();
        let mut takes = Vec::new();
        self.until(":", |parser| {
            takes.push(parser.name()?);
            Ok(())
        })?;
        let kind = ExprKind::Lambda(takes, Box::new(self.expression()?));
        Ok(Expr { at, kind })
    }

    /// Parses `a if condition else b`.
    fn choice(&mut self) -> Read<Expr> {
        let yes = self.or()?;
        if !self.word("if") {
            return Ok(yes);
        }
        let condition = Box::new(self.or()?);
        self.expect_word("else")?;
        let no = Box::new(self.expression()?);
        let at = yes.at;
        let yes = Box::new(yes);
        let kind = ExprKind::If { condition, yes, no };
        Ok(Expr { at, kind })
    }

    pub(super) fn or(&mut self) -> Read<Expr> {
        self.joined("or", Parser::and, ExprKind::Or)
    }

    fn and(&mut self) -> Read<Expr> {
        self.joined("and", Parser::not, ExprKind::And)
    }

    /// Parses operands separated by the keyword `word`. A single operand is returned unwrapped.
    fn joined(
        &mut self,
        word: &str,
        part: fn(&mut Parser) -> Read<Expr>,
        join: fn(Vec<Expr>) -> ExprKind,
    ) -> Read<Expr> {
        let first = part(self)?;
        if !self.is_word(word) {
            return Ok(first);
        }
        let at = first.at;
        let mut parts = vec![first];
        while self.word(word) {
            parts.push(part(self)?);
        }
        let kind = join(parts);
        Ok(Expr { at, kind })
    }

    fn not(&mut self) -> Read<Expr> {
        let at = self.at();
        if !self.word("not") {
            return self.compare();
        }
        let kind = ExprKind::Not(Box::new(self.deeper(Parser::not)?));
        Ok(Expr { at, kind })
    }

    fn compare(&mut self) -> Read<Expr> {
        let first = self.calculate(0)?;
        let mut rest = Vec::new();
        while let Some(comparison) = self.comparison() {
            rest.push((comparison, self.calculate(0)?));
        }
        if rest.is_empty() {
            return Ok(first);
        }
        let at = first.at;
        let kind = ExprKind::Compare(Box::new(first), rest);
        Ok(Expr { at, kind })
    }

    fn comparison(&mut self) -> Option<Comparison> {
        let comparison = match self.peek() {
            Token::Sign("==") => Comparison::Equal,
            Token::Sign("!=") => Comparison::NotEqual,
            Token::Sign("<") => Comparison::Less,
            Token::Sign("<=") => Comparison::LessOrEqual,
            Token::Sign(">") => Comparison::Greater,
            Token::Sign(">=") => Comparison::GreaterOrEqual,
            Token::Word(word) if word == "in" => Comparison::In,
            Token::Word(word) if word == "is" => Comparison::Is,
            Token::Word(word) if word == "not" => match self.peek_second() {
                Token::Word(next) if next == "in" => Comparison::NotIn,
                _ => return None,
            },
            _ => return None,
        };
        self.advance();
        match comparison {
            Comparison::NotIn => self.advance(),
            Comparison::Is if self.word("not") => return Some(Comparison::IsNot),
            _ => {}
        }
        Some(comparison)
    }

    /// Parses the binary operators at index `row` of [`OPERATORS`] and above.
    fn calculate(&mut self, row: usize) -> Read<Expr> {
        let Some(operators) = OPERATORS.get(row) else {
            return self.negative();
        };
        let first = self.calculate(row + 1)?;
        let mut rest = Vec::new();
        loop {
            let at = self.at();
            let known = operators.iter().find(|(sign, _)| self.is_sign(sign));
            let Some((_, operator)) = known else { break };
            self.advance();
            rest.push((at, *operator, self.calculate(row + 1)?));
        }
        if rest.is_empty() {
            return Ok(first);
        }
        let at = first.at;
        let kind = ExprKind::Calculate(Box::new(first), rest);
        Ok(Expr { at, kind })
    }

    fn negative(&mut self) -> Read<Expr> {
        let at = self.at();
        if self.sign("+") {
            return self.deeper(Parser::negative);
        }
        if !self.sign("-") {
            return self.power();
        }
        let of = self.deeper(Parser::negative)?;
        let kind = match of.kind {
            ExprKind::Value(Val::Int(number)) => ExprKind::Value(Val::Int(-number)),
            _ => ExprKind::Negative(Box::new(of)),
        };
        Ok(Expr { at, kind })
    }

    fn power(&mut self) -> Read<Expr> {
        let base = self.with_links()?;
        let at = self.at();
        if !self.sign("**") {
            return Ok(base);
        }
        let power = self.deeper(Parser::negative)?;
        let kind = ExprKind::Calculate(Box::new(base), vec![(at, Operator::Power, power)]);
        Ok(Expr { at, kind })
    }

    /// Parses an atom followed by any number of `.name`, `(…)` and `[…]`.
    pub(super) fn with_links(&mut self) -> Read<Expr> {
        let mut value = self.atom()?;
        loop {
            let mut at = self.at();
            let kind = if self.sign(".") {
                at = self.at();
                ExprKind::Attribute(Box::new(value), self.name()?)
            } else if self.sign("(") {
                at = value.at;
                self.call(value)?
            } else if self.sign("[") {
                self.index(value)?
            } else {
                return Ok(value);
            };
            value = Expr { at, kind };
            self.links += 1;
            if self.links > LINKS_MAX {
                return wrong(at, say!("script.deep"));
            }
        }
    }

    fn call(&mut self, function: Expr) -> Read<ExprKind> {
        let (mut args, mut named) = (Vec::new(), Vec::new());
        self.until(")", |parser| {
            if parser.is_sign("*") || parser.is_sign("**") {
                return wrong(parser.at(), say!("script.no_stars"));
            }
            if parser.peek_second() == &Token::Sign("=") {
                let name = parser.name()?;
                parser.advance();
                named.push((name, parser.expression()?));
            } else {
                args.push(parser.item()?);
            }
            Ok(())
        })?;
        Ok(ExprKind::Call(Box::new(Call {
            function,
            args,
            named,
        })))
    }

    /// Parses `[index]` or `[start:stop:step]`, after the opening bracket.
    fn index(&mut self, of: Expr) -> Read<ExprKind> {
        let at = self.at();
        let mut parts = [None, None, None];
        let mut colons = 0;
        while !self.sign("]") {
            if self.sign(":") {
                colons += 1;
                continue;
            }
            let Some(part) = parts.get_mut(colons).filter(|part| part.is_none()) else {
                return self.missing("]");
            };
            *part = Some(Box::new(self.expressions()?));
        }
        let [first, _, _] = &mut parts;
        match (colons, first.take()) {
            (0, None) => wrong(at, say!("script.empty_index")),
            (0, Some(index)) => Ok(ExprKind::Index(Box::new(of), index)),
            (1 | 2, from) => {
                let [_, to, step] = parts;
                Ok(ExprKind::Slice(Box::new(of), [from, to, step]))
            }
            _ => self.missing("]"),
        }
    }
}
