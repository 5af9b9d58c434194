//! The fields in which the user designs a quorum system, and the table of its properties.

use quorate_app::context::{AppContext, Button};
use quorate_app::widgets::{field_value, inline_markup};
use quorate_core::i18n::{TextKey, render};
use quorate_core::{key, msg};
use quorate_session::Intent;
use yew::prelude::*;

use super::rules::size_steppers;
use crate::overlap::design::{Condition, Design, FactRow, Field, Preset};
use crate::overlap::state::{IntersectionIntent, QuorumPicker};

/// About this many characters fit in a line of an expression's field.
const LINE_LENGTH: usize = 38;
const MAX_LINES: usize = 4;

pub(super) fn form(picker: &QuorumPicker, design: &Design, context: &AppContext) -> Html {
    let preset = |preset: Preset| {
        let (id, name) = preset.button();
        html! {
            <Button {id} key={id} intent={Intent::from(IntersectionIntent::SetPreset(preset))}
                pressed={design.preset() == Some(preset)}>
                { context.t(name) }
            </Button>
        }
    };
    let symbols = [
        key!("design.symbol.nodes"),
        key!("design.symbol.write"),
        key!("design.symbol.read"),
    ];
    html! {
        <>
            <div class="design-presets" role="group" aria-label={context.t(key!("design.presets"))}>
                { for Preset::ALL.map(preset) }
            </div>
            { expression_field(design, Field::Write, key!("design.write"), context) }
            { expression_field(design, Field::Read, key!("design.read"), context) }
            <p class="design-syntax">{ inline_markup(context.t(key!("design.syntax"))) }</p>
            if design.is_valid() {
                { size_steppers(picker, symbols, context) }
            }
        </>
    }
}

fn expression_field(design: &Design, field: Field, label: TextKey, context: &AppContext) -> Html {
    let id = field_id(field);
    let text = design.text(field);
    let rows = text.len().div_ceil(LINE_LENGTH).clamp(1, MAX_LINES);
    let (class, placeholder) = match field {
        Field::Read => ("quorum-b", Some(context.t(key!("design.read.same")))),
        _ => ("quorum-a", None),
    };
    html! {
        <div class={classes!("design-expression", class)}>
            <label for={id.clone()}>{ context.t(label) }</label>
            <textarea id={id.clone()} data-testid={id.clone()} rows={rows.to_string()} value={text.to_owned()}
                {placeholder} spellcheck="false" autocomplete="off" autocapitalize="off"
                aria-invalid={design.error(field).map(|_| "true")} aria-describedby={format!("{id}-error")}
                oninput={on_edit(field, context)} />
            { field_error(design, field, context) }
        </div>
    }
}

fn percentage_field(design: &Design, field: Field, label: TextKey, context: &AppContext) -> Html {
    let id = field_id(field);
    html! {
        <label>
            { context.t(label) }
            <input type="text" inputmode="decimal" autocomplete="off" data-testid={id.clone()}
                value={design.text(field).to_owned()} aria-invalid={design.error(field).map(|_| "true")}
                aria-describedby={format!("{id}-error")} oninput={on_edit(field, context)} />
            { "%" }
        </label>
    }
}

fn field_id(field: Field) -> String {
    format!("design-{}", field.param())
}

fn on_edit(field: Field, context: &AppContext) -> Callback<InputEvent> {
    context.on_intent.reform(move |event: InputEvent| {
        Intent::from(IntersectionIntent::Edit(field, field_value(&event)))
    })
}

fn field_error(design: &Design, field: Field, context: &AppContext) -> Html {
    let error = design.error(field).map(|error| render(error, context.lang));
    html! {
        <p class="field-error" id={format!("{}-error", field_id(field))} role="alert" hidden={error.is_none()}>
            { error.unwrap_or_default() }
        </p>
    }
}

pub(super) fn facts(design: &Design, context: &AppContext) -> Html {
    let result = design.result();
    let lang = context.lang;
    let row = |row: FactRow| {
        let span = (row.own.len() == 1).then_some("2");
        html! {
            <tr class={classes!(row.is_number.then_some("number"))}>
                <th scope="row" title={context.t(row.hint)}>{ context.t(row.name) }</th>
                { for row.own.iter().map(|value| html! { <td colspan={span}>{ render(value, lang) }</td> }) }
                <td class="majority">{ render(&row.majority, lang) }</td>
            </tr>
        }
    };
    let condition = |Condition { holds, text }| {
        html! { <p class={classes!("condition", holds.then_some("holds"))}>{ inline_markup(&render(&text, lang)) }</p> }
    };
    let majority = msg!("design.majority", n = result.analysis.nodes);
    html! {
        <section class={classes!("design-facts", (!design.is_valid()).then_some("stale"))} data-testid="design-facts">
            <h2>{ context.t(if design.is_valid() { key!("design.facts") } else { key!("design.facts.stale") }) }</h2>
            <table>
                <thead>
                    <tr>
                        <td />
                        <th scope="col" class="quorum-b">{ context.t(key!("design.reads")) }</th>
                        <th scope="col" class="quorum-a">{ context.t(key!("design.writes")) }</th>
                        <th scope="col" class="majority">{ render(&majority, lang) }</th>
                    </tr>
                </thead>
                <tbody>{ for result.rows().into_iter().map(row) }</tbody>
            </table>
            <div class="design-workload">
                { percentage_field(design, Field::Uptime, key!("design.uptime"), context) }
                { percentage_field(design, Field::ReadShare, key!("design.read_share"), context) }
            </div>
            { field_error(design, Field::Uptime, context) }
            { field_error(design, Field::ReadShare, context) }
            { for result.conditions().map(condition) }
            <Button id="design-run" class="primary" intent={Intent::from(IntersectionIntent::RunDesign)}
                hint={context.t(key!("design.run.hint"))} disabled={!design.is_valid()}>
                { context.t(key!("design.run")) }
            </Button>
        </section>
    }
}
