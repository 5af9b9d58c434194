//! Explains why a program cannot run. All its unsupported features are named at once, so that its
//! author need not find them one run at a time.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_python::ast::CompileError;
use quorate_python::bytecode::line_column;
use quorate_python::compiler::{compile, unsupported_features};

use super::report::{Failure, FailureKind, with_line};

/// The maximum number of unsupported features that a failure lists.
const MAX_LISTED_FEATURES: usize = 100;

/// Compiles a program without running it. The reason for a failure has one line of text per error.
#[expect(clippy::result_large_err, reason = "called once per program")]
pub fn check_syntax(program: &str) -> Result<(), Failure> {
    let Err(error) = compile(program) else {
        return Ok(());
    };
    let mut failure = Failure {
        kind: FailureKind::DoesNotCompile,
        reason: describe(&error, program),
        line: Some(line_of(&error, program)),
        replay: None,
    };
    if error.is_unsupported() {
        failure.kind = FailureKind::Unsupported;
        list_other_features(&mut failure, program);
    }
    Err(failure)
}

/// Adds the program's other unsupported features to a failure that names one.
pub(super) fn list_other_features(failure: &mut Failure, program: &str) {
    let features = unsupported_features(program);
    let (listed, unlisted) = features.split_at(features.len().min(MAX_LISTED_FEATURES));
    let others = listed.iter().map(|error| describe(error, program));
    let mut lines = vec![failure.reason.clone()];
    lines.extend(others.filter(|other| *other != failure.reason));
    if !unlisted.is_empty() {
        lines.push(msg!("grader.more_errors", count = unlisted.len() as u32));
    }
    failure.reason = join_lines(&lines);
}

fn line_of(error: &CompileError, program: &str) -> u32 {
    line_column(program, error.offset.0).0 as u32
}

fn describe(error: &CompileError, program: &str) -> LocalizedMsg {
    with_line(error.message.clone(), Some(line_of(error, program)))
}

/// Joins one or more messages. It halves the list, because serialized messages cannot nest deeply.
fn join_lines(lines: &[LocalizedMsg]) -> LocalizedMsg {
    if let [line] = lines {
        return line.clone();
    }
    let (first, second) = lines.split_at(lines.len() / 2);
    msg!(
        "grader.lines",
        first = join_lines(first),
        line_break = "\n",
        second = join_lines(second)
    )
}
