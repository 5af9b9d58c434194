//! The form for protocol parameters, generated from the protocol's description. The protocol
//! and the number of nodes are chosen in the top bar.

use quorate_core::i18n::{render, t};
use quorate_core::msg;
use quorate_protocol_api::params::{NO, ParamKind, ParamSpec, ParamValue, YES};
use quorate_protocol_api::view_model::{ProtocolInfo, UnsafeSetting};
use quorate_session::Intent;
use quorate_view::stage::cluster_sizes::NODES_PARAM;
use web_sys::HtmlTextAreaElement;
use yew::prelude::*;

use super::SettingsForm;
use crate::widgets::icons::{Icon, outline_icon};
use crate::widgets::number_field::NumberField;
use crate::widgets::{field_value, selected_index};

/// A longer list starts folded. The top bar has the parameters that are changed most often.
const MAX_OPEN_PARAMS: usize = 5;

/// Returns whether the list starts open, because it is short or explains an unsafe setting.
pub fn starts_open(protocol: &ProtocolInfo) -> bool {
    let visible = protocol.params.iter().filter(|param| !param.hidden);
    visible.count() <= MAX_OPEN_PARAMS || !protocol.unsafe_settings.is_empty()
}

pub fn params(form: &SettingsForm) -> Html {
    html! {
        for param in form.protocol.params.iter().filter(|param| !param.hidden) {
            <div key={param.id}>
                if param.id != NODES_PARAM { { field(form, param) } }
                { warnings(form, param.id) }
            </div>
        }
    }
}

fn field(form: &SettingsForm, param: &ParamSpec) -> Html {
    let lang = form.context.lang;
    let error = field_error(form, param.id);
    let label = t(lang, param.name);
    let hint = t(lang, param.hint);
    let id = format!("param-{}", param.id);
    let param_id = param.id;
    let on_intent = &form.context.on_intent;
    let error_line = html! {
        <p class="field-error" role="alert" hidden={error.is_none()}>{ error.clone().unwrap_or_default() }</p>
    };
    match &param.kind {
        ParamKind::Number { min, max } => html! {
            <NumberField {id} {label} {hint} min={*min} max={*max} value={number(&param.value)} {error}
                on_change={on_intent.reform(move |number| Intent::SetParam(param_id, number))} />
        },
        ParamKind::Switch => {
            let on = param.value == ParamValue::switch(true);
            let toggle = Intent::SetChoice(param_id, if on { NO } else { YES });
            html! {
                <>
                    <label class="switch" title={hint}>
                        <input type="checkbox" role="switch" id={id.clone()} data-testid={id}
                            data-checked={on.to_string()} checked={on} onchange={form.context.callback(toggle)} />
                        <span>{ label }</span>
                    </label>
                    { error_line }
                </>
            }
        }
        // Programs are edited in their own panel.
        ParamKind::Program => Html::default(),
        ParamKind::Quorums => {
            let text = match &param.value {
                ParamValue::Text(text) => text.clone(),
                ParamValue::Number(number) => number.to_string(),
            };
            let on_change = on_intent.reform(move |text| Intent::SetText(param_id, text));
            html! {
                <div class={classes!("param", "expression", error.is_some().then_some("invalid"))} title={hint}>
                    <label for={id.clone()}>{ label }</label>
                    <ExpressionField {id} {text} has_error={error.is_some()} {on_change} />
                    { error_line }
                </div>
            }
        }
        ParamKind::Choice(choices) => {
            let ids: Vec<&'static str> = choices.iter().map(|(choice, _)| *choice).collect();
            let is_chosen = |choice: &str| param.value == ParamValue::Text(choice.to_owned());
            let index = ids.iter().position(|choice| is_chosen(choice));
            let index = index.unwrap_or_default().to_string();
            let onchange = on_intent.reform(move |event: Event| {
                let choice = ids.get(selected_index(&event)).copied().unwrap_or_default();
                Intent::SetChoice(param_id, choice)
            });
            html! {
                <div class={classes!("param", error.is_some().then_some("invalid"))} title={hint}>
                    <label for={id.clone()}>{ label }</label>
                    <select id={id.clone()} data-testid={id} data-selected-index={index} {onchange}>
                        for (choice, label) in choices {
                            <option key={*choice} value={*choice} selected={is_chosen(choice)}>
                                { t(lang, *label) }
                            </option>
                        }
                    </select>
                    { error_line }
                </div>
            }
        }
    }
}

#[derive(PartialEq, Properties)]
struct ExpressionFieldProps {
    id: AttrValue,
    /// The expression that the run has.
    text: AttrValue,
    has_error: bool,
    on_change: Callback<String>,
}

/// A field that keeps a rejected expression for exactly as long as its error is shown.
#[component]
fn ExpressionField(props: &ExpressionFieldProps) -> Html {
    let field = use_node_ref();
    use_effect_with(
        (field.clone(), props.text.clone(), props.has_error),
        |(field, text, has_error)| {
            if let Some(field) = field.cast::<HtmlTextAreaElement>().filter(|_| !has_error) {
                field.set_value(text);
            }
        },
    );
    let onchange = props.on_change.reform(|event: Event| field_value(&event));
    html! {
        <textarea ref={field} id={&props.id} data-testid={&props.id} rows="3" spellcheck="false"
            defaultvalue={props.text.clone()} {onchange} />
    }
}

/// Explains each unsafe setting below the last of its fields.
fn warnings(form: &SettingsForm, id: &str) -> Html {
    let protocol = &form.protocol;
    let belongs_here = |setting: &&UnsafeSetting| {
        let mut visible = protocol.params.iter().filter(|param| !param.hidden);
        let last = visible.rfind(|param| setting.params.contains(&param.id));
        last.is_some_and(|param| param.id == id)
    };
    html! {
        for setting in protocol.unsafe_settings.iter().filter(belongs_here) {
            <p key={setting.name.name()} class="unsafe-setting" data-testid="settings-unsafe">
                { outline_icon(Icon::Warning) }<span>{ t(form.context.lang, setting.hint) }</span>
            </p>
        }
    }
}

/// Returns the error to show at field `id`. An error appears both at the invalid field and at the
/// field whose change made it invalid.
fn field_error(form: &SettingsForm, id: &str) -> Option<String> {
    let error = form.error.as_ref()?;
    if error.id == id {
        return Some(render(&error.reason, form.context.lang));
    }
    let other = form
        .protocol
        .params
        .iter()
        .find(|param| param.id == error.id)?;
    let name = t(form.context.lang, other.name);
    let reason = msg!(
        "error.conflicting_param",
        other = name,
        reason = error.reason.clone()
    );
    (error.changed.as_deref() == Some(id)).then(|| render(&reason, form.context.lang))
}

fn number(value: &ParamValue) -> u32 {
    match value {
        ParamValue::Number(number) => *number,
        ParamValue::Text(_) => 0,
    }
}
