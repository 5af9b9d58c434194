//! The search dialog: bounds, progress and results.

use std::rc::Rc;

use quorate_core::i18n::{Lang, render, t};
use quorate_core::{key, say};
use quorate_run::search::SearchProgress;
use quorate_session::Intent;
use quorate_session::search::state::{SearchState, SearchStatus};
use quorate_session::search::{SearchIntent, labels};
use yew::prelude::*;

use super::bounds::bounds_form;
use super::cards::{counterexample_cards, coverage, failure};
use crate::context::{Button, use_app_context};
use crate::dialogs::help::Dialog;

#[derive(Properties, PartialEq)]
pub struct SearchDialogProps {
    /// The session copies this on write, so a change never alters the previous props.
    pub state: Rc<SearchState>,
    pub open: bool,
    /// The search is about the current run.
    pub is_current_run: bool,
}

#[component]
pub fn SearchDialog(props: &SearchDialogProps) -> Html {
    let (state, open, is_current_run) = (&*props.state, props.open, props.is_current_run);
    let page = &use_app_context();
    let lang = page.lang;
    let status_id = match &state.status {
        SearchStatus::Configuring => "set-up",
        SearchStatus::Starting | SearchStatus::Searching => "searching",
        SearchStatus::Paused => "paused",
        SearchStatus::Found => "found",
        SearchStatus::Finished => "done",
        SearchStatus::WorkerFailed(_) => "failed",
        SearchStatus::Interrupted => "left",
    };
    html! {
        <Dialog id="hunt-sheet" {open} title={t(lang, key!("hunt.title"))}
            close_intent={Intent::Search(SearchIntent::Close)}>
            if open {
                <div class="hunt" data-testid="hunt" data-stand={status_id}>
                    { other_run_notice(state, is_current_run, lang) }
                    { counterexample_cards(state, lang) }
                    { match &state.status {
                        SearchStatus::Configuring => bounds_form(page, state),
                        SearchStatus::WorkerFailed(error) => failure(error, lang),
                        SearchStatus::Interrupted => html! { <p class="hunt-note">{ t(lang, key!("hunt.kept")) }</p> },
                        _ => progress_panel(state, lang),
                    } }
                    { coverage(state, lang) }
                    { action_buttons(state, lang) }
                    // Announces status changes only, not every progress update.
                    <p class="sr-only" role="status" data-testid="hunt-said">{ status_announcement(state, lang) }</p>
                </div>
            }
        </Dialog>
    }
}

/// Offers to return to the searched run if another one is open.
fn other_run_notice(state: &SearchState, is_current_run: bool, lang: Lang) -> Html {
    let subject = state.target.as_ref();
    let other = subject.filter(|_| !is_current_run && state.status != SearchStatus::Configuring);
    html! {
        <div class="hunt-away" hidden={other.is_none()}>
            if let Some(subject) = other {
                <p>
                    { render(&say!("hunt.elsewhere", at = subject.job.from), lang) }
                    { " " }
                    <Button id="hunt-go-there" intent={Intent::Search(SearchIntent::GoToSearchedRun)} class="small">
                        { t(lang, key!("hunt.go_there")) }
                    </Button>
                </p>
            }
        </div>
    }
}

fn progress_panel(state: &SearchState, lang: Lang) -> Html {
    let Some(progress) = state.progress else {
        let starting =
            state.status == SearchStatus::Starting || state.status == SearchStatus::Searching;
        return html! { <p class="hunt-note" hidden={!starting}>{ t(lang, key!("hunt.starting")) }</p> };
    };
    if state.status == SearchStatus::Finished {
        return html! { <div hidden=true /> };
    }
    let percent = u64::from(progress.states) * 100 / u64::from(progress.max_states.max(1));
    let searching = say!(
        "hunt.searching",
        pass = u32::from(progress.pass),
        passes = u32::from(progress.pass_count),
        topic = t(lang, labels::property_group_label(progress.group)),
        way = t(lang, labels::strategy_label(progress.strategy))
    );
    html! {
        <div class="hunt-progress" data-testid="hunt-progress">
            <p class="hunt-line">{ render(&searching, lang) }</p>
            <progress max="100" value={percent.to_string()} aria-label={t(lang, key!("hunt.count.share"))} />
            { statistics(&progress, state, lang) }
        </div>
    }
}

fn statistics(progress: &SearchProgress, state: &SearchState, lang: Lang) -> Html {
    let limit = say!(
        "hunt.count.of",
        most = &*labels::format_thousands(progress.max_states.into())
    );
    let speed = state.states_per_second.map_or_else(
        || "–".to_owned(),
        |speed| labels::format_thousands(speed.into()),
    );
    let rows = [
        (
            "hunt-states",
            labels::format_thousands(progress.states.into()),
            key!("hunt.count.states"),
            Some(render(&limit, lang)),
        ),
        (
            "hunt-depth",
            progress.depth.saturating_sub(1).to_string(),
            key!("hunt.count.depth"),
            None,
        ),
        ("hunt-speed", speed, key!("hunt.count.speed"), None),
        (
            "hunt-waiting",
            labels::format_thousands(progress.frontier.into()),
            key!("hunt.count.waiting"),
            None,
        ),
        (
            "hunt-memory",
            labels::format_thousands(state.memory_bytes >> 20),
            key!("hunt.count.memory"),
            None,
        ),
    ];
    html! {
        <dl class="hunt-counts">
            for (id, number, label, detail) in rows {
                <div key={id}>
                    <dd data-testid={id}>{ number }</dd>
                    <dt>
                        { t(lang, label) }
                        if let Some(detail) = detail {
                            <span class="soft">{ " " }{ detail }</span>
                        }
                    </dt>
                </div>
            }
        </dl>
    }
}

/// Renders the buttons that apply to the current status.
fn action_buttons(state: &SearchState, lang: Lang) -> Html {
    let stop = ("hunt-stop", key!("hunt.stop"), SearchIntent::Stop);
    let resume = |label| ("hunt-go-on", label, SearchIntent::Resume);
    let retry = |reduced, label| {
        (
            "hunt-again",
            label,
            SearchIntent::Retry {
                lower_limits: reduced,
            },
        )
    };
    let set_up = (
        "hunt-set-up",
        key!("hunt.begin_anew"),
        SearchIntent::Configure,
    );
    // `has_primary` says whether the first button is styled as primary.
    let (has_primary, buttons) = match &state.status {
        SearchStatus::Configuring => (
            true,
            vec![("hunt-begin", key!("hunt.begin"), SearchIntent::Start)],
        ),
        SearchStatus::Starting => (false, vec![stop]),
        SearchStatus::Searching => {
            let pause = ("hunt-pause", key!("hunt.pause"), SearchIntent::Pause);
            (false, vec![pause, stop])
        }
        SearchStatus::Paused => (true, vec![resume(key!("hunt.go_on")), stop]),
        SearchStatus::Found => (false, vec![resume(key!("hunt.go_on_searching")), stop]),
        SearchStatus::Finished => (false, vec![retry(false, key!("hunt.again")), set_up]),
        SearchStatus::Interrupted => (true, vec![retry(false, key!("hunt.again")), set_up]),
        SearchStatus::WorkerFailed(error) if error.had_started => {
            (true, vec![retry(true, key!("hunt.failed.less")), set_up])
        }
        SearchStatus::WorkerFailed(_) => {
            (true, vec![retry(false, key!("hunt.failed.again")), set_up])
        }
    };
    html! {
        <div class="hunt-next">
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
        SearchStatus::Starting => key!("hunt.starting"),
        SearchStatus::Searching => key!("hunt.said.searching"),
        SearchStatus::Paused => key!("hunt.said.paused"),
        SearchStatus::Interrupted => key!("hunt.kept"),
        SearchStatus::WorkerFailed(_) => key!("hunt.failed"),
        SearchStatus::Found | SearchStatus::Finished if !state.counterexamples.is_empty() => {
            key!("hunt.found")
        }
        SearchStatus::Found | SearchStatus::Finished => key!("hunt.nothing"),
    };
    t(lang, key).to_owned()
}
