//! Reference data: the quorum rules of real systems, measurements on real servers, and fact checks
//! of the *source articles*: five articles on quorums, whose claims the library examines.
//!
//! Entries link to a scenario or lesson step that demonstrates them, where one exists.

mod presentation;

use std::rc::Rc;

use quorate_content::bundle::{self, Bundled};
use quorate_core::ids::{ClientId, Micros};
use quorate_core::localized::LocalizedString;
use quorate_core::op::Command;
use quorate_run::catalog;
use quorate_sim::scenario::Scenario;
use serde::Deserialize;

use crate::lesson::StepIndex;
use presentation::Presentation;

/// A real system, or a use case for quorums.
#[derive(Deserialize, PartialEq, Debug)]
#[serde(deny_unknown_fields)]
pub struct RealSystem {
    pub id: String,
    pub name: LocalizedString,
    /// The typical write quorum.
    #[serde(default)]
    #[serde(rename = "copies")]
    pub write_quorum: Option<WriteQuorum>,
    /// When a write counts as committed.
    #[serde(rename = "rule")]
    pub commit_rule: LocalizedString,
    /// The possible data loss and other failure modes.
    #[serde(rename = "lost")]
    pub failure_modes: LocalizedString,
    /// The name of a scenario or lesson step that demonstrates the system.
    #[serde(default)]
    demo: Option<String>,
    /// Additional search keywords.
    keywords: String,
    /// The captioned run that demonstrates the system. `None` for use cases.
    #[serde(default)]
    presentation: Option<Presentation>,
}

/// A write quorum: `required` out of `replicas` nodes must store a write before it is acknowledged.
#[derive(Clone, Copy, Deserialize, PartialEq, Debug)]
#[serde(deny_unknown_fields)]
pub struct WriteQuorum {
    pub required: u8,
    pub replicas: u8,
}

/// The result of a network partition test on real servers.
///
/// Many clients wrote concurrently, half of them to a node that had just been isolated, and the
/// surviving writes were counted afterwards. Reproduce it with `cargo xtask real-servers`.
#[derive(Deserialize, Debug)]
#[serde(deny_unknown_fields)]
pub struct PartitionTest {
    /// The id of the [`RealSystem`].
    system: String,
    /// The server version and relevant settings.
    pub setup: String,
    /// The date, such as `2026-12-23`.
    pub date: String,
    /// The number of writes attempted.
    pub writes: u32,
    /// The number of writes that were acknowledged to their clients.
    #[serde(rename = "confirmed")]
    pub acknowledged: u32,
    /// The number of acknowledged writes that were lost.
    pub lost: u32,
}

/// The client history recorded while replaying a scenario's schedule against real servers.
#[derive(Deserialize, PartialEq, Debug)]
#[serde(deny_unknown_fields)]
pub struct RecordedHistory {
    /// The id of the built-in scenario.
    scenario: String,
    /// The server version and relevant settings.
    pub setup: String,
    /// The date, such as `2026-12-23`.
    pub date: String,
    /// Real seconds per scenario second. Real servers have longer timeouts than simulated ones.
    pub time_scale: f64,
    /// The operations, in scenario time.
    pub operations: Vec<RecordedOp>,
}

/// One operation in a recorded client history.
#[derive(Deserialize, PartialEq, Debug)]
#[serde(deny_unknown_fields)]
pub struct RecordedOp {
    pub client: ClientId,
    pub command: Command,
    pub called_at: Micros,
    pub returned_at: Micros,
    pub outcome: RecordedOutcome,
    /// The value returned by a read.
    #[serde(default)]
    pub value: Option<u32>,
}

#[derive(Clone, Copy, Deserialize, PartialEq, Eq, Debug)]
#[serde(rename_all = "snake_case")]
pub enum RecordedOutcome {
    Done,
    /// The request was rejected or timed out.
    Failed,
}

impl RecordedHistory {
    /// Returns the recording made for exactly this scenario, if any.
    pub fn for_scenario(scenario: &Scenario) -> Option<&'static RecordedHistory> {
        let mut recordings = RECORDINGS.iter();
        let (_, recorded) = recordings.find(|(replayed, _)| replayed == scenario)?;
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
    pub statement: LocalizedString,
    /// The assessment of the statement.
    #[serde(rename = "truth")]
    pub fact_check: LocalizedString,
    /// The name of a scenario or lesson step that tests the claim.
    #[serde(default)]
    demo: Option<String>,
    /// The name of a scenario whose nodes run the article's sample code.
    #[serde(default)]
    code_demo: Option<String>,
    /// Additional search keywords.
    keywords: String,
}

/// A scenario or lesson step that demonstrates an entry.
#[derive(Clone, PartialEq, Debug)]
pub enum DemoRef {
    Scenario(Rc<Scenario>),
    LessonStep(StepIndex),
}

pub static SYSTEMS: Bundled<Vec<RealSystem>> =
    Bundled::new(|| bundle::parse_list("library/systems"));
pub static USE_CASES: Bundled<Vec<RealSystem>> =
    Bundled::new(|| bundle::parse_list("library/uses"));
static PARTITION_TESTS: Bundled<Vec<PartitionTest>> =
    Bundled::new(|| bundle::parse_list("library/tried"));
/// Each recording with the scenario that it replays.
static RECORDINGS: Bundled<Vec<(Scenario, RecordedHistory)>> = Bundled::new(|| {
    let recordings: Vec<RecordedHistory> = bundle::parse_list("library/recorded");
    let with_scenario = |recorded: RecordedHistory| {
        let scenario = catalog::by_id(&recorded.scenario);
        (
            scenario.expect("recordings refer to built-in scenarios"),
            recorded,
        )
    };
    recordings.into_iter().map(with_scenario).collect()
});
pub static CLAIMS: Bundled<Vec<Claim>> = Bundled::new(|| bundle::parse_list("library/claims"));

impl RealSystem {
    pub fn demo(&self) -> Option<DemoRef> {
        if let Some(Presentation {
            run: Some(scenario),
            ..
        }) = &self.presentation
        {
            return Some(DemoRef::Scenario(Rc::new(scenario.clone())));
        }
        resolve_demo(self.demo.as_deref()?)
    }

    /// Returns the partition tests run on this system.
    pub fn partition_tests(&self) -> impl Iterator<Item = &'static PartitionTest> {
        PARTITION_TESTS.iter().filter(|test| test.system == self.id)
    }

    /// Returns the text to match search queries against.
    pub fn search_text(&self) -> String {
        search_text(
            [&self.name, &self.commit_rule, &self.failure_modes],
            &self.keywords,
        )
    }
}

impl Claim {
    pub fn demo(&self) -> Option<DemoRef> {
        resolve_demo(self.demo.as_deref()?)
    }

    pub fn code_demo(&self) -> Option<DemoRef> {
        resolve_demo(self.code_demo.as_deref()?)
    }

    /// Returns the text to match search queries against.
    pub fn search_text(&self) -> String {
        search_text([&self.statement, &self.fact_check], &self.keywords)
    }
}

/// Joins both translations of each text and the keywords with spaces.
fn search_text<const N: usize>(texts: [&LocalizedString; N], keywords: &str) -> String {
    let translations = texts.iter().flat_map(|text| [&*text.en, &*text.zh]);
    let parts: Vec<&str> = translations.chain([keywords]).collect();
    parts.join(" ")
}

/// Resolves a scenario id, or a lesson step name such as `partitions/1`.
fn resolve_demo(name: &str) -> Option<DemoRef> {
    if name.contains('/') {
        return StepIndex::from_name(name).map(DemoRef::LessonStep);
    }
    Some(DemoRef::Scenario(Rc::new(catalog::by_id(name)?)))
}

#[cfg(test)]
mod tests {
    use quorate_run::ClientOp;

    use super::*;

    #[test]
    fn all_demo_references_resolve() {
        let systems = SYSTEMS
            .iter()
            .chain(&*USE_CASES)
            .map(|system| (&system.id, &system.demo));
        let claims = || CLAIMS.iter();
        let claim_demos = claims().map(|claim| (&claim.id, &claim.demo));
        let code_demos = claims().map(|claim| (&claim.id, &claim.code_demo));
        for (id, demo) in systems.chain(claim_demos).chain(code_demos) {
            let found = demo.as_deref().map(resolve_demo);
            assert_ne!(found, Some(None), "{id}: unknown demo {demo:?}");
        }
    }

    /// The simulation must acknowledge the same operations as the real servers and return the same
    /// final reads.
    #[test]
    fn simulated_histories_match_real_servers() {
        /// This scenario depends on unlucky timing that did not occur on the real servers, as its
        /// description notes.
        const TIMING_DEPENDENT: &str = "zab-sync-deposed-leader";
        for (scenario, recorded) in RECORDINGS
            .iter()
            .filter(|(_, recording)| recording.scenario != TIMING_DEPENDENT)
        {
            let mut run = quorate_run::open(scenario).expect("built-in scenarios are valid");
            run.advance_to(Micros::from_millis(20_000));
            let simulated = run.history(usize::MAX);
            for real in &recorded.operations {
                let is_same_op = |other: &&RecordedOp| {
                    (other.client, other.command) == (real.client, real.command)
                };
                // Clients may repeat an operation until its result changes. Compare only the last
                // attempt.
                if recorded.operations.iter().rfind(is_same_op) != Some(real) {
                    continue;
                }
                let is_same_op =
                    |op: &&ClientOp| (op.client, op.command) == (real.client, real.command);
                let simulated_op = simulated
                    .iter()
                    .rfind(is_same_op)
                    .expect("the scenario schedules every recorded operation");
                let (outcome, value) = simulated_op.outcome();
                let is_done = real.outcome == RecordedOutcome::Done;
                assert_eq!(
                    outcome == "done",
                    is_done,
                    "{}: {real:?}",
                    recorded.scenario
                );
                assert_eq!(value, real.value, "{}: {real:?}", recorded.scenario);
            }
        }
    }

    #[test]
    fn partition_tests_have_known_systems_and_consistent_counts() {
        for test in PARTITION_TESTS.iter() {
            let mut systems = SYSTEMS.iter();
            assert!(systems.any(|system| system.id == test.system), "{test:?}");
            assert!(test.lost <= test.acknowledged && test.acknowledged <= test.writes);
        }
    }
}
