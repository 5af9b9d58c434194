//! Checks a tally in the status against the disks, the delivered messages, the stage and the
//! sequence diagram.

use quorate_core::ids::{Endpoint, Micros, NodeSet};
use quorate_core::op::Command;
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::tally::{Subject, Tally, VoteKind};
use quorate_protocol_api::view_model::TallyView;
use quorate_protocols::raft;
use quorate_view::diagram::arrows;
use quorate_view::diagram::sequence::{CountedVotes, Detail, RowContent, sequence};

use super::lines::Evidence;
use super::random_run::nodes_with_status;

pub fn check_tally(evidence: &Evidence, view: &TallyView) -> Result<(), String> {
    let tally = &view.tally;
    let on_stage = evidence.cluster.spotlight.attempts.iter();
    for shown in on_stage.filter(|shown| shown.tally.is_same_attempt(tally)) {
        ensure!(
            shown.tally.yes == tally.yes,
            "the stage shows {:?}",
            shown.tally.yes
        );
    }
    check_voters_were_heard(evidence, tally)?;
    check_disks(evidence, tally)?;
    check_membership(evidence, view)?;
    check_diagram(evidence, view)
}

/// If the stage counts the same vote on the same side as the status, it must show the same count,
/// even where several nodes collect that vote.
pub fn check_stage_agrees(evidence: &Evidence, view: &TallyView) -> Result<(), String> {
    let cluster = evidence.cluster;
    let tally = &view.tally;
    let mut sides = cluster.components.iter();
    let side = sides.find(|side| side.contains(tally.collector));
    let shown = cluster.spotlight.attempts.iter().filter(|shown| {
        (&shown.title, shown.tally.request) == (&view.title, tally.request)
            && side.is_some_and(|side| side.contains(shown.tally.collector))
    });
    let shown: Vec<u8> = shown.map(|shown| shown.tally.count().votes).collect();
    ensure!(
        shown.is_empty() || shown.contains(&tally.count().votes),
        "the stage counts {shown:?}"
    );
    Ok(())
}

fn check_voters_were_heard(evidence: &Evidence, tally: &Tally) -> Result<(), String> {
    let now = evidence.run.position().at;
    let arrows = arrows(evidence.run, Micros::ZERO, now).into_iter();
    let delivered = arrows
        .filter(|arrow| !arrow.lost && arrow.end <= now)
        .filter(|arrow| arrow.to == Endpoint::Node(tally.collector));
    let heard: NodeSet = delivered.filter_map(|arrow| arrow.from.node()).collect();
    let silent = tally
        .yes
        .union(tally.no)
        .difference(heard.with(tally.collector));
    // In PBFT, a new view stands for its primary's proposals, and any replica may relay it.
    let may_be_relayed = matches!(
        tally.subject,
        Subject::Value {
            kind: VoteKind::Prepare,
            ..
        }
    );
    ensure!(
        silent.len() <= u8::from(may_be_relayed),
        "the collector never heard from {silent:?}"
    );
    Ok(())
}

/// A vote for a value or a copy of it must have been on the voter's disk, and a collector that
/// stores the value has voted for it.
fn check_disks(evidence: &Evidence, tally: &Tally) -> Result<(), String> {
    let Subject::Value {
        kind: VoteKind::Vote | VoteKind::Copy,
        command: write @ Command::Write { .. },
        ..
    } = tally.subject
    else {
        return Ok(());
    };
    // With a rule disabled, a node may acknowledge an entry that it has not stored.
    if !evidence.run.scenario().disabled_rules.is_empty() {
        return Ok(());
    }
    let past_holders = evidence.disks.past_holders(evidence.run, write);
    let without_copy = tally.yes.difference(past_holders);
    ensure!(without_copy.is_empty(), "{without_copy:?} never stored it");
    let collector = tally.collector;
    let holders = evidence.disks.holders(evidence.run, write);
    let should_count =
        tally.outcome.is_open() && holders.intersection(tally.voters).contains(collector);
    ensure!(
        !should_count || tally.yes.union(tally.no).contains(collector),
        "the collector's own vote is missing"
    );
    Ok(())
}

/// An open tally of a Raft node must use the configuration in that node's log.
fn check_membership(evidence: &Evidence, view: &TallyView) -> Result<(), String> {
    let tally = &view.tally;
    let collector = &evidence.run.cursor().world.nodes[tally.collector.index()];
    let Some(durable) = collector.durable.downcast_ref::<raft::Durable>() else {
        return Ok(());
    };
    if !tally.outcome.is_open() || collector.status == NodeStatus::Down {
        return Ok(());
    }
    let members = durable.log.members();
    let configurations = [members.voters, members.new_voters].into_iter();
    let configurations = configurations.filter(|voters| !voters.is_empty());
    let expected = configurations.map(|voters| (voters, Some(voters.len() / 2 + 1)));
    let counts = tally.counts().into_iter();
    let claimed = counts.map(|count| (count.voters, count.required));
    ensure!(claimed.eq(expected), "the configuration is {members:?}");
    Ok(())
}

/// The arrow of the vote that last changed the tally must show the same votes.
fn check_diagram(evidence: &Evidence, view: &TallyView) -> Result<(), String> {
    let sent_since = view.since.saturating_sub(Micros::from_millis(100));
    let sequence = sequence(evidence.run, sent_since, view.since, Detail::EveryMessage);
    let rows = sequence.rows.iter().map(|shown| &shown.row);
    for row in rows.filter(|row| row.position.step == view.step + 1) {
        if let RowContent::Messages(group) = &row.content
            && let Some(CountedVotes { tally: shown, .. }) = &group.votes
            && shown.is_same_attempt(&view.tally)
        {
            ensure!(
                shown.yes == view.tally.yes,
                "the diagram shows {:?}",
                shown.yes
            );
        }
    }
    Ok(())
}

/// An election on the stage must be that of the candidate with the most votes on its side. Manual
/// mode shows the candidate of the last click instead.
pub fn check_leading_candidate(evidence: &Evidence, view: &TallyView) -> Result<(), String> {
    let run = evidence.run;
    let tally = &view.tally;
    let is_open_election = tally.subject.is_election() && tally.outcome.is_open();
    if !is_open_election || view.is_reachable() || run.is_manual() {
        return Ok(());
    }
    let mut sides = run.cursor().world.network.components().into_iter();
    let side = sides.find(|side| side.contains(tally.collector));
    let running = nodes_with_status(run, NodeStatus::Up);
    let rivals = side.unwrap_or_default().intersection(running).iter();
    let ahead = rivals.flat_map(|node| run.tallies_of(node)).find(|rival| {
        let rival = &rival.tally;
        rival.subject == tally.subject
            && rival.outcome.is_open()
            && rival.yes.len() > tally.yes.len()
    });
    ensure!(ahead.is_none(), "the diagram shows more votes: {ahead:?}");
    Ok(())
}
