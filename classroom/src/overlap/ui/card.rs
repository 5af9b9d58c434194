//! The card beside the picture: instructions, the quorums tried so far and the next step.

use quorate_app::context::{AppContext, Button};
use quorate_app::widgets::inline_markup;
use quorate_core::i18n::render;
use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::{key, msg};
use quorate_protocol_api::intersection::QuorumIntersection;
use quorate_render::geometry::{Point, point};
use quorate_session::Intent;
use yew::prelude::*;

use super::design;
use super::rules::rules;
use crate::overlap::state::{CardText, IntersectionIntent, QuorumPicker, TutorialStep};

/// After this many attempts, the button that tries all remaining quorums is emphasized.
const ATTEMPTS_BEFORE_SKIP: usize = 3;

pub(crate) fn card(
    picker: &QuorumPicker,
    run_rules: &[QuorumIntersection],
    card_text: &CardText,
    context: &AppContext,
) -> Html {
    let lang = context.lang;
    let toggle_label = |separate: bool| {
        if separate {
            key!("intersection.separate")
        } else {
            key!("intersection.recombine")
        }
    };
    let is_separated = picker.is_separated();
    html! {
        <section class="intersection-card">
            { step_nav(picker.step, context) }
            <h1 data-testid="intersection-heading">{ render(&card_text.heading, lang) }</h1>
            { card_text.body.as_ref().filter(|_| picker.design.is_none()).map(|text| html! {
                <p class="intersection-text">{ inline_markup(&render(text, lang)) }</p>
            }) }
            if let Some(design) = &picker.design {
                { design::form(picker, design, context) }
            } else if picker.step == TutorialStep::CustomRule {
                { rules(picker, run_rules, context) }
            }
            if picker.is_done() {
                { pigeonhole_figure() }
            }
            if picker.step == TutorialStep::ThreeOfFive && !picker.tried.is_empty() {
                { candidates(picker, context) }
            }
            if picker.is_revealed() && !picker.is_auto_trying() && picker.grid_columns().is_none() {
                <Button id="intersection-separate" class="outline"
                    intent={Intent::from(IntersectionIntent::Separate(!is_separated))}>
                    { context.t(toggle_label(!is_separated)) }
                </Button>
            }
            if picker.step == TutorialStep::Read && picker.is_revealed() {
                <Button id="intersection-watch" class="outline" intent={Intent::from(IntersectionIntent::OpenRun)}>
                    { context.t(key!("intersection.watch")) }
                </Button>
            }
            { next_button(picker, context) }
        </section>
    }
}

fn step_nav(current: TutorialStep, context: &AppContext) -> Html {
    let step = |step: TutorialStep| {
        let (name, id) = match step {
            TutorialStep::ThreeOfFive => (key!("intersection.three"), "intersection-three"),
            TutorialStep::TwoOfFive => (key!("intersection.two"), "intersection-two"),
            TutorialStep::CustomRule => (key!("intersection.rules"), "intersection-rules"),
            TutorialStep::Read => (key!("intersection.read"), "intersection-read"),
            TutorialStep::Vote => (key!("intersection.vote"), "intersection-vote"),
        };
        html! {
            <Button {id} key={id} label={context.t(name)} pressed={step == current}
                intent={Intent::from(IntersectionIntent::GoTo(step))} />
        }
    };
    html! {
        <nav class="intersection-steps" aria-label={context.t(key!("intersection.steps"))}>
            { for TutorialStep::ALL.map(step) }
        </nav>
    }
}

/// Renders a button for every candidate second quorum, marking those already tried.
fn candidates(picker: &QuorumPicker, context: &AppContext) -> Html {
    let quorums = picker.second_quorums();
    let n = picker.tried.len() as u32;
    let total = quorums.len() as u32;
    let button = |quorum: &NodeSet| {
        let was_tried = picker.tried.contains(quorum);
        let label = msg!("intersection.group", nodes = *quorum);
        html! {
            <Button id="intersection-try" class={classes!("glyph", was_tried.then_some("tried"))}
                intent={Intent::from(IntersectionIntent::TrySecond(*quorum))} label={render(&label, context.lang)}
                pressed={*quorum == picker.second}>
                { glyph(*quorum, picker.first, was_tried) }
            </Button>
        }
    };
    html! {
        <>
            <div class="glyphs">{ for quorums.iter().map(button) }</div>
            <p class="tried">
                <span data-testid="intersection-tried">
                    { render(&msg!("intersection.tried", n = n, total = total), context.lang) }
                </span>
                <Button id="intersection-reset" class="link" intent={Intent::from(IntersectionIntent::Reset)}>
                    { context.t(key!("intersection.reset")) }
                </Button>
            </p>
        </>
    }
}

/// Draws a quorum as five dots. Once it has been tried, nodes shared with `first` are the largest.
fn glyph(quorum: NodeSet, first: NodeSet, was_tried: bool) -> Html {
    let dot = |node: u8| {
        let turn = f64::from(node) / 5.0 - 0.25;
        let position = Point::polar(point(18.0, 19.0), turn * std::f64::consts::TAU, 12.0);
        let id = NodeId(node);
        let (r, class) = match (quorum.contains(id), was_tried && first.contains(id)) {
            (true, true) => ("5.4", "shared"),
            (true, false) => ("3.8", "member"),
            (false, _) => ("2", ""),
        };
        html! { <circle {class} {r} cx={format!("{:.1}", position.x)} cy={format!("{:.1}", position.y)} /> }
    };
    html! { <svg viewBox="0 0 36 36" aria-hidden="true">{ for (0..5).map(dot) }</svg> }
}

/// Illustrates the pigeonhole argument: two quorums of three need six seats, but there are five
/// nodes.
fn pigeonhole_figure() -> Html {
    let seat = |index: u8| {
        let x = 20 + 40 * u32::from(index);
        let class = (index == 2).then_some("both");
        html! { <circle {class} cx={x.to_string()} cy="34" r="12" /> }
    };
    html! {
        <svg class="pigeonhole" viewBox="0 0 200 68" aria-hidden="true">
            <rect class="quorum-a" x="0" y="4" width="120" height="9" rx="4.5" />
            <rect class="quorum-b" x="80" y="55" width="120" height="9" rx="4.5" />
            { for (0..5).map(seat) }
            <path class="quorum-a" d="M100 22a12 12 0 0 0 0 24z" />
            <path class="quorum-b" d="M100 22a12 12 0 0 1 0 24z" />
        </svg>
    }
}

/// Renders the button for the next step, once that is available.
fn next_button(picker: &QuorumPicker, context: &AppContext) -> Html {
    let button = |id, class, label, intent| context.button(id, class, label, Intent::from(intent));
    let next = |label, intent| button("intersection-next", "primary large", label, intent);
    let go_to = IntersectionIntent::GoTo;
    let is_disjoint = picker.is_revealed() && picker.shared().is_empty();
    match picker.step {
        TutorialStep::ThreeOfFive if picker.is_done() => next(
            key!("intersection.three.next"),
            go_to(TutorialStep::TwoOfFive),
        ),
        TutorialStep::ThreeOfFive if !picker.is_auto_trying() && !picker.tried.is_empty() => {
            let emphasized = picker.tried.len() >= ATTEMPTS_BEFORE_SKIP;
            button(
                "intersection-try-remaining",
                if emphasized {
                    "primary large"
                } else {
                    "outline large"
                },
                key!("intersection.try_remaining"),
                IntersectionIntent::TryRemaining,
            )
        }
        TutorialStep::TwoOfFive if is_disjoint => next(
            key!("intersection.two.next"),
            go_to(TutorialStep::CustomRule),
        ),
        // The main action of a design is to run it.
        TutorialStep::CustomRule if picker.design.is_some() => button(
            "intersection-next",
            "outline",
            key!("intersection.rules.next"),
            go_to(TutorialStep::Read),
        ),
        TutorialStep::Read if picker.is_revealed() => {
            next(key!("intersection.read.next"), go_to(TutorialStep::Vote))
        }
        TutorialStep::Vote if picker.is_revealed() => {
            next(key!("intersection.watch"), IntersectionIntent::OpenRun)
        }
        _ => Html::default(),
    }
}
