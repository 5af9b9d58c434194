//! The format and option controls of the export dialog.

use quorate_core::i18n::{Lang, TextKey, t};
use quorate_core::key;
use quorate_render::export::TimeSpan;
use quorate_render::export::options::{ExportKind, ExportOptions, RangeMode};
use yew::prelude::*;

use crate::widgets::number_field::NumberField;

/// One day: the upper bound of the time fields.
const MAX_TIME_MS: u32 = 86_400_000;
const MAX_EVENTS: u32 = 100_000;

/// Renders the list of export formats with their descriptions.
pub(crate) fn format_list(
    lang: Lang,
    current: ExportOptions,
    on_change: &Callback<ExportOptions>,
) -> Html {
    let option = |kind: ExportKind| {
        let (name, description) = kind.text_keys();
        let selected = kind == current.kind;
        let on_select = on_change.reform(move |_: Event| ExportOptions { kind, ..current });
        html! {
            <label key={kind.id()} class={classes!("files-option", selected.then_some("selected"))}>
                <input type="radio" name="files-formats" data-testid={format!("export-{}", kind.id())}
                    checked={selected} onchange={on_select} />
                <span>
                    <b>{ t(lang, name) }</b>
                    <span class="files-description">{ t(lang, description) }</span>
                </span>
            </label>
        }
    };
    html! {
        <fieldset class="files-formats">
            <legend class="sr-only">{ t(lang, key!("export.format")) }</legend>
            { for ExportKind::ALL.map(option) }
        </fieldset>
    }
}

/// Renders the options of the selected format. `span` is the currently selected part of the run.
pub(crate) fn options(
    lang: Lang,
    current: ExportOptions,
    span: TimeSpan,
    on_change: &Callback<ExportOptions>,
) -> Html {
    let toggle_collapsed = on_change.reform(move |_: Event| ExportOptions {
        collapse_background: !current.collapse_background,
        ..current
    });
    let toggle_assertions = on_change.reform(move |_: Event| ExportOptions {
        include_expectations: !current.include_expectations,
        ..current
    });
    let toggle_captions = on_change.reform(move |_: Event| ExportOptions {
        narrate: !current.narrate,
        ..current
    });
    html! {
        <>
            if current.kind.has_span() {
                { range_controls(lang, current, span, on_change) }
            }
            if current.kind == ExportKind::Gif {
                { switch(
                    "export-captions",
                    t(lang, key!("export.animation.narrate")),
                    current.narrate,
                    toggle_captions,
                ) }
            }
            if current.kind == ExportKind::Sequence {
                { switch(
                    "export-collapse",
                    t(lang, key!("export.fold")),
                    current.collapse_background,
                    toggle_collapsed,
                ) }
            }
            if current.kind == ExportKind::Scenario {
                { switch(
                    "export-assertions",
                    t(lang, key!("export.expect")),
                    current.include_expectations,
                    toggle_assertions,
                ) }
            }
        </>
    }
}

fn switch(id: &'static str, label: &'static str, on: bool, on_toggle: Callback<Event>) -> Html {
    html! {
        <label class="files-switch">
            <input type="checkbox" data-testid={id} checked={on} onchange={on_toggle} />
            <span>{ label }</span>
        </label>
    }
}

fn range_controls(
    lang: Lang,
    current: ExportOptions,
    span: TimeSpan,
    on_change: &Callback<ExportOptions>,
) -> Html {
    let button = |(mode, id, label): (RangeMode, &str, TextKey)| {
        let on_select = on_change.reform(move |_: MouseEvent| current.with_range_mode(mode, span));
        html! {
            <button key={id} type="button" data-testid={format!("export-range-{id}")}
                aria-pressed={(mode == current.range_mode).to_string()} onclick={on_select}>
                { t(lang, label) }
            </button>
        }
    };
    html! {
        <fieldset class="files-range">
            <legend>{ t(lang, key!("export.range")) }</legend>
            <div class="segmented-control">{ for RangeMode::ALL.map(button) }</div>
            if current.range_mode == RangeMode::LastEvents {
                <NumberField id="export-last-count" label={t(lang, key!("export.last"))} min={1} max={MAX_EVENTS}
                    value={current.event_count}
                    on_change={on_change.reform(move |event_count| ExportOptions { event_count, ..current })} />
            }
            if current.range_mode == RangeMode::Between {
                <div class="files-times">
                    <NumberField id="export-from" label={t(lang, key!("export.from"))} min={0} max={MAX_TIME_MS}
                        value={current.from_ms}
                        on_change={on_change.reform(move |from_ms| ExportOptions { from_ms, ..current })} />
                    <NumberField id="export-to" label={t(lang, key!("export.to"))} min={0} max={MAX_TIME_MS}
                        value={current.to_ms}
                        on_change={on_change.reform(move |to_ms| ExportOptions { to_ms, ..current })} />
                </div>
            }
        </fieldset>
    }
}
