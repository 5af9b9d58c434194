//! Checks the sequence diagram of random runs against their messages.

use std::collections::BTreeMap;

use quorate_core::ids::{Endpoint, Micros};
use quorate_core::op::{Command, Key};
use quorate_run::{MessageId, Run};
use quorate_sim::observer::SimEvent;
use quorate_test_support::tier;
use quorate_view::diagram::sequence::{
    ArrowState, Detail, Fold, SequenceLog, ShownRow, arrow_state,
};
use quorate_view::diagram::{Arrow, arrows, message_detail};

use super::random_run::{RandomRun, check_all, settling_scenario, wait};

const ROUNDS: u32 = 10;
const ROWS_IN_VIEW: usize = 12;

#[test]
fn diagram_is_complete_ordered_and_the_same_after_a_rewind() {
    check_all(tier::seed_range(3, 200), check_random_run);
}

/// In this run, a state transfer makes a replica execute a write and reply to its client.
#[test]
fn reply_is_below_the_catch_up_that_caused_it() {
    assert_eq!(check_random_run("pbft", 1_586_231_136), Ok(()));
}

/// Nodes 1 and 3 each reach only node 4, which reaches a quorum.
#[test]
fn view_change_keeps_its_place_if_its_sender_reaches_a_quorum() {
    assert_eq!(check_random_run("pbft", 1_412_261_241), Ok(()));
}

/// A retry of NEWLEADER arrives after its sender has moved on, and is marked as sent earlier.
#[test]
fn marked_retry_may_be_below_a_later_message() {
    assert_eq!(check_random_run("zab", 20_270_260), Ok(()));
}

fn check_random_run(protocol: &str, seed: u64) -> Result<(), String> {
    let mut random = RandomRun::new(settling_scenario(protocol, seed, &[]));
    let mut logs = [Detail::Summary, Detail::EveryMessage].map(new_log);
    let mut history = Vec::new();
    for value in 1..=ROUNDS {
        random.request(Command::Write { key: Key(0), value });
        for has_fault in [value % 2 == 0, false] {
            let delay = random.random_delay();
            wait(&mut random.run, delay);
            let rows = logs.each_mut().map(|log| rows(log, &random.run));
            history.push((random.run.position().step, rows));
            if has_fault {
                random.random_fault();
            }
        }
    }
    let run = &mut random.run;
    let [summary, every_message] = [Detail::Summary, Detail::EveryMessage];
    check_every_message(run, &unfolded_rows(run, every_message))?;
    let summary = unfolded_rows(run, summary);
    check_retries(run, &summary)?;
    check_order(run, &summary)?;
    for (step, played) in history.iter().rev().step_by(3) {
        run.seek_to_step(*step);
        for (log, played) in logs.iter_mut().zip(played) {
            let rewound = rows(log, run);
            let [played, rewound] = [played, &rewound]
                .map(|rows| rows.iter().map(|shown| &shown.row).collect::<Vec<_>>());
            let difference = played.iter().zip(&rewound).find(|(a, b)| a != b);
            ensure!(played == rewound, "step {step}: {difference:#?}");
        }
    }
    Ok(())
}

fn new_log(detail: Detail) -> SequenceLog {
    let mut log = SequenceLog::default();
    log.set_detail(detail);
    log.set_capacity(ROWS_IN_VIEW);
    log
}

fn rows(log: &mut SequenceLog, run: &Run) -> Vec<ShownRow> {
    while log.update(run) > 0 {}
    log.to_sequence(run).rows
}

/// Returns the rows after a click on each folded one.
pub fn unfolded_rows(run: &Run, detail: Detail) -> Vec<ShownRow> {
    let mut log = new_log(detail);
    for (index, row) in rows(&mut log, run).iter().enumerate().rev() {
        if row.fold == Some(Fold::Closed) {
            log.toggle_fold(index);
        }
    }
    rows(&mut log, run)
}

/// Returns the index of each message's row. No message may have two arrows.
pub fn rows_of_messages(rows: &[ShownRow]) -> Result<BTreeMap<u32, usize>, String> {
    let mut indices = BTreeMap::new();
    for (index, shown) in rows.iter().enumerate() {
        for arrow in shown.row.messages().iter().flat_map(|group| &group.arrows) {
            let earlier = indices.insert(arrow.message.0, index);
            ensure!(earlier.is_none(), "{arrow:?} is drawn twice");
        }
    }
    Ok(indices)
}

/// Returns the messages that have been delivered or are certain to be lost.
fn ended_messages(run: &Run) -> Vec<Arrow> {
    let in_flight: Vec<u32> = run.cursor().world.in_flight().map(|sent| sent.id).collect();
    let mut arrows = arrows(run, Micros::ZERO, run.position().at);
    arrows.retain(|arrow| !in_flight.contains(&arrow.message.0));
    arrows
}

fn check_every_message(run: &Run, rows: &[ShownRow]) -> Result<(), String> {
    let drawn = rows_of_messages(rows)?;
    for arrow in ended_messages(run) {
        ensure!(drawn.contains_key(&arrow.message.0), "{arrow:?} is missing");
    }
    Ok(())
}

/// Checks that the messages without an arrow are background messages or are counted as retries, and
/// that each retry repeats an arrow.
fn check_retries(run: &Run, rows: &[ShownRow]) -> Result<(), String> {
    let drawn = rows_of_messages(rows)?;
    let groups = || rows.iter().filter_map(|shown| shown.row.messages());
    let mut retries = ended_messages(run);
    retries.retain(|arrow| !arrow.background && !drawn.contains_key(&arrow.message.0));
    for retry in &retries {
        let label = message_detail(run, retry.message).map(|message| message.view.label);
        let mut counting = groups().filter(|group| group.retries.messages > 0);
        let is_repeat = counting.any(|group| {
            let mut links = group.arrows.iter().map(|arrow| (arrow.from, arrow.to));
            Some(&group.label) == label.as_ref() && links.any(|link| link == (retry.from, retry.to))
        });
        ensure!(is_repeat, "{retry:?} is missing");
    }
    let counted: u32 = groups().map(|group| group.retries.messages).sum();
    ensure!(
        counted as usize == retries.len(),
        "{counted} of {} retries are counted",
        retries.len()
    );
    Ok(())
}

/// Checks that each participant's broadcasts and requests are drawn in the order in which it sent
/// them, and that none is drawn above the message that caused it. Repetitions are exempt, and so is
/// background traffic, which is drawn only if and when its arrival matters.
fn check_order(run: &Run, rows: &[ShownRow]) -> Result<(), String> {
    let drawn = rows_of_messages(rows)?;
    let now = run.position().at;
    let events = run.trace().events_between(Micros::ZERO, now);
    let arrivals = events.filter_map(|(step, event)| match event.kind {
        SimEvent::Arrived(number) => Some((step, MessageId(number))),
        _ => None,
    });
    let arrivals: BTreeMap<u64, MessageId> = arrivals.collect();
    let all_arrows = arrows(run, Micros::ZERO, now);
    let background = all_arrows.iter().filter(|arrow| arrow.background);
    let background: Vec<MessageId> = background.map(|arrow| arrow.message).collect();
    let mut last_sent: BTreeMap<Endpoint, u64> = BTreeMap::new();
    for (index, shown) in rows.iter().enumerate() {
        let Some(group) = shown.row.messages() else {
            continue;
        };
        let first = group.arrows[0];
        let sent = message_detail(run, first.message).expect("the message is retained");
        let cause = arrivals.get(&sent.cause.step);
        if let Some(cause) = cause.and_then(|cause| drawn.get(&cause.0)) {
            ensure!(*cause <= index, "{group:?} is above its cause");
        }
        let mut earlier = rows[..index]
            .iter()
            .filter_map(|shown| shown.row.messages());
        let is_duplicate = sent.sent_at > sent.cause.at;
        let is_exempt = group.is_reply
            || is_duplicate
            || group.votes.is_some()
            || background.contains(&first.message)
            || arrow_state(run, first.message, run.position()) == ArrowState::Lost
            || earlier.any(|other| other.label == group.label || other.label == sent.view.label);
        if !is_exempt {
            let previous = last_sent.insert(first.from, sent.cause.step);
            ensure!(
                previous <= Some(sent.cause.step),
                "{group:?} is below a later message"
            );
        }
    }
    Ok(())
}
