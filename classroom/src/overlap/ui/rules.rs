//! Controls for user-defined quorum systems: cluster size, quorum sizes, weights and grids.

use quorate_app::context::{AppContext, Button};
use quorate_app::widgets::field_value;
use quorate_core::i18n::{render_capitalized, t};
use quorate_core::key;
use quorate_core::localized::LocalizedMsg;
use quorate_protocol_api::intersection::{NamedQuorum, QuorumIntersection};
use quorate_protocol_api::quorum::{Quorum, majority};
use quorate_session::Intent;
use yew::prelude::*;

use crate::overlap::state::{IntersectionIntent, QuorumPicker, QuorumSystemKind};

/// The cluster sizes for which the number of tolerated failures is shown.
const CLUSTER_SIZES: std::ops::RangeInclusive<u8> = 3..=9;
const MAX_WEIGHT: u8 = 7;

pub fn rules(picker: &QuorumPicker, rules: &[QuorumIntersection], context: &AppContext) -> Html {
    let kind = |kind: QuorumSystemKind| {
        let (text, id) = match kind {
            QuorumSystemKind::Sizes => (key!("intersection.kind.sizes"), "intersection-sizes"),
            QuorumSystemKind::Weights => {
                (key!("intersection.kind.weights"), "intersection-weights")
            }
            QuorumSystemKind::Grid => (key!("intersection.kind.grid"), "intersection-grid"),
        };
        html! {
            <Button {id} key={id} intent={Intent::from(IntersectionIntent::SetKind(kind))}
                pressed={kind == picker.kind()}>
                { context.t(text) }
            </Button>
        }
    };
    html! {
        <>
            { run_rule_buttons(picker, rules, context) }
            <div class="segmented-control" role="group" aria-label={context.t(key!("intersection.kind"))}>
                { for [QuorumSystemKind::Sizes, QuorumSystemKind::Weights, QuorumSystemKind::Grid].map(kind) }
            </div>
            { size_sliders(picker, context) }
            if picker.kind() == QuorumSystemKind::Weights {
                { weight_slider(picker, context) }
            }
            { cluster_size_buttons(picker, context) }
        </>
    }
}

/// Renders buttons that select, or return to, the current run's own quorum rules.
fn run_rule_buttons(
    picker: &QuorumPicker,
    rules: &[QuorumIntersection],
    context: &AppContext,
) -> Html {
    let Some(current) = picker.run_rule else {
        return Html::default();
    };
    let changed = rules.get(current) != Some(&picker.rule);
    let rule = |(index, rule): (usize, &QuorumIntersection)| {
        let name = |key| t(context.lang, key);
        let intent = Intent::from(IntersectionIntent::OpenForRun(index));
        html! {
            <Button id={format!("intersection-run-rule-{}", index + 1)} key={index} {intent}
                pressed={index == current && !changed}>
                { format!("{} + {}", name(rule.first.name), name(rule.second.name)) }
            </Button>
        }
    };
    html! {
        if rules.len() > 1 {
            <div class="run-rules">{ for rules.iter().enumerate().map(rule) }</div>
        } else if changed {
            <Button id="intersection-run-rule" class="link"
                intent={Intent::from(IntersectionIntent::OpenForRun(current))}>
                { context.t(key!("intersection.rules.back")) }
            </Button>
        }
    }
}

/// Renders the two quorum sizes as bars that cover one row of nodes from opposite ends. If the bars
/// overlap, any two such quorums intersect.
fn size_sliders(picker: &QuorumPicker, context: &AppContext) -> Html {
    let [first, second] = picker.requirement_labels();
    let by_size = picker.kind() == QuorumSystemKind::Sizes;
    let n = picker.rule.nodes;
    let [first_size, second_size] = picker.quorum_sizes();
    let text = |message: &LocalizedMsg| render_capitalized(message, context.lang);
    let bar = |class: &'static str,
               quorum_size: u8,
               label: &LocalizedMsg,
               intent: fn(u8) -> IntersectionIntent| {
        let percent = 100.0 * f64::from(quorum_size) / f64::from(n);
        let x = if class == "quorum-a" {
            0.0
        } else {
            100.0 - percent
        };
        html! {
            <div class={classes!("size-bar", class)}>
                <svg viewBox="0 0 100 10" preserveAspectRatio="none" aria-hidden="true">
                    <rect x={format!("{x:.2}")} y="0" width={format!("{percent:.2}")} height="10" />
                </svg>
                // The second bar is anchored on the right and grows to the left.
                <input type="range" min="1" max={n.to_string()} value={quorum_size.to_string()}
                    dir={if class == "quorum-a" { "ltr" } else { "rtl" }} aria-label={text(label)}
                    data-testid={format!("intersection-size-{class}")} oninput={on_slide(context, intent)} />
            </div>
        }
    };
    let slot = |node: u8| {
        let class = classes!(
            (node < first_size).then_some("quorum-a"),
            (node >= n - second_size).then_some("quorum-b")
        );
        html! { <i key={node} {class} /> }
    };
    html! {
        <div class="size-sliders">
            <p class="quorum-a">{ text(&first) }</p>
            if by_size {
                { bar("quorum-a", first_size, &first, IntersectionIntent::SetFirstSize) }
                if CLUSTER_SIZES.contains(&n) {
                    <div class="slots" aria-hidden="true">{ for (0..n).map(slot) }</div>
                }
                { bar("quorum-b", second_size, &second, IntersectionIntent::SetSecondSize) }
            }
            <p class="quorum-b">{ text(&second) }</p>
        </div>
    }
}

fn weight_slider(picker: &QuorumPicker, context: &AppContext) -> Html {
    let label = context.t(key!("intersection.weight"));
    html! {
        <label class="weight">
            <span>{ label }{ " " }<b>{ picker.weight() }</b></span>
            <input type="range" min="2" max={MAX_WEIGHT.to_string()} value={picker.weight().to_string()}
                data-testid="intersection-weight" oninput={on_slide(context, IntersectionIntent::SetWeight)} />
        </label>
    }
}

/// Renders the cluster size buttons, each showing how many failures that size tolerates.
fn cluster_size_buttons(picker: &QuorumPicker, context: &AppContext) -> Html {
    let step = |n: u8| {
        let is_current = n == picker.rule.nodes;
        let tolerated = if is_current {
            let tolerated = |kind: &NamedQuorum| kind.quorum.tolerated_failures(n);
            tolerated(&picker.rule.first).min(tolerated(&picker.rule.second))
        } else {
            Quorum::of_size(majority(n)).tolerated_failures(n)
        };
        html! {
            <Button id={format!("intersection-nodes-{n}")} key={n}
                intent={Intent::from(IntersectionIntent::SetNodeCount(n))} pressed={is_current}>
                <span class="tolerance" aria-hidden="true">{ for (0..tolerated).map(|_| html! { <u /> }) }</span>{ n }
            </Button>
        }
    };
    html! {
        <>
            <h2>{ context.t(key!("intersection.nodes")) }</h2>
            <div class="cluster-sizes">{ for CLUSTER_SIZES.map(step) }</div>
        </>
    }
}

fn on_slide(context: &AppContext, intent: fn(u8) -> IntersectionIntent) -> Callback<InputEvent> {
    context.on_intent.reform(move |event: InputEvent| {
        Intent::from(intent(field_value(&event).parse().unwrap_or(1)))
    })
}
