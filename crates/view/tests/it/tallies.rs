//! Tests of the tallies that protocols report, and of those that the stage shows.

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::op::{AdminCommand, Command, Key};
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::placement::Handover;
use quorate_protocol_api::tally::{Requirement, Subject, Tally, TallyOutcome, VoteKind};
use quorate_protocol_api::view_model::RoleKind;
use quorate_protocols::register;
use quorate_run::Run;
use quorate_sim::action::Action;
use quorate_sim::rng::{KeyedRng, RngPurpose};
use quorate_test_support::any_scenario::random_scenario;
use quorate_test_support::random_actions::{OUTAGES, REQUESTS, RandomActions};
use quorate_test_support::{all_protocols, tier};
use quorate_test_support::{open_scenario, scenario_with};
use quorate_view::facts::TallyView;
use quorate_view::stage::{NodeDetail, cluster_view};

fn advance_ms(run: &mut Run, millis: u64) {
    let now = run.position().at;
    run.advance_to(now.saturating_add(Micros::from_millis(millis)));
}

/// Returns an idle run that has had time to elect a leader.
fn settled_run(protocol: &str, params: &[(&str, &str)]) -> Run {
    let mut scenario = scenario_with(protocol, params);
    scenario.schedule.clear();
    let mut run = open_scenario(&scenario);
    advance_ms(&mut run, 3_000);
    run
}

fn leader(run: &Run) -> Option<NodeId> {
    let mut nodes = cluster_view(run).nodes.into_iter();
    let leader = nodes.find(|node| node.view.kind == RoleKind::Leader);
    leader.map(|node| node.id)
}

fn write(node: Option<NodeId>, value: u32) -> Action {
    let client = ClientId(0);
    let key = Key(0);
    let command = Command::Write { key, value };
    Action::RequestOnce {
        client,
        node,
        command,
        replicas: None,
    }
}

/// Returns a tally's title and counts in English.
fn describe(view: &TallyView) -> String {
    let [title, count] =
        [&view.title, &view.tally.count_label()].map(|text| render(text, Lang::En));
    format!("{title}: {count}")
}

/// Checks the tallies of a node against their own requirements and against the node's role.
fn check_tallies(run: &Run, node: &NodeDetail, context: &str) {
    let kind = node.view.kind;
    let awaited = awaited_keys(run, node.id);
    for TallyView { tally, .. } in run.tallies_of(node.id) {
        let has_quorum = tally.is_quorum(tally.yes);
        let is_consistent = match (tally.outcome, tally.subject) {
            _ if tally.requirement == Requirement::Unknown => true,
            // A replica with enough view-change messages still waits for the new primary.
            (TallyOutcome::Open, Subject::ViewChange { .. }) => true,
            (TallyOutcome::Open | TallyOutcome::Rejected, _) => !has_quorum,
            (
                TallyOutcome::Stored
                | TallyOutcome::InDoubt
                | TallyOutcome::Reached
                | TallyOutcome::Elected
                | TallyOutcome::Committed,
                _,
            ) => has_quorum,
            (TallyOutcome::Abandoned | TallyOutcome::Superseded, _) => true,
        };
        assert!(is_consistent, "{context}: {tally:?}");
        let may_collect = match tally.subject {
            Subject::History { .. }
            | Subject::Value {
                kind: VoteKind::Copy,
                ..
            } => kind == RoleKind::Leader,
            subject if subject.is_election() => kind == RoleKind::Candidate,
            // Every node may count these votes.
            Subject::Value {
                kind:
                    VoteKind::Vote
                    | VoteKind::Prepare
                    | VoteKind::Commit
                    | VoteKind::Echo
                    | VoteKind::Ready,
                ..
            } => kind != RoleKind::Down,
            // Any node of a register coordinates requests, but a spare's role is about its join. It
            // has no copy to count before it has joined, or of a key that it still waits for.
            subject if !awaited.is_empty() => {
                let key = subject.command().and_then(Command::key);
                let lacks_copy = matches!(kind, RoleKind::NonVoter | RoleKind::NonMember)
                    || key.is_some_and(|key| awaited.contains(&key));
                tally.request.is_some() && !(lacks_copy && tally.yes.contains(node.id))
            }
            _ => kind.drives_requests(),
        };
        assert!(
            may_collect || !tally.outcome.is_open(),
            "{context}: {kind:?} has {tally:?}"
        );
    }
}

/// Returns the keys whose previous owners have yet to hand them over to `node`.
fn awaited_keys(run: &Run, node: NodeId) -> Vec<Key> {
    let durable = &run.cursor().world.nodes[node.index()].durable;
    let Some(durable) = durable.downcast_ref::<register::Durable>() else {
        return Vec::new();
    };
    let handovers = run.protocol_info().handovers.into_iter();
    let awaited = handovers.filter(|it| it.to == node && !durable.join_acks.contains(it.from));
    awaited.map(|handover| handover.key).collect()
}

/// Random runs seldom give a request to a spare during its join.
#[test]
fn joining_spare_does_not_count_a_copy_that_it_waits_for() {
    let params = [
        ("nodes", "5"),
        ("replicas", "3"),
        ("placement", "ring"),
        ("spare", "true"),
    ];
    let mut run = settled_run("register", &params);
    let Handover { key, from, to } = run.protocol_info().handovers[0];
    let join = Action::Admin {
        node: to,
        command: AdminCommand::AddVoter(to),
    };
    let request = Action::RequestOnce {
        client: ClientId(0),
        node: Some(to),
        command: Command::Write { key, value: 7 },
        replicas: None,
    };
    run.act_as_group(&[Action::Kill(from), join, request])
        .expect("the actions are valid");
    let mut open_tallies = 0;
    for step in 0..40 {
        run.step_forward();
        let spare = &cluster_view(&run).nodes[to.index()];
        assert_eq!(spare.view.kind, RoleKind::Waiting);
        check_tallies(&run, spare, &format!("step {step}"));
        open_tallies += usize::from(spare.tally.is_some());
    }
    assert!(open_tallies > 0);
}

#[test]
fn outcomes_match_counts_and_roles_under_faults_and_after_rewinding() {
    let mut open_tallies = 0;
    for protocol in all_protocols().iter().map(|definition| definition.id) {
        for seed in tier::seed_range(3, 100) {
            let mut run = open_scenario(&random_scenario(protocol, seed, &["nodes", "f"]));
            let mut rng = KeyedRng::new(seed, RngPurpose::Command, 6, 0);
            let size = cluster_view(&run).nodes.len() as u64;
            let mut actions = RandomActions::new(seed, &[OUTAGES, REQUESTS]);
            let mut seen = Vec::new();
            for round in 0..60 {
                actions.act(&mut run);
                advance_ms(&mut run, [7, 25, 60, 700][rng.between(0, 3) as usize]);
                let cluster = cluster_view(&run);
                for node in &cluster.nodes {
                    let context = format!("{protocol}, seed {seed}, round {round}");
                    check_tallies(&run, node, &context);
                    open_tallies += usize::from(node.tally.is_some());
                }
                let is_alive = |view: &TallyView| {
                    cluster.nodes[view.tally.collector.index()].status != NodeStatus::Down
                };
                // A tally stays after its collector has crashed, but is no longer open.
                let mut shown = cluster.spotlight.attempts.iter();
                assert!(
                    shown.all(|view| is_alive(view) || !view.tally.outcome.is_open()),
                    "{protocol}, seed {seed}, round {round}"
                );
                seen.push((run.position().step, tallies_by_node(&run, size)));
            }
            for (step, tallies) in seen.into_iter().step_by(10) {
                run.seek_to_step(step);
                assert_eq!(
                    tallies_by_node(&run, size),
                    tallies,
                    "{protocol}, seed {seed}"
                );
            }
        }
    }
    assert!(open_tallies > 200, "only {open_tallies} open tallies");
}

fn tallies_by_node(run: &Run, size: u64) -> Vec<Tally> {
    let views = (0..size as u8).flat_map(|node| run.tallies_of(NodeId(node)));
    views.map(|view| view.tally).collect()
}

#[test]
fn a_branch_continues_the_attempts_that_were_open_at_its_fork() {
    let mut run = settled_run("vote", &[("mode", "coordinator"), ("nodes", "5")]);
    run.act(write(None, 7)).expect("the client is idle");
    while cluster_view(&run).spotlight.attempts.is_empty() {
        advance_ms(&mut run, 1);
    }
    let fork = run.position().step;
    advance_ms(&mut run, 200);
    run.seek_to_step(fork);
    run.act(Action::Kill(NodeId(4))).expect("the node is up");
    advance_ms(&mut run, 200);
    let tallies: Vec<_> = run.tallies_of(NodeId(0)).iter().map(describe).collect();
    assert_eq!(tallies, ["Votes for x = 7: 3 of 5"]);
}

#[test]
fn an_election_is_not_mistaken_for_a_write() {
    let mut run = settled_run("vote", &[("mode", "coordinator"), ("nodes", "7")]);
    run.act(Action::Partition(NodeSet::all(4)))
        .expect("the nodes exist");
    run.act(write(Some(NodeId(0)), 3))
        .expect("the client is idle");
    advance_ms(&mut run, 4_000);
    let shown: Vec<_> = cluster_view(&run)
        .spotlight
        .attempts
        .iter()
        .map(|shown| describe(shown))
        .collect();
    assert_eq!(shown, ["Votes for x = 3: 4 of 7"]);
    let attempts = (4..7).flat_map(|node| run.tallies_of(NodeId(node)));
    let last = describe(
        &attempts
            .max_by_key(|view| view.step)
            .expect("the minority has voted"),
    );
    assert!(last.starts_with("Election of node"), "{last}");
}

#[test]
fn joint_consensus_has_a_count_for_each_configuration() {
    let mut run = settled_run("raft", &[("nodes", "5"), ("membership_change", "joint")]);
    let node = leader(&run).expect("a leader was elected");
    let others: Vec<_> = NodeSet::all(5).without(node).iter().collect();
    let new_voters = NodeSet::EMPTY.with(node).with(others[0]).with(others[1]);
    for node in &others[..2] {
        run.act(Action::Kill(*node)).expect("the node is up");
    }
    let command = AdminCommand::SetVoters(new_voters);
    run.act(Action::Admin { node, command })
        .expect("the leader is up");
    advance_ms(&mut run, 250);
    let shown = &cluster_view(&run).spotlight.attempts[0];
    assert_eq!(
        describe(shown),
        "Acks for the configuration: 3 of 5 old and 1 of 3 new"
    );
    assert_eq!(shown.tally.outcome, TallyOutcome::Open);
    assert!(!shown.is_reachable());
}

#[test]
fn counts_follow_the_quorum_system() {
    // Each case is a protocol, its parameters, and the votes required and available to commit.
    let cases: [(_, &[_], _); 3] = [
        (
            "paxos",
            &[("nodes", "5"), ("quorums", "weighted"), ("weight", "3")],
            (4, 7),
        ),
        ("kafka_isr", &[("nodes", "4")], (4, 4)),
        (
            "register",
            &[("nodes", "5"), ("replicas", "5"), ("write", "2")],
            (2, 5),
        ),
    ];
    for (protocol, params, (required, total)) in cases {
        let mut run = settled_run(protocol, params);
        run.act(write(None, 7)).expect("the client is idle");
        advance_ms(&mut run, 500);
        let tally = &cluster_view(&run).spotlight.attempts[0].tally;
        let count = tally.count();
        assert!(tally.is_decision(), "{params:?}: {tally:?}");
        assert_eq!(
            (count.votes, count.required, count.total),
            (required, Some(required), total),
            "{params:?}"
        );
    }
}

#[test]
fn grid_counts_a_column_instead_of_a_number_of_votes() {
    let mut run = settled_run("paxos", &[("nodes", "9"), ("quorums", "grid")]);
    run.act(write(None, 7)).expect("the client is idle");
    advance_ms(&mut run, 500);
    let tally = &cluster_view(&run).spotlight.attempts[0].tally;
    assert!(tally.is_decision(), "{tally:?}");
    assert_eq!((tally.count().required, tally.count().total), (None, 9));
    let columns: Vec<u8> = tally
        .counted_voters()
        .iter()
        .map(|node| node.0 % 3)
        .collect();
    assert_eq!(columns, [columns[0]; 3]);
}

#[test]
fn a_request_keeps_its_count_after_the_coordinator_gives_up() {
    let mut run = settled_run(
        "register",
        &[
            ("nodes", "5"),
            ("replicas", "5"),
            ("read", "3"),
            ("write", "3"),
        ],
    );
    for node in 2..5 {
        run.act(Action::Kill(NodeId(node))).expect("the node is up");
    }
    run.act(write(Some(NodeId(0)), 7))
        .expect("the client is idle");
    advance_ms(&mut run, 20_000);
    let shown = &cluster_view(&run).spotlight.attempts[0];
    assert_eq!(
        (shown.tally.outcome, shown.tally.count().votes),
        (TallyOutcome::Abandoned, 2)
    );
    let request = shown.tally.request.expect("the tally is for the write");
    assert_eq!(run.tally_for(request).as_ref(), Some(&shown.view));
}
