//! The lexer, which splits source code into tokens.
//!
//! Chinese input methods produce full-width punctuation such as `：（），“”`. Outside string literals,
//! the lexer treats these characters as their ASCII equivalents.

pub mod number;
pub mod quoted;

use quorate_core::say;

use crate::ast::{At, Read, wrong};
use crate::value::Val;
pub use quoted::push_escaped;

#[derive(Clone, PartialEq, Debug)]
pub enum Token {
    /// An identifier or keyword.
    Word(String),
    Number(Val),
    Text(String),
    /// An f-string: its raw contents and their source offset.
    Format(String, At),
    /// An operator or delimiter.
    Sign(&'static str),
    LineEnd,
    Indent,
    Dedent,
    End,
}

/// Operators and delimiters, longest first so that `**=` is not read as `*`.
const SIGNS: [&str; 42] = [
    "**=", "//=", "...", "**", "//", "==", "!=", "<=", ">=", "+=", "-=", "*=", "/=", "%=", "|=",
    "&=", "^=", "->", ":=", "<<", ">>", "+", "-", "*", "/", "%", "<", ">", "=", "(", ")", "[", "]",
    "{", "}", ",", ":", ".", "|", "&", "^", ";",
];

/// Operators from other languages and their Python equivalents, for error messages.
const FOREIGN: [(&str, &str); 5] = [
    ("&&", "and"),
    ("||", "or"),
    ("!", "not"),
    ("++\n", "+= 1"),
    ("--\n", "-= 1"),
];

/// Returns the tokens of `text` with their offsets. The last token is always [`Token::End`].
pub fn lex(text: &str) -> Read<Vec<(Token, At)>> {
    let mut lexer = Lexer {
        text,
        at: 0,
        tokens: Vec::new(),
        indents: vec![0],
        open: Vec::new(),
    };
    lexer.all()?;
    Ok(lexer.tokens)
}

struct Lexer<'a> {
    text: &'a str,
    at: usize,
    tokens: Vec<(Token, At)>,
    /// The indentation widths of the enclosing blocks.
    indents: Vec<usize>,
    /// The brackets that have not been closed yet.
    open: Vec<(char, At)>,
}

/// Maps full-width and CJK punctuation to ASCII.
fn plain(letter: char) -> char {
    match letter {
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
        '！'..='～' => char::from_u32(letter as u32 - 0xfee0).unwrap_or(letter),
        _ => letter,
    }
}

fn in_word(letter: char) -> bool {
    letter == '_' || letter.is_alphanumeric()
}

impl Lexer<'_> {
    fn here(&self) -> At {
        At(self.at as u32)
    }

    /// Returns the normalized character that is `after` characters ahead.
    fn peek(&self, after: usize) -> Option<char> {
        self.text[self.at..].chars().nth(after).map(plain)
    }

    fn skip(&mut self, count: usize) {
        let skipped = self.text[self.at..].chars().take(count);
        self.at += skipped.map(char::len_utf8).sum::<usize>();
    }

    fn take_while(&mut self, is: impl Fn(char) -> bool) -> String {
        let mut taken = String::new();
        while let Some(letter) = self.peek(0).filter(|letter| is(*letter)) {
            taken.push(letter);
            self.skip(1);
        }
        taken
    }

    fn push(&mut self, token: Token, at: At) {
        self.tokens.push((token, at));
    }

    fn all(&mut self) -> Read<()> {
        let mut new_line = true;
        while self.at < self.text.len() {
            if new_line {
                self.indentation()?;
                new_line = false;
            }
            let at = self.here();
            match self.peek(0) {
                None => break,
                Some('\n') => {
                    self.skip(1);
                    // Line breaks inside brackets are ignored, and so are blank lines.
                    if self.open.is_empty() {
                        new_line = true;
                        if !matches!(self.tokens.last(), None | Some((Token::LineEnd, _))) {
                            self.push(Token::LineEnd, at);
                        }
                    }
                }
                Some('#') => {
                    self.take_while(|letter| letter != '\n');
                }
                Some('\\') if self.peek(1) == Some('\n') => self.skip(2),
                Some(letter) if letter.is_whitespace() => self.skip(1),
                Some(letter) => self.token(letter, at)?,
            }
        }
        self.end()
    }

    /// Checks for unclosed brackets and emits the tokens that close the last line and all blocks.
    fn end(&mut self) -> Read<()> {
        if let Some((open, at)) = self.open.last() {
            return wrong(*at, say!("script.bracket.open", open = open.to_string()));
        }
        let end = self.here();
        if !matches!(self.tokens.last(), None | Some((Token::LineEnd, _))) {
            self.push(Token::LineEnd, end);
        }
        for _ in 1..self.indents.len() {
            self.push(Token::Dedent, end);
        }
        self.push(Token::End, end);
        Ok(())
    }

    /// Consumes a line's leading whitespace and emits indent or dedent tokens.
    fn indentation(&mut self) -> Read<()> {
        let blanks = self.take_while(|letter| letter == ' ' || letter == '\t');
        if matches!(self.peek(0), None | Some('\n' | '\r' | '#')) {
            return Ok(());
        }
        let width = blanks.chars().fold(0, |width, blank| match blank {
            '\t' => (width / 8 + 1) * 8,
            _ => width + 1,
        });
        let at = self.here();
        let now = self.indents.last().copied().unwrap_or(0);
        if width > now {
            self.indents.push(width);
            self.push(Token::Indent, at);
        }
        while self.indents.last().is_some_and(|known| width < *known) {
            self.indents.pop();
            self.push(Token::Dedent, at);
        }
        if self.indents.last() != Some(&width) {
            return wrong(at, say!("script.indent.odd"));
        }
        Ok(())
    }

    fn token(&mut self, letter: char, at: At) -> Read<()> {
        let is_quote = |letter: Option<char>| matches!(letter, Some('"' | '\''));
        let token = if letter.is_ascii_digit() {
            self.number()?
        } else if is_quote(Some(letter)) {
            Token::Text(self.quoted(true)?)
        } else if matches!(letter, 'f' | 'F') && is_quote(self.peek(1)) {
            self.skip(1);
            let before = self.at;
            let raw = self.quoted(false)?;
            // The quotes may be single or triple, and full-width ones take several bytes.
            let marks = (self.at - before - raw.len()) / 2;
            Token::Format(raw, At((before + marks) as u32))
        } else if in_word(letter) {
            Token::Word(self.take_while(in_word))
        } else {
            self.sign(letter, at)?
        };
        self.push(token, at);
        Ok(())
    }

    fn sign(&mut self, letter: char, at: At) -> Read<Token> {
        let next: String = (0..3).map_while(|after| self.peek(after)).collect();
        let foreign = FOREIGN.iter().find(|(sign, _)| next.starts_with(sign));
        if let Some((sign, python)) = foreign.filter(|_| !next.starts_with("!=")) {
            let sign = sign.trim_end();
            return wrong(
                at,
                say!("script.sign.foreign", sign = sign, python = *python),
            );
        }
        let Some(sign) = SIGNS.iter().find(|sign| next.starts_with(**sign)) else {
            return wrong(at, say!("script.sign.odd", sign = letter.to_string()));
        };
        self.skip(sign.len());
        match letter {
            '(' | '[' | '{' => self.open.push((letter, at)),
            ')' | ']' | '}' => self.close(letter, at)?,
            _ => {}
        }
        Ok(Token::Sign(sign))
    }

    fn close(&mut self, close: char, at: At) -> Read<()> {
        let Some((open, _)) = self.open.pop() else {
            return wrong(at, say!("script.bracket.none", close = close.to_string()));
        };
        if matches!((open, close), ('(', ')') | ('[', ']') | ('{', '}')) {
            return Ok(());
        }
        let (open, close) = (open.to_string(), close.to_string());
        wrong(at, say!("script.bracket.other", open = open, close = close))
    }
}
