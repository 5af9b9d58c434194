//! Parses expressions, with one function per precedence level from lowest to highest.

use quorate_core::msg;

use super::Parser;
use crate::ast::{BinaryOp, Call, CompareOp, CompileResult, Expr, ExprKind, compile_error};
use crate::lexer::Token;
use crate::value::Val;

/// The left-associative binary operators, grouped by precedence from lowest to highest.
const OPERATORS: [&[(&str, BinaryOp)]; 6] = [
    &[("|", BinaryOp::BitOr)],
    &[("^", BinaryOp::BitXor)],
    &[("&", BinaryOp::BitAnd)],
    &[("<<", BinaryOp::ShiftLeft), (">>", BinaryOp::ShiftRight)],
    &[("+", BinaryOp::Add), ("-", BinaryOp::Subtract)],
    &[
        ("*", BinaryOp::Multiply),
        ("/", BinaryOp::Divide),
        ("//", BinaryOp::FloorDivide),
        ("%", BinaryOp::Remainder),
    ],
];

impl Parser<'_> {
    /// Parses an expression or an unparenthesized tuple.
    pub(super) fn parse_expr_list(&mut self) -> CompileResult<Expr> {
        let offset = self.offset();
        let first = self.parse_expr()?;
        if !self.at_punct(",") {
            return Ok(first);
        }
        let mut elements = vec![first];
        while self.eat_punct(",") && !self.at_tuple_end() {
            elements.push(self.parse_expr()?);
        }
        let kind = ExprKind::Tuple(elements);
        Ok(Expr { offset, kind })
    }

    /// Returns whether the next token ends a tuple, which makes the preceding comma a trailing one.
    pub(super) fn at_tuple_end(&self) -> bool {
        matches!(
            self.peek(),
            Token::Newline | Token::Eof | Token::Punct("=" | ")" | ":" | "]" | ";")
        )
    }

    pub(super) fn parse_expr(&mut self) -> CompileResult<Expr> {
        self.nested(|parser| {
            if parser.at_keyword("lambda") {
                parser.parse_lambda()
            } else {
                parser.parse_named()
            }
        })
    }

    /// Parses `name := value`, or an expression of higher precedence.
    fn parse_named(&mut self) -> CompileResult<Expr> {
        if self.peek_second() != &Token::Punct(":=") {
            return self.parse_conditional();
        }
        let offset = self.offset();
        let target = Expr::identifier(offset, &self.parse_identifier()?);
        self.advance();
        let kind = ExprKind::Named(Box::new(target), Box::new(self.parse_expr()?));
        Ok(Expr { offset, kind })
    }

    fn parse_lambda(&mut self) -> CompileResult<Expr> {
        let offset = self.offset();
        self.advance();
        let mut params = Vec::new();
        self.parse_list_until(":", |parser| {
            if let Some(name) = parser.parse_parameter_name()? {
                params.push((name, parser.parse_default()?));
            }
            Ok(())
        })?;
        let kind = ExprKind::Lambda(params, Box::new(self.parse_expr()?));
        Ok(Expr { offset, kind })
    }

    /// Parses `a if condition else b`.
    fn parse_conditional(&mut self) -> CompileResult<Expr> {
        let if_true = self.parse_or()?;
        if !self.eat_keyword("if") {
            return Ok(if_true);
        }
        let condition = Box::new(self.parse_or()?);
        self.expect_keyword("else")?;
        let if_false = Box::new(self.parse_expr()?);
        let offset = if_true.offset;
        let if_true = Box::new(if_true);
        let kind = ExprKind::Conditional {
            condition,
            if_true,
            if_false,
        };
        Ok(Expr { offset, kind })
    }

    pub(super) fn parse_or(&mut self) -> CompileResult<Expr> {
        self.parse_bool_chain("or", Parser::parse_and, ExprKind::Or)
    }

    fn parse_and(&mut self) -> CompileResult<Expr> {
        self.parse_bool_chain("and", Parser::parse_not, ExprKind::And)
    }

    /// Parses operands separated by the keyword `keyword`. A single operand is returned unwrapped.
    fn parse_bool_chain(
        &mut self,
        keyword: &str,
        parse_operand: fn(&mut Self) -> CompileResult<Expr>,
        build: fn(Vec<Expr>) -> ExprKind,
    ) -> CompileResult<Expr> {
        let first = parse_operand(self)?;
        if !self.at_keyword(keyword) {
            return Ok(first);
        }
        let offset = first.offset;
        let mut parts = vec![first];
        while self.eat_keyword(keyword) {
            parts.push(parse_operand(self)?);
        }
        let kind = build(parts);
        Ok(Expr { offset, kind })
    }

    fn parse_not(&mut self) -> CompileResult<Expr> {
        let offset = self.offset();
        if !self.eat_keyword("not") {
            return self.parse_comparison();
        }
        let kind = ExprKind::Not(Box::new(self.nested(Parser::parse_not)?));
        Ok(Expr { offset, kind })
    }

    fn parse_comparison(&mut self) -> CompileResult<Expr> {
        let first = self.parse_binary(0)?;
        let mut rest = Vec::new();
        while let Some(comparison) = self.eat_compare_op() {
            rest.push((comparison, self.parse_binary(0)?));
        }
        if rest.is_empty() {
            return Ok(first);
        }
        let offset = first.offset;
        let kind = ExprKind::Compare(Box::new(first), rest);
        Ok(Expr { offset, kind })
    }

    fn eat_compare_op(&mut self) -> Option<CompareOp> {
        let comparison = match self.peek() {
            Token::Punct("==") => CompareOp::Equal,
            Token::Punct("!=") => CompareOp::NotEqual,
            Token::Punct("<") => CompareOp::Less,
            Token::Punct("<=") => CompareOp::LessOrEqual,
            Token::Punct(">") => CompareOp::Greater,
            Token::Punct(">=") => CompareOp::GreaterOrEqual,
            Token::Identifier(keyword) if keyword == "in" => CompareOp::In,
            Token::Identifier(keyword) if keyword == "is" => CompareOp::Is,
            Token::Identifier(keyword) if keyword == "not" => match self.peek_second() {
                Token::Identifier(next) if next == "in" => CompareOp::NotIn,
                _ => return None,
            },
            _ => return None,
        };
        self.advance();
        match comparison {
            CompareOp::NotIn => self.advance(),
            CompareOp::Is if self.eat_keyword("not") => return Some(CompareOp::IsNot),
            _ => {}
        }
        Some(comparison)
    }

    /// Parses the binary operators at index `precedence` of [`OPERATORS`] and above.
    pub(super) fn parse_binary(&mut self, precedence: usize) -> CompileResult<Expr> {
        let Some(operators) = OPERATORS.get(precedence) else {
            return self.parse_unary();
        };
        let first = self.parse_binary(precedence + 1)?;
        let mut rest = Vec::new();
        loop {
            let offset = self.offset();
            let matched = operators.iter().find(|(punct, _)| self.at_punct(punct));
            let Some((_, operator)) = matched else { break };
            self.advance();
            rest.push((offset, *operator, self.parse_binary(precedence + 1)?));
        }
        if rest.is_empty() {
            return Ok(first);
        }
        let offset = first.offset;
        let kind = ExprKind::Binary(Box::new(first), rest);
        Ok(Expr { offset, kind })
    }

    fn parse_unary(&mut self) -> CompileResult<Expr> {
        let offset = self.offset();
        let is_negative = self.eat_punct("-");
        if !is_negative && !self.eat_punct("+") {
            return self.parse_power();
        }
        let negate = |operand: Expr| {
            let kind = match operand.kind {
                ExprKind::Literal(Val::Int(number)) => ExprKind::Literal(Val::Int(-number)),
                _ => ExprKind::Negate(Box::new(operand)),
            };
            Expr { offset, kind }
        };
        let negated = negate(self.nested(Parser::parse_unary)?);
        // Like `-(-x)`, `+x` requires a number and turns a boolean into an integer.
        Ok(if is_negative {
            negated
        } else {
            negate(negated)
        })
    }

    fn parse_power(&mut self) -> CompileResult<Expr> {
        let base = self.parse_postfix()?;
        let offset = self.offset();
        if !self.eat_punct("**") {
            return Ok(base);
        }
        let exponent = self.nested(Parser::parse_unary)?;
        let kind = ExprKind::Binary(Box::new(base), vec![(offset, BinaryOp::Power, exponent)]);
        Ok(Expr { offset, kind })
    }

    /// Parses an atom followed by any number of `.name`, `(…)` and `[…]`.
    pub(super) fn parse_postfix(&mut self) -> CompileResult<Expr> {
        let mut value = self.parse_atom()?;
        loop {
            let mut offset = self.offset();
            let kind = if self.eat_punct(".") {
                offset = self.offset();
                ExprKind::Attribute(Box::new(value), self.parse_identifier()?)
            } else if self.eat_punct("(") {
                offset = value.offset;
                self.parse_call(value)?
            } else if self.eat_punct("[") {
                self.parse_subscript(value)?
            } else {
                return Ok(value);
            };
            value = Expr { offset, kind };
            self.count_link(offset)?;
        }
    }

    fn parse_call(&mut self, function: Expr) -> CompileResult<ExprKind> {
        let mut args = Vec::new();
        let mut keyword_args = Vec::new();
        self.parse_list_until(")", |parser| {
            let offset = parser.offset();
            if parser.eat_punct("**") {
                parser.diagnostics.unsupported_feature(offset, "**kwargs");
                let kind = ExprKind::Starred(Box::new(parser.parse_expr()?));
                args.push(Expr { offset, kind });
            } else if parser.eat_punct("*") {
                let kind = ExprKind::Starred(Box::new(parser.parse_expr()?));
                args.push(Expr { offset, kind });
            } else if parser.peek_second() == &Token::Punct("=") {
                let name = parser.parse_identifier()?;
                if keyword_args.iter().any(|(other, _)| *other == name) {
                    return compile_error(offset, msg!("python.duplicate_name", name = name));
                }
                parser.advance();
                keyword_args.push((name, parser.parse_expr()?));
            } else if keyword_args.is_empty() {
                args.push(parser.parse_expr_or_generator()?);
            } else {
                return compile_error(offset, msg!("python.argument_order"));
            }
            Ok(())
        })?;
        Ok(ExprKind::Call(Box::new(Call {
            function,
            args,
            keyword_args,
        })))
    }

    /// Parses `[index]` or `[start:stop:step]`, after the opening bracket.
    fn parse_subscript(&mut self, operand: Expr) -> CompileResult<ExprKind> {
        let offset = self.offset();
        let mut parts = [None, None, None];
        let mut colons = 0;
        while !self.eat_punct("]") {
            if self.eat_punct(":") {
                colons += 1;
                continue;
            }
            let Some(part) = parts.get_mut(colons).filter(|part| part.is_none()) else {
                return self.expected_error("]");
            };
            *part = Some(Box::new(self.parse_expr_list()?));
        }
        let [first, _, _] = &mut parts;
        match (colons, first.take()) {
            (0, None) => compile_error(offset, msg!("python.empty_index")),
            (0, Some(index)) => Ok(ExprKind::Subscript(Box::new(operand), index)),
            (1 | 2, start) => {
                let [_, stop, step] = parts;
                Ok(ExprKind::Slice(Box::new(operand), [start, stop, step]))
            }
            _ => self.expected_error("]"),
        }
    }
}
