//! The home screen and its hints.

use quorate_core::ids::{ClientId, NodeId};
use quorate_core::op::Key;
use quorate_session::hints::Hint;
use quorate_session::{Intent, Session};

use super::user::open_with_query;

fn has_first_write(session: &Session) -> bool {
    let run = session.active_run().run();
    (0..5).all(|node| run.local_value(NodeId(node), Key(0)) == Some(1))
}

#[test]
fn dismissed_hints_return_only_through_the_logo() {
    let mut user = open_with_query(&[]);
    user.dispatch(Intent::DismissHints);
    user.dispatch(Intent::Write(ClientId(0)));
    assert_eq!(user.session.hint(), None);
    assert_eq!(user.open_tab(&[]).session.hint(), None);
    user.dispatch(Intent::GoHome);
    assert_eq!(user.session.hint(), Some(Hint::Write));
}

#[test]
fn reduced_motion_shows_the_first_write_without_playing_it() {
    let mut user = open_with_query(&[]);
    user.session.set_reduced_motion(true);
    user.dispatch(Intent::GoHome);
    assert!(has_first_write(&user.session) && !user.session.active_run().is_playing());
}
