//! Source-level mutation of programs, for testing a grader.
//!
//! A *mutant* is a copy of a correct program with one small change, such as `>` for `>=`. Most
//! mutants are incorrect, so a grader that accepts one has probably missed a bug. Changes are made
//! to the text at token boundaries, which keeps a mutant readable.

mod operators;
#[cfg(test)]
mod tests;
mod tokens;

use std::collections::BTreeSet;
use std::fmt;
use std::ops::Range;

use quorate_python::bytecode::line_column;
use quorate_python::compiler::compile;

use tokens::Tokens;

/// A program with one deliberate change.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Mutant {
    /// The one-based number of the first changed line.
    pub line: u32,
    pub kind: MutationKind,
    /// The code before the change.
    pub original: String,
    /// The code after the change.
    pub replacement: String,
    /// The whole changed program.
    pub source: String,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MutationKind {
    /// A comparison or logical operator is changed, or a condition becomes constant.
    Comparison,
    /// A number, a quorum size or a set of recipients is off by one.
    Threshold,
    /// A statement is replaced by `pass`.
    DroppedStatement,
    /// State that was kept on disk is lost in a crash.
    DiskToMemory,
    /// A `return` statement returns a constant.
    ConstantResult,
}

impl fmt::Display for Mutant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let line = self.line;
        let original = &self.original;
        let replacement = &self.replacement;
        write!(f, "line {line}: `{original}` -> `{replacement}`")
    }
}

/// Returns the distinct mutants of a program that compile, ordered by line.
pub fn mutants(source: &str) -> Vec<Mutant> {
    let Ok(tokens) = Tokens::new(source) else {
        return Vec::new();
    };
    let edits = operators::edits(&tokens);
    let mut mutants: Vec<Mutant> = edits.iter().map(|edit| edit.apply(source)).collect();
    mutants.extend(operators::disk_to_memory(&tokens));
    let mut seen = BTreeSet::from([source.to_owned()]);
    mutants.retain(|mutant| seen.insert(mutant.source.clone()) && compile(&mutant.source).is_ok());
    mutants.sort_by_key(|mutant| mutant.line);
    mutants
}

/// The replacement of one range of bytes in a program.
struct Edit {
    kind: MutationKind,
    bytes: Range<usize>,
    text: String,
}

impl Edit {
    fn apply(&self, source: &str) -> Mutant {
        let (before, after) = (&source[..self.bytes.start], &source[self.bytes.end..]);
        let line_start = before.rsplit('\n').next().unwrap_or_default();
        let line_end = after.lines().next().unwrap_or_default();
        let in_context = |code: &str| {
            let line = format!("{line_start}{code}{line_end}");
            line.split_whitespace().collect::<Vec<_>>().join(" ")
        };
        Mutant {
            line: line_at(source, self.bytes.start),
            kind: self.kind,
            original: in_context(&source[self.bytes.clone()]),
            replacement: in_context(&self.text),
            source: format!("{before}{}{after}", self.text),
        }
    }
}

fn line_at(source: &str, offset: usize) -> u32 {
    let (line, _) = line_column(source, offset as u32);
    line as u32
}
