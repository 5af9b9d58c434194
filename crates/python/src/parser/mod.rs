//! A recursive-descent parser from tokens to the AST.

pub mod atom;
pub mod expression;
pub mod format;
pub mod statement;

use quorate_core::localized::Say;
use quorate_core::say;

use crate::ast::{At, Read, Stmt, wrong};
use crate::lexer::{Token, lex};

/// The maximum nesting depth, which keeps recursion within the small WebAssembly stack.
const DEPTH_MAX: u32 = 40;

/// The maximum number of postfix operators (`.name`, `(…)` and `[…]`) per statement. They are
/// parsed in a loop but still deepen the tree.
const LINKS_MAX: u32 = 400;

const KEYWORDS: [&str; 35] = [
    "False", "None", "True", "and", "as", "assert", "async", "await", "break", "class", "continue",
    "def", "del", "elif", "else", "except", "finally", "for", "from", "global", "if", "import",
    "in", "is", "lambda", "nonlocal", "not", "or", "pass", "raise", "return", "try", "while",
    "with", "yield",
];

pub fn parse(text: &str) -> Read<Vec<Stmt>> {
    let mut parser = Parser::new(lex(text)?, 0);
    let mut program = Vec::new();
    while parser.peek() != &Token::End {
        if parser.peek() == &Token::Indent {
            return wrong(parser.at(), say!("script.indent.none"));
        }
        parser.statement(&mut program)?;
    }
    Ok(program)
}

struct Parser {
    tokens: Vec<(Token, At)>,
    next: usize,
    depth: u32,
    links: u32,
}

impl Parser {
    fn new(tokens: Vec<(Token, At)>, depth: u32) -> Parser {
        Parser {
            tokens,
            next: 0,
            depth,
            links: 0,
        }
    }

    fn peek(&self) -> &Token {
        &self.tokens[self.next].0
    }

    /// Returns the token after the next one.
    fn peek_second(&self) -> &Token {
        let last = self.tokens.len() - 1;
        &self.tokens[last.min(self.next + 1)].0
    }

    fn at(&self) -> At {
        self.tokens[self.next].1
    }

    /// Consumes the next token, unless it is the end of the input.
    fn advance(&mut self) {
        if self.next + 1 < self.tokens.len() {
            self.next += 1;
        }
    }

    fn is_sign(&self, sign: &str) -> bool {
        matches!(self.peek(), Token::Sign(it) if *it == sign)
    }

    fn is_word(&self, word: &str) -> bool {
        matches!(self.peek(), Token::Word(it) if it == word)
    }

    /// Consumes the next token if it is the given punctuation, and returns whether it was.
    fn sign(&mut self, sign: &str) -> bool {
        let is = self.is_sign(sign);
        if is {
            self.advance();
        }
        is
    }

    /// Consumes the next token if it is the given keyword, and returns whether it was.
    fn word(&mut self, word: &str) -> bool {
        let is = self.is_word(word);
        if is {
            self.advance();
        }
        is
    }

    /// Runs `read` one nesting level deeper, enforcing [`DEPTH_MAX`].
    fn deeper<T>(&mut self, read: impl FnOnce(&mut Parser) -> Read<T>) -> Read<T> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return wrong(self.at(), say!("script.deep"));
        }
        let got = read(self)?;
        self.depth -= 1;
        Ok(got)
    }

    /// Describes the next token for an error message.
    fn found(&self) -> Say {
        let quoted = |what: &str| say!("script.found.this", what = what);
        match self.peek() {
            Token::Word(word) => quoted(word),
            Token::Sign(sign) => quoted(sign),
            Token::Number(_) => say!("script.found.number"),
            Token::Text(_) | Token::Format(..) => say!("script.found.text"),
            Token::LineEnd | Token::Indent | Token::Dedent | Token::End => {
                say!("script.found.end")
            }
        }
    }

    fn expect_sign(&mut self, sign: &'static str) -> Read<()> {
        if self.sign(sign) {
            return Ok(());
        }
        if self.is_sign("=") {
            return wrong(self.at(), say!("script.equals"));
        }
        self.missing(sign)
    }

    fn expect_word(&mut self, word: &'static str) -> Read<()> {
        if self.word(word) {
            return Ok(());
        }
        self.missing(word)
    }

    fn missing<T>(&self, what: &str) -> Read<T> {
        let why = say!("script.missing", what = what, found = self.found());
        wrong(self.at(), why)
    }

    fn name(&mut self) -> Read<String> {
        let Token::Word(word) = self.peek() else {
            return wrong(self.at(), say!("script.missing.name", found = self.found()));
        };
        if KEYWORDS.contains(&word.as_str()) {
            return wrong(self.at(), say!("script.keyword", word = word.as_str()));
        }
        let name = word.clone();
        self.advance();
        Ok(name)
    }

    /// Parses a comma-separated list up to and including `close`, calling `read` for each element.
    fn until(
        &mut self,
        close: &'static str,
        mut read: impl FnMut(&mut Parser) -> Read<()>,
    ) -> Read<()> {
        while !self.sign(close) {
            read(self)?;
            if !self.is_sign(close) && !self.sign(",") {
                // Report a missing bracket, which is easier to understand than a missing comma.
                return self.expect_sign(close);
            }
        }
        Ok(())
    }
}
