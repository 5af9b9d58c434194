//! The child process in which `quorate grade` runs students' programs.
//!
//! It reads a [`Setup`] and then any number of [`Job`]s from standard input, and answers each job with a
//! [`Report`] on standard output. Every message is one line of JSON.

use std::io::{self, Write};
use std::num::NonZeroU8;
use std::sync::mpsc::{self, Receiver, Sender};
use std::thread;

use anyhow::{Context, Result, anyhow};
use quorate_core::i18n::{Lang, render};
use quorate_grader::task::{self, Report, Seeds, Task};
use serde::{Deserialize, Serialize};

use crate::Status;

/// The name of the hidden subcommand.
pub const COMMAND: &str = "internal-grader";

/// The stack of the grading thread. That of the main thread differs between platforms.
const STACK_BYTES: usize = 8 << 20;

#[derive(clap::Args)]
pub struct Args {
    /// The limit on the address space, where there can be one
    max_memory_bytes: u64,
}

/// What all jobs have in common.
#[derive(Serialize, Deserialize)]
pub struct Setup {
    /// The contents of the task files. Such a task replaces a built-in one with the same id.
    pub task_files: Vec<Vec<u8>>,
    pub first_seed: u64,
    pub seed_count: NonZeroU8,
}

#[derive(Serialize, Deserialize)]
pub struct Job {
    pub task_id: String,
    pub program: String,
}

pub fn run(args: &Args, out: &mut dyn Write) -> Result<Status> {
    limit_memory(args.max_memory_bytes).context("cannot limit the memory")?;
    let (line_sender, lines) = mpsc::channel();
    let (report_sender, reports) = mpsc::channel();
    thread::Builder::new()
        .spawn(move || forward_input_or_exit(&line_sender))
        .context("cannot start a thread")?;
    let grader = thread::Builder::new()
        .name("grader".to_owned())
        .stack_size(STACK_BYTES)
        .spawn(move || grade_jobs(&lines, &report_sender))
        .context("cannot start a thread")?;
    for report in reports {
        writeln!(out, "{}", serde_json::to_string(&report)?)?;
        out.flush()?;
    }
    grader
        .join()
        .map_err(|_| anyhow!("the grader panicked"))??;
    Ok(Status::Success)
}

/// Ends the process as soon as standard input is closed, even in the middle of a job. The operating system
/// closes it however the parent ends, so this process never outlives it.
fn forward_input_or_exit(lines: &Sender<String>) {
    for line in io::stdin().lines().map_while(Result::ok) {
        // If the grading thread has failed, the main thread reports that.
        let _ = lines.send(line);
    }
    std::process::exit(Status::Success as i32);
}

fn grade_jobs(lines: &Receiver<String>, reports: &Sender<Report>) -> Result<()> {
    let setup: Setup = serde_json::from_str(&lines.recv()?)?;
    let seeds = Seeds {
        first: setup.first_seed,
        count: setup.seed_count,
    };
    let tasks = setup.task_files.iter().map(|file| task::parse(file));
    let tasks: Vec<Task> = tasks
        .collect::<Result<_, _>>()
        .map_err(|message| anyhow!(render(&message, Lang::En)))?;
    for line in lines {
        let job: Job = serde_json::from_str(&line)?;
        let task = tasks.iter().find(|task| task.id == job.task_id);
        let task = task.or_else(|| task::find(&job.task_id));
        let task = task.context("the task is unknown")?;
        reports.send(task.grade(&job.program, seeds))?;
    }
    Ok(())
}

/// Whether [`limit_memory`] has any effect. macOS does not enforce the limit, and Windows has no safe API for one.
pub const CAN_LIMIT_MEMORY: bool = cfg!(target_os = "linux");

/// Limits the address space of this process, unless it has inherited a lower limit.
#[cfg(target_os = "linux")]
fn limit_memory(bytes: u64) -> io::Result<()> {
    use nix::sys::resource::{Resource, getrlimit, rlim_t, setrlimit};

    let bytes = usize::try_from(bytes).unwrap_or(usize::MAX) as rlim_t;
    let (soft, hard) = getrlimit(Resource::RLIMIT_AS)?;
    setrlimit(Resource::RLIMIT_AS, soft.min(bytes), hard)?;
    // A class could otherwise fill the disk with core dumps.
    Ok(setrlimit(Resource::RLIMIT_CORE, 0, 0)?)
}

#[cfg(not(target_os = "linux"))]
fn limit_memory(_bytes: u64) -> io::Result<()> {
    Ok(())
}
