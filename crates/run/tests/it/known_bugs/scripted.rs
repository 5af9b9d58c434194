//! Protocols of one's own: one press finds what is wrong with each example, and nothing in the right ones.

use quorate_protocols::PropertyId;
use quorate_protocols::params::ParamValue;
use quorate_run::search::{Hunt, Job, attacks};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::catalog::{ENTRIES, named, plain};

/// What is found first in an example.
fn found(id: &str) -> Option<PropertyId> {
    let scenario = named(id).unwrap_or_else(|| panic!("{id} comes with the page"));
    found_in(&scenario, id)
}

fn found_in(scenario: &Scenario, id: &str) -> Option<PropertyId> {
    for job in attacks(scenario).expect("the program is sound") {
        // To look into the future of a state takes as long as many others.
        let states = match job.only {
            _ if job.ahead => 6_000,
            Some(_) => job.states,
            None => 40_000,
        };
        let mut hunt = Hunt::new(Job { states, ..job }).expect("the job is sound");
        while !hunt.is_done() {
            if let Some(finding) = hunt.run_for(1_000).into_iter().next() {
                assert!(finding.schedule.is_some(), "{id}: it cannot be played");
                return Some(finding.promise);
            }
        }
    }
    None
}

/// Programs that students wrote: the first line says what is wrong with them, if anything is.
#[test]
fn what_others_write_is_judged_rightly() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/fixtures/programs");
    std::thread::scope(|scope| {
        for (kind, is_wrong) in [("right", false), ("wrong", true)] {
            let files = std::fs::read_dir(format!("{folder}/{kind}")).expect("it is there");
            for file in files {
                let path = file.expect("it can be read").path();
                let name = path.display().to_string();
                let text = std::fs::read_to_string(&path).expect("it is text");
                let text_is_alone = text.contains("one server");
                scope.spawn(move || {
                    let mut scenario = plain("own");
                    scenario.clients.count = 2;
                    let program = ParamValue::Word(text);
                    scenario.params.insert("program".to_owned(), program);
                    let found = found_in(&scenario, &name);
                    // Some are right that live on one node, and answer nobody when it is down.
                    let is_alone = text_is_alone && found == Some(PropertyId::Answered);
                    assert_eq!(found.is_some() && !is_alone, is_wrong, "{name}: {found:?}");
                });
            }
        }
    });
}

#[test]
fn the_examples_break_where_they_should() {
    let breaks = [
        ("own-backup", PropertyId::Linearizable),
        ("own-elect-document", PropertyId::Answered),
        ("own-lock", PropertyId::Asserted),
        // The service that hands it out is alone.
        ("own-lock-fenced", PropertyId::Answered),
        ("own-majority-write", PropertyId::Linearizable),
        ("own-no-write-back", PropertyId::Linearizable),
        ("own-one-one", PropertyId::Linearizable),
        ("own-paxos-own-value", PropertyId::Agreement),
        ("own-two-phase", PropertyId::Answered),
        ("own-vote-document", PropertyId::Linearizable),
    ];
    let holds = ["own-abd", "own-leader", "own-paxos"];
    let examples = ENTRIES.iter().filter(|entry| entry.id.starts_with("own-"));
    assert_eq!(examples.count(), breaks.len() + holds.len());
    std::thread::scope(|scope| {
        for (id, promise) in breaks {
            scope.spawn(move || assert_eq!(found(id), Some(promise), "{id}"));
        }
        for id in holds {
            scope.spawn(move || assert_eq!(found(id), None, "{id}"));
        }
    });
}
