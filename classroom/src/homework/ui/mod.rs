//! The card and the results of a task, and the dialogs for progress files and for grading a class.

pub(crate) mod check_results;
mod folders;
mod grading;
mod progress;
pub(crate) mod task_card;

use quorate_app::app::App;
use quorate_session::Intent;
use web_sys::DataTransfer;
use yew::prelude::*;

use crate::extension::{ClassroomSession as _, dialogs};
use grading::{GradingDialog, GradingForm};
use progress::ProgressDialog;

/// Describes the counterexample of a check while it is played.
pub(crate) fn check_caption(app: &App) -> Option<Html> {
    let attempt = app.session().scene().activity.task()?;
    check_results::counterexample_caption(attempt, &app.context())
}

pub(crate) fn dialogs(app: &App) -> Html {
    let session = app.session();
    let classroom = app.session().classroom();
    let grading = &classroom.grading;
    let error = session.files().error().cloned();
    let progress = (*session.modal() == dialogs::PROGRESS).then(|| classroom.progress());
    let warnings = progress
        .as_ref()
        .map(|_| classroom.progress_warnings(session.lang()));
    let has_unreadable = progress.is_some() && classroom.unreadable_progress().is_some();
    let form = (*session.modal() == dialogs::GRADING).then(|| GradingForm {
        tasks: grading.tasks(),
        selected_task: grading.selected_task(),
        seed: grading.seed_text().to_owned(),
        is_seed_valid: grading.seed().is_some(),
        status: grading.status(),
        page_url: session.public_page().to_owned(),
        error: error.clone(),
        is_dragging: session.files().is_dragging,
    });
    html! {
        <>
            <ProgressDialog {progress} warnings={warnings.unwrap_or_default()} {has_unreadable} {error} />
            <GradingDialog {form} />
        </>
    }
}

/// Reads what was dropped as the submissions of a class. Returns `false` if it is something else.
pub(crate) fn take_drop(app: &App, transfer: &DataTransfer) -> bool {
    let dropped = folders::dropped_items(transfer);
    // Several files, or a folder, can only be submissions.
    let is_class = *app.session().modal() == dialogs::GRADING
        || !matches!(dropped[..], [] | [folders::Item::File(..)]);
    if is_class {
        folders::read_submissions(dropped, app.context().on_intent.reform(Intent::from));
    }
    is_class
}
