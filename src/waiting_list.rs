//! The list of manual mode: the timers that can be fired, and all waiting messages.
//!
//! When a focused button disappears, the app moves the focus to the nearest ancestor with a test id
//! that still has a button. So each row, the list and the whole section have an id.

use quorate_core::i18n::{Lang, render, t};
use quorate_core::ids::Endpoint;
use quorate_core::{key, msg};
use quorate_protocol_api::host::NodeStatus;
use quorate_session::Intent;
use quorate_sim::action::{Action, MessageKey};
use quorate_view::stage::NodeDetail;
use quorate_view::stage::manual::{
    ManualView, PausedTimer, WaitingBroadcast, WaitingMessage, describe_delivery,
};
use yew::prelude::*;

use crate::context::{AppContext, Button};
use crate::widgets::{color_class, endpoint_name};

pub(crate) fn waiting_list(
    manual: &ManualView,
    selected: Option<&NodeDetail>,
    context: &AppContext,
) -> Html {
    let lang = context.lang;
    let timers = manual.offered_timers(selected.map(|node| node.id));
    html! {
        <section class="waiting" data-testid="waiting" tabindex="0" aria-label={t(lang, key!("manual.title"))}>
            <div class="waiting-timers" data-testid="timers">
                if let Some(node) = selected {
                    <b>{ endpoint_name(node.id.into(), lang) }</b>
                    { crash_button(node, context) }
                } else {
                    <span class="muted">{ t(lang, key!("manual.choose_node")) }</span>
                }
                <>{ for timers.map(|timer| timer_button(timer, lang)) }</>
            </div>
            <p class="muted" hidden={!manual.waiting.is_empty()}>{ t(lang, key!("manual.none")) }</p>
            <p class="muted" hidden={manual.waiting.is_empty()}>{ t(lang, key!("manual.how")) }</p>
            <ul data-testid="waiting-messages">
                { for manual.waiting.iter().map(|broadcast| row(broadcast, lang)) }
            </ul>
        </section>
    }
}

/// Selecting a node does not open the inspector in manual mode, so its most common action is here.
fn crash_button(node: &NodeDetail, context: &AppContext) -> Html {
    let (class, label, action) = match node.status {
        NodeStatus::Down => ("", key!("stage.restart"), Action::Restart(node.id)),
        _ => ("danger", key!("stage.kill"), Action::Kill(node.id)),
    };
    context.button("manual-crash", class, label, Intent::ApplyAction(action))
}

fn timer_button(timer: &PausedTimer, lang: Lang) -> Html {
    html! {
        <Button key={action_id(timer.action)} id={action_id(timer.action)} class="timer"
            intent={Intent::ApplyAction(timer.action)} hint={render(&timer.description(), lang)}>
            { render(&timer.button_label(), lang) }
        </Button>
    }
}

fn row(broadcast: &WaitingBroadcast, lang: Lang) -> Html {
    let view = &broadcast.view;
    let sender = short_name(broadcast.from);
    let keys = || broadcast.messages.iter().map(|message| message.key);
    let receiver = |&WaitingMessage {
                        key, is_blocked, ..
                    }: &WaitingMessage| {
        let action = Action::Deliver(key);
        html! {
            <Button key={action_id(action)} id={action_id(action)} intent={Intent::ApplyAction(action)}
                class={classes!("receiver", color_class(view.kind.color()))}
                label={render(&describe_delivery(key, view), lang)} disabled={is_blocked}
                hint={is_blocked.then(|| t(lang, key!("rejected.overtakes")))}>
                { short_name(key.to) }
            </Button>
        }
    };
    let for_all =
        |action: fn(MessageKey) -> Action| Intent::ApplyActions(keys().map(action).collect());
    let message = &view.label;
    let from = quorate_run::endpoint_label(broadcast.from);
    let all = msg!(
        "manual.all_hint",
        message = message.clone(),
        from = from.clone()
    );
    let drop = match broadcast.messages.as_slice() {
        [only] => {
            let to = quorate_run::endpoint_label(only.key.to);
            msg!(
                "manual.drop_one_hint",
                message = message.clone(),
                from = from,
                to = to
            )
        }
        _ => msg!("manual.drop_hint", message = message.clone(), from = from),
    };
    let first = broadcast.messages[0].id.0;
    html! {
        <li key={first} data-testid={format!("broadcast-{sender}-{}", broadcast.sent_at.0)}>
            <span class="waiting-label">{ render(message, lang) }</span>
            <span class="waiting-buttons">
                <b aria-hidden="true">{ format!("{sender} →") }</b>
                <>{ for broadcast.messages.iter().map(receiver) }</>
                if broadcast.messages.len() > 1 {
                    <Button id={format!("deliver-all-{first}")} intent={for_all(Action::Deliver)}
                        label={render(&all, lang)}>{ t(lang, key!("manual.all")) }</Button>
                }
                <Button id={format!("drop-all-{first}")} class="quiet" intent={for_all(Action::Drop)}
                    label={render(&drop, lang)}>{ t(lang, key!("message.drop")) }</Button>
            </span>
        </li>
    }
}

/// Returns the test id of a button that delivers a message or fires a timer. It is unique, so it also
/// serves as the button's key.
pub(crate) fn action_id(action: Action) -> String {
    match action {
        Action::Deliver(key) => {
            let (from, to) = (short_name(key.from), short_name(key.to));
            match key.copy {
                0 => format!("deliver-{from}-{to}-{}", key.number),
                copy => format!("deliver-{from}-{to}-{}-{copy}", key.number),
            }
        }
        Action::FireTimer { node, timer } => format!("timer-{}-{timer}", node.display_number()),
        Action::TimeOut(client) => format!("timer-{}", client.letter()),
        _ => unreachable!("manual mode has no button for this action"),
    }
}

fn short_name(endpoint: Endpoint) -> String {
    match endpoint {
        Endpoint::Node(node) => node.display_number().to_string(),
        Endpoint::Client(client) => client.letter().to_string(),
    }
}
