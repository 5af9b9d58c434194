//! Grades programs in [child processes](super::child), so that none of them can stop the command or affect
//! another's grade.
//!
//! The limits here are backstops. The interpreter's own limits are deterministic, and should trigger first.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::sync::{Mutex, MutexGuard};
use std::thread;
use std::time::Duration;

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_grader::task::Report;
use serde::Serialize;

use super::child::{self, Job, Setup};
use crate::interrupt;

/// How often a wait looks for Ctrl-C. The time limit counts these polls instead of reading a clock, so
/// that suspending the command or the computer uses up none of it.
const POLLS_PER_SECOND: u32 = 10;

/// What the grading of one program may use.
#[derive(Clone, Copy)]
pub struct Limits {
    pub seconds: u32,
    pub memory_bytes: u64,
}

/// Starts processes as they are needed, and reuses them. Dropping the pool ends them.
pub struct ProcessPool {
    setup: Setup,
    limits: Limits,
    idle: Mutex<Vec<Process>>,
}

/// Why a process has returned no report.
enum JobError {
    Interrupted,
    TimedOut,
    /// It could not be started or has died, with this explanation.
    Failed(String),
}

impl ProcessPool {
    pub fn new(setup: Setup, limits: Limits) -> ProcessPool {
        ProcessPool {
            setup,
            limits,
            idle: Mutex::default(),
        }
    }

    /// Returns the report on a program or the reason why it has none, or `None` after Ctrl-C.
    pub fn grade(&self, job: &Job) -> Option<Result<Report, LocalizedMsg>> {
        let used = self.idle().pop();
        let result = match used.map(|process| self.grade_in(process, job)) {
            // Earlier programs may have left too little memory, so only the death of a new process counts.
            None | Some(Err(JobError::Failed(_))) => Process::start(&self.setup, self.limits)
                .and_then(|process| self.grade_in(process, job)),
            Some(result) => result,
        };
        match result {
            Ok(report) => Some(Ok(report)),
            Err(JobError::Interrupted) => None,
            Err(JobError::TimedOut) => Some(Err(msg!(
                "gradebook.timed_out",
                seconds = self.limits.seconds
            ))),
            Err(JobError::Failed(details)) => {
                Some(Err(msg!("gradebook.process_failed", details = details)))
            }
        }
    }

    fn grade_in(&self, mut process: Process, job: &Job) -> Result<Report, JobError> {
        process.send(job)?;
        let report = process.wait_for_report(self.limits.seconds)?;
        self.idle().push(process);
        Ok(report)
    }

    fn idle(&self) -> MutexGuard<'_, Vec<Process>> {
        self.idle.lock().expect("no holder of the lock panics")
    }
}

/// A child process, which is killed on drop.
struct Process {
    child: Child,
    /// The lines of its standard output.
    lines: Receiver<String>,
}

impl Process {
    fn start(setup: &Setup, limits: Limits) -> Result<Process, JobError> {
        let mut process =
            Process::spawn(limits).map_err(|error| JobError::Failed(error.to_string()))?;
        process.send(setup)?;
        Ok(process)
    }

    fn spawn(limits: Limits) -> io::Result<Process> {
        let mut command = Command::new(std::env::current_exe()?);
        command
            .args([child::COMMAND, &limits.memory_bytes.to_string()])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        shield_from_ctrl_c(&mut command);
        let (sender, lines) = mpsc::channel();
        let mut process = Process {
            child: command.spawn()?,
            lines,
        };
        let stdout = process.child.stdout.take().expect("it is piped");
        thread::Builder::new().spawn(move || {
            let mut lines = BufReader::new(stdout).lines().map_while(Result::ok);
            lines.try_for_each(|line| sender.send(line))
        })?;
        Ok(process)
    }

    fn send(&mut self, message: &impl Serialize) -> Result<(), JobError> {
        let line = serde_json::to_string(message).expect("a message has no maps") + "\n";
        let stdin = self.child.stdin.as_mut().expect("it is piped");
        let written = stdin.write_all(line.as_bytes());
        written.map_err(|_| self.cause_of_death())
    }

    fn wait_for_report(&mut self, max_seconds: u32) -> Result<Report, JobError> {
        let poll_interval = Duration::from_secs(1) / POLLS_PER_SECOND;
        for _ in 0..max_seconds.saturating_mul(POLLS_PER_SECOND) {
            match self.lines.recv_timeout(poll_interval) {
                Ok(line) => {
                    let report = serde_json::from_str(&line);
                    return report.map_err(|error| JobError::Failed(error.to_string()));
                }
                Err(_) if interrupt::is_requested() => return Err(JobError::Interrupted),
                Err(RecvTimeoutError::Disconnected) => return Err(self.cause_of_death()),
                Err(RecvTimeoutError::Timeout) => {}
            }
        }
        Err(JobError::TimedOut)
    }

    /// Explains why the process has closed its pipes. If Rust has aborted it, the first line of its standard
    /// error says whether the memory or the stack ran out.
    fn cause_of_death(&mut self) -> JobError {
        let mut stderr = String::new();
        if let Some(pipe) = &mut self.child.stderr {
            let _ = pipe.read_to_string(&mut stderr);
        }
        let first_line = stderr.lines().find(|line| !line.is_empty());
        JobError::Failed(match (first_line, self.child.wait()) {
            (Some(line), _) => line.to_owned(),
            (None, Ok(status)) => status.to_string(),
            (None, Err(error)) => error.to_string(),
        })
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Puts the process into a group of its own. A terminal sends Ctrl-C to the whole group of the command,
/// and the death of a child would then be blamed on its program.
fn shield_from_ctrl_c(command: &mut Command) {
    #[cfg(unix)]
    std::os::unix::process::CommandExt::process_group(command, 0);
    #[cfg(windows)]
    {
        const CREATE_NEW_PROCESS_GROUP: u32 = 0x200;
        std::os::windows::process::CommandExt::creation_flags(command, CREATE_NEW_PROCESS_GROUP);
    }
}
