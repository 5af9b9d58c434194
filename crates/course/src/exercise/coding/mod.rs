//! Coding tasks, in which the learner implements a protocol in Python.
//!
//! A submission is first simulated in the task's scenario and checked against its expectations. The
//! model checker then searches for counterexamples. The file format is described in
//! `docs/task-format.md`.

pub mod grader;

use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::LazyLock;

use quorate_check::cluster::budgets::{Budgets, Cost};
use quorate_core::localized::{Say, Words};
use quorate_core::say;
use quorate_protocols::params::ParamValue;
use quorate_run::search::Way;
use quorate_run::spec_of;
use quorate_sim::action::Intervention;
use quorate_sim::scenario::file::{Expect, ScenarioFile};
use quorate_sim::scenario::validate::{check_version, field};
use quorate_sim::scenario::{Scenario, parse, permalink};
use serde::{Deserialize, Deserializer};

use crate::Content;
use crate::lesson::Entry;
use crate::lesson::validate::{CARD_MAX, check_id, check_run, line, marked, within};
pub use grader::Outcome;

/// The scenario parameter that holds the program's source.
const PROGRAM: &str = "program";

/// The contents of a task file.
#[derive(Clone, PartialEq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ProgramTask {
    pub version: u16,
    /// The identifier used in URLs.
    pub id: String,
    pub title: Words,
    /// The motivation: what goes wrong with the starter program.
    pub story: Words,
    /// The assignment.
    pub text: Words,
    /// The lesson to be learned. It reveals the solution.
    pub idea: Words,
    /// The scenario in which a submission is simulated first.
    pub run: Scenario,
    /// The expected outcome of that scenario.
    pub expect: Expect,
    /// Also requires that some request is answered when messages take longer than the program's
    /// timeouts.
    #[serde(default)]
    pub slower: bool,
    /// The counterexample searches to run, in order, once the scenario passes.
    pub searches: Vec<Search>,
    /// The starter program, which must fail.
    pub begin: Attempt,
    /// Hints, from the gentlest to the most revealing.
    pub hints: Vec<Words>,
    /// The reference solution. Omitted from links.
    #[serde(default, deserialize_with = "lines")]
    pub solution: String,
    /// Typical incorrect programs. The grader must reject each one.
    #[serde(default)]
    pub wrong: Vec<Attempt>,
    /// For a task loaded from a file, its link encoding, which excludes the answers.
    #[serde(skip)]
    packed: Option<String>,
}

/// An incorrect program and the way in which it is expected to fail.
#[derive(Clone, PartialEq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Attempt {
    #[serde(deserialize_with = "lines")]
    pub program: String,
    /// The one-based index of the search that finds the bug, or `None` if the scenario itself
    /// exposes it.
    #[serde(default)]
    pub search: Option<usize>,
    /// The violated property, or `None` if the scenario merely misses its expectations.
    #[serde(default)]
    pub promise: Option<String>,
    pub why: Words,
}

/// A counterexample search.
#[derive(Clone, PartialEq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Search {
    /// The ids of the properties to check.
    pub about: Vec<String>,
    /// The maximum number of faults of each kind, keyed by the budget names of `quorate explore`.
    #[serde(default)]
    pub budgets: BTreeMap<String, u8>,
    #[serde(default)]
    pub way: Way,
    /// Client requests that replace the scenario's schedule.
    #[serde(default)]
    pub plan: Option<Vec<Intervention>>,
}

/// Deserializes a program from a list of lines.
fn lines<'de, D: Deserializer<'de>>(from: D) -> Result<String, D::Error> {
    let lines = Vec::<String>::deserialize(from)?;
    Ok(lines.join("\n") + "\n")
}

/// Returns the built-in tasks in course order.
pub fn all() -> &'static [ProgramTask] {
    &BUILT_IN
}

pub fn named(id: &str) -> Option<&'static ProgramTask> {
    all().iter().find(|task| task.id == id)
}

/// Returns the built-in task at `index`.
pub fn built_in(index: usize) -> Option<Content<ProgramTask>> {
    Some(Content::BuiltIn(index, all().get(index)?))
}

/// Parses a task file and checks that its starter program runs.
pub fn open(file: &[u8]) -> Result<Content<ProgramTask>, Say> {
    let mut task = parse(file)?;
    quorate_run::open(&task.scenario(&task.begin.program))?;
    task.packed = packed(file);
    Ok(Content::Loaded(Rc::new(task)))
}

/// Returns the built-in task with the given id.
pub fn built_in_named(id: &str) -> Option<Content<ProgramTask>> {
    built_in(all().iter().position(|task| task.id == id)?)
}

/// Encodes a task for a link: the id of a built-in task, or a whole loaded task without its answers.
pub fn in_link(task: &Content<ProgramTask>) -> Option<String> {
    match task {
        Content::BuiltIn(_, task) => Some(task.id.clone()),
        Content::Loaded(task) => task.packed.clone(),
    }
}

/// Decodes the output of [`in_link`].
pub fn of_link(text: &str) -> Result<Content<ProgramTask>, Say> {
    match built_in_named(text) {
        Some(task) => Ok(task),
        None => open(&permalink::decode_words(text)?),
    }
}

/// The files of `static/tasks`, sorted by name.
const FILES: &[Entry] = include!(concat!(env!("OUT_DIR"), "/tasks.rs"));

static BUILT_IN: LazyLock<Vec<ProgramTask>> = LazyLock::new(|| {
    let tasks = FILES.iter().map(|entry| {
        let task: ProgramTask = parse::built_in(entry.id, entry.text);
        task.with_version()
    });
    tasks.collect()
});

/// Parses and validates an untrusted task file. Errors include the JSON path of the invalid field.
pub fn parse(file: &[u8]) -> Result<ProgramTask, Say> {
    let task: ProgramTask = parse::fields_of(file)?;
    let task = task.with_version();
    task.check()?;
    Ok(task)
}

/// Encodes a task file for a link to students, without the solution and the known incorrect
/// programs.
fn packed(file: &[u8]) -> Option<String> {
    let mut json: serde_json::Value = serde_json::from_slice(file).ok()?;
    for answers in ["solution", "wrong"] {
        json.as_object_mut()?.remove(answers);
    }
    permalink::encode_words(json.to_string().into_bytes())
}

impl ProgramTask {
    /// Assigns the task's format version to its scenario if that does not specify one.
    fn with_version(mut self) -> ProgramTask {
        if self.run.version == 0 {
            self.run.version = self.version;
        }
        self
    }

    /// Returns the task's scenario with `program` installed.
    pub fn scenario(&self, program: &str) -> Scenario {
        let mut scenario = self.run.clone();
        let program = ParamValue::Word(program.to_owned());
        scenario.params.insert(PROGRAM.to_owned(), program);
        scenario
    }

    fn check(&self) -> Result<(), Say> {
        check_version(self.version)?;
        check_id(&self.id)?;
        line("/title", &self.title)?;
        marked("/story", &self.story, CARD_MAX)?;
        marked("/text", &self.text, CARD_MAX)?;
        marked("/idea", &self.idea, CARD_MAX)?;
        for (at, hint) in self.hints.iter().enumerate() {
            marked(&format!("/hints/{at}"), hint, CARD_MAX)?;
        }
        check_run(&self.run)?;
        let expects = ScenarioFile {
            expect: Some(self.expect.clone()),
            ..ScenarioFile::of(self.run.clone())
        };
        expects.check()?;
        let good = match self.solution.is_empty() {
            true => &self.begin.program,
            false => &self.solution,
        };
        let spec = spec_of(&self.scenario(good)).map_err(|bad| match &*bad.id {
            PROGRAM => say!("error.param", field = "/solution", why = bad.why),
            _ => within(bad.say(), "/run"),
        })?;
        let known: Vec<&str> = spec
            .promises
            .iter()
            .map(|promise| promise.id.as_str())
            .collect();
        for (at, search) in self.searches.iter().enumerate() {
            let place = format!("/searches/{at}");
            // A program's properties depend on the built-ins it uses, so only the solution gives
            // the full list.
            let known = (!self.solution.is_empty()).then_some(&known[..]);
            search.check(known).map_err(|why| within(why, &place))?;
        }
        check_attempt(&self.begin, self.searches.len()).map_err(|why| within(why, "/begin"))?;
        for (at, attempt) in self.wrong.iter().enumerate() {
            let place = format!("/wrong/{at}");
            check_attempt(attempt, self.searches.len()).map_err(|why| within(why, &place))?;
        }
        Ok(())
    }
}

impl Search {
    fn budgets(&self) -> Budgets {
        let limits = self.budgets.iter();
        let limits = limits.filter_map(|(name, most)| Some((Cost::named(name)?, *most)));
        limits.fold(Budgets::NONE, |budgets, (cost, most)| {
            budgets.with(cost, most)
        })
    }

    /// Checks the budget names and, if the available properties are known, the property ids.
    fn check(&self, promises: Option<&[&str]>) -> Result<(), Say> {
        let costs = Cost::ALL.map(Cost::name);
        let budgets: Vec<&String> = self.budgets.keys().collect();
        all_known("/budgets", &budgets, &costs)?;
        field("/about", !self.about.is_empty(), || say!("file.missing"))?;
        let about: Vec<&String> = self.about.iter().collect();
        promises.map_or(Ok(()), |known| all_known("/about", &about, known))
    }
}

/// Fails on the first name that is not in `known`.
fn all_known(place: &str, words: &[&String], known: &[&str]) -> Result<(), Say> {
    let unknown = words.iter().find(|word| !known.contains(&word.as_str()));
    let Some(unknown) = unknown else {
        return Ok(());
    };
    let (found, known) = (parse::shown(unknown), known.join(", "));
    let why = say!("file.unknown_word", found = found, known = known);
    Err(say!("error.param", field = place, why = why))
}

fn check_attempt(attempt: &Attempt, searches: usize) -> Result<(), Say> {
    marked("/why", &attempt.why, CARD_MAX)?;
    let known = attempt
        .search
        .is_none_or(|search| (1..=searches).contains(&search));
    let most = searches as u32;
    field("/search", known, || {
        say!("field.range", min = 1_u32, max = most)
    })
}
