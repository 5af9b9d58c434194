//! Integer and float literals.

use quorate_core::say;

use super::{Lexer, Token};
use crate::ast::{Read, wrong};
use crate::value::{Real, Val};

impl Lexer<'_> {
    pub(super) fn number(&mut self) -> Read<Token> {
        let at = self.here();
        let mut digits = self.digits();
        let mut is_whole = true;
        if self.peek(0) == Some('.') {
            is_whole = false;
            self.skip(1);
            digits.push('.');
            digits.push_str(&self.digits());
        }
        if matches!(self.peek(0), Some('e' | 'E')) {
            is_whole = false;
            self.skip(1);
            digits.push('e');
            if let Some(sign @ ('+' | '-')) = self.peek(0) {
                self.skip(1);
                digits.push(sign);
            }
            digits.push_str(&self.digits());
        }
        let number = match is_whole {
            true => digits.parse().ok().map(Val::Int),
            false => digits.parse().ok().and_then(Real::new).map(Val::Float),
        };
        match number {
            Some(number) => Ok(Token::Number(number)),
            None => wrong(at, say!("script.number")),
        }
    }

    fn digits(&mut self) -> String {
        let digits = self.take_while(|letter| letter.is_ascii_digit() || letter == '_');
        digits.replace('_', "")
    }
}
