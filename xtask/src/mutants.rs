//! Mutation testing: each bug in `tests/mutants.txt` must make a model checker test fail.
//!
//! All mutations go into one copy of the workspace, each behind a runtime switch, so the copy is
//! compiled once and then run once per mutant.

use std::collections::BTreeSet;

use anyhow::{Context as _, Result, bail, ensure};
use xshell::{Cmd, Shell, cmd};

use crate::paths;
use crate::test_counts::{TestCounts, libtest};

const MUTANT_LIST: &str = "tests/mutants.txt";

/// The files that Cargo needs to load the workspace and build the tests.
const WORKSPACE_FILES: [&str; 8] = [
    "Cargo.lock",
    "Cargo.toml",
    "classroom",
    "crates",
    "src",
    "static",
    "tests",
    "xtask",
];

/// The root of the crate that contains all mutated files.
const MUTATED_CRATE_ROOT: &str = "crates/protocols/src/lib.rs";

/// Appended to the mutated crate. Mutants are numbered from 1, and 0 selects none.
const SWITCH: &str = r#"
fn active_mutant() -> usize {
    static ACTIVE: std::sync::OnceLock<usize> = std::sync::OnceLock::new();
    *ACTIVE.get_or_init(|| std::env::var("QUORATE_MUTANT").map_or(0, |n| n.parse().unwrap()))
}
"#;

const NO_MUTANT: usize = 0;

/// A test target added to the copy, so that the crate's other tests need not be compiled.
const TEST_TARGET: &str = "crates/protocols/tests/mutants.rs";
const TEST_TARGET_SOURCE: &str = r#"#[path = "it/known_bugs/mod.rs"] mod known_bugs;"#;

/// The module of the tests that the mutant list names.
const TEST_MODULE: &str = "known_bugs::correct_protocols";

#[derive(clap::Args)]
pub struct Args {
    /// Check only the mutants whose name contains this text
    #[arg(long, value_name = "TEXT")]
    only: Option<String>,
}

struct Mutant {
    name: String,
    file: String,
    /// The source text before and after `original`, which makes the location unique.
    prefix: String,
    suffix: String,
    original: String,
    replacement: String,
    /// The full name of the test that must fail.
    test: String,
}

pub fn run(sh: &Shell, args: &Args) -> Result<()> {
    let filter = args.only.as_deref().unwrap_or_default();
    check(sh, filter, &mut TestCounts::default())
}

/// Checks the mutants whose name contains `filter`. Each one that is caught counts as a passed test.
pub fn check(sh: &Shell, filter: &str, counts: &mut TestCounts) -> Result<()> {
    let mutants = read_mutants(sh)?;
    let selected: Vec<_> = (1..)
        .zip(&mutants)
        .filter(|(_, mutant)| mutant.name.contains(filter))
        .collect();
    ensure!(!selected.is_empty(), "no mutant matches `{filter}`");
    let copy = paths::scratch().join("mutants");
    sh.remove_path(&copy)?;
    let _dir = sh.push_dir(sh.create_dir(copy)?);
    write_mutated_workspace(sh, &mutants)?;

    // A failure proves nothing unless the same test exists and passes without the mutant.
    let tests: BTreeSet<_> = selected.iter().map(|(_, mutant)| &mutant.test).collect();
    let mut baseline = TestCounts::default();
    baseline.run(cargo_test(sh, NO_MUTANT).args(&tests), libtest)?;
    ensure!(
        baseline.passed as usize == tests.len(),
        "some of these tests do not exist: {tests:?}"
    );

    let mut survivors = Vec::new();
    println!("| Mutant | Test | Result |\n|---|---|---|");
    for (number, mutant) in selected {
        let failure = test_failure(sh, number, &mutant.test)?;
        let result = failure.as_deref().unwrap_or("SURVIVED");
        println!("| {} | {} | {result} |", mutant.name, mutant.test);
        if failure.is_some() {
            counts.passed += 1;
        } else {
            counts.failed += 1;
            survivors.push(&mutant.name);
        }
    }
    ensure!(survivors.is_empty(), "surviving mutants: {survivors:?}");
    Ok(())
}

/// Copies the workspace into the shell's working directory and applies all mutants.
fn write_mutated_workspace(sh: &Shell, mutants: &[Mutant]) -> Result<()> {
    let root = paths::root();
    for name in WORKSPACE_FILES {
        for file in paths::files_below(&root.join(name), &["node_modules", "target"])? {
            sh.write_file(file.strip_prefix(&root)?, sh.read_binary_file(&file)?)?;
        }
    }
    for (number, mutant) in (1..).zip(mutants) {
        let source = sh.read_file(&mutant.file)?;
        sh.write_file(&mutant.file, mutant.apply(&source, number)?)?;
    }
    let crate_root = sh.read_file(MUTATED_CRATE_ROOT)?;
    let crate_root = format!("#![allow(unused_parens)]\n{crate_root}{SWITCH}");
    sh.write_file(MUTATED_CRATE_ROOT, crate_root)?;
    Ok(sh.write_file(TEST_TARGET, TEST_TARGET_SOURCE)?)
}

/// Returns a command that runs tests with one mutant active. Append the test names.
fn cargo_test(sh: &Shell, mutant_number: usize) -> Cmd<'_> {
    // With `--workspace` and the same target directory, third-party crates get the same features
    // as in the normal test build and are reused.
    cmd!(
        sh,
        "cargo test --locked --workspace --test mutants -- --exact"
    )
    .env("CARGO_TARGET_DIR", paths::target())
    // Cargo would give the copied crates the same artifact names as the originals. It hashes
    // the wrapper into those names, so a wrapper that does nothing keeps them apart.
    .env("RUSTC_WORKSPACE_WRAPPER", "env")
    // The quick tier cuts the searches short.
    .env("QUORATE_SOAK", "1")
    .env("QUORATE_MUTANT", mutant_number.to_string())
}

/// Runs a test against a mutant. Returns a description of the failure, or `None` if it passes.
fn test_failure(sh: &Shell, mutant_number: usize, test: &str) -> Result<Option<String>> {
    let output = cargo_test(sh, mutant_number)
        .arg(test)
        .ignore_status()
        .output()?;
    let stdout = String::from_utf8_lossy(&output.stdout);
    let Some(counts) = stdout.lines().find_map(libtest) else {
        let stderr = String::from_utf8_lossy(&output.stderr);
        bail!("{test} did not finish with mutant {mutant_number}:\n{stderr}");
    };
    let panic_message = stdout
        .lines()
        .skip_while(|line| !line.contains("panicked at"))
        .nth(1);
    Ok((counts.failed > 0).then(|| panic_message.unwrap_or("failed").to_owned()))
}

fn read_mutants(sh: &Shell) -> Result<Vec<Mutant>> {
    sh.read_file(MUTANT_LIST)?
        .lines()
        .map(str::trim)
        .filter(|line| !line.is_empty() && !line.starts_with('#'))
        .map(|line| Mutant::parse(line).with_context(|| format!("in {MUTANT_LIST}: {line}")))
        .collect()
}

impl Mutant {
    /// Parses `name | file | prefix«original»suffix | replacement | test`.
    ///
    /// Within a field, `\|` stands for `|`, and `||` needs no escaping.
    fn parse(line: &str) -> Result<Self> {
        let masked = line.replace("\\|", "\0").replace("||", "\0\0");
        let fields: Vec<_> = masked
            .split('|')
            .map(|field| field.trim().replace('\0', "|"))
            .collect();
        let Ok([name, file, location, replacement, test]) = <[String; 5]>::try_from(fields) else {
            bail!("expected five fields");
        };
        let (prefix, rest) = location.split_once('«').context("missing «")?;
        let (original, suffix) = rest.split_once('»').context("missing »")?;
        Ok(Self {
            name,
            file,
            prefix: prefix.to_owned(),
            suffix: suffix.to_owned(),
            original: original.to_owned(),
            replacement,
            test: format!("{TEST_MODULE}::{test}"),
        })
    }

    /// Returns `source` with this mutant behind the switch value `number`.
    fn apply(&self, source: &str, number: usize) -> Result<String> {
        let Self {
            name,
            file,
            prefix,
            suffix,
            original,
            replacement,
            ..
        } = self;
        let location = format!("{prefix}{original}{suffix}");
        let matches = source.matches(&location).count();
        ensure!(
            matches == 1,
            "mutant `{name}`: expected `{location}` once in {file}, found it {matches} times"
        );
        let switch = format!(
            "(if crate::active_mutant() == {number} {{ {replacement} }} else {{ {original} }})"
        );
        Ok(source.replace(&location, &format!("{prefix}{switch}{suffix}")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Catches a refactoring that breaks the list without waiting for the nightly run.
    #[test]
    fn every_mutant_matches_the_source_and_names_a_test() {
        let sh = crate::shell().unwrap();
        let module = TEST_MODULE.replace("::", "/");
        let tests = sh
            .read_file(format!("crates/protocols/tests/it/{module}.rs"))
            .unwrap();
        for mutant in read_mutants(&sh).unwrap() {
            let source = sh.read_file(&mutant.file).unwrap();
            mutant.apply(&source, 1).unwrap();
            let (_, test) = mutant.test.rsplit_once("::").unwrap();
            assert!(tests.contains(&format!("fn {test}(")), "no test {test}");
        }
    }

    #[test]
    fn each_core_protocol_has_at_least_three_mutants() {
        let mutants = read_mutants(&crate::shell().unwrap()).unwrap();
        for prefixes in [
            &["vote:"][..],
            &["leaderless:", "peers:"],
            &["register:"],
            &["single Paxos:"],
            &["multi-Paxos:"],
            &["Raft:"],
        ] {
            let count = mutants
                .iter()
                .filter(|mutant| {
                    prefixes
                        .iter()
                        .any(|prefix| mutant.name.starts_with(prefix))
                })
                .count();
            assert!(count >= 3, "{prefixes:?} has {count} mutants");
        }
    }

    #[test]
    fn pipes_inside_a_field_are_not_separators() {
        let line = r"a: b | f.rs | if «x || y(\|z\| z)» { | true | t";
        let mutant = Mutant::parse(line).unwrap();
        assert_eq!(
            mutant.apply("if x || y(|z| z) {}", 7).unwrap(),
            "if (if crate::active_mutant() == 7 { true } else { x || y(|z| z) }) {}"
        );
    }
}
