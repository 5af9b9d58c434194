//! The pace of playback, on the simulated frame clock. The transcripts in `pace/` show it for one seed.

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_protocol_api::params::ParamValue;
use quorate_protocol_api::tally::Tally;
use quorate_session::active_run::sandbox;
use quorate_session::playback::speed::Speed;
use quorate_session::{Intent, Pane, PanelData, Selection, Session};
use quorate_session_harness::film::{Film, Shot};
use quorate_sim::action::{Action, LinkOverride};
use quorate_sim::delay::Delay;
use quorate_sim::scenario::file::LayoutName;
use quorate_sim::scenario::{Scenario, permalink};
use quorate_test_support::{millis, par_map};
use quorate_view::stage::protocol_choices::protocol_choices;
use quorate_view::status::StatusKind;

use super::comparison::{COMPARE, on};
use super::setup::kill;
use super::user::{Launch, TestUser};

const SEEDS: std::ops::Range<u64> = 0..8;
const WRITE: Intent = Intent::Write(ClientId(0));
const READ: Intent = Intent::Read(ClientId(0));

fn scenario(protocol: &str, seed: u64) -> Scenario {
    Scenario {
        seed,
        ..sandbox::scenario(protocol)
    }
}

fn with_delay(mut scenario: Scenario, delay: Delay) -> Scenario {
    scenario.network.delay = delay;
    scenario
}

/// Opens a sandbox, and waits until it has a leader if it needs one.
fn open(scenario: &Scenario) -> TestUser {
    let link = format!("#s={}&play", permalink::encode(scenario));
    let mut user = Launch {
        link: Some(&link),
        ..Launch::default()
    }
    .open();
    user.wait_until_settled("the start");
    user
}

fn film(user: &mut TestUser, intent: Intent) -> Film {
    user.dispatch(intent);
    Film::record(user)
}

fn first_shot<'a>(film: &'a Film, text: &str) -> &'a Shot {
    let shot = film.shots.iter().find(|shot| shot.sentence.contains(text));
    shot.unwrap_or_else(|| panic!("the sentence never says {text}:\n{}", film.transcript()))
}

fn shown_tally(panels: &PanelData) -> Option<&Tally> {
    Some(&panels.cluster.spotlight.first_attempt(0)?.tally)
}

fn leader(user: &TestUser) -> Option<NodeId> {
    user.session.active_run().run().newest_leader()
}

fn is_dwelling(session: &Session) -> bool {
    session.active_run().is_dwelling()
}

#[test]
fn default_write_commits_within_4_5_seconds_and_rests_within_8() {
    for seed in SEEDS {
        let film = film(&mut open(&scenario("vote", seed)), WRITE);
        let commit = first_shot(&film, "Committed");
        assert!(commit.is_dwell() && film.dwells().count() == 1, "{seed}");
        assert!(commit.start_ms <= 4_500.0, "{seed}: {}", commit.start_ms);
        assert!(film.last_message_ms <= 8_000.0, "{seed}");
    }
}

#[test]
fn hop_takes_a_second_on_every_network() {
    for delay_ms in [2, 50, 100] {
        let scenario = with_delay(scenario("vote", 1), Delay::Fixed(millis(delay_ms)));
        let film = film(&mut open(&scenario), WRITE);
        // The request, the proposal and the vote.
        let commit_ms = first_shot(&film, "Committed").start_ms;
        assert!((2_900.0..3_150.0).contains(&commit_ms), "{commit_ms}");
    }
}

#[test]
fn election_is_won_within_7_seconds_and_stays_on_the_stage() {
    let mut unsplit = 0;
    for seed in SEEDS {
        let mut user = open(&scenario("raft", seed));
        let term = user.session.active_run().panels().cluster.clone();
        let term = term.spotlight.attempts[0].tally.subject.term();
        let old_leader = leader(&user).unwrap();
        let film = film(&mut user, kill(old_leader.0));
        let winner = leader(&user).unwrap();
        let won = first_shot(
            &film,
            &format!("Elected. Node {} got", winner.display_number()),
        );
        let election = shown_tally(&won.panels[0]).unwrap();
        assert!(won.is_dwell(), "{seed}");
        assert_eq!((election.collector, election.yes.len()), (winner, 3));
        for later in film.shots.iter().filter(|it| it.start_ms > won.start_ms) {
            let shown = shown_tally(&later.panels[0]).unwrap();
            assert!(shown.is_same_attempt(election), "{seed}: {shown:?}");
        }
        if election.subject.term() == term + 1 {
            unsplit += 1;
            assert!(won.start_ms <= 7_000.0, "{seed}: {}", won.start_ms);
        }
    }
    assert!(unsplit >= 4);
}

/// Checks that each count that was open on the stage, and has succeeded according to the trace, had a dwell
/// with exactly the votes that decided it. Returns the number of such counts.
fn check_counts_are_seen_decided(user: &TestUser, film: &Film, name: &str) -> usize {
    let run = user.session.active_run().run();
    let records = run.trace().tallies.before(run.position().step);
    let was_followed = |won: &Tally| {
        let mut shown = film
            .shots
            .iter()
            .filter_map(|it| shown_tally(&it.panels[0]));
        shown.any(|shown| shown.is_same_attempt(won) && shown.outcome.is_open())
    };
    let mut count = 0;
    for won in records.filter(|it| it.tally.outcome.is_success() && was_followed(&it.tally)) {
        let is_seen = film.dwells().any(|shot| {
            shot.panels[0].position.step == won.step + 1
                && shown_tally(&shot.panels[0]) == Some(&won.tally)
        });
        assert!(is_seen, "{name}: {:?}\n{}", won.tally, film.transcript());
        count += 1;
    }
    count
}

#[test]
fn every_count_that_the_stage_follows_is_seen_decided() {
    let built_in = quorate_run::registry::protocols().map(|protocol| protocol.id);
    let choices = protocol_choices(built_in.filter(|id| *id != "python"));
    par_map(choices, |choice| {
        let preset = choice.other_preset().map_or("", |preset| preset.id);
        let base = sandbox::preset_scenario(choice.protocol.id, preset);
        if quorate_run::protocol_info(&base)
            .unwrap()
            .counting
            .is_none()
        {
            return;
        }
        // With fixed delays, the deciding vote shares its time with others.
        let delays = [Delay::default(), Delay::default(), Delay::Fixed(millis(40))];
        for (seed, delay) in (0..).zip(delays) {
            let name = format!("{}, seed {seed}", choice.id());
            let mut user = open(&with_delay(
                Scenario {
                    seed,
                    ..base.clone()
                },
                delay,
            ));
            let crash = leader(&user).map(|node| kill(node.0));
            let mut count = 0;
            for intent in [WRITE, READ].into_iter().chain(crash).chain([WRITE]) {
                let film = film(&mut user, intent);
                count += check_counts_are_seen_decided(&user, &film, &name);
            }
            assert!(count > 0, "{name}");
        }
    });
}

#[test]
fn stepping_shows_the_deciding_promise_before_the_next_phase() {
    let mut user = open(&with_delay(scenario("paxos", 1), Delay::Fixed(millis(40))));
    user.dispatch(WRITE);
    let mut counts = Vec::new();
    for _ in 0..20 {
        user.dispatch(Intent::StepForward);
        let shown = shown_tally(user.session.active_run().panels());
        counts.extend(shown.map(|tally| (tally.phase, tally.yes.len())));
    }
    counts.dedup();
    let first_phase = counts[0].0;
    let promises = counts.iter().filter(|(phase, _)| *phase == first_phase);
    assert_eq!(promises.map(|(_, yes)| *yes).max(), Some(3), "{counts:?}");
}

#[test]
fn selected_replica_of_pbft_dwells_on_its_own_commit() {
    let mut user = open(&scenario("pbft", 1));
    let backup = NodeId(2);
    user.dispatch(Intent::Layout(LayoutName::Chart));
    user.dispatch(WRITE);
    user.dispatch(Intent::Select(Selection::Node(backup)));
    let film = Film::record(&mut user);
    let run = user.session.active_run().run();
    let mut records = run.trace().tallies.of_collector(backup, u64::MAX);
    let commit = records.find(|record| record.tally.is_decision()).unwrap();
    let last_dwell = film.dwells().last().unwrap();
    assert_eq!(last_dwell.panels[0].position.step, commit.step + 1);
    assert!(film.dwells().count() <= 2, "{}", film.transcript());
}

#[test]
fn either_decision_of_a_comparison_stops_both_clusters() {
    let mut user = open(&scenario("vote", 1));
    user.dispatch(COMPARE);
    user.dispatch(on(Pane::Second, Intent::SetParam("nodes", 9)));
    let film = film(&mut user, WRITE);
    for side in 0..2 {
        let is_decided =
            |shot: &&Shot| shown_tally(&shot.panels[side]).is_some_and(Tally::is_decision);
        let shot = film.shots.iter().find(is_decided).unwrap();
        assert!(shot.is_dwell(), "{side}");
        let tally = &shot.panels[side].cluster.spotlight.attempts[0];
        assert_eq!(shot.panels[side].position.step, tally.step + 1);
    }
}

#[test]
fn blocked_is_said_once_the_last_vote_has_arrived() {
    for (protocol, seed) in
        SEEDS.flat_map(|seed| ["vote", "raft", "paxos", "register"].map(|it| (it, seed)))
    {
        let mut user = open(&sandbox::with_nodes(scenario(protocol, seed), 5));
        let collector = leader(&user).unwrap_or(NodeId(0));
        let nodes = user.session.active_run().panels().cluster.running_nodes();
        let victims: NodeSet = nodes.without(collector).iter().skip(1).collect();
        victims.iter().for_each(|node| user.dispatch(kill(node.0)));
        let film = film(&mut user, WRITE);
        let name = format!("{protocol}, seed {seed}\n{}", film.transcript());

        let blocked = first_shot(&film, "Blocked");
        assert_eq!(
            shown_tally(&blocked.panels[0]).map(|it| it.yes.len()),
            Some(2),
            "{name}"
        );
        assert!(blocked.is_dwell() && film.dwells().count() == 1, "{name}");
        assert!(film.duration_ms <= 7_000.0, "{name}");
        // Assertions and embedding pages still get the forecast.
        assert_eq!(
            film.shots[0].panels[0].status.kind(),
            StatusKind::Blocked,
            "{name}"
        );

        user.dispatch(Intent::Play(true));
        let waited_ms = user.wait_for("the timeout", |session| {
            session.active_run().panels().cluster.clients[0]
                .pending
                .is_none()
        });
        assert!(waited_ms <= 4_000.0, "{name}: {waited_ms}");
    }
}

#[test]
fn action_during_a_dwell_acts_at_once() {
    let mut user = open(&scenario("vote", 1));
    user.dispatch(WRITE);
    user.wait_for("the dwell", is_dwelling);
    let decided_at = user.now();
    user.dispatch(kill(4));
    let nodes = user.session.active_run().panels().cluster.running_nodes();
    assert_eq!(nodes.len(), 4);
    user.wait_ms(32.0);
    assert!(user.now() > decided_at);
}

#[test]
fn there_is_no_dwell_at_high_speed_or_without_automatic_speed() {
    for setting in [
        Intent::Speed(Speed::Four),
        Intent::Speed(Speed::Max),
        Intent::AutoSpeed(false),
    ] {
        let mut user = open(&scenario("vote", 1));
        user.dispatch(setting);
        user.dispatch(WRITE);
        for _ in 0..400 {
            let before = user.now();
            user.wait_ms(16.0);
            let is_pending = user.session.active_run().panels().cluster.clients[0]
                .pending
                .is_some();
            assert!(user.now() > before || !is_pending);
        }
    }
}

#[test]
fn busy_cluster_plays_steadily() {
    let mut busy = with_delay(scenario("vote", 1), Delay::Fixed(millis(1)));
    busy.clients.request_interval = Some(millis(1));
    let link = format!("#s={}&play", permalink::encode(&busy));
    let mut user = Launch {
        link: Some(&link),
        ..Launch::default()
    }
    .open();
    user.wait_ms(4_000.0);
    assert!(user.now() >= millis(180), "{:?}", user.now());
}

#[test]
fn slow_links_are_waited_for() {
    let mut user = open(&scenario("vote", 1));
    for node in 1..5 {
        user.dispatch(Intent::ApplyAction(Action::Degrade {
            a: NodeId(0).into(),
            b: NodeId(node).into(),
            settings: LinkOverride {
                slow_percent: Some(1_000),
                ..LinkOverride::default()
            },
        }));
    }
    let film = film(&mut user, WRITE);
    let commit_ms = first_shot(&film, "Committed").start_ms;
    assert!(commit_ms <= 4_500.0, "{}", film.transcript());
}

#[test]
fn write_to_101_nodes_takes_no_longer() {
    let mut large = scenario("vote", 1);
    large.set_param("nodes", ParamValue::Number(101));
    let film = film(&mut open(&large), WRITE);
    assert!(first_shot(&film, "Committed").start_ms <= 4_500.0);
    assert!(film.last_message_ms <= 8_000.0);
}

#[test]
fn idle_cluster_does_not_speed_up() {
    for nodes in [1, 5] {
        let mut user = open(&sandbox::with_nodes(scenario("raft", 1), nodes));
        let start = user.now();
        user.wait_ms(20_000.0);
        let elapsed = user.now().saturating_sub(start);
        assert!(
            elapsed < Micros::from_millis(20_000),
            "{nodes}: {elapsed:?}"
        );
    }
}

#[test]
fn election_on_a_network_without_delay_takes_seconds() {
    let mut user = open(&with_delay(scenario("raft", 1), Delay::Fixed(Micros::ZERO)));
    let crashed = leader(&user).expect("a leader was elected");
    let film = film(&mut user, kill(crashed.0));
    let elected = first_shot(&film, "is now the leader");
    assert!(elected.start_ms < 10_000.0, "{}", film.transcript());
}

#[test]
fn stage_leaves_a_candidate_only_for_the_winner_or_a_later_term() {
    for seed in SEEDS {
        let link = format!("#s={}&play", permalink::encode(&scenario("raft", seed)));
        let launch = Launch {
            link: Some(&link),
            ..Launch::default()
        };
        let film = Film::record(&mut launch.open());
        let shown = film
            .shots
            .iter()
            .filter_map(|it| shown_tally(&it.panels[0]));
        let shown: Vec<&Tally> = shown.collect();
        assert!(shown.iter().any(|it| it.outcome.is_open()), "{seed}");
        for (before, after) in shown.iter().zip(&shown[1..]) {
            let is_swap = before.collector != after.collector
                && before.subject == after.subject
                && after.outcome.is_open();
            assert!(!is_swap, "{seed}:\n{}", film.transcript());
        }
    }
}
