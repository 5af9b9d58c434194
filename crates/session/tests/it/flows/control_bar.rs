//! The bar below the stage: its main button, its timeline and Details.

use quorate_core::ids::ClientId;
use quorate_session::{Intent, MainButton, Pane, Panel, Session, Tool, View};
use quorate_view::playback::pace::horizon;
use quorate_view::stage::Layer;

use super::user::{TestUser, open_with_query};

const WRITE: Intent = Intent::Write(ClientId(0));
const WIDE_SCREEN: bool = true;

fn wait_for_rest(user: &mut TestUser) {
    user.wait_for("the last frame", |session| !session.is_busy());
}

#[test]
fn main_button_says_pause_only_while_something_can_move() {
    let mut user = open_with_query(&[("view", "explore")]);
    assert_eq!(user.session.main_button(), MainButton::Disabled);
    user.dispatch(WRITE);
    assert_eq!(user.session.main_button(), MainButton::Pause);
    user.dispatch(Intent::TogglePlay);
    assert_eq!(user.session.main_button(), MainButton::Play);
    user.dispatch(Intent::TogglePlay);
    wait_for_rest(&mut user);
    assert_eq!(user.session.main_button(), MainButton::Replay);
}

#[test]
fn chain_of_phases_follows_its_switch_in_every_run() {
    let assert_shown = |user: &TestUser, is_shown: bool| {
        let active = user.session.active_run();
        for pane in [Pane::First, Pane::Second] {
            assert_eq!(
                active.in_pane(pane).panels().cluster.shows(Layer::Steps),
                is_shown
            );
        }
        assert_eq!(active.withheld_layers().contains(Layer::Steps), !is_shown);
        assert_eq!(user.session.phases_switch(), Some(is_shown));
    };
    let mut user = open_with_query(&[("view", "explore")]);
    assert_shown(&user, false);
    for is_shown in [true, false] {
        user.dispatch(Intent::ShowPhases(is_shown));
        for intent in [
            WRITE,
            Intent::Undo,
            Intent::SetParam("nodes", 7),
            Intent::Undo,
            Intent::OpenTool(Tool::Compare),
            Intent::OpenPreset("vote-three-nodes"),
            Intent::GoHome,
        ] {
            user.dispatch(intent);
            assert_shown(&user, is_shown);
        }
        user = user.reload();
        assert_shown(&user, is_shown);
    }
}

#[test]
fn replay_plays_the_last_request_again() {
    let mut user = open_with_query(&[("view", "explore")]);
    for _ in 0..2 {
        user.dispatch(WRITE);
        wait_for_rest(&mut user);
    }
    let hash = user.hash();
    user.press_keys(&[" "]);
    assert_eq!(user.session.active_run().run().requests().count(), 1);
    assert_eq!(user.session.main_button(), MainButton::Pause);
    wait_for_rest(&mut user);
    assert_eq!(user.hash(), hash);
    assert_eq!(user.session.active_run().panels().branches.len(), 1);
}

#[test]
fn timeline_keeps_its_scale_during_a_request() {
    let reach = |session: &Session| horizon(session.active_run().run());
    for protocol in ["vote", "register", "raft", "paxos", "pbft"] {
        let mut user = open_with_query(&[("view", "explore")]);
        user.dispatch(Intent::OpenSandbox(protocol));
        for _ in 0..3 {
            user.dispatch(WRITE);
            user.wait_ms(20.0);
            let expected = reach(&user.session);
            user.wait_for("the answer", |session| {
                assert_eq!(reach(session), expected, "{protocol}");
                let mut requests = session.active_run().run().requests();
                requests.all(|request| request.answered.is_some())
            });
            assert!(user.now() <= expected, "{protocol}");
        }
    }
}

#[test]
fn details_are_closed_on_a_first_visit_and_remember_their_state() {
    let mut user = open_with_query(&[("view", "explore")]);
    assert_eq!(user.session.shown_panel(WIDE_SCREEN), None);
    for tab in [Some(Panel::Sequence), None] {
        user.dispatch(Intent::Panel(tab));
        let next_visit = user.open_tab(&[]).session;
        let panel = next_visit.shown_panel(WIDE_SCREEN);
        assert_eq!(panel, tab);
        assert_eq!(next_visit.shown_panel(!WIDE_SCREEN), None);
    }
}

#[test]
fn details_are_closed_in_a_presentation_until_the_presenter_opens_them() {
    let mut user = open_with_query(&[("view", "explore")]);
    user.dispatch(Intent::Panel(Some(Panel::Sequence)));
    user.dispatch(Intent::View(View::Present));
    assert_eq!(user.session.shown_panel(WIDE_SCREEN), None);
    for expected in [Some(Panel::Sequence), None] {
        user.press_keys(&["d"]);
        assert_eq!(user.session.shown_panel(WIDE_SCREEN), expected);
    }
    user.dispatch(Intent::View(View::Explore));
    assert_eq!(user.session.shown_panel(WIDE_SCREEN), Some(Panel::Sequence));
}
