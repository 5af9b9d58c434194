//! Set-up, serve, build and test, so that one command does each on a fresh machine.
//!
//! It uses the standard library alone: it has to build before anything else is there.

#![forbid(unsafe_code)]

mod args;
mod bench;
mod bench_targets;
mod build;
mod mutants;
mod npm;
mod one_file;
mod paths;
mod real_servers;
mod screenshots;
mod serve;
mod service_worker;
mod shell;
mod step;
mod system;
mod test;
mod test_counts;
mod tools;

use std::process::ExitCode;

use args::Args;

/// What a task gives back; the error is a sentence for the person at the keyboard.
type Result<T = ()> = std::result::Result<T, String>;

const USAGE: &str = "\
cargo xtask serve [--release] [--port N] [--host ADDRESS]
    Set up what is missing, build the page, serve it and rebuild it on every change.
cargo xtask build [--public-url /path/] [--one-file]
    Build dist/ for a static host. Without --public-url it works under any path. With --one-file there is
    also dist/quorate.html, which opens by a double-click, and which the page offers for download.
cargo xtask test [lint] [native] [browser] [e2e]
    Set up what is missing and run the tests; without a name, all of them.
cargo xtask bench [--only WORDS]
    Measure the page against its bars; only the measurements whose name has these words.
cargo xtask look [lessons] [slides] [systems] [views]
    Take pictures of everything there is to see, on one sheet, and list what is amiss in them first. A part can
    be named further: lessons/split/2, slides/5.
cargo xtask mutants [--only WORDS]
    Change the protocols for the worse, a line at a time, and see that the searches find out.
cargo xtask real redis|etcd
    Try real servers, on Linux: writes to a node that was just cut off, and how many confirmed ones are lost. The
    library's card has the record.
cargo xtask setup
    Only set up what is missing for all of the above.";

fn main() -> ExitCode {
    match run(Args::from_command_line()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(message) => {
            eprintln!("\nerror: {message}");
            ExitCode::FAILURE
        }
    }
}

fn run(mut args: Args) -> Result {
    match args.next_word().as_deref() {
        Some("serve") => serve::run(args),
        Some("build") => build::run(args),
        Some("test") => test::run(args),
        Some("bench") => bench::run(args),
        Some("look") => screenshots::run(args),
        Some("mutants") => mutants::run(args),
        Some("real") => real_servers::run(args),
        Some("setup") => {
            args.finish()?;
            // First, as it brings along what a build needs.
            tools::wasm_bindgen_test_runner()?;
            tools::for_build(tools::Kind::Release)?;
            test::set_up_all()
        }
        None | Some("help") => {
            println!("{USAGE}");
            Ok(())
        }
        Some(other) => Err(format!("there is no task `{other}`\n\n{USAGE}")),
    }
}
