//! Checks the availability diagnosis against what actually happens.
//!
//! Random faults are injected into a cluster. Each diagnosis is then tested on a copy of the run
//! after a random delay, which changes all message and timer timings. A blocked cluster must stay
//! blocked, a suggested repair must unblock it, and a failure reported as tolerable must be
//! tolerated.

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Key, Response};
use quorate_protocols::Protocol;
use quorate_protocols::params::ParamValue;
use quorate_protocols::view_model::Condition;
use quorate_run::probe::{Advice, Repair, advice_on};
use quorate_run::{Run, open, protocol_of};
use quorate_sim::action::Action;
use quorate_sim::scenario::{Scenario, catalog};
use quorate_test_support::any_scenario::any_scenario;
use quorate_test_support::tier;

/// Long enough for an election, a client retry and a vote.
const PATIENCE: Micros = Micros::from_millis(30_000);

/// The SplitMix64 random number generator.
struct Dice(u64);

impl Dice {
    fn below(&mut self, bound: u64) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (mixed ^ (mixed >> 31)) % bound
    }

    fn pick(&mut self, nodes: NodeSet) -> NodeId {
        let which = self.below(nodes.len().into()) as usize;
        nodes
            .iter()
            .nth(which)
            .expect("the index is below the length")
    }

    fn pick_some(&mut self, mut nodes: NodeSet, count: u8) -> NodeSet {
        let picked = (0..count).map(|_| {
            let one = self.pick(nodes);
            nodes.remove(one);
            one
        });
        picked.collect()
    }
}

fn wait(player: &mut Run, millis: u64) {
    let until = player.moment().at.plus(Micros::from_millis(millis));
    player.advance_to(until);
}

fn ask(player: &mut Run, client: u8, node: Option<NodeId>) {
    let request = Action::Request {
        client: ClientId(client),
        node,
        command: Command::Write {
            key: Key(5 * client),
            value: 9,
        },
    };
    player.act(request).expect("requests are always valid");
}

fn meddle(player: &mut Run, dice: &mut Dice) {
    let all: NodeSet = player.stage().nodes.iter().map(|node| node.id).collect();
    let node = dice.pick(all);
    let (from, to) = (node.into(), dice.pick(all).into());
    let some = all.iter().filter(|_| dice.below(2) == 0).collect();
    let action = match dice.below(12) {
        0..=1 => Action::Kill(node),
        2..=3 => Action::Restart(node),
        4 => Action::Pause(node),
        5 => Action::Resume(node),
        6 => Action::Split(some),
        7 => Action::Isolate(node),
        8 => Action::Cut {
            from,
            to,
            both: dice.below(2) == 0,
        },
        9 => Action::HealAll,
        _ => return ask(player, 0, Some(node)),
    };
    // Actions that are invalid in the current state are skipped.
    let _ = player.act(action);
}

/// Returns a copy of the run that has advanced by `millis` and then applied the given actions.
fn later(player: &Run, millis: u64, deeds: &[Action]) -> Run {
    let mut copy = open(&player.scenario()).expect("the scenario is valid");
    copy.advance_to(player.moment().at);
    assert_eq!(copy.hash(), player.hash());
    wait(&mut copy, millis);
    copy.act_together(deeds)
        .expect("the actions are still valid");
    copy
}

/// Waits for the response to the client's pending request. Returns `None` on timeout, and `Unsure`
/// if no request is pending.
fn told(player: &mut Run, client: u8) -> Option<Response> {
    let history = player.history(usize::MAX);
    let mut its = history.iter().filter(|seen| seen.client.0 == client);
    let Some(waiting) = its.find(|seen| seen.answered.is_none()) else {
        return Some(Response::Unsure);
    };
    let number = waiting.number;
    player.advance_to(player.moment().at.plus(PATIENCE));
    let history = player.history(usize::MAX);
    let mut its = history.iter().filter(|seen| seen.client.0 == client);
    let (_, response) = its.find(|seen| seen.number == number)?.answered?;
    Some(response)
}

/// Returns whether a second client's write succeeds at any of `nodes`. Each attempt uses a fresh
/// copy of the run.
fn serves(again: impl Fn() -> Run, nodes: NodeSet) -> bool {
    nodes.iter().any(|node| {
        let mut player = again();
        // Let failure detection catch up. Until then, a primary may still accept writes.
        wait(&mut player, 4_000);
        ask(&mut player, 1, Some(node));
        matches!(told(&mut player, 1), Some(Response::Done { .. }))
    })
}

/// Returns whether the pending request succeeds or, if there is none, a new one does.
fn goes_on(again: impl Fn() -> Run, advice: &Advice) -> bool {
    let waits = advice.request.is_some();
    match told(&mut again(), 0).filter(|_| waits) {
        Some(Response::Done { .. }) => true,
        None if waits => false,
        _ => serves(&again, up(&again())),
    }
}

fn up(player: &Run) -> NodeSet {
    let stage = player.stage();
    let up = stage.nodes.iter();
    let up = up.filter(|node| node.condition == Condition::Up);
    up.map(|node| node.id).collect()
}

/// Returns the action for a repair, if a single action implements it.
fn deed(repair: &Repair) -> Option<Action> {
    match *repair {
        Repair::Restart(node) => Some(Action::Restart(node)),
        Repair::Resume(node) => Some(Action::Resume(node)),
        Repair::Kill(node) => Some(Action::Kill(node)),
        Repair::MendAll => Some(Action::HealAll),
        Repair::Mend(_) => None,
    }
}

/// Tests one claim of the diagnosis. Returns the kind of claim and whether it was correct.
fn try_out(player: &Run, advice: &Advice, dice: &mut Dice) -> (&'static str, bool) {
    let delay = dice.below(900);
    let after = |deeds: &[Action]| later(player, delay, deeds);
    let helps = |deeds: &[Action]| goes_on(|| after(deeds), advice);
    let running = up(player);
    let repairs: Vec<Action> = advice.repairs.iter().filter_map(deed).collect();
    if advice.blocked && dice.below(3) == 0 {
        ("blocked", !helps(&[]))
    } else if let (true, Some(together)) = (advice.blocked, advice.together) {
        let back = dice.pick_some(together.of, together.count);
        let stage = player.stage();
        let revive = |node: NodeId| match stage.nodes[node.index()].condition {
            Condition::Paused => Action::Resume(node),
            Condition::Up | Condition::Down => Action::Restart(node),
        };
        let mended = together.mend.then_some(Action::HealAll).into_iter();
        let deeds: Vec<Action> = mended.chain(back.iter().map(revive)).collect();
        ("together", helps(&deeds))
    } else if advice.blocked && !repairs.is_empty() {
        let one = repairs[dice.below(repairs.len() as u64) as usize];
        ("repair", helps(&[one]))
    } else if advice.blocked {
        ("blocked", !helps(&[]))
    } else if !advice.accept.is_empty() && dice.below(2) == 0 {
        let one = NodeSet::EMPTY.with(dice.pick(advice.accept));
        ("able", serves(|| after(&[]), one))
    } else if !advice.vital.is_empty() {
        let one = dice.pick(advice.vital);
        let rest = running.without(one);
        ("vital", !serves(|| after(&[Action::Kill(one)]), rest))
    } else {
        let protocol = protocol_of(&player.scenario()).expect("the scenario is valid");
        let mortal = running.iter().filter(|node| !protocol.never_fails(*node));
        let lost = dice.pick_some(mortal.collect(), advice.spare);
        let deeds: Vec<Action> = lost.iter().map(Action::Kill).collect();
        ("spare", serves(|| after(&deeds), running.difference(lost)))
    }
}

/// A protocol ID and its parameters.
type Setup = (&'static str, &'static [(&'static str, &'static str)]);

fn scenario((protocol, settings): Setup, nodes: u8, seed: u64) -> Scenario {
    let mut scenario = Scenario {
        plan: Vec::new(),
        seed,
        ..catalog::plain(protocol)
    };
    scenario.clients.count = 2;
    if protocol != "pbft" {
        let nodes = ParamValue::Number(nodes.into());
        scenario.params.insert("nodes".to_owned(), nodes);
    }
    for (name, value) in settings {
        let value = match *value {
            "on" => ParamValue::switch(true),
            value => ParamValue::typed(value),
        };
        scenario.params.insert((*name).to_owned(), value);
    }
    scenario
}

/// Requires 99% of the advice to be right: a node that reaches only some of its peers may win or
/// lose an election by a millisecond. Rates this small need fixed seeds.
fn comes_true_of(name: &str, seeds: u64, scenario: impl Fn(u64, &mut Dice) -> Scenario) {
    let (mut kinds, mut wrong) = (Vec::new(), Vec::new());
    for seed in 0..seeds {
        let mut dice = Dice(seed);
        let scenario = scenario(seed, &mut dice);
        let mut player = open(&scenario).expect("the scenario is valid");
        for _ in 0..6 {
            for _ in 0..2 {
                meddle(&mut player, &mut dice);
                let gaps = [1, 7, 30, 150, 900];
                wait(&mut player, gaps[dice.below(5) as usize]);
            }
            let advice = advice_on(&player);
            let (kind, is_so) = try_out(&player, &advice, &mut dice);
            kinds.push(kind);
            if !is_so {
                let words = render(&advice.say(), Lang::En);
                let (at, plan) = (player.moment().at, player.scenario().plan);
                let settings = &scenario.params;
                let run = format!("{settings:?}\n  {plan:?}");
                wrong.push(format!("{kind}, seed {seed}, {at:?}: {words}\n  {run}"));
            }
        }
    }
    let tried = kinds.len();
    kinds.sort_unstable();
    kinds.dedup();
    println!("{name}: {tried} of {kinds:?}, {} wrong", wrong.len());
    assert!(kinds.len() >= 4, "{name}: {kinds:?}");
    assert!(wrong.len() * 100 <= tried, "{name}: {wrong:#?}");
}

fn comes_true(setups: &[Setup]) {
    for setup in setups {
        comes_true_of(&format!("{setup:?}"), tier::scaled(6, 40), |seed, dice| {
            let nodes = 3 + dice.below(4) as u8;
            scenario(*setup, nodes, seed)
        });
    }
}

/// Excludes the parameters that can prevent a leader from ever being elected.
#[test]
fn with_any_settings() {
    let protocols = [
        "vote", "paxos", "raft", "insync", "primary", "zab", "pbft", "lock",
    ];
    comes_true_of("any settings", tier::scaled(24, 160), |seed, _| {
        let protocol = protocols[seed as usize % protocols.len()];
        let mut scenario = any_scenario(protocol, seed, &["timers", "back_off"]);
        scenario.clients.count = 2;
        scenario
    });
}

#[test]
fn of_a_vote() {
    comes_true(&[
        ("vote", &[("mode", "coordinator")]),
        ("vote", &[("mode", "peer")]),
        ("vote", &[("mode", "leaderless")]),
        ("vote", &[("mode", "coordinator"), ("threshold", "all")]),
        ("vote", &[("threshold", "ceil_half_plus_one")]),
    ]);
}

#[test]
fn of_others_without_a_leader() {
    comes_true(&[
        ("register", &[]),
        ("register", &[("sloppy", "on")]),
        ("paxos", &[("mode", "single")]),
    ]);
}

#[test]
fn of_leaders_that_may_come_and_go() {
    comes_true(&[
        ("paxos", &[("mode", "multi")]),
        ("raft", &[]),
        ("raft", &[("pre_vote", "on")]),
        ("raft", &[("check_quorum", "on")]),
        ("zab", &[]),
        ("pbft", &[]),
    ]);
}

#[test]
fn of_copies() {
    comes_true(&[
        ("primary", &[("voters", "watchers"), ("min", "1")]),
        ("primary", &[("voters", "nodes")]),
        ("insync", &[("min", "2")]),
    ]);
}
