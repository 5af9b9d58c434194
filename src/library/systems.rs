//! Cards for real systems, and the source articles' claims with their corrections.

use quorate_core::i18n::render;
use quorate_core::{key, say};
use quorate_course::real_systems::{CLAIMS, Claim, Seen, System, Tried};
use quorate_session::active_run::presets::found;
use quorate_session::{Intent, LearnIntent};
use yew::prelude::*;

use crate::context::{Button, Page};
use crate::shell::seats;

/// Further systems are collapsed, except in search results.
const SHOWN: usize = 12;

pub fn systems(all: &'static [System], wanted: &str, page: &Page) -> Vec<Html> {
    let found = all.iter().filter(|system| found(wanted, &system.text()));
    let mut found: Vec<&'static System> = found.collect();
    let is_searched = !wanted.trim().is_empty();
    let others = match is_searched {
        true => Vec::new(),
        false => found.split_off(SHOWN.min(found.len())),
    };
    let mut cards: Vec<Html> = found.iter().map(|system| card(system, page)).collect();
    if !others.is_empty() {
        let names = others.iter().map(|system| system.name.in_lang(page.lang));
        let names: Vec<&str> = names.collect();
        let count = say!("library.others", n = others.len() as u32);
        cards.push(html! {
            <li key="others" class="others">
                <details data-testid="systems-others">
                    <summary><b>{ render(&count, page.lang) }</b>{ " " }<span>{ names.join(" · ") }</span></summary>
                    <ul class="systems">{ for others.iter().map(|system| card(system, page)) }</ul>
                </details>
            </li>
        });
    }
    cards
}

fn card(system: &'static System, page: &Page) -> Html {
    let lang = page.lang;
    let copies = system
        .copies
        .map(|copies| seats(copies.done, copies.of, "copies"));
    let inside = html! {
        <>
            <b>{ system.name.in_lang(lang) }{ copies }</b>
            <span>{ system.rule.in_lang(lang) }</span>
            <small>{ system.lost.in_lang(lang) }</small>
            { tried(system, page) }
        </>
    };
    let id = format!("system-{}", system.id);
    let card = match system.seen() {
        Some(seen) => {
            let wants = match seen {
                Seen::Run(scenario) => Intent::Example(&system.name, scenario),
                beat => show(beat),
            };
            html! { <Button {id} {wants} hint={page.t(key!("library.see"))}>{ inside }</Button> }
        }
        None => html! { <div data-testid={id}>{ inside }</div> },
    };
    html! { <li key={system.id.clone()}>{ card }</li> }
}

/// Summarizes the experiments run against real servers, if there are any.
fn tried(system: &System, page: &Page) -> Option<Html> {
    let told = |tried: &Tried| {
        let (writes, confirmed, lost) = (tried.writes, tried.confirmed, tried.lost);
        let told = say!(
            "library.tried.came",
            with = tried.with.as_str(),
            confirmed = confirmed,
            lost = lost
        );
        let how = say!("library.tried.how", on = tried.on.as_str(), writes = writes);
        (render(&told, page.lang), render(&how, page.lang))
    };
    let all: Vec<(String, String)> = system.tried().map(told).collect();
    let (_, how) = all.first()?;
    Some(html! {
        <small class="tried" title={how.clone()}>
            <b>{ page.t(key!("library.tried")) }</b>
            { for all.iter().map(|(told, _)| html! { <span>{ told }</span> }) }
        </small>
    })
}

pub fn claims(wanted: &str, page: &Page) -> Vec<Html> {
    let lang = page.lang;
    let claim = |claim: &Claim| {
        let article = say!("library.article", n = u32::from(claim.article));
        let link = |id: &str, seen: Option<Seen>, key| {
            let id = format!("{id}-{}", claim.id);
            seen.map(|seen| html! { <Button {id} class="link" wants={show(seen)}>{ page.t(key) }</Button> })
        };
        let see = link("claim", claim.seen(), key!("library.see"));
        let code = link("code", claim.code(), key!("library.code"));
        html! {
            <li key={claim.id.clone()}>
                <small>{ render(&article, lang) }</small>
                <q>{ claim.says.in_lang(lang) }</q>
                <p>{ claim.truth.in_lang(lang) }{ " " }{ see }{ " " }{ code }</p>
            </li>
        }
    };
    let found = CLAIMS.iter().filter(|claim| found(wanted, &claim.text()));
    found.map(claim).collect()
}

fn show(seen: Seen) -> Intent {
    match seen {
        Seen::Run(scenario) => Intent::Reopen(scenario),
        Seen::Beat(place) => Intent::Learn(LearnIntent::GoTo(place)),
    }
}
