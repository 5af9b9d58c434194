//! The message panel: contents, cause, delivery status, and controls to deliver, drop, delay or
//! duplicate it.

use quorate_core::i18n::{Lang, format_duration, render, render_capitalized, t};
use quorate_core::ids::Micros;
use quorate_core::{key, msg};
use quorate_session::Intent;
use quorate_sim::action::Action;
use quorate_view::diagram::MessageDetail;
use quorate_view::facts::contents::MessageContents;
use quorate_view::facts::{DeliveryStatus, LossReason};
use yew::prelude::*;

use super::fields::field_list;
use super::row;
use crate::context::{Button, use_app_context};
use crate::widgets::{color_class, endpoint_name};

const DELAY_BY: Micros = Micros::from_millis(200);

#[derive(Properties, PartialEq)]
pub(crate) struct MessagePanelProps {
    pub detail: MessageDetail,
    pub contents: MessageContents,
    pub now: Micros,
}

#[component]
pub(crate) fn MessagePanel(props: &MessagePanelProps) -> Html {
    let detail = &props.detail;
    let now = props.now;
    let lang = use_app_context().lang;
    let key = detail.key;
    // Only a message in flight can be changed.
    let not_in_flight = now < detail.sent_at || detail.due.is_some_and(|due| due <= now);
    let is_immutable = not_in_flight
        || matches!(
            detail.status,
            DeliveryStatus::Delivered(_) | DeliveryStatus::Lost(..)
        );
    // Seek to just after the event that sent the message.
    let cause = detail.cause.step + 1;
    let (class, status) = if now < detail.sent_at {
        ("neutral", t(lang, key!("delivery.not_sent")).to_owned())
    } else {
        delivery_status(detail.status, detail.due, now, lang)
    };
    html! {
        <>
            <div class="panel-head">
                <h2>{ render(&detail.view.label, lang) }</h2>
                <span class={classes!("pill", "delivery-status", class)} data-testid="delivery-status">{ status }</span>
            </div>
            <p class={classes!("route", color_class(detail.view.kind.color()))}>
                { endpoint_name(key.from, lang) }
                { " → " }
                { endpoint_name(key.to, lang) }
                <span class="pill neutral" hidden={key.copy == 0}>{ t(lang, key!("message.copy")) }</span>
            </p>
            <p class="muted" data-testid="message-explanation">{ t(lang, props.contents.explanation) }</p>
            <div class="actions">
                <Button id="deliver" intent={Intent::ApplyAction(Action::DeliverNow(key))} class="primary"
                    disabled={is_immutable}>
                    { t(lang, key!("message.deliver")) }
                </Button>
                <Button id="drop" intent={Intent::ApplyAction(Action::Drop(key))} class="danger"
                    disabled={is_immutable}>
                    { t(lang, key!("message.drop")) }
                </Button>
                <Button id="delay" intent={Intent::ApplyAction(Action::Delay { message: key, by: DELAY_BY })}
                    disabled={is_immutable || detail.due.is_none()}>
                    { render(&msg!("message.delay", duration = DELAY_BY), lang) }
                </Button>
                <Button id="duplicate" intent={Intent::ApplyAction(Action::Duplicate(key))} disabled={is_immutable}>
                    { t(lang, key!("message.duplicate")) }
                </Button>
            </div>
            { field_list(&props.contents.fields, lang) }
            <dl>
                { row(t(lang, key!("message.sent")), format_duration(detail.sent_at, lang)) }
                if let Some(due) = detail.due {
                    { row(t(lang, key!("message.due")), format_duration(due, lang)) }
                }
            </dl>
            <h2 class="eyebrow">{ t(lang, key!("message.cause")) }</h2>
            <Button id="cause" intent={Intent::GoToStep(cause)} class="jump">
                <span>{ render_capitalized(&detail.cause.description, lang) }</span>
                <span class="muted">{ format_duration(detail.cause.at, lang) }</span>
            </Button>
        </>
    }
}

/// Returns the CSS class and the label for a delivery status.
fn delivery_status(
    status: DeliveryStatus,
    due: Option<Micros>,
    now: Micros,
    lang: Lang,
) -> (&'static str, String) {
    match status {
        DeliveryStatus::InFlight => match due.map(|due| due.saturating_sub(now)) {
            None => ("pending", t(lang, key!("delivery.waiting")).to_owned()),
            // Due at exactly the current time, while playback is paused.
            Some(Micros::ZERO) => ("success", t(lang, key!("delivery.arrives")).to_owned()),
            Some(remaining) => (
                "pending",
                render(&msg!("delivery.in_flight", duration = remaining), lang),
            ),
        },
        DeliveryStatus::Deferred => ("pending", t(lang, key!("delivery.queued")).to_owned()),
        DeliveryStatus::Delivered(at) => (
            "success",
            render(&msg!("delivery.delivered", time = at), lang),
        ),
        DeliveryStatus::Lost(at, loss) => {
            let reason = match loss {
                LossReason::Random => msg!("delivery.lost_randomly", time = at),
                LossReason::Cut => msg!("delivery.lost_by_cut", time = at),
                LossReason::ReceiverDown => msg!("delivery.lost_receiver_down", time = at),
                LossReason::Overflow => msg!("delivery.lost_by_overflow", time = at),
                LossReason::Dropped => msg!("delivery.lost_dropped", time = at),
            };
            ("danger", render(&reason, lang))
        }
    }
}
