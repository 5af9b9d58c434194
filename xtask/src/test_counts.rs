//! Totals of passed and failed tests, parsed from the output of test runners.

use std::fmt;
use std::io::{BufRead as _, BufReader};
use std::ops::AddAssign;
use std::process::{Command, Stdio};

use anyhow::{Context as _, Result, ensure};
use xshell::Cmd;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TestCounts {
    pub passed: u32,
    pub failed: u32,
}

/// Extracts the counts from a line of output, if it belongs to the runner's summary.
pub type SummaryParser = fn(&str) -> Option<TestCounts>;

impl TestCounts {
    /// Runs a test runner, forwarding its output and adding the counts that it reports.
    ///
    /// Fails if the runner fails, or if it succeeds without running any test.
    pub fn run(&mut self, runner: Cmd<'_>, parse: SummaryParser) -> Result<()> {
        let description = runner.to_string();
        eprintln!("$ {description}");
        // xshell can forward output or capture it, but not both.
        let mut child = Command::from(runner)
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .spawn()
            .with_context(|| format!("failed to start `{description}`"))?;
        let stdout = child.stdout.take().expect("stdout is piped");
        let before = *self;
        for line in BufReader::new(stdout).split(b'\n') {
            let line = line?;
            let line = String::from_utf8_lossy(&line);
            println!("{line}");
            *self += parse(&line).unwrap_or_default();
        }
        let status = child.wait()?;
        ensure!(status.success(), "`{description}` failed ({status})");
        ensure!(
            self.failed == before.failed,
            "`{description}` succeeded but reported failures"
        );
        ensure!(self.passed > before.passed, "`{description}` ran no tests");
        Ok(())
    }
}

impl AddAssign for TestCounts {
    fn add_assign(&mut self, other: Self) {
        self.passed += other.passed;
        self.failed += other.failed;
    }
}

impl fmt::Display for TestCounts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} passed, {} failed", self.passed, self.failed)
    }
}

/// Parses `test result: ok. 12 passed; 0 failed; ...`, as printed by libtest and wasm-bindgen-test.
pub fn libtest(line: &str) -> Option<TestCounts> {
    let (_, fields) = line.strip_prefix("test result: ")?.split_once(". ")?;
    let count = |label: &str| {
        let mut fields = fields.split("; ");
        fields.find_map(|field| field.strip_suffix(label)?.parse().ok())
    };
    Some(TestCounts {
        passed: count(" passed")?,
        failed: count(" failed")?,
    })
}

/// Parses `  12 passed (1.5m)` or `  3 failed`, as printed by Playwright's `list` reporter.
pub fn playwright(line: &str) -> Option<TestCounts> {
    let (count, outcome) = line.strip_prefix("  ")?.split_once(' ')?;
    let count = count.parse().ok()?;
    let (passed, failed) = match outcome.split(" (").next()? {
        "passed" => (count, 0),
        "failed" | "flaky" | "interrupted" => (0, count),
        _ => return None,
    };
    Some(TestCounts { passed, failed })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn total(output: &str, parse: SummaryParser) -> String {
        let mut total = TestCounts::default();
        for counts in output.lines().filter_map(parse) {
            total += counts;
        }
        total.to_string()
    }

    #[test]
    fn libtest_summaries_are_summed() {
        let output = "running 2 tests\n\
                      test a ... ok\n\
                      test result: ok. 2 passed; 0 failed; 0 ignored; finished in 0.00s\n\
                      test result: FAILED. 12 passed; 3 failed; 1 ignored; 0 measured";
        assert_eq!(total(output, libtest), "14 passed, 3 failed");
    }

    #[test]
    fn playwright_summary_is_counted_and_test_titles_are_not() {
        let output = [
            "Running 96 tests using 2 workers",
            "  ✓   1 load.test.mjs:9:1 › 3 passed (1.2s)",
            "  1) share.test.mjs:4:1 › a link opens",
            "  2 failed",
            "    share.test.mjs:4:1 › a link opens",
            "  1 flaky",
            "  3 skipped",
            "  90 passed (3.1m)",
        ];
        assert_eq!(total(&output.join("\n"), playwright), "90 passed, 3 failed");
    }

    #[cfg(unix)]
    #[test]
    fn run_succeeds_only_if_tests_ran_and_all_passed() {
        let sh = xshell::Shell::new().unwrap();
        let run = |script: &str| {
            let mut counts = TestCounts::default();
            let result = counts.run(xshell::cmd!(sh, "sh -c {script}"), playwright);
            (result.is_ok(), counts.passed, counts.failed)
        };
        assert_eq!(run("echo '  2 passed'"), (true, 2, 0));
        assert_eq!(run("echo '  2 passed'; exit 1"), (false, 2, 0));
        assert_eq!(run("echo '  1 flaky'; echo '  2 passed'"), (false, 2, 1));
        assert_eq!(run("true"), (false, 0, 0));
    }
}
