//! Opening and saving scenario files.

use quorate_render::export::options::{ExportKind, ExportOptions};

use quorate_session::files::FilesIntent;
use quorate_session::share::{ShareIntent, ShareTab};
use quorate_session::{Intent, Tool};

use super::setup::{kill, open_example, open_explore, tree};
use super::user::{PAGE, open_with_query};

const SAVE: Intent = Intent::Files(FilesIntent::Save);

fn open_file() -> Intent {
    let file = r#"{"version": 2, "protocol": "vote", "seed": 41, "expect": {"until": 900000, "answered": 0}}"#;
    Intent::Files(FilesIntent::Read("a.json".into(), file.as_bytes().into()))
}

#[test]
fn reload_keeps_the_assertions_of_a_file() {
    let mut user = open_explore();
    user.dispatch(open_file());
    let (_, before) = user.download(SAVE);
    assert!(before.contains("900000"), "{before}");
    assert_eq!(user.reload().download(SAVE).1, before);
}

#[test]
fn file_does_not_inherit_a_comparison() {
    let mut user = open_example("vote-in-doubt");
    assert!(user.session.active_run().second().is_some());
    user.dispatch(open_file());
    assert!(user.session.active_run().second().is_none());
}

#[test]
fn saving_one_of_several_branches_opens_the_dialog() {
    let mut user = open_explore();
    for intent in [kill(0), Intent::GoToStart, kill(1), SAVE] {
        user.dispatch(intent);
    }
    assert_eq!(user.session.modal().share_tab(), Some(ShareTab::Files));
}

#[test]
fn saving_follows_the_choice_of_assertions_with_any_number_of_branches() {
    for forks in [vec![], vec![Intent::GoToStart, kill(1)]] {
        for include_expectations in [true, false] {
            let mut user = open_explore();
            user.dispatch(open_file());
            user.dispatch(kill(0));
            for intent in &forks {
                user.dispatch(intent.clone());
            }
            user.wait_until_settled("the crash");
            user.dispatch(Intent::OpenTool(Tool::Share(ShareTab::Files)));
            let options = ExportOptions {
                include_expectations,
                ..ExportOptions::for_kind(ExportKind::Scenario, None)
            };
            user.dispatch(Intent::Files(FilesIntent::SetExportOptions(options)));
            let (_, text) = user.download(SAVE);
            assert_eq!(text.contains("\"expect\""), include_expectations, "{text}");
        }
    }
}

#[test]
fn no_export_extends_the_run() {
    for kind in ExportKind::ALL {
        let mut user = open_example("vote-three-nodes");
        let end = user.session.active_run().run().end();
        user.dispatch(Intent::Files(FilesIntent::Export(kind)));
        assert_eq!(user.session.active_run().run().end(), end, "{kind:?}");
        assert!(user.session.focused_narrator().animation_end() > Some(end.at));

        user.dispatch(kill(0));
        assert_eq!(tree(&user).branches.len(), 1, "{kind:?}");
    }
}

#[test]
fn public_url_changes_only_the_page_of_the_shared_link() {
    let mut user = open_example("vote-in-doubt");
    user.dispatch(Intent::OpenTool(Tool::Share(ShareTab::Link)));
    for intent in [
        ShareIntent::IncludeNarration(false),
        ShareIntent::IncludeLang(false),
        ShareIntent::IncludeLayout(false),
        ShareIntent::EnlargeQrCode(true),
    ] {
        user.dispatch(Intent::Share(intent));
    }
    let before = user.session.modal().share_state().unwrap().link();
    let public = "https://course.example/quorate/";
    user.dispatch(Intent::Share(ShareIntent::SetPublicUrl(public.to_owned())));
    let state = user.session.modal().share_state().unwrap();
    assert_eq!(state.link(), before.replace(PAGE, public));
    assert!(state.qr_enlarged);
}

#[test]
fn unreachable_public_url_is_rejected_and_keeps_the_previous_one() {
    let mut user = open_explore();
    user.dispatch(Intent::OpenTool(Tool::Share(ShareTab::Link)));
    let public = "https://course.example/";
    for (typed, is_rejected, page) in [
        (public, false, public),
        ("other.example/quorate", true, public),
        ("http://localhost:8080/", true, public),
        (" ", false, PAGE),
    ] {
        user.dispatch(Intent::Share(ShareIntent::SetPublicUrl(typed.to_owned())));
        let state = user.session.modal().share_state().unwrap();
        assert_eq!(state.rejected_public_url.is_some(), is_rejected, "{typed}");
        assert!(state.link().starts_with(page), "{typed}");
    }
}

#[test]
fn shared_link_keeps_parameters_of_the_host_but_not_refused_ones() {
    for refused in [
        ("lang", "zh"),
        ("layout", "ring"),
        ("play", "1"),
        ("keys", "1"),
    ] {
        let mut user = open_with_query(&[("course", "6824"), refused]);
        user.dispatch(Intent::OpenTool(Tool::Share(ShareTab::Link)));
        let link = user.session.modal().share_state().unwrap().link();
        assert!(link.starts_with(&format!("{PAGE}?course=6824#")), "{link}");
    }
}
