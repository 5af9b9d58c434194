//! Programming tasks, in which the learner implements a protocol in Python.
//!
//! A task is a specification made of named *checks*. A typical check simulates hundreds of random
//! runs, called *trials*, and judges what the clients observe in each. The file format is described
//! in `docs/task-format.md`.

mod check;
mod duels;
mod giving_up;
mod grader;
mod report;
mod scenario_checks;
mod syntax;
mod trial;

use std::rc::Rc;
use std::sync::LazyLock;

use quorate_content::validate::{
    MAX_CARD_LEN, check_id, check_markup, check_plain_line, check_scenario, prefix_path,
};
use quorate_content::{Content, bundle};
use quorate_core::localized::{LocalizedMsg, LocalizedString};
use quorate_core::msg;
use quorate_protocol_api::params::ParamValue;
use quorate_python::protocol as scripted;
use quorate_run::protocol_info;
use quorate_sim::scenario::file::{Expectations, ScenarioFile};
use quorate_sim::scenario::validate::{ensure_field, validate_version};
use quorate_sim::scenario::{Scenario, parse, permalink};
use serde::{Deserialize, Deserializer};

use check::{Method, implied_name};

pub use check::Check;
pub use grader::{DEFAULT_SEED, Seeds};
pub use report::{Bounds, CheckResult, CheckVerdict, Failure, FailureKind, Replay, Report};
pub use syntax::check_syntax;

/// The maximum number of checks, and also of requirements.
const MAX_CHECKS: usize = 32;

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
    /// The details of the assignment: its workload, faults, safety and progress.
    #[serde(default)]
    pub requirements: Vec<LocalizedString>,
    /// The insight that the task teaches. It gives away the solution, so it is shown afterwards.
    #[serde(rename = "idea")]
    pub takeaway: LocalizedString,
    /// The scenario that plays while the learner edits. The checks use its protocol parameters.
    #[serde(rename = "run")]
    pub scenario: Scenario,
    /// The checks that a program must pass. After loading, they include those that the next two
    /// fields imply.
    #[serde(default)]
    pub checks: Vec<Check>,
    /// The expected outcome of the scenario.
    #[serde(default)]
    expect: Option<Expectations>,
    /// Requires that some request in the scenario is answered when messages take longer than the
    /// program's pauses.
    #[serde(default)]
    tolerates_slow_network: bool,
    /// The starter program, which must fail.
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
    /// The id of a check that the program fails, or `None` if any will do.
    #[serde(default)]
    pub check: Option<String>,
    pub explanation: LocalizedString,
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

static BUILT_IN: LazyLock<Vec<Task>> = LazyLock::new(|| {
    let tasks = bundle::parse_files("tasks/");
    tasks.map(Task::with_implied_checks).collect()
});

/// Parses and validates an untrusted task file. Errors include the JSON path of the invalid field.
pub fn parse(file: &[u8]) -> Result<Task, LocalizedMsg> {
    let task: Task = parse::deserialize(file)?;
    task.validate()?;
    let task = task.with_implied_checks();
    task.validate_check_ids()?;
    Ok(task)
}

/// Encodes a task file for a link to students, without the solution and the known incorrect
/// programs.
fn encode_without_answers(file: &[u8]) -> Option<String> {
    let file = file.trim_prefix("\u{feff}".as_bytes());
    let mut json: serde_json::Value = serde_json::from_slice(file).ok()?;
    for key in ["solution", "wrong"] {
        json.as_object_mut()?.remove(key);
    }
    // A run that was saved from the app has the program that it ran, which the task never uses.
    let params = json.pointer_mut("/run/params");
    if let Some(params) = params.and_then(serde_json::Value::as_object_mut) {
        params.remove(PROGRAM_PARAM);
    }
    permalink::encode_json(json.to_string().into_bytes())
}

impl Task {
    /// Adds the checks that `expect` and `tolerates_slow_network` stand for.
    fn with_implied_checks(mut self) -> Task {
        if let Some(expect) = self.expect.take() {
            let example = Check {
                id: "example".to_owned(),
                name: implied_name(&msg!("grader.check.example")),
                method: Method::Example(expect),
            };
            self.checks.push(example);
        }
        if self.tolerates_slow_network {
            self.checks.push(Check {
                id: "slow-network".to_owned(),
                name: implied_name(&msg!("grader.check.slow_network")),
                method: Method::SlowNetwork,
            });
        }
        self
    }

    /// Returns the starter and the incorrect programs, each with its JSON path.
    fn failing_programs(&self) -> impl Iterator<Item = (String, &FailingProgram)> {
        let wrong = self.wrong.iter().enumerate();
        let wrong = wrong.map(|(index, failing)| (format!("/wrong/{index}"), failing));
        [("/starter".to_owned(), &self.starter)]
            .into_iter()
            .chain(wrong)
    }

    /// Returns whether `program` is the starter program, apart from blank lines, comment lines and
    /// trailing whitespace.
    pub fn is_starter(&self, program: &str) -> bool {
        fn code(program: &str) -> impl Iterator<Item = &str> {
            let lines = program.lines().map(str::trim_end);
            lines.filter(|line| !line.is_empty() && !line.trim_start().starts_with('#'))
        }
        code(program).eq(code(&self.starter.program))
    }

    /// Returns the task's scenario with `program`, and installs Python so that it can be opened.
    pub fn scenario(&self, program: &str) -> Scenario {
        crate::install_python();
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
        ensure_few("/requirements", self.requirements.len())?;
        for (index, requirement) in self.requirements.iter().enumerate() {
            check_markup(&format!("/requirements/{index}"), requirement, MAX_CARD_LEN)?;
        }
        check_markup("/idea", &self.takeaway, MAX_CARD_LEN)?;
        for (index, hint) in self.hints.iter().enumerate() {
            check_markup(&format!("/hints/{index}"), hint, MAX_CARD_LEN)?;
        }
        check_scenario(&self.scenario)?;
        if self.scenario.protocol != scripted::PROTOCOL_ID {
            let protocol = &self.scenario.protocol;
            return Err(unknown_name(
                "/run/protocol",
                protocol,
                &[scripted::PROTOCOL_ID],
            ));
        }
        let scenario_file = ScenarioFile {
            expect: self.expect.clone(),
            ..ScenarioFile::from_scenario(self.scenario.clone())
        };
        scenario_file.validate()?;
        let reference_program = if self.solution.is_empty() {
            &self.starter.program
        } else {
            &self.solution
        };
        protocol_info(&self.scenario(reference_program)).map_err(|error| match &*error.id {
            PROGRAM_PARAM => msg!("error.param", field = "/solution", reason = error.reason),
            _ => prefix_path(error.into_message(), "/run"),
        })?;
        ensure_few("/checks", self.checks.len())?;
        for (index, check) in self.checks.iter().enumerate() {
            if let Some(runs) = check.random_runs() {
                let path = format!("/checks/{index}");
                runs.validate().map_err(|error| prefix_path(error, &path))?;
            }
        }
        for (path, failing) in self.failing_programs() {
            check_markup(
                &format!("{path}/explanation"),
                &failing.explanation,
                MAX_CARD_LEN,
            )?;
        }
        Ok(())
    }

    fn validate_check_ids(&self) -> Result<(), LocalizedMsg> {
        let ids: Vec<&str> = self.checks.iter().map(|check| check.id.as_str()).collect();
        ensure_field("/checks", !ids.is_empty(), || msg!("file.missing"))?;
        for (index, id) in ids.iter().enumerate() {
            ensure_field("/checks", !ids[..index].contains(id), || {
                msg!("grader.duplicate_check", check = *id)
            })?;
        }
        for (path, failing) in self.failing_programs() {
            if let Some(id) = failing.check.as_deref().filter(|id| !ids.contains(id)) {
                return Err(unknown_name(&format!("{path}/check"), id, &ids));
            }
        }
        Ok(())
    }
}

fn ensure_few(path: &str, count: usize) -> Result<(), LocalizedMsg> {
    ensure_field(path, count <= MAX_CHECKS, || {
        msg!("error.too_many", max = MAX_CHECKS as u32)
    })
}

/// Returns the error for a name that is not in `known`.
fn unknown_name(path: &str, name: &str, known: &[&str]) -> LocalizedMsg {
    let found = parse::sanitize(name);
    let known = known.join(", ");
    let error = msg!("file.unknown_variant", found = found, known = known);
    msg!("error.param", field = path, reason = error)
}
