//! Tests of determinism, seeking, branching and undo.
//!
//! The state at a position must not depend on how the cursor got there, and a branch must never
//! change its parent.

use proptest::prelude::*;
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet, Peer};
use quorate_core::op::{Command, Key};
use quorate_protocols::PropertyId;
use quorate_protocols::view_model::Condition;
use quorate_run::view_model::{BranchId, Standing};
use quorate_run::{Run, first_broken, open};
use quorate_sim::action::Action;
use quorate_sim::scenario::{Scenario, catalog, permalink};
use quorate_test_support::any_action::any_action;
use quorate_test_support::golden;
use quorate_test_support::{millis, open_scenario, tier};

/// Formats all observable state at the cursor, for comparison.
fn seen(player: &Run) -> String {
    let mut dots = Vec::new();
    player.dots(&mut dots);
    dots.sort_by_key(|dot| dot.message);
    let dots: Vec<_> = dots
        .iter()
        .map(|dot| {
            (
                dot.message,
                dot.from,
                dot.to,
                dot.progress,
                dot.lost,
                dot.waiting,
            )
        })
        .collect();
    format!(
        "{:?}\n{:?}\n{:?}\n{:?}\n{dots:?}\n{:x}",
        player.moment(),
        player.stage(),
        player.promises(),
        player.history(20),
        player.hash()
    )
}

fn busy(mode: &str) -> Scenario {
    let mut scenario = catalog::vote(mode, 5);
    scenario.clients.count = 2;
    scenario.clients.busy_every = Some(millis(40));
    scenario.network.loss_permille = 30;
    scenario
}

#[test]
fn golden_runs_never_change() {
    for (name, scenario, until, hash) in golden::runs() {
        let mut player = open_scenario(&scenario);
        player.advance_to(until);
        assert_eq!(player.hash(), hash, "{name}: {:#x}", player.hash());
    }
}

#[test]
fn the_size_of_the_steps_in_time_does_not_matter() {
    let scenario = busy("coordinator");
    let mut at_once = open_scenario(&scenario);
    at_once.advance_to(millis(5_000));
    for frame in [1, 7, 16_667, 250_000] {
        let mut in_frames = open_scenario(&scenario);
        let mut at = 0;
        while at < 5_000_000 {
            at = (at + frame.max(997)).min(5_000_000);
            in_frames.advance_to(Micros(at));
        }
        assert_eq!(seen(&in_frames), seen(&at_once));
    }
}

#[test]
fn going_back_and_forth_ends_where_it_began() {
    for mode in ["coordinator", "peer", "leaderless"] {
        let mut player = open_scenario(&busy(mode));
        player.advance_to(millis(4_000));
        player.act(Action::Kill(NodeId(1))).expect("node 2 is up");
        player.advance_to(millis(8_000));
        let end = seen(&player);
        let last = player.end();
        let mut moments = Vec::new();
        for step in (1..last.step).step_by(97) {
            player.go_to_step(step);
            assert_eq!(player.moment().step, step);
            moments.push((step, seen(&player)));
        }
        for (step, then) in moments.iter().rev() {
            player.go_to_step(*step);
            assert_eq!(&seen(&player), then, "{mode}, event {step}");
        }
        player.go_to_time(last.at);
        assert_eq!(seen(&player), end);
        player.step_back();
        player.step_back();
        player.step_on();
        player.step_on();
        player.go_to_time(last.at);
        assert_eq!(seen(&player), end);
    }
}

#[test]
fn a_branch_leaves_its_parent_as_it_was() {
    let mut player = open_scenario(&catalog::opening());
    player.advance_to(millis(2_000));
    let trunk = seen(&player);
    player.go_to_time(millis(100));
    player.act(Action::Kill(NodeId(0))).expect("node 1 is up");
    player.advance_to(millis(3_000));
    assert_eq!(player.lane(), BranchId(1));
    let branch = seen(&player);
    player.switch_lane(BranchId(0));
    player.go_to_time(millis(2_000));
    assert_eq!(seen(&player), trunk);
    player.switch_lane(BranchId(1));
    player.go_to_time(millis(3_000));
    assert_eq!(seen(&player), branch);
    assert_eq!(player.lanes().len(), 2);
}

fn takes_back_and_brings_back(player: &mut Run, before: &str, after: &str) {
    assert!(player.undo().is_ok());
    assert_eq!(seen(player), before);
    assert!(player.redo());
    assert_eq!(seen(player), after);
}

#[test]
fn undo_takes_back_and_redo_brings_back() {
    let mut player = open_scenario(&catalog::opening());
    player.advance_to(millis(300));
    let before = seen(&player);
    player.act(Action::Kill(NodeId(2))).expect("node 3 is up");
    player.advance_to(millis(900));
    let after = seen(&player);
    takes_back_and_brings_back(&mut player, &before, &after);
    assert!(!player.redo());
    assert!(
        player.undo().is_ok() && player.undo().is_err(),
        "only one action can be undone"
    );
}

/// Undo returns to the timestamp of the action, but must show none of its effects.
#[test]
fn undo_leaves_no_trace() {
    for at in [millis(90), millis(110), millis(300)] {
        let mut player = open_scenario(&catalog::opening());
        player.advance_to(at);
        let before = seen(&player);
        let mut dots = Vec::new();
        player.dots(&mut dots);
        let flying = dots
            .iter()
            .find(|dot| dot.lost.is_none() && dot.progress < 1.0);
        let flying = flying.expect("a message is in flight").message;
        let key = player.message(flying).expect("the message is recorded").key;
        for action in [
            Action::Kill(NodeId(1)),
            Action::Split(NodeSet::from_iter([NodeId(0)])),
            Action::Drop(key),
            Action::DeliverNow(key),
            Action::Delay {
                message: key,
                by: millis(500),
            },
            Action::Request {
                client: ClientId(0),
                node: None,
                command: Command::Write {
                    key: Key(0),
                    value: 9,
                },
            },
        ] {
            player.act(action).expect("the action is valid");
            player.advance_to(Micros(at.0 + 50_000));
            assert!(player.undo().is_ok());
            assert_eq!(seen(&player), before, "{action:?} at {at:?}");
            let again = player.message(flying).expect("the message is recorded");
            assert_eq!(again.key, key);
            player.go_to_time(at);
        }
    }
}

/// The UI uses a group when one gesture cuts several links.
#[test]
fn what_was_done_together_is_taken_back_together() {
    let cut = |to| Action::Cut {
        from: Peer::Node(NodeId(0)),
        to: Peer::Node(NodeId(to)),
        both: true,
    };
    let mut player = open_scenario(&catalog::opening());
    player.advance_to(millis(200));
    player.act(Action::Kill(NodeId(4))).expect("node 5 is up");
    player.advance_to(millis(300));
    let before = seen(&player);
    let together = [cut(1), cut(2), cut(3)];
    player
        .act_together(&together)
        .expect("the links are not cut yet");
    assert_eq!(player.stage().faults.len(), 6);
    player.advance_to(millis(900));
    let after = seen(&player);

    takes_back_and_brings_back(&mut player, &before, &after);

    // The group stays intact on a branch that inherits it.
    player.act(Action::Kill(NodeId(3))).expect("node 4 is up");
    player.go_to_time(millis(600));
    player.act(Action::Kill(NodeId(1))).expect("node 2 is up");
    player.act(Action::Kill(NodeId(2))).expect("node 3 is up");
    assert!(
        player.undo().is_ok() && player.undo().is_ok(),
        "both were killed"
    );
    assert_eq!(player.stage().faults.len(), 6);
    assert!(player.undo().is_ok(), "three links were cut");
    assert_eq!(player.stage().faults.len(), 0);
    assert!(player.undo().is_ok(), "node 5 was killed");
    assert!(player.undo().is_err());
}

#[test]
fn what_is_refused_ends_what_is_done_together() {
    let mut player = open_scenario(&catalog::opening());
    player.advance_to(millis(300));
    let before = seen(&player);
    let [up, down] = [NodeId(1), NodeId(9)].map(Action::Kill);
    assert!(player.act_together(&[down, up]).is_err());
    assert_eq!(seen(&player), before);
    assert!(player.act_together(&[up, down]).is_err());
    assert!(player.undo().is_ok(), "node 2 was killed");
    assert_eq!(seen(&player), before);
}

#[test]
fn refused_actions_change_nothing() {
    let mut player = open_scenario(&catalog::opening());
    player.advance_to(millis(500));
    let before = seen(&player);
    assert!(player.act(Action::Restart(NodeId(2))).is_err());
    assert!(player.act(Action::Kill(NodeId(77))).is_err());
    assert!(player.act(Action::Split(NodeSet::EMPTY)).is_err());
    assert_eq!(seen(&player), before);
}

/// Returns a run whose cursor is between two crashes with the same timestamp.
fn between_two_kills() -> Run {
    let mut player = open_scenario(&catalog::opening());
    player.advance_to(millis(300));
    for node in [1, 2] {
        player
            .act(Action::Kill(NodeId(node)))
            .expect("the node is up");
    }
    player.advance_to(millis(900));
    player.go_to_time(millis(300));
    player.step_back();
    assert_eq!(
        player.moment().at,
        millis(300),
        "the timestamp is unchanged"
    );
    player
}

#[test]
fn redo_goes_to_the_very_moment_between_things_that_happen_at_one_time() {
    let mut player = between_two_kills();
    let before = seen(&player);
    assert!(player.undo().is_ok(), "node 3 was killed");
    assert!(player.redo());
    assert_eq!(seen(&player), before);
}

#[test]
fn undo_goes_to_the_very_moment_between_things_that_happen_at_one_time() {
    let mut player = between_two_kills();
    let before = seen(&player);
    player.act(Action::Kill(NodeId(3))).expect("node 4 is up");
    player.advance_to(millis(900));
    assert!(player.undo().is_ok(), "node 4 was killed");
    assert_eq!(player.lane(), BranchId(0));
    assert_eq!(seen(&player), before);
}

#[test]
fn acting_between_things_done_at_one_time_leaves_the_later_ones_out() {
    let mut player = between_two_kills();
    player.act(Action::Kill(NodeId(3))).expect("node 4 is up");
    let down = |player: &Run| {
        let nodes = player.stage().nodes.into_iter();
        let down = nodes.filter(|node| node.condition == Condition::Down);
        down.map(|node| node.id.0).collect::<Vec<_>>()
    };
    assert_eq!(down(&player), [1, 3]);
    let plan = player.scenario().plan;
    let killed = plan
        .iter()
        .map(|planned| planned.action)
        .filter_map(|action| match action {
            Action::Kill(node) => Some(node.0),
            _ => None,
        });
    assert_eq!(killed.collect::<Vec<_>>(), [1, 3]);
    player.advance_to(millis(900));
    let mut fresh = self::open_scenario(&player.scenario());
    fresh.advance_to(millis(900));
    assert_eq!(fresh.hash(), player.hash());
    player.switch_lane(BranchId(0));
    assert_eq!(down(&player), [1, 2], "the parent branch is unchanged");
}

#[test]
fn what_is_refused_in_the_past_leaves_the_very_moment() {
    let mut player = between_two_kills();
    let before = seen(&player);
    assert!(
        player.act(Action::Kill(NodeId(1))).is_err(),
        "node 2 is already down"
    );
    assert_eq!(seen(&player), before);
    // The same holds between simultaneous events that are not actions.
    player.advance_to(millis(900));
    player.go_to_time(millis(200));
    player.step_back();
    let before = seen(&player);
    assert!(player.act(Action::Kill(NodeId(77))).is_err());
    assert_eq!(seen(&player), before);
}

/// Returns a scenario that loses 99% of messages, so progress is possible but very unlikely.
fn deaf() -> Scenario {
    let mut scenario = catalog::opening();
    scenario.network.loss_permille = 990;
    scenario
}

#[test]
fn a_promise_reads_broken_from_where_it_broke() {
    let mut player = open_scenario(&deaf());
    let answered = |player: &Run| {
        let mut promises = player.promises().into_iter();
        let answered = promises.find(|state| state.promise.id == PropertyId::Answered);
        answered.expect("the vote protocol has this property")
    };
    player.advance_to(millis(25_000));
    player
        .act(Action::Request {
            client: ClientId(0),
            node: None,
            command: Command::Write {
                key: Key(0),
                value: 9,
            },
        })
        .expect("requests are always valid");
    player.advance_to(millis(29_000));
    let before = player.promises();
    assert!(first_broken(&before, &before).is_none());
    player.advance_to(millis(90_000));
    let now = player.promises();
    let broken = first_broken(&before, &now).expect("the request was never answered");
    assert_eq!(broken.promise.id, PropertyId::Answered);
    assert!(
        first_broken(&now, &now).is_none(),
        "the violation is reported only once"
    );
    let moment = broken.broken_at.expect("the violation has a position");
    assert!(
        moment.at > millis(30_000) && moment.at < millis(55_000),
        "the deadline is measured from the first request"
    );
    player.go_to_break(moment);
    assert_eq!(player.moment().at, moment.at);
    assert_eq!(answered(&player).standing, Standing::Broken);
    assert_eq!(answered(&player).broken_at, Some(moment));
    player.go_to_time(Micros(moment.at.0 - 1));
    assert_eq!(answered(&player).standing, Standing::Pending);
}

#[test]
fn a_link_makes_the_very_same_run() {
    let mut player = open_scenario(&busy("leaderless"));
    player.advance_to(millis(700));
    player
        .act(Action::Split(
            NodeSet::EMPTY.with(NodeId(3)).with(NodeId(4)),
        ))
        .expect("the partition is valid");
    player.advance_to(millis(1_500));
    player.act(Action::HealAll).expect("some links are cut");
    player.advance_to(millis(2_500));
    let scenario =
        permalink::decode(&permalink::encode(&player.scenario())).expect("the link decodes");
    let mut again = self::open_scenario(&scenario);
    again.advance_to(millis(2_500));
    assert_eq!(again.hash(), player.hash());
}

proptest! {
    #![proptest_config(tier::proptest_config(15, 60))]

    /// After any mix of seeking and acting, the state equals that of a fresh run with the same
    /// schedule.
    #[test]
    fn every_moment_is_what_its_interventions_make(
        moves in proptest::collection::vec((any_action(), 0u64..900, 0u64..1_200), 1..12),
        look in 0u64..1_000,
    ) {
        let mut player = open_scenario(&busy("coordinator"));
        for (action, forward, at) in moves {
            player.advance_to(player.moment().at.plus(millis(forward)));
            if at % 3 == 0 {
                player.go_to_time(millis(at));
            }
            let _ = player.act(action);
        }
        player.advance_to(player.moment().at.plus(millis(500)));
        let end = player.end().at;
        player.go_to_time(Micros(end.0 * look / 1_000));
        let mut fresh = self::open_scenario(&player.scenario());
        fresh.advance_to(end);
        fresh.go_to_time(player.moment().at);
        prop_assert_eq!(seen(&player), seen(&fresh));
    }
}

#[test]
fn running_on_ends_where_a_page_would_stand_still() {
    let hour = Micros::from_millis(3_600_000);
    let mut idle = open(&catalog::plain("paxos")).expect("the scenario is valid");
    assert!(idle.run_on(hour));
    assert_eq!(idle.moment().at, hour);

    let mut busy = catalog::plain("raft");
    busy.clients.busy_every = Some(Micros::from_millis(1));
    let mut busy = open(&busy).expect("the scenario is valid");
    assert!(!busy.run_on(hour));
    let got = busy.moment();
    assert!(got.step > 100_000 && got.at < hour, "{got:?}");
}

/// Returns the fraction of its path that each in-flight message has covered.
fn ways(player: &Run) -> Vec<f32> {
    let mut dots = Vec::new();
    player.dots(&mut dots);
    dots.iter().map(|dot| dot.progress).collect()
}

#[test]
fn a_message_that_is_delayed_again_goes_on_from_where_it_is() {
    let mut player = open_scenario(&catalog::opening());
    player.advance_to(millis(90));
    let mut dots = Vec::new();
    player.dots(&mut dots);
    let message = player
        .message(dots[0].message)
        .expect("the message is recorded")
        .key;
    let by = millis(200);
    for _ in 0..2 {
        let before = ways(&player);
        player
            .act(Action::Delay { message, by })
            .expect("the message is in flight");
        assert_eq!(ways(&player), before);
        player.advance_to(player.moment().at.plus(millis(50)));
    }
    let mut fresh = self::open_scenario(&player.scenario());
    fresh.advance_to(millis(300));
    fresh.go_to_time(millis(140));
    player.go_to_time(millis(140));
    assert!(player.undo().is_ok(), "undoes the second delay");
    assert_eq!(ways(&player), ways(&fresh));
}
