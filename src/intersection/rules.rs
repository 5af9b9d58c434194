//! Controls for user-defined quorum systems: cluster size, quorum sizes, weights and grids.

use quorate_core::i18n::{headline, render, t};
use quorate_core::localized::Say;
use quorate_core::{key, say};
use quorate_protocols::common::intersection::Overlap;
use quorate_session::Intent;
use quorate_session::intersection::{Groups, Kind, OverlapIntent};
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::context::{Button, Page};

/// The cluster sizes for which the number of tolerated failures is shown.
const SMALL: std::ops::RangeInclusive<u8> = 3..=9;
const WEIGHT_MAX: u8 = 7;

pub fn rules(groups: &Groups, rules: &[Overlap], page: &Page) -> Html {
    let kind = |kind: Kind| {
        let (text, id) = match kind {
            Kind::Sizes => (key!("overlap.kind.sizes"), "overlap-sizes"),
            Kind::Weights => (key!("overlap.kind.weights"), "overlap-weights"),
            Kind::Grid => (key!("overlap.kind.grid"), "overlap-grid"),
        };
        html! {
            <Button {id} key={id} wants={Intent::Overlap(OverlapIntent::Kind(kind))} pressed={kind == groups.kind()}>{ page.t(text) }</Button>
        }
    };
    html! {
        <>
            { of_run(groups, rules, page) }
            <div class="views" role="group" aria-label={page.t(key!("overlap.kind"))}>{ for [Kind::Sizes, Kind::Weights, Kind::Grid].map(kind) }</div>
            { ruler(groups, page) }
            if groups.kind() == Kind::Weights {
                { weight(groups, page) }
            }
            { nodes(groups, page) }
        </>
    }
}

/// Renders buttons that select, or return to, the current run's own quorum rules.
fn of_run(groups: &Groups, rules: &[Overlap], page: &Page) -> Html {
    let Some(here) = groups.of_run else {
        return Html::default();
    };
    let changed = rules.get(here) != Some(&groups.rule);
    let rule = |(at, rule): (usize, &Overlap)| {
        let name = |key| t(page.lang, key);
        let wants = Intent::Overlap(OverlapIntent::OfRun(at));
        html! {
            <Button id={format!("overlap-of-run-{}", at + 1)} key={at} {wants} pressed={at == here && !changed}>
                { format!("{} + {}", name(rule.one.0), name(rule.other.0)) }
            </Button>
        }
    };
    html! {
        if rules.len() > 1 {
            <div class="of-run">{ for rules.iter().enumerate().map(rule) }</div>
        } else if changed {
            <Button id="overlap-of-run" class="link" wants={Intent::Overlap(OverlapIntent::OfRun(here))}>{ page.t(key!("overlap.rules.back")) }</Button>
        }
    }
}

/// Lays the two quorums over one row of nodes, from opposite ends. If they overlap even then, they
/// always intersect.
fn ruler(groups: &Groups, page: &Page) -> Html {
    let [one, other] = groups.needed();
    let by_size = groups.kind() == Kind::Sizes;
    let n = groups.rule.nodes;
    let [a, b] = groups.needs();
    let words = |say: &Say| headline(say, page.lang);
    let bar = |class: &'static str, need: u8, label: &Say, wants: fn(u8) -> OverlapIntent| {
        let part = 100.0 * f64::from(need) / f64::from(n);
        let x = if class == "a" { 0.0 } else { 100.0 - part };
        html! {
            <div class={classes!("bar-of", class)}>
                <svg viewBox="0 0 100 10" preserveAspectRatio="none" aria-hidden="true">
                    <rect x={format!("{x:.2}")} y="0" width={format!("{part:.2}")} height="10" />
                </svg>
                // The second bar is anchored on the right and grows to the left.
                <input type="range" min="1" max={n.to_string()} value={need.to_string()} dir={if class == "a" { "ltr" } else { "rtl" }}
                    aria-label={words(label)} data-testid={format!("overlap-size-{class}")} oninput={slid(page, wants)} />
            </div>
        }
    };
    let slot = |node: u8| {
        let class = classes!((node < a).then_some("a"), (node >= n - b).then_some("b"));
        html! { <i key={node} {class} /> }
    };
    html! {
        <div class="ruler">
            <p class="a">{ words(&one) }</p>
            if by_size {
                { bar("a", a, &one, OverlapIntent::First) }
                if SMALL.contains(&n) {
                    <div class="slots" aria-hidden="true">{ for (0..n).map(slot) }</div>
                }
                { bar("b", b, &other, OverlapIntent::Second) }
            }
            <p class="b">{ words(&other) }</p>
        </div>
    }
}

fn weight(groups: &Groups, page: &Page) -> Html {
    let first = groups.name(quorate_core::ids::NodeId(0));
    let label = render(&say!("overlap.weight", node = &*first), page.lang);
    html! {
        <label class="weight">
            <span>{ label }{ " " }<b>{ groups.weight() }</b></span>
            <input type="range" min="2" max={WEIGHT_MAX.to_string()} value={groups.weight().to_string()} data-testid="overlap-weight"
                oninput={slid(page, OverlapIntent::Weight)} />
        </label>
    }
}

/// Renders the cluster size buttons, each showing how many failures that size tolerates.
fn nodes(groups: &Groups, page: &Page) -> Html {
    let step = |n: u8| {
        let here = n == groups.rule.nodes;
        let need = match here {
            true => groups
                .rule
                .one
                .1
                .smallest()
                .max(groups.rule.other.1.smallest()),
            false => n / 2 + 1,
        };
        let spare = usize::from(n.saturating_sub(need));
        html! {
            <Button id={format!("overlap-nodes-{n}")} key={n} wants={Intent::Overlap(OverlapIntent::Nodes(n))} pressed={here}>
                <span class="spare" aria-hidden="true">{ for (0..spare).map(|_| html! { <u /> }) }</span>{ n }
            </Button>
        }
    };
    html! {
        <>
            <h2>{ page.t(key!("overlap.nodes")) }</h2>
            <div class="stairs">{ for SMALL.map(step) }</div>
        </>
    }
}

fn slid(page: &Page, wants: fn(u8) -> OverlapIntent) -> Callback<InputEvent> {
    page.on_intent.reform(move |event: InputEvent| {
        let input: HtmlInputElement = event.target_unchecked_into();
        Intent::Overlap(wants(input.value().parse().unwrap_or(1)))
    })
}
