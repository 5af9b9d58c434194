//! Parses f-strings such as `f"{acks} of {len(nodes)}"`.

use quorate_core::msg;

use super::Parser;
use crate::ast::{CompileResult, Expr, ExprKind, SourceOffset, compile_error};
use crate::builtins::builtin_value;
use crate::lexer::{Token, lex_at, push_escaped};
use crate::value::str_value;

/// A replacement field, `{expression:spec}`.
struct ReplacementField<'a> {
    expression: &'a str,
    spec: &'a str,
    /// The length in bytes, including the braces.
    length: usize,
}

impl Parser<'_> {
    /// Parses the raw contents of an f-string, which start at source offset `start`. Returns each part with its format specifier.
    pub(super) fn parse_f_string(
        &mut self,
        raw: &str,
        start: SourceOffset,
    ) -> CompileResult<Vec<(Expr, String)>> {
        let mut parts = Vec::new();
        let mut literal = String::new();
        let mut position = 0;
        while let Some(ch) = raw[position..].chars().next() {
            let next = raw[position + ch.len_utf8()..].chars().next();
            let offset = SourceOffset(start.0 + position as u32);
            position += ch.len_utf8();
            match (ch, next) {
                ('{', Some('{')) | ('}', Some('}')) => {
                    literal.push(ch);
                    position += 1;
                }
                ('\\', Some(next)) => {
                    push_escaped(&mut literal, next, offset, self.diagnostics);
                    position += next.len_utf8();
                }
                ('{', _) => {
                    let Some(field) = split_field(&raw[position - 1..]) else {
                        return compile_error(offset, msg!("python.bracket.open", open = "{"));
                    };
                    parts.push(literal_part(offset, &std::mem::take(&mut literal)));
                    self.parse_field(&field, offset, &mut parts)?;
                    position += field.length - 1;
                }
                ('}', _) => return compile_error(offset, msg!("python.bracket.none", close = "}")),
                _ => literal.push(ch),
            }
        }
        parts.push(literal_part(start, &literal));
        Ok(parts)
    }

    fn parse_field(
        &mut self,
        field: &ReplacementField<'_>,
        offset: SourceOffset,
        parts: &mut Vec<(Expr, String)>,
    ) -> CompileResult<()> {
        let (mut value, mut conversion) = match field.expression.rsplit_once('!') {
            Some((value, "r")) => (value, Some("repr")),
            Some((value, "s")) => (value, Some("str")),
            Some((value, "a")) => {
                self.diagnostics.unsupported_feature(offset, "!a");
                (value, None)
            }
            _ => (field.expression, None),
        };
        // `{x=}` also prints the expression's text. The `=` must not be part of a comparison
        // operator.
        if let Some(name) = value.trim_end().strip_suffix('=')
            && !name.ends_with(['=', '!', '<', '>'])
        {
            parts.push(literal_part(offset, value));
            value = name;
            conversion = conversion.or(field.spec.is_empty().then_some("repr"));
        }
        let leading_space = value.len() - value.trim_start().len();
        let start = SourceOffset(offset.0 + 1 + leading_space as u32);
        let tokens = lex_at(value.trim_start(), start, self.diagnostics)?;
        let value = self.parse_embedded(tokens)?;
        let value = match conversion {
            Some(function) => Expr::literal(offset, builtin_value(function)).call(vec![value]),
            None => value,
        };
        parts.push((value, field.spec.to_owned()));
        Ok(())
    }

    /// Parses `tokens` as an expression that counts toward the limits of the current statement.
    fn parse_embedded(&mut self, tokens: Vec<(Token, SourceOffset)>) -> CompileResult<Expr> {
        let outer_tokens = std::mem::replace(&mut self.tokens, tokens);
        let outer_next = std::mem::take(&mut self.next);
        let value = self.parse_expr_list()?;
        if self.peek() != &Token::Newline {
            let found = self.describe_next();
            return compile_error(
                self.offset(),
                msg!("python.expected_newline", found = found),
            );
        }
        self.tokens = outer_tokens;
        self.next = outer_next;
        Ok(value)
    }
}

pub(super) fn literal_part(offset: SourceOffset, literal: &str) -> (Expr, String) {
    let kind = ExprKind::Literal(str_value(literal));
    (Expr { offset, kind }, String::new())
}

/// Splits off the replacement field at the start of `raw`. Returns `None` if it is not closed.
fn split_field(raw: &str) -> Option<ReplacementField<'_>> {
    let mut depth = 0;
    let mut colon = None;
    let mut open_quote = None;
    for (offset, ch) in raw.char_indices() {
        match ch {
            _ if open_quote.is_some() => open_quote = open_quote.filter(|quote| *quote != ch),
            '\'' | '"' if colon.is_none() => open_quote = Some(ch),
            '(' | '[' | '{' => depth += 1,
            ')' | ']' | '}' => depth -= 1,
            ':' if depth == 1 => colon = colon.or(Some(offset)),
            _ => {}
        }
        if depth == 0 {
            let end = colon.unwrap_or(offset);
            return Some(ReplacementField {
                expression: &raw[1..end],
                spec: colon.map_or("", |colon| &raw[colon + 1..offset]),
                length: offset + 1,
            });
        }
    }
    None
}
