//! The scenario file format: a scenario with its description and expected outcome, which `quorate
//! run` can verify.
//!
//! Doc comments on the serialized types become descriptions in the published JSON Schema, so they
//! address file authors.

use std::collections::BTreeMap;

use quorate_core::ids::Micros;
use quorate_core::localized::Say;
use quorate_core::localized::Words;
use quorate_core::say;
use quorate_protocols::params::Params;
use serde::{Deserialize, Serialize};

use super::assertions::{Facts, check_all, check_standings};
use super::catalog::ENTRIES;
use super::quiz::Question;
#[cfg(feature = "schema")]
use super::schema;
use super::validate::{TIME_MAX, field, span};
use super::{Clients, NetworkSettings, Scenario};
use crate::action::Intervention;

pub const CAPTIONS_MAX: usize = 500;
/// The maximum length of a title, in characters.
pub(super) const TITLE_MAX: usize = 120;
/// The maximum length of a description or caption, in characters.
pub(super) const WORDS_MAX: usize = 600;
/// The maximum number of parameters, rules or properties; more than any protocol has.
const NAMES_MAX: usize = 100;

/// A scenario with its description and expected outcome. Omitted fields have their defaults.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(title = "A scenario for Quorate", transform = schema::deny_null))]
pub struct ScenarioFile {
    /// The version of the file format.
    #[cfg_attr(feature = "schema", schemars(range(min = 1, max = super::VERSION)))]
    pub version: u16,
    /// The name of the run, as menus show it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(with = "schema::Title"))]
    pub title: Option<Words>,
    /// What the run shows, in a sentence or two.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(with = "schema::Paragraph"))]
    pub about: Option<Words>,
    /// The run shows a known failure. The page lists such runs separately.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub known_failure: bool,
    /// The initial layout; a ring by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub layout: Option<Layout>,
    /// The id of the protocol to run.
    pub protocol: String,
    /// The protocol's parameters. Those left out have their defaults.
    #[serde(default)]
    #[cfg_attr(feature = "schema", schemars(extend("maxProperties" = NAMES_MAX)))]
    pub params: Params,
    /// The ids of protocol rules to disable, in order to show why they are needed.
    #[serde(default)]
    #[cfg_attr(feature = "schema", schemars(length(max = NAMES_MAX)))]
    pub broken_rules: Vec<String>,
    /// The seed for all random choices. The same seed always produces the same run.
    #[serde(default)]
    #[cfg_attr(feature = "schema", schemars(range(max = u64::MAX)))]
    pub seed: u64,
    #[serde(default)]
    pub network: NetworkSettings,
    #[serde(default)]
    pub clients: Clients,
    /// The actions to apply to the cluster, sorted by time.
    #[serde(default)]
    #[cfg_attr(feature = "schema", schemars(length(max = super::validate::PLAN_MAX)))]
    pub plan: Vec<Intervention>,
    /// The id of a built-in scenario to show side by side. Its setup runs this file's actions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub beside: Option<String>,
    /// Captions, sorted by time.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "schema", schemars(length(max = CAPTIONS_MAX)))]
    pub captions: Vec<Caption>,
    /// A question for which the run pauses. The file then needs a title.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub question: Option<Question>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expect: Option<Expect>,
}

/// How the page arranges the cluster.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Layout {
    /// The nodes form a circle.
    #[default]
    Ring,
    /// Rows for the client, the coordinator, the nodes and the commit.
    Chart,
    /// One row for each node, showing its log.
    Logs,
}

impl Layout {
    pub const ALL: [Layout; 3] = [Layout::Ring, Layout::Chart, Layout::Logs];

    /// Returns the name used in files, URLs and commands.
    pub fn word(self) -> &'static str {
        match self {
            Layout::Ring => "ring",
            Layout::Chart => "chart",
            Layout::Logs => "logs",
        }
    }

    pub fn named(word: &str) -> Option<Layout> {
        Layout::ALL.into_iter().find(|layout| layout.word() == word)
    }
}

/// A sentence that is shown from a given time until the next caption.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(extend("anyOf" = [{ "required": ["en"] }, { "required": ["zh"] }])))]
pub struct Caption {
    pub at: Micros,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    #[cfg_attr(feature = "schema", schemars(length(min = 1, max = WORDS_MAX)))]
    pub en: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    #[cfg_attr(feature = "schema", schemars(length(min = 1, max = WORDS_MAX)))]
    pub zh: String,
}

/// The expected outcome, which `quorate run --check` verifies.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Expect {
    /// How long to run.
    pub until: Micros,
    /// The expected status of each property. Safety properties that are left out must hold.
    #[serde(default)]
    #[cfg_attr(
        feature = "schema",
        schemars(with = "BTreeMap<String, schema::PropertyStatus>")
    )]
    pub promises: BTreeMap<String, String>,
    /// What must be true at certain moments.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "schema", schemars(length(max = super::assertions::FACTS_MAX)))]
    pub moments: Vec<Facts>,
    /// How many operations must have been answered by the end.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub answered: Option<u32>,
    /// The hash of the run, for files that must replay exactly.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(pattern("^[0-9a-f]{16}$")))]
    pub hash: Option<String>,
}

impl ScenarioFile {
    /// Wraps a scenario in a file without description or expectations.
    pub fn of(scenario: Scenario) -> ScenarioFile {
        ScenarioFile {
            version: scenario.version,
            title: None,
            about: None,
            known_failure: false,
            layout: None,
            protocol: scenario.protocol,
            params: scenario.params,
            broken_rules: scenario.broken_rules,
            seed: scenario.seed,
            network: scenario.network,
            clients: scenario.clients,
            plan: scenario.plan,
            beside: None,
            captions: Vec::new(),
            question: None,
            expect: None,
        }
    }

    pub fn scenario(&self) -> Scenario {
        Scenario {
            version: self.version,
            protocol: self.protocol.clone(),
            params: self.params.clone(),
            broken_rules: self.broken_rules.clone(),
            seed: self.seed,
            network: self.network,
            clients: self.clients,
            plan: self.plan.clone(),
        }
    }

    /// Validates the texts, the quiz and the expectations. The scenario itself is validated by
    /// [`Scenario::check`].
    pub fn check(&self) -> Result<(), Say> {
        for (name, words, most) in [
            ("/title", &self.title, TITLE_MAX),
            ("/about", &self.about, WORDS_MAX),
        ] {
            if let Some(words) = words {
                check_words(name, &words.en, &words.zh, most)?;
            }
        }
        let few = |name, count, most| {
            field(name, count <= most, || {
                say!("error.too_many", most = most as u32)
            })
        };
        few("/params", self.params.len(), NAMES_MAX)?;
        few("/broken_rules", self.broken_rules.len(), NAMES_MAX)?;
        let is_known = |id: &String| ENTRIES.iter().any(|entry| entry.id == id);
        field("/beside", self.beside.as_ref().is_none_or(is_known), || {
            say!("file.no_run")
        })?;
        check_captions(&self.captions)?;
        if let Some(question) = &self.question {
            // The quiz card displays the title.
            field("/title", self.title.is_some(), || say!("file.missing"))?;
            question.check()?;
        }
        self.expect.as_ref().map_or(Ok(()), Expect::check)
    }
}

impl Expect {
    fn check(&self) -> Result<(), Say> {
        span("/expect/until", self.until, Micros::ZERO, TIME_MAX)?;
        let promises = self.promises.len() <= NAMES_MAX;
        field("/expect/promises", promises, || {
            say!("error.too_many", most = NAMES_MAX as u32)
        })?;
        check_standings("/expect/promises", &self.promises)?;
        check_all("/expect/moments", &self.moments, self.until)?;
        let is_hash = |hash: &String| {
            hash.len() == 16 && hash.bytes().all(|b| matches!(b, b'0'..=b'9' | b'a'..=b'f'))
        };
        field(
            "/expect/hash",
            self.hash.as_ref().is_none_or(is_hash),
            || say!("file.no_hash"),
        )
    }
}

/// Checks that the captions are sorted by time and have valid text.
pub fn check_captions(captions: &[Caption]) -> Result<(), Say> {
    field("/captions", captions.len() <= CAPTIONS_MAX, || {
        say!("error.too_many", most = CAPTIONS_MAX as u32)
    })?;
    let late = captions.windows(2).position(|two| two[0].at > two[1].at);
    if let Some(late) = late {
        return field(&format!("/captions/{}/at", late + 1), false, || {
            say!("error.not_sorted")
        });
    }
    for (number, caption) in captions.iter().enumerate() {
        let name = format!("/captions/{number}");
        span(&format!("{name}/at"), caption.at, Micros::ZERO, TIME_MAX)?;
        check_words(&name, &caption.en, &caption.zh, WORDS_MAX)?;
    }
    Ok(())
}

/// Checks that a text exists in at least one language, is short enough and has no control
/// characters.
pub fn check_words(name: &str, en: &str, zh: &str, most: usize) -> Result<(), Say> {
    field(name, !(en.is_empty() && zh.is_empty()), || {
        say!("file.no_words")
    })?;
    for words in [en, zh] {
        let found = words.chars().count();
        field(name, found <= most, || {
            say!("file.long_words", most = most as u32, found = found as u32)
        })?;
        field(name, words.chars().all(|c| !c.is_control()), || {
            say!("file.control")
        })?;
    }
    Ok(())
}
