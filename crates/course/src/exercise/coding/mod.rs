//! Tasks in which somebody writes a protocol. What is written is played first, and must come out as the task
//! wants. Then searches try to break it. The format is described in `docs/task-format.md`.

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

/// The setting that has the program.
const PROGRAM: &str = "program";

/// A protocol to be written.
#[derive(Clone, PartialEq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ProgramTask {
    pub version: u16,
    /// Its name in addresses.
    pub id: String,
    pub title: Words,
    /// What goes wrong as long as nobody has done it.
    pub story: Words,
    /// What is asked.
    pub text: Words,
    /// What one has understood then. It gives the solution away.
    pub idea: Words,
    /// What the program is tried with first, and what is to come of it.
    pub run: Scenario,
    pub expect: Expect,
    /// Somebody has to be answered, however slow messages are.
    #[serde(default)]
    pub slower: bool,
    /// What tries to break it then, one after the other.
    pub searches: Vec<Search>,
    /// What is there before somebody writes something else.
    pub begin: Attempt,
    /// From a gentle one to nearly the solution.
    pub hints: Vec<Words>,
    /// One good program of several. Links leave it out.
    #[serde(default, deserialize_with = "lines")]
    pub solution: String,
    /// Mistakes that people make. Each must be found out.
    #[serde(default)]
    pub wrong: Vec<Attempt>,
    /// If it is from a file: the same without answers, as it goes into links.
    #[serde(skip)]
    packed: Option<String>,
}

/// A program that does not do what is asked, and what shows it.
#[derive(Clone, PartialEq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Attempt {
    #[serde(deserialize_with = "lines")]
    pub program: String,
    /// The search that finds the mistake, from 1. If there is none, the run shows it.
    #[serde(default)]
    pub search: Option<usize>,
    /// The promise that is broken. If there is none, the run does not come out as expected.
    #[serde(default)]
    pub promise: Option<String>,
    pub why: Words,
}

/// A search for a way to break some promises.
#[derive(Clone, PartialEq, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Search {
    pub about: Vec<String>,
    /// How often something may go wrong, by the names that `quorate explore` has for it.
    #[serde(default)]
    pub budgets: BTreeMap<String, u8>,
    #[serde(default)]
    pub way: Way,
    /// What clients ask for, if not the same as in the run.
    #[serde(default)]
    pub plan: Option<Vec<Intervention>>,
}

/// A program, line by line.
fn lines<'de, D: Deserializer<'de>>(from: D) -> Result<String, D::Error> {
    let lines = Vec::<String>::deserialize(from)?;
    Ok(lines.join("\n") + "\n")
}

/// The tasks that come with the page, in order.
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

/// The texts of `static/tasks`, by the names of their files.
const FILES: &[Entry] = include!(concat!(env!("OUT_DIR"), "/tasks.rs"));

static BUILT_IN: LazyLock<Vec<ProgramTask>> = LazyLock::new(|| {
    let tasks = FILES.iter().map(|entry| {
        let task: ProgramTask = parse::built_in(entry.id, entry.text);
        task.with_version()
    });
    tasks.collect()
});

/// A task from a file, which may come from anyone. What is wrong is named by its place.
pub fn parse(file: &[u8]) -> Result<ProgramTask, Say> {
    let task: ProgramTask = parse::fields_of(file)?;
    let task = task.with_version();
    task.check()?;
    Ok(task)
}

/// What students are sent: nothing that they should find out.
fn packed(file: &[u8]) -> Option<String> {
    let mut json: serde_json::Value = serde_json::from_slice(file).ok()?;
    for answers in ["solution", "wrong"] {
        json.as_object_mut()?.remove(answers);
    }
    permalink::encode_words(json.to_string().into_bytes())
}

impl ProgramTask {
    /// The run has the version of the task, unless it names its own.
    fn with_version(mut self) -> ProgramTask {
        if self.run.version == 0 {
            self.run.version = self.version;
        }
        self
    }

    /// The run of the task with this program.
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
            // Which guarantees there are only a good program shows.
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
        let most = self.budgets.iter();
        let most = most.filter_map(|(name, most)| Some((Cost::named(name)?, *most)));
        most.fold(Budgets::NONE, |budgets, (cost, most)| {
            budgets.with(cost, most)
        })
    }

    /// Whether it is about promises that a good program makes, and costs that there are.
    fn check(&self, promises: Option<&[&str]>) -> Result<(), Say> {
        let costs = Cost::ALL.map(Cost::name);
        let budgets: Vec<&String> = self.budgets.keys().collect();
        all_known("/budgets", &budgets, &costs)?;
        field("/about", !self.about.is_empty(), || say!("file.missing"))?;
        let about: Vec<&String> = self.about.iter().collect();
        promises.map_or(Ok(()), |known| all_known("/about", &about, known))
    }
}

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
