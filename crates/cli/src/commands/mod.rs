//! The subcommands.

mod check;
mod completions;
mod explore;
mod export;
mod formula;
mod grade;
mod linearize;
mod link;
mod quorums;
mod raft_logs;
mod run;
mod sweep;

use std::io::Write;

use anyhow::Result;

use crate::Status;

#[derive(clap::Subcommand)]
pub enum Command {
    Run(run::Args),
    Sweep(sweep::Args),
    Merge(sweep::merge::Args),
    Explore(explore::Args),
    Linearize(linearize::Args),
    Check(check::Args),
    Grade(grade::Args),
    #[command(name = grade::child::COMMAND, hide = true)]
    GradeChild(grade::child::Args),
    Export(export::Args),
    Link(link::Args),
    Formula(formula::Args),
    Quorums(quorums::Args),
    RaftLogs(raft_logs::Args),
    Completions(completions::Args),
}

impl Command {
    pub fn run(&self, out: &mut dyn Write) -> Result<Status> {
        match self {
            Command::Run(args) => run::run(args, out),
            Command::Sweep(args) => sweep::run(args, out),
            Command::Merge(args) => sweep::merge::run(args, out),
            Command::Explore(args) => explore::run(args, out),
            Command::Linearize(args) => linearize::run(args, out),
            Command::Check(args) => check::run(args, out),
            Command::Grade(args) => grade::run(args, out),
            Command::GradeChild(args) => grade::child::run(args, out),
            Command::Export(args) => export::run(args, out),
            Command::Link(args) => link::run(args, out),
            Command::Formula(args) => formula::run(args, out),
            Command::Quorums(args) => quorums::run(args, out),
            Command::RaftLogs(args) => raft_logs::run(args, out),
            Command::Completions(args) => completions::run(args, out),
        }
    }
}
