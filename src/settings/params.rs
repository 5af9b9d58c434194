//! The form for protocol parameters, generated from the protocol's description.

use quorate_core::i18n::{render, t};
use quorate_core::{key, say};
use quorate_protocols::params::{ParamKind, ParamSpec, ParamValue};
use quorate_run::PROTOCOLS;
use yew::prelude::*;

use super::Form;
use crate::intersection::overlap_line;
use crate::widgets::chosen_option;
use crate::widgets::number_field::NumberField;

pub fn params(form: &Form) -> Html {
    let lang = form.page.lang;
    html! {
        <>
            <h2 class="eyebrow">{ t(lang, key!("settings.cluster")) }</h2>
            { protocol(form) }
            for param in form.spec.params.iter().filter(|param| !param.hidden) {
                <div key={param.id}>{ field(form, param) }</div>
            }
            { overlap_line(&form.spec, lang) }
        </>
    }
}

/// Renders the protocol picker. Scheduled actions are kept, so that protocols can be compared under
/// the same faults.
fn protocol(form: &Form) -> Html {
    let lang = form.page.lang;
    let onchange = form.change(|scenario, event: Event| {
        if let Some((id, ..)) = PROTOCOLS.get(chosen_option(&event)) {
            scenario.change_protocol(id);
        }
    });
    let here = |id: &str| id == form.scenario.protocol;
    let at = PROTOCOLS.iter().position(|(id, ..)| here(id));
    html! {
        <div class="param">
            <label for="protocol">{ t(lang, key!("settings.protocol")) }</label>
            <select id="protocol" data-testid="protocol" data-at={at.unwrap_or_default().to_string()}
                {onchange}>
                for (id, name, _) in PROTOCOLS {
                    <option key={*id} value={*id} selected={here(id)}>{ t(lang, *name) }</option>
                }
            </select>
        </div>
    }
}

fn field(form: &Form, param: &ParamSpec) -> Html {
    let lang = form.page.lang;
    let refused = refusal(form, param.id);
    let (label, hint) = (t(lang, param.name), t(lang, param.hint));
    let id = format!("param-{}", param.id);
    let set = {
        let (id, spec) = (param.id, form.spec.clone());
        form.change(move |scenario, value: ParamValue| {
            spec.forget_hidden(&mut scenario.params);
            scenario.params.insert(id.to_owned(), value);
        })
    };
    match &param.kind {
        ParamKind::Number { min, max } => html! {
            <NumberField {id} {label} {hint} min={*min} max={*max} value={number(&param.value)} {refused}
                on_change={set.reform(ParamValue::Number)} />
        },
        ParamKind::Switch => {
            let on = param.value == ParamValue::switch(true);
            let onchange = set.reform(move |_: Event| ParamValue::switch(!on));
            html! {
                <label class="switch" title={hint}>
                    <input type="checkbox" role="switch" id={id.clone()} data-testid={id} checked={on}
                        {onchange} />
                    <span>{ label }</span>
                </label>
            }
        }
        // Programs are edited in their own panel.
        ParamKind::Program => Html::default(),
        ParamKind::Choice(words) => {
            let offered: Vec<&'static str> = words.iter().map(|(word, _)| *word).collect();
            let is_chosen = |word: &str| param.value == ParamValue::Word(word.to_owned());
            let at = offered.iter().position(|word| is_chosen(word));
            let at = at.unwrap_or_default().to_string();
            let onchange = set.reform(move |event: Event| {
                let word = offered
                    .get(chosen_option(&event))
                    .copied()
                    .unwrap_or_default();
                ParamValue::Word(word.to_owned())
            });
            html! {
                <div class={classes!("param", refused.is_some().then_some("refused"))} title={hint}>
                    <label for={id.clone()}>{ label }</label>
                    <select id={id.clone()} data-testid={id} data-at={at} {onchange}>
                        for (word, label) in words {
                            <option key={*word} value={*word} selected={is_chosen(word)}>
                                { t(lang, *label) }
                            </option>
                        }
                    </select>
                    <p class="why" role="alert" hidden={refused.is_none()}>
                        { refused.unwrap_or_default() }
                    </p>
                </div>
            }
        }
    }
}

/// Returns the error to show at field `id`. An error appears both at the invalid field and at the
/// field whose change made it invalid.
fn refusal(form: &Form, id: &str) -> Option<String> {
    let bad = form.bad.as_ref()?;
    if bad.id == id {
        return Some(render(&bad.why, form.page.lang));
    }
    let other = form.spec.params.iter().find(|param| param.id == bad.id)?;
    let name = t(form.page.lang, other.name);
    let why = say!("error.then", other = name, why = bad.why.clone());
    (bad.changed.as_deref() == Some(id)).then(|| render(&why, form.page.lang))
}

fn number(value: &ParamValue) -> u32 {
    match value {
        ParamValue::Number(number) => *number,
        ParamValue::Word(_) => 0,
    }
}
