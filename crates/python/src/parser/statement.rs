//! Parses statements and blocks.

use quorate_core::localized::Say;
use quorate_core::say;

use super::{KEYWORDS, Parser};
use crate::ast::{At, Def, Expr, ExprKind, For, Operator, Read, Stmt, StmtKind, wrong};
use crate::compiler::suggest::with_guess;
use crate::lexer::Token;

/// Adds a keyword suggestion to an error if the statement is a bare name, as happens for `retrun 1`
/// or `fro node in nodes:`.
fn mistyped(stmt: Option<&Stmt>, why: Say) -> Say {
    match stmt.map(|stmt| &stmt.kind) {
        Some(StmtKind::Expr(Expr {
            kind: ExprKind::Name(word),
            ..
        })) => with_guess(why, word, KEYWORDS.iter().copied()),
        _ => why,
    }
}

const UPDATES: [(&str, Operator); 10] = [
    ("+=", Operator::Add),
    ("-=", Operator::Subtract),
    ("*=", Operator::Multiply),
    ("/=", Operator::Divide),
    ("//=", Operator::DivideWhole),
    ("%=", Operator::Remainder),
    ("**=", Operator::Power),
    ("|=", Operator::Or),
    ("&=", Operator::And),
    ("^=", Operator::Xor),
];

impl Parser {
    /// Parses one compound statement, or one line of simple statements.
    pub(super) fn statement(&mut self, into: &mut Vec<Stmt>) -> Read<()> {
        self.links = 0;
        let at = self.at();
        let Token::Word(word) = self.peek().clone() else {
            return self.line(into);
        };
        let kind = match word.as_str() {
            "if" => self.cases()?,
            "while" => {
                self.advance();
                StmtKind::While(self.expression()?, self.block()?, self.otherwise()?)
            }
            "for" => self.loop_over()?,
            "def" => StmtKind::Def(self.function()?),
            "class" => self.class()?,
            _ => {
                self.refuse(&word, at)?;
                return self.line(into);
            }
        };
        into.push(Stmt { at, kind });
        Ok(())
    }

    /// Returns a specific error if `word` is an unsupported or misplaced Python keyword.
    fn refuse(&self, word: &str, at: At) -> Read<()> {
        let why = match word {
            "try" | "except" | "raise" | "finally" => say!("script.no_errors", word = word),
            "with" | "async" | "await" | "yield" => say!("script.not_here", word = word),
            "global" | "nonlocal" => say!("script.no_global", word = word),
            "import" | "from" => say!("script.no_import"),
            "elif" | "else" => say!("script.no_if", word = word),
            _ => return Ok(()),
        };
        wrong(at, why)
    }

    fn block(&mut self) -> Read<Vec<Stmt>> {
        self.expect_sign(":")?;
        let mut block = Vec::new();
        if self.peek() != &Token::LineEnd {
            self.line(&mut block)?;
            return Ok(block);
        }
        self.advance();
        if self.peek() != &Token::Indent {
            return wrong(self.at(), say!("script.indent.missing"));
        }
        self.advance();
        self.deeper(|parser| {
            while !matches!(parser.peek(), Token::Dedent | Token::End) {
                if parser.peek() == &Token::Indent {
                    return wrong(parser.at(), say!("script.indent.none"));
                }
                parser.statement(&mut block)?;
            }
            Ok(())
        })?;
        self.advance();
        Ok(block)
    }

    fn cases(&mut self) -> Read<StmtKind> {
        self.advance();
        let mut cases = vec![(self.expression()?, self.block()?)];
        while self.word("elif") {
            cases.push((self.expression()?, self.block()?));
        }
        Ok(StmtKind::If(cases, self.otherwise()?))
    }

    /// Parses an optional `else` block.
    fn otherwise(&mut self) -> Read<Vec<Stmt>> {
        if !self.word("else") {
            return Ok(Vec::new());
        }
        if matches!(self.peek(), Token::Word(word) if word == "if") {
            let why = say!("script.sign.foreign", sign = "else if", python = "elif");
            return wrong(self.at(), why);
        }
        self.block()
    }

    fn loop_over(&mut self) -> Read<StmtKind> {
        self.advance();
        let target = self.targets()?;
        self.expect_word("in")?;
        let from = self.expressions()?;
        let (body, otherwise) = (self.block()?, self.otherwise()?);
        Ok(StmtKind::For(Box::new(For {
            target,
            from,
            body,
            otherwise,
        })))
    }

    /// Parses a class definition. Base classes are accepted and ignored.
    fn class(&mut self) -> Read<StmtKind> {
        self.advance();
        let name = self.name()?;
        if self.sign("(") {
            self.until(")", |parser| parser.expression().map(drop))?;
        }
        Ok(StmtKind::Class(name, self.block()?))
    }

    /// Parses a function definition. Type annotations are accepted and ignored.
    fn function(&mut self) -> Read<Def> {
        self.advance();
        let at = self.at();
        let name = self.name()?;
        self.expect_sign("(")?;
        let mut takes = Vec::new();
        self.until(")", |parser| {
            if parser.is_sign("*") || parser.is_sign("**") {
                return wrong(parser.at(), say!("script.no_stars"));
            }
            let name = parser.name()?;
            if parser.sign(":") {
                parser.expression()?;
            }
            let usual = match parser.sign("=") {
                true => Some(parser.expression()?),
                false => None,
            };
            takes.push((name, usual));
            Ok(())
        })?;
        if self.sign("->") {
            self.expression()?;
        }
        let body = self.block()?;
        Ok(Def {
            name,
            at,
            takes,
            body,
        })
    }

    /// Parses a line of simple statements separated by semicolons.
    fn line(&mut self, into: &mut Vec<Stmt>) -> Read<()> {
        loop {
            let at = self.at();
            let kind = self.simple()?;
            into.push(Stmt { at, kind });
            if self.sign(";") && self.peek() != &Token::LineEnd {
                continue;
            }
            if self.peek() != &Token::LineEnd {
                let why = say!("script.line_goes_on", found = self.found());
                return wrong(self.at(), mistyped(into.last(), why));
            }
            self.advance();
            return Ok(());
        }
    }

    fn simple(&mut self) -> Read<StmtKind> {
        let Token::Word(word) = self.peek().clone() else {
            return self.assignment();
        };
        let kind = match word.as_str() {
            "pass" => StmtKind::Pass,
            "break" => StmtKind::Break,
            "continue" => StmtKind::Continue,
            "return" => {
                self.advance();
                let ends = matches!(self.peek(), Token::LineEnd | Token::Sign(";"));
                let value = if ends {
                    None
                } else {
                    Some(self.expressions()?)
                };
                return Ok(StmtKind::Return(value));
            }
            "assert" => {
                self.advance();
                let condition = self.expression()?;
                let why = match self.sign(",") {
                    true => Some(self.expression()?),
                    false => None,
                };
                return Ok(StmtKind::Assert(condition, why));
            }
            "del" => {
                self.advance();
                return Ok(StmtKind::Delete(self.expression()?));
            }
            _ => return self.assignment(),
        };
        self.advance();
        Ok(kind)
    }

    /// Parses `a = b`, `a += b`, `a: int = b` or an expression statement.
    fn assignment(&mut self) -> Read<StmtKind> {
        let first = self.expressions()?;
        if self.sign(":") {
            self.expression()?;
            if !self.is_sign("=") {
                return Ok(StmtKind::Pass);
            }
        }
        for (sign, operator) in UPDATES {
            if self.sign(sign) {
                return Ok(StmtKind::Update(first, operator, self.expressions()?));
            }
        }
        let mut targets: Vec<Expr> = Vec::new();
        let mut last = first;
        while self.sign("=") {
            targets.push(last);
            last = self.expressions()?;
        }
        Ok(match targets.is_empty() {
            true => StmtKind::Expr(last),
            false => StmtKind::Assign(targets, last),
        })
    }
}
