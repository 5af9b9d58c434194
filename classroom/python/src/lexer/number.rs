//! Integer and float literals.

use quorate_core::msg;

use super::{Lexer, Token, is_identifier_char};
use crate::ast::{CompileResult, compile_error};
use crate::value::{OrderedFloat, Val};

/// The token of an unsupported number.
const STAND_IN: Token = Token::Number(Val::Int(0));

impl Lexer<'_> {
    pub(super) fn lex_number(&mut self) -> CompileResult<Token> {
        let offset = self.current_offset();
        if let (Some('0'), Some(radix @ ('x' | 'o' | 'b' | 'X' | 'O' | 'B'))) =
            (self.peek(0), self.peek(1))
        {
            self.diagnostics
                .unsupported_feature(offset, &format!("0{radix}…"));
            self.take_while(is_identifier_char);
            return Ok(STAND_IN);
        }
        let mut digits = self.take_digits();
        let mut is_integer = true;
        if self.peek(0) == Some('.') {
            is_integer = false;
            self.skip(1);
            digits.push('.');
            digits.push_str(&self.take_digits());
        }
        if matches!(self.peek(0), Some('e' | 'E')) {
            is_integer = false;
            self.skip(1);
            digits.push('e');
            if let Some(sign @ ('+' | '-')) = self.peek(0) {
                self.skip(1);
                digits.push(sign);
            }
            digits.push_str(&self.take_digits());
        }
        if matches!(self.peek(0), Some('j' | 'J')) {
            self.diagnostics.unsupported_feature(offset, "…j");
            self.skip(1);
            return Ok(STAND_IN);
        }
        if !is_well_formed(&digits, is_integer) {
            return compile_error(offset, msg!("python.number"));
        }
        digits.retain(|ch| ch != '_');
        let number = if is_integer {
            digits.parse().ok().map(Val::Int)
        } else {
            digits
                .parse()
                .ok()
                .and_then(OrderedFloat::new)
                .map(Val::Float)
        };
        match number {
            Some(number) => Ok(Token::Number(number)),
            None if is_integer => {
                self.diagnostics
                    .unsupported(offset, msg!("python.overflow"));
                Ok(STAND_IN)
            }
            None => compile_error(offset, msg!("python.number")),
        }
    }

    fn take_digits(&mut self) -> String {
        self.take_while(|ch| ch.is_ascii_digit() || ch == '_')
    }
}

/// Returns whether underscores are only between digits, and an integer has no leading zero.
fn is_well_formed(literal: &str, is_integer: bool) -> bool {
    let is_digit = |ch: char| ch.is_ascii_digit();
    let mut underscores = literal.match_indices('_');
    let has_leading_zero = literal.starts_with('0') && literal.contains(|ch| !"0_".contains(ch));
    underscores.all(|(index, _)| {
        literal[..index].ends_with(is_digit) && literal[index + 1..].starts_with(is_digit)
    }) && !(is_integer && has_leading_zero)
}
