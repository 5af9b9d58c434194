//! Network settings: the latency distribution, loss, duplication and reordering.

use std::ops::RangeInclusive;

use quorate_core::i18n::{TextKey, format_decimal, t};
use quorate_core::ids::Micros;
use quorate_core::key;
use quorate_sim::delay::Delay;
use quorate_sim::scenario::NetworkSettings;
use yew::prelude::*;

use super::{SettingsForm, exact_ms, to_ms};
use crate::widgets::number_field::NumberField;
use crate::widgets::{Switch, selected_index};

const MAX_DELAY_MS: u32 = 10_000;

/// Returns the distribution at an index of [`DISTRIBUTION_NAMES`], with default parameters.
fn default_distribution(index: usize) -> Delay {
    let ms = Micros::from_millis;
    match index {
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

fn distribution_index(delay: Delay) -> usize {
    match delay {
        Delay::Fixed(_) => 0,
        Delay::Uniform { .. } => 1,
        Delay::Exponential { .. } => 2,
        Delay::LogNormal { .. } => 3,
    }
}

const DISTRIBUTION_NAMES: [TextKey; 4] = [
    key!("network.fixed"),
    key!("network.uniform"),
    key!("network.exponential"),
    key!("network.log_normal"),
];

pub(crate) fn network(form: &SettingsForm) -> Html {
    let lang = form.context.lang;
    let network = form.scenario.network;
    let on_distribution = form.change(|environment, event: Event| {
        environment.network.delay = default_distribution(selected_index(&event));
    });
    let on_reorder = form.change(|environment, _: Event| {
        environment.network.reorder = !environment.network.reorder;
    });
    let selected = distribution_index(network.delay);
    html! {
        <>
            <div class="param">
                <label for="delay-distribution">{ t(lang, key!("network.distribution")) }</label>
                <select id="delay-distribution" data-testid="delay-distribution"
                    data-selected-index={selected.to_string()} onchange={on_distribution}>
                    for (index, key) in DISTRIBUTION_NAMES.iter().enumerate() {
                        <option key={index} selected={index == selected}>{ t(lang, *key) }</option>
                    }
                </select>
            </div>
            // The key discards half-typed input when the distribution changes.
            <div key={selected}>{ distribution_fields(form, network.delay) }</div>
            { percent_field(form, "loss", key!("network.loss"), |network| &mut network.loss_permille) }
            { percent_field(form, "duplicate", key!("network.duplicate"), |network| &mut network.duplicate_permille) }
            <Switch id="reorder" on={network.reorder} onchange={on_reorder}>
                { t(lang, key!("network.reorder")) }
            </Switch>
        </>
    }
}

/// Renders the parameter fields of a distribution.
fn distribution_fields(form: &SettingsForm, delay: Delay) -> Html {
    match delay {
        Delay::Fixed(duration) => {
            let range = 0..=MAX_DELAY_MS;
            millis_field(
                form,
                "delay",
                key!("network.delay_fixed"),
                duration,
                range,
                Delay::Fixed,
            )
        }
        Delay::Uniform { min, max } => {
            let (min_range, max_range) = (0..=to_ms(max), to_ms(min)..=MAX_DELAY_MS);
            html! {
                <>
                    { millis_field(form, "delay-min", key!("network.min"), min, min_range, move |min| {
                        Delay::Uniform { min, max }
                    }) }
                    { millis_field(form, "delay-max", key!("network.max"), max, max_range, move |max| {
                        Delay::Uniform { min, max }
                    }) }
                </>
            }
        }
        Delay::Exponential { min, mean } => {
            let non_negative = 0..=MAX_DELAY_MS;
            let positive = 1..=MAX_DELAY_MS;
            html! {
                <>
                    { millis_field(form, "delay-min", key!("network.min"), min, non_negative, move |min| {
                        Delay::Exponential { min, mean }
                    }) }
                    { millis_field(
                        form,
                        "delay-mean",
                        key!("network.mean"),
                        mean,
                        positive,
                        move |mean| Delay::Exponential { min, mean },
                    ) }
                </>
            }
        }
        Delay::LogNormal {
            median,
            spread_permille,
        } => {
            let positive = 1..=MAX_DELAY_MS;
            let with_median = move |median| Delay::LogNormal {
                median,
                spread_permille,
            };
            let on_spread = form.change(move |environment, spread_permille| {
                environment.network.delay = Delay::LogNormal {
                    median,
                    spread_permille,
                };
            });
            html! {
                <>
                    { millis_field(form, "delay-median", key!("network.median"), median, positive, with_median) }
                    <NumberField id="delay-spread" label={t(form.context.lang, key!("network.spread"))} unit="‰"
                        min={0} max={3_000} step={100} value={spread_permille} on_change={on_spread} />
                </>
            }
        }
    }
}

fn millis_field(
    form: &SettingsForm,
    id: &'static str,
    name: TextKey,
    duration: Micros,
    range: RangeInclusive<u32>,
    to_delay: impl Fn(Micros) -> Delay + 'static,
) -> Html {
    let lang = form.context.lang;
    let on_change = form.change(move |environment, ms: u32| {
        environment.network.delay = to_delay(Micros::from_millis(ms.into()));
    });
    html! {
        <NumberField {id} label={t(lang, name)} unit={t(lang, key!("unit.ms"))} min={*range.start()}
            max={*range.end()} step={10} value={to_ms(duration)} exact={exact_ms(duration)} {on_change} />
    }
}

/// Renders a percentage field for a value stored in thousandths.
fn percent_field(
    form: &SettingsForm,
    id: &'static str,
    name: TextKey,
    field: fn(&mut NetworkSettings) -> &mut u16,
) -> Html {
    let mut network = form.scenario.network;
    let permille = *field(&mut network);
    let on_change = form.change(move |environment, percent: u32| {
        *field(&mut environment.network) = percent.min(100) as u16 * 10;
    });
    html! {
        <NumberField {id} label={t(form.context.lang, name)} unit="%" min={0} max={100} step={5}
            value={u32::from(permille / 10)} exact={format_decimal(permille.into(), 1)} {on_change} />
    }
}
