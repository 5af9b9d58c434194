//! A recursive-descent parser from tokens to the AST.

mod atom;
mod definition;
mod expression;
mod format;
mod pattern;
mod statement;

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;

use crate::ast::{CompileError, CompileResult, SourceOffset, Stmt, compile_error};
use crate::diagnostics::Diagnostics;
use crate::lexer::{Token, lex_at};

/// The maximum nesting depth, which keeps recursion within the small WebAssembly stack.
const MAX_DEPTH: u32 = 40;

/// The maximum number of links per statement. A *link* is parsed in a loop, but is compiled by
/// recursion: a postfix operator (`.name`, `(…)` or `[…]`), or a `for` in a comprehension.
const MAX_LINKS: u32 = 400;

const KEYWORDS: [&str; 35] = [
    "False", "None", "True", "and", "as", "assert", "async", "await", "break", "class", "continue",
    "def", "del", "elif", "else", "except", "finally", "for", "from", "global", "if", "import",
    "in", "is", "lambda", "nonlocal", "not", "or", "pass", "raise", "return", "try", "while",
    "with", "yield",
];

/// Parses a program, and reports the unsupported syntax in it. Returns the error that has stopped it.
pub(crate) fn parse(source: &str, diagnostics: &mut Diagnostics) -> CompileResult<Vec<Stmt>> {
    let tokens = lex_at(source, SourceOffset(0), diagnostics)?;
    let mut parser = Parser::new(tokens, diagnostics);
    let mut program = Vec::new();
    while parser.peek() != &Token::Eof {
        if parser.peek() == &Token::Indent {
            return compile_error(parser.offset(), msg!("python.indent.unexpected"));
        }
        parser.parse_stmt(&mut program)?;
    }
    Ok(program)
}

struct Parser<'a> {
    diagnostics: &'a mut Diagnostics,
    tokens: Vec<(Token, SourceOffset)>,
    next: usize,
    depth: u32,
    link_count: u32,
    /// The class whose body is being parsed.
    class_name: Option<String>,
    /// Each name such as `__term` so far, and the class in which it occurs.
    private_names: Vec<(String, Option<String>)>,
}

impl<'a> Parser<'a> {
    fn new(tokens: Vec<(Token, SourceOffset)>, diagnostics: &'a mut Diagnostics) -> Parser<'a> {
        Parser {
            diagnostics,
            tokens,
            next: 0,
            depth: 0,
            link_count: 0,
            class_name: None,
            private_names: Vec::new(),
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

    fn offset(&self) -> SourceOffset {
        self.tokens[self.next].1
    }

    /// Consumes the next token, unless it is the end of the input.
    fn advance(&mut self) {
        if self.next + 1 < self.tokens.len() {
            self.next += 1;
        }
    }

    fn at_punct(&self, punct: &str) -> bool {
        matches!(self.peek(), Token::Punct(next) if *next == punct)
    }

    fn at_keyword(&self, keyword: &str) -> bool {
        matches!(self.peek(), Token::Identifier(next) if next == keyword)
    }

    /// Consumes the next token if it is the given punctuation, and returns whether it was.
    fn eat_punct(&mut self, punct: &str) -> bool {
        let found = self.at_punct(punct);
        if found {
            self.advance();
        }
        found
    }

    /// Consumes the next token if it is the given keyword, and returns whether it was.
    fn eat_keyword(&mut self, keyword: &str) -> bool {
        let found = self.at_keyword(keyword);
        if found {
            self.advance();
        }
        found
    }

    /// Consumes and reports the `async` before a `def`, a `for` or a `with`, if there is one.
    fn skip_async(&mut self) {
        if self.at_keyword("async") && matches!(self.peek_second(), Token::Identifier(_)) {
            self.diagnostics.unsupported_feature(self.offset(), "async");
            self.advance();
        }
    }

    /// Runs `parse` one nesting level deeper, enforcing [`MAX_DEPTH`]. Every cycle of calls in the
    /// parser must pass through here.
    fn nested<T>(&mut self, parse: impl FnOnce(&mut Self) -> CompileResult<T>) -> CompileResult<T> {
        self.depth += 1;
        if self.depth > MAX_DEPTH {
            return Err(CompileError::unsupported(
                self.offset(),
                msg!("python.nesting_too_deep"),
            ));
        }
        let result = parse(self)?;
        self.depth -= 1;
        Ok(result)
    }

    /// Counts a link, enforcing [`MAX_LINKS`].
    fn count_link(&mut self, offset: SourceOffset) -> CompileResult<()> {
        self.link_count += 1;
        if self.link_count > MAX_LINKS {
            return Err(CompileError::unsupported(
                offset,
                msg!("python.nesting_too_deep"),
            ));
        }
        Ok(())
    }

    /// Describes the next token for an error message.
    fn describe_next(&self) -> LocalizedMsg {
        let quoted = |token_text: &str| msg!("python.found.token", token = token_text);
        match self.peek() {
            Token::Identifier(word) => quoted(word),
            Token::Punct(punct) => quoted(punct),
            Token::Number(_) => msg!("python.found.number"),
            Token::Str(_) | Token::FString(..) => msg!("python.found.string"),
            Token::Newline | Token::Indent | Token::Dedent | Token::Eof => {
                msg!("python.found.end")
            }
        }
    }

    fn expect_punct(&mut self, punct: &'static str) -> CompileResult<()> {
        if self.eat_punct(punct) {
            return Ok(());
        }
        if self.at_punct("=") {
            return compile_error(self.offset(), msg!("python.equals"));
        }
        self.expected_error(punct)
    }

    fn expect_keyword(&mut self, keyword: &'static str) -> CompileResult<()> {
        if self.eat_keyword(keyword) {
            return Ok(());
        }
        self.expected_error(keyword)
    }

    fn expected_error<T>(&self, expected: &str) -> CompileResult<T> {
        let message = msg!(
            "python.missing",
            token = expected,
            found = self.describe_next()
        );
        compile_error(self.offset(), message)
    }

    fn parse_identifier(&mut self) -> CompileResult<String> {
        let Token::Identifier(word) = self.peek() else {
            return compile_error(
                self.offset(),
                msg!("python.missing.name", found = self.describe_next()),
            );
        };
        if KEYWORDS.contains(&word.as_str()) {
            return compile_error(self.offset(), msg!("python.keyword", word = word.as_str()));
        }
        let name = word.clone();
        if name.starts_with("__") && !name.ends_with("__") {
            self.check_private_name(&name);
        }
        self.advance();
        Ok(name)
    }

    /// Refuses a private name that occurs in two classes, in each of which CPython would rename it.
    fn check_private_name(&mut self, name: &str) {
        match self.private_names.iter().find(|(other, _)| other == name) {
            Some((_, class)) if *class == self.class_name => {}
            Some(_) => self.diagnostics.unsupported_feature(self.offset(), name),
            None => self
                .private_names
                .push((name.to_owned(), self.class_name.clone())),
        }
    }

    /// Parses a comma-separated list up to and including `close`, calling `parse` for each element.
    fn parse_list_until(
        &mut self,
        close: &'static str,
        mut parse: impl FnMut(&mut Self) -> CompileResult<()>,
    ) -> CompileResult<()> {
        while !self.eat_punct(close) {
            parse(self)?;
            if !self.at_punct(close) && !self.eat_punct(",") {
                // Report a missing bracket, which is easier to understand than a missing comma.
                return self.expect_punct(close);
            }
        }
        Ok(())
    }
}
