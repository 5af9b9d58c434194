//! Progress messages and timing for long-running steps.

use std::sync::Mutex;
use std::time::{Duration, Instant};

use anyhow::Result;

/// The summary lines of all finished steps, from all threads.
static FINISHED: Mutex<Vec<String>> = Mutex::new(Vec::new());

/// Announces a step, runs it, and records its duration for [`print_summary`].
pub fn step<T>(name: &str, work: impl FnOnce() -> Result<T>) -> Result<T> {
    run_step(name, "FAILED", work)
}

/// Runs a step that has a fallback, so that its failure is only a warning.
pub fn optional_step<T>(name: &str, work: impl FnOnce() -> Result<T>) -> Option<T> {
    run_step(name, "skipped", work)
        .inspect_err(|error| eprintln!("warning: {error:#}"))
        .ok()
}

fn run_step<T>(name: &str, error_status: &str, work: impl FnOnce() -> Result<T>) -> Result<T> {
    eprintln!("\n==> {name}");
    let start = Instant::now();
    let result = work();
    let duration = format_duration(start.elapsed());
    let status = if result.is_ok() { "ok" } else { error_status };
    eprintln!("==> {name}: {status} after {duration}");
    let line = format!("{duration:>12}  {status:<7}  {name}");
    FINISHED.lock().expect("no step panicked").push(line);
    result
}

/// Prints every finished step. Steps can overlap, so their sum can exceed `total`.
pub fn print_summary(total: Duration) {
    println!("\n==> Summary");
    for line in FINISHED.lock().expect("no step panicked").iter() {
        println!("{line}");
    }
    println!("{:>12}  total wall-clock time", format_duration(total));
}

fn format_duration(duration: Duration) -> String {
    match duration.as_secs() {
        0..60 => format!("{:.1} s", duration.as_secs_f32()),
        seconds => format!("{} min {} s", seconds / 60, seconds % 60),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_over_a_minute_are_split_into_minutes_and_seconds() {
        assert_eq!(format_duration(Duration::from_millis(1_240)), "1.2 s");
        assert_eq!(format_duration(Duration::from_secs(125)), "2 min 5 s");
    }
}
