//! The form for the search's bounds: fault budgets, client requests, and state and memory limits.

use quorate_check::cluster::budgets::Cost;
use quorate_core::i18n::{Lang, render, span, t};
use quorate_core::{key, say};
use quorate_run::search::MEGABYTE;
use quorate_session::Intent;
use quorate_session::search::state::{Desk, Subject};
use quorate_session::search::{HuntIntent, labels};
use yew::prelude::*;

use crate::context::Page;
use crate::widgets::number_field::NumberField;
use crate::widgets::{Switch, rich};

/// The upper bound of every fault budget.
const MOST: u32 = 9;
const REQUESTS_MOST: u32 = 4;
/// Minimum and maximum state limit, in thousands.
const STATES: (u32, u32) = (1, 20_000);
/// Minimum and maximum memory limit.
const MEGABYTES: (u32, u32) = (32, 3_000);

pub fn bounds(page: &Page, desk: &Desk) -> Html {
    let lang = page.lang;
    let Some(subject) = &desk.subject else {
        return html! { <div hidden=true /> };
    };
    let job = &subject.job;
    let offers = desk.offers();
    let offered = |costs: &'static [Cost]| costs.iter().filter(|cost| offers.contains(cost));
    let budget = |cost: &Cost| budget(page, *cost, job.budgets.of(*cost).into());
    let at = span(job.from, lang);
    html! {
        <div class="hunt-bounds">
            <p>{ rich(&render(&say!("hunt.intro", at = &*at), lang)) }</p>
            <h3 class="eyebrow">{ t(lang, key!("hunt.allow")) }</h3>
            { for offered(&labels::USUAL).map(budget) }
            <NumberField id="hunt-requests" label={t(lang, key!("hunt.requests"))} min={0} max={REQUESTS_MOST}
                value={u32::from(job.requests)}
                on_change={change(page, |count| HuntIntent::Requests(count as u8))} />
            <details class="hunt-rare">
                <summary>{ t(lang, key!("hunt.rarely")) }</summary>
                <p class="soft small-text">{ t(lang, key!("hunt.rarely.why")) }</p>
                { for offered(&labels::RARE).map(budget) }
                <NumberField id="hunt-most-states" label={t(lang, key!("hunt.states"))} min={STATES.0}
                    max={STATES.1} step={100} value={job.states / 1_000}
                    on_change={change(page, |count| HuntIntent::States(count * 1_000))} />
                <NumberField id="hunt-most-memory" label={t(lang, key!("hunt.memory"))} min={MEGABYTES.0}
                    max={MEGABYTES.1} step={100} value={(job.bytes / MEGABYTE) as u32}
                    on_change={change(page, HuntIntent::Megabytes)} />
            </details>
            <Switch id="hunt-ahead" on={job.ahead}
                onchange={page.wants(Intent::Hunt(HuntIntent::Ahead(!job.ahead)))}>
                { t(lang, key!("hunt.ahead")) }
            </Switch>
            { warnings(subject, lang) }
        </div>
    }
}

fn budget(page: &Page, cost: Cost, most: u32) -> Html {
    let name = labels::budget(cost);
    let id = format!("hunt-{}", cost.name());
    html! {
        <NumberField key={cost.name()} {id} label={t(page.lang, name)} min={0} max={MOST} value={most}
            on_change={change(page, move |count| HuntIntent::Allow(cost, count as u8))} />
    }
}

fn change(page: &Page, wants: impl Fn(u32) -> HuntIntent + 'static) -> Callback<u32> {
    page.on_intent
        .reform(move |number| Intent::Hunt(wants(number)))
}

/// Warns about settings under which the search is unlikely to find a counterexample.
fn warnings(subject: &Subject, lang: Lang) -> Html {
    let mut notes: Vec<String> = Vec::new();
    let lacking = subject.job.lacking(&subject.scenario);
    for rule in &subject.spec.rules {
        let needs = lacking.iter().filter(|(id, _)| id == rule.id);
        let needs: Vec<Cost> = needs.map(|(_, cost)| *cost).collect();
        if !needs.is_empty() {
            let what = labels::costs(&needs, lang);
            let note = say!("hunt.lacking", rule = t(lang, rule.name), what = &*what);
            notes.push(render(&note, lang));
        }
    }
    if subject.scenario.clients.count == 1 {
        notes.push(t(lang, key!("hunt.one_client")).to_owned());
    }
    html! {
        <ul class="hunt-warnings" data-testid="hunt-warnings" hidden={notes.is_empty()}>
            for (at, note) in notes.into_iter().enumerate() {
                <li key={at}>{ note }</li>
            }
        </ul>
    }
}
