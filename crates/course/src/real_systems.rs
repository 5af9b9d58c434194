//! Reference data: the quorum rules of real systems, measurements on real servers, and fact checks
//! of the source articles.
//!
//! Entries link to a scenario or lesson step that demonstrates them, where one exists.

use std::rc::Rc;
use std::sync::LazyLock;

use quorate_core::ids::{ClientId, Micros};
use quorate_core::localized::Words;
use quorate_core::op::Command;
use quorate_sim::scenario::parse::built_in;
use quorate_sim::scenario::{Scenario, catalog};
use serde::Deserialize;

use crate::lesson::Place;

/// A real system, or a use case for quorums.
#[derive(Deserialize, Debug)]
#[serde(deny_unknown_fields)]
pub struct System {
    pub id: String,
    pub name: Words,
    /// The typical write quorum.
    #[serde(default)]
    pub copies: Option<Copies>,
    /// When a write counts as committed.
    pub rule: Words,
    /// What can be lost or go wrong.
    pub lost: Words,
    /// The name of a scenario or lesson step that demonstrates the system.
    #[serde(default)]
    see: Option<String>,
    /// Additional search keywords.
    words: String,
}

/// A write quorum: `done` out of `of` replicas must store a write before it is acknowledged.
#[derive(Clone, Copy, Deserialize, Debug)]
#[serde(deny_unknown_fields)]
pub struct Copies {
    pub done: u8,
    pub of: u8,
}

/// The result of a network partition test on real servers.
///
/// Many clients wrote concurrently, half of them to a node that had just been isolated, and the
/// surviving writes were counted afterwards. Reproduce it with `cargo xtask real-servers`.
#[derive(Deserialize, Debug)]
#[serde(deny_unknown_fields)]
pub struct Tried {
    system: String,
    /// The server version and relevant settings.
    pub with: String,
    /// The date, such as `2026-12-23`.
    pub on: String,
    pub writes: u32,
    pub confirmed: u32,
    /// The number of acknowledged writes that were lost.
    pub lost: u32,
}

/// The client history recorded while replaying a scenario's schedule against real servers.
#[derive(Deserialize, PartialEq, Debug)]
#[serde(deny_unknown_fields)]
pub struct Recorded {
    scenario: String,
    /// The server version and relevant settings.
    pub with: String,
    /// The date, such as `2026-12-23`.
    pub on: String,
    /// Real seconds per scenario second. Real servers have longer timeouts than simulated ones.
    pub stretch: f64,
    /// The operations, in scenario time.
    pub saw: Vec<Operation>,
}

/// One operation in a recorded client history.
#[derive(Deserialize, PartialEq, Debug)]
#[serde(deny_unknown_fields)]
pub struct Operation {
    pub client: ClientId,
    pub command: Command,
    pub call: Micros,
    #[serde(rename = "return")]
    pub back: Micros,
    pub outcome: Outcome,
    /// The value returned by a read.
    #[serde(default)]
    pub value: Option<u32>,
}

#[derive(Clone, Copy, Deserialize, PartialEq, Eq, Debug)]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    Done,
    /// The request was rejected or timed out.
    Failed,
}

impl Recorded {
    /// Returns the recording made for exactly this scenario, if any.
    pub fn of(scenario: &Scenario) -> Option<&'static Recorded> {
        let mut all = RECORDED.iter();
        let (_, recorded) = all.find(|(played, _)| played == scenario)?;
        Some(recorded)
    }
}

/// A claim made by one of the source articles, and its fact check.
#[derive(Deserialize, Debug)]
#[serde(deny_unknown_fields)]
pub struct Claim {
    pub id: String,
    /// The one-based number of the source article.
    pub article: u8,
    pub says: Words,
    #[serde(rename = "true")]
    pub truth: Words,
    /// The name of a scenario or lesson step that tests the claim.
    #[serde(default)]
    see: Option<String>,
    /// The name of a scenario whose nodes run the article's sample code.
    #[serde(default)]
    code: Option<String>,
    /// Additional search keywords.
    words: String,
}

/// A scenario or lesson step that demonstrates an entry.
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
/// Each recording with the scenario that it replays.
static RECORDED: LazyLock<Vec<(Scenario, Recorded)>> = LazyLock::new(|| {
    let all: Vec<Recorded> = built_in(
        "recorded",
        include_str!("../../../static/library/recorded.json"),
    );
    let with_scenario = |recorded: Recorded| {
        let scenario = catalog::named(&recorded.scenario);
        (
            scenario.expect("recordings refer to built-in scenarios"),
            recorded,
        )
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

    /// Returns the partition tests run on this system.
    pub fn tried(&self) -> impl Iterator<Item = &'static Tried> {
        TRIED.iter().filter(|tried| tried.system == self.id)
    }

    /// Returns the text to match search queries against.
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

    /// Returns the text to match search queries against.
    pub fn text(&self) -> String {
        let (says, truth) = (&self.says, &self.truth);
        [&says.en, &says.zh, &truth.en, &truth.zh, &self.words]
            .map(|s| s.as_str())
            .join(" ")
    }
}

/// Resolves a scenario id, or a lesson step name such as `split/1`.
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
            assert_ne!(found, Some(None), "{id}: unknown demo {see:?}");
        }
    }

    /// The simulation must acknowledge the same operations as the real servers and return the same
    /// final reads.
    #[test]
    fn runs_come_out_as_with_real_servers() {
        /// This scenario depends on unlucky timing that did not occur on the real servers, as its
        /// description notes.
        const LUCK: &str = "zab-sync-late";
        for (scenario, recorded) in RECORDED.iter().filter(|(_, it)| it.scenario != LUCK) {
            let mut run = quorate_run::open(scenario).expect("built-in scenarios are valid");
            run.advance_to(Micros::from_millis(20_000));
            let seen = run.history(usize::MAX);
            for told in &recorded.saw {
                let later = |other: &&Operation| {
                    (other.client, other.command) == (told.client, told.command)
                };
                // Clients may repeat an operation until its result changes. Compare only the last
                // attempt.
                if recorded.saw.iter().rfind(later) != Some(told) {
                    continue;
                }
                let same = |op: &&Seen| (op.client, op.command) == (told.client, told.command);
                let ours = seen
                    .iter()
                    .rfind(same)
                    .expect("the scenario schedules every recorded operation");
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
