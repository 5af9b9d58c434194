//! The top bar's controls for the protocol, the cluster size and the quorum sizes.

use quorate_core::i18n::{TextKey, render};
use quorate_core::{key, msg};
use quorate_session::Intent;
use quorate_view::cluster_sizes::{ClusterSizes, SizeStepper};
use quorate_view::protocol_choices::{ProtocolChoice, protocol_choices};
use yew::prelude::*;

use crate::context::use_app_context;
use crate::widgets::number_field::NumberField;
use crate::widgets::selected_index;

#[derive(Properties, PartialEq)]
pub(crate) struct ClusterControlsProps {
    /// The id and name of each protocol. The list grows when one is installed.
    pub protocols: Vec<(&'static str, TextKey)>,
    pub protocol_id: &'static str,
    /// The name of the variant that is running, such as Multi-Paxos.
    pub protocol_name: TextKey,
    pub sizes: ClusterSizes,
}

#[component]
pub(crate) fn ClusterControls(props: &ClusterControlsProps) -> Html {
    let context = use_app_context();
    let sizes = &props.sizes;
    let choices = protocol_choices(props.protocols.iter().map(|&(id, _)| id));
    let offered = choices.clone();
    let on_protocol = context.on_intent.reform(move |event: Event| {
        let choice = offered[selected_index(&event)];
        match choice.other_preset() {
            Some(preset) => Intent::OpenMode(choice.protocol.id, preset.id),
            None => Intent::OpenSandbox(choice.protocol.id),
        }
    });
    let selected = choices
        .iter()
        .position(|choice| choice.matches(props.protocol_id, sizes.preset));
    let name = |index: usize| {
        let choice = choices[index];
        context.t(match choice.preset {
            None if selected == Some(index) => props.protocol_name,
            _ => choice.name(),
        })
    };
    let option = |&(index, choice): &(usize, &ProtocolChoice)| {
        html! {
            <option key={choice.id()} value={choice.id()} selected={selected == Some(index)}>{ name(index) }</option>
        }
    };
    let numbered: Vec<_> = choices.iter().enumerate().collect();
    let families = numbered.chunk_by(|(_, a), (_, b)| a.protocol.family == b.protocol.family);
    let groups = families.map(|members| {
        let (_, first) = members[0];
        html! {
            <optgroup label={context.t(first.protocol.family.name())}>{ for members.iter().map(option) }</optgroup>
        }
    });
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
    let protocol_label = context.t(key!("settings.protocol"));
    html! {
        <>
            <div class="protocol-picker">
                <select data-testid="cluster-protocol" aria-label={protocol_label} title={protocol_label}
                    data-selected-index={selected.unwrap_or_default().to_string()} onchange={on_protocol}>
                    { for groups }
                </select>
                <span aria-hidden="true">{ selected.map(name) }</span>
            </div>
            <div class="size-controls">
                <>{ for sizes.steppers.iter().map(stepper) }</>
                if let Some(nodes) = sizes.derived_nodes {
                    <span class="derived-size derived-nodes">{ format!("N = {nodes}") }</span>
                }
                if let Some(quorum) = quorum {
                    <span class="derived-size" data-testid="cluster-quorum">{ quorum }</span>
                }
            </div>
        </>
    }
}
