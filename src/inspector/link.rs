//! The link panel: the state of both directions, with controls to cut, heal and degrade them.

use quorate_core::i18n::{Lang, format_decimal, render, t};
use quorate_core::ids::Endpoint;
use quorate_core::{key, msg};
use quorate_session::Intent;
use quorate_sim::action::{Action, LinkOverride};
use quorate_view::facts::LinkFault;
use yew::prelude::*;

use crate::context::{Button, use_app_context};
use crate::widgets::endpoint_name;

/// Latency of a slow link, as a percentage of normal.
const SLOW_PERCENT: u32 = 500;
/// Loss rate of a lossy link, in thousandths.
const LOSSY_PERMILLE: u16 = 300;

#[derive(Properties, PartialEq)]
pub(crate) struct LinkPanelProps {
    pub a: Endpoint,
    pub b: Endpoint,
    pub faults: Vec<LinkFault>,
}

#[component]
pub(crate) fn LinkPanel(props: &LinkPanelProps) -> Html {
    let a = props.a;
    let b = props.b;
    let faults = &props.faults;
    let lang = use_app_context().lang;
    let fault = |from: Endpoint, to: Endpoint| {
        let found = faults
            .iter()
            .find(|fault| fault.from == from && fault.to == to);
        found.copied().unwrap_or(LinkFault {
            from,
            to,
            cut: false,
            degradation: LinkOverride::default(),
        })
    };
    let (forward, backward) = (fault(a, b), fault(b, a));
    let from = a;
    let to = b;
    let both = true;
    let (cut, class, label) = if forward.cut && backward.cut {
        (
            Action::Heal { from, to, both },
            "primary",
            key!("link.heal"),
        )
    } else {
        (Action::Cut { from, to, both }, "danger", key!("link.cut"))
    };
    let current = forward.degradation;
    let slow = current.slow_percent;
    let lossy = current.loss_permille;
    let degrade = |settings| Intent::ApplyAction(Action::Degrade { a, b, settings });
    let toggle_slow = degrade(LinkOverride {
        slow_percent: slow.xor(Some(SLOW_PERCENT)),
        ..current
    });
    let toggle_lossy = degrade(LinkOverride {
        loss_permille: lossy.xor(Some(LOSSY_PERMILLE)),
        ..current
    });
    let times = format_decimal(slow.unwrap_or(SLOW_PERCENT).into(), 2);
    let percent = format_decimal(lossy.unwrap_or(LOSSY_PERMILLE).into(), 1);
    let slow_hint = msg!("link.slow_hint", times = times);
    let lossy_hint = msg!("link.lossy_hint", percent = percent);
    html! {
        <>
            <div class="panel-head"><h2>{ endpoint_name(a, lang) }{ " – " }{ endpoint_name(b, lang) }</h2></div>
            <div class="actions">
                <Button id="cut" intent={Intent::ApplyAction(cut)} {class}>{ t(lang, label) }</Button>
                <Button id="slow" intent={toggle_slow} pressed={slow.is_some()}
                    hint={render(&slow_hint, lang)}>
                    { t(lang, key!("link.slow")) }
                </Button>
                <Button id="lossy" intent={toggle_lossy} pressed={lossy.is_some()}
                    hint={render(&lossy_hint, lang)}>
                    { t(lang, key!("link.lossy")) }
                </Button>
            </div>
            { direction_row(forward, lang) }
            { direction_row(backward, lang) }
        </>
    }
}

fn direction_row(fault: LinkFault, lang: Lang) -> Html {
    let LinkFault { from, to, .. } = fault;
    let both = false;
    let (cut, label) = if fault.cut {
        (Action::Heal { from, to, both }, key!("link.heal_one"))
    } else {
        (Action::Cut { from, to, both }, key!("link.cut_one"))
    };
    let (class, state) = if fault.cut {
        ("danger", key!("link.is_cut"))
    } else if fault.degradation != LinkOverride::default() {
        ("pending", key!("link.is_degraded"))
    } else {
        ("success", key!("link.is_healthy"))
    };
    html! {
        <div class="row direction">
            <span>{ endpoint_name(from, lang) }{ " → " }{ endpoint_name(to, lang) }</span>
            <span class="row-end">
                <span class={classes!("pill", class)}>{ t(lang, state) }</span>
                <Button id="cut-one-way" intent={Intent::ApplyAction(cut)} class="small">{ t(lang, label) }</Button>
            </span>
        </div>
    }
}
