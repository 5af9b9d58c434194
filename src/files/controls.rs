//! The format and option controls of the export dialog.

use quorate_core::i18n::{Lang, TextKey, t};
use quorate_core::key;
use quorate_render::export::Span;
use quorate_render::export::options::{Choice, Part, What};
use yew::prelude::*;

use crate::widgets::number_field::NumberField;

/// One day: the upper bound of the time fields.
const MS_MAX: u32 = 86_400_000;
const EVENTS_MAX: u32 = 100_000;

/// Renders the list of export formats with their descriptions.
pub fn what_list(lang: Lang, choice: Choice, set: &Callback<Choice>) -> Html {
    let option = |what: What| {
        let (name, about) = what.texts();
        let chosen = what == choice.what;
        let choose = set.reform(move |_: Event| Choice { what, ..choice });
        html! {
            <label key={what.word()} class={classes!("files-option", chosen.then_some("chosen"))}>
                <input type="radio" name="files-what" data-testid={format!("export-{}", what.word())}
                    checked={chosen} onchange={choose} />
                <span>
                    <b>{ t(lang, name) }</b>
                    <span class="files-for">{ t(lang, about) }</span>
                </span>
            </label>
        }
    };
    html! {
        <fieldset class="files-what">
            <legend class="sr-only">{ t(lang, key!("export.what")) }</legend>
            { for What::ALL.map(option) }
        </fieldset>
    }
}

/// Renders the options of the selected format. `span` is the currently selected part of the run.
pub fn options(lang: Lang, choice: Choice, span: Span, set: &Callback<Choice>) -> Html {
    let fold = set.reform(move |_: Event| Choice {
        folded: !choice.folded,
        ..choice
    });
    let expect = set.reform(move |_: Event| Choice {
        expect: !choice.expect,
        ..choice
    });
    let tells = set.reform(move |_: Event| Choice {
        tells: !choice.tells,
        ..choice
    });
    html! {
        <>
            if choice.what.has_span() {
                { parts(lang, choice, span, set) }
            }
            if choice.what == What::Film {
                <>
                    <NumberField id="export-seconds" label={t(lang, key!("export.film.length"))} min={1} max={30}
                        value={choice.seconds}
                        on_change={set.reform(move |seconds| Choice { seconds, ..choice })} />
                    { switch("export-tells", t(lang, key!("export.film.tells")), choice.tells, tells) }
                </>
            }
            if choice.what == What::Sequence {
                { switch("export-folded", t(lang, key!("export.fold")), choice.folded, fold) }
            }
            if choice.what == What::Scenario {
                { switch("export-expect", t(lang, key!("export.expect")), choice.expect, expect) }
            }
        </>
    }
}

fn switch(id: &'static str, label: &'static str, on: bool, flip: Callback<Event>) -> Html {
    html! {
        <label class="files-switch">
            <input type="checkbox" data-testid={id} checked={on} onchange={flip} />
            <span>{ label }</span>
        </label>
    }
}

fn parts(lang: Lang, choice: Choice, span: Span, set: &Callback<Choice>) -> Html {
    let button = |(part, word, label): (Part, &str, TextKey)| {
        let choose = set.reform(move |_: MouseEvent| choice.of_part(part, span));
        html! {
            <button key={word} type="button" data-testid={format!("export-part-{word}")}
                aria-pressed={(part == choice.part).to_string()} onclick={choose}>
                { t(lang, label) }
            </button>
        }
    };
    html! {
        <fieldset class="files-part">
            <legend>{ t(lang, key!("export.part")) }</legend>
            <div class="seg">{ for Part::ALL.map(button) }</div>
            if choice.part == Part::Last {
                <NumberField id="export-last-count" label={t(lang, key!("export.last"))} min={1} max={EVENTS_MAX}
                    value={choice.last} on_change={set.reform(move |last| Choice { last, ..choice })} />
            }
            if choice.part == Part::Between {
                <div class="files-times">
                    <NumberField id="export-from" label={t(lang, key!("export.from"))} min={0} max={MS_MAX}
                        value={choice.from_ms}
                        on_change={set.reform(move |from_ms| Choice { from_ms, ..choice })} />
                    <NumberField id="export-to" label={t(lang, key!("export.to"))} min={0} max={MS_MAX}
                        value={choice.to_ms} on_change={set.reform(move |to_ms| Choice { to_ms, ..choice })} />
                </div>
            }
        </fieldset>
    }
}
