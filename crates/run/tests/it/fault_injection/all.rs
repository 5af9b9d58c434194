//! Protocols under random interventions, by what they say of themselves: with all rules kept no promise
//! breaks, and a broken rule breaks what its description names and nothing else. A new protocol is
//! tried without a line here, with as many liars as it bears. The seeds can be moved with QUORATE_SEED, and the count scaled with
//! QUORATE_TIMES.

use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZero;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::{iter, thread};

use quorate_check::consistency::Consistency;
use quorate_core::ids::{ClientId, Micros, NodeId, Peer, Peers};
use quorate_core::op::{Command, Key};
use quorate_protocols::any::AnyMessage;
use quorate_protocols::params::{ParamKind, ParamValue};
use quorate_protocols::{Protocol, pbft, zab};
use quorate_run::{PROTOCOLS, protocol_of, spec_of};
use quorate_sim::action::Action;
use quorate_sim::rng::{Draw, For};
use quorate_sim::scenario::{Scenario, catalog};
use quorate_test_support::chaos::{self, Chaos, Word, setting};

/// These have storms of their own, with more options; and what a program of one's own does is up to it.
const ELSEWHERE: [&str; 5] = ["vote", "register", "paxos", "raft", "own"];

/// Each protocol as it is, and with settings that decide what it promises.
fn tried() -> Vec<(String, Scenario)> {
    let protocols = PROTOCOLS.iter().map(|(id, ..)| *id);
    let plain = protocols.filter(|id| !ELSEWHERE.contains(id));
    let mut tried: Vec<_> = plain
        .map(|id| (id.to_owned(), catalog::plain(id)))
        .collect();
    let others: &[(&str, &[(&str, &str)])] = &[
        ("primary", &[("waits_for", "1")]),
        (
            "primary",
            &[("waits_for", "2"), ("nodes", "5"), ("check_quorum", "yes")],
        ),
        (
            "primary",
            &[
                ("waits_for", "1"),
                ("nodes", "2"),
                ("voters", "watchers"),
                ("check_quorum", "yes"),
            ],
        ),
        (
            "primary",
            &[
                ("waits_for", "1"),
                ("gives_up_ms", "900"),
                ("min", "1"),
                ("voters", "nobody"),
            ],
        ),
        ("pbft", &[("kept", "1")]),
        ("pbft", &[("kept", "16")]),
        ("zab", &[("reads", "log")]),
        ("zab", &[("nodes", "5"), ("observers", "2")]),
        ("chain", &[("finality", "yes"), ("nodes", "4")]),
        ("chain", &[("finality", "yes"), ("nodes", "7")]),
        (
            "chain",
            &[("finality", "yes"), ("nodes", "7"), ("leak", "yes")],
        ),
    ];
    for &(protocol, settings) in others {
        let mut scenario = catalog::plain(protocol);
        for (name, value) in settings {
            let value = value.parse().map_or_else(
                |_| ParamValue::Word((*value).to_owned()),
                ParamValue::Number,
            );
            scenario.params.insert((*name).to_owned(), value);
        }
        tried.push((format!("{protocol} {settings:?}"), scenario));
    }
    tried
}

/// What an honest node tells everybody alike, and never again with another content.
fn said_once(message: &AnyMessage) -> Option<Word> {
    Some(match *message {
        AnyMessage::Pbft(ref message) => match *message {
            pbft::Message::PrePrepare { view, slot, .. } => ("pre-prepare", view, slot),
            pbft::Message::Prepare { view, slot, .. } => ("prepare", view, slot),
            pbft::Message::Commit { view, slot, .. } => ("commit", view, slot),
            pbft::Message::NewView { view, .. } => ("new view", view, 0),
            _ => return None,
        },
        AnyMessage::Zab(ref message) => match message.what {
            zab::What::Propose(slot, _) => ("propose", message.epoch, slot),
            _ => return None,
        },
        _ => return None,
    })
}

/// About half of those whom a liar speaks with, by the number of what was done until then.
fn some_of<P: Protocol>(chaos: &Chaos<P>, liar: NodeId) -> Peers {
    let mut draw = Draw::new(chaos.done.len() as u64, For::Up, liar.0.into(), 0);
    let nodes = (0..chaos.world.protocol.size()).map(|node| Peer::Node(NodeId(node)));
    let clients = (0..chaos.world.clients.len() as u8).map(|client| Peer::Client(ClientId(client)));
    let others = nodes.chain(clients).filter(|peer| *peer != liar.into());
    others.filter(|_| draw.permille(500)).collect()
}

/// What becomes of each. Some take ten times as long as others, and no core is to wait for another.
fn on_all_cores<T: Sync, R: Send>(all: &[T], one: impl Fn(&T) -> R + Sync) -> Vec<R> {
    let next = AtomicUsize::new(0);
    let next = || all.get(next.fetch_add(1, Ordering::Relaxed));
    let cores = thread::available_parallelism().map_or(1, NonZero::get);
    thread::scope(|scope| {
        let work = || iter::from_fn(next).map(&one).collect::<Vec<_>>();
        let workers: Vec<_> = (0..cores).map(|_| scope.spawn(work)).collect();
        let done = workers.into_iter().map(|worker| worker.join());
        done.flat_map(|done| done.expect("all is well")).collect()
    })
}

/// The promises that a run breaks, and how many decisions it makes.
fn storm(scenario: &Scenario, seed: u64, interventions: usize) -> (BTreeSet<&'static str>, u64) {
    let spec = spec_of(scenario).expect("it is sound");
    let protocol = protocol_of(scenario).expect("it is sound");
    let mut chaos = Chaos::new(protocol, &chaos::scenario(seed));
    (chaos.reads, chaos.swaps) = (spec.reads, spec.swaps);
    chaos.once = said_once;
    // As many lie as it bears, and change their stories now and then.
    let liars = protocol_of(scenario)
        .expect("it is sound")
        .capabilities()
        .max_byzantine;
    while chaos.done.len() < interventions {
        if liars > 0 && chaos.done.len().is_multiple_of(100) {
            let liar = (seed + chaos.done.len() as u64 / 100) % u64::from(liars);
            let to = some_of(&chaos, NodeId(liar as u8));
            chaos.act(Action::Lie {
                node: NodeId(liar as u8),
                to,
            });
        }
        chaos.one_intervention();
    }
    assert!(
        chaos.contradiction.is_none() || !scenario.broken_rules.is_empty(),
        "{}, seed {seed}: {:?}",
        scenario.protocol,
        chaos.contradiction
    );
    // Once all is mended, nobody waits for long.
    chaos.heal();
    let answered = chaos.answer_all(spec.answer_within).is_some();
    assert!(
        answered || !scenario.broken_rules.is_empty(),
        "{}, seed {seed}: never answered",
        scenario.protocol
    );
    // And some time later all replicas hold the same.
    assert!(
        !scenario.broken_rules.is_empty() || chaos.converges(&spec),
        "{}, seed {seed}: they differ for good",
        scenario.protocol
    );
    let monitor = &chaos.monitor;
    let contradicts = chaos.judge.verdict() == Consistency::Violated;
    let broken = [
        ("one_leader", monitor.one_leader.is_some()),
        ("agreement", monitor.agreement.is_some()),
        ("survival", monitor.survival.is_some()),
        ("spent_once", monitor.unsound.is_some()),
        ("fenced", monitor.unsound.is_some()),
        ("once", monitor.unsound.is_some()),
        ("final", monitor.taken_back.is_some()),
        ("linearizable", contradicts),
    ];
    let always = spec
        .promises
        .iter()
        .filter(|promise| promise.is_invariant());
    let promised = always.map(|promise| promise.id.as_str());
    let broken = |id: &&str| broken.iter().any(|(known, broken)| known == id && *broken);
    (promised.filter(broken).collect(), monitor.commits)
}

#[test]
fn with_all_rules_kept_no_promise_breaks() {
    let (first, times) = (setting("QUORATE_SEED", 0), setting("QUORATE_TIMES", 1));
    on_all_cores(&tried(), |(protocol, scenario)| {
        let (mut commits, runs) = (0, 300 * times);
        for seed in first..first + runs {
            let (broken, decided) = storm(scenario, seed, 1_000);
            assert!(broken.is_empty(), "{protocol}, seed {seed}: {broken:?}");
            commits += decided;
        }
        println!(
            "{protocol}: {} interventions, {commits} decisions",
            runs * 1_000
        );
        assert!(commits > runs * 10, "the promises are not empty");
    });
}

/// No protocol promises anything once a disk is lost, but none may fall over: not even where it is told
/// what cannot be, such as that a node has forgotten what it had confirmed.
#[test]
fn lost_disks_break_promises_and_nothing_else() {
    let runs = 60 * setting("QUORATE_TIMES", 1);
    on_all_cores(PROTOCOLS, |(protocol, ..)| {
        let plain = catalog::plain(protocol);
        let spec = spec_of(&plain).expect("it is sound");
        let choices = spec.params.iter().flat_map(|param| match &param.kind {
            ParamKind::Choice(words) => words.iter().map(|(word, _)| (param.id, *word)).collect(),
            _ => Vec::new(),
        });
        let mut broke = 0;
        for (param, word) in choices.chain([("nodes", "")]) {
            let mut scenario = plain.clone();
            if !word.is_empty() {
                let word = ParamValue::Word(word.to_owned());
                scenario.params.insert(param.to_owned(), word);
            }
            let Ok(protocol) = protocol_of(&scenario) else {
                continue;
            };
            for seed in 0..runs {
                let mut chaos = Chaos::new(protocol.clone(), &chaos::scenario(seed));
                (chaos.reads, chaos.swaps) = (spec.reads, spec.swaps);
                for lost in 0..40 {
                    (0..8).for_each(|_| {
                        chaos.one_intervention();
                    });
                    chaos.act(Action::LoseDisk(NodeId((seed + lost) as u8 % 5)));
                }
                let contradicts = chaos.judge.verdict() == Consistency::Violated;
                broke += u32::from(contradicts || chaos.monitor.survival.is_some());
            }
        }
        // Those who want a lock or work keep nothing, and the store is always there.
        let keep_nothing = ["lock", "queue"].contains(protocol);
        assert_eq!(broke > 0, !keep_nothing, "{protocol}: it matters");
    });
}

#[test]
fn a_broken_rule_breaks_what_it_says() {
    // These take a liar with a plan, or faults in a certain order: the gallery finds them.
    let planned = ["pbft", "broadcast", "rejoin_at_commit"];
    let mut broken = Vec::new();
    for (_, scenario) in tried() {
        if !planned.contains(&scenario.protocol.as_str()) {
            let rules = spec_of(&scenario).expect("it is sound").rules.into_iter();
            let rules = rules.filter(|rule| !planned.contains(&rule.id));
            broken.extend(rules.map(|rule| (scenario.clone(), rule)));
        }
    }
    let seen = on_all_cores(&broken, |(scenario, rule)| {
        let mut scenario = scenario.clone();
        scenario.broken_rules = vec![rule.id.to_owned()];
        let storms = (0..400).flat_map(|seed| storm(&scenario, seed, 300).0);
        let broken: BTreeSet<&str> = storms.collect();
        let said: BTreeSet<&str> = rule.breaks.iter().map(|id| id.as_str()).collect();
        let name = (scenario.protocol, rule.id);
        assert!(
            broken.is_subset(&said),
            "{name:?}, {:?}: {broken:?}",
            scenario.params
        );
        (name, broken, said)
    });
    let mut all: BTreeMap<_, (BTreeSet<&str>, BTreeSet<&str>)> = BTreeMap::new();
    for (name, broken, said) in seen {
        let all = all.entry(name).or_default();
        all.0.extend(broken);
        all.1.extend(said);
    }
    // Some settings make some of it rare, but none is said for nothing.
    for (rule, (broken, said)) in all {
        assert_eq!(broken, said, "{rule:?}");
    }
}

/// The next primary of a PBFT cluster lacks what the others have done and folded. It begins its view once all
/// the same, whoever asks for that view later.
#[test]
fn a_primary_that_missed_much_begins_its_view_once() {
    let mut scenario = catalog::plain("pbft");
    let kept = ("kept".to_owned(), ParamValue::Number(1));
    scenario.params.extend([kept]);
    let protocol = protocol_of(&scenario).expect("it is sound");
    let [old, next, other] = [0, 1, 2].map(NodeId);
    let write = |client, node| Action::Request {
        client: ClientId(client),
        node: Some(node),
        command: Command::Write {
            key: Key(0),
            value: 7,
        },
    };
    let mut began = 0;
    for seed in 0..300 {
        let mut draw = Draw::new(seed, For::Up, 0, 0);
        let mut chaos = Chaos::new(protocol.clone(), &chaos::scenario(seed));
        chaos.once = said_once;
        chaos.act(Action::Isolate(next));
        (0..4).for_each(|_| {
            chaos.act(write(0, old));
        });
        chaos.answer_all(Micros::from_millis(60_000));
        chaos.act(Action::Pause(old));
        chaos.act(write(1, other));
        for (longest, then) in [
            (1_500, Action::HealAll),
            (800, Action::Resume(old)),
            (3_000, Action::HealAll),
        ] {
            let wait = Micros::from_millis(draw.between(0, longest));
            let until = chaos.world.now().plus(wait);
            while chaos.world.next_at().is_some_and(|at| at <= until) {
                chaos.step();
            }
            chaos.act(then);
        }
        began += u32::from(chaos.monitor.led > 1);
        assert_eq!(chaos.contradiction, None, "seed {seed}");
    }
    assert!(began > 30, "there were view changes: {began}");
}
