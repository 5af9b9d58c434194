//! The top bar's controls for the protocol, the cluster size and the quorum sizes.

use quorate_core::i18n::{TextKey, render};
use quorate_core::{key, msg};
use quorate_run::PROTOCOLS;
use quorate_session::Intent;
use quorate_view::cluster_sizes::{ClusterSizes, SizeStepper};
use yew::prelude::*;

use crate::context::use_app_context;
use crate::widgets::number_field::NumberField;
use crate::widgets::selected_index;

#[derive(Properties, PartialEq)]
pub(crate) struct ClusterControlsProps {
    pub protocol_id: &'static str,
    /// The name of the variant that is running, such as Multi-Paxos.
    pub protocol_name: TextKey,
    pub sizes: ClusterSizes,
}

#[component]
pub(crate) fn ClusterControls(props: &ClusterControlsProps) -> Html {
    let context = use_app_context();
    let sizes = &props.sizes;
    let on_protocol = context
        .on_intent
        .reform(move |event: Event| Intent::OpenSandbox(PROTOCOLS[selected_index(&event)].id));
    let selected = PROTOCOLS
        .iter()
        .position(|protocol| protocol.id == props.protocol_id);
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
                    <span class="derived-size" data-testid="cluster-effective">{ render(&msg!("bar.effective", symbol = symbol, size = size), context.lang) }</span>
                }
            </>
        }
    };
    let quorum = sizes
        .quorum_label()
        .map(|label| render(&label, context.lang));
    let protocol_label = context.t(key!("settings.protocol"));
    html! {
        <>
            <select class="protocol-picker" data-testid="cluster-protocol" aria-label={protocol_label} title={protocol_label}
                data-selected-index={selected.unwrap_or_default().to_string()} onchange={on_protocol}>
                for protocol in PROTOCOLS {
                    <option key={protocol.id} value={protocol.id} selected={protocol.id == props.protocol_id}>
                        { context.t(if protocol.id == props.protocol_id { props.protocol_name } else { protocol.name }) }
                    </option>
                }
            </select>
            <div class="size-controls">
                <>{ for sizes.steppers.iter().map(stepper) }</>
                if let Some(nodes) = sizes.derived_nodes {
                    <span class="derived-size">{ format!("N = {nodes}") }</span>
                }
                if let Some(quorum) = quorum {
                    <span class="derived-size" data-testid="cluster-quorum">{ quorum }</span>
                }
            </div>
        </>
    }
}
