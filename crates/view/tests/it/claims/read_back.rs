//! Compares the fates of writes to distinct keys with what the cluster holds once its faults are
//! repaired and it has settled.

use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key, RequestId, Response};
use quorate_protocol_api::params::ParamValue;
use quorate_protocol_api::{MessageBody, PropertyId, Protocol};
use quorate_protocols::vote::coordinator::CoordinatorVote;
use quorate_protocols::vote::leaderless::LeaderlessVote;
use quorate_run::{RequestState, Run, WriteFate};
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;
use quorate_test_support::random_actions::repair_everything;
use quorate_test_support::{millis, tier};
use serde_json::json;

use super::random_run::{RandomRun, all_nodes, check_all, settling_scenario, wait};
use super::status::administer;

/// The value of each checked write. No other write has it.
const VALUE: u32 = 1_000_000;
/// Twice the longest delay of the default network.
const MAX_ROUND_TRIP: Micros = millis(160);

#[test]
fn fates_match_what_is_read_back() {
    let fates: Vec<WriteFate> = check_all(tier::seed_range(15, 1_000), check_seed).concat();
    for fate in [WriteFate::Committed, WriteFate::Discarded] {
        assert!(fates.contains(&fate), "no write ends as {fate:?}");
    }
}

/// Returns the fates of the checked writes.
fn check_seed(protocol: &str, seed: u64) -> Result<Vec<WriteFate>, String> {
    let mut random = RandomRun::new(scenario(protocol, seed));
    // Losing a disk can break agreement, and then replicas hold different writes forever. One that
    // does not promise agreement must cope.
    let properties = random.run.cursor().world.protocol.properties();
    random.loses_disks =
        !properties.contains(&PropertyId::Agreement.guaranteed()) && seed.is_multiple_of(3);
    let mut samples = Vec::new();
    let has_spare = !random.run.protocol_info().handovers.is_empty();
    // A node that forgets the new ring serves the keys that it has handed over.
    random.loses_disks &= !has_spare;
    for key in (1..Key::COUNT).map(Key) {
        if has_spare && u64::from(key.0) > seed % 5 {
            administer(&mut random);
        }
        for is_write in [false, true, false] {
            if is_write {
                random.request(Command::Write { key, value: VALUE });
            } else {
                random.random_fault();
            }
            let delay = random.random_delay();
            wait(&mut random.run, delay);
            let run = &random.run;
            let acknowledged = acknowledgments_in_flight(run);
            samples.push((run.position().step, checked_writes(run), acknowledged));
        }
    }
    let mut run = random.run;
    repair_everything(&mut run);
    settle(&mut run);
    for write in checked_writes(&run) {
        check_write(&mut run, write)
            .map_err(|error| format!("{error}: {write:?}\n  {}", json!(run.scenario())))?;
    }
    let outcomes = checked_writes(&run);

    for (step, writes, acknowledged) in samples.into_iter().rev() {
        for (then, now) in writes.iter().zip(&outcomes) {
            // A destroyed write counts as lost once its acknowledgment reaches the client.
            let stays_destroyed = fate(now) == WriteFate::Discarded
                || fate(now) == WriteFate::Lost && acknowledged.contains(&then.id);
            if fate(then) == WriteFate::Discarded && !stays_destroyed {
                return Err(format!("discarded at step {step}, but finally {now:?}"));
            }
        }
        run.seek_to_step(step);
        if run.position().step == step && checked_writes(&run) != writes {
            return Err(format!("rewinding to step {step} changes the fates"));
        }
    }
    Ok(outcomes.iter().map(fate).collect())
}

fn scenario(protocol: &str, seed: u64) -> Scenario {
    let mut scenario = settling_scenario(protocol, seed, &[]);
    // Without its no-op, a restarted Raft leader applies nothing until a write or a checked read.
    if scenario.params.get("reads") == Some(&ParamValue::from_input("stale")) {
        scenario.params.remove("no_op");
    }
    // Writes to the first key fill the logs until they are compacted.
    if seed.is_multiple_of(5) {
        scenario.clients.request_interval = Some(millis(40));
        scenario.clients.keys = 1;
    }
    scenario
}

fn checked_writes(run: &Run) -> Vec<RequestState> {
    let is_checked =
        |request: &RequestState| matches!(request.command, Command::Write { value: VALUE, .. });
    run.requests().filter(is_checked).collect()
}

fn fate(write: &RequestState) -> WriteFate {
    write.fate.expect("a write has a fate").fate
}

/// Returns the requests for which an acknowledgment is on its way to the client.
fn acknowledgments_in_flight(run: &Run) -> Vec<RequestId> {
    let messages = run.cursor().world.in_flight();
    messages
        .filter_map(|message| match message.body {
            MessageBody::Response {
                id,
                response: Response::Done { .. },
            } => Some(id),
            _ => None,
        })
        .collect()
}

/// Runs for longer than any delayed message, timeout or confirmation takes.
fn settle(run: &mut Run) {
    let capabilities = run.cursor().world.protocol.capabilities();
    wait(run, millis(25_000).max(capabilities.max_response_time));
}

/// Returns whether a settled cluster answers a read with its last committed write. The vote does so
/// only if its quorums intersect, and if it does not give up before the replies can arrive.
fn has_reliable_reads(run: &Run) -> bool {
    let vote = match (run.protocol().downcast_ref(), run.protocol().downcast_ref()) {
        (Some(&LeaderlessVote { settings: vote }), _)
        | (_, Some(&CoordinatorVote { settings: vote })) => vote,
        _ => return run.protocol_info().supports_read,
    };
    let info = run.protocol_info();
    info.supports_read
        && info.unsafe_settings.is_empty()
        && vote
            .give_up_timeout
            .is_none_or(|timeout| timeout > MAX_ROUND_TRIP)
}

fn check_write(run: &mut Run, write: RequestState) -> Result<(), &'static str> {
    let key = write.command.key().expect("a write has a key");
    let is_acknowledged = matches!(write.answered, Some((_, Response::Done { .. })));
    let is_visible = if has_reliable_reads(run) {
        match request(run, Command::Read { key }) {
            Some((_, Response::Done { value })) => value == Some(VALUE),
            // Lost disks can leave a cluster without a leader for good.
            _ if has_lost_a_disk(run) => return Ok(()),
            _ => return Err("the key cannot be read"),
        }
    } else {
        // A queue may have a long backlog.
        if !is_on_a_replica(run, key) && fate(&write) == WriteFate::Committed {
            wait(run, millis(120_000));
        }
        is_on_a_replica(run, key)
    };
    match fate(&write) {
        WriteFate::Committed if !is_visible => Err("committed, but not read back"),
        WriteFate::Discarded | WriteFate::Lost if is_visible => Err("destroyed, but read back"),
        WriteFate::Discarded if is_acknowledged => Err("discarded, but acknowledged"),
        WriteFate::Lost if !is_acknowledged => Err("lost, but never acknowledged"),
        WriteFate::Pending if is_acknowledged => Err("acknowledged, but still pending"),
        WriteFate::Pending => check_pending(run, write, key),
        WriteFate::Committed | WriteFate::Discarded | WriteFate::Lost => Ok(()),
    }
}

/// Once later writes have filled its slot or overwritten its key, a pending write must be in the
/// memory of a node that could propose it.
fn check_pending(run: &mut Run, write: RequestState, key: Key) -> Result<(), &'static str> {
    for value in 1..=Key::COUNT {
        let value = value.into();
        request(run, Command::Write { key, value });
    }
    settle(run);
    let is_pending = run
        .fate(write.id)
        .is_some_and(|write| write.fate == WriteFate::Pending);
    let command = format!("{:?}", write.command);
    let mut nodes = run.cursor().world.nodes.iter();
    let is_remembered = nodes.any(|node| format!("{:?}", node.volatile).contains(&command));
    if is_pending && !is_remembered && !is_on_a_replica(run, key) && !has_lost_a_disk(run) {
        return Err("pending, but cannot take effect");
    }
    Ok(())
}

fn has_lost_a_disk(run: &Run) -> bool {
    !run.cursor()
        .monitor
        .lost_disks(run.position().at)
        .is_empty()
}

fn is_on_a_replica(run: &Run, key: Key) -> bool {
    let world = &run.cursor().world;
    all_nodes(run).iter().any(|node| {
        let node = &world.nodes[node.index()];
        world
            .protocol
            .local_value(&node.durable, &node.volatile, key)
            == Some(VALUE)
    })
}

/// Issues a request from a client of its own, and returns the answer if there is one in time.
fn request(run: &mut Run, command: Command) -> Option<(Micros, Response)> {
    let client = ClientId(run.scenario().clients.count);
    let node = NodeId(0);
    run.act(Action::PlaceClient { client, node })
        .expect("there is room for another client");
    let first_step = run.position().step;
    let node = None;
    let action = Action::Request {
        client,
        node,
        command,
        replicas: None,
    };
    run.act(action).expect("the client exists");
    (0..300).find_map(|_| {
        wait(run, millis(200));
        let mut issued = run
            .requests()
            .rev()
            .take_while(|request| request.invoke_step >= first_step);
        issued
            .find(|request| request.id.client == client && request.command == command)?
            .answered
    })
}
