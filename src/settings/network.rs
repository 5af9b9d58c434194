//! Network settings: the latency distribution, loss, duplication and reordering.

use std::ops::RangeInclusive;

use quorate_core::i18n::{TextKey, t};
use quorate_core::ids::Micros;
use quorate_core::key;
use quorate_sim::delay::Delay;
use quorate_sim::scenario::NetworkSettings;
use yew::prelude::*;

use super::Form;
use crate::widgets::number_field::NumberField;
use crate::widgets::{Switch, chosen_option};

const DELAY_MAX: u32 = 10_000;

/// Returns the distribution at an index of [`SHAPES`], with default parameters.
fn shape(at: usize) -> Delay {
    let ms = Micros::from_millis;
    match at {
        0 => Delay::Fixed(ms(50)),
        1 => Delay::default(),
        2 => Delay::Exponential {
            min: ms(10),
            mean: ms(40),
        },
        _ => Delay::LogNormal {
            median: ms(40),
            spread_permille: 500,
        },
    }
}

fn shape_index(delay: Delay) -> usize {
    match delay {
        Delay::Fixed(_) => 0,
        Delay::Uniform { .. } => 1,
        Delay::Exponential { .. } => 2,
        Delay::LogNormal { .. } => 3,
    }
}

const SHAPES: [TextKey; 4] = [
    key!("network.fixed"),
    key!("network.uniform"),
    key!("network.exponential"),
    key!("network.log_normal"),
];

pub fn network(form: &Form) -> Html {
    let lang = form.page.lang;
    let network = form.scenario.network;
    let on_shape = form.change(|scenario, event: Event| {
        scenario.network.delay = shape(chosen_option(&event));
    });
    let on_reorder = form.change(|scenario, _: Event| {
        scenario.network.reorder = !scenario.network.reorder;
    });
    let shape = shape_index(network.delay);
    html! {
        <>
            <div class="param">
                <label for="delay-shape">{ t(lang, key!("network.shape")) }</label>
                <select id="delay-shape" data-testid="delay-shape" data-at={shape.to_string()}
                    onchange={on_shape}>
                    for (at, key) in SHAPES.iter().enumerate() {
                        <option key={at} selected={at == shape}>{ t(lang, *key) }</option>
                    }
                </select>
            </div>
            // The key discards half-typed input when the distribution changes.
            <div key={shape}>{ numbers(form, network.delay) }</div>
            { percent(form, "loss", key!("network.loss"), |network| &mut network.loss_permille) }
            { percent(form, "duplicate", key!("network.duplicate"), |network| &mut network.duplicate_permille) }
            <Switch id="reorder" on={network.reorder} onchange={on_reorder}>
                { t(lang, key!("network.reorder")) }
            </Switch>
        </>
    }
}

/// Renders the parameter fields of a distribution.
fn numbers(form: &Form, delay: Delay) -> Html {
    match delay {
        Delay::Fixed(span) => {
            let range = 0..=DELAY_MAX;
            millis(
                form,
                "delay",
                key!("network.delay_fixed"),
                span,
                range,
                Delay::Fixed,
            )
        }
        Delay::Uniform { min, max } => {
            let (below, above) = (0..=to_ms(max), to_ms(min)..=DELAY_MAX);
            html! {
                <>
                    { millis(form, "delay-min", key!("network.least"), min, below, move |min| {
                        Delay::Uniform { min, max }
                    }) }
                    { millis(form, "delay-max", key!("network.most"), max, above, move |max| {
                        Delay::Uniform { min, max }
                    }) }
                </>
            }
        }
        Delay::Exponential { min, mean } => {
            let (any, some) = (0..=DELAY_MAX, 1..=DELAY_MAX);
            html! {
                <>
                    { millis(form, "delay-min", key!("network.least"), min, any, move |min| {
                        Delay::Exponential { min, mean }
                    }) }
                    { millis(
                        form,
                        "delay-mean",
                        key!("network.mean"),
                        mean,
                        some,
                        move |mean| Delay::Exponential { min, mean },
                    ) }
                </>
            }
        }
        Delay::LogNormal {
            median,
            spread_permille,
        } => {
            let some = 1..=DELAY_MAX;
            let of_median = move |median| Delay::LogNormal {
                median,
                spread_permille,
            };
            let on_spread = form.change(move |scenario, spread_permille| {
                scenario.network.delay = Delay::LogNormal {
                    median,
                    spread_permille,
                };
            });
            html! {
                <>
                    { millis(form, "delay-median", key!("network.median"), median, some, of_median) }
                    <NumberField id="delay-spread" label={t(form.page.lang, key!("network.spread"))} unit="‰"
                        min={0} max={3_000} step={100} value={spread_permille} on_change={on_spread} />
                </>
            }
        }
    }
}

fn to_ms(span: Micros) -> u32 {
    (span.0 / 1_000).min(u64::from(DELAY_MAX)) as u32
}

fn millis(
    form: &Form,
    id: &'static str,
    name: TextKey,
    span: Micros,
    range: RangeInclusive<u32>,
    shape: impl Fn(Micros) -> Delay + 'static,
) -> Html {
    let lang = form.page.lang;
    let on_change = form.change(move |scenario, ms: u32| {
        scenario.network.delay = shape(Micros::from_millis(ms.into()));
    });
    html! {
        <NumberField {id} label={t(lang, name)} unit={t(lang, key!("unit.ms"))} min={*range.start()}
            max={*range.end()} step={10} value={to_ms(span)} {on_change} />
    }
}

/// Renders a percentage field for a value stored in thousandths.
fn percent(
    form: &Form,
    id: &'static str,
    name: TextKey,
    place: fn(&mut NetworkSettings) -> &mut u16,
) -> Html {
    let mut network = form.scenario.network;
    let permille = *place(&mut network);
    let on_change = form.change(move |scenario, percent: u32| {
        *place(&mut scenario.network) = percent.min(100) as u16 * 10;
    });
    html! {
        <NumberField {id} label={t(form.page.lang, name)} unit="%" min={0} max={100} step={5}
            value={u32::from(permille / 10)} {on_change} />
    }
}
