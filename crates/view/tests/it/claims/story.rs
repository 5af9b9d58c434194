//! Checks after every event of random runs that the top bar, the tallies and the status tell one
//! story, in the right order, and do not take back what they have called final.

use std::collections::BTreeMap;

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{Command, Key, RequestId};
use quorate_protocol_api::params::ParamValue;
use quorate_protocol_api::tally::{Requirement, Subject, Tally, VoteKind};
use quorate_protocol_api::view_model::{ProtocolInfo, TallyView};
use quorate_protocol_api::{Protocol, ProtocolEvent, Slot};
use quorate_run::Run;
use quorate_run::outlook::Obstacle;
use quorate_run::record::MarkerEvent;
use quorate_sim::action::Action;
use quorate_test_support::random_actions::repair_everything;
use quorate_test_support::{millis, tier};
use quorate_view::outcome::{
    Activity, Attempt, AttemptOutcome, Commit, DiscardCause, RequestOutcome, RequestProgress,
};
use quorate_view::spotlight::QuorumSize;
use quorate_view::stage::cluster_sizes::ClusterSizes;
use quorate_view::stage::{ClusterView, cluster_view};
use quorate_view::status::{Status, StatusLine, status};
use serde_json::json;

use super::random_run::{RandomRun, all_nodes, check_all, settling_scenario};
use super::status::administer;

/// The number of episodes in a run. Each is a write, a fault, a membership change or a partition demo.
const EPISODE_COUNT: u32 = 6;

#[test]
fn screen_tells_one_story_at_every_step() {
    let seen = check_all(tier::seed_range(10, 300), check_seed);
    assert!(seen.contains(&true), "no run had two successive writes");
}

/// A retry on the losing fork has replaced the parent of the payment in every pool.
#[test]
fn payment_that_builds_on_a_mined_one_is_not_written_off() {
    assert_eq!(check_seed("blockchain", 3_270_992_537).err(), None);
}

/// With finality, node 3 applies x = 6 on a fork that loses, and again on the chain that wins.
#[test]
fn payment_that_is_mined_again_keeps_its_place() {
    assert_eq!(check_seed("blockchain", 3_270_992_350), Ok(true));
}

/// Without sessions, a retry is applied again, after another client's write.
#[test]
fn write_that_is_applied_twice_is_listed_at_its_second_place() {
    for seed in [1_412_261_342, 1_412_261_487, 1_412_261_494] {
        assert_eq!(check_seed("kafka_isr", seed), Ok(true));
    }
    assert_eq!(check_seed("primary_backup", 1_412_261_347), Ok(true));
}

/// Node 1 can hear node 2, but never gets its COMMIT, because node 2 is cut off from nodes 3 and 4.
#[test]
fn vote_that_a_connected_node_cannot_cast_is_not_awaited() {
    assert_eq!(check_seed("pbft", 20_270_162).err(), None);
}

/// Returns whether the run had two successive writes.
fn check_seed(protocol: &str, seed: u64) -> Result<bool, String> {
    let mut random = RandomRun::new(settling_scenario(protocol, seed, &[]));
    let mut reader = Reader::new(&random.run);
    reader.play(&mut random).map_err(|error| {
        let at = random.run.position().at;
        let scenario = json!(random.run.scenario());
        format!("at {at:?}: {error}\n  {scenario}")
    })?;
    Ok(reader.has_seen_succession)
}

/// Follows a run as a student would, and remembers what the screen has said.
struct Reader {
    info: ProtocolInfo,
    next_value: u32,
    /// For each node and key, the values that it has had since it last started or changed to
    /// another fork, oldest first.
    values: BTreeMap<(NodeId, Key), Vec<u32>>,
    /// In a cluster without sessions, the last slot in which each value has been decided.
    last_slots: BTreeMap<u32, Slot>,
    /// The values that have been decided in a second slot, with the nodes that have yet to reach it.
    lagging: BTreeMap<u32, NodeSet>,
    /// Whether each write was said to have taken effect, or never to, since the last action.
    final_words: BTreeMap<RequestId, bool>,
    has_seen_succession: bool,
}

impl Reader {
    fn new(run: &Run) -> Reader {
        Reader {
            info: run.protocol_info(),
            next_value: 1,
            values: BTreeMap::new(),
            last_slots: BTreeMap::new(),
            lagging: BTreeMap::new(),
            final_words: BTreeMap::new(),
            has_seen_succession: false,
        }
    }

    fn play(&mut self, random: &mut RandomRun) -> Result<(), String> {
        self.watch(random, 1_500)?;
        for _ in 0..EPISODE_COUNT {
            match random.rng.between(0, 5) {
                0 => random.random_fault(),
                1 | 2 if administer(random) => {}
                3 | 4 => self.write_on_both_sides_and_heal(random)?,
                _ => {
                    let key = Key(random.rng.between(0, 1) as u8);
                    random.request(self.next_write(key));
                }
            }
            let duration = random.rng.between(20, 1_500);
            self.watch(random, duration)?;
        }
        Ok(())
    }

    fn write_on_both_sides_and_heal(&mut self, random: &mut RandomRun) -> Result<(), String> {
        let cut_off: NodeSet = [random.random_node(), random.random_node()]
            .into_iter()
            .collect();
        let sides = [cut_off, all_nodes(&random.run).difference(cut_off)];
        // The cluster may be too small to be split, or split like this already.
        if random.run.act(Action::Partition(cut_off)).is_err() {
            return Ok(());
        }
        for (client, side) in (0..).map(ClientId).zip(sides) {
            let protocol = &random.run.cursor().world.protocol;
            let Some(node) = side.iter().find(|node| protocol.accepts_requests(*node)) else {
                continue;
            };
            random.act(Action::PlaceClient { client, node });
            let node = Some(node);
            let command = self.next_write(Key(0));
            random.act(Action::RequestOnce {
                client,
                node,
                command,
                replicas: None,
            });
            let longest = [300, 3_000][random.rng.between(0, 1) as usize];
            let duration = random.rng.between(0, longest);
            self.watch(random, duration)?;
        }
        let duration = random.rng.between(100, 2_500);
        self.watch(random, duration)?;
        repair_everything(&mut random.run);
        self.watch(random, 800)
    }

    fn next_write(&mut self, key: Key) -> Command {
        self.next_value += 1;
        let value = self.next_value;
        Command::Write { key, value }
    }

    /// Reads the screen after an action, and then after every event for `duration_ms`.
    fn watch(&mut self, random: &mut RandomRun, duration_ms: u64) -> Result<(), String> {
        let run = &mut random.run;
        let until = run.position().at.saturating_add(millis(duration_ms));
        self.final_words.clear();
        self.read(run)?;
        while run.next_event_at().is_some_and(|at| at <= until) {
            run.step_forward();
            self.read(run)?;
        }
        run.advance_to(until);
        Ok(())
    }

    fn read(&mut self, run: &Run) -> Result<(), String> {
        self.observe(run);
        let cluster = cluster_view(run);
        let status = status(run, &cluster, &[]);
        check_top_bar(&self.info, &cluster)
            .and_then(|()| check_counts(&cluster, &status))
            .and_then(|()| check_losses(&cluster, &status))
            .and_then(|()| self.check_order(&status))
            .and_then(|()| self.check_finality(run, &status))
            .map_err(|error| format!("{error}, with {:?}", status.to_plain_text(Lang::En)))
    }

    /// Records what the nodes have applied, without asking the spotlight.
    fn observe(&mut self, run: &Run) {
        let has_forks = run.initial_scenario().protocol == "blockchain";
        let sessions = run.initial_scenario().params.get("sessions");
        let repeats_writes = sessions == Some(&ParamValue::switch(false));
        let markers = &run.trace().markers;
        let first_new = markers.partition_point(|marker| marker.step + 1 < run.position().step);
        for marker in markers.iter().skip(first_new) {
            match marker.event {
                MarkerEvent::Protocol(node, ProtocolEvent::Truncated { .. }) if has_forks => {
                    self.values.retain(|(other, _), _| *other != node);
                }
                MarkerEvent::Protocol(node, ProtocolEvent::Decided { slot, log_command })
                    if repeats_writes && let Command::Write { value, .. } = log_command.command =>
                {
                    self.observe_decision(run, node, slot, value);
                }
                _ => {}
            }
        }
        for node in all_nodes(run).iter() {
            for key in [Key(0), Key(1)] {
                let values = self.values.entry((node, key)).or_default();
                let lags = |value| self.lagging.get(&value).is_some_and(|it| it.contains(node));
                match run.local_value(node, key) {
                    _ if !run.running_nodes().contains(node) => values.clear(),
                    Some(value) if values.last() != Some(&value) && !lags(value) => {
                        values.push(value);
                    }
                    _ => {}
                }
            }
        }
    }

    /// A write that is applied twice has its place where it is applied last.
    fn observe_decision(&mut self, run: &Run, node: NodeId, slot: Slot, value: u32) {
        let last_slot = self.last_slots.entry(value).or_insert(slot);
        if slot > *last_slot {
            *last_slot = slot;
            self.lagging.insert(value, all_nodes(run));
            for values in self.values.values_mut() {
                values.retain(|other| *other != value);
            }
        }
        if let Some(nodes) = self.lagging.get_mut(&value).filter(|_| slot == *last_slot) {
            nodes.remove(node);
        }
    }

    /// The row must list the committed writes to a key in the order in which the nodes apply them.
    fn check_order(&mut self, status: &Status) -> Result<(), String> {
        if !status.requests.is_ordered || !self.keeps_commits() {
            return Ok(());
        }
        let listed = |key, value| {
            let mut entries = status.requests.entries.iter();
            entries.position(|entry| {
                entry.command == Command::Write { key, value } && entry.outcome.is_committed()
            })
        };
        for (&(node, key), values) in &self.values {
            let places = Vec::from_iter(values.iter().filter_map(|value| listed(key, *value)));
            ensure!(
                places.is_sorted(),
                "{node:?} applied {values:?}, which the row has at {places:?}"
            );
            self.has_seen_succession |= places.len() > 1;
        }
        Ok(())
    }

    fn check_finality(&mut self, run: &Run, status: &Status) -> Result<(), String> {
        for (id, command, progress) in request_lines(status) {
            let takes_effect = match progress {
                RequestProgress::Committed(_) => Some(true),
                RequestProgress::Discarded { .. } | RequestProgress::Lost { .. } => Some(false),
                _ => None,
            };
            let said = self.final_words.get(&id).copied();
            ensure!(
                said.is_none() || said == takes_effect,
                "the outcome of {command:?} has changed"
            );
            if takes_effect == Some(false) || is_safely_committed(progress) && self.keeps_commits()
            {
                self.final_words.insert(id, takes_effect == Some(true));
            }
            if let RequestProgress::Blocked(Some(obstacle))
            | RequestProgress::TimedOut {
                obstacle: Some(obstacle),
                ..
            } = progress
            {
                let is_counting = |view: &TallyView| {
                    view.tally.outcome.is_open()
                        && view.is_reachable()
                        && gains_vote(run, &view.tally)
                };
                ensure!(
                    !short_tally(obstacle).is_some_and(is_counting),
                    "{command:?} can still get its votes"
                );
            }
        }
        Ok(())
    }

    /// Returns whether the configuration promises that a committed write stays so.
    fn keeps_commits(&self) -> bool {
        self.info.unsafe_settings.is_empty() && !self.info.may_lose_commits()
    }
}

fn request_lines(status: &Status) -> impl Iterator<Item = (RequestId, Command, &RequestProgress)> {
    status.lines.iter().filter_map(|line| match line {
        StatusLine::Request(RequestOutcome {
            id,
            command,
            progress,
            ..
        }) => Some((*id, *command, progress)),
        _ => None,
    })
}

fn is_safely_committed(progress: &RequestProgress) -> bool {
    matches!(
        progress,
        RequestProgress::Committed(
            Commit::Quorum(_) | Commit::Stored | Commit::Overtaken(_) | Commit::AfterTimeout
        )
    )
}

/// Returns whether an attempt gets another vote if the user does nothing.
fn gains_vote(run: &Run, tally: &Tally) -> bool {
    let mut future = run.copy_to_cursor();
    future.advance_to(run.position().at.saturating_add(millis(5_000)));
    let first_step = run.position().step;
    let steps = future.position().step;
    let mut attempts = future.trace().tallies.attempts_since(first_step, steps);
    attempts.any(|record| record.tally.is_same_attempt(tally) && record.tally.yes != tally.yes)
}

/// The top bar must show the threshold of every vote on a write that is still being counted.
fn check_top_bar(info: &ProtocolInfo, cluster: &ClusterView) -> Result<(), String> {
    let sizes = ClusterSizes::new(info, cluster);
    let stepper = |symbols: &[&str]| {
        let mut steppers = sizes.steppers.iter();
        let stepper = steppers.find(|stepper| symbols.contains(&stepper.symbol))?;
        Some(QuorumSize::Votes(
            stepper.effective.unwrap_or(stepper.value) as u8,
        ))
    };
    let tallies = cluster.spotlight.attempts.iter().map(|shown| &shown.tally);
    for tally in tallies.filter(|tally| tally.outcome.is_open()) {
        let shown: Vec<QuorumSize> = match tally.subject {
            Subject::Query { .. } => stepper(&["R"]).into_iter().collect(),
            Subject::Store { .. } | Subject::WriteBack { .. } => {
                stepper(&["W"]).into_iter().collect()
            }
            Subject::Value {
                kind: VoteKind::Prepare | VoteKind::Echo,
                ..
            } => continue,
            Subject::Value { .. } => {
                let derived = sizes.derived_quorums.iter().copied();
                derived.chain(stepper(&["Q", "Q2"])).collect()
            }
            _ => continue,
        };
        let needed = threshold(tally).filter(|_| !shown.is_empty());
        ensure!(
            needed.is_none_or(|needed| shown.contains(&needed)),
            "the top bar says {shown:?}, and a tally {needed:?}"
        );
    }
    Ok(())
}

/// Returns the thresholds that a tally's card marks.
fn threshold(tally: &Tally) -> Option<QuorumSize> {
    match (&tally.requirement, &tally.counts()[..]) {
        (Requirement::Joint { kind, .. }, [first, second]) => Some(QuorumSize::Joint(
            [first.required?, second.required?],
            *kind,
        )),
        _ => tally.count().required.map(QuorumSize::Votes),
    }
}

fn short_tally(obstacle: &Obstacle) -> Option<&TallyView> {
    match obstacle {
        Obstacle::TooFewVotes(view) => Some(view),
        _ => None,
    }
}

/// A count in a line of the status must be on the card of the same request, and a finished count
/// must not read like one that is under way.
fn check_counts(cluster: &ClusterView, status: &Status) -> Result<(), String> {
    let tallies = &cluster.spotlight.attempts;
    for (id, _, progress) in request_lines(status) {
        let quoted = match progress {
            RequestProgress::UnderWay(Activity::Voting(view))
            | RequestProgress::NotShownYet(Activity::Voting(view))
            | RequestProgress::Committed(Commit::Quorum(view)) => Some(view),
            RequestProgress::Blocked(Some(obstacle))
            | RequestProgress::TimedOut {
                obstacle: Some(obstacle),
                ..
            } => short_tally(obstacle),
            RequestProgress::Discarded {
                cause: DiscardCause::Aborted(obstacle),
                ..
            } => short_tally(obstacle),
            _ => None,
        };
        let Some(quoted) = quoted else {
            continue;
        };
        let side = |node| {
            cluster
                .components
                .iter()
                .position(|side| side.contains(node))
        };
        let card = tallies.iter().find(|shown| {
            (shown.tally.request, shown.tally.phase) == (Some(id), quoted.tally.phase)
                && side(shown.tally.collector) == side(quoted.tally.collector)
        });
        ensure!(
            card.is_none_or(|card| card.tally.counts() == quoted.tally.counts()),
            "the card counts {:?}",
            card.map(|card| card.tally.counts())
        );
    }
    let counts = cluster.counts.iter();
    for count in counts.filter(|count| count.attempt.tally.outcome.is_success()) {
        let summary = render(&count.summary()[0], Lang::En);
        let current = format!(
            "Node {} has ",
            count.attempt.tally.collector.display_number()
        );
        ensure!(
            !summary.starts_with(&current),
            "“{summary}” reads as current"
        );
    }
    Ok(())
}

/// The stage and the status must name the same lost write, and no node may show a write as undecided
/// that a card calls discarded.
fn check_losses(cluster: &ClusterView, status: &Status) -> Result<(), String> {
    let lost = request_lines(status)
        .filter(|(.., progress)| matches!(progress, RequestProgress::Lost { .. }));
    let lost: Vec<RequestId> = lost.map(|(id, ..)| id).collect();
    let cards = cluster.spotlight.attempts.iter();
    let mut lost_cards = cards
        .filter(|shown| shown.outcome == AttemptOutcome::Lost)
        .peekable();
    if !lost.is_empty() && lost_cards.peek().is_some() && cluster.sides.len() == 1 {
        let is_named = |shown: &Attempt| shown.tally.request.is_some_and(|id| lost.contains(&id));
        ensure!(
            lost_cards.any(is_named),
            "the stage names another lost write"
        );
    }
    Ok(())
}
