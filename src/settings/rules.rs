//! Switches that disable a protocol rule, to inject a bug on purpose.

use quorate_core::i18n::{Lang, t};
use quorate_core::key;
use quorate_protocols::PropertyId;
use quorate_protocols::view_model::{Rule, Spec};
use quorate_session::Intent;
use yew::prelude::*;

use super::Form;

pub fn rules(form: &Form) -> Html {
    let (spec, lang) = (&form.spec, form.page.lang);
    html! {
        <div class="rules" hidden={spec.rules.is_empty()}>
            <h2 class="eyebrow">{ t(lang, key!("settings.rules")) }</h2>
            <p class="soft small-text">{ t(lang, key!("settings.articles")) }</p>
            { for spec.rules.iter().map(|rule| switch(form, rule)) }
        </div>
    }
}

fn switch(form: &Form, rule: &Rule) -> Html {
    let (id, lang) = (rule.id, form.page.lang);
    let broken = form.scenario.broken_rules.iter().any(|rule| rule == id);
    let hint_id = format!("rule-{id}-hint");
    html! {
        <div key={id} class={classes!("rule", broken.then_some("broken"))}>
            <label class="switch">
                <input type="checkbox" role="switch" data-testid={format!("rule-{id}")}
                    aria-describedby={hint_id.clone()} data-on={broken.to_string()} checked={broken}
                    onchange={form.page.wants(Intent::BreakRule(id, !broken))} />
                <span>{ t(lang, rule.name) }</span>
            </label>
            <p class="soft small-text" id={hint_id}>
                { t(lang, rule.hint) }
                <span class="breaks">{ threatened(&form.spec, rule.breaks, lang) }</span>
            </p>
        </div>
    }
}

/// Renders the names of the properties that can be violated without a rule.
fn threatened(spec: &Spec, ids: &[PropertyId], lang: Lang) -> Html {
    html! {
        for promise in spec.promises.iter().filter(|promise| ids.contains(&promise.id)) {
            <span key={promise.id.as_str()} class="pill plain">{ t(lang, promise.name) }</span>
        }
    }
}
