//! The buttons that lie over a client's card on the stage: Write and Read, or Let it time out.

use quorate_core::i18n::{format_assignment, render};
use quorate_core::ids::ClientId;
use quorate_core::op::Key;
use quorate_core::{key, msg};
use quorate_render::geometry::Rect;
use quorate_session::suggestion::FilledButton;
use quorate_session::{Intent, RequestDraft, RequestKind};
use yew::prelude::*;

use super::hooks::use_placement;
use crate::browser::prefs;
use crate::context::{Button, use_app_context};

const MOUSE_HEIGHT_PX: f64 = 30.0;
const TOUCH_HEIGHT_PX: f64 = 44.0;
const FONT_SIZE_PX: f64 = 14.0;

/// The requests that every client offers.
#[derive(Clone, Copy, PartialEq)]
pub struct ClientRequests {
    pub key: Key,
    /// The value of the next write.
    pub next_value: u32,
    pub supports_read: bool,
    pub can_choose_replicas: bool,
    /// The request whose replicas are being chosen.
    pub draft: Option<RequestDraft>,
    pub filled: FilledButton,
}

/// Returns the minimum height of the buttons for the primary pointing device.
pub(super) fn button_height_px() -> f64 {
    if prefs::media_matches(prefs::TOUCH_QUERY) {
        TOUCH_HEIGHT_PX
    } else {
        MOUSE_HEIGHT_PX
    }
}

#[derive(PartialEq, Properties)]
pub(super) struct ClientButtonsProps {
    pub client: ClientId,
    pub requests: ClientRequests,
    /// Position in CSS pixels.
    pub bounds: Rect,
    /// Whether the client's request can only time out, unless the user repairs something.
    pub is_held: bool,
    pub has_two_rows: bool,
    /// The stage's pixels per unit, with which the text grows.
    pub scale: f64,
}

#[component]
pub(super) fn ClientButtons(props: &ClientButtonsProps) -> Html {
    let context = use_app_context();
    let client = props.client;
    let requests = props.requests;
    let root = use_placement(props.bounds, FONT_SIZE_PX * props.scale.max(1.0));
    let write = context.t(key!("client.write"));
    let write_value = format!(
        "{write} {}",
        format_assignment(requests.key, requests.next_value)
    );
    let read = context.t(key!("client.read"));
    // Write and Read would ignore the replicas that have been chosen.
    let disabled = requests.draft.is_some();
    let choose = |kind: RequestKind| {
        let (label, hint) = match kind {
            RequestKind::Write => (key!("client.write_to"), key!("client.write_to_hint")),
            RequestKind::Read => (key!("client.read_from"), key!("client.read_from_hint")),
        };
        let draft = RequestDraft { client, kind };
        let pressed = requests.draft == Some(draft);
        html! {
            if requests.can_choose_replicas {
                <Button id={draft_button_id(draft)} {pressed} hint={context.t(hint)}
                    intent={Intent::ChooseReplicas((!pressed).then_some(draft))}>{ context.t(label) }</Button>
            }
        }
    };
    let class = classes!(
        "client-buttons",
        requests.can_choose_replicas.then_some("with-replicas"),
        props.is_held.then_some("held"),
        props.has_two_rows.then_some("two-rows")
    );
    let fill = |button| classes!((requests.filled == button).then_some("primary"));
    let fill_first = |button| classes!(fill(button), fill(FilledButton::FirstOfEachClient));
    // Both are the same element, so that the focus stays on it when a write becomes blocked.
    let first = if props.is_held {
        html! {
            <Button id="hold-time-out" class={fill_first(FilledButton::TimeOut)} intent={Intent::Play(true)}>
                { context.t(key!("hold.time_out")) }
            </Button>
        }
    } else {
        html! {
            <Button id={format!("write-{}", client.letter())} class={fill_first(FilledButton::Write(client))}
                intent={Intent::Write(client)} {disabled}>
                // There is no room for the value beside a second button. As the button's own tooltip, it would be
                // spoken after each press, and taken for the value that was just written.
                <span title={write_value.clone()}>
                    { if requests.supports_read { write } else { write_value.as_str() } }
                </span>
            </Button>
        }
    };
    html! {
        <div {class} role="group" ref={root} data-testid={props.is_held.then_some("hold")}
            aria-label={render(&msg!("stage.client", client = client), context.lang)}>
            { first }
            if !props.is_held {
                { choose(RequestKind::Write) }
            }
            // A write to too few replicas is blocked on purpose, so that its client can read what it has left.
            if !props.is_held || requests.can_choose_replicas {
                if requests.supports_read {
                    <Button id={format!("read-{}", client.letter())} class={fill(FilledButton::Read(client))}
                        intent={Intent::Read(client)} {disabled}>
                        { read }
                    </Button>
                }
                { choose(RequestKind::Read) }
            }
        </div>
    }
}

/// Returns the test id of the button that starts `draft`.
pub(crate) fn draft_button_id(draft: RequestDraft) -> String {
    let name = match draft.kind {
        RequestKind::Write => "write-to",
        RequestKind::Read => "read-from",
    };
    format!("{name}-{}", draft.client.letter())
}
