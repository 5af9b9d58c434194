//! Measures how long `quorate grade` takes for a class, and how much memory it needs.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};
use std::{env, fs, thread};

use anyhow::{Context as _, Result, ensure};
use xshell::{Shell, cmd};

use crate::paths;
use crate::step::step;

/// Right and wrong programs, in one folder per task.
const CORPUS: &str = "classroom/grader/tests/fixtures/submissions";
/// Single-decree Paxos. The two Paxos tasks take longest to grade.
const PAXOS_TASK: &str = "paxos";

const CLASS_SIZE: usize = 200;
const JOBS: &str = "2";
const POLL_INTERVAL: Duration = Duration::from_millis(50);

struct Usage {
    elapsed: Duration,
    /// Known only on Linux.
    peak_bytes: Option<u64>,
}

/// Grades two classes with the release build. Returns a line `key value` for each measurement.
pub fn measure(sh: &Shell) -> Result<String> {
    let build = cmd!(sh, "cargo build --locked --release --package quorate-cli");
    step("Build the command", || Ok(build.run()?))?;
    let corpus = paths::root().join(CORPUS);
    let all = programs_below(&corpus)?;
    // A correct program is the worst case, because no check can stop early.
    let mut paxos = programs_below(&corpus.join(PAXOS_TASK))?;
    paxos.retain(|path| paths::file_name(path).starts_with("right_"));

    let mut output = String::new();
    for (class, programs) in [("mixed", all), ("paxos", paxos)] {
        let name = format!("Grade {CLASS_SIZE} submissions ({class})");
        let usage = step(&name, || grade_class(sh, &programs))?;
        output += &format!("seconds_{class} {:.1}\n", usage.elapsed.as_secs_f64());
        let megabytes = usage
            .peak_bytes
            .map_or(f64::NAN, |bytes| bytes as f64 / 1e6);
        output += &format!("megabytes_{class} {megabytes:.0}\n");
    }
    Ok(output)
}

fn programs_below(folder: &Path) -> Result<Vec<PathBuf>> {
    let mut files = paths::files_below(folder, &[])?;
    files.retain(|path| path.extension().is_some_and(|extension| extension == "py"));
    Ok(files)
}

/// Grades a class whose students hand in `programs` in rotation.
fn grade_class(sh: &Shell, programs: &[PathBuf]) -> Result<Usage> {
    ensure!(!programs.is_empty(), "no programs found in {CORPUS}");
    let directory = tempfile::tempdir()?;
    let class = directory.path().join("class");
    let results = directory.path().join("results");
    for (student, program) in programs.iter().cycle().take(CLASS_SIZE).enumerate() {
        let task = paths::file_name(program.parent().context("a program is in a folder")?);
        let copy = class.join(task).join(format!("{student}.py"));
        sh.write_file(copy, sh.read_binary_file(program)?)?;
    }

    let binary = format!("release/quorate{}", env::consts::EXE_SUFFIX);
    let start = Instant::now();
    let mut child = Command::new(paths::target().join(binary))
        .args(["grade", "--json", "--jobs", JOBS, "--out"])
        .args([&results, &class])
        .stdin(Stdio::null())
        .spawn()?;
    let mut peak_bytes = None;
    let status = loop {
        peak_bytes = peak_bytes.max(peak_bytes_with_children(child.id()));
        match child.try_wait()? {
            Some(status) => break status,
            None => thread::sleep(POLL_INTERVAL),
        }
    };
    let elapsed = start.elapsed();
    // Status 1 only means that some programs are wrong.
    ensure!(
        matches!(status.code(), Some(0 | 1)),
        "grading failed: {status}"
    );
    let graded = sh.read_file(&results)?.lines().count();
    ensure!(
        graded == CLASS_SIZE,
        "graded {graded} of {CLASS_SIZE} submissions"
    );
    Ok(Usage {
        elapsed,
        peak_bytes,
    })
}

/// Returns the sum of the peaks of a running process and of its children, which do the grading.
fn peak_bytes_with_children(process_id: u32) -> Option<u64> {
    let mut total = peak_resident_bytes(process_id)?;
    let threads = fs::read_dir(format!("/proc/{process_id}/task")).ok()?;
    for thread in threads.flatten() {
        let children = fs::read_to_string(thread.path().join("children")).ok()?;
        let ids = children.split_whitespace().filter_map(|id| id.parse().ok());
        total += ids.filter_map(peak_resident_bytes).sum::<u64>();
    }
    Some(total)
}

/// Returns the highest resident set size that a running process has had.
fn peak_resident_bytes(process_id: u32) -> Option<u64> {
    let status = fs::read_to_string(format!("/proc/{process_id}/status")).ok()?;
    let value = status
        .lines()
        .find_map(|line| line.strip_prefix("VmHWM:"))?;
    let kibibytes: u64 = value.split_whitespace().next()?.parse().ok()?;
    Some(kibibytes * 1024)
}
