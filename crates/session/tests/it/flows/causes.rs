//! Plays random sandbox runs, and checks that the user sees the message behind each change of a node.

use std::collections::BTreeMap;

use quorate_core::i18n::Lang;
use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::op::Command;
use quorate_protocol_api::view_model::LogViewModel;
use quorate_render::geometry::outline::Outline;
use quorate_render::picture::Shape;
use quorate_render::stage::StageFrame;
use quorate_run::{MessageId, Run};
use quorate_session::input::commands::heal_all;
use quorate_session::{Intent, Session};
use quorate_session_harness::problems::LAPTOP;
use quorate_sim::action::Action;
use quorate_sim::observer::SimEvent;
use quorate_sim::rng::{KeyedRng, RngPurpose};
use quorate_sim::scenario::file::LayoutName;
use quorate_test_support::{all_protocols, par_map, tier};
use quorate_view::stage::cluster_view;

use super::user::{TestUser, open_with_query};

const ACTIONS_PER_RUN: usize = 6;
/// Playback speeds up by design if it goes on for much longer without a decision.
const PATIENCE_MS: f64 = 12_000.0;
/// A message is too fast to follow if a typical hop at its speed would take less real time than this.
const MIN_HOP_MS: f64 = 450.0;
/// The stage is drawn in one of this many frames.
const SAMPLING: usize = 10;

/// What the user has seen of one message.
#[derive(Default)]
struct Sighting {
    first_ms: f64,
    last_ms: f64,
    /// The real time that its journey must take, less two frames.
    needed_ms: f64,
    /// The layouts in which it was missing, or only a gray dot.
    missing_in: Vec<LayoutName>,
}

/// Returns the value, the role and the log that a node shows at the cursor.
fn shown(run: &Run, node: NodeId) -> (Option<Command>, LocalizedMsg, Option<LogViewModel>) {
    let node = cluster_view(run).nodes.swap_remove(node.index());
    (node.labels.applied, node.view.role, node.view.log)
}

fn look(session: &Session, is_drawn: bool, real_ms: f64, seen: &mut BTreeMap<MessageId, Sighting>) {
    let simulation = session.active_run().simulation();
    let (run, cluster) = (simulation.run(), &simulation.panels().cluster);
    let typical = run.initial_scenario().network.delay.typical().0 as f64;
    for message in simulation.in_flight() {
        let recorded = run
            .trace()
            .message(message.message.0)
            .expect("the message is recorded");
        let hops = (recorded.due.0 - run.position().at.0.min(recorded.due.0)) as f64 / typical;
        let first = Sighting {
            first_ms: real_ms,
            needed_ms: hops.min(1.0) * MIN_HOP_MS - 34.0,
            ..Sighting::default()
        };
        seen.entry(message.message).or_insert(first).last_ms = real_ms;
    }
    let layouts = [LayoutName::Chart, LayoutName::Ring, LayoutName::Logs];
    for name in layouts.into_iter().filter(|_| is_drawn) {
        let frame = StageFrame::draw(run, cluster, &LAPTOP.layout(cluster, name), Lang::En);
        let is_dot = |position| {
            frame.moving.picture.shapes.iter().any(|shape| {
                matches!(shape, Shape::Path(Outline::Markers(_, r, points), _)
                    if *r < 4.0 && points.contains(position))
            })
        };
        for message in simulation.in_flight().iter().filter(|it| it.progress > 0.0) {
            let mut positions = frame.moving.positions.iter();
            if !positions.any(|(id, position)| *id == message.message && !is_dot(position)) {
                seen.entry(message.message)
                    .or_default()
                    .missing_in
                    .push(name);
            }
        }
    }
}

/// Watches what follows `intent`. Returns the number of changes, and those whose cause was not seen.
fn watch(user: &mut TestUser, intent: Intent) -> (usize, Vec<String>) {
    user.dispatch(intent);
    let start = user.session.active_run().run().position();
    let mut patient_until = start.step;
    let (mut seen, mut frames) = (BTreeMap::new(), 0);
    user.watch_until_settled("the end of the action", |session, real_ms| {
        if real_ms < PATIENCE_MS {
            let is_drawn = frames % SAMPLING == 0;
            frames += 1;
            look(session, is_drawn, real_ms, &mut seen);
            patient_until = session.active_run().run().position().step;
        }
    });
    let mut run = user.session.active_run().run().copy_to_cursor();
    let (mut changes, mut unseen) = (0, Vec::new());
    for step in start.step..patient_until {
        let event = run.trace().event(step).expect("the event is recorded");
        let SimEvent::Arrived(number) = event.kind else {
            continue;
        };
        let message = run
            .trace()
            .message(number)
            .expect("the message is recorded")
            .clone();
        let Some(node) = message
            .key
            .to
            .node()
            .filter(|_| message.sent_at >= start.at)
        else {
            continue;
        };
        let [before, after] = [step, step + 1].map(|step| {
            run.seek_to_step(step);
            shown(&run, node)
        });
        if before == after {
            continue;
        }
        changes += 1;
        let fault = match seen.get(&MessageId(number)) {
            None => "was skipped".to_owned(),
            Some(it) if !it.missing_in.is_empty() => format!("is not in {:?}", it.missing_in[0]),
            Some(it) if it.last_ms - it.first_ms < it.needed_ms => "was rushed".to_owned(),
            Some(_) => continue,
        };
        unseen.push(format!("{:?} {:?} {fault}", message.key, message.body));
    }
    (changes, unseen)
}

fn open(protocol: &'static str) -> TestUser {
    let mut user = open_with_query(&[("view", "explore")]);
    user.dispatch(Intent::OpenSandbox(protocol));
    user.dispatch(Intent::Play(true));
    user.wait_until_settled("the start");
    user
}

fn partition(nodes: [u8; 2]) -> Intent {
    Intent::ApplyAction(Action::Partition(NodeSet::from_iter(nodes.map(NodeId))))
}

fn heal(user: &TestUser) -> Intent {
    Intent::ApplyActions(heal_all(&user.session.active_run().panels().cluster))
}

#[test]
fn nodes_are_seen_to_catch_up_after_a_heal() {
    let mut user = open("vote");
    watch(&mut user, partition([3, 4]));
    watch(&mut user, Intent::Write(ClientId(0)));
    let heal = heal(&user);
    assert_eq!(watch(&mut user, heal), (2, Vec::new()));
}

#[test]
fn every_message_that_changes_a_node_is_seen() {
    let protocols = all_protocols().iter().map(|protocol| protocol.id);
    let seeds = 0..tier::quick_or_soak(1, 12);
    let runs: Vec<_> = protocols
        .flat_map(|id| seeds.clone().map(move |seed| (id, seed)))
        .collect();
    let results = par_map(&runs, |&(protocol, seed)| {
        let mut rng = KeyedRng::new(seed, RngPurpose::Command, protocol.len() as u64, 0);
        let mut user = open(protocol);
        let size = user.session.active_run().panels().cluster.nodes.len() as u8;
        let (mut changes, mut unseen) = (0, Vec::new());
        for index in 0..ACTIONS_PER_RUN {
            let node = rng.between(0, u64::from(size) - 1) as u8;
            let intent = match (index % 3, rng.between(0, 2) as u8) {
                (0, 0) => Intent::ApplyAction(Action::Kill(NodeId(node))),
                (0, _) => partition([node, (node + 1) % size]),
                (1, client) => Intent::Write(ClientId(client / 2)),
                _ => heal(&user),
            };
            let (count, faults) = watch(&mut user, intent);
            changes += count;
            unseen.extend(
                faults
                    .iter()
                    .map(|it| format!("{protocol}, seed {seed}: {it}")),
            );
        }
        (changes, unseen)
    });
    let unseen: Vec<_> = results.iter().flat_map(|(_, unseen)| unseen).collect();
    assert!(unseen.is_empty(), "{unseen:#?}");
    let changes: usize = results.iter().map(|(changes, _)| changes).sum();
    assert!(changes > 5 * runs.len(), "only {changes} changes");
}
