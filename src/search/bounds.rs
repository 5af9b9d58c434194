//! The form for the search's bounds: fault budgets, client requests, and state and memory limits.
//!
//! A budget is the number of faults of one kind that the model checker may inject in a trace.

use quorate_core::i18n::{Lang, format_duration, render, t};
use quorate_core::{key, msg};
use quorate_protocol_api::budget::BudgetKind;
use quorate_run::search::{LIVENESS_FAULTS, MEGABYTE, SearchJob, Workload};
use quorate_session::Intent;
use quorate_session::search::state::{SearchState, SearchTarget};
use quorate_session::search::{SearchIntent, labels};
use yew::prelude::*;

use crate::context::AppContext;
use crate::widgets::number_field::NumberField;
use crate::widgets::{Switch, inline_markup};

/// The upper bound of every fault budget.
const MAX_BUDGET: u32 = 99;
const MAX_REQUESTS: u32 = 4;
/// Minimum and maximum state limit, in thousands.
const KILOSTATE_RANGE: (u32, u32) = (1, 20_000);
/// Minimum and maximum memory limit.
const MEGABYTE_RANGE: (u32, u32) = (32, 3_000);

pub(crate) fn bounds_form(context: &AppContext, state: &SearchState) -> Html {
    let lang = context.lang;
    let Some(target) = &state.target else {
        return html! { <div hidden=true /> };
    };
    let job = &target.job;
    let applicable = state.applicable_budgets();
    let applicable_of =
        |kinds: &'static [BudgetKind]| kinds.iter().filter(|kind| applicable.contains(kind));
    let budget = |kind: &BudgetKind| budget(context, *kind, job.budgets.get(*kind).into());
    html! {
        <div class="search-bounds">
            { introduction(job, lang) }
            { warnings(target, lang) }
            <details class="search-options" data-testid="search-options">
                <summary>{ t(lang, key!("search.options")) }</summary>
                <h3 class="eyebrow">{ t(lang, key!("search.budgets")) }</h3>
                { for applicable_of(&labels::PRIMARY_BUDGETS).map(budget) }
                if let Workload::Planned { extra_requests } = job.workload {
                    <NumberField id="search-requests" label={t(lang, key!("search.requests"))} min={0}
                        max={MAX_REQUESTS} value={u32::from(extra_requests)}
                        on_change={change(context, |count| SearchIntent::SetRequests(count as u8))} />
                }
                <NumberField id="search-max-states" label={t(lang, key!("search.states"))} min={KILOSTATE_RANGE.0}
                    max={KILOSTATE_RANGE.1} step={100} value={job.max_states / 1_000}
                    on_change={change(context, |count| SearchIntent::SetMaxStates(count * 1_000))} />
                <NumberField id="search-max-memory" label={t(lang, key!("search.memory"))} min={MEGABYTE_RANGE.0}
                    max={MEGABYTE_RANGE.1} step={100} value={(job.max_bytes / MEGABYTE) as u32}
                    on_change={change(context, SearchIntent::SetMaxMegabytes)} />
                <Switch id="search-liveness" on={job.check_liveness}
                    onchange={context.callback(Intent::Search(SearchIntent::CheckLiveness(!job.check_liveness)))}>
                    { t(lang, key!("search.check_liveness")) }
                </Switch>
                <p class="muted small-text">{ t(lang, key!("search.liveness_faults")) }</p>
                { for applicable_of(&LIVENESS_FAULTS).map(budget) }
            </details>
        </div>
    }
}

/// Says where the search starts, and which requests and faults it tries.
fn introduction(job: &SearchJob, lang: Lang) -> Html {
    let start_time = format_duration(job.start_time, lang);
    let workload = match job.workload {
        Workload::Planned { .. } => key!("search.workload.planned"),
        Workload::Default => key!("search.workload.default"),
    };
    let fallback = |start| {
        let title = labels::library_title(start, lang);
        render(&msg!("search.library_fallback", title = &*title), lang)
    };
    html! {
        <>
            <p>{ inline_markup(&render(&msg!("search.intro", time = &*start_time), lang)) }</p>
            <p>{ t(lang, workload) }</p>
            for start in &job.library_starts {
                <p key={start.id.clone()}>{ fallback(start) }</p>
            }
        </>
    }
}

fn budget(context: &AppContext, kind: BudgetKind, limit: u32) -> Html {
    let name = labels::budget_label(kind);
    let id = format!("search-{}", kind.name());
    html! {
        <NumberField key={kind.name()} {id} label={t(context.lang, name)} min={0} max={MAX_BUDGET} value={limit}
            on_change={change(context, move |count| SearchIntent::SetBudget(kind, count as u8))} />
    }
}

fn change(
    context: &AppContext,
    to_intent: impl Fn(u32) -> SearchIntent + 'static,
) -> Callback<u32> {
    context
        .on_intent
        .reform(move |number| Intent::Search(to_intent(number)))
}

/// Warns about settings under which the search is unlikely to find a counterexample.
fn warnings(target: &SearchTarget, lang: Lang) -> Html {
    let mut notes: Vec<String> = Vec::new();
    let missing_budgets = target.job.insufficient_budgets(&target.scenario);
    for rule in &target.protocol.rules {
        let needs = missing_budgets.iter().filter(|(id, _)| id == rule.id);
        let needs: Vec<BudgetKind> = needs.map(|(_, kind)| *kind).collect();
        if !needs.is_empty() {
            let list = labels::format_budget_kinds(&needs, lang);
            let note = msg!(
                "search.rule_needs_faults",
                rule = t(lang, rule.name),
                faults = &*list
            );
            notes.push(render(&note, lang));
        }
    }
    let has_only_plan =
        target.job.workload != Workload::Default && target.job.library_starts.is_empty();
    if has_only_plan && target.has_one_client() {
        notes.push(t(lang, key!("search.one_client")).to_owned());
    }
    html! {
        <ul class="search-warnings" data-testid="search-warnings" hidden={notes.is_empty()}>
            for (index, note) in notes.into_iter().enumerate() {
                <li key={index}>{ note }</li>
            }
        </ul>
    }
}
