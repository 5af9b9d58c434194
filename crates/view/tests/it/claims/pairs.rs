//! Checks the two counts on the stage against the trace: who has voted, and who is in both.

use quorate_core::ids::{Endpoint, Micros, NodeSet};
use quorate_core::op::{Command, Key};
use quorate_protocol_api::tally::{Tally, TallyOutcome};
use quorate_run::{Run, catalog};
use quorate_test_support::{millis, open_scenario, tier};
use quorate_view::diagram::arrows;
use quorate_view::spotlight::{QuorumPair, Relation};
use quorate_view::stage::cluster_view;
use serde_json::json;

use super::random_run::{RandomRun, check_all, settling_scenario, wait};

const ACTION_COUNT: u32 = 14;

/// A relation, and whether the picture has pointed out a missing overlap.
type Case = (Relation, bool);

#[test]
fn marked_nodes_are_the_voters_in_the_trace() {
    let mut seen = check_all(tier::seed_range(10, 400), |protocol, seed| {
        let mut random = RandomRun::new(settling_scenario(protocol, seed, &[]));
        play(&mut random).map_err(|error| {
            let (at, scenario) = (random.run.position().at, json!(random.run.scenario()));
            format!("at {at:?}: {error}\n  {scenario}")
        })
    })
    .concat();
    // Random parameters seldom allow these.
    for (name, until) in [
        ("register-stale-read", 3_000),
        ("register-three-nodes", 3_000),
        ("raft-split-vote", 3_000),
        ("raft-double-vote", 3_000),
        ("paxos-livelock", 3_000),
        ("paxos-second-proposer", 3_000),
        ("vote-count-replies-only-leaderless", 3_000),
        ("vote-byzantine-two-of-five", 3_000),
    ] {
        let mut run = open_scenario(&catalog::by_id(name).expect("the example exists"));
        while run.position().at < millis(until) {
            wait(&mut run, millis(20));
            seen.extend(check(&run).unwrap_or_else(|error| panic!("{name}: {error}")));
        }
    }
    for case in [
        (Relation::Read, false),
        (Relation::Read, true),
        (Relation::Succession, false),
        (Relation::Rivals, false),
        (Relation::SplitVote, false),
        (Relation::Conflict, false),
        (Relation::Conflict, true),
    ] {
        assert!(seen.contains(&case), "no run has {case:?}");
    }
}

fn play(random: &mut RandomRun) -> Result<Vec<Case>, String> {
    let mut seen = Vec::new();
    let supports_read = random.run.protocol_info().supports_read;
    for value in 1..=ACTION_COUNT {
        let key = Key(0);
        match random.rng.between(0, 4) {
            0 => random.random_fault(),
            1 | 2 if supports_read => random.request(Command::Read { key }),
            _ => random.request(Command::Write { key, value }),
        }
        for _ in 0..3 {
            let delay = Micros(random.random_delay().0 / 3);
            wait(&mut random.run, delay);
            seen.extend(check(&random.run)?);
        }
    }
    Ok(seen)
}

fn check(run: &Run) -> Result<Option<Case>, String> {
    let Some(pair) = cluster_view(run).spotlight.pair else {
        return Ok(None);
    };
    let [earlier, later] = pair.counts.each_ref().map(|shown| &shown.tally);
    let votes = [votes_in_trace(run, earlier)?, votes_in_trace(run, later)?];
    for ((marked, votes), tally) in pair.members().into_iter().zip(votes).zip([earlier, later]) {
        // Where the quorums are explicit sets, a vote outside the nearest one counts for nothing.
        let is_right = match tally.quorum_sets() {
            Some(_) => {
                marked.difference(votes).is_empty()
                    && tally.is_quorum(marked) == tally.is_quorum(votes)
            }
            None => marked == votes,
        };
        ensure!(is_right, "{marked:?} are marked, but {votes:?} voted");
    }
    let is_in_both = |node: &_| pair.members().iter().all(|nodes| nodes.contains(*node));
    let shared: NodeSet = earlier.voters.iter().filter(is_in_both).collect();
    ensure!(pair.shared() == shared, "{shared:?} are in both");

    let are_complete = earlier.outcome.is_success() && later.outcome.is_success();
    let are_disjoint = !votes[0].iter().any(|node| votes[1].contains(node));
    let may_be_disjoint = matches!(pair.relation, Relation::Rivals | Relation::SplitVote);
    let must_overlap = !may_be_disjoint && earlier.voters == later.voters;
    ensure!(
        !pair.lacks_overlap() || are_complete && are_disjoint,
        "a needless warning about {votes:?}"
    );
    ensure!(
        pair.lacks_overlap() || !(are_complete && are_disjoint && must_overlap),
        "no warning about {votes:?}"
    );
    check_relation(run, &pair)?;
    Ok(Some((pair.relation, pair.lacks_overlap())))
}

/// Returns the votes that the collector has last reported, each of which it must have received.
fn votes_in_trace(run: &Run, tally: &Tally) -> Result<NodeSet, String> {
    let mut records = run.trace().tallies.before(run.position().step);
    let record = records.find(|record| {
        record.tally.is_same_attempt(tally) && record.tally.outcome == tally.outcome
    });
    let record = record.ok_or(format!("nobody has counted {tally:?}"))?;
    let delivered = arrows(run, Micros::ZERO, record.at)
        .into_iter()
        .filter(|arrow| {
            !arrow.lost && arrow.end <= record.at && arrow.to == Endpoint::Node(tally.collector)
        });
    let heard: NodeSet = delivered.filter_map(|arrow| arrow.from.node()).collect();
    let silent = record.tally.yes.difference(heard.with(tally.collector));
    // In PBFT, any replica may relay the vote of a new primary.
    let may_be_relayed = run.scenario().protocol == "pbft";
    ensure!(
        silent.len() <= may_be_relayed.into(),
        "no vote came from {silent:?}"
    );
    Ok(record.tally.yes)
}

fn check_relation(run: &Run, pair: &QuorumPair) -> Result<(), String> {
    let [earlier, later] = &pair.counts;
    let [first, second] = [earlier, later].map(|shown| shown.tally.subject);
    let is_after_commit =
        earlier.tally.outcome == TallyOutcome::Committed && earlier.step < later.step;
    let key = |tally: &Tally| tally.subject.command().and_then(|command| command.key());
    let is_contest = first.slot() == second.slot() && (first.slot().is_some() || first == second);
    let holds = match pair.relation {
        Relation::Read => {
            let read = later.tally.request.and_then(|id| run.request(id));
            let began = read.ok_or("the read has no request")?.invoke_step;
            let mut since = run
                .trace()
                .tallies
                .before(began)
                .take_while(|it| it.step > earlier.step);
            let is_newer_write = |tally: &Tally| {
                tally.outcome == TallyOutcome::Committed
                    && matches!(tally.subject.command(), Some(Command::Write { .. }))
                    && key(tally) == key(&later.tally)
            };
            is_after_commit
                && key(&earlier.tally) == key(&later.tally)
                && !since.any(|record| is_newer_write(&record.tally))
        }
        Relation::Succession => is_after_commit && second.command().is_none(),
        Relation::Rivals => is_contest && !earlier.tally.is_same_attempt(&later.tally),
        Relation::SplitVote => {
            let mut records = run.trace().tallies.before(run.position().step);
            first == second
                && !records.any(|it| it.tally.subject == first && it.tally.outcome.is_success())
        }
        Relation::Conflict => {
            is_contest && pair.counts.iter().all(|it| it.tally.outcome.is_success())
        }
    };
    ensure!(holds, "{first:?} and {second:?} are no {:?}", pair.relation);
    Ok(())
}
