//! A number input with stepper buttons. Out-of-range input shows the valid range and leaves the
//! value unchanged.

use std::cell::Cell;

use quorate_core::i18n::render;
use quorate_core::msg;
use yew::prelude::*;

use super::field_value;
use crate::context::use_app_context;

#[derive(Clone, PartialEq, Properties)]
pub struct NumberFieldProps {
    /// The input's `id` and `data-testid`.
    pub id: AttrValue,
    pub label: AttrValue,
    #[prop_or_default]
    pub hint: Option<AttrValue>,
    /// A suffix such as `ms` or `%`.
    #[prop_or_default]
    pub unit: Option<AttrValue>,
    pub min: u32,
    pub max: u32,
    /// The amount that the buttons and arrow keys add or subtract.
    #[prop_or(1)]
    pub step: u32,
    pub value: u32,
    /// The value to show, where a file can set one that `value` only approximates, such as 0.5.
    #[prop_or_default]
    pub exact: Option<AttrValue>,
    /// A validation error from the enclosing form.
    #[prop_or_default]
    pub error: Option<AttrValue>,
    pub on_change: Callback<u32>,
    /// Receives whether the text is invalid, for forms with a submit button. If set, valid input is
    /// reported on every keystroke and invalid input stays after blur.
    #[prop_or_default]
    pub on_invalid: Option<Callback<bool>>,
}

#[component]
pub fn NumberField(props: &NumberFieldProps) -> Html {
    let lang = use_app_context().lang;
    // The text while it is being edited.
    let draft = use_state_eq(|| None::<String>);
    let (min, max) = (props.min, props.max);
    let exact = props.exact.as_deref();
    let shown = exact.map_or_else(|| props.value.to_string(), str::to_owned);
    let is_rounded = shown != props.value.to_string();
    let parse = move |text: &str| {
        let number = text.trim().parse::<u32>().ok();
        number.filter(|number| (min..=max).contains(number))
    };

    // The draft's number, if it is valid. A key can arrive before `draft` has been rendered.
    let typed = use_memo((), |()| Cell::new(None::<u32>));

    let oninput = {
        let draft = draft.setter();
        let typed = typed.clone();
        let on_invalid = props.on_invalid.clone();
        let change = props.on_change.clone();
        Callback::from(move |event: InputEvent| {
            let text = field_value(&event);
            let number = parse(&text);
            typed.set(number);
            if let Some(on_invalid) = &on_invalid {
                on_invalid.emit(number.is_none());
                // Report immediately, because the submit button's label shows the value.
                number.into_iter().for_each(|number| change.emit(number));
            }
            draft.set(Some(text));
        })
    };
    // Commit only when editing ends: typing 15 passes through 1, and a change may restart the run.
    let onchange = {
        let draft = draft.setter();
        let change = props.on_change.clone();
        let value = props.value;
        let typed = typed.clone();
        Callback::from(move |event: Event| {
            typed.set(None);
            if let Some(number) = parse(&field_value(&event)) {
                draft.set(None);
                if number != value || is_rounded {
                    change.emit(number);
                }
            }
        })
    };
    // On blur, invalid text reverts to the current value.
    let onblur = {
        let draft = draft.setter();
        let keep_draft = props.on_invalid.is_some();
        let typed = typed.clone();
        Callback::from(move |_: FocusEvent| {
            typed.set(None);
            if !keep_draft {
                draft.set(None);
            }
        })
    };
    // Two quick steps can both arrive before the next render, so they cannot start from `props`.
    let latest = use_mut_ref(|| props.value);
    *latest.borrow_mut() = props.value;
    let force_update = use_force_update();
    // A step starts from the draft if that is valid, and ends it.
    let step = {
        let draft = draft.setter();
        let on_invalid = props.on_invalid.clone();
        let change = props.on_change.clone();
        let amount = props.step;
        Callback::from(move |direction: Direction| {
            draft.set(None);
            if let Some(on_invalid) = &on_invalid {
                on_invalid.emit(false);
            }
            let value = *latest.borrow();
            let start = typed.take().unwrap_or(value);
            let target = match direction {
                Direction::Up => start.saturating_add(amount).min(max),
                Direction::Down => start.saturating_sub(amount).max(min),
            };
            if (min..=max).contains(&target) && (target != value || is_rounded) {
                *latest.borrow_mut() = target;
                change.emit(target);
                // If the owner rejects the value, the props do not change.
                force_update.force_update();
            }
        })
    };
    let is_invalid = draft.as_ref().is_some_and(|text| parse(text).is_none());
    let error_text = if is_invalid {
        Some(render(&msg!("field.range", min = min, max = max), lang))
    } else {
        props.error.as_ref().map(ToString::to_string)
    };
    let text = (*draft).clone().unwrap_or_else(|| shown.clone());
    let error_id = format!("{}-error", props.id);
    html! {
        <div class={classes!("param", error_text.is_some().then_some("invalid"))} title={&props.hint}>
            <label for={&props.id}>{ &props.label }</label>
            <span class="stepper">
                <button type="button" tabindex="-1"
                    aria-label={render(&msg!("field.less", field = &*props.label), lang)}
                    aria-disabled={(props.value <= min && !is_rounded).then_some("true")}
                    onclick={step.reform(|_: MouseEvent| Direction::Down)}>
                    { "−" }
                </button>
                <input id={&props.id} data-testid={&props.id} type="text" inputmode="numeric"
                    autocomplete="off" size="4" role="spinbutton" aria-valuemin={min.to_string()}
                    aria-valuemax={max.to_string()} aria-valuenow={shown}
                    aria-invalid={error_text.is_some().then_some("true")} aria-describedby={error_id.clone()}
                    value={text} {oninput} {onchange} {onblur} onkeydown={arrow_keys(step.clone())} />
                <span class="stepper-unit" hidden={props.unit.is_none()}>
                    { props.unit.clone().unwrap_or_default() }
                </span>
                <button type="button" tabindex="-1"
                    aria-label={render(&msg!("field.more", field = &*props.label), lang)}
                    aria-disabled={(props.value >= max).then_some("true")}
                    onclick={step.reform(|_: MouseEvent| Direction::Up)}>
                    { "+" }
                </button>
            </span>
            <p class="field-error" id={error_id} role="alert" hidden={error_text.is_none()}>
                { error_text.unwrap_or_default() }
            </p>
        </div>
    }
}

#[derive(Clone, Copy)]
enum Direction {
    Up,
    Down,
}

/// Returns a key handler that steps the value with the up and down arrows.
fn arrow_keys(step: Callback<Direction>) -> Callback<KeyboardEvent> {
    Callback::from(move |event: KeyboardEvent| {
        let direction = match event.key().as_str() {
            "ArrowUp" => Direction::Up,
            "ArrowDown" => Direction::Down,
            _ => return,
        };
        event.prevent_default();
        step.emit(direction);
    })
}
