//! Automatic narration: chooses where a presentation of a run pauses and which captions it shows
//! there.
//!
//! A *highlight* is a notable event, such as a crash or an election. A *stop* is a pause that shows
//! the captions of one or more highlights.

mod ending;
mod highlights;
mod leadership;
mod outcomes;

use std::mem::discriminant;

use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::Protocol as _;
use quorate_run::{Run, open};
use quorate_sim::scenario::Scenario;

use crate::playback::narration::highlights::highlights;
use crate::stage::blocktree::ANIMATION_DURATION;
pub use ending::{Ending, find_ending, what_if_status};
use highlights::{Highlight, TimedHighlight};
pub use outcomes::{OutcomeStop, outcome_stops};

/// A narration simulates at most this many events divided by the number of nodes, so that a busy
/// run does not block the UI.
const MAX_EVENTS: u64 = 30_000;
/// A narration also ends once the trace has this many markers.
const MAX_MARKERS: usize = 1_000;
/// Highlights at most this far apart share a stop.
const GROUPING_WINDOW: Micros = Micros::from_millis(5);
/// If a run has more routine highlights (decisions, writes and reads) than this, only the first of
/// each consecutive series is kept.
const MAX_ROUTINE_HIGHLIGHTS: usize = 8;
const MAX_STOPS: usize = 40;
/// Time allowed for a mined block to reach the other nodes.
const BLOCK_PROPAGATION_TIME: Micros = Micros::from_millis(150);
/// How long to wait for pending requests after the requested end time.
const MAX_RESPONSE_WAIT: Micros = Micros::from_millis(10_000);
/// How long the narration continues after the last awaited event.
const RESPONSE_LINGER: Micros = Micros::from_millis(200);

/// A point at which the presentation pauses, with its captions.
#[derive(Clone, PartialEq, Debug)]
pub struct NarrationStop {
    pub at: Micros,
    pub captions: Vec<LocalizedMsg>,
}

/// Simulates `scenario` up to `until` and returns its stops in time order.
///
/// If `await_responses` is set, the run is extended until all requests are answered, up to a limit.
/// If the run is too long to narrate in full, a stop says where the captions end.
pub fn narrate(
    scenario: &Scenario,
    mut until: Micros,
    await_responses: bool,
) -> Vec<NarrationStop> {
    let Ok(mut run) = open(scenario) else {
        return Vec::new();
    };
    let max_events = MAX_EVENTS / u64::from(run.protocol().size());
    let is_within_limits =
        |run: &Run| run.position().step < max_events && run.trace().markers.len() < MAX_MARKERS;
    while is_within_limits(&run)
        && let Some(next) = run.next_event_at().filter(|next| *next <= until)
    {
        run.advance_to(next);
    }
    let deadline = until.saturating_add(MAX_RESPONSE_WAIT);
    while await_responses
        && has_pending_request(&run)
        && is_within_limits(&run)
        && let Some(next) = run.next_event_at().filter(|next| *next <= deadline)
    {
        run.advance_to(next);
        until = next.saturating_add(RESPONSE_LINGER);
    }
    let first_skipped_event = run
        .next_event_at()
        .filter(|next| *next <= until && !is_within_limits(&run));
    let mut groups = highlight_groups(&run);
    let first_skipped_stop = groups.get(MAX_STOPS).map(|group| group.at);
    if let Some(at) = first_skipped_stop.or(first_skipped_event) {
        let highlights = vec![Highlight::Other(msg!("narration.too_long"))];
        groups.truncate(MAX_STOPS);
        groups.push(HighlightGroup { at, highlights });
    }
    let has_blocks = !run.trace().blocks.mined.is_empty();
    let mut groups = groups.into_iter().peekable();
    let mut stops = Vec::new();
    while let Some(group) = groups.next() {
        let next_at = groups.peek().map_or(until, |next| next.at);
        stops.push(group.into_stop(next_at, has_blocks));
    }
    if stops.last().is_none_or(|last| last.at < until) {
        let captions = vec![msg!("narration.end")];
        stops.push(NarrationStop {
            at: until,
            captions,
        });
    }
    stops
}

/// Returns `true` if the last action before the cursor is later than `since`, the time at which a caption
/// appeared.
pub fn is_caption_outdated(run: &Run, since: Micros) -> bool {
    let performed = &run.schedule()[..run.cursor().next_action_index];
    performed.last().is_some_and(|action| action.at > since)
}

fn highlight_groups(run: &Run) -> Vec<HighlightGroup> {
    let mut highlights = highlights(run);
    let is_routine = |item: &&TimedHighlight| item.highlight.is_routine();
    if highlights.iter().filter(is_routine).count() > MAX_ROUTINE_HIGHLIGHTS {
        let mut was_routine = false;
        highlights.retain(|item| {
            let follows_routine = std::mem::replace(&mut was_routine, is_routine(&item));
            !(follows_routine && was_routine)
        });
    }
    let mut groups: Vec<HighlightGroup> = Vec::new();
    let mut highlights = highlights.into_iter().peekable();
    while let Some(mut item) = highlights.next() {
        // Nodes affected in the same way at the same time share a sentence.
        while let Some(next) = highlights.next_if(|next| item.can_merge(next)) {
            item.merge(&next);
        }
        let TimedHighlight { at, highlight } = item;
        match groups.last_mut() {
            Some(last) if at.saturating_sub(last.at) <= GROUPING_WINDOW => {
                last.at = at;
                last.add(highlight);
            }
            _ => groups.push(HighlightGroup {
                at,
                highlights: vec![highlight],
            }),
        }
    }
    groups
}

fn has_pending_request(run: &Run) -> bool {
    let operations = &run.trace().operations;
    operations
        .iter()
        .any(|operation| operation.answered.is_none())
}

/// Highlights that are close enough in time to share a stop.
struct HighlightGroup {
    at: Micros,
    highlights: Vec<Highlight>,
}

impl HighlightGroup {
    fn add(&mut self, highlight: Highlight) {
        let same_kind = |other: &&Highlight| discriminant(*other) == discriminant(&highlight);
        let count = self.highlights.iter().filter(same_kind).count();
        if count < highlight.max_per_stop() && !self.highlights.contains(&highlight) {
            self.highlights.push(highlight);
        }
    }

    /// Converts the group to a stop at the time of its last highlight. In a run with blocks, the
    /// stop is delayed until the block tree's animation has finished or a newly mined block has
    /// spread, but it stays before `next_at`.
    fn into_stop(self, next_at: Micros, has_blocks: bool) -> NarrationStop {
        let mut highlights = self.highlights.iter();
        let delay = if highlights.any(|highlight| matches!(highlight, Highlight::BlockMined(_))) {
            BLOCK_PROPAGATION_TIME
        } else if has_blocks {
            ANIMATION_DURATION
        } else {
            Micros::ZERO
        };
        let settled = self.at.saturating_add(delay);
        NarrationStop {
            at: settled.min(next_at.saturating_sub(Micros(1))).max(self.at),
            captions: self
                .highlights
                .into_iter()
                .map(Highlight::into_message)
                .collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::i18n::{Lang, render};
    use quorate_core::ids::{ClientId, NodeId};
    use quorate_core::key;
    use quorate_core::op::{Command, Key};
    use quorate_sim::action::{Action, TimedAction};
    use quorate_test_support::{all_scenarios, millis, scenario_with};

    use super::*;

    #[test]
    fn lost_writes_and_stale_reads_are_narrated() {
        for (id, key) in [
            ("redis-sentinel", key!("narration.lost")),
            ("redis-cluster", key!("narration.lost")),
            ("mongodb-w1", key!("narration.lost")),
            ("zab-stale-read", key!("narration.stale_read")),
            ("register-stale-read", key!("narration.stale_read")),
        ] {
            let entry = all_scenarios().iter().find(|entry| entry.id == id);
            let file = entry.expect("the scenario is in the catalog").file();
            let until = file
                .expect
                .as_ref()
                .expect("catalog scenarios have expectations")
                .until;
            let mut captions = narrate(&file.scenario(), until, false)
                .into_iter()
                .flat_map(|stop| stop.captions);
            assert!(captions.any(|message| message.key == key), "{id}");
        }
    }

    #[test]
    fn value_that_is_written_again_is_narrated_again() {
        let write = |(second, value): (u64, u32)| TimedAction {
            at: millis(second * 1_000),
            action: Action::Request {
                client: ClientId(0),
                node: None,
                command: Command::Write { key: Key(0), value },
                replicas: None,
            },
        };
        for protocol in ["vote", "register"] {
            let mut scenario = scenario_with(protocol, &[]);
            scenario.schedule = (1..).zip([1, 2, 1]).map(write).collect();
            let stops = narrate(&scenario, millis(4_000), false);
            let captions = stops.into_iter().flat_map(|stop| stop.captions);
            let commits = captions.filter(|it| render(it, Lang::En).ends_with("is committed."));
            assert_eq!(commits.count(), 3, "{protocol}");
        }
    }

    #[test]
    fn captions_that_end_early_say_so() {
        let is_cut_short = |scenario: &Scenario, until_ms| {
            let stops = narrate(scenario, millis(until_ms), false);
            let mut captions = stops.into_iter().flat_map(|stop| stop.captions);
            captions.any(|message| message.key == key!("narration.too_long"))
        };
        let heartbeats = scenario_with("raft", &[("nodes", "5")]);
        assert!(!is_cut_short(&heartbeats, 5_000));
        assert!(is_cut_short(&heartbeats, 100_000));

        let mut crashes = scenario_with("vote", &[]);
        let actions = [Action::Kill(NodeId(1)), Action::Restart(NodeId(1))];
        let timed = |(second, action): (u64, Action)| TimedAction {
            at: millis(second * 1_000),
            action,
        };
        crashes.schedule = (1..=50)
            .zip(actions.into_iter().cycle())
            .map(timed)
            .collect();
        assert!(!is_cut_short(&crashes, 10_000));
        assert!(is_cut_short(&crashes, 45_000));
    }

    #[test]
    fn every_catalog_scenario_has_ordered_stops() {
        for entry in all_scenarios() {
            let file = entry.file();
            let until = file
                .expect
                .as_ref()
                .expect("catalog scenarios have expectations")
                .until;
            let stops = narrate(&file.scenario(), until, false);
            // From an initial state or in manual mode, nothing need be decided before the end.
            let is_manual = |step: &TimedAction| step.action == Action::Manual(true);
            let may_be_quiet = file.schedule.iter().any(is_manual)
                || (file.schedule.is_empty() && file.initial_state.is_some());
            let min_stops = if may_be_quiet { 1 } else { 2 };
            assert!(
                (min_stops..=25).contains(&stops.len()),
                "{}: {}",
                entry.id,
                stops.len()
            );
            assert!(
                stops.is_sorted_by(|item, next| item.at < next.at),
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
