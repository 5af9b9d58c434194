//! Parses atoms: literals, identifiers, bracketed expressions and comprehensions.

use quorate_core::msg;

use super::Parser;
use super::format::literal_part;
use crate::ast::{
    BinaryOp, CompileResult, Comprehension, ComprehensionKind, Expr, ExprKind, ForClause,
    compile_error,
};
use crate::builtins::builtin_value;
use crate::lexer::Token;
use crate::value::{Val, str_value};

impl Parser<'_> {
    pub(super) fn parse_atom(&mut self) -> CompileResult<Expr> {
        let offset = self.offset();
        let kind = match self.peek().clone() {
            Token::Number(number) => {
                self.advance();
                ExprKind::Literal(number)
            }
            Token::Str(_) | Token::FString(..) => self.parse_strings()?,
            Token::Identifier(word) if word == "await" || word == "yield" => {
                self.parse_unsupported_operator(&word)?
            }
            Token::Identifier(word) => self.parse_name_or_constant(&word)?,
            // It is valid in an annotation, and an unsupported built-in anywhere else.
            Token::Punct("...") => {
                self.advance();
                ExprKind::Identifier("...".to_owned())
            }
            Token::Punct("(") => return self.parse_parenthesized(),
            Token::Punct("[") => self.parse_list()?,
            Token::Punct("{") => self.parse_dict_or_set()?,
            Token::Punct("*") => {
                self.advance();
                ExprKind::Starred(Box::new(self.nested(|parser| parser.parse_binary(0))?))
            }
            Token::Punct("~") => self.parse_unsupported_operator("~")?,
            _ => {
                return compile_error(
                    offset,
                    msg!("python.missing.value", found = self.describe_next()),
                );
            }
        };
        Ok(Expr { offset, kind })
    }

    /// Reports a prefix operator. A tuple with its operand, which `yield` may lack, stands in for it.
    fn parse_unsupported_operator(&mut self, operator: &str) -> CompileResult<ExprKind> {
        self.diagnostics
            .unsupported_feature(self.offset(), operator);
        self.advance();
        self.eat_keyword("from");
        let operand = (!self.at_tuple_end()).then(|| self.parse_expr());
        Ok(ExprKind::Tuple(Vec::from_iter(operand.transpose()?)))
    }

    /// Parses and concatenates adjacent string literals and f-strings.
    fn parse_strings(&mut self) -> CompileResult<ExprKind> {
        let offset = self.offset();
        let mut literal = String::new();
        let mut parts = Vec::new();
        loop {
            match self.peek().clone() {
                Token::Str(part) => literal.push_str(&part),
                Token::FString(raw, start) => {
                    if !literal.is_empty() {
                        parts.push(literal_part(offset, &std::mem::take(&mut literal)));
                    }
                    parts.extend(self.parse_f_string(&raw, start)?);
                }
                _ => break,
            }
            self.advance();
        }
        if parts.is_empty() {
            return Ok(ExprKind::Literal(str_value(&literal)));
        }
        parts.extend((!literal.is_empty()).then(|| literal_part(offset, &literal)));
        Ok(ExprKind::FString(parts))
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
        let mut pairs = Vec::new();
        let mut items = Vec::new();
        // `{a: b, **c}` is parsed as `dict({} | {a: b} | c)`.
        let mut merged = Vec::new();
        let dict = |pairs| Expr {
            offset,
            kind: ExprKind::Dict(pairs),
        };
        while !self.at_punct("}") {
            if self.eat_punct("**") {
                merged.extend([
                    dict(std::mem::take(&mut pairs)),
                    self.nested(Parser::parse_or)?,
                ]);
                if !self.eat_punct(",") {
                    break;
                }
                continue;
            }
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
        if !merged.is_empty() && items.is_empty() {
            merged.push(dict(pairs));
            let operands = merged
                .into_iter()
                .map(|operand| (offset, BinaryOp::BitOr, operand));
            let kind = ExprKind::Binary(Box::new(dict(Vec::new())), operands.collect());
            let constructor = Expr::literal(offset, builtin_value("dict"));
            return Ok(constructor.call(vec![Expr { offset, kind }]).kind);
        }
        match (pairs.is_empty() && merged.is_empty(), items.is_empty()) {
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
            self.count_link(offset)?;
            let target = self.nested(Parser::parse_targets)?;
            self.expect_keyword("in")?;
            let iterable = self.nested(Parser::parse_or)?;
            let mut conditions = Vec::new();
            while self.eat_keyword("if") {
                conditions.push(self.nested(Parser::parse_or)?);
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
