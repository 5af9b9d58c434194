//! What is known besides lessons and runs: how real systems decide, and what the source articles say
//! that is not so. Each names a run that shows it, where one can.

use std::rc::Rc;
use std::sync::LazyLock;

use quorate_core::ids::{ClientId, Micros};
use quorate_core::localized::Words;
use quorate_core::op::Command;
use quorate_sim::scenario::parse::built_in;
use quorate_sim::scenario::{Scenario, catalog};
use serde::Deserialize;

use crate::lesson::Place;

/// A system that people use, or something that they need one for.
#[derive(Deserialize, Debug)]
#[serde(deny_unknown_fields)]
pub struct System {
    pub id: String,
    pub name: Words,
    /// How many copies usually have it by then.
    #[serde(default)]
    pub copies: Option<Copies>,
    /// What counts as done.
    pub rule: Words,
    /// What can be lost, or go wrong.
    pub lost: Words,
    #[serde(default)]
    see: Option<String>,
    /// What people may look for besides.
    words: String,
}

/// So many copies of so many must have a write before it is done.
#[derive(Clone, Copy, Deserialize, Debug)]
#[serde(deny_unknown_fields)]
pub struct Copies {
    pub done: u8,
    pub of: u8,
}

/// What came of it when real servers were tried: many clients wrote at once, half of them to a node that
/// had just been cut off, and later it was looked what was left. `cargo xtask real-servers` does it again.
#[derive(Deserialize, Debug)]
#[serde(deny_unknown_fields)]
pub struct Tried {
    system: String,
    /// The version, and settings that matter.
    pub with: String,
    /// The day, as `2026-12-23`.
    pub on: String,
    pub writes: u32,
    pub confirmed: u32,
    /// So many of those that were confirmed.
    pub lost: u32,
}

/// What clients of real servers saw when the plan of a scenario was played with them.
#[derive(Deserialize, PartialEq, Debug)]
#[serde(deny_unknown_fields)]
pub struct Recorded {
    scenario: String,
    pub with: String,
    /// The day, as `2026-12-23`.
    pub on: String,
    /// Their time-outs are longer than those of a run: so many real seconds were one of the scenario.
    pub stretch: f64,
    /// In the times of the scenario.
    pub saw: Vec<Operation>,
}

/// One operation as a client of real servers saw it.
#[derive(Deserialize, PartialEq, Debug)]
#[serde(deny_unknown_fields)]
pub struct Operation {
    pub client: ClientId,
    pub command: Command,
    pub call: Micros,
    #[serde(rename = "return")]
    pub back: Micros,
    pub outcome: Outcome,
    /// What was read.
    #[serde(default)]
    pub value: Option<u32>,
}

#[derive(Clone, Copy, Deserialize, PartialEq, Eq, Debug)]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    Done,
    /// It was refused, or nobody answered in time.
    Failed,
}

impl Recorded {
    /// The record of this very run, if there is one.
    pub fn of(scenario: &Scenario) -> Option<&'static Recorded> {
        let mut all = RECORDED.iter();
        let (_, recorded) = all.find(|(played, _)| played == scenario)?;
        Some(recorded)
    }
}

/// Something that an article says, and what is true of it.
#[derive(Deserialize, Debug)]
#[serde(deny_unknown_fields)]
pub struct Claim {
    pub id: String,
    pub article: u8,
    pub says: Words,
    #[serde(rename = "true")]
    pub truth: Words,
    #[serde(default)]
    see: Option<String>,
    /// The run in which nodes run the article's code.
    #[serde(default)]
    code: Option<String>,
    words: String,
}

/// Where something can be seen.
#[derive(Clone, PartialEq, Debug)]
pub enum Seen {
    Run(Rc<Scenario>),
    Beat(Place),
}

pub static SYSTEMS: LazyLock<Vec<System>> = LazyLock::new(|| {
    built_in(
        "systems",
        include_str!("../../../static/library/systems.json"),
    )
});
pub static USES: LazyLock<Vec<System>> =
    LazyLock::new(|| built_in("uses", include_str!("../../../static/library/uses.json")));
static TRIED: LazyLock<Vec<Tried>> =
    LazyLock::new(|| built_in("tried", include_str!("../../../static/library/tried.json")));
/// Each with its scenario.
static RECORDED: LazyLock<Vec<(Scenario, Recorded)>> = LazyLock::new(|| {
    let all: Vec<Recorded> = built_in(
        "recorded",
        include_str!("../../../static/library/recorded.json"),
    );
    let with_scenario = |recorded: Recorded| {
        let scenario = catalog::named(&recorded.scenario);
        (scenario.expect("a test looks for it"), recorded)
    };
    all.into_iter().map(with_scenario).collect()
});
pub static CLAIMS: LazyLock<Vec<Claim>> = LazyLock::new(|| {
    built_in(
        "claims",
        include_str!("../../../static/library/claims.json"),
    )
});

impl System {
    pub fn seen(&self) -> Option<Seen> {
        seen(self.see.as_deref()?)
    }

    /// What was tried with real servers of it.
    pub fn tried(&self) -> impl Iterator<Item = &'static Tried> {
        TRIED.iter().filter(|tried| tried.system == self.id)
    }

    /// All that a search may find it by.
    pub fn text(&self) -> String {
        let (name, rule, lost) = (&self.name, &self.rule, &self.lost);
        [
            &name.en,
            &name.zh,
            &rule.en,
            &rule.zh,
            &lost.en,
            &lost.zh,
            &self.words,
        ]
        .map(|s| s.as_str())
        .join(" ")
    }
}

impl Claim {
    pub fn seen(&self) -> Option<Seen> {
        seen(self.see.as_deref()?)
    }

    pub fn code(&self) -> Option<Seen> {
        seen(self.code.as_deref()?)
    }

    /// All that a search may find it by.
    pub fn text(&self) -> String {
        let (says, truth) = (&self.says, &self.truth);
        [&says.en, &says.zh, &truth.en, &truth.zh, &self.words]
            .map(|s| s.as_str())
            .join(" ")
    }
}

/// A run by its name, or a beat of a lesson as `split/1`.
fn seen(name: &str) -> Option<Seen> {
    if name.contains('/') {
        return Place::named(name).map(Seen::Beat);
    }
    let entry = catalog::ENTRIES.iter().find(|entry| entry.id == name)?;
    Some(Seen::Run(Rc::new(entry.scenario())))
}

#[cfg(test)]
mod tests {
    use quorate_run::view_model::Seen;

    use super::*;

    #[test]
    fn everything_that_is_named_can_be_seen() {
        let systems = SYSTEMS
            .iter()
            .chain(&*USES)
            .map(|system| (&system.id, &system.see));
        let claims = || CLAIMS.iter();
        let runs = claims().map(|claim| (&claim.id, &claim.see));
        let code = claims().map(|claim| (&claim.id, &claim.code));
        for (id, see) in systems.chain(runs).chain(code) {
            let found = see.as_deref().map(seen);
            assert_ne!(found, Some(None), "{id}: {see:?} is not there");
        }
    }

    /// Real servers confirm what ours confirm, and the last that a client reads is the same.
    #[test]
    fn runs_come_out_as_with_real_servers() {
        /// It takes bad luck, which the real one did not have. The run says so.
        const LUCK: &str = "zab-sync-late";
        for (scenario, recorded) in RECORDED.iter().filter(|(_, it)| it.scenario != LUCK) {
            let mut run = quorate_run::open(scenario).expect("it is in the catalogue");
            run.advance_to(Micros::from_millis(20_000));
            let seen = run.history(usize::MAX);
            for told in &recorded.saw {
                let later = |other: &&Operation| {
                    (other.client, other.command) == (told.client, told.command)
                };
                // What was asked again and again until it changed: the last is what counts.
                if recorded.saw.iter().rfind(later) != Some(told) {
                    continue;
                }
                let same =
                    |seen: &&Seen| (seen.client, seen.command) == (told.client, told.command);
                let ours = seen.iter().rfind(same).expect("it is in the plan");
                let (outcome, value) = ours.outcome();
                let is_done = told.outcome == Outcome::Done;
                assert_eq!(
                    outcome == "done",
                    is_done,
                    "{}: {told:?}",
                    recorded.scenario
                );
                assert_eq!(value, told.value, "{}: {told:?}", recorded.scenario);
            }
        }
    }

    #[test]
    fn what_was_tried_belongs_to_a_system_and_adds_up() {
        for tried in TRIED.iter() {
            let mut systems = SYSTEMS.iter();
            assert!(systems.any(|system| system.id == tried.system), "{tried:?}");
            assert!(tried.lost <= tried.confirmed && tried.confirmed <= tried.writes);
        }
    }
}
