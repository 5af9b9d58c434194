//! The card beside the picture: instructions, the quorums tried so far and the next step.

use quorate_core::i18n::render;
use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::{key, say};
use quorate_protocols::common::intersection::Overlap;
use quorate_render::geometry::{Point, at};
use quorate_session::intersection::{Groups, OverlapIntent, Step, Told};
use quorate_session::{Intent, View};
use yew::prelude::*;

use super::rules::rules;
use crate::context::{Button, Page};
use crate::widgets::rich;

/// After this many attempts, the button that tries all remaining quorums is emphasized.
const ENOUGH: usize = 3;

pub fn card(groups: &Groups, of_run: &[Overlap], told: &Told, is_first: bool, page: &Page) -> Html {
    let lang = page.lang;
    let part = |apart: bool| match apart {
        true => key!("overlap.apart"),
        false => key!("overlap.together"),
    };
    let apart = groups.is_apart();
    html! {
        <section class="overlap-card">
            { steps(groups.step, page) }
            <h1 data-testid="overlap-head">{ render(&told.head, lang) }</h1>
            { told.text.as_ref().map(|text| html! { <p class="overlap-text">{ rich(&render(text, lang)) }</p> }) }
            if groups.step == Step::Rules {
                { rules(groups, of_run, page) }
            }
            if groups.is_done() {
                { seats() }
            }
            if groups.step == Step::Three && !groups.tried.is_empty() {
                { tried(groups, page) }
            }
            if groups.is_told() && !groups.is_trying() {
                <Button id="overlap-part" class="outline" wants={Intent::Overlap(OverlapIntent::Part(!apart))}>{ page.t(part(!apart)) }</Button>
            }
            if groups.step == Step::Read && groups.is_told() {
                <Button id="overlap-watch" class="outline" wants={Intent::Overlap(OverlapIntent::Watch)}>{ page.t(key!("overlap.watch")) }</Button>
            }
            { next(groups, is_first, page) }
        </section>
    }
}

fn steps(here: Step, page: &Page) -> Html {
    let step = |step: Step| {
        let (name, id) = match step {
            Step::Three => (key!("overlap.three"), "overlap-three"),
            Step::Two => (key!("overlap.two"), "overlap-two"),
            Step::Rules => (key!("overlap.rules"), "overlap-rules"),
            Step::Read => (key!("overlap.read"), "overlap-read"),
            Step::Vote => (key!("overlap.vote"), "overlap-vote"),
        };
        html! {
            <Button {id} key={id} label={page.t(name)} pressed={step == here} wants={Intent::Overlap(OverlapIntent::GoTo(step))} />
        }
    };
    html! { <nav class="overlap-steps" aria-label={page.t(key!("overlap.steps"))}>{ for Step::ALL.map(step) }</nav> }
}

/// Renders a button for every candidate second quorum, marking those already tried.
fn tried(groups: &Groups, page: &Page) -> Html {
    let all = groups.all_seconds();
    let (n, of) = (groups.tried.len() as u32, all.len() as u32);
    let small = |group: &NodeSet| {
        let was = groups.tried.contains(group);
        let words = say!("overlap.group", nodes = groups.names(*group));
        html! {
            <Button id="overlap-try" class={classes!("glyph", was.then_some("tried"))} wants={Intent::Overlap(OverlapIntent::Try(*group))}
                label={render(&words, page.lang)} pressed={*group == groups.other}>{ glyph(*group, groups.one, was) }</Button>
        }
    };
    html! {
        <>
            <div class="glyphs">{ for all.iter().map(small) }</div>
            <p class="tried">
                <span data-testid="overlap-tried">{ render(&say!("overlap.tried", n = n, of = of), page.lang) }</span>
                <Button id="overlap-afresh" class="link" wants={Intent::Overlap(OverlapIntent::Afresh)}>{ page.t(key!("overlap.afresh")) }</Button>
            </p>
        </>
    }
}

/// Draws a quorum as five dots. Once it has been tried, nodes shared with `one` are the largest.
fn glyph(group: NodeSet, one: NodeSet, was_tried: bool) -> Html {
    let dot = |node: u8| {
        let turn = f64::from(node) / 5.0 - 0.25;
        let place = Point::polar(at(18.0, 19.0), turn * std::f64::consts::TAU, 12.0);
        let id = NodeId(node);
        let (r, class) = match (group.contains(id), was_tried && one.contains(id)) {
            (true, true) => ("5.4", "shared"),
            (true, false) => ("3.8", "own"),
            (false, _) => ("2", ""),
        };
        html! { <circle {class} {r} cx={format!("{:.1}", place.x)} cy={format!("{:.1}", place.y)} /> }
    };
    html! { <svg viewBox="0 0 36 36" aria-hidden="true">{ for (0..5).map(dot) }</svg> }
}

/// Illustrates the pigeonhole argument: two quorums of three need six seats, but there are five
/// nodes.
fn seats() -> Html {
    let seat = |at: u8| {
        let (x, class) = (20 + 40 * u32::from(at), (at == 2).then_some("both"));
        html! { <circle {class} cx={x.to_string()} cy="34" r="12" /> }
    };
    html! {
        <svg class="seats" viewBox="0 0 200 68" aria-hidden="true">
            <rect class="a" x="0" y="4" width="120" height="9" rx="4.5" />
            <rect class="b" x="80" y="55" width="120" height="9" rx="4.5" />
            { for (0..5).map(seat) }
            <path class="a" d="M100 22a12 12 0 0 0 0 24z" /><path class="b" d="M100 22a12 12 0 0 1 0 24z" />
        </svg>
    }
}

/// Renders the button for the next step, once that is available.
fn next(groups: &Groups, is_first: bool, page: &Page) -> Html {
    let go = |id: &'static str, text, filled: bool, wants| {
        let class = if filled {
            "primary large"
        } else {
            "outline large"
        };
        html! { <Button {id} {class} {wants}>{ page.t(text) }</Button> }
    };
    let step = |step| Intent::Overlap(OverlapIntent::GoTo(step));
    let apart = groups.is_told() && groups.shared().is_empty();
    match groups.step {
        Step::Three if groups.is_done() => go(
            "overlap-next",
            key!("overlap.three.next"),
            true,
            step(Step::Two),
        ),
        Step::Three if !groups.is_trying() && !groups.tried.is_empty() => {
            let enough = groups.tried.len() >= ENOUGH;
            go(
                "overlap-rest",
                key!("overlap.rest"),
                enough,
                Intent::Overlap(OverlapIntent::TryRest),
            )
        }
        // The intro ends here, so offer the course.
        Step::Two if apart && is_first => html! {
            <>
                { go("overlap-lesson", key!("overlap.lesson"), true, Intent::View(View::Learn)) }
                { go("overlap-next", key!("overlap.two.next"), false, step(Step::Rules)) }
            </>
        },
        Step::Two if apart => go(
            "overlap-next",
            key!("overlap.two.next"),
            true,
            step(Step::Rules),
        ),
        Step::Rules if groups.of_run.is_none() => go(
            "overlap-next",
            key!("overlap.rules.next"),
            true,
            step(Step::Read),
        ),
        Step::Read if groups.is_told() => go(
            "overlap-next",
            key!("overlap.read.next"),
            true,
            step(Step::Vote),
        ),
        Step::Vote if groups.is_told() => go(
            "overlap-next",
            key!("overlap.watch"),
            true,
            Intent::Overlap(OverlapIntent::Watch),
        ),
        _ => Html::default(),
    }
}
