//! The top bar's controls for the cluster size and the quorum sizes.

use quorate_core::i18n::render;
use quorate_core::msg;
use quorate_session::Intent;
use quorate_view::stage::cluster_sizes::{ClusterSizes, SizeStepper};
use yew::prelude::*;

use crate::context::use_app_context;
use crate::widgets::number_field::NumberField;

#[derive(Properties, PartialEq)]
pub(crate) struct SizeControlsProps {
    pub sizes: ClusterSizes,
    /// The stage says how many votes are needed.
    pub is_quorum_on_stage: bool,
}

#[component]
pub(crate) fn SizeControls(props: &SizeControlsProps) -> Html {
    let context = use_app_context();
    let sizes = &props.sizes;
    let stepper = |stepper: &SizeStepper| {
        let SizeStepper {
            param,
            symbol,
            name,
            min,
            max,
            value,
            effective,
        } = *stepper;
        let on_change = context
            .on_intent
            .reform(move |value| Intent::SetParam(param, value));
        html! {
            <key={param}>
                <NumberField id={format!("cluster-{param}")} label={symbol} hint={context.t(name)}
                    {min} {max} {value} {on_change} />
                if let Some(size) = effective {
                    <span class="derived-size" data-testid="cluster-effective">
                        { render(&msg!("bar.effective", symbol = symbol, size = size), context.lang) }
                    </span>
                }
            </>
        }
    };
    let quorum = sizes
        .quorum_label()
        .map(|label| render(&label, context.lang));
    html! {
        <>
            <div class="size-controls">
                <>{ for sizes.steppers.iter().map(stepper) }</>
                if let Some(nodes) = sizes.derived_nodes {
                    <span class="derived-size derived-nodes">{ format!("N = {nodes}") }</span>
                }
            </div>
            if let Some(quorum) = quorum {
                <span class={classes!("derived-size", "quorum-label", props.is_quorum_on_stage.then_some("redundant"))}
                    data-testid="cluster-quorum" title={quorum.clone()}>
                    { quorum }
                </span>
            }
        </>
    }
}
