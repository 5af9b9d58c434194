//! Rewinding to a request, as far as the screen's text does not show it.

use quorate_core::ids::ClientId;
use quorate_session::Intent;

use super::user::{TestUser, open_with_query};

fn click_first_request(user: &mut TestUser) {
    let id = user.session.active_run().status().requests.entries[0].id;
    user.dispatch(Intent::ShowRequest(id));
    let active = user.session.active_run();
    assert!(active.can_return_to_present() && !active.is_playing());
}

#[test]
fn return_restores_the_position_and_playback() {
    let playback = |user: &TestUser| {
        let active = user.session.active_run();
        (user.now(), user.hash(), active.is_playing(), active.hold())
    };
    let mut user = open_with_query(&[]);
    user.wait_until_settled("the first write");
    user.press_keys(&["k", "3", "4", "5", "r"]);
    for _ in 0..20 {
        user.wait_ms(300.0);
        let before = playback(&user);
        click_first_request(&mut user);
        user.dispatch(Intent::StepBack);
        user.dispatch(Intent::ReturnToPresent);
        assert_eq!(playback(&user), before);
    }
    assert!(user.session.active_run().hold().is_some());
}

#[test]
fn way_back_lapses_on_another_branch() {
    let mut user = open_with_query(&[]);
    let original = user.session.active_run().panels().branch;
    for _ in 0..2 {
        user.dispatch(Intent::Write(ClientId(0)));
        user.wait_until_settled("the write");
        click_first_request(&mut user);
    }
    user.dispatch(Intent::SwitchBranch(original));
    assert!(!user.session.active_run().can_return_to_present());
}
