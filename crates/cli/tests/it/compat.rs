//! Files and links from earlier versions must keep loading, and must produce the same histories.
//! The fixtures are frozen; see `tests/fixtures/compat/README.md`.

use std::fs;
use std::path::PathBuf;

use predicates::str::contains;
use quorate_core::ids::Micros;
use quorate_course::lesson::StepIndex;
use quorate_course::task;
use quorate_run::open;
use quorate_sim::scenario::file::ScenarioFile;
use quorate_sim::scenario::quiz::Narration;
use quorate_sim::scenario::{Scenario, parse, permalink};
use serde::Deserialize;

use crate::support::{self, quorate, repo_path};

fn fixture(path: &str) -> PathBuf {
    repo_path("tests/fixtures/compat").join(path)
}

fn files_in(directory: &str) -> Vec<PathBuf> {
    let entries = fs::read_dir(fixture(directory)).expect("the directory exists");
    let paths = entries.map(|entry| entry.expect("the directory is readable").path());
    paths.collect()
}

fn scenario_file(name: &str) -> ScenarioFile {
    let text = support::read(fixture("scenarios").join(name));
    parse::scenario_file(text.as_bytes()).unwrap_or_else(|error| panic!("{name}: {error:?}"))
}

fn history_hash(scenario: &Scenario, until: Micros) -> String {
    let mut run = open(scenario).expect("the scenario is valid");
    run.advance_to(until);
    format!("{:016x}", run.hash())
}

#[test]
fn scenarios_produce_frozen_hashes() {
    let table = support::read(fixture("hashes.txt"));
    let rows: Vec<&str> = table
        .lines()
        .filter(|line| !line.starts_with('#'))
        .collect();
    let directories = ["library", "regression", "coverage"];
    let counts = directories.map(|name| files_in(&format!("scenarios/{name}")).len());
    assert_eq!(rows.len(), counts.iter().sum::<usize>());

    for row in rows {
        let (name, expected) = row.split_once(' ').unwrap();
        let file = scenario_file(name);
        let until = file.expect.as_ref().expect("the file has an end").until;
        let hashes = [file.seed, 1, 2, u64::MAX].map(|seed| {
            let mut scenario = file.scenario();
            scenario.seed = seed;
            history_hash(&scenario, until)
        });
        assert_eq!(hashes.join(" "), expected, "{name}");
    }
}

#[test]
fn documents_still_meet_their_expectations() {
    // The other scenarios in `coverage` state no expectations, and the other tasks are slow to
    // grade.
    let paths = [
        "scenarios/library",
        "scenarios/regression",
        "scenarios/coverage/every-field.json",
        "lessons",
        "lectures",
        "tasks/every-budget.json",
    ];
    let file_count = paths.map(|path| {
        if fixture(path).is_dir() {
            files_in(path).len()
        } else {
            1
        }
    });
    quorate(&["check", "--no-mutants"])
        .args(paths.map(fixture))
        .assert()
        .success()
        .stdout(contains(": ok\n").count(file_count.iter().sum()));
}

#[test]
fn tasks_still_parse() {
    for path in files_in("tasks") {
        if let Err(error) = task::parse(support::read(&path).as_bytes()) {
            panic!("{}: {error:?}", path.display());
        }
    }
}

#[derive(Deserialize)]
struct FrozenLink {
    link: String,
    until_us: u64,
    hash: String,
    /// The file that the link was made from.
    scenario: Option<String>,
    /// The id of the task in the link.
    task: Option<String>,
}

impl FrozenLink {
    fn parameter(&self, name: &str) -> Option<&str> {
        let mut parameters = self.link.split(['#', '&']);
        parameters.find_map(|part| part.strip_prefix(name)?.strip_prefix('='))
    }

    fn decode_scenario(&self) -> Scenario {
        permalink::decode(self.parameter("s").expect("the link has a run"))
            .expect("the run decodes")
    }
}

/// Returns the frozen links that have this parameter.
fn links_with(parameter: &str) -> Vec<FrozenLink> {
    let text = support::read(fixture("links.json"));
    let mut links: Vec<FrozenLink> = serde_json::from_str(&text).expect("links.json is valid");
    links.retain(|link| link.parameter(parameter).is_some());
    assert!(!links.is_empty(), "no link has `{parameter}`");
    links
}

#[test]
fn links_produce_frozen_hashes() {
    for frozen in links_with("s") {
        let hash = history_hash(&frozen.decode_scenario(), Micros(frozen.until_us));
        assert_eq!(hash, frozen.hash, "{}", frozen.link);
    }
}

#[test]
fn say_parameter_decodes_to_the_narration_of_its_file() {
    for frozen in links_with("say") {
        let narration = permalink::decode_narration(frozen.parameter("say").unwrap()).unwrap();
        assert_eq!(
            narration,
            Narration::from_file(&scenario_file(&frozen.scenario.unwrap()))
        );
    }
}

#[test]
fn ask_parameter_names_the_lesson_step_with_that_run() {
    for frozen in links_with("ask") {
        let name = frozen.parameter("ask").unwrap();
        let step = StepIndex::from_name(name)
            .and_then(StepIndex::step)
            .expect(name);
        assert_eq!(step.scenario, frozen.decode_scenario(), "{name}");
    }
}

#[test]
fn task_parameter_names_or_contains_its_task() {
    for frozen in links_with("task") {
        let parameter = frozen.parameter("task").unwrap();
        let id = match task::find(parameter) {
            Some(built_in) => built_in.id.clone(),
            None => {
                task::parse(&permalink::decode_json(parameter).unwrap())
                    .unwrap()
                    .id
            }
        };
        assert_eq!(Some(id), frozen.task);
    }
}

#[test]
fn link_command_prints_frozen_links() {
    for frozen in links_with("s") {
        let Some(name) = &frozen.scenario else {
            continue;
        };
        let mut expected = format!("https://quorate.example/{}\n", frozen.link);
        // The link's `say` parameter holds the narration as JSON, whose field names have since
        // changed. It must still decode to the same narration.
        if let Some(say) = frozen.parameter("say") {
            let narration = permalink::decode_narration(say).unwrap();
            expected = expected.replace(say, &permalink::encode_narration(&narration).unwrap());
        }
        quorate(&["link", "--page", "https://quorate.example/"])
            .arg(fixture("scenarios").join(name))
            .assert()
            .success()
            .stdout(expected);
    }
}
