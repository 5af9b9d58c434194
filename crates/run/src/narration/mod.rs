//! A run as a story: where somebody who shows it would stop, and what is to be seen there.

pub mod highlights;

use quorate_core::ids::Micros;
use quorate_core::localized::Say;
use quorate_core::{key, say};
use quorate_protocols::Protocol as _;
use quorate_sim::scenario::Scenario;

use crate::open::open;
use crate::tree::Run;
use crate::view_model::blocktree::SETTLES;
use highlights::{News, Told};

/// A story is looked for in so many events, shared among the nodes: a click must not wait for a crowded run.
const EVENTS_MAX: u64 = 30_000;
/// What comes so soon after something else is told together with it.
const TOGETHER: Micros = Micros::from_millis(5);
/// Where more than so many things are decided or read, only those are told that come after other news.
const ROUTINE: usize = 8;
const STOPS_MAX: usize = 40;
const HEARD: Micros = Micros::from_millis(150);
/// So long a request may take after the last thing that was done, and so long one looks at its answer.
const PATIENCE: Micros = Micros::from_millis(10_000);
const PATIENCE_AFTER: Micros = Micros::from_millis(200);

/// A moment worth a look, and one sentence or several on it.
#[derive(Clone, PartialEq, Debug)]
pub struct Stop {
    pub at: Micros,
    pub what: Vec<Say>,
}

/// The story of a run up to a time, found by playing it; or, for who is patient, until nobody waits any more.
pub fn story(scenario: &Scenario, mut until: Micros, patient: bool) -> Vec<Stop> {
    let Ok(mut run) = open(scenario) else {
        return Vec::new();
    };
    let most = EVENTS_MAX / u64::from(run.protocol.size());
    while run.moment().step < most
        && let Some(next) = run.next_event_at().filter(|next| *next <= until)
    {
        run.advance_to(next);
    }
    let latest = until.plus(PATIENCE);
    while patient
        && run.someone_waits()
        && run.moment().step < most
        && let Some(next) = run.next_event_at().filter(|next| *next <= latest)
    {
        run.advance_to(next);
        until = next.plus(PATIENCE_AFTER);
    }
    let mut stops = run.stops();
    stops.truncate(STOPS_MAX);
    // What a vote has changed is in its place a moment later.
    for at in 0..stops.len() {
        let next = stops.get(at + 1).map_or(until, |next| next.at);
        // And a block counts when others have heard of it.
        let is_block = stops[at]
            .what
            .iter()
            .any(|say| say.key == key!("story.block"));
        let settled = stops[at].at.plus(if is_block { HEARD } else { SETTLES });
        stops[at].at = settled.min(next.minus(Micros(1))).max(stops[at].at);
    }
    if stops.last().is_none_or(|last| last.at < until) {
        let what = vec![say!("story.end")];
        stops.push(Stop { at: until, what });
    }
    stops
}

impl Run {
    fn stops(&self) -> Vec<Stop> {
        let mut news = self.news();
        let routine = |one: &&News| matches!(one.what, Told::Routine(_));
        if news.iter().filter(routine).count() > ROUTINE {
            let mut was_routine = false;
            news.retain(|one| {
                let again = std::mem::replace(&mut was_routine, routine(&one));
                !(again && was_routine)
            });
        }
        let mut stops: Vec<Stop> = Vec::new();
        let mut news = news.into_iter().peekable();
        while let Some(mut one) = news.next() {
            // Several nodes that fail together are one sentence.
            while let Some(next) = news.next_if(|next| one.takes(next)) {
                one.join(&next);
            }
            let (at, what) = (one.at, one.say());
            match stops.last_mut() {
                Some(last) if at.minus(last.at) <= TOGETHER => {
                    last.at = at;
                    last.add(what);
                }
                _ => stops.push(Stop {
                    at,
                    what: vec![what],
                }),
            }
        }
        stops
    }

    /// Whether a request has no answer yet.
    fn someone_waits(&self) -> bool {
        let operations = &self.branch().record.operations;
        operations
            .iter()
            .any(|operation| operation.answered.is_none())
    }
}

impl Stop {
    fn add(&mut self, what: Say) {
        // One broken promise and two links tell enough.
        let most = match what.key {
            key if key == key!("story.broken") => 1,
            key if key == key!("story.did") => 2,
            _ => usize::MAX,
        };
        let same = self.what.iter().filter(|said| said.key == what.key);
        if same.count() < most && !self.what.contains(&what) {
            self.what.push(what);
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_sim::scenario::catalog;

    use super::*;

    #[test]
    fn what_is_lost_or_old_is_told() {
        for (id, key) in [
            ("redis-sentinel", key!("story.lost")),
            ("redis-cluster", key!("story.lost")),
            ("mongodb-one", key!("story.lost")),
            ("zab-old-read", key!("story.reads_old")),
            ("register-stale-read", key!("story.reads_old")),
        ] {
            let entry = catalog::ENTRIES.iter().find(|entry| entry.id == id);
            let file = entry.expect("it is in the library").file();
            let until = file.expect.as_ref().expect("it has one").until;
            let mut said = story(&file.scenario(), until, false)
                .into_iter()
                .flat_map(|stop| stop.what);
            assert!(said.any(|say| say.key == key), "{id}");
        }
    }

    #[test]
    fn every_run_of_the_library_has_a_story() {
        for entry in catalog::ENTRIES {
            let file = entry.file();
            let until = file.expect.as_ref().expect("it has one").until;
            let stops = story(&file.scenario(), until, false);
            assert!(
                (2..=25).contains(&stops.len()),
                "{}: {}",
                entry.id,
                stops.len()
            );
            assert!(
                stops.is_sorted_by(|one, next| one.at < next.at),
                "{}",
                entry.id
            );
            assert_eq!(
                stops.last().map(|last| last.at),
                Some(until),
                "{}",
                entry.id
            );
        }
    }
}
