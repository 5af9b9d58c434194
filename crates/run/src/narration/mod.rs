//! Automatic narration: chooses where a presentation of a run pauses and what to say there.

pub mod highlights;

use std::mem::discriminant;

use quorate_core::ids::Micros;
use quorate_core::localized::Say;
use quorate_core::say;
use quorate_protocols::Protocol as _;
use quorate_sim::scenario::Scenario;

use crate::open::open;
use crate::tree::Run;
use crate::view_model::blocktree::SETTLES;
use highlights::{News, Told};

/// Event budget, divided by the cluster size, so that narrating a busy run does not block the UI.
const EVENTS_MAX: u64 = 30_000;
/// Highlights at most this far apart share a stop.
const TOGETHER: Micros = Micros::from_millis(5);
/// With more routine highlights than this, only the first of each consecutive series is kept.
const ROUTINE: usize = 8;
const STOPS_MAX: usize = 40;
/// Time allowed for a mined block to reach the other nodes.
const HEARD: Micros = Micros::from_millis(150);
/// How long to wait for pending requests after the nominal end.
const PATIENCE: Micros = Micros::from_millis(10_000);
/// How long the narration continues after the last awaited event.
const PATIENCE_AFTER: Micros = Micros::from_millis(200);

/// A point at which the presentation pauses, with its captions.
#[derive(Clone, PartialEq, Debug)]
pub struct Stop {
    pub at: Micros,
    pub what: Vec<Say>,
}

/// Simulates `scenario` up to `until` and returns its stops in time order.
///
/// If `patient` is set, the run is extended until all requests are answered, up to a limit.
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
    let mut groups = run.highlight_groups();
    groups.truncate(STOPS_MAX);
    let mut groups = groups.into_iter().peekable();
    let mut stops = Vec::new();
    while let Some(group) = groups.next() {
        let next_at = groups.peek().map_or(until, |next| next.at);
        stops.push(group.into_stop(next_at));
    }
    if stops.last().is_none_or(|last| last.at < until) {
        let what = vec![say!("story.end")];
        stops.push(Stop { at: until, what });
    }
    stops
}

impl Run {
    fn highlight_groups(&self) -> Vec<HighlightGroup> {
        let mut news = self.news();
        let routine = |one: &&News| one.what.is_routine();
        if news.iter().filter(routine).count() > ROUTINE {
            let mut was_routine = false;
            news.retain(|one| {
                let again = std::mem::replace(&mut was_routine, routine(&one));
                !(again && was_routine)
            });
        }
        let mut groups: Vec<HighlightGroup> = Vec::new();
        let mut news = news.into_iter().peekable();
        while let Some(mut one) = news.next() {
            // Nodes affected in the same way at the same time share a sentence.
            while let Some(next) = news.next_if(|next| one.takes(next)) {
                one.join(&next);
            }
            let News { at, what } = one;
            match groups.last_mut() {
                Some(last) if at.minus(last.at) <= TOGETHER => {
                    last.at = at;
                    last.add(what);
                }
                _ => groups.push(HighlightGroup {
                    at,
                    highlights: vec![what],
                }),
            }
        }
        groups
    }

    fn someone_waits(&self) -> bool {
        let operations = &self.branch().record.operations;
        operations
            .iter()
            .any(|operation| operation.answered.is_none())
    }
}

/// Highlights that are close enough in time to share a stop.
struct HighlightGroup {
    at: Micros,
    highlights: Vec<Told>,
}

impl HighlightGroup {
    fn add(&mut self, highlight: Told) {
        let same_kind = |other: &&Told| discriminant(*other) == discriminant(&highlight);
        let count = self.highlights.iter().filter(same_kind).count();
        if count < highlight.max_per_stop() && !self.highlights.contains(&highlight) {
            self.highlights.push(highlight);
        }
    }

    /// Places the stop after the effects have become visible, but before `next_at`.
    fn into_stop(self, next_at: Micros) -> Stop {
        // A block needs time to reach the other nodes.
        let has_block = self
            .highlights
            .iter()
            .any(|highlight| matches!(highlight, Told::BlockMined(_)));
        let settled = self.at.plus(if has_block { HEARD } else { SETTLES });
        Stop {
            at: settled.min(next_at.minus(Micros(1))).max(self.at),
            what: self.highlights.into_iter().map(Told::say).collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::key;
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
            let file = entry.expect("the scenario is in the catalog").file();
            let until = file
                .expect
                .as_ref()
                .expect("catalog scenarios have expectations")
                .until;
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
            let until = file
                .expect
                .as_ref()
                .expect("catalog scenarios have expectations")
                .until;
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
