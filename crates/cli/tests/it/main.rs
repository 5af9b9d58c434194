//! Tests of the `quorate` binary.

mod check;
mod exemptions;
mod explore;
mod export;
mod formula;
mod grade;
mod grade_limits;
#[cfg(unix)]
mod gradescope;
mod linearize;
mod link;
#[cfg(target_os = "linux")]
mod long_running;
mod options;
mod quorums;
mod raft_logs;
mod run;
mod stable_formats;
mod support;
mod sweep;
mod usage;
mod verdict_limits;
