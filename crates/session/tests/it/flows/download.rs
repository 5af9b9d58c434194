//! Using the app while some of its content is still being downloaded.

use quorate_core::i18n::Lang;
use quorate_core::key;
use quorate_session::download::DownloadIntent;
use quorate_session::{BrowserEffect, Intent, Modal, Tool, View};

use super::user::{Launch, TestUser};

/// Opens the intro with the download in progress.
fn first_visit() -> TestUser {
    let mut user = Launch::default().open();
    user.dispatch(Intent::Download(DownloadIntent::Start));
    user
}

fn download_count(user: &TestUser) -> usize {
    let effects = user.effects.iter();
    effects
        .filter(|effect| **effect == BrowserEffect::DownloadContent)
        .count()
}

#[test]
fn sandbox_opens_at_once_and_library_waits_for_download() {
    let mut user = first_visit();
    user.dispatch(Intent::View(View::Explore));
    assert_eq!(user.session.view(), View::Explore);

    user.dispatch(Intent::OpenTool(Tool::Library));
    assert!(*user.session.modal() == Modal::None);
    assert_eq!(user.toast_key(), Some(key!("download.waiting")));
    assert_eq!(download_count(&user), 1);

    user.dispatch(Intent::Download(DownloadIntent::Finished));
    assert!(*user.session.modal() == Modal::Library);
    assert_ne!(user.toast_key(), Some(key!("download.waiting")));
}

#[test]
fn failed_download_offers_retry_and_keeps_the_request() {
    let mut user = first_visit();
    user.dispatch(Intent::Language(Lang::Zh));
    user.dispatch(Intent::Download(DownloadIntent::Failed));
    assert_eq!(user.session.lang(), Lang::En);

    let toast = user
        .session
        .toasts()
        .latest()
        .expect("the failure is reported");
    let (_, retry) = toast.action.clone().expect("the toast has a button");
    user.dispatch(retry);
    assert_eq!(download_count(&user), 2);

    user.dispatch(Intent::Download(DownloadIntent::Finished));
    assert_eq!((user.session.lang(), user.toast_key()), (Lang::Zh, None));
}

#[test]
fn python_sandbox_waits_for_its_example_programs() {
    let mut user = first_visit();
    user.dispatch(Intent::View(View::Explore));
    user.dispatch(Intent::OpenSandbox("python"));
    assert_eq!(user.session.active_run().program(), None);

    user.dispatch(Intent::Download(DownloadIntent::Finished));
    assert!(user.session.active_run().program().is_some());
}
