//! String literals.

use quorate_core::msg;

use super::{Lexer, normalize};
use crate::ast::{CompileResult, SourceOffset, compile_error};
use crate::diagnostics::Diagnostics;

impl Lexer<'_> {
    /// Consumes a string literal and returns its contents. Escape sequences are decoded only if
    /// `unescape` is set.
    pub(super) fn lex_string(&mut self, unescape: bool) -> CompileResult<String> {
        let offset = self.current_offset();
        let quote = self.next_raw_char(offset)?;
        let closes = |ch: char| match quote {
            // A string opened by an ASCII quote may contain typographic quotes.
            '"' | '\'' => ch == quote,
            _ => normalize(ch) == normalize(quote),
        };
        let is_triple = [0, 1].map(|lookahead| self.peek(lookahead)) == [Some(normalize(quote)); 2];
        let quote_count = if is_triple { 3 } else { 1 };
        self.skip(quote_count - 1);
        let mut text = String::new();
        loop {
            let rest = self.source[self.position..].chars();
            if rest.take(quote_count).filter(|ch| closes(*ch)).count() == quote_count {
                self.skip(quote_count);
                return Ok(text);
            }
            match self.next_raw_char(offset)? {
                '\n' if !is_triple => return compile_error(offset, msg!("python.string.open")),
                '\\' => {
                    let next = self.next_raw_char(offset)?;
                    if unescape {
                        push_escaped(&mut text, next, offset, self.diagnostics);
                    } else {
                        text.extend(['\\', next]);
                    }
                }
                ch => text.push(ch),
            }
        }
    }

    /// Consumes the next character without normalizing it. `start` locates the error if the input
    /// ends.
    fn next_raw_char(&mut self, start: SourceOffset) -> CompileResult<char> {
        let Some(ch) = self.source[self.position..].chars().next() else {
            return compile_error(start, msg!("python.string.open"));
        };
        self.position += ch.len_utf8();
        Ok(ch)
    }
}

/// Appends the meaning of a backslash followed by `ch`. As in Python, unknown escapes are kept verbatim.
pub(crate) fn push_escaped(
    text: &mut String,
    ch: char,
    offset: SourceOffset,
    diagnostics: &mut Diagnostics,
) {
    match ch {
        'n' => text.push('\n'),
        't' => text.push('\t'),
        '\\' | '\'' | '"' => text.push(ch),
        '\n' => {}
        '0'..='7' | 'a' | 'b' | 'f' | 'r' | 'v' | 'x' | 'u' | 'U' | 'N' => {
            diagnostics.unsupported_feature(offset, &format!("\\{ch}"));
        }
        _ => text.extend(['\\', ch]),
    }
}
