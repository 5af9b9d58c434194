//! The client panel: its pending request and a form for sending more.

use std::rc::Rc;

use quorate_core::i18n::{command, headline, render, t, written};
use quorate_core::ids::NodeId;
use quorate_core::op::{Command, Key};
use quorate_core::{key, say};
use quorate_protocols::view_model::Spec;
use quorate_run::view_model::ClientDetail;
use quorate_session::Intent;
use quorate_sim::action::Action;
use yew::prelude::*;

use super::row;
use crate::context::use_page;
use crate::widgets::chosen_option;
use crate::widgets::number_field::NumberField;

#[derive(PartialEq, Properties)]
pub struct ClientPanelProps {
    pub detail: ClientDetail,
    pub spec: Rc<Spec>,
    pub nodes: u8,
    pub next_value: u32,
}

const VALUE_MAX: u32 = 9_999;

#[component]
pub fn ClientPanel(props: &ClientPanelProps) -> Html {
    let page = use_page();
    let lang = page.lang;
    let ClientPanelProps { detail, spec, .. } = props;
    let key = use_state_eq(|| Key(0));
    // `None` until the user types a value. The default is the next unused one.
    let typed = use_state_eq(|| None::<u32>);
    let wrong = use_state_eq(|| false);
    let target = use_state_eq(|| None::<NodeId>);

    let value = typed.unwrap_or(props.next_value);
    let write = Command::Write { key: *key, value };
    let read = Command::Read { key: *key };
    let append = Command::Append {
        key: *key,
        digit: value.saturating_sub(1) % 9 + 1,
    };
    let swap = Command::Swap {
        key: *key,
        from: detail.seen.get(usize::from(key.0)).copied().flatten(),
        to: value,
    };
    let ask = |command: Command| {
        let (page, typed) = (page.clone(), typed.setter());
        let (client, node) = (detail.id, *target);
        // With invalid input, report the error instead of sending the last valid value.
        let refused = *wrong && matches!(command, Command::Write { .. } | Command::Swap { .. });
        move |_: MouseEvent| {
            if refused {
                let why = say!("field.range", min = 0u32, max = VALUE_MAX);
                return page.want(Intent::Refuse(why));
            }
            typed.set(None);
            page.want(Intent::Act(Action::Request {
                client,
                node,
                command,
            }));
        }
    };

    let on_key = {
        let key = key.setter();
        move |event: Event| key.set(Key(chosen_option(&event) as u8))
    };
    let on_value = {
        let typed = typed.setter();
        move |value| typed.set(Some(value))
    };
    let on_wrong = {
        let wrong = wrong.setter();
        move |now| wrong.set(now)
    };
    // Option 0 means any node.
    let on_target = {
        let target = target.setter();
        move |event: Event| target.set((chosen_option(&event) as u8).checked_sub(1).map(NodeId))
    };
    let (class, state) = match detail.waiting {
        Some(_) => ("wait", key!("client.waits")),
        None => ("plain", key!("client.idle")),
    };
    html! {
        <>
            <div class="panel-head">
                <h2>{ headline(&say!("peer.client", who = detail.id), lang) }</h2>
                <span class={classes!("pill", class)}>{ t(lang, state) }</span>
            </div>
            <dl hidden={detail.waiting.is_none() && detail.queued == 0}>
                if let Some((asked, node, tries)) = detail.waiting {
                    <>
                        { row(t(lang, key!("client.waits_for")), command(asked, lang)) }
                        { row(t(lang, key!("client.asked")), render(&say!("peer.node", who = node), lang)) }
                        { row(t(lang, key!("client.tries")), tries.to_string()) }
                    </>
                }
                { row(t(lang, key!("client.queued")), detail.queued.to_string()) }
            </dl>
            <form class="ask-form" data-testid="ask-form" aria-label={t(lang, key!("client.form"))}
                onsubmit={|event: SubmitEvent| event.prevent_default()}>
                <div class="param">
                    <label for="ask-key">{ t(lang, key!("client.key")) }</label>
                    <select id="ask-key" data-testid="ask-key" onchange={on_key}>
                        for at in 0..Key::COUNT {
                            <option key={at} selected={Key(at) == *key}>{ Key(at).letter() }</option>
                        }
                    </select>
                </div>
                <NumberField id="ask-value" label={t(lang, key!("client.value"))} min={0} max={VALUE_MAX} {value}
                    on_change={on_value} {on_wrong} />
                <div class="param">
                    <label for="ask-node">{ t(lang, key!("client.at")) }</label>
                    <select id="ask-node" data-testid="ask-node" onchange={on_target}>
                        <option selected={target.is_none()}>{ t(lang, key!("client.any_node")) }</option>
                        for node in (0..props.nodes).map(NodeId) {
                            <option key={node.0} selected={*target == Some(node)}>
                                { headline(&say!("peer.node", who = node), lang) }
                            </option>
                        }
                    </select>
                </div>
                <div class="actions">
                    <button type="button" class="primary" data-testid="ask-write" onclick={ask(write)}>
                        { t(lang, key!("client.write")) }
                        { " " }
                        { written(*key, value) }
                    </button>
                    if spec.appends {
                        <button type="button" data-testid="ask-append" title={t(lang, key!("client.append_hint"))}
                            onclick={ask(append)}>
                            { command(append, lang) }
                        </button>
                    }
                    if spec.swaps {
                        <button type="button" data-testid="ask-swap" title={t(lang, key!("client.swap_hint"))}
                            onclick={ask(swap)}>
                            { command(swap, lang) }
                        </button>
                    }
                    if spec.reads {
                        <button type="button" data-testid="ask-read" onclick={ask(read)}>
                            { command(read, lang) }
                        </button>
                    }
                </div>
            </form>
        </>
    }
}
