//! The row of requests in the full status.

use quorate_core::i18n::render;
use quorate_core::key;
use quorate_core::op::RequestId;
use quorate_session::{Intent, Panel};
use quorate_view::spotlight::request_row::{EntryTone, RequestRow};
use yew::prelude::*;

use crate::context::{Button, use_app_context};

/// A longer row cannot be taken in at a glance.
const MAX_ENTRIES: usize = 7;

#[derive(Properties, PartialEq)]
pub(super) struct RequestRowProps {
    pub row: RequestRow,
    pub chosen: Option<RequestId>,
    pub is_interactive: bool,
}

#[component]
pub(super) fn RequestRowView(props: &RequestRowProps) -> Html {
    let context = use_app_context();
    let lang = context.lang;
    let disabled = !props.is_interactive;
    let row = props.row.clone();
    let row = row.folded_until(|row| row.entries.len() <= MAX_ENTRIES);
    let entries = row.entries.iter().map(|entry| {
        let pressed = props.chosen == Some(entry.id);
        let (intent, hint) = if pressed {
            (Intent::ReturnToPresent, key!("requests.back"))
        } else {
            (Intent::ShowRequest(entry.id), key!("requests.show"))
        };
        html! {
            <li key={format!("{}-{}", entry.id.client.0, entry.id.number)}>
                <Button id="request" class={tone_class(entry.tone)} {intent}
                    hint={props.is_interactive.then(|| context.t(hint))} {pressed} {disabled}>
                    <b>{ render(&entry.title(), lang) }</b>{ " " }{ render(&entry.summary(), lang) }
                </Button>
            </li>
        }
    });
    html! {
        <ul class={classes!("request-row", row.is_ordered.then_some("ordered"))} data-testid="requests"
            aria-label={context.t(key!("requests.label"))}>
            if let Some(label) = row.folded_label() {
                <li class="folded">
                    <Button id="requests-folded" intent={Intent::Panel(Some(Panel::Check))}
                        hint={context.t(key!("history.title"))} {disabled}>
                        { render(&label, lang) }
                    </Button>
                </li>
            }
            <>{ for entries }</>
        </ul>
    }
}

fn tone_class(tone: EntryTone) -> &'static str {
    match tone {
        EntryTone::Current => "is-current",
        EntryTone::Done => "is-done",
        EntryTone::Read => "is-read",
        EntryTone::Pending => "is-pending",
        EntryTone::Failed => "is-failure",
    }
}
