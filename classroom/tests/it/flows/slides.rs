//! Putting runs on slides, as exported images and as embedded pages driven by a presenter's remote
//! control.

use quorate_classroom::extension::ClassroomSession as _;
use quorate_classroom::lecture;
use quorate_classroom::lecture::state::store::LectureIntent;
use quorate_classroom::lecture::state::{SlideIntent, announce_press};
use quorate_classroom::lesson::state::LearnIntent;
use quorate_core::i18n::Lang;
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::key;
use quorate_render::export::options::ExportKind;
use quorate_render::export::{ExportFormat, RenderOptions, export};
use quorate_session::files::FilesIntent;
use quorate_session::share::embed::{EmbedCommand, EmbedConfig};
use quorate_session::share::{ShareIntent, ShareState, ShareTab};
use quorate_session::{BrowserEffect, Intent, Pane, Theme, Tool, View};
use quorate_sim::action::{Action, TimedAction};
use quorate_test_support::{all_scenarios, scenario_with};
use quorate_view::playback::outcome_stops;

use crate::flows::student::Student as _;
use crate::flows::user::{Launch, TestUser, launch, open_url, open_with_query};

/// Copies the embed code and opens its link as an embedded page. Returns that page and the code.
fn embed_in_slide(author: &mut TestUser) -> (TestUser, String) {
    author.dispatch(Intent::OpenTool(Tool::Share(ShareTab::Link)));
    author.dispatch(Intent::Share(ShareIntent::CopyEmbedCode(Theme::Dark)));
    let Some(BrowserEffect::CopyToClipboard { text, .. }) = author.effects.pop() else {
        panic!("nothing was copied");
    };
    let source = text.split('"').nth(1).expect("the frame has a source");
    let link = source.replace("&amp;", "&");
    let launch = Launch {
        link: Some(&link),
        embedded: Some(EmbedConfig {
            captures_keys: true,
        }),
        ..launch()
    };
    (launch.open(), text)
}

/// Returns the moments at which an embedded page, a link and a new slide start.
fn starts(author: &mut TestUser) -> [Micros; 3] {
    let (embedded, _) = embed_in_slide(author);
    let link = author.session.modal().share_state().map(ShareState::link);
    let link = link.as_deref();
    let linked = Launch { link, ..launch() }.open();
    author.dispatch(Intent::Share(ShareIntent::Close));
    author.dispatch(LectureIntent::AddSlide.into());
    let lecture = author.session.classroom().lectures.selected();
    let start = lecture.and_then(|lecture| lecture.slides.last()?.start());
    let start = start.expect("the slide has a run");
    [embedded.now(), linked.now(), start]
}

#[test]
fn run_is_embedded_from_its_first_action_added_from_its_last_request_and_linked_as_it_is() {
    // Heartbeats keep Raft from ever coming to a standstill.
    for protocol in ["vote", "raft"] {
        let mut author = open_with_query(&[("view", "explore")]);
        author.dispatch(Intent::OpenSandbox(protocol));
        let [first_at, written_at] = [(); 2].map(|()| {
            author.wait_until_settled("the cluster");
            author.dispatch(Intent::WriteNextValue);
            author.now()
        });
        author.wait_ms(1_500.0);
        let during = author.now();
        assert_eq!(
            starts(&mut author),
            [first_at, during, during],
            "{protocol}"
        );

        author.dispatch(Intent::Play(true));
        author.wait_ms(15_000.0);
        let expected = [first_at, author.now(), written_at];
        assert_eq!(starts(&mut author), expected, "{protocol}");

        author.dispatch(LectureIntent::Present(1).into());
        let commits = |author: &TestUser| {
            let requests = author.session.active_run().run().requests();
            requests.filter(|it| it.answered.is_some()).count()
        };
        assert_eq!(commits(&author), 1, "{protocol}");
        author.press_keys(&["PageDown"; 6]);
        author.wait_ms(15_000.0);
        assert_eq!(commits(&author), 2, "{protocol}");
    }
}

#[test]
fn finished_example_is_embedded_and_added_from_its_start() {
    let mut author = open_with_query(&[("view", "explore")]);
    author.dispatch(Intent::OpenPreset("vote-partition"));
    author.wait_for("the end", |session| session.is_at_conclusion());
    let expected = [Micros::ZERO, author.now(), Micros::ZERO];
    assert_eq!(starts(&mut author), expected);
}

#[test]
fn untouched_sandbox_is_embedded_from_its_start_and_a_rewound_run_from_its_cursor() {
    let mut author = open_with_query(&[("view", "explore")]);
    author.dispatch(Intent::OpenSandbox("raft"));
    author.wait_until_settled("the election");
    let (mut embedded, _) = embed_in_slide(&mut author);
    assert_eq!(embedded.now(), Micros::ZERO);
    let seen = click_through(&mut embedded);
    assert!(
        seen.len() == 1 && seen[0].contains("is the leader"),
        "{seen:#?}"
    );

    let mut author = live_demo();
    author.dispatch(Intent::GoToTime(Micros::from_millis(100)));
    assert_eq!(embed_in_slide(&mut author).0.now(), author.now());
}

/// Follows "Run a live demo" in the guide for lecturers.
fn live_demo() -> TestUser {
    let mut author = open_with_query(&[("view", "explore")]);
    for intent in [
        Intent::Write(ClientId(0)),
        Intent::ApplyAction(Action::Partition([3, 4].map(NodeId).into_iter().collect())),
        Intent::Write(ClientId(0)),
        Intent::Write(ClientId(1)),
        Intent::Play(true),
        Intent::ApplyAction(Action::HealAll),
        Intent::Read(ClientId(1)),
    ] {
        author.dispatch(intent);
        author.wait_until_settled("the result");
    }
    author
}

fn shown_text(user: &TestUser) -> String {
    match user
        .session
        .caption()
        .filter(|_| !user.session.is_live_demo())
    {
        Some(caption) => caption.en,
        None => {
            let sentence = user.session.sentence(Pane::First);
            let lines = sentence.expect("there is a sentence").text.lines;
            Vec::from_iter(lines.iter().map(|line| line.joined(Lang::En))).join(" ")
        }
    }
}

/// Presses the clicker until the deck gets the key, and returns the text after each press.
fn click_through(user: &mut TestUser) -> Vec<String> {
    let mut seen = Vec::new();
    while user.session.intent_for_key("PageDown", false).is_some() {
        user.press_keys(&["PageDown"]);
        user.wait_for("the stop", |session| !session.active_run().is_playing());
        user.wait_until_settled("the screen");
        seen.push(shown_text(user));
        assert!(seen.len() < 40, "{seen:#?}");
    }
    seen
}

#[test]
fn clicker_stops_at_each_fault_and_outcome_of_an_embedded_demo_in_both_directions() {
    let (mut embedded, _) = embed_in_slide(&mut live_demo());
    let start = shown_text(&embedded);
    let seen = click_through(&mut embedded);
    let expected = [
        "x = 1",
        "split",
        "x = 2",
        "blocked",
        "fail",
        "All 5 nodes have x = 2",
        "x = 2",
    ];
    assert_eq!(seen.len(), expected.len(), "{seen:#?}");
    for (text, part) in seen.iter().zip(expected) {
        assert!(text.contains(part), "{part}: {seen:#?}");
    }
    for text in seen.iter().rev().skip(1).chain([&start]) {
        embedded.press_keys(&["PageUp"]);
        embedded.wait_until_settled("the stop");
        assert_eq!(shown_text(&embedded), *text);
    }
    assert_eq!(embedded.session.intent_for_key("PageUp", false), None);
}

#[test]
fn every_press_changes_the_sentence_of_a_demo_with_elections() {
    let mut author = open_with_query(&[("view", "explore")]);
    author.dispatch(Intent::OpenSandbox("raft"));
    author.wait_until_settled("the election");
    let leader = author.session.active_run().run().newest_leader().unwrap();
    for intent in [
        Intent::WriteNextValue,
        Intent::ApplyAction(Action::Isolate(leader)),
        Intent::ApplyAction(Action::HealAll),
    ] {
        author.dispatch(intent);
        let until = author.now().saturating_add(Micros::from_millis(4_000));
        author
            .session
            .handle_command(EmbedCommand::GoToTime(until))
            .unwrap();
        author.wait_for("the replay", |session| !session.active_run().is_replaying());
    }
    let seen = click_through(&mut embed_in_slide(&mut author).0);
    assert!(seen.windows(2).all(|pair| pair[0] != pair[1]), "{seen:#?}");
    let position = |word| seen.iter().position(|text| text.contains(word));
    let story = ["Committed", "Elected", "Healed"].map(position);
    assert!(
        story[0].is_some() && story.is_sorted() && seen.len() <= 7,
        "{seen:#?}"
    );
}

/// Embeds a sandbox after these commands, each of which has played out.
fn embed_after(intents: impl IntoIterator<Item = Intent>) -> TestUser {
    let mut author = open_with_query(&[("view", "explore")]);
    for intent in intents {
        author.dispatch(intent);
        author.wait_until_settled("the result");
    }
    embed_in_slide(&mut author).0
}

fn kill(node: u8) -> Intent {
    Intent::ApplyAction(Action::Kill(NodeId(node)))
}

#[test]
fn faults_and_repairs_at_one_instant_have_a_stop_each() {
    let restart = Intent::ApplyAction(Action::Restart(NodeId(2)));
    let mut embedded = embed_after([kill(1), kill(2), restart]);
    for running in [4, 3, 4] {
        embedded.press_keys(&["PageDown"]);
        embedded.wait_for("the stop", |session| !session.active_run().is_playing());
        assert_eq!(
            embedded.session.active_run().run().running_nodes().len(),
            running
        );
    }
    assert_eq!(embedded.session.intent_for_key("PageDown", false), None);
}

#[test]
fn compared_clusters_have_performed_the_same_actions_at_every_stop() {
    let compare = Intent::OpenTool(Tool::Compare);
    let mut embedded = embed_after([compare, kill(1), Intent::Write(ClientId(0))]);
    for (key, expected) in [
        ("PageDown", 0),
        ("PageDown", 1),
        ("PageUp", 2),
        ("PageUp", 1),
        ("PageUp", 0),
    ] {
        embedded.wait_for("the stop", |session| !session.is_busy());
        let active = embedded.session.active_run();
        let performed = [Pane::First, Pane::Second]
            .map(|pane| active.in_pane(pane).run().cursor().next_action_index);
        assert_eq!(performed, [expected; 2]);
        embedded.press_keys(&[key]);
    }
}

#[test]
fn clicker_reaches_the_last_action_of_a_run_that_is_too_busy_to_watch() {
    let mut scenario = scenario_with("raft", &[("nodes", "15")]);
    let crash = |node: u8| TimedAction {
        at: Micros::from_millis(u64::from(node) * 5_000),
        action: Action::Kill(NodeId(node)),
    };
    scenario.schedule = (1..=4).map(crash).collect();
    let stops = outcome_stops(&scenario);
    assert!(stops.is_sorted_by(|a, b| a < b), "{stops:?}");
    for count in 0..=4 {
        assert!(
            stops.iter().any(|stop| stop.action_count == count),
            "{stops:?}"
        );
    }
}

#[test]
fn what_if_in_an_embedded_run_keeps_its_later_actions() {
    let write = || Intent::Write(ClientId(0));
    let mut embedded = embed_after([kill(1), write(), kill(2), write()]);
    embedded.dispatch(kill(4));
    embedded.press_keys(&["PageDown"]);
    embedded.wait_for("the ending", |session| !session.is_busy());
    let report = embedded.session.active_run().what_if_report(Lang::En);
    let report = report.expect("the what-if has ended").join("\n");
    assert!(
        report.contains("x = 1** committed") && report.contains("x = 2**"),
        "{report}"
    );
    assert!(!report.contains("x = 2** committed"), "{report}");
}

#[test]
fn speaker_is_told_when_a_press_does_not_go_on() {
    let announced = |user: &mut TestUser| {
        user.wait_for("the screen", |session| !session.is_busy());
        announce_press(&user.session).0.key
    };
    let mut user = open_with_query(&[("example", "vote-partition")]);
    user.dispatch(Intent::View(View::Present));
    assert_eq!(announced(&mut user), key!("speaker.press.play"));
    user.press_keys(&["b"]);
    assert_eq!(announced(&mut user), key!("speaker.press.unblank"));
    user.press_keys(&["PageDown"; 20]);
    assert_eq!(announced(&mut user), key!("presentation.last_slide"));
    user.dispatch(kill(4));
    assert_eq!(announced(&mut user), key!("speaker.press.what_if"));
    user.press_keys(&["PageDown", "PageDown"]);
    user.wait_for("the ending", |session| !session.is_busy());
    user.dispatch(Intent::StepForward);
    assert_eq!(announced(&mut user), key!("speaker.press.back"));

    let mut user = open_with_query(&[("lesson", "partitions"), ("view", "present")]);
    user.press_keys(&["PageDown"; 100]);
    assert_eq!(announced(&mut user), key!("presentation.last_slide"));
}

#[test]
fn speaker_picks_quorums_by_number_and_is_told_while_they_move() {
    let mut user = open_with_query(&[("lecture", "quorums"), ("step", "5")]);
    let picker = |user: &TestUser| {
        let overlay = user.session.scene().intersection;
        overlay.expect("the slide has two quorums").picker().clone()
    };
    let is_playing =
        |user: &TestUser| announce_press(&user.session).0.key == key!("speaker.press.playing");
    user.press_keys(&["1", "4", "5"]);
    for key in ["2", "3", "4"] {
        user.dispatch(SlideIntent::SpeakerKey(key.to_owned(), false).into());
    }
    assert_eq!(Vec::from_iter(picker(&user).shared().iter()), [NodeId(3)]);
    // The first animation pulls them apart, and the second tries all other groups.
    for _ in 0..2 {
        assert!(is_playing(&user));
        user.wait_for("the result", |session| {
            session
                .scene()
                .intersection
                .is_some_and(|it| !it.is_moving())
        });
        assert!(!is_playing(&user));
        user.press_keys(&["PageDown"]);
    }
}

#[test]
fn action_in_an_embedded_demo_is_a_what_if() {
    let whole = click_through(&mut embed_in_slide(&mut live_demo()).0);
    for way_back in [
        &["Backspace"][..],
        &["Escape"],
        &["PageUp"],
        &["PageDown"; 3],
    ] {
        let (mut embedded, _) = embed_in_slide(&mut live_demo());
        embedded.press_keys(&["PageDown"]);
        embedded.wait_until_settled("the stop");
        embedded.dispatch(Intent::ApplyAction(Action::Kill(NodeId(1))));
        assert!(embedded.session.active_run().what_if().is_some());
        assert_eq!(embedded.toast_key(), None);
        embedded.press_keys(way_back);
        assert_eq!(click_through(&mut embedded), whole[1..], "{way_back:?}");
    }
}

#[test]
fn embed_keeps_its_theme_and_leaves_blanking_and_full_screen_to_the_deck() {
    let (mut embedded, _) = embed_in_slide(&mut live_demo());
    assert_eq!(embedded.session.theme(), Theme::Dark);
    for key in ["b", ".", "Escape", "f", "s"] {
        let effects = embedded.session.on_key(key, false);
        assert_eq!(effects, [BrowserEffect::ForwardKey(key.to_owned())]);
    }
}

#[test]
fn untouched_example_has_a_short_address_that_opens_it() {
    let short_link = |user: &mut TestUser| {
        user.dispatch(Intent::OpenTool(Tool::Share(ShareTab::Link)));
        let link = user
            .session
            .modal()
            .share_state()
            .unwrap()
            .short_link()
            .cloned();
        user.dispatch(Intent::Share(ShareIntent::Close));
        link.map(|link| link.url)
    };
    for example in all_scenarios() {
        let mut author = open_with_query(&[("view", "explore")]);
        author.dispatch(Intent::OpenPreset(example.id));
        let url = short_link(&mut author).expect(example.id);
        assert!(
            url.ends_with(&format!("?example={}#lang=en", example.id)),
            "{url}"
        );
        let reader = open_url(&url);
        assert_eq!(
            (reader.session.run_name(), reader.toast_key()),
            (author.session.run_name(), None)
        );
        assert_eq!(reader.session.view(), View::Explore, "{url}");
    }
    for change in [
        Intent::WriteNextValue,
        Intent::SetParam("nodes", 7),
        Intent::OpenTool(Tool::Compare),
    ] {
        let mut author = open_with_query(&[("example", "vote-partition")]);
        author.dispatch(change.clone());
        assert_eq!(short_link(&mut author), None, "{change:?}");
    }
    let unknown = open_with_query(&[("example", "none")]);
    assert_eq!(unknown.toast_key(), Some(key!("url.ignored")));
}

#[test]
fn embedded_question_waits_for_clicker() {
    let mut author = open_with_query(&[("lesson", "partitions")]);
    author.go_to_question();
    let asked_at = author.now();
    let (mut slide, code) = embed_in_slide(&mut author);
    let name = author.session.run_name();
    assert!(
        code.contains(&format!("title=\"Quorate: {name}\"")),
        "{code}"
    );
    assert_ne!(
        name, "Majority vote",
        "the run should be named after its lesson"
    );
    assert_eq!(slide.session.run_name(), name);
    assert_eq!(slide.now(), asked_at);
    assert!(slide.session.active_run().is_asking());
    slide.press_keys(&["PageDown"]);
    slide.wait_for("the answer", |session| session.scene().is_answer_shown());
    assert!(slide.now() > asked_at);
    slide.press_keys(&["PageUp"]);
    assert_eq!(slide.now(), asked_at);
    assert!(slide.session.active_run().is_asking());
    slide.press_keys(&["PageDown"]);
    slide.wait_for("the answer again", |session| {
        session.scene().is_answer_shown()
    });
    slide
        .session
        .handle_command(EmbedCommand::Apply(Intent::GoToStart))
        .expect("the command should succeed");
    assert_eq!(slide.now(), Micros::ZERO);
    assert_eq!(slide.session.scene().answer(), None);
}

#[test]
fn embedded_lecture_slide_keeps_title_and_captions() {
    let mut author = open_with_query(&[("lecture", "quorums"), ("step", "1")]);
    let lecture_slide = &lecture::built_in::quorums().slides[0];
    let card = &lecture_slide
        .content
        .step()
        .expect("the slide has a lesson step")
        .card;
    let (slide, code) = embed_in_slide(&mut author);
    assert!(code.contains(&card.en), "{code}");
    assert_eq!(slide.session.run_name(), card.en);
    assert_eq!(
        slide.session.caption().as_ref(),
        lecture_slide.captions.first()
    );
}

#[test]
fn exports_hide_answer_to_open_question() {
    let mut user = open_with_query(&[("lesson", "partitions")]);
    user.go_to_question();
    let picture = |user: &TestUser, question_time| {
        let run = user.session.active_run().run();
        let options = RenderOptions {
            pending_quiz_at: question_time,
            ..RenderOptions::up_to_cursor(run, Lang::En)
        };
        export(run, ExportFormat::Stage, options)
    };
    let hidden = picture(&user, user.session.active_run().hidden().question_time());
    assert!(hidden.contains("Make your guess first."), "{hidden}");
    assert!(
        !hidden.contains("no majority") && !hidden.contains("Blocked"),
        "{hidden}"
    );
    assert!(!picture(&user, None).contains("Make your guess first."));
    user.dispatch_learn(LearnIntent::Reveal);
    user.wait_for("the answer", |session| session.scene().is_answer_shown());
    assert_eq!(user.session.active_run().hidden().question_time(), None);
}

#[test]
fn exports_hide_the_advice_that_an_exercise_hides() {
    let user = open_with_query(&[("lesson", "majority"), ("challenge", "1")]);
    let active = user.session.active_run();
    let has_advice = |withheld| {
        let options = RenderOptions {
            withheld,
            ..RenderOptions::up_to_cursor(active.run(), Lang::En)
        };
        export(active.run(), ExportFormat::Stage, options).contains("nodes fail")
    };
    assert!(has_advice(Default::default()));
    assert!(!has_advice(active.withheld_layers()));
}

#[test]
fn picture_export_opens_while_a_question_is_unanswered() {
    let mut user = open_with_query(&[("lesson", "partitions")]);
    user.dispatch(Intent::Files(FilesIntent::Export(ExportKind::Stage)));
    assert_eq!(user.session.modal().share_tab(), Some(ShareTab::Files));

    // Opening the dialog paused the run.
    user.dispatch(Intent::Share(ShareIntent::Close));
    user.dispatch(Intent::Play(true));
    user.go_to_question();
    let asked_at = user.now();
    user.dispatch(Intent::Files(FilesIntent::Export(ExportKind::Gif)));
    assert_eq!(user.now(), asked_at);
    assert_eq!(user.session.focused_narrator().animation_end(), None);
}
