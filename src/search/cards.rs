//! The results of a search: counterexamples, coverage, or a worker failure.

use quorate_check::cluster::budgets::Cost;
use quorate_core::i18n::{Lang, headline, render, t};
use quorate_core::{key, say};
use quorate_run::search::{Coverage, Finding};
use quorate_session::Intent;
use quorate_session::search::state::{Desk, Failure, Status, Subject};
use quorate_session::search::{HuntIntent, labels};
use yew::prelude::*;

use crate::context::Button;
use crate::widgets::rich;

pub fn findings(desk: &Desk, lang: Lang) -> Html {
    html! {
        <div class="hunt-found">
            if let Some(subject) = &desk.subject {
                <div>
                    {
                        for desk.findings
                            .iter()
                            .enumerate()
                            .map(|(at, finding)| card(subject, at, finding, lang))
                    }
                </div>
            }
        </div>
    }
}

fn card(subject: &Subject, at: usize, finding: &Finding, lang: Lang) -> Html {
    let promise = labels::promise(&subject.spec, finding.promise);
    let count = finding.steps.len() as u32;
    let has_times = finding.schedule.is_some();
    html! {
        <section key={at} class="hunt-card broken" data-testid="hunt-finding"
            data-promise={finding.promise.as_str()}>
            <h3><span class="hunt-sign" aria-hidden="true">{ "✕" }</span>{ t(lang, key!("hunt.found")) }</h3>
            <p class="hunt-promise">{ headline(&say!("bar.broken", promise = promise), lang) }</p>
            <p class="soft">
                { render(&say!("hunt.found.steps", count = count), lang) }
                if finding.in_the_end {
                    <span>{ " " }{ t(lang, key!("hunt.found.in_the_end")) }</span>
                }
            </p>
            if !has_times {
                <p>{ t(lang, key!("hunt.found.no_times")) }</p>
            }
            <div class="hunt-row">
                if has_times {
                    <Button id="hunt-watch" wants={Intent::Hunt(HuntIntent::Watch(at))} class="primary">
                        { t(lang, key!("hunt.watch")) }
                    </Button>
                }
            </div>
            <details>
                <summary>{ render(&say!("hunt.found.list", count = count), lang) }</summary>
                <ol class="hunt-steps">
                    for (at, step) in finding.steps.iter().enumerate() {
                        <li key={at}>{ headline(&step.say(), lang) }</li>
                    }
                </ol>
            </details>
        </section>
    }
}

/// Reports what a finished search did and did not cover.
pub fn coverage(desk: &Desk, lang: Lang) -> Html {
    let told = desk.coverage.as_ref().zip(desk.subject.as_ref());
    let Some((coverage, subject)) = told.filter(|_| desk.status == Status::Done) else {
        return html! { <div hidden=true /> };
    };
    let nothing = match coverage {
        coverage if coverage.is_all() => key!("hunt.nothing.all"),
        coverage if coverage.was_stopped() => key!("hunt.nothing.stopped"),
        _ => key!("hunt.nothing.part"),
    };
    html! {
        <section class="hunt-card" data-testid="hunt-coverage">
            if desk.findings.is_empty() {
                <>
                    <h3>{ t(lang, key!("hunt.nothing")) }</h3>
                    <p data-testid="hunt-nothing">{ t(lang, nothing) }</p>
                </>
            }
            <h4 class="eyebrow">{ t(lang, key!("hunt.covered")) }</h4>
            <ul>
                for (at, pass) in coverage.passes.iter().enumerate() {
                    <li key={at}>{ labels::covered(pass, lang) }</li>
                }
            </ul>
            <h4 class="eyebrow">{ t(lang, key!("hunt.not_covered")) }</h4>
            <ul>
                for (at, note) in not_covered(desk, coverage, subject, lang).iter().enumerate() {
                    <li key={at}>{ rich(note) }</li>
                }
            </ul>
        </section>
    }
}

fn not_covered(desk: &Desk, coverage: &Coverage, subject: &Subject, lang: Lang) -> Vec<String> {
    let offers = desk.offers();
    let allowed = labels::budgets(&coverage.budgets, &offers, lang);
    let mut notes = vec![render(&say!("hunt.not.budget", list = &*allowed), lang)];
    // Skip the rare fault kinds: their budgets always run out, and raising them seldom finds more.
    let ran_out = coverage.ran_out.iter().copied();
    let ran_out: Vec<Cost> = ran_out
        .filter(|cost| labels::USUAL.contains(cost))
        .collect();
    if !ran_out.is_empty() {
        let list = labels::costs(&ran_out, lang);
        notes.push(render(&say!("hunt.not.ran_out", list = &*list), lang));
    }
    if coverage.decided == Some(false) && desk.findings.is_empty() {
        notes.push(t(lang, key!("hunt.not.undecided")).to_owned());
    }
    if coverage.left_out > 0 {
        let count = coverage.left_out;
        notes.push(render(&say!("hunt.not.left_out", count = count), lang));
    }
    if !coverage.unjudged.is_empty() {
        let list = labels::promises(&subject.spec, &coverage.unjudged, lang);
        notes.push(render(&say!("hunt.not.unjudged", list = &*list), lang));
    }
    notes.push(t(lang, key!("hunt.not.times")).to_owned());
    notes
}

/// Explains a worker failure and shows its error message.
pub fn failure(failed: &Failure, lang: Lang) -> Html {
    let why = match failed.began {
        true => key!("hunt.failed.why"),
        false => key!("hunt.failed.load"),
    };
    html! {
        <section class="hunt-card failed" role="alert" data-testid="hunt-failed">
            <h3>{ t(lang, key!("hunt.failed")) }</h3>
            <p>{ t(lang, why) }</p>
            <p class="soft small-text" hidden={failed.said.is_empty()}>
                { render(&say!("hunt.failed.said", what = &*failed.said), lang) }
            </p>
        </section>
    }
}
