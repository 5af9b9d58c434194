//! Checks the status, the stage and the sequence diagram of random runs in manual mode against the
//! simulator's messages.

use std::collections::BTreeMap;

use quorate_core::ids::{Endpoint, Micros};
use quorate_core::op::{Command, Key};
use quorate_run::probe::diagnose;
use quorate_run::{MessageId, Run};
use quorate_sim::action::Action;
use quorate_sim::observer::SimEvent;
use quorate_test_support::{millis, tier};
use quorate_view::diagram::message_detail;
use quorate_view::diagram::sequence::Detail;
use quorate_view::stage::manual::{paused_timers, waiting_broadcasts};
use quorate_view::stage::{diagnosed_cluster_view, in_flight_messages};
use quorate_view::status::{StatusKind, status};

use super::disk_history::DiskHistory;
use super::lines::check_lines;
use super::random_run::{RandomRun, check_all, settling_scenario, wait};
use super::sequence::{rows_of_messages, unfolded_rows};

const CLICKS: u32 = 80;

#[test]
fn screen_is_true_in_random_manual_runs() {
    check_all(tier::seed_range(4, 200), check_random_run);
}

fn check_random_run(protocol: &str, seed: u64) -> Result<(), String> {
    // A snapshot hides which writes a disk has.
    let scenario = settling_scenario(protocol, seed, &["snapshot_threshold", "retained_slots"]);
    let mut random = RandomRun::new(scenario);
    let mut disks = DiskHistory::default();
    let has_faults = seed % 2 == 1;
    let start = random.random_delay();
    advance(&mut random.run, &mut disks, start);
    random.act(Action::Manual(true));
    let first_message = random.run.messages_sent();
    let mut history = Vec::new();
    for value in 1..=CLICKS {
        match random.rng.between(0, 19) {
            0 | 1 => random.request(Command::Write { key: Key(0), value }),
            2 if has_faults => random.random_fault(),
            roll => click(&mut random, roll <= 5),
        }
        disks.record(&random.run);
        let pause = millis(random.rng.between(0, 120));
        advance(&mut random.run, &mut disks, pause);
        check_status(&random.run, &disks, has_faults)?;
        history.push((random.run.position(), check_stage(&random.run)?));
        // The stage does not tell apart the events of one instant.
        advance(&mut random.run, &mut disks, millis(1));
    }
    check_diagram(&random.run, first_message)?;
    // The trace now knows what became of the messages that were waiting.
    random.act(Action::Manual(false));
    wait(&mut random.run, millis(500));
    for (position, moving) in history.into_iter().step_by(8) {
        random.run.seek_to_position(position);
        let rewound = check_stage(&random.run)?;
        ensure!(
            rewound == moving,
            "{rewound:?} move at {position:?}, not {moving:?}"
        );
    }
    Ok(())
}

fn advance(run: &mut Run, disks: &mut DiskHistory, duration: Micros) {
    let until = run.position().at.saturating_add(duration);
    while run.next_event_at().is_some_and(|at| at <= until) {
        run.step_forward();
        disks.record(run);
    }
    run.advance_to(until);
}

/// Fires a random timer, or delivers the first message that may go from a recent broadcast on.
fn click(random: &mut RandomRun, prefers_timer: bool) {
    let broadcasts = waiting_broadcasts(&random.run);
    let skipped = random.rng.between(0, 2) as usize;
    let messages = broadcasts.iter().skip(skipped).chain(&broadcasts);
    let mut messages = messages.flat_map(|broadcast| &broadcast.messages);
    if !prefers_timer && messages.any(|it| random.run.act(Action::Deliver(it.key)).is_ok()) {
        return;
    }
    let timers = paused_timers(&random.run);
    if let Some(last) = timers.len().checked_sub(1) {
        let index = random.rng.between(0, last as u64) as usize;
        random.act(timers[index].action);
    }
}

fn check_status(run: &Run, disks: &DiskHistory, has_faults: bool) -> Result<(), String> {
    let cluster = diagnosed_cluster_view(run, Some(&diagnose(run)));
    let status = status(run, &cluster, &run.properties());
    let lines = &status.lines;
    ensure!(status.advice.is_none(), "{:?}", status.advice);
    let is_blocked = status.kind() == StatusKind::Blocked;
    ensure!(has_faults || !is_blocked, "blocked: {lines:?}");
    check_lines(run, &cluster, disks, lines).map_err(|error| format!("{error}, in {lines:?}"))
}

/// Checks that each message in flight is either listed as waiting or drawn. Returns those that move.
fn check_stage(run: &Run) -> Result<Vec<MessageId>, String> {
    let mut drawn = Vec::new();
    in_flight_messages(run, &mut drawn);
    drawn.retain(|message| message.lost.is_none());
    let drawn: Vec<MessageId> = drawn.iter().map(|message| message.message).collect();
    let broadcasts = waiting_broadcasts(run);
    let listed: Vec<_> = broadcasts.iter().flat_map(|it| &it.messages).collect();
    for message in run.cursor().world.in_flight() {
        let id = MessageId(message.id);
        let waits = message.is_waiting();
        let is_listed = listed.iter().any(|listed| listed.id == id);
        let has_due = message_detail(run, id).is_some_and(|detail| detail.due.is_some());
        let shown = (is_listed, drawn.contains(&id), has_due);
        ensure!(shown == (waits, !waits, !waits), "{shown:?}: {message:?}");
    }
    Ok(drawn)
}

/// Checks that a message between nodes has an arrow once it has arrived in manual mode, and that
/// each node's arrows are in the order of their arrival.
fn check_diagram(run: &Run, first_message: u32) -> Result<(), String> {
    let trace = run.trace();
    for detail in [Detail::Summary, Detail::EveryMessage] {
        let rows = rows_of_messages(&unfolded_rows(run, detail))?;
        for message in run.cursor().world.waiting_messages() {
            let is_drawn = message.id >= first_message && rows.contains_key(&message.id);
            ensure!(!is_drawn, "{message:?} has an arrow while it waits");
        }
        let mut last_rows: BTreeMap<Endpoint, usize> = BTreeMap::new();
        for (_, event) in trace.events_between(Micros::ZERO, run.position().at) {
            let (&SimEvent::Arrived(id), Some(receiver)) = (&event.kind, event.endpoint(trace))
            else {
                continue;
            };
            let message = trace.message(id).expect("the message is retained");
            if !event.is_manual || !message.key.is_between_nodes() {
                continue;
            }
            let row = rows.get(&id).ok_or(format!("{message:?} has no arrow"))?;
            // An older message may have got its arrow when it was sent.
            if id >= first_message {
                let previous = last_rows.insert(receiver, *row);
                ensure!(previous <= Some(*row), "{message:?} is too high");
            }
        }
    }
    Ok(())
}
