//! The scenario file format: a scenario with its description and expected outcome, which `quorate
//! run` can verify.
//!
//! Doc comments on the serialized types become descriptions in the published JSON Schema, so they
//! address file authors.

use std::collections::BTreeMap;

use quorate_core::ids::Micros;
use quorate_core::localized::{LocalizedMsg, LocalizedString};
use quorate_core::msg;
use quorate_protocol_api::initial_state::InitialState;
use quorate_protocol_api::params::Params;
use serde::{Deserialize, Serialize};

use super::assertions::{Assertions, PropertyStatus, validate_assertions};
use super::quiz::Quiz;
#[cfg(feature = "schema")]
use super::schema;
use super::validate::{MAX_TIME, ensure_at_most, ensure_field, ensure_time_in_range};
use super::{ClientSettings, NetworkSettings, Scenario};
use crate::action::TimedAction;

pub(crate) const MAX_CAPTIONS: usize = 500;
/// The maximum length of a title, in characters.
pub(super) const MAX_TITLE_CHARS: usize = 120;
/// The maximum length of a description or caption, in characters.
pub const MAX_TEXT_CHARS: usize = 600;
/// The maximum number of parameters, rules or properties; more than any protocol has.
const MAX_NAMES: usize = 100;

/// A scenario with its description and expected outcome. Omitted fields have their defaults.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
#[cfg_attr(feature = "schema", schemars(title = "A scenario for Quorate", transform = schema::deny_null))]
pub struct ScenarioFile {
    /// The version of the file format.
    #[cfg_attr(feature = "schema", schemars(range(min = super::VERSION, max = super::VERSION)))]
    pub version: u16,
    /// The name of the run, as menus show it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(with = "schema::Title"))]
    pub title: Option<LocalizedString>,
    /// A summary of the run, in a sentence or two.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "schema", schemars(with = "schema::Paragraph"))]
    pub description: Option<LocalizedString>,
    /// The run shows a known failure. The library lists such runs separately.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub known_failure: bool,
    /// The initial layout; a ring by default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub layout: Option<LayoutName>,
    /// The id of the protocol to run.
    pub protocol: String,
    /// The protocol's parameters. Those left out have their defaults.
    #[serde(default)]
    #[cfg_attr(feature = "schema", schemars(extend("maxProperties" = MAX_NAMES)))]
    pub params: Params,
    /// The ids of protocol rules to disable, in order to show why they are needed.
    #[serde(default)]
    #[cfg_attr(feature = "schema", schemars(length(max = MAX_NAMES)))]
    pub disabled_rules: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub initial_state: Option<InitialState>,
    /// The seed for all random choices. The same seed always produces the same run.
    #[serde(default)]
    #[cfg_attr(feature = "schema", schemars(range(max = u64::MAX)))]
    pub seed: u64,
    #[serde(default)]
    pub network: NetworkSettings,
    #[serde(default)]
    pub clients: ClientSettings,
    /// The schedule: the actions to apply to the cluster, sorted by time.
    #[serde(default)]
    #[cfg_attr(feature = "schema", schemars(length(max = super::validate::MAX_ACTIONS)))]
    #[serde(rename = "plan")]
    pub schedule: Vec<TimedAction>,
    /// The id of a built-in scenario to show side by side. Its setup runs this file's actions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub compare_with: Option<String>,
    /// Captions, sorted by time.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "schema", schemars(length(max = MAX_CAPTIONS)))]
    pub captions: Vec<Caption>,
    /// A question for which the run pauses. The file then needs a title.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub question: Option<Quiz>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expect: Option<Expectations>,
}

/// The arrangement of the cluster on screen.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum LayoutName {
    /// The nodes form a circle.
    #[default]
    Ring,
    /// The flowchart layout: rows for the client, the coordinator, the nodes and the commit.
    Chart,
    /// One row for each node, showing its log.
    Logs,
}

impl LayoutName {
    pub const ALL: [LayoutName; 3] = [LayoutName::Ring, LayoutName::Chart, LayoutName::Logs];

    /// Returns the name used in files, URLs and commands.
    pub fn name(self) -> &'static str {
        match self {
            LayoutName::Ring => "ring",
            LayoutName::Chart => "chart",
            LayoutName::Logs => "logs",
        }
    }

    pub fn from_name(name: &str) -> Option<LayoutName> {
        LayoutName::ALL
            .into_iter()
            .find(|layout| layout.name() == name)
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
    #[cfg_attr(feature = "schema", schemars(length(min = 1, max = MAX_TEXT_CHARS)))]
    pub en: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    #[cfg_attr(feature = "schema", schemars(length(min = 1, max = MAX_TEXT_CHARS)))]
    pub zh: String,
}

/// The expected outcome, which `quorate run --check` verifies.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Expectations {
    /// How long to run.
    pub until: Micros,
    /// The expected status of each property. Safety properties that are left out must hold.
    #[serde(default)]
    pub properties: BTreeMap<String, PropertyStatus>,
    /// Assertions about specific times in the run.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[cfg_attr(feature = "schema", schemars(length(max = super::assertions::MAX_ASSERTIONS)))]
    pub assertions: Vec<Assertions>,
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
    pub fn from_scenario(scenario: Scenario) -> ScenarioFile {
        ScenarioFile {
            version: scenario.version,
            title: None,
            description: None,
            known_failure: false,
            layout: None,
            protocol: scenario.protocol,
            params: scenario.params,
            disabled_rules: scenario.disabled_rules,
            initial_state: scenario.initial_state,
            seed: scenario.seed,
            network: scenario.network,
            clients: scenario.clients,
            schedule: scenario.schedule,
            compare_with: None,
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
            disabled_rules: self.disabled_rules.clone(),
            initial_state: self.initial_state.clone(),
            seed: self.seed,
            network: self.network,
            clients: self.clients,
            schedule: self.schedule.clone(),
        }
    }

    /// Returns a copy without its statements about what happens, for a run that has been changed.
    pub fn without_claims(&self) -> ScenarioFile {
        ScenarioFile {
            description: None,
            known_failure: false,
            captions: Vec::new(),
            question: None,
            expect: None,
            ..self.clone()
        }
    }

    /// Validates the texts, the quiz and the expectations. The scenario itself is validated by
    /// [`Scenario::validate`].
    pub fn validate(&self) -> Result<(), LocalizedMsg> {
        for (name, text, max) in [
            ("/title", &self.title, MAX_TITLE_CHARS),
            ("/description", &self.description, MAX_TEXT_CHARS),
        ] {
            if let Some(text) = text {
                validate_text(name, &text.en, &text.zh, max)?;
            }
        }
        ensure_at_most("/params", self.params.len(), MAX_NAMES)?;
        ensure_at_most("/disabled_rules", self.disabled_rules.len(), MAX_NAMES)?;
        validate_captions(&self.captions)?;
        if let Some(question) = &self.question {
            // The quiz card displays the title.
            ensure_field("/title", self.title.is_some(), || msg!("file.missing"))?;
            question.validate()?;
        }
        self.expect.as_ref().map_or(Ok(()), Expectations::validate)
    }
}

impl Expectations {
    fn validate(&self) -> Result<(), LocalizedMsg> {
        ensure_time_in_range("/expect/until", self.until, Micros::ZERO, MAX_TIME)?;
        ensure_at_most("/expect/properties", self.properties.len(), MAX_NAMES)?;

        validate_assertions("/expect/assertions", &self.assertions, self.until)?;
        let is_hash = |hash: &String| {
            hash.len() == 16 && hash.bytes().all(|b| matches!(b, b'0'..=b'9' | b'a'..=b'f'))
        };
        ensure_field(
            "/expect/hash",
            self.hash.as_ref().is_none_or(is_hash),
            || msg!("file.invalid_hash"),
        )
    }
}

/// Checks that the captions are sorted by time and have valid text.
pub fn validate_captions(captions: &[Caption]) -> Result<(), LocalizedMsg> {
    ensure_at_most("/captions", captions.len(), MAX_CAPTIONS)?;
    let unsorted = captions.windows(2).position(|pair| pair[0].at > pair[1].at);
    if let Some(unsorted) = unsorted {
        return ensure_field(&format!("/captions/{}/at", unsorted + 1), false, || {
            msg!("error.not_sorted")
        });
    }
    for (index, caption) in captions.iter().enumerate() {
        let name = format!("/captions/{index}");
        ensure_time_in_range(&format!("{name}/at"), caption.at, Micros::ZERO, MAX_TIME)?;
        validate_text(&name, &caption.en, &caption.zh, MAX_TEXT_CHARS)?;
    }
    Ok(())
}

/// Checks that a text exists in at least one language, is short enough and has no control
/// characters.
pub fn validate_text(path: &str, en: &str, zh: &str, max: usize) -> Result<(), LocalizedMsg> {
    ensure_field(path, !(en.is_empty() && zh.is_empty()), || {
        msg!("file.missing_translation")
    })?;
    for text in [en, zh] {
        let length = text.chars().count();
        ensure_field(path, length <= max, || {
            msg!(
                "file.text_too_long",
                max = max as u32,
                found = length as u32
            )
        })?;
        ensure_field(path, text.chars().all(|c| !c.is_control()), || {
            msg!("file.control_character")
        })?;
    }
    Ok(())
}

/// Validates text that may be empty and may contain line breaks.
pub fn validate_optional_text(
    path: &str,
    text: &LocalizedString,
    max: usize,
) -> Result<(), LocalizedMsg> {
    if text.is_empty() {
        return Ok(());
    }
    let [en, zh] = [&text.en, &text.zh].map(|text| text.replace('\n', " "));
    validate_text(path, &en, &zh, max)
}
