//! Tests of the partition demo: choose a cluster size, write, partition the network, write on both
//! sides, and heal.

use std::assert_matches;

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{Command, Key, Response};
use quorate_protocol_api::Protocol;
use quorate_render::sequence::{SequenceViewport, row_top};
use quorate_run::{PropertyStatus, Run};
use quorate_session::input::commands::heal_all;
use quorate_session::{Intent, PendingTool, Selection, Session};
use quorate_sim::action::Action;
use quorate_view::outcome::{RequestOutcome, RequestProgress};
use quorate_view::stage::{ClientDetail, ClusterView};
use quorate_view::status::StatusLine;

use super::user::{Launch, TestUser, open_with_query};

const PROTOCOLS: [&str; 4] = ["vote", "raft", "paxos", "register"];
const NODE_COUNT: u8 = 7;
const MAX_INPUTS: u32 = 14;
const MAX_DEMO_MS: f64 = 60_000.0;
/// Covers two rounds of votes, as in the register.
const MAX_OUTCOME_MS: f64 = 12_000.0;
/// Covers the election, the new leader's no-op and a redirect.
const MAX_OUTCOME_WITH_ELECTION_MS: f64 = 25_000.0;
/// Covers an election on the other side, the hold and the timeout.
const MAX_TIMEOUT_MS: f64 = 14_000.0;
/// The height of the sequence diagram's rows in a window of 1366 × 650, without header and footer.
const LAPTOP_DIAGRAM_HEIGHT: f64 = 390.0;
const OK: Response = Response::Done { value: None };

/// A simulated user whose inputs and time spent watching are counted.
struct Presenter {
    user: TestUser,
    /// The number of clicks and key presses so far.
    inputs: u32,
    /// The real time spent watching playback.
    playback_ms: f64,
}

fn cluster(session: &Session) -> &ClusterView {
    &session.active_run().panels().cluster
}

/// Returns each node's value of `x`.
fn values(session: &Session) -> Vec<Option<u32>> {
    let world = &session.active_run().run().cursor().world;
    let nodes = world.nodes.iter();
    nodes
        .map(|node| {
            world
                .protocol
                .local_value(&node.durable, &node.volatile, Key(0))
        })
        .collect()
}

fn status_text(session: &Session) -> String {
    session.active_run().status().to_plain_text(Lang::En)
}

fn row_contains(session: &Session, text: &str) -> bool {
    let mut entries = session.active_run().status().requests.entries.into_iter();
    entries.any(|entry| render(&entry.summary(), Lang::En).contains(text))
}

impl Presenter {
    /// Goes from a first visit to a protocol's sandbox.
    fn open(protocol: &'static str) -> Presenter {
        let mut presenter = Presenter {
            user: open_with_query(&[]),
            inputs: 0,
            playback_ms: 0.0,
        };
        presenter.inputs += 1;
        presenter
            .user
            .choose_protocol(Intent::OpenSandbox(protocol));
        presenter
    }

    fn click(&mut self, intent: Intent) {
        self.inputs += 1;
        self.user.dispatch(intent);
    }

    /// Watches until `condition` holds, and lets blocked requests time out on the way.
    fn watch(&mut self, description: &str, condition: impl Fn(&Session) -> bool) -> f64 {
        let mut elapsed_ms = 0.0;
        while !condition(&self.user.session) {
            if self.user.session.active_run().hold().is_some() {
                self.click(Intent::Play(true));
            }
            elapsed_ms += self.user.wait_for(description, |session| {
                condition(session) || session.active_run().hold().is_some()
            });
        }
        self.playback_ms += elapsed_ms;
        elapsed_ms
    }

    fn cluster(&self) -> &ClusterView {
        cluster(&self.user.session)
    }

    fn leader(&self) -> Option<NodeId> {
        let cluster = self.cluster();
        cluster.coordinator.filter(|_| cluster.has_leader)
    }

    fn client_on(&self, side: NodeSet) -> ClientId {
        let mut clients = self.cluster().clients.iter();
        clients
            .find(|client| client.reachable == side)
            .expect("each side has a client that reaches only that side")
            .id
    }

    /// Clicks Write and checks that the client shows `expected` within `limit_ms`. Returns the value.
    fn write(&mut self, client: ClientId, expected: Response, limit_ms: f64) -> u32 {
        let value = self.user.session.active_run().next_value();
        self.click(Intent::Write(client));
        let result = |session: &Session| cluster(session).clients[client.index()].last_result;
        let elapsed_ms = self.watch("the outcome", |session| result(session).is_some());
        let context = self.context();
        assert_eq!(
            result(&self.user.session),
            Some((Command::Write { key: Key(0), value }, expected)),
            "{context}"
        );
        assert!(elapsed_ms <= limit_ms, "{elapsed_ms} ms: {context}");
        value
    }

    /// Returns what a client without a majority sees, and within how many milliseconds.
    fn blocked_outcome(&self) -> (Response, f64) {
        match self.user.session.active_run().panels().protocol.id {
            "vote" => (Response::Failed, MAX_TIMEOUT_MS),
            _ => (Response::Indeterminate, MAX_TIMEOUT_MS),
        }
    }

    fn write_without_majority(&mut self, client: ClientId) -> u32 {
        let (response, limit_ms) = self.blocked_outcome();
        self.write(client, response, limit_ms)
    }

    fn heal(&mut self) {
        self.click(Intent::ApplyActions(heal_all(self.cluster())));
    }

    /// Watches until all nodes store `value` and the status or an entry of its row contains `text`.
    fn watch_convergence(&mut self, value: u32, text: &str) {
        let description = format!("x = {value} and {text:?}: {}", self.context());
        self.watch(&description, |session| {
            values(session).iter().all(|stored| *stored == Some(value))
                && (status_text(session).contains(text) || row_contains(session, text))
        });
        let properties = self.user.session.active_run().panels().properties.iter();
        let mut statuses = properties.map(|state| state.status);
        assert!(
            statuses.all(|status| status != PropertyStatus::Violated),
            "{description}"
        );
    }

    /// Describes the run for a failure message.
    fn context(&self) -> String {
        let run = self.user.session.active_run().run();
        format!(
            "{} at {:?} after {:?}",
            run.protocol_info().id,
            run.position().at,
            run.schedule()
        )
    }

    /// Writes to seven nodes and partitions three of them from the rest. Returns those three nodes.
    fn partition_seven(&mut self, leader_side: Side) -> NodeSet {
        for nodes in [6, NODE_COUNT] {
            self.click(Intent::SetParam("nodes", nodes.into()));
        }
        self.write(ClientId(0), OK, MAX_OUTCOME_MS);
        let leader = self.leader().unwrap_or(NodeId(0)).0;
        let first = if leader_side == Side::Minority {
            leader
        } else {
            leader + 1
        };
        let minority = (first..first + 3)
            .map(|index| NodeId(index % NODE_COUNT))
            .collect();
        self.click(Intent::ApplyAction(Action::Partition(minority)));
        minority
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Side {
    Majority,
    Minority,
}

fn run_demo(protocol: &'static str, leader_side: Side, write_order: [Side; 2]) {
    let mut presenter = Presenter::open(protocol);
    let minority = presenter.partition_seven(leader_side);
    let majority = NodeSet::all(NODE_COUNT).difference(minority);
    let needs_election = leader_side == Side::Minority && presenter.cluster().has_leader;
    let mut committed = 0;
    let mut blocked = 0;
    for side in write_order {
        if side == Side::Majority {
            let limit_ms = if needs_election {
                MAX_OUTCOME_WITH_ELECTION_MS
            } else {
                MAX_OUTCOME_MS
            };
            committed = presenter.write(presenter.client_on(majority), OK, limit_ms);
        } else {
            blocked = presenter.write_without_majority(presenter.client_on(minority));
        }
    }
    let status = status_text(&presenter.user.session);
    let lines: Vec<&str> = status.lines().collect();
    let reasons = [
        "only 3 of 7",
        "only 3 nodes",
        "has lost its place",
        "a no-op in its place",
        "No node has stored",
    ];
    assert_matches!(lines[..], [first, second]
            if first.contains(&format!("x = {committed} got 4 of 7"))
                && second.contains(&format!("x = {blocked}"))
                && reasons.iter().any(|reason| second.contains(reason))
                // Too few nodes hold a write up, but do not end it.
                && second.contains("will never take effect") != second.contains("only 3"),
        "{status}: {}",
        presenter.context()
    );
    presenter.heal();
    presenter.watch("the fate of the blocked write", |session| {
        let lines = session.active_run().status().lines;
        lines.iter().all(|line| {
            !matches!(
                line,
                StatusLine::Request(RequestOutcome {
                    progress: RequestProgress::TimedOut { .. },
                    ..
                })
            )
        })
    });
    // In the register protocol, the coordinating node keeps trying briefly after its client has
    // timed out, so the write can still succeed. In the other protocols, a write that is not in the
    // new leader's log is discarded.
    let took_effect = format!("x = {blocked} took effect");
    if protocol == "register" && status_text(&presenter.user.session).contains(&took_effect) {
        presenter.watch_convergence(blocked, &took_effect);
    } else {
        let ending = if protocol == "vote" {
            "failed"
        } else {
            "will never take effect"
        };
        presenter.watch_convergence(committed, ending);
    }
    assert!(presenter.inputs <= MAX_INPUTS);
    assert!(
        presenter.playback_ms <= MAX_DEMO_MS,
        "{protocol}: {} ms",
        presenter.playback_ms
    );
}

#[test]
fn only_the_majority_commits_when_it_has_the_leader() {
    for protocol in PROTOCOLS {
        run_demo(protocol, Side::Majority, [Side::Majority, Side::Minority]);
        run_demo(protocol, Side::Majority, [Side::Minority, Side::Majority]);
    }
}

#[test]
fn only_the_majority_commits_when_the_minority_has_the_leader() {
    for protocol in PROTOCOLS {
        run_demo(protocol, Side::Minority, [Side::Majority, Side::Minority]);
        run_demo(protocol, Side::Minority, [Side::Minority, Side::Majority]);
    }
}

#[test]
fn diagram_keeps_the_partition_and_both_verdicts_in_view() {
    use Side::{Majority, Minority};
    let orders = [[Majority, Minority], [Minority, Majority]];
    let cases = [Majority, Minority].map(|leader| orders.map(|order| (leader, order)));
    for (leader_side, order) in cases.concat() {
        for protocol in PROTOCOLS {
            let mut presenter = Presenter::open(protocol);
            let minority = presenter.partition_seven(leader_side);
            let majority = NodeSet::all(NODE_COUNT).difference(minority);
            for side in order {
                let nodes = if side == Majority { majority } else { minority };
                presenter.click(Intent::Write(presenter.client_on(nodes)));
                presenter.user.wait_ms(5_000.0);
            }
            presenter.watch("both outcomes", |session| {
                cluster(session)
                    .clients
                    .iter()
                    .all(|client| client.pending.is_none())
            });
            presenter.user.wait_ms(25_000.0);
            let rows = rows_in_view(presenter.user.session.active_run().run());
            // A write that finds no leader gets no votes to count.
            let is_unsent = rows.iter().any(|row| row.contains("reachable"));
            assert!(!is_unsent || ["raft", "paxos"].contains(&protocol));
            let failure = if is_unsent {
                "Only 3 of 7 reachable"
            } else {
                "3 of 7: no majority"
            };
            for expected in ["Partition", "4 of 7: c", failure] {
                let is_shown = rows.iter().any(|row| row.contains(expected));
                assert!(is_shown, "{protocol}: {expected} is not in {rows:#?}");
            }
        }
    }
}

/// Returns the text of the sequence diagram's rows that are entirely in view on a laptop.
fn rows_in_view(run: &Run) -> Vec<String> {
    let mut viewport = SequenceViewport::default();
    viewport.set_height(LAPTOP_DIAGRAM_HEIGHT);
    let mut frame = viewport.frame(run);
    while viewport.log().is_behind(run) {
        frame = viewport.frame(run);
    }
    let top = frame.scroll_to.expect("the diagram follows the run");
    let rows = (frame.first_row..).zip(&frame.rows);
    let in_view = rows.filter(|(index, _)| row_top(*index) >= top);
    in_view
        .map(|(_, shown)| render(&shown.row.text(), Lang::En).replace('\u{a0}', " "))
        .collect()
}

#[test]
fn concurrent_writes_stay_on_their_sides() {
    for protocol in PROTOCOLS {
        let mut presenter = Presenter::open(protocol);
        let minority = presenter.partition_seven(Side::Minority);
        let sides = [minority, NodeSet::all(NODE_COUNT).difference(minority)];
        let clients = sides.map(|side| presenter.client_on(side));
        for client in clients {
            presenter.click(Intent::Write(client));
        }
        let is_idle = |client: &ClientDetail| client.pending.is_none();
        let elapsed_ms = presenter.watch("both outcomes", |session| {
            cluster(session).clients.iter().all(is_idle)
        });
        let (blocked, timeout_ms) = presenter.blocked_outcome();
        let limit_ms = MAX_OUTCOME_WITH_ELECTION_MS + timeout_ms;
        assert!(elapsed_ms <= limit_ms, "{protocol}: {elapsed_ms} ms");
        let responses =
            clients.map(|client| Some(presenter.cluster().clients[client.index()].last_result?.1));
        assert_eq!(responses, [Some(blocked), Some(OK)], "{protocol}");
    }
}

#[test]
fn partition_with_its_clients_is_one_undo_step_and_survives_a_link() {
    let mut presenter = Presenter::open("raft");
    let minority = presenter.partition_seven(Side::Minority);
    presenter.write_without_majority(presenter.client_on(minority));

    let link = presenter.user.link();
    let mut recipient = Launch {
        link: Some(&link),
        ..Launch::default()
    }
    .open();
    assert_eq!(recipient.hash(), presenter.user.hash());
    assert_eq!(
        status_text(&recipient.session),
        status_text(&presenter.user.session)
    );
    recipient.dispatch(Intent::Undo);
    assert_eq!(cluster(&recipient.session).clients.len(), 2);
    recipient.dispatch(Intent::Undo);
    let cluster = cluster(&recipient.session);
    assert!(!cluster.is_partitioned() && cluster.clients.len() == 1);
}

#[test]
fn write_blocks_once_a_majority_is_killed() {
    for protocol in PROTOCOLS {
        let mut presenter = Presenter::open(protocol);
        let leader = presenter.leader().unwrap_or(NodeId(0));
        let followers: Vec<NodeId> = NodeSet::all(5).without(leader).iter().collect();
        presenter.click(Intent::ArmTool(PendingTool::Kill));
        for &node in &followers[..2] {
            presenter.click(Intent::Select(Selection::Node(node)));
            presenter.write(ClientId(0), OK, MAX_OUTCOME_MS);
        }
        presenter.click(Intent::Select(Selection::Node(followers[2])));
        let blocked = presenter.write_without_majority(ClientId(0));
        assert_eq!(presenter.cluster().running_nodes().len(), 2);
        let status = status_text(&presenter.user.session);
        assert!(
            status.contains("only 2 of 5") && status.contains(": no majority"),
            "{protocol}: {status}"
        );

        // A leader keeps the write and commits it as soon as it has a quorum again.
        if presenter.cluster().has_leader {
            presenter.heal();
            presenter.watch_convergence(blocked, "Client A gave up, but");
            presenter.write(ClientId(0), OK, MAX_OUTCOME_MS);
            assert!(!status_text(&presenter.user.session).contains("gave up"));
        }
    }
}

/// The minority's votes for its failed writes occupy the slots that the next writes try first.
#[test]
fn failed_votes_neither_take_effect_nor_block_later_writes() {
    for writer in [ClientId(0), ClientId(1)] {
        let mut presenter = Presenter::open("vote");
        let minority = presenter.partition_seven(Side::Majority);
        let majority = NodeSet::all(NODE_COUNT).difference(minority);
        let committed = presenter.write(presenter.client_on(majority), OK, MAX_OUTCOME_MS);
        for _ in 0..3 {
            presenter.write_without_majority(presenter.client_on(minority));
        }
        presenter.heal();
        presenter.watch_convergence(committed, "failed");

        // The rest of the former majority now needs a vote from the former minority.
        let last = NodeId(NODE_COUNT - 1);
        presenter.click(Intent::ApplyAction(Action::Kill(last)));
        let later = presenter.write(writer, OK, MAX_OUTCOME_WITH_ELECTION_MS);
        presenter.heal();
        presenter.watch_convergence(later, "");
    }
}

#[test]
fn write_succeeds_right_after_the_leader_is_killed() {
    for protocol in PROTOCOLS {
        let mut presenter = Presenter::open(protocol);
        let leader = presenter.leader().unwrap_or(NodeId(0));
        presenter.click(Intent::ApplyAction(Action::Kill(leader)));
        presenter.write(ClientId(0), OK, MAX_OUTCOME_WITH_ELECTION_MS);
    }
}
