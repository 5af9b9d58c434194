//! Parses f-strings such as `f"{acks} of {len(nodes)}"`.

use quorate_core::say;

use super::Parser;
use crate::ast::{At, Expr, ExprKind, Read, Wrong, wrong};
use crate::lexer::{Token, lex, push_escaped};
use crate::value::text;

/// A replacement field, `{expression:spec}`.
struct Gap<'a> {
    value: &'a str,
    format: &'a str,
    /// The length in bytes, including the braces.
    length: usize,
}

impl Parser {
    /// Parses the raw contents of an f-string, which start at source offset `began`.
    pub(super) fn format(&mut self, raw: &str, began: At) -> Read<ExprKind> {
        let mut parts = Vec::new();
        let mut plain = String::new();
        let mut at = 0;
        while let Some(letter) = raw[at..].chars().next() {
            let next = raw[at + letter.len_utf8()..].chars().next();
            let here = At(began.0 + at as u32);
            at += letter.len_utf8();
            match (letter, next) {
                ('{', Some('{')) | ('}', Some('}')) => {
                    plain.push(letter);
                    at += 1;
                }
                ('\\', Some(next)) => {
                    push_escaped(&mut plain, next, true);
                    at += next.len_utf8();
                }
                ('{', _) => {
                    let Some(gap) = gap(&raw[at - 1..]) else {
                        return wrong(here, say!("script.bracket.open", open = "{"));
                    };
                    parts.push(part(here, &std::mem::take(&mut plain)));
                    self.gap(&gap, here, &mut parts)?;
                    at += gap.length - 1;
                }
                _ => plain.push(letter),
            }
        }
        parts.push(part(began, &plain));
        Ok(ExprKind::Format(parts))
    }

    fn gap(&self, gap: &Gap<'_>, at: At, parts: &mut Vec<(Expr, String)>) -> Read<()> {
        let mut value = gap.value;
        let mut format = gap.format;
        // `{x=}` also prints the expression's text. The `=` must not be part of a comparison
        // operator.
        if let Some(name) = value.trim_end().strip_suffix('=')
            && !name.ends_with(['=', '!', '<', '>'])
        {
            parts.push(part(at, value));
            value = name;
            format = if format.is_empty() { "r" } else { format };
        }
        if let Some(quoted) = value.strip_suffix("!r") {
            value = quoted;
            format = "r";
        }
        let blanks = value.len() - value.trim_start().len();
        let began = at.0 + 1 + blanks as u32;
        let in_program = |at: At| At(began + at.0);
        let mut tokens = lex(value.trim_start()).map_err(|inside| Wrong {
            at: in_program(inside.at),
            why: inside.why,
        })?;
        for token in &mut tokens {
            token.1 = in_program(token.1);
        }
        let mut parser = Parser::new(tokens, self.depth + 1);
        let value = parser.expressions()?;
        if parser.peek() != &Token::LineEnd {
            let found = parser.found();
            return wrong(parser.at(), say!("script.line_goes_on", found = found));
        }
        parts.push((value, format.to_owned()));
        Ok(())
    }
}

fn part(at: At, plain: &str) -> (Expr, String) {
    let kind = ExprKind::Value(text(plain));
    (Expr { at, kind }, String::new())
}

/// Splits off the replacement field at the start of `raw`. Returns `None` if it is not closed.
fn gap(raw: &str) -> Option<Gap<'_>> {
    let mut depth = 0;
    let mut colon = None;
    for (at, letter) in raw.char_indices() {
        match letter {
            '(' | '[' | '{' => depth += 1,
            ')' | ']' | '}' => depth -= 1,
            ':' if depth == 1 => colon = colon.or(Some(at)),
            _ => {}
        }
        if depth == 0 {
            let end = colon.unwrap_or(at);
            return Some(Gap {
                value: &raw[1..end],
                format: colon.map_or("", |colon| &raw[colon + 1..at]),
                length: at + 1,
            });
        }
    }
    None
}
