//! The results of a search: counterexamples, coverage, or a worker failure.

use quorate_core::i18n::{Lang, render, render_capitalized, t};
use quorate_core::{key, msg};
use quorate_run::search::{Counterexample, Coverage, LibraryStart};
use quorate_session::Intent;
use quorate_session::search::state::{SearchState, SearchStatus, SearchTarget, WorkerFailure};
use quorate_session::search::{SearchIntent, labels};
use yew::prelude::*;

use crate::context::Button;
use crate::widgets::inline_markup;

pub(crate) fn counterexample_cards(state: &SearchState, lang: Lang) -> Html {
    html! {
        <div class="search-results">
            if let Some(target) = &state.target {
                <div>
                    {
                        for state.counterexamples
                            .iter()
                            .enumerate()
                            .map(|(index, counterexample)| card(target, index, counterexample, lang))
                    }
                </div>
            }
        </div>
    }
}

fn card(target: &SearchTarget, index: usize, counterexample: &Counterexample, lang: Lang) -> Html {
    let property = labels::violation_name(&target.protocol, counterexample);
    let count = counterexample.steps.len() as u32;
    let is_replayable = counterexample.schedule.is_some();
    let library_start = counterexample.library_start.as_ref();
    let time = library_start.map_or(target.job.start_time, |start| start.start_time);
    html! {
        <section key={index} class="search-card violated" data-testid="counterexample"
            data-property={counterexample.property.as_str()}>
            <h3><span class="search-icon" aria-hidden="true">{ "✕" }</span>{ t(lang, key!("search.found")) }</h3>
            <p class="search-property">{ render_capitalized(&msg!("bar.violated", property = property), lang) }</p>
            if let Some(start) = library_start {
                <p data-testid="search-library-start">{ library_note(start, lang) }</p>
            }
            for sentence in labels::counterexample_summary(counterexample, time) {
                <p class="muted">{ render(&sentence, lang) }</p>
            }
            <div class="search-row">
                if is_replayable {
                    <Button id="search-replay" intent={Intent::Search(SearchIntent::Replay(index))} class="primary">
                        { t(lang, key!("search.replay")) }
                    </Button>
                }
            </div>
            <details hidden={count == 0}>
                <summary>{ render(&msg!("search.found.list", count = count), lang) }</summary>
                <ol class="search-steps">
                    for (index, step) in counterexample.steps.iter().enumerate() {
                        <li key={index}>{ render_capitalized(&step.to_message(), lang) }</li>
                    }
                </ol>
            </details>
        </section>
    }
}

fn library_note(start: &LibraryStart, lang: Lang) -> String {
    let title = labels::library_title(start, lang);
    let note = msg!(
        "search.found.in_library",
        title = &*title,
        time = start.start_time
    );
    render(&note, lang)
}

/// Reports what a finished search did and did not cover.
pub(crate) fn coverage(state: &SearchState, lang: Lang) -> Html {
    let result = state.coverage.as_ref().zip(state.target.as_ref());
    let Some((coverage, target)) = result.filter(|_| state.status == SearchStatus::Finished) else {
        return html! { <div hidden=true /> };
    };
    let no_result_key = match coverage {
        coverage if coverage.is_complete() => key!("search.not_found.exhaustive"),
        coverage if coverage.was_cancelled() => key!("search.not_found.stopped"),
        _ => key!("search.not_found.partial"),
    };
    // Passes that never started are summarized by their group alone, so list each group once.
    let mut summaries = Vec::new();
    for pass in &coverage.totals() {
        let summary = labels::coverage_summary(pass, lang);
        if !summaries.contains(&summary) {
            summaries.push(summary);
        }
    }
    html! {
        <section class="search-card" data-testid="search-coverage">
            if state.counterexamples.is_empty() {
                <>
                    <h3>{ render(&msg!("search.not_found", time = state.start_time()), lang) }</h3>
                    <p data-testid="search-not-found">{ t(lang, no_result_key) }</p>
                    if let Some(advice) = labels::search_advice(coverage, lang) {
                        <p data-testid="search-advice">{ advice }</p>
                    }
                </>
            }
            <ul class="search-warnings" data-testid="search-missed" hidden={coverage.missed.is_empty()}>
                for missed in &coverage.missed {
                    <li key={missed.property.as_str()}>{ labels::missed_summary(missed, lang) }</li>
                }
            </ul>
            <details>
                <summary>{ t(lang, key!("search.coverage")) }</summary>
                <h4 class="eyebrow">{ t(lang, key!("search.covered")) }</h4>
                <ul>
                    for (index, summary) in summaries.into_iter().enumerate() {
                        <li key={index}>{ summary }</li>
                    }
                </ul>
                <h4 class="eyebrow">{ t(lang, key!("search.not_covered")) }</h4>
                <ul>
                    for (index, note) in not_covered(state, coverage, target, lang).iter().enumerate() {
                        <li key={index}>{ inline_markup(note) }</li>
                    }
                </ul>
            </details>
        </section>
    }
}

fn not_covered(
    state: &SearchState,
    coverage: &Coverage,
    target: &SearchTarget,
    lang: Lang,
) -> Vec<String> {
    let applicable = state.applicable_budgets();
    let allowed = labels::format_budgets(&coverage.budgets, &applicable, lang);
    let mut notes = vec![render(&msg!("search.gap.budget", list = &*allowed), lang)];
    let requests = match &coverage.cases[..] {
        [case] => msg!(
            "search.gap.planned_requests",
            count = case.requests.len() as u32
        ),
        cases => msg!("search.gap.requests", count = cases.len() as u32),
    };
    notes.push(render(&requests, lang));
    if !coverage.unexercised.is_empty() {
        let list = labels::format_properties(&target.protocol, &coverage.unexercised, lang);
        notes.push(render(&msg!("search.gap.unexercised", list = &*list), lang));
    }
    if coverage.ignored_actions > 0 {
        let count = coverage.ignored_actions;
        notes.push(render(
            &msg!("search.gap.skipped_faults", count = count),
            lang,
        ));
    }
    if !coverage.unchecked.is_empty() {
        let list = labels::format_properties(&target.protocol, &coverage.unchecked, lang);
        notes.push(render(
            &msg!("search.gap.unchecked_properties", list = &*list),
            lang,
        ));
    }
    let omissions = coverage.omissions.iter();
    notes.extend(omissions.map(|omission| render(&omission.to_message(), lang)));
    notes.push(t(lang, key!("search.gap.timing")).to_owned());
    notes
}

/// Explains a worker failure and shows its error message.
pub(crate) fn failure(failure: &WorkerFailure, lang: Lang) -> Html {
    let cause = &failure.error.cause;
    html! {
        <section class="search-card failed" role="alert" data-testid="search-failed">
            <h3>{ t(lang, key!("search.failed")) }</h3>
            <p>{ render(&failure.reason(), lang) }</p>
            <p class="muted small-text" hidden={cause.is_empty()}>
                { render(&msg!("search.failed.error", error = cause.as_str()), lang) }
            </p>
        </section>
    }
}
