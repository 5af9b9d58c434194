//! The search dialog: bounds, progress and results.

use std::rc::Rc;

use quorate_core::i18n::{Lang, render, t};
use quorate_core::{key, msg};
use quorate_session::Intent;
use quorate_session::search::state::{SearchState, SearchStatus};
use quorate_session::search::{SearchIntent, SearchMismatch};
use yew::prelude::*;

use super::bounds::bounds_form;
use super::cards::{counterexample_cards, coverage, failure};
use crate::context::{Button, use_app_context};
use crate::widgets::dialog::Dialog;

#[derive(Properties, PartialEq)]
pub(crate) struct SearchDialogProps {
    /// The session replaces this value instead of mutating it, so Yew can compare it with the
    /// previous props.
    pub state: Rc<SearchState>,
    pub open: bool,
    /// Present if the search is not about the moment on screen.
    pub mismatch: Option<SearchMismatch>,
}

#[component]
pub(crate) fn SearchDialog(props: &SearchDialogProps) -> Html {
    let state = &*props.state;
    let open = props.open;
    let mismatch = props.mismatch;
    let context = &use_app_context();
    let lang = context.lang;
    let status_id = match &state.status {
        SearchStatus::Configuring => "configuring",
        SearchStatus::Starting | SearchStatus::Searching => "searching",
        SearchStatus::Paused => "paused",
        SearchStatus::Found => "found",
        SearchStatus::Finished => "finished",
        SearchStatus::WorkerFailed(_) => "failed",
    };
    html! {
        <Dialog id="search-dialog" {open} title={t(lang, key!("search.title"))}
            close_intent={Intent::Search(SearchIntent::Close)}>
            if open {
                <div class="search" data-testid="search" data-status={status_id}>
                    { mismatch_notice(state, mismatch, lang) }
                    { counterexample_cards(state, lang) }
                    { match &state.status {
                        SearchStatus::Configuring => bounds_form(context, state),
                        SearchStatus::WorkerFailed(error) => failure(error, lang),
                        _ => progress_panel(state, lang),
                    } }
                    { coverage(state, lang) }
                    { action_buttons(state, mismatch.is_none(), lang) }
                    // Announces status changes only, not every progress update.
                    <p class="sr-only" role="status" data-testid="search-announcement">
                        { status_announcement(state, lang) }
                    </p>
                </div>
            }
        </Dialog>
    }
}

/// Says that the search is not about the moment on screen, and offers to go to its start.
fn mismatch_notice(state: &SearchState, mismatch: Option<SearchMismatch>, lang: Lang) -> Html {
    let time = state.start_time();
    let notice = mismatch.map(|mismatch| match mismatch {
        SearchMismatch::OtherRun => (
            msg!("search.other_run", time = time),
            Some(key!("search.go_to_origin")),
        ),
        SearchMismatch::OtherMoment => (
            msg!("search.other_moment", time = time),
            Some(key!("search.go_to_start")),
        ),
        SearchMismatch::OtherPlan => (msg!("search.other_plan"), None),
    });
    html! {
        <div class="search-origin" hidden={notice.is_none()}>
            if let Some((text, button)) = notice {
                <p>
                    { render(&text, lang) }
                    { " " }
                    if let Some(label) = button {
                        <Button id="search-go-to-run" intent={Intent::Search(SearchIntent::GoToSearchedRun)}
                            class="small">
                            { t(lang, label) }
                        </Button>
                    }
                </p>
            }
        </div>
    }
}

fn progress_panel(state: &SearchState, lang: Lang) -> Html {
    let Some(progress) = state.progress else {
        let starting =
            state.status == SearchStatus::Starting || state.status == SearchStatus::Searching;
        return html! { <p class="search-note" hidden={!starting}>{ t(lang, key!("search.starting")) }</p> };
    };
    let Some(text) = state.progress_text() else {
        return html! { <div hidden=true /> };
    };
    let within_pass = f64::from(progress.states) / f64::from(progress.max_states.max(1));
    let passes_done = f64::from(progress.pass - 1) + within_pass;
    html! {
        <label class="search-progress" data-testid="search-progress">
            { render(&text, lang) }
            <progress max={progress.pass_count.to_string()} value={passes_done.to_string()} />
        </label>
    }
}

/// Renders the buttons that apply to the current status. `is_current` says whether the search is
/// about the moment on screen.
fn action_buttons(state: &SearchState, is_current: bool, lang: Lang) -> Html {
    let stop = ("search-stop", key!("search.stop"), SearchIntent::Stop);
    let resume = |label| ("search-resume", label, SearchIntent::Resume);
    let retry_with =
        |lower_limits, label| ("search-retry", label, SearchIntent::Retry { lower_limits });
    let retry = |label| retry_with(false, label);
    let retry_with_lower_limits = |label| retry_with(true, label);
    let configure = (
        "search-configure",
        key!("search.new"),
        SearchIntent::Configure,
    );
    // `has_primary` says whether the first button is styled as primary.
    let (has_primary, mut buttons) = match &state.status {
        SearchStatus::Configuring => (
            true,
            vec![("search-start", key!("search.start"), SearchIntent::Start)],
        ),
        SearchStatus::Starting => (false, vec![stop]),
        SearchStatus::Searching => {
            let pause = ("search-pause", key!("search.pause"), SearchIntent::Pause);
            (false, vec![pause, stop])
        }
        SearchStatus::Paused => (true, vec![resume(key!("search.resume")), stop]),
        SearchStatus::Found => (false, vec![resume(key!("search.keep_searching")), stop]),
        SearchStatus::Finished if is_current => (false, vec![retry(key!("search.again"))]),
        SearchStatus::Finished => (true, Vec::new()),
        SearchStatus::WorkerFailed(error) if error.may_be_out_of_memory() => (
            true,
            vec![retry_with_lower_limits(key!("search.failed.lower_limits"))],
        ),
        SearchStatus::WorkerFailed(_) => (true, vec![retry(key!("search.failed.retry"))]),
    };
    let has_ended = matches!(
        state.status,
        SearchStatus::Finished | SearchStatus::WorkerFailed(_)
    );
    if has_ended || !is_current {
        buttons.push(configure);
    }
    html! {
        <div class="search-actions">
            for (index, (id, label, intent)) in buttons.into_iter().enumerate() {
                <Button key={index} {id} intent={Intent::Search(intent)}
                    class={classes!((has_primary && index == 0).then_some("primary"))}>
                    { t(lang, label) }
                </Button>
            }
        </div>
    }
}

/// Returns the status text for screen readers.
fn status_announcement(state: &SearchState, lang: Lang) -> String {
    let key = match state.status {
        SearchStatus::Configuring => return String::new(),
        SearchStatus::Starting => key!("search.starting"),
        SearchStatus::Searching => key!("search.announce.searching"),
        SearchStatus::Paused => key!("search.announce.paused"),
        SearchStatus::WorkerFailed(_) => key!("search.failed"),
        SearchStatus::Found | SearchStatus::Finished if !state.counterexamples.is_empty() => {
            key!("search.found")
        }
        SearchStatus::Found | SearchStatus::Finished => {
            return render(&msg!("search.not_found", time = state.start_time()), lang);
        }
    };
    t(lang, key).to_owned()
}
