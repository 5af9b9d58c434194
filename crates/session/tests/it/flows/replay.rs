//! Opening long runs in time slices. The clock advances with each reading, so that a slice ends after
//! a fixed number of events.

use std::rc::Rc;

use quorate_core::ids::{Micros, NodeId};
use quorate_core::key;
use quorate_run::{RunPosition, catalog};
use quorate_session::share::embed::EmbedCommand;
use quorate_session::share::url::UrlFragment;
use quorate_session::{Intent, Session, Theme, Tool};
use quorate_sim::action::Action;

use super::user::{Launch, MS_PER_CLOCK_READING, TestUser, open_with_query, parse_fragment};

const END: Micros = Micros::from_millis(20_000);
/// The maximum number of events that one time slice may simulate once the clock advances. The whole
/// run has thousands.
const MAX_EVENTS_PER_SLICE: u64 = 200;

fn slow_down_clock() {
    MS_PER_CLOCK_READING.set(5.0);
}

fn go_to_time(user: &mut TestUser, time: Micros) {
    let result = user.session.handle_command(EmbedCommand::GoToTime(time));
    result.expect("seeking is always valid");
}

fn step(session: &Session) -> u64 {
    session.active_run().run().position().step
}

fn finish_replay(user: &mut TestUser) {
    user.wait_for("the replay to end", |session| {
        !session.active_run().is_replaying()
    });
}

/// Returns a user in a busy run with two branches, paused shortly before its end.
fn author() -> TestUser {
    let mut scenario = catalog::default_scenario();
    scenario.clients.request_interval = Some(Micros::from_millis(1));
    let mut user = open_with_query(&[("view", "explore")]);
    user.dispatch(Intent::OpenScenario(Rc::new(scenario)));
    go_to_time(&mut user, END);
    go_to_time(&mut user, Micros(END.0 / 2));
    user.dispatch(Intent::ApplyAction(Action::Kill(NodeId(4))));
    go_to_time(&mut user, END);
    user.dispatch(Intent::StepBack);
    assert!(step(&user.session) > 4 * MAX_EVENTS_PER_SLICE);
    user
}

fn open_slowly(link: &str) -> TestUser {
    slow_down_clock();
    let launch = Launch {
        link: Some(link),
        ..Launch::default()
    };
    launch.open()
}

#[test]
fn link_replays_in_slices_to_the_same_run() {
    let author = author();
    let mut user = open_slowly(&author.link());
    // Changing the theme does not cancel the replay.
    user.dispatch(Intent::Theme(Theme::Dark));

    let mut last_step = 0;
    let mut percentages = Vec::new();
    while let Some(percent) = user.session.active_run().replay_percent() {
        assert!(step(&user.session) - last_step <= MAX_EVENTS_PER_SLICE);
        assert!(user.session.is_busy());
        assert_eq!(user.link(), author.link(), "a reload would start over");
        last_step = step(&user.session);
        percentages.push(percent);
        user.session.tick(16.0);
    }
    assert!(
        percentages.len() > 4 && percentages.is_sorted(),
        "{percentages:?}"
    );
    assert!(
        percentages[0] < 25 && percentages.last() > Some(&75),
        "{percentages:?}"
    );
    assert_eq!((user.hash(), user.link()), (author.hash(), author.link()));
    assert_eq!(
        user.session.active_run().panels().position.step,
        step(&author.session)
    );
    assert_eq!(user.toast_key(), None);
}

#[test]
fn canceled_replay_says_so_and_can_be_continued() {
    let author = author();
    let mut user = open_slowly(&author.link());
    user.press_keys(&["Escape"]);
    assert!(!user.session.active_run().is_replaying());
    assert!(user.now() < author.now());
    assert_eq!(user.toast_key(), Some(key!("replay.canceled")));

    go_to_time(&mut user, END);
    finish_replay(&mut user);
    user.dispatch(Intent::StepBack);
    assert_eq!(user.hash(), author.hash());
}

#[test]
fn action_during_replay_stops_it() {
    let mut user = open_slowly(&author().link());
    user.dispatch(Intent::ApplyAction(Action::Kill(NodeId(1))));
    assert!(!user.session.active_run().is_replaying());
    assert!(
        !user
            .session
            .active_run()
            .panels()
            .cluster
            .running_nodes()
            .contains(NodeId(1))
    );
}

#[test]
fn position_before_the_retained_history_is_reported() {
    let mut author = author();
    while author.session.active_run().run().first_step() == 0 {
        let later = author.now().saturating_add(Micros::from_millis(500_000));
        go_to_time(&mut author, later);
    }
    let fragment = UrlFragment {
        position: Some(RunPosition {
            step: 1,
            at: Micros::ZERO,
        }),
        ..parse_fragment(&author.link()).expect("the link is valid")
    };
    author
        .session
        .follow_link(&fragment)
        .expect("the link is valid");
    assert_eq!(author.toast_key(), Some(key!("replay.not_reached")));
}

#[test]
fn compared_run_catches_up_over_several_frames() {
    let mut user = author();
    slow_down_clock();
    user.dispatch(Intent::OpenTool(Tool::Compare));
    let second_time = |session: &Session| {
        let second = session.active_run().second();
        second.expect("a comparison is open").now()
    };
    let now = user.now();
    assert!(second_time(&user.session) < now && user.session.is_busy());
    user.wait_for("the second run to catch up", |session| {
        second_time(session) == now
    });
}

#[test]
fn message_storm_stops_replay_and_playback_and_keeps_the_run() {
    let scenario = quorate_test_support::fixture_scenario("../message-storm");
    let mut user = open_with_query(&[("view", "explore")]);
    user.dispatch(Intent::OpenScenario(Rc::new(scenario)));
    go_to_time(&mut user, END);
    finish_replay(&mut user);
    let end = user.now();
    let hash = user.hash();
    assert!(end < END);
    assert_eq!(user.toast_key(), Some(key!("error.message_storm")));

    go_to_time(&mut user, end.saturating_sub(Micros::from_millis(1)));
    assert_ne!(user.hash(), hash);
    user.dispatch(Intent::Play(true));
    user.wait_for("playback to stop", |session| {
        !session.active_run().is_playing()
    });
    assert_eq!((user.now(), user.hash()), (end, hash));
}
