//! Lints lessons and lectures for scheduled actions and captions that have no effect.

use quorate_core::localized::Say;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::ScenarioFile;

use super::validate::within;
use super::{Lesson, Task};
use crate::lecture::{Lecture, Shows};

impl Lesson {
    /// Returns a warning, with its JSON path, for each entry that has no effect.
    pub fn idle(&self) -> Vec<Say> {
        let beats = self.beats.iter().enumerate();
        let mut told: Vec<Say> = beats
            .flat_map(|(number, beat)| of_run(&beat.run, &format!("/beats/{number}/run")))
            .collect();
        let mut place = "/task".to_owned();
        for Task { run, .. } in self.tasks() {
            told.extend(of_run(run, &format!("{place}/run")));
            place += "/then";
        }
        told
    }
}

impl Lecture {
    /// Returns a warning, with its JSON path, for each entry that has no effect.
    pub fn idle(&self) -> Vec<Say> {
        let mut told = Vec::new();
        for (number, moment) in self.moments.iter().enumerate() {
            let place = format!("/moments/{number}");
            if let Shows::Own(beat) = &moment.beat {
                told.extend(of_run(&beat.run, &format!("{place}/beat/run")));
            }
            if let Some(beat) = moment.beat.beat() {
                let late = quorate_run::after_the_end(&moment.captions, beat.until).into_iter();
                told.extend(late.map(|why| within(why, &place)));
            }
        }
        told
    }
}

fn of_run(run: &Scenario, place: &str) -> Vec<Say> {
    let idle = quorate_run::idle(&ScenarioFile::of(run.clone())).into_iter();
    idle.map(|why| within(why, place)).collect()
}
