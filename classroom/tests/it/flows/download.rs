//! Using the app while some of its content is still being downloaded.

use quorate_classroom::extension::{ClassroomSession as _, dialogs};
use quorate_classroom::lecture::{self, state::SlideIntent};
use quorate_classroom::lesson::state::LearnIntent;
use quorate_classroom::library::state::LibraryIntent;
use quorate_classroom::overlap::state::IntersectionIntent;
use quorate_core::i18n::Lang;
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::key;
use quorate_protocol_api::host::NodeStatus;
use quorate_run::catalog;
use quorate_session::download::{DownloadIntent, Part};
use quorate_session::files::FilesIntent;
use quorate_session::share::embed::EmbedConfig;
use quorate_session::share::url::UrlFragment;
use quorate_session::{BrowserEffect, Intent, Modal, PendingTool, Theme, View};
use quorate_session_harness::screen::ScreenReader;
use quorate_sim::action::Action;
use quorate_sim::scenario::permalink;

use super::browser_history::BrowserHistory;
use super::shared_content::shared_link;
use super::student::Student as _;
use super::user::{CLASSROOM, Launch, PAGE, TestUser, launch, open_url, open_with_query};

/// Opens the home screen with the downloads in progress.
fn first_visit() -> TestUser {
    first_visit_to(PAGE)
}

fn first_visit_to(url: &str) -> TestUser {
    let launch = Launch {
        is_downloading: true,
        ..launch()
    };
    let mut user = launch.load(BrowserHistory::new(url.to_owned()));
    for part in Part::ALL {
        user.dispatch(Intent::Download(DownloadIntent::Start(part)));
    }
    user
}

fn finish_download(user: &mut TestUser) {
    user.session
        .install(CLASSROOM.late_parts(user.storage.clone()));
    user.dispatch(Intent::Download(DownloadIntent::Finished(Part::Late)));
}

fn download_count(user: &TestUser, part: Part) -> usize {
    let effects = user.effects.iter();
    effects
        .filter(|effect| **effect == BrowserEffect::Download(part))
        .count()
}

fn screen(user: &TestUser) -> String {
    ScreenReader::default().read(&user.session)
}

const KILL: Intent = Intent::ApplyAction(Action::Kill(NodeId(1)));

#[test]
fn sandbox_opens_at_once_and_library_waits_for_download() {
    let mut user = first_visit();
    user.dispatch(Intent::View(View::Explore));
    assert_eq!(user.session.view(), View::Explore);

    user.dispatch(Intent::from(LibraryIntent::Open));
    assert!(*user.session.modal() == Modal::None);
    assert_eq!(user.toast_key(), Some(key!("download.waiting")));
    assert_eq!(download_count(&user, Part::Late), 1);

    finish_download(&mut user);
    assert!(*user.session.modal() == dialogs::LIBRARY);
    assert_ne!(user.toast_key(), Some(key!("download.waiting")));
}

#[test]
fn failed_download_offers_retry_and_keeps_the_request() {
    let mut user = first_visit();
    user.dispatch(Intent::Language(Lang::Zh));
    user.dispatch(Intent::Download(DownloadIntent::Failed(Part::Chinese)));
    assert_eq!(user.session.lang(), Lang::En);

    let toast = user
        .session
        .toasts()
        .latest()
        .expect("the failure is reported");
    let (_, retry) = toast.action.clone().expect("the toast has a button");
    user.dispatch(retry);
    assert_eq!(download_count(&user, Part::Chinese), 2);

    user.dispatch(Intent::Download(DownloadIntent::Finished(Part::Chinese)));
    assert_eq!((user.session.lang(), user.toast_key()), (Lang::Zh, None));
}

#[test]
fn back_closes_a_dialog_without_waiting() {
    let mut user = launch().open();
    user.dispatch(Intent::View(View::Explore));
    user.dispatch(Intent::from(IntersectionIntent::OpenTutorial));
    user.dispatch(Intent::Download(DownloadIntent::Start(Part::Late)));
    user.go_back();
    assert!(user.session.scene().intersection.is_none());
}

#[test]
fn python_sandbox_waits_for_its_example_programs() {
    let mut user = first_visit();
    user.dispatch(Intent::View(View::Explore));
    user.dispatch(Intent::OpenSandbox("python"));
    assert_eq!(user.session.active_run().program(), None);

    finish_download(&mut user);
    assert!(user.session.active_run().program().is_some());
}

#[test]
fn dropped_file_is_opened_after_the_download() {
    let mut user = first_visit();
    let file = br#"{"version": 2, "protocol": "zab"}"#;
    user.dispatch(Intent::Files(FilesIntent::Read(
        "file.json".into(),
        file[..].into(),
    )));
    user.dispatch(Intent::Files(FilesIntent::Dragging(false)));
    assert_eq!(
        user.session.active_run().initial_scenario().protocol,
        "vote"
    );

    finish_download(&mut user);
    assert_eq!(user.session.active_run().initial_scenario().protocol, "zab");
}

#[test]
fn english_visitor_does_without_the_chinese_messages() {
    let mut user = first_visit();
    user.dispatch(Intent::Download(DownloadIntent::Failed(Part::Chinese)));
    assert_eq!(user.toast_key(), None);
    user.dispatch(Intent::from(LibraryIntent::Open));
    finish_download(&mut user);
    assert!(*user.session.modal() == dialogs::LIBRARY);
}

/// The links are shared at the end of each slide, where the screen has the answer.
#[test]
fn slide_link_stays_at_the_start_until_its_question_has_arrived() {
    let mut lecturer = open_with_query(&[("lecture", "quorums")]);
    for (index, slide) in lecture::built_in::quorums().slides.iter().enumerate() {
        lecturer.dispatch(SlideIntent::GoToSlide(index).into());
        let step = slide.content.step().unwrap();
        if step.has_question() {
            lecturer.dispatch(LearnIntent::Guess(0).into());
        }
        lecturer.dispatch(Intent::GoToTime(step.question.until));
        let link = shared_link(&mut lecturer);

        let mut student = first_visit_to(&format!("{link}&play"));
        student.wait_ms(1_000.0);
        let active = student.session.active_run();
        assert_eq!(**active.initial_scenario(), step.scenario, "{index}");
        assert_eq!(active.run().end().at, Micros::ZERO, "{index}");
        assert!(active.hidden().includes_outcome(), "{index}");
        assert!(student.session.is_link_locked(), "{index}");

        finish_download(&mut student);
        let expected = open_url(&format!("{link}&play"));
        assert_eq!(screen(&student), screen(&expected), "{index}");
        assert_eq!(student.url(), expected.url(), "{index}");
        assert_eq!(student.history.back_count(), 0, "{index}");
    }
}

#[test]
fn locked_link_refuses_input_and_then_asks_its_question() {
    let link = shared_link(&mut open_with_query(&[("lesson", "majority")]));
    let mut student = first_visit_to(&link);
    let waiting = screen(&student);
    let controls = student.session.active_run().constraints().chrome.controls;
    assert!(controls.is_some_and(<[_]>::is_empty));
    for intent in [
        KILL,
        Intent::Write(ClientId(0)),
        Intent::TogglePlay,
        Intent::ArmTool(PendingTool::Kill),
        Intent::SetParam("nodes", 7),
        LibraryIntent::Open.into(),
    ] {
        student.dispatch(intent.clone());
        let toast = student.session.toasts().latest().unwrap();
        assert_eq!(
            toast.text.key,
            key!("download.wait_for_question"),
            "{intent:?}"
        );
        student.dispatch(Intent::CloseToast(toast.id));
        assert_eq!(screen(&student), waiting, "{intent:?}");
    }
    student.press_keys(&["3", "k", "r"]);
    student.dispatch(Intent::Theme(Theme::Dark));
    assert_eq!(student.session.theme(), Theme::Dark);

    finish_download(&mut student);
    let expected = open_url(&link);
    assert_eq!(screen(&student), screen(&expected));
    assert_eq!(student.url(), expected.url());
    assert_eq!(student.history.back_count(), 0);
    student.go_to_question();
}

#[test]
fn locked_link_can_be_given_up_for_the_home_screen() {
    let link = shared_link(&mut open_with_query(&[("lesson", "majority")]));
    let mut student = first_visit_to(&link);
    student.dispatch(Intent::GoHome);
    student.dispatch(KILL);
    finish_download(&mut student);
    assert!(student.session.is_idle_sandbox());
    assert_eq!(student.node_status(1), NodeStatus::Down);
}

#[test]
fn download_notices_last_as_long_as_they_are_true() {
    let assert_lasts = |user: &mut TestUser, notice| {
        user.wait_ms(20_000.0);
        user.dispatch(Intent::ResetRun);
        let latest = user.session.toasts().latest();
        if let Some(restarted) = latest.filter(|it| it.text.key == key!("toast.restarted")) {
            user.dispatch(Intent::CloseToast(restarted.id));
        }
        assert_eq!(user.toast_key(), Some(notice));
    };
    let mut user = first_visit();
    user.dispatch(LibraryIntent::Open.into());
    assert_lasts(&mut user, key!("download.waiting"));
    user.dispatch(Intent::Download(DownloadIntent::Failed(Part::Late)));
    user.dispatch(Intent::Download(DownloadIntent::Finished(Part::Chinese)));
    assert_lasts(&mut user, key!("download.failed"));
    user.dispatch(Intent::Download(DownloadIntent::Start(Part::Late)));
    assert_lasts(&mut user, key!("download.waiting"));
    finish_download(&mut user);
    assert_eq!(user.toast_key(), None);
}

#[test]
fn captioned_link_works_at_once_and_keeps_its_actions() {
    let mut author = launch().open();
    author.dispatch(Intent::OpenPreset("paxos-majority-not-chosen"));
    author.wait_ms(500.0);
    let mut student = first_visit_to(&shared_link(&mut author));
    assert_eq!(student.now(), author.now());
    assert!(!student.session.active_run().file_captions().is_empty());
    student.dispatch(KILL);
    assert_eq!(student.node_status(1), NodeStatus::Down);

    let hash = student.hash();
    finish_download(&mut student);
    assert_eq!(student.hash(), hash);
    student.dispatch(Intent::Undo);
    assert_eq!(student.node_status(1), NodeStatus::Up);
}

#[test]
fn embedded_run_follows_the_clicker_at_once_and_is_not_disturbed_by_the_download() {
    let mut author = launch().open();
    author.dispatch(Intent::OpenPreset("paxos-majority-not-chosen"));
    let link = shared_link(&mut author).replacen('#', "?embed&keys#", 1);
    let [mut early, mut complete] = [true, false].map(|is_downloading| {
        let launch = Launch {
            embedded: Some(EmbedConfig {
                captures_keys: true,
            }),
            is_downloading,
            ..launch()
        };
        launch.load(BrowserHistory::new(link.clone()))
    });
    early.dispatch(Intent::Download(DownloadIntent::Start(Part::Late)));
    for user in [&mut early, &mut complete] {
        user.press_keys(&["PageDown", "PageDown"]);
        user.wait_ms(100.0);
        assert!(user.now() > author.now() && user.session.active_run().is_playing());
    }
    finish_download(&mut early);
    for user in [&mut early, &mut complete] {
        user.wait_for("the stop", |session| !session.active_run().is_playing());
    }
    assert_eq!((early.now(), early.toast_key()), (complete.now(), None));
}

#[test]
fn url_waits_only_for_the_parts_that_it_cannot_do_without() {
    use Part::{Chinese, Late};

    let run = |protocol| permalink::encode(&catalog::default_for_protocol(protocol));
    let link = |protocol, rest: &str| format!("#s={}{rest}", run(protocol));
    let compare = |protocol| link("raft", &format!("&compare={}", run(protocol)));
    let cases: [(&str, String, Lang, &[Part]); 18] = [
        ("", String::new(), Lang::En, &[]),
        ("?view=explore", String::new(), Lang::Zh, &[Chinese]),
        ("?lesson=partitions", String::new(), Lang::En, &[Late]),
        ("?lesson=partitions", String::new(), Lang::Zh, &Part::ALL),
        ("", link("raft", "&lang=en&play"), Lang::Zh, &[]),
        ("", link("raft", "&lang=zh"), Lang::En, &[Chinese]),
        ("", link("raft", "&question=a/1"), Lang::En, &[]),
        ("", link("raft", "&slide=1"), Lang::En, &[]),
        ("", link("raft", "&narration=a"), Lang::En, &[]),
        ("", compare("zab"), Lang::En, &[]),
        ("", compare("python"), Lang::En, &[Late]),
        ("", link("python", ""), Lang::En, &[Late]),
        ("?embed", String::new(), Lang::En, &[]),
        (
            "?embed=https://a.example&keys",
            link("paxos", "&play"),
            Lang::En,
            &[],
        ),
        ("?embed", link("raft", "&slide=2"), Lang::En, &[Late]),
        ("?embed", link("python", ""), Lang::En, &[Late]),
        ("?embed&lesson=partitions", String::new(), Lang::En, &[Late]),
        ("?keys", String::new(), Lang::En, &[Late]),
    ];
    quorate_test_support::install_python();
    for (query, fragment, lang, expected) in cases {
        let link = UrlFragment::parse(&fragment);
        let mut parts = Part::ALL.to_vec();
        parts.retain(|part| part.is_needed_by_url(query, link.as_ref(), lang));
        assert_eq!(parts, expected, "{query}{fragment} in {lang:?}");
    }
}
