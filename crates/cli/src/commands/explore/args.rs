//! The arguments of `explore`.

use std::path::PathBuf;

use anyhow::{Context, Result, ensure};
use bytesize::ByteSize;
use clap::value_parser;
use quorate_check::cluster::budgets::Budgets;
use quorate_check::model_checker::search::{Limits, SearchStrategy};
use quorate_core::ids::Micros;
use quorate_protocol_api::budget::BudgetKind;

use super::memory;
use crate::args::{key_value, millis, unknown_name};
use crate::input::Input;

const MAX_STATES: i64 = 1_000_000_000;
const DEFAULT_BEAM_WIDTH: u32 = 20_000;

/// Model check a scenario or a built-in model
///
/// Searches every interleaving of messages, timers and faults for property violations, and prints
/// a counterexample for each. In a scenario, the clients issue the planned requests, and the model
/// checker chooses the faults within the budgets. If no requests are planned, it tries short
/// sequences of reads and writes from two clients, first without faults and then with more and more.
#[derive(clap::Args)]
#[command(after_long_help = "\
Built-in models, with their default parameters:
  2pc             Two-phase commit: rms=3, symmetry=0 (1 enables symmetry reduction)
  single-copy     Unreplicated register: servers=1, clients=2
  abd             Multi-writer ABD register: servers=2, clients=2
  paxos-register  Single-decree Paxos: servers=3, clients=2
  broadcast       Bracha's broadcast with one Byzantine node: nodes=4, faulty=1 (the sender)

Budgets:
  timeouts, retries         Timers that fire, and client retries
  kills, restarts, pauses   Node crashes, restarts and pauses
  disk_losses               Lost disks
  drops, duplicates         Lost and duplicated messages
  cuts                      One-way link failures
  byzantine                 Byzantine nodes
  admin                     Admin commands from the scenario's schedule
  ticks, skews              Clock ticks and clock skew, for protocols with leases

Exit status: 0 if no violation is found within the bounds, 1 if one is, 2 on error, 130 if \
interrupted.")]
pub struct Args {
    /// Scenario file, `-` for standard input, or the name of a built-in model
    #[arg(value_name = "SCENARIO|MODEL")]
    pub target: Input,
    /// Set a parameter of the protocol or model (repeatable)
    #[arg(long, value_name = "KEY=VALUE", value_parser = key_value)]
    pub set: Vec<(String, String)>,
    /// Limit how often a kind of fault occurs, such as kills=2 (repeatable)
    #[arg(long = "budget", value_name = "NAME=N", value_parser = parse_budget)]
    budgets: Vec<(BudgetKind, u8)>,
    /// Print the report as JSON
    #[arg(long)]
    pub json: bool,

    /// Maximum number of distinct states [default: 1000000 for a plan, 20000000 for a model, and up
    /// to 200000 per pass without a plan]
    #[arg(long, value_name = "N", help_heading = "Limits")]
    #[arg(value_parser = value_parser!(u32).range(1..=MAX_STATES))]
    pub states: Option<u32>,
    /// Maximum depth; an initial state has depth 1
    #[arg(long, value_name = "N", help_heading = "Limits")]
    #[arg(value_parser = value_parser!(u32).range(1..))]
    depth: Option<u32>,
    /// Stop and report the coverage before using this much memory, such as 500MB or 8GiB [default:
    /// 75% of the available memory]
    #[arg(long, value_name = "SIZE", help_heading = "Limits")]
    max_memory: Option<ByteSize>,
    /// Stop at the first violation
    #[arg(long, help_heading = "Limits")]
    pub first: bool,

    /// Search strategy
    #[arg(long, default_value = "breadth", help_heading = "Search")]
    strategy: Strategy,
    /// States kept per level by the beam search [default: 20000]
    #[arg(long, value_name = "N", help_heading = "Search")]
    #[arg(value_parser = value_parser!(u32).range(1..=MAX_STATES))]
    width: Option<u32>,
    /// Seed for the beam search [default: 0]
    #[arg(long, value_name = "N", help_heading = "Search")]
    seed: Option<u64>,

    /// Check only this property, which needs fewer states (repeatable)
    #[arg(
        long = "property",
        value_name = "PROPERTY",
        help_heading = "Scenarios only"
    )]
    pub properties: Vec<String>,
    /// Start from the state of the simulation after this many milliseconds
    #[arg(long, value_name = "MS", value_parser = millis(), help_heading = "Scenarios only")]
    pub from: Option<Micros>,
    /// Check liveness from every state, not only where just faults and timeouts can follow
    ///
    /// Finds livelocks and, with `--property stable_leader` or `--property no_leader_disruption`, endless or
    /// unnecessary elections.
    #[arg(long, help_heading = "Scenarios only")]
    pub livelocks: bool,
    /// Save the first safety counterexample as a scenario for `quorate run`
    #[arg(long, value_name = "FILE", help_heading = "Scenarios only")]
    pub save: Option<PathBuf>,
}

#[derive(Clone, Copy, clap::ValueEnum)]
enum Strategy {
    /// Breadth-first search, which finds the shortest counterexamples
    Breadth,
    /// Beam search; not exhaustive
    Beam,
}

/// What the budgets that only some clusters can spend depend on.
#[derive(Default)]
pub struct FaultTargets {
    pub has_admin_commands: bool,
    /// The safety of the protocol depends on clocks.
    pub has_clocks: bool,
}

impl Args {
    /// Fails if an option belongs to another strategy.
    pub fn check_strategy(&self) -> Result<()> {
        ensure!(
            matches!(self.strategy, Strategy::Beam) || (self.width, self.seed) == (None, None),
            "--width and --seed need --strategy beam"
        );
        Ok(())
    }

    pub fn strategy(&self) -> SearchStrategy {
        match self.strategy {
            Strategy::Breadth => SearchStrategy::BreadthFirst,
            Strategy::Beam => SearchStrategy::Beam {
                seed: self.seed.unwrap_or(0),
                width: self.width.unwrap_or(DEFAULT_BEAM_WIDTH),
            },
        }
    }

    pub fn limits(&self, default_states: u32) -> Limits {
        Limits {
            states: self.states.unwrap_or(default_states),
            depth: self.depth.unwrap_or(u32::MAX),
            stop_at_first: self.first,
        }
    }

    /// Applies the `--budget` options. Fails if one allows a fault that cannot occur.
    pub fn budgets(&self, defaults: Budgets, targets: &FaultTargets) -> Result<Budgets> {
        let set = |budgets: Budgets, &(kind, limit): &(BudgetKind, u8)| budgets.with(kind, limit);
        let budgets = self.budgets.iter().fold(defaults, set);
        for &(kind, _) in &self.budgets {
            let (can_occur, requirement) = match kind {
                BudgetKind::Admin => (targets.has_admin_commands, "a plan with admin commands"),
                BudgetKind::Tick | BudgetKind::Skew if !targets.has_clocks => {
                    (false, "a protocol whose safety depends on clocks")
                }
                BudgetKind::Skew => (budgets.get(BudgetKind::Tick) > 0, "a budget of ticks"),
                _ => continue,
            };
            let name = kind.name();
            let is_unused = budgets.get(kind) == 0;
            ensure!(
                can_occur || is_unused,
                "--budget {name} needs {requirement}"
            );
        }
        Ok(budgets)
    }

    /// Fails if `--budget` allows a fault in a model that injects none.
    pub fn check_no_budgets(&self, model: &str) -> Result<()> {
        ensure!(
            self.budgets.iter().all(|(_, limit)| *limit == 0),
            "--budget does not apply to '{model}', whose faults are fixed"
        );
        Ok(())
    }

    pub fn memory_limit(&self) -> u64 {
        self.max_memory
            .map_or_else(memory::default_limit, |size| size.as_u64())
    }

    /// Returns `true` if an option configures a single run of the model checker, and so rules out
    /// the default workload.
    pub fn configures_single_pass(&self) -> bool {
        self.depth.is_some()
            || self.strategy() != SearchStrategy::BreadthFirst
            || !self.properties.is_empty()
            || self.from.is_some()
            || self.livelocks
    }

    pub fn has_scenario_options(&self) -> bool {
        !self.properties.is_empty() || self.from.is_some() || self.livelocks || self.save.is_some()
    }
}

fn parse_budget(text: &str) -> Result<(BudgetKind, u8)> {
    let (name, limit) = text.split_once('=').context("expected NAME=N")?;
    let kind = BudgetKind::from_name(name)
        .ok_or_else(|| unknown_name("budget", name, BudgetKind::ALL.map(BudgetKind::name)))?;
    let limit = limit.parse().context("expected a number from 0 to 255")?;
    Ok((kind, limit))
}
