//! A session asks for frames only while they can change something.

use quorate_core::ids::{ClientId, NodeId};
use quorate_protocol_api::inspect::Inspect as _;
use quorate_session::playback::speed::Speed;
use quorate_session::{Intent, Session};
use quorate_sim::action::Action;
use quorate_test_support::all_protocols;

use super::user::{TestUser, open_with_query};

/// Checks that the frames which the app leaves out would have had no effect.
fn assert_frames_change_nothing(user: &mut TestUser, context: &str) {
    let snapshot = |user: &TestUser| {
        let active = user.session.active_run();
        let shown = (active.panels().position, active.inspector_time());
        (
            user.now(),
            active.is_playing(),
            shown,
            user.session.speed_control(),
        )
    };
    let before = snapshot(user);
    user.wait_ms(1_000.0);
    assert_eq!(snapshot(user), before, "{context}");
}

#[test]
fn home_screen_rests_without_pausing_until_the_user_acts() {
    for intent in [
        Intent::Write(ClientId(0)),
        Intent::AutoSpeed(false),
        Intent::Speed(Speed::Max),
    ] {
        let mut user = open_with_query(&[]);
        user.wait_for("the last frame", |session| !session.is_busy());
        assert!(user.session.active_run().is_playing());
        assert_frames_change_nothing(&mut user, "the home screen");
        user.dispatch(intent);
        assert!(user.session.is_advancing());
    }
}

#[test]
fn home_screen_rests_once_a_restarted_proposer_has_aborted() {
    let count_open_votes = |session: &Session| {
        let run = session.active_run().run();
        let nodes = run.cursor().world.nodes.iter();
        nodes
            .filter_map(|node| run.protocol().undecided_vote(&node.durable))
            .count()
    };
    let mut user = open_with_query(&[]);
    user.wait_for("the last frame", |session| !session.is_busy());
    user.dispatch(Intent::Write(ClientId(0)));
    user.wait_for("the proposal", |session| count_open_votes(session) > 0);
    user.dispatch(Intent::ApplyAction(Action::Kill(NodeId(0))));
    user.wait_until_settled("the hold");
    assert_eq!(count_open_votes(&user.session), 5);
    assert!(user.session.active_run().hold().is_some());
    user.dispatch(Intent::ApplyAction(Action::Restart(NodeId(0))));
    // The abort answers no client, but nothing is left to repair, so the write times out.
    user.wait_for("the timeout", |session| !session.is_busy());
    assert_eq!(count_open_votes(&user.session), 0);
    assert!(user.session.active_run().hold().is_none());
    assert_eq!(user.session.active_run().run().next_event_at(), None);
    assert_frames_change_nothing(&mut user, "after the abort");
}

#[test]
fn sandbox_rests_only_while_time_stands_still() {
    let mut rest_count = 0;
    for protocol in all_protocols() {
        let mut user = open_with_query(&[("view", "explore")]);
        user.dispatch(Intent::Speed(Speed::Four));
        for intent in [
            Intent::OpenSandbox(protocol.id),
            Intent::Write(ClientId(0)),
            Intent::ApplyAction(Action::Pause(NodeId(1))),
            Intent::Write(ClientId(0)),
            Intent::ApplyAction(Action::Resume(NodeId(1))),
        ] {
            let context = format!("{} after {intent:?}", protocol.id);
            user.dispatch(intent);
            let rests = (0..400).any(|_| {
                user.wait_ms(20.0);
                !user.session.is_busy()
            });
            if rests {
                rest_count += usize::from(user.session.active_run().is_playing());
                assert_frames_change_nothing(&mut user, &context);
            }
        }
    }
    assert!(rest_count >= 10, "{rest_count}");
}
