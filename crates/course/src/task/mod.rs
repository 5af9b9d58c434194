//! Programming tasks, in which the learner implements a protocol in Python.
//!
//! A submission is first simulated in the task's scenario and checked against its expectations. The
//! model checker then searches for counterexamples. The file format is described in
//! `docs/task-format.md`; the serde aliases accept the field names of older files.

mod grader;

use std::collections::BTreeMap;
use std::rc::Rc;

use quorate_check::cluster::budgets::{BudgetKind, Budgets};
use quorate_core::localized::{LocalizedMsg, LocalizedString};
use quorate_core::msg;
use quorate_protocols::params::ParamValue;
use quorate_run::protocol_info;
use quorate_run::search::PassStrategy;
use quorate_sim::action::TimedAction;
use quorate_sim::scenario::file::{Expectations, ScenarioFile};
use quorate_sim::scenario::validate::{ensure_field, validate_version};
use quorate_sim::scenario::{Scenario, parse, permalink};
use serde::{Deserialize, Deserializer};

use crate::Content;
use crate::bundle::{self, Bundled};
use crate::lesson::validate::{
    MAX_CARD_LEN, check_id, check_markup, check_plain_line, check_scenario, prefix_path,
};
pub use grader::Grade;

/// The scenario parameter that holds the program's source.
const PROGRAM_PARAM: &str = "program";

/// The contents of a task file.
#[derive(Clone, PartialEq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Task {
    /// The version of the file format.
    pub version: u16,
    /// The identifier used in URLs.
    pub id: String,
    pub title: LocalizedString,
    /// The motivation: what goes wrong with the starter program.
    pub story: LocalizedString,
    /// The assignment.
    pub text: LocalizedString,
    /// The insight that the task teaches. It gives away the solution, so it is shown afterwards.
    #[serde(rename = "idea")]
    pub takeaway: LocalizedString,
    /// The scenario in which a submission is simulated first.
    #[serde(rename = "run")]
    pub scenario: Scenario,
    /// The expected outcome of that scenario.
    pub expect: Expectations,
    /// Also requires that some request is answered when messages take longer than the program's
    /// timeouts.
    #[serde(default)]
    #[serde(alias = "slower")]
    pub tolerates_slow_network: bool,
    /// The counterexample searches to run, in order, once the scenario passes.
    pub searches: Vec<TaskSearch>,
    /// The starter program, which must fail.
    #[serde(alias = "begin")]
    pub starter: FailingProgram,
    /// Hints, from the gentlest to the most revealing.
    pub hints: Vec<LocalizedString>,
    /// The reference solution. Omitted from links.
    #[serde(default, deserialize_with = "deserialize_lines")]
    pub solution: String,
    /// Typical incorrect programs. The grader must reject each one.
    #[serde(default)]
    pub wrong: Vec<FailingProgram>,
    /// For a task loaded from a file, the task encoded for a link, without the solution and the
    /// incorrect programs.
    #[serde(skip)]
    link_payload: Option<String>,
}

/// An incorrect program and the way in which it is expected to fail.
#[derive(Clone, PartialEq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FailingProgram {
    #[serde(deserialize_with = "deserialize_lines")]
    pub program: String,
    /// The one-based index of the search that finds the bug, or `None` if the scenario itself
    /// exposes it.
    #[serde(default)]
    pub search: Option<usize>,
    /// The violated property, or `None` if the scenario merely misses its expectations.
    #[serde(default)]
    #[serde(alias = "promise")]
    pub property: Option<String>,
    #[serde(alias = "why")]
    pub explanation: LocalizedString,
}

/// A model checker search that a submission must pass.
#[derive(Clone, PartialEq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TaskSearch {
    /// The ids of the properties to check.
    #[serde(alias = "about")]
    pub properties: Vec<String>,
    /// The maximum number of faults of each kind, keyed by the names that `quorate explore` uses.
    #[serde(default)]
    pub budgets: BTreeMap<String, u8>,
    #[serde(default)]
    #[serde(alias = "way")]
    pub strategy: PassStrategy,
    /// Client requests that replace the scenario's schedule.
    #[serde(default)]
    #[serde(rename = "plan")]
    pub schedule: Option<Vec<TimedAction>>,
}

/// Deserializes a program from a list of lines.
fn deserialize_lines<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    let lines = Vec::<String>::deserialize(deserializer)?;
    Ok(lines.join("\n") + "\n")
}

/// Returns the built-in tasks in course order.
pub fn all() -> &'static [Task] {
    &BUILT_IN
}

pub fn find(id: &str) -> Option<&'static Task> {
    all().iter().find(|task| task.id == id)
}

/// Returns the built-in task at `index`.
pub fn built_in(index: usize) -> Option<Content<Task>> {
    Some(Content::BuiltIn(index, all().get(index)?))
}

/// Parses a task file and checks that its starter program runs.
pub fn open(file: &[u8]) -> Result<Content<Task>, LocalizedMsg> {
    let mut task = parse(file)?;
    quorate_run::open(&task.scenario(&task.starter.program))?;
    task.link_payload = encode_without_answers(file);
    Ok(Content::Loaded(Rc::new(task)))
}

/// Returns the built-in task with the given id.
pub fn built_in_by_id(id: &str) -> Option<Content<Task>> {
    built_in(all().iter().position(|task| task.id == id)?)
}

/// Encodes a task for a link: the id of a built-in task, or a whole loaded task without its answers.
pub fn to_link(task: &Content<Task>) -> Option<String> {
    match task {
        Content::BuiltIn(_, task) => Some(task.id.clone()),
        Content::Loaded(task) => task.link_payload.clone(),
    }
}

/// Decodes the output of [`to_link`].
pub fn from_link(text: &str) -> Result<Content<Task>, LocalizedMsg> {
    match built_in_by_id(text) {
        Some(task) => Ok(task),
        None => open(&permalink::decode_json(text)?),
    }
}

static BUILT_IN: Bundled<Vec<Task>> = Bundled::new(|| {
    let tasks = bundle::parse_files("tasks/");
    tasks.map(Task::with_inherited_version).collect()
});

/// Parses and validates an untrusted task file. Errors include the JSON path of the invalid field.
pub fn parse(file: &[u8]) -> Result<Task, LocalizedMsg> {
    let task: Task = parse::deserialize(file)?;
    let task = task.with_inherited_version();
    task.validate()?;
    Ok(task)
}

/// Encodes a task file for a link to students, without the solution and the known incorrect
/// programs.
fn encode_without_answers(file: &[u8]) -> Option<String> {
    let mut json: serde_json::Value = serde_json::from_slice(file).ok()?;
    for key in ["solution", "wrong"] {
        json.as_object_mut()?.remove(key);
    }
    permalink::encode_json(json.to_string().into_bytes())
}

impl Task {
    /// Assigns the task's format version to its scenario if that does not specify one.
    fn with_inherited_version(mut self) -> Task {
        if self.scenario.version == 0 {
            self.scenario.version = self.version;
        }
        self
    }

    /// Returns the task's scenario with `program` installed.
    pub fn scenario(&self, program: &str) -> Scenario {
        let mut scenario = self.scenario.clone();
        let program = ParamValue::Text(program.to_owned());
        scenario.params.insert(PROGRAM_PARAM.to_owned(), program);
        scenario
    }

    fn validate(&self) -> Result<(), LocalizedMsg> {
        validate_version(self.version)?;
        check_id(&self.id)?;
        check_plain_line("/title", &self.title)?;
        check_markup("/story", &self.story, MAX_CARD_LEN)?;
        check_markup("/text", &self.text, MAX_CARD_LEN)?;
        check_markup("/idea", &self.takeaway, MAX_CARD_LEN)?;
        for (index, hint) in self.hints.iter().enumerate() {
            check_markup(&format!("/hints/{index}"), hint, MAX_CARD_LEN)?;
        }
        check_scenario(&self.scenario)?;
        let scenario_file = ScenarioFile {
            expect: Some(self.expect.clone()),
            ..ScenarioFile::from_scenario(self.scenario.clone())
        };
        scenario_file.validate()?;
        let reference_program = if self.solution.is_empty() {
            &self.starter.program
        } else {
            &self.solution
        };
        let protocol =
            protocol_info(&self.scenario(reference_program)).map_err(|error| match &*error.id {
                PROGRAM_PARAM => msg!("error.param", field = "/solution", reason = error.reason),
                _ => prefix_path(error.into_message(), "/run"),
            })?;
        let known: Vec<&str> = protocol
            .properties
            .iter()
            .map(|property| property.id.as_str())
            .collect();
        for (index, search) in self.searches.iter().enumerate() {
            let path = format!("/searches/{index}");
            // Which properties apply to a program depends on the built-in functions that it calls,
            // so only the solution gives the full list.
            let known = (!self.solution.is_empty()).then_some(&known[..]);
            search
                .validate(known)
                .map_err(|error| prefix_path(error, &path))?;
        }
        validate_failing_program(&self.starter, self.searches.len())
            .map_err(|error| prefix_path(error, "/starter"))?;
        for (index, failing) in self.wrong.iter().enumerate() {
            let path = format!("/wrong/{index}");
            validate_failing_program(failing, self.searches.len())
                .map_err(|error| prefix_path(error, &path))?;
        }
        Ok(())
    }
}

impl TaskSearch {
    fn budgets(&self) -> Budgets {
        let limits = self.budgets.iter();
        let limits =
            limits.filter_map(|(name, limit)| Some((BudgetKind::from_name(name)?, *limit)));
        limits.fold(Budgets::NONE, |budgets, (kind, limit)| {
            budgets.with(kind, limit)
        })
    }

    /// Checks the budget names and, if the available properties are known, the property ids.
    fn validate(&self, known_properties: Option<&[&str]>) -> Result<(), LocalizedMsg> {
        let budget_names = BudgetKind::ALL.map(BudgetKind::name);
        // `from_name` also accepts former names, which the error message should not list.
        let is_unknown = |name: &&String| BudgetKind::from_name(name).is_none();
        let budgets: Vec<&String> = self.budgets.keys().filter(is_unknown).collect();
        check_known_names("/budgets", &budgets, &budget_names)?;
        ensure_field("/properties", !self.properties.is_empty(), || {
            msg!("file.missing")
        })?;
        let properties: Vec<&String> = self.properties.iter().collect();
        known_properties.map_or(Ok(()), |known| {
            check_known_names("/properties", &properties, known)
        })
    }
}

/// Fails on the first name that is not in `known`.
fn check_known_names(path: &str, names: &[&String], known: &[&str]) -> Result<(), LocalizedMsg> {
    let unknown = names.iter().find(|name| !known.contains(&name.as_str()));
    let Some(unknown) = unknown else {
        return Ok(());
    };
    let (found, known) = (parse::sanitize(unknown), known.join(", "));
    let error = msg!("file.unknown_variant", found = found, known = known);
    Err(msg!("error.param", field = path, reason = error))
}

fn validate_failing_program(
    failing: &FailingProgram,
    search_count: usize,
) -> Result<(), LocalizedMsg> {
    check_markup("/explanation", &failing.explanation, MAX_CARD_LEN)?;
    let in_range = failing
        .search
        .is_none_or(|search| (1..=search_count).contains(&search));
    let max = search_count as u32;
    ensure_field("/search", in_range, || {
        msg!("field.range", min = 1_u32, max = max)
    })
}
