//! A program's tokens, with the little structure that mutation needs.

use std::ops::Range;

use quorate_python::ast::{CompileResult, SourceOffset};
use quorate_python::lexer::{Token, lex};

/// The keywords that start the header of a compound statement.
const BLOCK_KEYWORDS: [&str; 10] = [
    "class", "def", "elif", "else", "except", "finally", "for", "if", "try", "while",
];

/// Methods take and return token indices unless they say otherwise.
pub(super) struct Tokens<'a> {
    pub source: &'a str,
    tokens: Vec<(Token, SourceOffset)>,
}

/// A simple statement, or the header of a compound statement without its colon.
pub(super) struct Clause {
    pub tokens: Range<usize>,
    pub is_header: bool,
}

impl<'a> Tokens<'a> {
    pub fn new(source: &'a str) -> CompileResult<Tokens<'a>> {
        let tokens = lex(source)?;
        Ok(Tokens { source, tokens })
    }

    pub fn count(&self) -> usize {
        self.tokens.len()
    }

    pub fn get(&self, index: usize) -> Option<&Token> {
        self.tokens.get(index).map(|(token, _)| token)
    }

    /// Returns the text of a name, keyword or operator, and an empty string for any other token.
    pub fn text(&self, index: usize) -> &str {
        match self.get(index) {
            Some(Token::Identifier(name)) => name,
            Some(Token::Punct(punct)) => punct,
            _ => "",
        }
    }

    /// Returns whether the tokens from `index` on have these texts.
    pub fn matches(&self, index: usize, texts: &[&str]) -> bool {
        let mut expected = texts.iter().zip(index..);
        expected.all(|(text, index)| self.text(index) == *text)
    }

    /// Returns whether the tokens just before `index` have these texts.
    pub fn follows(&self, index: usize, texts: &[&str]) -> bool {
        let start = index.checked_sub(texts.len());
        start.is_some_and(|start| self.matches(start, texts))
    }

    /// Returns the bytes from the first of these tokens up to the next token, without trailing
    /// whitespace.
    pub fn bytes(&self, tokens: Range<usize>) -> Range<usize> {
        let offset = |index: usize| self.tokens[index].1.0 as usize;
        let start = offset(tokens.start);
        let next = offset(tokens.end);
        start..start + self.source[start..next].trim_end().len()
    }

    /// Splits the program into clauses.
    pub fn clauses(&self) -> Vec<Clause> {
        let mut clauses = Vec::new();
        let mut start = 0;
        while let Some(first) = self.get(start) {
            if matches!(
                first,
                Token::Newline | Token::Indent | Token::Dedent | Token::Eof
            ) {
                start += 1;
                continue;
            }
            let is_header = BLOCK_KEYWORDS.contains(&self.text(start));
            let end = self.end_of_expression(start, if is_header { ":" } else { ";" });
            let tokens = start..end;
            clauses.push(Clause { tokens, is_header });
            start = end + 1;
        }
        clauses
    }

    /// Returns the first token from `start` on that is `delimiter` outside any new brackets, closes
    /// an enclosing bracket or ends the line.
    pub fn end_of_expression(&self, start: usize, delimiter: &str) -> usize {
        let mut depth = 0_u32;
        for index in start..self.count() {
            match self.text(index) {
                "(" | "[" | "{" => depth += 1,
                ")" | "]" | "}" if depth == 0 => return index,
                ")" | "]" | "}" => depth -= 1,
                text if depth == 0 && text == delimiter => return index,
                _ if self.get(index) == Some(&Token::Newline) => return index,
                _ => {}
            }
        }
        self.count() - 1
    }
}
