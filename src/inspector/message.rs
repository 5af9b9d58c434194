//! The message panel: contents, cause, delivery status, and controls to deliver, drop, delay or
//! duplicate it.

use quorate_core::i18n::{Lang, headline, render, span, t};
use quorate_core::ids::Micros;
use quorate_core::{key, say};
use quorate_run::view_model::{Fate, Loss, MessageDetail};
use quorate_session::Intent;
use quorate_sim::action::Action;
use yew::prelude::*;

use super::{field_rows, row};
use crate::context::{Button, use_page};
use crate::widgets::{peer_name, tone_class};

const DELAY_BY: Micros = Micros::from_millis(200);

#[derive(Properties, PartialEq)]
pub struct MessagePanelProps {
    pub detail: MessageDetail,
    pub now: Micros,
}

#[component]
pub fn MessagePanel(props: &MessagePanelProps) -> Html {
    let (detail, now) = (&props.detail, props.now);
    let lang = use_page().lang;
    let key = detail.key;
    // Only a message in flight can be changed.
    let elsewhere = now < detail.sent || detail.due <= now;
    let settled = elsewhere || matches!(detail.fate, Fate::Delivered(_) | Fate::Lost(..));
    // Seek to just after the event that sent the message.
    let cause = detail.cause.step + 1;
    let (class, fate) = match now < detail.sent {
        true => ("plain", t(lang, key!("fate.not_sent")).to_owned()),
        false => fate(detail.fate, detail.due, now, lang),
    };
    html! {
        <>
            <div class="panel-head">
                <h2>{ render(&detail.face.label, lang) }</h2>
                <span class={classes!("pill", class)} data-testid="fate">{ fate }</span>
            </div>
            <p class={classes!("route", tone_class(detail.face.tone))}>
                { peer_name(key.from, lang) }
                { " → " }
                { peer_name(key.to, lang) }
                <span class="pill plain" hidden={key.copy == 0}>{ t(lang, key!("message.copy")) }</span>
            </p>
            <div class="actions">
                <Button id="deliver" wants={Intent::Act(Action::DeliverNow(key))} class="primary"
                    disabled={settled}>
                    { t(lang, key!("message.deliver")) }
                </Button>
                <Button id="drop" wants={Intent::Act(Action::Drop(key))} class="danger" disabled={settled}>
                    { t(lang, key!("message.drop")) }
                </Button>
                <Button id="delay" wants={Intent::Act(Action::Delay { message: key, by: DELAY_BY })}
                    disabled={settled}>
                    { render(&say!("message.delay", by = DELAY_BY), lang) }
                </Button>
                <Button id="duplicate" wants={Intent::Act(Action::Duplicate(key))} disabled={settled}>
                    { t(lang, key!("message.duplicate")) }
                </Button>
            </div>
            <dl>
                { field_rows(&detail.face.fields, lang) }
                { row(t(lang, key!("message.sent")), span(detail.sent, lang)) }
                { row(t(lang, key!("message.due")), span(detail.due, lang)) }
            </dl>
            <h2 class="eyebrow">{ t(lang, key!("message.cause")) }</h2>
            <Button id="cause" wants={Intent::GoToStep(cause)} class="jump">
                <span>{ headline(&detail.cause.what, lang) }</span>
                <span class="soft">{ span(detail.cause.at, lang) }</span>
            </Button>
        </>
    }
}

/// Returns the CSS class and the label for a delivery status.
fn fate(fate: Fate, due: Micros, now: Micros, lang: Lang) -> (&'static str, String) {
    match fate {
        // Due at exactly the current time, while playback is paused.
        Fate::UnderWay if due <= now => ("yes", t(lang, key!("fate.arrives")).to_owned()),
        Fate::UnderWay => {
            let left = due.minus(now);
            ("wait", render(&say!("fate.under_way", left = left), lang))
        }
        Fate::AtTheDoor => ("wait", t(lang, key!("fate.at_the_door")).to_owned()),
        Fate::Delivered(at) => ("ok", render(&say!("fate.delivered", at = at), lang)),
        Fate::Lost(at, loss) => {
            let why = match loss {
                Loss::Chance => say!("fate.lost_by_chance", at = at),
                Loss::Cut => say!("fate.lost_by_cut", at = at),
                Loss::ReceiverDown => say!("fate.lost_receiver_down", at = at),
                Loss::Dropped => say!("fate.lost_dropped", at = at),
            };
            ("bad", render(&why, lang))
        }
    }
}
