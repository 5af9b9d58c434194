//! Progress display and Ctrl-C. These tests read `/proc`, so they run on Linux only.

use std::fs::File;
use std::io::Read;
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use assert_cmd::assert::{Assert, OutputAssertExt};
use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;
use predicates::str::contains;
use serde_json::json;
use tempfile::TempDir;

use crate::support::{
    AssertExt, BINARY, STALE_READ_HISTORY, directory_with, endless_task, quorate, read, repo_path,
    scenario, task_solution,
};

/// The number of programs to grade and of task files to check.
const COPIES: usize = 500;
/// The CPU time, in ticks of 10 ms, after which a command has partial results.
const BUSY_CPU_TICKS: u64 = 15;

const SWEEP: &[&str] = &["sweep", "scenario.json", "--seeds", "11..10000000"];
const EXPLORE: &[&str] = &["explore", "2pc", "--set", "rms=12"];
const LINEARIZE: &[&str] = &["linearize", "history.jsonl", "--model", "cas"];
const GRADE: &[&str] = &["grade", "durability", "."];
const GRADE_ENDLESS: &[&str] = &[
    "grade",
    "--task",
    "endless.task",
    "0.py",
    "1.py",
    "--jobs",
    "2",
];
const CHECK: &[&str] = &["check", "."];

/// Creates inputs that keep each of the commands above busy for a long time.
fn workload() -> TempDir {
    let directory = directory_with(&[
        ("scenario.json", &read(scenario("vote-partition"))),
        ("history.jsonl", &hard_history()),
        ("endless.task", &endless_task()),
        ("0.py", &task_solution("01-durability")),
        (
            "0.json",
            &read(repo_path("static/tasks/01-durability.json")),
        ),
    ]);
    for extension in ["py", "json"] {
        let path = |copy: usize| directory.path().join(format!("{copy}.{extension}"));
        for copy in 1..COPIES {
            std::fs::hard_link(path(0), path(copy)).expect("the directory is writable");
        }
    }
    directory
}

/// Returns a history that is slow to check. Its first key is easy. Each other key has a concurrent
/// compare-and-set for every ordered pair of seven values, and then an impossible read, which only
/// an exhaustive search can detect.
fn hard_history() -> String {
    let mut lines: Vec<String> = STALE_READ_HISTORY.lines().take(3).map(Into::into).collect();
    for key in 0..20 {
        let mut push = |op: &str, arg, result, call: u32| {
            let operation = json!({
                "client": 0, "key": key, "op": op, "arg": arg, "result": result,
                "call": call, "return": call + 1,
            });
            lines.push(operation.to_string());
        };
        push("write", json!(0), json!(null), 0);
        for from in 0..7 {
            for to in (0..7).filter(|to| *to != from) {
                push("cas", json!([from, to]), json!(true), 10);
            }
        }
        push("read", json!(null), json!(1), 20);
    }
    lines.join("\n")
}

/// A running command, which is killed if the test fails.
struct Process {
    child: Option<Child>,
    /// The command's working directory, which is deleted on drop.
    _directory: TempDir,
}

impl Process {
    fn spawn(args: &[&str], options: &[&str], stderr: impl Into<Stdio>) -> Process {
        let directory = workload();
        let child = Command::new(BINARY)
            .args(args)
            .args(options)
            .current_dir(directory.path())
            .process_group(0)
            .env("TERM", "xterm")
            .env_remove("NO_COLOR")
            .stdout(Stdio::piped())
            .stderr(stderr)
            .spawn()
            .expect("the binary starts");
        Process {
            child: Some(child),
            _directory: directory,
        }
    }

    fn id(&self) -> u32 {
        self.child.as_ref().expect("the process is running").id()
    }

    fn proc_file(&self, name: &str) -> String {
        read(format!("/proc/{}/{name}", self.id()))
    }

    fn handles_sigint(&self) -> bool {
        let status = self.proc_file("status");
        let mask = status.lines().find_map(|line| line.strip_prefix("SigCgt:"));
        let mask = u64::from_str_radix(mask.expect("the field exists").trim(), 16);
        mask.expect("the mask is hexadecimal") & (1 << (Signal::SIGINT as u32 - 1)) != 0
    }

    /// Returns the ids of the processes that the command has started.
    fn children(&self) -> Vec<u32> {
        let parent = Some(self.id().to_string());
        let entries = std::fs::read_dir("/proc").expect("it is mounted").flatten();
        let ids = entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok());
        ids.filter(|id| stat_field(*id, PARENT_FIELD) == parent)
            .collect()
    }

    /// Returns the user CPU time of the command and its children in clock ticks, which are 10 ms each.
    fn cpu_ticks(&self) -> u64 {
        let ids = self.children().into_iter().chain([self.id()]);
        ids.filter_map(|id| stat_field(id, UTIME_FIELD)?.parse::<u64>().ok())
            .sum()
    }

    /// Waits until the command has done some work. Measuring CPU time keeps this independent of the
    /// load on the machine.
    fn wait_until_busy(&self) {
        wait_until(|| self.handles_sigint());
        let start = self.cpu_ticks();
        wait_until(|| self.cpu_ticks() >= start + BUSY_CPU_TICKS);
    }

    /// Signals the whole process group, as a terminal does.
    fn send_sigint(&self) {
        killpg(Pid::from_raw(self.id() as i32), Signal::SIGINT).expect("the process exists");
    }

    fn finish(mut self) -> Assert {
        let child = self.child.take().expect("the process is running");
        child.wait_with_output().expect("it exits").assert()
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        if let Some(child) = &mut self.child {
            let _ = child.kill();
            let _ = child.wait();
        }
    }
}

const STATE_FIELD: usize = 0;
const PARENT_FIELD: usize = 1;
const UTIME_FIELD: usize = 11;

/// Returns one of the fields after the name in a process's `stat` file, or `None` if the process is gone.
fn stat_field(id: u32, index: usize) -> Option<String> {
    let stat = std::fs::read_to_string(format!("/proc/{id}/stat")).ok()?;
    let (_, fields) = stat.rsplit_once(") ")?;
    fields.split(' ').nth(index).map(str::to_owned)
}

/// A zombie has ended too, although nobody may collect its status in a container.
fn has_ended(id: u32) -> bool {
    stat_field(id, STATE_FIELD).is_none_or(|state| state == "Z")
}

fn wait_until(condition: impl Fn() -> bool) {
    let deadline = Instant::now() + Duration::from_secs(60);
    while !condition() {
        assert!(Instant::now() < deadline, "timed out");
        std::thread::sleep(Duration::from_millis(5));
    }
}

/// Interrupts a command, and checks that it exits with status 130 and wrote no progress bar to its
/// piped output.
fn interrupt(args: &[&str], options: &[&str]) -> Assert {
    let process = Process::spawn(args, options, Stdio::piped());
    process.wait_until_busy();
    process.send_sigint();
    let result = process.finish().code(130);
    let stderr = String::from_utf8_lossy(&result.get_output().stderr);
    let is_expected =
        |line: &str| line.starts_with("stopping;") || line.starts_with("interrupted:");
    assert!(stderr.trim().lines().all(is_expected), "{stderr}");
    result
}

#[test]
fn interrupted_sweep_reports_a_prefix_of_the_seeds() {
    let result = interrupt(SWEEP, &["--json", "--jobs", "3"]);
    let first = 11; // as in `SWEEP`
    let last = first - 1 + result.json()["runs"].as_u64().unwrap();
    let result = result.stderr(contains(format!("seeds {}..10000000 ", last + 1)));
    quorate(&["sweep", &scenario("vote-partition"), "--json"])
        .arg(format!("--seeds={first}..{last}"))
        .assert()
        .stdout(result.text());
}

#[test]
fn interrupted_explore_reports_coverage() {
    let report = interrupt(EXPLORE, &["--json"]).json();
    assert_eq!(report["stopped_by"], "interrupt");
    assert_eq!(report["complete"], false);
    assert!(report["unique"].as_u64() > Some(1), "{report}");
}

#[test]
fn interrupted_linearize_reports_checked_keys() {
    let report = interrupt(LINEARIZE, &["--json"]).json();
    assert_eq!(report["interrupted"], true);
    assert_eq!(report["linearizable"], json!(null));
    assert!(report["keys_checked"].as_u64() >= Some(1), "{report}");
}

#[test]
fn interrupted_grade_reports_graded_programs() {
    let terminal = nix::pty::openpty(None, None).unwrap();
    let process = Process::spawn(GRADE, &["--jobs", "1", "--seeds", "1"], terminal.slave);
    let mut stderr = File::from(terminal.master);
    read_until_matches(&mut stderr, |text| {
        text.matches("/500 programs").count() > text.matches(" 0/500 programs").count()
    });
    process.send_sigint();
    let text = process.finish().code(130).text();
    let graded = text.matches("  solved  ").count();
    assert!((1..COPIES).contains(&graded), "{graded}");
    assert!(!text.contains("  not graded  "), "{text}");
    read_until(
        &mut stderr,
        &format!("graded {graded} of {COPIES} programs"),
    );
}

#[test]
fn interrupted_grade_does_not_wait_for_the_programs_in_progress() {
    interrupt(GRADE_ENDLESS, &[]).stderr(contains("graded 0 of 2 programs"));
}

#[test]
fn children_of_grade_end_when_it_is_killed() {
    let process = Process::spawn(GRADE_ENDLESS, &[], Stdio::null());
    wait_until(|| process.children().len() == 2);
    process.wait_until_busy();
    let children = process.children();
    drop(process);
    wait_until(|| children.iter().copied().all(has_ended));
}

#[test]
fn jobs_option_sets_the_number_of_grading_processes() {
    let process = Process::spawn(GRADE, &["--jobs", "3"], Stdio::null());
    wait_until(|| process.children().len() >= 3);
    process.wait_until_busy();
    assert_eq!(process.children().len(), 3);
}

#[test]
fn interrupted_check_reports_checked_files() {
    let result = interrupt(CHECK, &["--jobs", "1"]);
    let checked = result.text().matches(": ok\n").count();
    assert!((1..COPIES).contains(&checked), "{checked}");
    result.stderr(contains(format!("checked {checked} of ")));
}

#[test]
fn second_sigint_exits_without_results() {
    let slow_task = repo_path("static/tasks/05-read-write-back.json");
    let (mut stderr, writer) = std::io::pipe().unwrap();
    let process = Process::spawn(&["check"], &[slow_task.to_str().unwrap()], writer);
    process.wait_until_busy();
    process.send_sigint();
    read_until(&mut stderr, "press Ctrl-C again");
    process.send_sigint();
    process.finish().code(130).stdout("");
}

#[test]
fn jobs_option_sets_the_number_of_threads() {
    for args in [SWEEP, CHECK] {
        let thread_count = |jobs| {
            let process = Process::spawn(args, &["--jobs", jobs], Stdio::null());
            process.wait_until_busy();
            let threads = std::fs::read_dir(format!("/proc/{}/task", process.id()));
            threads.unwrap().count()
        };
        assert_eq!(thread_count("4"), thread_count("1") + 3, "{args:?}");
    }
}

#[test]
fn progress_is_drawn_on_a_terminal() {
    for (args, progress) in [
        (SWEEP, "/9,999,990 runs"),
        (EXPLORE, " queued, depth "),
        (LINEARIZE, "/21 keys checked"),
        (GRADE, "/500 programs"),
        (CHECK, "/501 files"),
    ] {
        let terminal = nix::pty::openpty(None, None).unwrap();
        let _process = Process::spawn(args, &[], terminal.slave);
        read_until(&mut File::from(terminal.master), progress);
    }
}

/// Reads until `text` has appeared. Panics if the stream ends first.
fn read_until(stream: &mut impl Read, text: &str) {
    read_until_matches(stream, |received| received.contains(text));
}

fn read_until_matches(stream: &mut impl Read, is_match: impl Fn(&str) -> bool) {
    let mut received = Vec::new();
    while !is_match(&String::from_utf8_lossy(&received)) {
        let mut buffer = [0; 1024];
        let count = stream.read(&mut buffer).unwrap_or(0);
        assert!(
            count > 0,
            "the stream ended after {:?}",
            String::from_utf8_lossy(&received)
        );
        received.extend(&buffer[..count]);
    }
}
