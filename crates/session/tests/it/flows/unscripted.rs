//! Random demos, as a lecturer who takes suggestions from the room would give them.

use quorate_core::i18n::Lang;
use quorate_core::ids::{ClientId, Endpoint, Micros, NodeId, NodeSet};
use quorate_core::op::{RequestId, Response};
use quorate_run::probe::{Remedy, Repair};
use quorate_run::{Run, WriteFate};
use quorate_session::input::commands::heal_all;
use quorate_session::playback::speed::Speed;
use quorate_session::{ActiveRun, BranchIntent, Intent, PendingTool, Selection, Session, Tool};
use quorate_sim::action::Action;
use quorate_sim::rng::{KeyedRng, RngPurpose};
use quorate_test_support::{EXTRA_PROTOCOLS, all_protocols, par_map, tier};
use quorate_view::stage::flow::Chart;
use quorate_view::status::Advice;
use quorate_view::wording::Tone;
use serde_json::json;

use super::audience::Audience;
use super::user::{TestUser, open_with_query};

const ACTIONS_PER_DEMO: usize = 14;

#[derive(Clone, Copy, Debug)]
enum Sandbox {
    /// The majority vote with this preset.
    Vote(&'static str),
    Protocol(&'static str),
}

/// The hash of the run and the status at each stop.
type Transcript = Vec<(u64, String)>;

struct Lecturer {
    user: TestUser,
    rng: KeyedRng,
    /// How long the lecturer talks at each hold.
    talk_ms: f64,
    transcript: Transcript,
    /// The remedies that have rescued a write.
    rescues: Vec<Remedy>,
}

impl Lecturer {
    fn open(sandbox: Sandbox, seed: u64, talk_ms: f64) -> Lecturer {
        let mut user = open_with_query(&[("view", "explore")]);
        user.dispatch(Intent::Play(false));
        user.dispatch(match sandbox {
            Sandbox::Vote(preset) => Intent::OpenPreset(preset),
            Sandbox::Protocol(protocol) => Intent::OpenSandbox(protocol),
        });
        assert!(user.session.is_idle_sandbox());
        Lecturer {
            user,
            rng: KeyedRng::new(seed, RngPurpose::Command, 0, 0),
            talk_ms,
            transcript: Transcript::default(),
            rescues: Vec::new(),
        }
    }

    /// Checks the screen once playback has settled. Every stop of every demo passes through here.
    fn check_stop(&self) {
        let is_held = self.active().hold().is_some();
        assert!(is_held || self.active().is_playing(), "{}", self.context());
        if let Some(Advice::Rescue { .. }) = self.active().status().advice {
            assert!(is_held, "the advice can expire: {}", self.context());
        }
        // If only nodes have failed, a hold must come with a repair that is worth waiting for.
        let suggests_repair = matches!(
            self.active().status().advice,
            Some(Advice::Rescue { .. } | Advice::Restore { .. } | Advice::Resolve(_))
        );
        assert!(
            !is_held || suggests_repair || !self.run().cursor().world.network.is_healthy(),
            "the hold has survived a heal: {}",
            self.context()
        );
        let mut actions = self.run().schedule().iter().map(|entry| entry.action);
        let last = actions.rfind(|action| !matches!(action, Action::PlaceClient { .. }));
        if last.is_some_and(|action| action.as_request().is_none()) {
            self.check_main_boxes();
        }
    }

    /// After a fault or repair, the color of each side's result must describe the present.
    fn check_main_boxes(&self) {
        let run = self.run();
        let cluster = &self.active().panels().cluster;
        let running = run.running_nodes();
        let monitor = &run.cursor().monitor;
        let is_recovered = !self.has_faults()
            && run.last_lost_write().is_none()
            && run.violated_invariant().is_none();
        for (index, side) in cluster.sides.iter().enumerate() {
            let Some(Chart { result, .. }) = cluster.chart(index) else {
                continue;
            };
            let is_true = match result.tone {
                Tone::Decided => {
                    monitor.can_serve(run.protocol(), side.nodes.intersection(running))
                }
                Tone::Failed => !is_recovered,
                _ => true,
            };
            assert!(is_true, "{result:?}: {}", self.context());
        }
    }

    fn has_faults(&self) -> bool {
        let world = &self.run().cursor().world;
        usize::from(self.run().running_nodes().len()) < world.nodes.len()
            || !world.network.is_healthy()
            || !world.refusing_nodes().is_empty()
    }

    fn improvise(mut self) -> Lecturer {
        let nodes = self.rng.between(3, 6) as u32;
        self.user.dispatch(Intent::SetParam("nodes", nodes));
        let speed = self.draw(&mut vec![Speed::Four, Speed::Max, Speed::Max]);
        self.user.dispatch(Intent::Speed(speed));
        for _ in 0..ACTIONS_PER_DEMO {
            match (self.rng.between(0, 5), self.active().status().advice) {
                (0, _) if self.time_left().is_some() => self.let_time_out(),
                (1 | 2, Some(Advice::Rescue { id, remedy, .. })) => self.rescue(id, &remedy),
                (1 | 2, Some(Advice::Resolve(remedy))) => self.follow(&remedy),
                (1, Some(Advice::Restore { remedy, .. })) => self.restore(&remedy),
                _ => {
                    self.take_suggestion();
                    self.settle();
                }
            }
        }
        self
    }

    /// Lets three clients write across one partition after another, and ends with a healthy cluster.
    fn partition_repeatedly(mut self) -> Result<Audience, String> {
        self.user.dispatch(Intent::Speed(Speed::Max));
        for index in 1..3 {
            self.act(Action::PlaceClient {
                client: ClientId(index),
                node: NodeId(index),
            });
        }
        let mut audience = Audience::default();
        for remaining in (0..2 * ACTIONS_PER_DEMO).rev() {
            let cluster = self.active().panels().cluster.clone();
            let client = ClientId(self.rng.between(0, 2) as u8);
            match (remaining, self.rng.between(0, 11)) {
                (1, _) | (2.., 0 | 1) => {
                    self.user.dispatch(Intent::ApplyActions(heal_all(&cluster)));
                }
                (2.., 2..=4) => {
                    let mut nodes = cluster.nodes.iter().map(|node| node.id).collect();
                    let side = (0..self.rng.between(1, 2))
                        .map(|_| self.draw(&mut nodes))
                        .collect();
                    self.user.dispatch(Intent::PartitionMode(true));
                    self.user.dispatch(Intent::Select(Selection::Nodes(side)));
                    self.user.dispatch(Intent::PartitionSelection);
                }
                (2.., 5) => self.user.dispatch(Intent::Play(true)),
                (2.., 6 | 7) => self.take_suggestion(),
                _ => self.user.dispatch(Intent::Write(client)),
            }
            self.watch();
            audience
                .check(self.active())
                .map_err(|error| format!("{error}, {}", self.context()))?;
        }
        Ok(audience)
    }

    fn take_suggestion(&mut self) {
        let cluster = self.active().panels().cluster.clone();
        let mut nodes: Vec<NodeId> = cluster.nodes.iter().map(|node| node.id).collect();
        let (node, other) = (self.draw(&mut nodes), self.draw(&mut nodes));
        let client = self.draw(&mut cluster.clients.iter().map(|client| client.id).collect());
        match self.rng.between(0, 11) {
            0..=2 => self.use_tool(PendingTool::Kill, Selection::Node(node)),
            3 => self.use_tool(PendingTool::Cut, Selection::Link(node.into(), other.into())),
            4 | 5 => self.act(Action::Partition(NodeSet::EMPTY.with(node).with(other))),
            6 => self.user.dispatch(Intent::ApplyActions(heal_all(&cluster))),
            7 if self.active().panels().protocol.supports_read => {
                self.user.dispatch(Intent::Read(client));
            }
            9 if cluster.can_vote_no => {
                for node in [node, other] {
                    self.use_tool(PendingTool::VoteNo, Selection::Node(node));
                }
            }
            8 => {
                self.user.dispatch(Intent::Write(client));
                for _ in 0..self.rng.between(0, 8) {
                    self.user.dispatch(Intent::StepForward);
                }
                self.use_tool(PendingTool::Kill, Selection::Node(node));
            }
            _ => self.user.dispatch(Intent::Write(client)),
        }
    }

    fn let_time_out(&mut self) {
        let due = self
            .user
            .now()
            .saturating_add(self.time_left().expect("a request is held"));
        let waiting = self
            .run()
            .requests()
            .filter(|request| request.answered.is_none());
        let waiting: Vec<RequestId> = waiting.map(|request| request.id).collect();
        self.user.dispatch(Intent::Play(true));
        self.settle();
        let mut answers = waiting
            .iter()
            .filter_map(|id| self.run().request(*id)?.answered);
        let has_timed_out = answers.any(|(at, response)| {
            at >= due && matches!(response, Response::Failed | Response::Indeterminate)
        });
        assert!(has_timed_out, "nothing timed out: {}", self.context());
    }

    fn rescue(&mut self, id: RequestId, remedy: &Remedy) {
        self.follow(remedy);
        let fate_in = |session: &Session| Some(session.active_run().run().fate(id)?.fate);
        // With cut links, it can take many elections.
        self.user.wait_for(&self.context(), |session| {
            fate_in(session) != Some(WriteFate::Pending) || !session.active_run().is_playing()
        });
        let fate = fate_in(&self.user.session);
        assert_eq!(
            fate,
            Some(WriteFate::Committed),
            "{remedy:?}: {}",
            self.context()
        );
        self.rescues.push(remedy.clone());
    }

    fn restore(&mut self, remedy: &Remedy) {
        self.follow(remedy);
        let diagnosis = self.active().panels().diagnosis.as_ref();
        let is_available = diagnosis.is_some_and(|diagnosis| !diagnosis.blocked);
        assert!(is_available, "{remedy:?}: {}", self.context());
    }

    /// Follows advice in one of the ways that it allows, with a stop after each click.
    fn follow(&mut self, remedy: &Remedy) {
        let repairs = match remedy {
            Remedy::AnyOf(repairs) => vec![self.draw(&mut repairs.clone())],
            Remedy::Combined(combined) => {
                let mut nodes = combined.candidates.iter().collect();
                let restarts = (0..combined.count).map(|_| Repair::Restart(self.draw(&mut nodes)));
                let heal = combined.heal.then_some(Repair::HealAll);
                let accepting = combined.vote_yes.iter().map(Repair::VoteYes);
                heal.into_iter().chain(restarts).chain(accepting).collect()
            }
        };
        for repair in repairs {
            match repair {
                Repair::Restart(node) => self.act(Action::Restart(node)),
                Repair::Resume(node) => self.act(Action::Resume(node)),
                Repair::VoteYes(node) => self.act(Action::vote_yes(node)),
                Repair::Kill(node) => self.act(Action::Kill(node)),
                Repair::HealAll => self.act(Action::HealAll),
                Repair::Heal(endpoint) => self.heal_links_of(endpoint),
            }
            self.settle();
        }
    }

    fn heal_links_of(&mut self, endpoint: Endpoint) {
        for link in self.run().cursor().world.network.faults() {
            let from = link.from;
            let to = link.to;
            let both = false;
            if [from, to].contains(&endpoint) {
                self.act(Action::Heal { from, to, both });
            }
        }
    }

    fn settle(&mut self) {
        self.watch();
        self.check_stop();
    }

    /// Watches until playback holds or the cluster is at rest.
    fn watch(&mut self) {
        self.user.wait_until_settled(&self.context());
        if self.active().hold().is_some() {
            assert!(
                self.has_faults(),
                "held without a fault: {}",
                self.context()
            );
            self.user.wait_ms(self.talk_ms);
        }
        let status = self.active().status().to_plain_text(Lang::En);
        self.transcript.push((self.user.hash(), status));
    }

    fn act(&mut self, action: Action) {
        self.user.dispatch(Intent::ApplyAction(action));
    }

    fn use_tool(&mut self, tool: PendingTool, target: Selection) {
        for intent in [
            Intent::ArmTool(tool),
            Intent::Select(target),
            Intent::DisarmTool,
        ] {
            self.user.dispatch(intent);
        }
    }

    /// Removes a random item.
    fn draw<T>(&mut self, items: &mut Vec<T>) -> T {
        items.remove(self.rng.between(0, items.len() as u64 - 1) as usize)
    }

    fn active(&self) -> &ActiveRun {
        self.user.session.active_run()
    }

    fn run(&self) -> &Run {
        self.active().run()
    }

    fn time_left(&self) -> Option<Micros> {
        let (_, time_left) = self.active().hold()?.timeout?;
        Some(time_left)
    }

    /// Describes the demo for a failure message.
    fn context(&self) -> String {
        let now = self.user.now();
        let scenario = json!(self.run().scenario());
        let stops = Vec::from_iter(
            self.transcript
                .iter()
                .rev()
                .take(3)
                .rev()
                .map(|(_, status)| status),
        );
        format!("at {now:?}, with the last stops {stops:#?}\n  {scenario}")
    }
}

fn check_demos(sandbox: Sandbox) {
    for seed in tier::seeds(6, 60) {
        let [brief, long] = [1_000.0, 120_000.0].map(|talk_ms| {
            Lecturer::open(sandbox, seed, talk_ms)
                .improvise()
                .transcript
        });
        for (brief, long) in brief.iter().zip(&long) {
            assert_eq!(brief, long);
        }
    }
    check_both_endings(sandbox);
}

/// Blocks a write, and applies many faults that change nothing about it before either ending.
fn check_both_endings(sandbox: Sandbox) {
    let mut lecturer = Lecturer::open(sandbox, 0, 120_000.0);
    let leader = lecturer.run().newest_leader().unwrap_or(NodeId(0));
    let victims = Vec::from_iter(NodeSet::all(5).without(leader).iter().skip(1));
    for node in &victims {
        lecturer.act(Action::Kill(*node));
    }
    lecturer.user.dispatch(Intent::Write(ClientId(0)));
    lecturer.settle();
    let time_left = lecturer.time_left().expect("the write is held");
    for _ in 0..20 {
        lecturer.use_tool(
            PendingTool::Cut,
            Selection::Link(victims[0].into(), victims[1].into()),
        );
        assert!(lecturer.active().is_playing());
        lecturer.settle();
    }
    assert_eq!(lecturer.time_left(), Some(time_left));
    let Some(Advice::Rescue { id, remedy, .. }) = lecturer.active().status().advice else {
        panic!("no advice: {}", lecturer.context());
    };
    lecturer.rescue(id, &remedy);
    lecturer.user.dispatch(Intent::Undo);
    lecturer.settle();
    assert_eq!(lecturer.time_left(), Some(time_left));
    lecturer.let_time_out();
}

#[test]
fn leaderless_vote_waits_for_the_lecturer() {
    check_demos(Sandbox::Vote("leaderless"));
}

#[test]
fn coordinator_vote_waits_for_the_lecturer() {
    check_demos(Sandbox::Vote("coordinator"));
}

#[test]
fn peer_vote_waits_for_the_lecturer() {
    check_demos(Sandbox::Vote("peer"));
}

#[test]
fn raft_waits_for_the_lecturer() {
    check_demos(Sandbox::Protocol("raft"));
}

#[test]
fn paxos_waits_for_the_lecturer() {
    check_demos(Sandbox::Protocol("paxos"));
}

#[test]
fn register_waits_for_the_lecturer() {
    check_demos(Sandbox::Protocol("register"));
}

#[test]
fn screen_is_true_across_repeated_partitions_in_every_protocol() {
    let built_in = &all_protocols()[..all_protocols().len() - EXTRA_PROTOCOLS.len()];
    let sandboxes = built_in
        .iter()
        .map(|protocol| Sandbox::Protocol(protocol.id))
        .chain(["coordinator", "peer"].map(Sandbox::Vote));
    let cases =
        sandboxes.flat_map(|sandbox| tier::seed_range(4, 40).map(move |seed| (sandbox, seed)));
    let results = par_map(cases, |(sandbox, seed)| {
        let result = Lecturer::open(sandbox, seed, 0.0).partition_repeatedly();
        result.map_err(|error| format!("{sandbox:?}, seed {seed}: {error}"))
    });
    let errors = Vec::from_iter(
        results
            .iter()
            .filter_map(|result| result.as_ref().err().cloned()),
    );
    assert!(errors.is_empty(), "{}", errors.join("\n"));
    assert!(
        results
            .iter()
            .flatten()
            .any(Audience::has_seen_impossible_write)
    );
}

/// A repeated redirect is drawn only on arrival, when it turns out to have an effect.
#[test]
fn repeated_response_does_not_seem_to_follow_later_messages() {
    let lecturer = Lecturer::open(Sandbox::Protocol("primary_backup"), 3_270_992_315, 0.0);
    assert_eq!(lecturer.partition_repeatedly().err(), None);
}

/// A partition leaves a side with the write that once took the slot of a lost one.
#[test]
fn overwritten_conflict_does_not_return() {
    for seed in [1_412_261_251, 1_412_261_257] {
        let lecturer = Lecturer::open(Sandbox::Protocol("primary_backup"), seed, 0.0);
        assert_eq!(lecturer.partition_repeatedly().err(), None);
    }
}

/// The former primary has started many elections since it committed the write that is lost.
#[test]
fn both_decisions_of_an_old_conflict_are_marked() {
    let lecturer = Lecturer::open(Sandbox::Protocol("primary_backup"), 20_270_139, 0.0);
    assert_eq!(lecturer.partition_repeatedly().err(), None);
}

#[test]
fn payment_does_not_follow_its_client_to_another_fork() {
    let lecturer = Lecturer::open(Sandbox::Protocol("blockchain"), 1_412_261_257, 0.0);
    assert_eq!(lecturer.partition_repeatedly().err(), None);
}

/// The write that timed out is decided in the higher slot.
#[test]
fn peers_keep_the_writes_of_a_client_in_order() {
    let lecturer = Lecturer::open(Sandbox::Vote("peer"), 1_412_261_265, 0.0);
    assert_eq!(lecturer.partition_repeatedly().err(), None);
}

#[test]
fn committed_write_stays_current_while_a_later_one_is_blocked() {
    let lecturer = Lecturer::open(Sandbox::Protocol("register"), 1_412_261_247, 0.0);
    assert_eq!(lecturer.partition_repeatedly().err(), None);
}

/// Two of the three nodes to restart can elect a leader that has never heard of the write.
#[test]
fn no_election_comes_between_the_steps_of_a_rescue() {
    let rescues = Lecturer::open(Sandbox::Protocol("paxos"), 103, 1_000.0)
        .improvise()
        .rescues;
    let has_three_steps =
        |remedy: &Remedy| matches!(remedy, Remedy::Combined(repair) if repair.count >= 3);
    assert!(rescues.iter().any(has_three_steps), "{rescues:?}");
}

fn hold_a_write() -> Lecturer {
    let mut lecturer = Lecturer::open(Sandbox::Vote("leaderless"), 0, 1_000.0);
    for node in 2..5 {
        lecturer.act(Action::Kill(NodeId(node)));
    }
    lecturer.user.dispatch(Intent::Write(ClientId(0)));
    lecturer.settle();
    lecturer
}

#[test]
fn write_is_held_again_after_a_comparison() {
    let mut lecturer = hold_a_write();
    for _ in ["open", "close"] {
        lecturer.user.dispatch(Intent::OpenTool(Tool::Compare));
        lecturer.user.dispatch(Intent::Play(true));
        lecturer.user.wait_ms(100.0);
    }
    lecturer.settle();
    assert!(lecturer.time_left().is_some(), "{}", lecturer.context());
}

#[test]
fn hold_ends_with_its_branch() {
    let mut lecturer = hold_a_write();
    while lecturer.run().requests().next().is_some() {
        lecturer.user.dispatch(Intent::StepBack);
    }
    lecturer.user.dispatch(Intent::Write(ClientId(0)));
    lecturer.user.dispatch(Intent::Play(true));
    lecturer.settle();
    assert!(lecturer.time_left().is_some());
    let removal = BranchIntent::Remove(lecturer.run().current_branch_id());
    lecturer.user.dispatch(Intent::Branches(removal));
    assert_eq!(lecturer.active().hold(), None);
}
