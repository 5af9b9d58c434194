//! Lists of variables and message fields, each with its name, value and explanation.

use quorate_core::i18n::{Lang, TextKey, render, t};
use quorate_core::key;
use quorate_protocol_api::fields::InspectorField;
use quorate_view::facts::contents::NodeState;
use yew::prelude::*;

/// Renders a node's persistent and volatile variables in separate sections.
pub(super) fn node_state(state: &NodeState, disk_lost: bool, lang: Lang) -> Html {
    let persistent_note = if disk_lost {
        key!("node.persistent.wiped")
    } else {
        key!("node.persistent.hint")
    };
    let volatile_note = match state.volatile {
        Some(_) => key!("node.volatile.hint"),
        None => key!("node.volatile.lost"),
    };
    html! {
        <>
            { section("persistent-state", key!("node.persistent"), persistent_note, Some(&state.durable), lang) }
            { section("volatile-state", key!("node.volatile"), volatile_note, state.volatile.as_deref(), lang) }
        </>
    }
}

fn section(
    test_id: &'static str,
    title: TextKey,
    note: TextKey,
    fields: Option<&[InspectorField]>,
    lang: Lang,
) -> Html {
    html! {
        <div class="state-section" data-testid={test_id}>
            <header>
                <h3 class="eyebrow">{ t(lang, title) }</h3>
                <span class="muted">{ t(lang, note) }</span>
            </header>
            if fields.is_some_and(<[_]>::is_empty) {
                <p class="muted">{ t(lang, key!("node.no_state")) }</p>
            }
            { field_list(fields.unwrap_or_default(), lang) }
        </div>
    }
}

pub(super) fn field_list(fields: &[InspectorField], lang: Lang) -> Html {
    html! {
        <dl hidden={fields.is_empty()}>
            for (index, field) in fields.iter().enumerate() {
                <div key={index} class="variable" data-name={field.name.clone()}>
                    <dt><code>{ field.name.clone() }</code></dt>
                    <dd class="variable-value">
                        for value in &field.values {
                            <div>{ render(value, lang) }</div>
                        }
                    </dd>
                    <dd class="variable-explanation muted">{ t(lang, field.explanation) }</dd>
                </div>
            }
        </dl>
    }
}
