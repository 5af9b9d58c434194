//! The client panel's form for sending a request.

use quorate_core::i18n::{Lang, format_assignment, format_command, render_capitalized, t};
use quorate_core::ids::NodeId;
use quorate_core::op::{Command, Key};
use quorate_core::{key, msg};
use quorate_session::Intent;
use quorate_sim::action::Action;
use yew::prelude::*;

use super::client::ClientPanelProps;
use crate::context::use_app_context;
use crate::widgets::number_field::NumberField;
use crate::widgets::selected_index;

const MAX_VALUE: u32 = 9_999;

#[component]
pub(super) fn RequestForm(props: &ClientPanelProps) -> Html {
    let context = use_app_context();
    let lang = context.lang;
    let ClientPanelProps {
        detail, protocol, ..
    } = props;
    let key = use_state_eq(|| Key(0));
    // `None` until the user types a value. Until then, the form offers the next value that has not
    // been written.
    let entered = use_state_eq(|| None::<u32>);
    let is_invalid = use_state_eq(|| false);
    let target = use_state_eq(|| None::<NodeId>);

    let value = entered.unwrap_or(props.next_value);
    let write = Command::Write { key: *key, value };
    let read = Command::Read { key: *key };
    let append = Command::Append {
        key: *key,
        // The append command takes one digit, so wrap the value into 1..=9.
        digit: value.saturating_sub(1) % 9 + 1,
    };
    let swap = Command::CompareAndSwap {
        key: *key,
        from: detail.last_seen.get(usize::from(key.0)).copied().flatten(),
        to: value,
    };
    let send = |command: Command| {
        let context = context.clone();
        let entered = entered.setter();
        // The chosen node may be gone after a change of the cluster's size.
        let node = (*target).filter(|node| node.0 < props.nodes);
        let client = detail.id;
        // With invalid input, report the error instead of sending the last valid value.
        let rejected = *is_invalid
            && matches!(
                command,
                Command::Write { .. } | Command::CompareAndSwap { .. }
            );
        move |_: MouseEvent| {
            if rejected {
                let reason = msg!("field.range", min = 0u32, max = MAX_VALUE);
                return context.dispatch(Intent::ShowError(reason));
            }
            entered.set(None);
            context.dispatch(Intent::ApplyAction(Action::Request {
                client,
                node,
                command,
                replicas: None,
            }));
        }
    };

    let on_value = {
        let entered = entered.setter();
        move |value| entered.set(Some(value))
    };
    let on_invalid = {
        let is_invalid = is_invalid.setter();
        move |invalid| is_invalid.set(invalid)
    };
    html! {
        <form class="request-form" data-testid="request-form" aria-label={t(lang, key!("client.form"))}
            onsubmit={|event: SubmitEvent| event.prevent_default()}>
            { key_field(&key, lang) }
            <NumberField id="request-value" label={t(lang, key!("client.value"))} min={0} max={MAX_VALUE} {value}
                on_change={on_value} {on_invalid} />
            { target_field(&target, props.nodes, lang) }
            <div class="actions">
                <button type="button" class="primary" data-testid="request-write" onclick={send(write)}>
                    { t(lang, key!("client.write")) }
                    { " " }
                    { format_assignment(*key, value) }
                </button>
                if protocol.supports_append {
                    <button type="button" data-testid="request-append" title={t(lang, key!("client.append_hint"))}
                        onclick={send(append)}>
                        { format_command(append, lang) }
                    </button>
                }
                if protocol.supports_swap {
                    <button type="button" data-testid="request-swap" title={t(lang, key!("client.swap_hint"))}
                        onclick={send(swap)}>
                        { format_command(swap, lang) }
                    </button>
                }
                if protocol.supports_read {
                    <button type="button" data-testid="request-read" onclick={send(read)}>
                        { format_command(read, lang) }
                    </button>
                }
            </div>
        </form>
    }
}

fn key_field(key: &UseStateHandle<Key>, lang: Lang) -> Html {
    let setter = key.setter();
    let on_key = move |event: Event| setter.set(Key(selected_index(&event) as u8));
    html! {
        <div class="param">
            <label for="request-key">{ t(lang, key!("client.key")) }</label>
            <select id="request-key" data-testid="request-key" onchange={on_key}>
                for index in 0..Key::COUNT {
                    <option key={index} selected={Key(index) == **key}>{ Key(index).letter() }</option>
                }
            </select>
        </div>
    }
}

fn target_field(target: &UseStateHandle<Option<NodeId>>, nodes: u8, lang: Lang) -> Html {
    let setter = target.setter();
    // Option 0 means any node.
    let on_target =
        move |event: Event| setter.set((selected_index(&event) as u8).checked_sub(1).map(NodeId));
    html! {
        <div class="param">
            <label for="request-node">{ t(lang, key!("client.target")) }</label>
            <select id="request-node" data-testid="request-node" onchange={on_target}>
                <option selected={target.is_none()}>{ t(lang, key!("client.any_node")) }</option>
                for node in (0..nodes).map(NodeId) {
                    <option key={node.0} selected={**target == Some(node)}>
                        { render_capitalized(&msg!("endpoint.node", node = node), lang) }
                    </option>
                }
            </select>
        </div>
    }
}
