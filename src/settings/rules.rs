//! Switches that disable a protocol rule, to inject a bug on purpose.

use quorate_core::i18n::{Lang, t};
use quorate_core::key;
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::view_model::{ProtocolInfo, SafetyRule};
use quorate_session::{Intent, Tool};
use yew::prelude::*;

use super::SettingsForm;

/// Renders the switches. A broken rule says what it changes and, if `offers_search`, leads to the model checker.
pub fn rules(form: &SettingsForm, offers_search: bool) -> Html {
    let protocol = &form.protocol;
    let lang = form.context.lang;
    html! {
        <div class="rules" hidden={protocol.rules.is_empty()}>
            <h2 class="eyebrow">{ t(lang, key!("settings.rules")) }</h2>
            { for protocol.rules.iter().map(|rule| switch(form, rule, offers_search)) }
        </div>
    }
}

fn switch(form: &SettingsForm, rule: &SafetyRule, offers_search: bool) -> Html {
    let id = rule.id;
    let lang = form.context.lang;
    let disabled = form.scenario.disabled_rules.iter().any(|rule| rule == id);
    let hint_id = format!("rule-{id}-hint");
    let search = (disabled && offers_search).then(|| {
        let (label, intent) = (
            key!("settings.find_counterexample"),
            Intent::OpenTool(Tool::Search),
        );
        html! { <p>{ form.context.button("find-counterexample", "primary", label, intent) }</p> }
    });
    html! {
        <div key={id} class={classes!("rule", disabled.then_some("disabled"))}>
            <label class="switch" title={t(lang, rule.hint)}>
                <input type="checkbox" role="switch" data-testid={format!("rule-{id}")}
                    aria-describedby={hint_id.clone()} data-checked={disabled.to_string()} checked={disabled}
                    onchange={form.context.callback(Intent::DisableRule(id, !disabled))} />
                <span>{ t(lang, rule.name) }</span>
            </label>
            <p class="muted small-text" id={hint_id} hidden={!disabled}>
                { t(lang, rule.hint) }
                <span class="violates">{ affected_properties(&form.protocol, rule.violates, lang) }</span>
            </p>
            <>{ search }</>
        </div>
    }
}

/// Renders the names of the properties that can be violated without a rule.
fn affected_properties(protocol: &ProtocolInfo, ids: &[PropertyId], lang: Lang) -> Html {
    html! {
        for property in protocol.properties.iter().filter(|property| ids.contains(&property.id)) {
            <span key={property.id.as_str()} class="pill neutral">{ t(lang, property.name) }</span>
        }
    }
}
