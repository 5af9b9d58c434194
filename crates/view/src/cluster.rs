//! Builds the view of the cluster at the cursor: nodes, clients, faults and messages in flight.

use quorate_core::ids::{ClientId, Endpoint, EndpointSet, Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Key, Response};
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::replica_choice::replica_choice;
use quorate_protocol_api::view_model::{
    Counting, MessageKind, MessageViewModel, NodeViewModel, ProtocolInfo,
};
use quorate_protocol_api::{MessageBody, Protocol};
use quorate_run::probe::{Diagnosis, diagnose};
use quorate_run::record::{Operation, RecordedMessage};
use quorate_run::tallies::Tallies;
use quorate_run::{MessageId, Run, RunPosition, describe_command};
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::observer::SimEvent;

use crate::blocktree::blocktree;
use crate::count::counts;
use crate::flow::FlowView;
use crate::focus::focus;
use crate::load::LoadView;
use crate::logs::LogFacts;
use crate::manual::ManualView;
use crate::node_labels::NodeLabeler;
use crate::outcome::{Assessor, ClientOutcome, StaleLeader};
use crate::received_values::received_values;
use crate::shards::ShardView;
use crate::sides::sides;
use crate::snapshot::{ClusterSnapshot, cluster_snapshot};
use crate::spotlight::{Spotlight, UserChoice};
use crate::wording::Vocabulary;
use crate::{
    ClientDetail, ClusterView, DeliveryStatus, InFlightMessage, Layers, NodeDetail, Standing, node,
};

/// How long the cross that marks a lost message stays visible.
const LOSS_FADE_DURATION: Micros = Micros::from_millis(60);

/// The most messages that one search of the trace examines, so that its cost does not grow with the run.
pub(crate) const MAX_MESSAGES_SEARCHED: usize = 2_048;

/// Returns the display state of the cluster at the cursor, without a probe's diagnosis. Whether a request is
/// stuck is then decided only by counting the reachable nodes.
pub fn cluster_view(run: &Run) -> ClusterView {
    diagnosed_cluster_view(run, None)
}

/// Returns the cluster at the cursor. A probe's `diagnosis`, if given, helps to decide whether a request is stuck.
pub fn diagnosed_cluster_view(run: &Run, diagnosis: Option<&Diagnosis>) -> ClusterView {
    cluster_view_showing(run, diagnosis, UserChoice::default())
}

/// Returns the cluster at the cursor, after running a probe to completion.
pub fn probed_cluster_view(run: &Run, choice: UserChoice) -> ClusterView {
    cluster_view_showing(run, Some(&diagnose(run)), choice)
}

/// Like [`diagnosed_cluster_view`], but shows the request and the collector that the user has chosen.
pub fn cluster_view_showing(
    run: &Run,
    diagnosis: Option<&Diagnosis>,
    choice: UserChoice,
) -> ClusterView {
    let world = &run.cursor().world;
    let cluster = cluster_snapshot(world);
    let tallies = Tallies::new(run);
    let info = run.protocol().info();
    let requests: Vec<_> = run.recent_requests().collect();
    let components = run.components();
    let faults = world.network.faults();
    let sides = sides(run, &faults);
    let assessor = Assessor {
        run,
        info: &info,
        sides: &sides,
        faults: &faults,
        recent: &requests,
        diagnosis: diagnosis.filter(|diagnosis| !diagnosis.not_applicable && !run.is_manual()),
    };
    let spotlight = Spotlight::new(&tallies, &assessor, choice);
    let labeler = NodeLabeler {
        run,
        info: &info,
        spotlight: &spotlight,
        requests: &requests,
        tallies: &tallies,
    };
    let nodes = (0..run.protocol().size()).map(NodeId);
    let nodes: Vec<_> = nodes
        .map(|id| node_detail(run, id, &cluster, &tallies, &labeler))
        .collect();
    let (coordinator, progress) = focus(run, &cluster, &spotlight.attempts);
    let clients = client_details(run);
    let shards = ShardView::new(run, &sides);
    let counting = info.counting.unwrap_or(Counting::Collector);
    let counts = counts(run, &spotlight, &requests, counting);
    ClusterView {
        flow: FlowView::new(run, &info, &spotlight, &counts),
        counts,
        spotlight,
        load: LoadView::new(run, &clients, &sides, shards.as_ref()),
        shards,
        received_values: received_values(run, &nodes),
        log_facts: LogFacts::new(&tallies, &nodes, &requests, info.decision_verb),
        blocktree: blocktree(run, &sides),
        nodes,
        clients,
        faults,
        leases: run.lease_countdowns(),
        sides,
        is_program: run.protocol().extensions().program.is_some(),
        components,
        coordinator,
        progress,
        has_started: has_started(run),
        has_leader: info.has_leader,
        manual: ManualView::new(run),
        manual_since: run.is_manual().then(|| world.timer_clock(run.cursor().at)),
        can_vote_no: run.protocol().extensions().refusals.is_some(),
        can_choose_replicas: replica_choice(run.protocol(), Command::Read { key: Key(0) }).is_ok(),
        has_read_quorums: info.has_read_quorums,
        vocabulary: Vocabulary::new(&info),
        grid_width: grid_width(&info),
        commit_mark: info.commit_mark,
        shows_election_timers: info.shows_election_timers,
        hidden_layers: Layers::default(),
        datacenters: info.datacenters,
        unlinked_groups: info.unlinked_groups,
    }
}

/// Returns the spotlight that `cluster_view_showing` would have for `choice` without a diagnosis, but does
/// not build the rest of the `ClusterView`.
pub(crate) fn spotlight_at_cursor(run: &Run, choice: UserChoice) -> Spotlight {
    let requests: Vec<_> = run.recent_requests().collect();
    let faults = run.cursor().world.network.faults();
    let assessor = Assessor {
        run,
        info: &run.protocol().info(),
        sides: &sides(run, &faults),
        faults: &faults,
        recent: &requests,
        diagnosis: None,
    };
    Spotlight::new(&Tallies::new(run), &assessor, choice)
}

fn grid_width(info: &ProtocolInfo) -> Option<u8> {
    let mut kinds = info
        .intersections
        .iter()
        .flat_map(|it| [&it.first, &it.second]);
    let width = kinds.find_map(|kind| kind.quorum.grid_width());
    width.filter(|width| *width > 1)
}

fn client_details(run: &Run) -> Vec<ClientDetail> {
    let world = &run.cursor().world;
    let clients = world.clients.iter().map(|sim_client| &sim_client.client);
    clients
        .map(|client| ClientDetail {
            id: client.id,
            default_node: default_node(run, client.id),
            next_contact: world.next_contact(client.id),
            last_contact: (client.pending.map(|pending| pending.node))
                .or_else(|| last_contact(run, client.id)),
            pending: client
                .pending
                .map(|pending| (pending.command, pending.node, pending.attempts)),
            queued: client.queued.len(),
            last_seen: (0..Key::COUNT)
                .map(|key| client.last_seen(Key(key)))
                .collect(),
            last_result: last_result(run, client.id),
            outcome: ClientOutcome::at_cursor(run, client.id),
            position: world.network.client_position(client.id),
            reachable: world.nodes_reachable_from(client.id),
            is_unused: is_unused(run, client.id),
        })
        .collect()
}

/// Returns whether no action in a prepared run's schedule involves the client, and the user has not acted
/// either. Always `false` under generated load.
pub(crate) fn is_unused(run: &Run, id: ClientId) -> bool {
    let scenario = run.initial_scenario();
    let is_prepared = !scenario.schedule.is_empty() && scenario.clients.request_interval.is_none();
    let involves_client = |entry: &TimedAction| match entry.action {
        Action::Request { client, .. } | Action::RequestOnce { client, .. } => client == id,
        Action::Cut { from, to, .. } | Action::Degrade { a: from, b: to, .. } => {
            [from, to].contains(&id.into())
        }
        _ => false,
    };
    is_prepared && !run.has_user_actions() && !run.schedule().iter().any(involves_client)
}

fn has_started(run: &Run) -> bool {
    let (trace, steps) = (run.trace(), run.cursor().world.steps());
    trace.operations.iter().any(|op| op.is_invoked_by(steps))
        || trace.tallies.before(steps).next().is_some()
}

fn last_operation(run: &Run, id: ClientId) -> Option<&Operation> {
    let steps = run.cursor().world.steps();
    let mut operations = run.trace().operations.iter().rev();
    operations.find(|op| op.id.client == id && op.is_invoked_by(steps))
}

/// Returns the client's last request and its response, unless that request is still pending.
fn last_result(run: &Run, id: ClientId) -> Option<(Command, Response)> {
    let last = last_operation(run, id)?;
    let (_, response) = last.answered_by(run.cursor().world.steps())?;
    Some((last.command, response))
}

/// Returns the node that has answered a client's latest request, which has ended. If there is no single such node,
/// returns the recipient of the client's last message.
fn last_contact(run: &Run, id: ClientId) -> Option<NodeId> {
    let last = last_operation(run, id)?;
    let answer = run.response_message(id, last.id.number);
    if let Some(answer) = answer.filter(|_| run.protocol().capabilities().replies_needed == 1) {
        return run.trace().message(answer.0)?.key.from.node();
    }
    let numbers =
        first_message_of(run, last.invoke_step)..first_message_of(run, last.response_step);
    let numbers = numbers.rev().take(MAX_MESSAGES_SEARCHED);
    let mut keys = numbers.filter_map(|number| Some(run.trace().message(number)?.key));
    keys.find(|key| key.from == id.into())?.to.node()
}

/// Returns the node that a client contacts first in the scenario. User actions are ignored so
/// that the client's position on screen is stable.
pub(crate) fn default_node(run: &Run, id: ClientId) -> NodeId {
    let mut schedule = run.initial_scenario().schedule.iter();
    let requested_node = schedule.find_map(|entry| match entry.action {
        Action::Request { client, node, .. } | Action::RequestOnce { client, node, .. }
            if client == id =>
        {
            Some(node)
        }
        _ => None,
    });
    requested_node
        .flatten()
        // A plan may name a node that a smaller cluster lacks.
        .filter(|node| node.0 < run.protocol().size())
        .unwrap_or_else(|| run.protocol().default_node(id))
}

fn node_detail(
    run: &Run,
    id: NodeId,
    cluster: &ClusterSnapshot<'_, DynProtocol>,
    tallies: &Tallies,
    labeler: &NodeLabeler,
) -> NodeDetail {
    let view = node::node_view(run.protocol(), id, cluster);
    let sim_node = &run.cursor().world.nodes[id.index()];
    NodeDetail {
        id,
        status: sim_node.status,
        disk_lost: sim_node.disk_lost,
        is_service: run.protocol().is_external_service(id),
        stores_data: run.protocol().capabilities().is_sharded
            || run.protocol().is_replica(id, &sim_node.durable, Key(0)),
        standing: Standing::of(run, labeler.info, id),
        labels: labeler.labels(id, &view),
        view,
        tally: tallies.open_at(id),
        timers: {
            let mut timers: Vec<_> = sim_node
                .timers
                .iter()
                .map(|pending| (&pending.timer, pending.due))
                .collect();
            timers.sort();
            let named = timers.into_iter();
            named
                .map(|(timer, due)| (run.protocol().timer_label(timer), due))
                .collect()
        },
        skew_permille: sim_node.skew_permille,
        is_stale_leader: StaleLeader::find(run, id).is_some(),
        is_refusing: run
            .protocol()
            .extensions()
            .refusals
            .is_some_and(|refusals| refusals.is_refusing(&sim_node.durable)),
        admin_commands: node::admin_commands(run.protocol(), id, cluster)
            .into_iter()
            .map(|command| (describe_command(command), command))
            .collect(),
        source_lines: run
            .protocol()
            .extensions()
            .program
            .map(|program| program.source_view(&sim_node.durable, &sim_node.volatile))
            .map_or_else(Vec::new, |source| source.current_lines),
        twins: twins(run, id),
    }
}

/// For a Byzantine node, returns the view of each of its copies (twins) and the endpoints that
/// talk to that copy.
fn twins(run: &Run, id: NodeId) -> Vec<(EndpointSet, NodeViewModel)> {
    let world = &run.cursor().world;
    let sim_node = &world.nodes[id.index()];
    if !sim_node.is_byzantine() {
        return Vec::new();
    }
    let others = NodeSet::all(run.protocol().size()).without(id).iter();
    let clients = world
        .clients
        .iter()
        .map(|sim_client| Endpoint::Client(sim_client.client.id));
    let endpoints: Vec<Endpoint> = others.map(Endpoint::Node).chain(clients).collect();
    let twin_view = |twin: usize| {
        let mut snapshot = cluster_snapshot(world);
        let view = &mut snapshot.nodes[id.index()];
        (view.durable, view.volatile) =
            (&sim_node.twin(twin).durable, &sim_node.twin(twin).volatile);
        let to = endpoints
            .iter()
            .copied()
            .filter(|to| sim_node.twin_for(*to) == twin);
        (to.collect(), node::node_view(run.protocol(), id, &snapshot))
    };
    let twins = (0..sim_node.twin_count()).map(twin_view);
    twins
        .filter(|(to, _): &(EndpointSet, _)| !to.is_empty())
        .collect()
}

/// Replaces the contents of the buffer with the messages in flight or recently lost at the
/// cursor, except those that [wait](crate::manual::waiting_broadcasts) in manual mode.
pub fn in_flight_messages(run: &Run, messages: &mut Vec<InFlightMessage>) {
    messages.clear();
    let position @ RunPosition { step, at } = run.position();
    let since = at.saturating_sub(LOSS_FADE_DURATION);
    for (number, message) in run.trace().messages_between(since, at) {
        let end = message.end();
        let lost = match message.status {
            _ if message.is_on_its_way(position) => {
                if message.due_after(step).is_none() {
                    continue;
                }
                None
            }
            DeliveryStatus::Lost(lost_at, _) if lost_at <= at && message.send_step < step => {
                Some(1.0 - at.saturating_sub(lost_at).0 as f32 / LOSS_FADE_DURATION.0 as f32)
            }
            _ => continue,
        };
        let queued = message
            .deferred_at
            .is_some_and(|deferred_at| deferred_at <= at);
        let (kind, background) = message_kind(run, message);
        messages.push(InFlightMessage {
            message: MessageId(number),
            from: message.key.from,
            to: message.key.to,
            progress: message.progress(if lost.is_some() { end } else { at }),
            kind,
            label: label_index(run, message),
            lost,
            queued,
            background,
            effect: run.effect_of(MessageId(number)),
        });
    }
}

/// Returns the display form of a message.
pub(crate) fn recorded_message_view(run: &Run, message: &RecordedMessage) -> MessageViewModel {
    let request = request_of_empty_response(run, message);
    node::message_view(run.protocol(), &message.body, request)
}

/// If `message` is a successful response without a value, returns the command that it answers.
/// The label of such a response depends on whether the command was a read or a write.
pub(crate) fn request_of_empty_response(run: &Run, message: &RecordedMessage) -> Option<Command> {
    match message.body {
        MessageBody::Response {
            id,
            response: Response::Done { value: None },
        } => Some(run.operation(id)?.command),
        _ => None,
    }
}

/// Returns a message's kind and whether it is background traffic, such as a heartbeat. An
/// ordinary reply to a background message also counts as background traffic.
pub(crate) fn message_kind(run: &Run, message: &RecordedMessage) -> (MessageKind, bool) {
    if let Some(cached) = message.kind.get() {
        return cached;
    }
    let MessageViewModel {
        kind,
        is_background,
        ..
    } = recorded_message_view(run, message);
    let trigger = || arrival_in(run, message.send_step);
    let is_plain_reply = matches!(message.body, MessageBody::Protocol(_))
        && matches!(kind, MessageKind::Ack | MessageKind::Notice);
    // A new leader may repeat responses that were delivered long ago.
    let answered = match message.body {
        MessageBody::Response { id, .. } => run.operation(id).and_then(|op| op.answered),
        _ => None,
    };
    let background = is_background
        || answered.is_some_and(|(at, _)| at < message.sent_at)
        || is_plain_reply
            && trigger().is_some_and(|trigger_message| {
                recorded_message_view(run, trigger_message).is_background
            });
    message.kind.set(Some((kind, background)));
    (kind, background)
}

/// Returns the index of a message's label in [`Run::labels`].
pub(crate) fn label_index(run: &Run, message: &RecordedMessage) -> u16 {
    run.intern_label(message, || recorded_message_view(run, message).label)
}

/// Returns the message whose arrival is the event of a step.
pub(crate) fn arrival_in(run: &Run, step: u64) -> Option<&RecordedMessage> {
    match run.trace().event(step)?.kind {
        SimEvent::Arrived(number) => run.trace().message(number),
        _ => None,
    }
}

/// Returns the number of the first message that was sent from `step` on, or of the next one to be
/// sent if the cursor comes first.
pub(crate) fn first_message_of(run: &Run, step: u64) -> u32 {
    let end = run.cursor().world.messages_sent();
    let event = run.trace().event(step);
    event.map_or(end, |event| event.first_message.min(end))
}

/// Returns the messages sent from `step` up to the cursor, oldest first. It stops after
/// `MAX_MESSAGES_SEARCHED` of them.
pub(crate) fn messages_since(run: &Run, step: u64) -> impl Iterator<Item = &RecordedMessage> {
    let numbers = first_message_of(run, step)..run.cursor().world.messages_sent();
    let numbers = numbers.take(MAX_MESSAGES_SEARCHED);
    numbers.filter_map(|number| run.trace().message(number))
}
