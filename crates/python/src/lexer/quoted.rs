//! String literals.

use quorate_core::say;

use super::{Lexer, plain};
use crate::ast::{At, Read, wrong};

impl Lexer<'_> {
    /// Consumes a string literal and returns its contents. Escape sequences are decoded only if
    /// `unescape` is set.
    pub(super) fn quoted(&mut self, unescape: bool) -> Read<String> {
        let at = self.here();
        let open = self.next_as_written(at)?;
        let closes = |letter: char| match open {
            // A string opened by an ASCII quote may contain typographic quotes.
            '"' | '\'' => letter == open,
            _ => plain(letter) == plain(open),
        };
        let is_triple = [0, 1].map(|after| self.peek(after)) == [Some(plain(open)); 2];
        let marks = if is_triple { 3 } else { 1 };
        self.skip(marks - 1);
        let mut text = String::new();
        loop {
            let rest = self.text[self.at..].chars();
            if rest.take(marks).filter(|letter| closes(*letter)).count() == marks {
                self.skip(marks);
                return Ok(text);
            }
            match self.next_as_written(at)? {
                '\n' if !is_triple => return wrong(at, say!("script.text.open")),
                '\\' => {
                    let next = self.next_as_written(at)?;
                    push_escaped(&mut text, next, unescape);
                }
                letter => text.push(letter),
            }
        }
    }

    /// Consumes the next character without normalizing it. `began` locates the error if the input
    /// ends.
    fn next_as_written(&mut self, began: At) -> Read<char> {
        let Some(letter) = self.text[self.at..].chars().next() else {
            return wrong(began, say!("script.text.open"));
        };
        self.at += letter.len_utf8();
        Ok(letter)
    }
}

/// Appends the meaning of a backslash followed by `letter`. Unknown escapes are kept verbatim, as
/// are all escapes unless `unescape` is set.
pub fn push_escaped(text: &mut String, letter: char, unescape: bool) {
    match letter {
        _ if !unescape => text.extend(['\\', letter]),
        'n' => text.push('\n'),
        't' => text.push('\t'),
        '\\' | '\'' | '"' => text.push(letter),
        '\n' => {}
        _ => text.extend(['\\', letter]),
    }
}
