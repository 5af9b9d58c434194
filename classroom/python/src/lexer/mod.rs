//! The lexer, which splits source code into tokens.
//!
//! Chinese input methods produce full-width punctuation such as `：（），“”`. Outside string literals,
//! the lexer treats these characters as their ASCII equivalents.

mod number;
mod quoted;

use quorate_core::msg;

use crate::ast::{CompileResult, SourceOffset, compile_error};
use crate::diagnostics::Diagnostics;
use crate::value::Val;
pub(crate) use quoted::push_escaped;

#[derive(Clone, PartialEq, Debug)]
pub enum Token {
    /// An identifier or keyword.
    Identifier(String),
    Number(Val),
    Str(String),
    /// An f-string: its raw contents and their source offset.
    FString(String, SourceOffset),
    /// An operator or delimiter.
    Punct(&'static str),
    Newline,
    Indent,
    Dedent,
    Eof,
}

/// Operators and delimiters, longest first so that `**=` is not read as `*`.
const PUNCTUATION: [&str; 46] = [
    "**=", "//=", "<<=", ">>=", "...", "**", "//", "==", "!=", "<=", ">=", "+=", "-=", "*=", "/=",
    "%=", "|=", "&=", "^=", "->", ":=", "<<", ">>", "+", "-", "*", "/", "%", "<", ">", "=", "(",
    ")", "[", "]", "{", "}", ",", ":", ".", "|", "&", "^", ";", "@", "~",
];

/// Operators from other languages and their Python equivalents, for error messages.
const FOREIGN_OPERATORS: [(&str, &str); 5] = [
    ("&&", "and"),
    ("||", "or"),
    ("!", "not"),
    ("++\n", "+= 1"),
    ("--\n", "-= 1"),
];

/// The prefixes of string literals other than `f`, none of which is supported.
const STRING_PREFIXES: [&str; 7] = ["b", "br", "fr", "r", "rb", "rf", "u"];

/// Returns the tokens of `source` with their offsets. The last token is always [`Token::Eof`].
/// The token of an unsupported literal has an arbitrary value.
pub fn lex(source: &str) -> CompileResult<Vec<(Token, SourceOffset)>> {
    lex_at(source, SourceOffset(0), &mut Diagnostics::default())
}

/// Like [`lex`], for the part of a program that begins at `start`. Reports the unsupported literals.
pub(crate) fn lex_at(
    source: &str,
    start: SourceOffset,
    diagnostics: &mut Diagnostics,
) -> CompileResult<Vec<(Token, SourceOffset)>> {
    let mut lexer = Lexer {
        source,
        start,
        diagnostics,
        position: 0,
        tokens: Vec::new(),
        indents: vec![(0, 0)],
        open_brackets: Vec::new(),
    };
    lexer.lex_all()?;
    Ok(lexer.tokens)
}

struct Lexer<'a> {
    source: &'a str,
    /// The offset of `source` in the program.
    start: SourceOffset,
    diagnostics: &'a mut Diagnostics,
    position: usize,
    tokens: Vec<(Token, SourceOffset)>,
    /// The indentation of each enclosing block: its width, and its number of characters.
    indents: Vec<(usize, usize)>,
    /// The brackets that have not been closed yet.
    open_brackets: Vec<(char, SourceOffset)>,
}

/// Maps full-width and CJK punctuation to ASCII.
fn normalize(ch: char) -> char {
    match ch {
        '“' | '”' => '"',
        '‘' | '’' => '\'',
        '、' => ',',
        '。' => '.',
        '【' => '[',
        '】' => ']',
        '《' => '<',
        '》' => '>',
        '\u{3000}' | '\u{a0}' => ' ',
        // The full-width forms are at a fixed offset from ASCII.
        '！'..='～' => char::from_u32(ch as u32 - 0xfee0).unwrap_or(ch),
        _ => ch,
    }
}

fn is_identifier_char(ch: char) -> bool {
    ch == '_' || ch.is_alphanumeric()
}

impl Lexer<'_> {
    fn current_offset(&self) -> SourceOffset {
        SourceOffset(self.start.0 + self.position as u32)
    }

    /// Returns the normalized character that is `lookahead` characters ahead.
    fn peek(&self, lookahead: usize) -> Option<char> {
        self.source[self.position..]
            .chars()
            .nth(lookahead)
            .map(normalize)
    }

    fn skip(&mut self, count: usize) {
        let skipped = self.source[self.position..].chars().take(count);
        self.position += skipped.map(char::len_utf8).sum::<usize>();
    }

    fn take_while(&mut self, predicate: impl Fn(char) -> bool) -> String {
        let mut taken = String::new();
        while let Some(ch) = self.peek(0).filter(|ch| predicate(*ch)) {
            taken.push(ch);
            self.skip(1);
        }
        taken
    }

    fn push(&mut self, token: Token, offset: SourceOffset) {
        self.tokens.push((token, offset));
    }

    fn lex_all(&mut self) -> CompileResult<()> {
        let mut at_line_start = true;
        while self.position < self.source.len() {
            if at_line_start {
                self.lex_indentation()?;
                at_line_start = false;
            }
            let offset = self.current_offset();
            match self.peek(0) {
                None => break,
                Some('\n') => {
                    self.skip(1);
                    // Line breaks inside brackets are ignored, and so are blank lines.
                    if self.open_brackets.is_empty() {
                        at_line_start = true;
                        if !matches!(self.tokens.last(), None | Some((Token::Newline, _))) {
                            self.push(Token::Newline, offset);
                        }
                    }
                }
                Some('#') => {
                    self.take_while(|ch| ch != '\n');
                }
                Some('\\') if self.peek(1) == Some('\n') => self.skip(2),
                Some('\\') if (self.peek(1), self.peek(2)) == (Some('\r'), Some('\n')) => {
                    self.skip(3);
                }
                Some(ch) if ch.is_whitespace() => self.skip(1),
                Some(ch) => self.lex_token(ch, offset)?,
            }
        }
        self.finish()
    }

    /// Checks for unclosed brackets and emits the tokens that close the last line and all blocks.
    fn finish(&mut self) -> CompileResult<()> {
        if let Some((open, offset)) = self.open_brackets.last() {
            return compile_error(
                *offset,
                msg!("python.bracket.open", open = open.to_string()),
            );
        }
        let end = self.current_offset();
        if !matches!(self.tokens.last(), None | Some((Token::Newline, _))) {
            self.push(Token::Newline, end);
        }
        for _ in 1..self.indents.len() {
            self.push(Token::Dedent, end);
        }
        self.push(Token::Eof, end);
        Ok(())
    }

    /// Consumes a line's leading whitespace and emits indent or dedent tokens.
    fn lex_indentation(&mut self) -> CompileResult<()> {
        let whitespace = self.take_while(|ch| ch == ' ' || ch == '\t');
        if matches!(self.peek(0), None | Some('\n' | '\r' | '#')) {
            return Ok(());
        }
        let width = whitespace.chars().fold(0_usize, |width, ch| match ch {
            '\t' => (width / 8 + 1) * 8,
            _ => width + 1,
        });
        let offset = self.current_offset();
        let length = whitespace.len();
        // As in CPython, the structure must not depend on the width of a tab.
        let mut levels = self.indents.iter();
        if levels.any(|level| width.cmp(&level.0) != length.cmp(&level.1)) {
            return compile_error(offset, msg!("python.indent.tabs"));
        }
        if self.indents.last().is_some_and(|level| width > level.0) {
            self.indents.push((width, length));
            self.push(Token::Indent, offset);
        }
        while self.indents.last().is_some_and(|level| width < level.0) {
            self.indents.pop();
            self.push(Token::Dedent, offset);
        }
        if self.indents.last() != Some(&(width, length)) {
            return compile_error(offset, msg!("python.indent.mismatch"));
        }
        Ok(())
    }

    fn lex_token(&mut self, ch: char, offset: SourceOffset) -> CompileResult<()> {
        let is_quote = |ch: Option<char>| matches!(ch, Some('"' | '\''));
        let is_fraction = ch == '.' && self.peek(1).is_some_and(|next| next.is_ascii_digit());
        let token = if ch.is_ascii_digit() || is_fraction {
            self.lex_number()?
        } else if is_quote(Some(ch)) {
            Token::Str(self.lex_string(true)?)
        } else if matches!(ch, 'f' | 'F') && is_quote(self.peek(1)) {
            self.skip(1);
            let start = self.position;
            let raw = self.lex_string(false)?;
            // The quotes may be single or triple, and full-width ones take several bytes.
            let quote_len = (self.position - start - raw.len()) / 2;
            Token::FString(raw, SourceOffset(self.start.0 + (start + quote_len) as u32))
        } else if is_identifier_char(ch) {
            let word = self.take_while(is_identifier_char);
            if is_quote(self.peek(0)) && STRING_PREFIXES.contains(&&*word.to_lowercase()) {
                self.diagnostics
                    .unsupported_feature(offset, &format!("{word}\"…\""));
                Token::Str(self.lex_string(false)?)
            } else {
                Token::Identifier(word)
            }
        } else {
            self.lex_punct(ch, offset)?
        };
        self.push(token, offset);
        Ok(())
    }

    fn lex_punct(&mut self, ch: char, offset: SourceOffset) -> CompileResult<Token> {
        let next: String = (0..3).map_while(|lookahead| self.peek(lookahead)).collect();
        let foreign = FOREIGN_OPERATORS
            .iter()
            .find(|(punct, _)| next.starts_with(punct));
        if let Some((punct, python)) = foreign.filter(|_| !next.starts_with("!=")) {
            let punct = punct.trim_end();
            return compile_error(
                offset,
                msg!("python.symbol.foreign", symbol = punct, python = *python),
            );
        }
        let Some(punct) = PUNCTUATION.iter().find(|punct| next.starts_with(**punct)) else {
            return compile_error(
                offset,
                msg!("python.symbol.unknown", symbol = ch.to_string()),
            );
        };
        self.skip(punct.len());
        match ch {
            '(' | '[' | '{' => self.open_brackets.push((ch, offset)),
            ')' | ']' | '}' => self.close_bracket(ch, offset)?,
            _ => {}
        }
        Ok(Token::Punct(punct))
    }

    fn close_bracket(&mut self, close: char, offset: SourceOffset) -> CompileResult<()> {
        let Some((open, _)) = self.open_brackets.pop() else {
            return compile_error(
                offset,
                msg!("python.bracket.none", close = close.to_string()),
            );
        };
        if matches!((open, close), ('(', ')') | ('[', ']') | ('{', '}')) {
            return Ok(());
        }
        let (open, close) = (open.to_string(), close.to_string());
        compile_error(
            offset,
            msg!("python.bracket.other", open = open, close = close),
        )
    }
}
