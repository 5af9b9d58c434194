//! The settings panel. The session validates every change. An error comes back as a prop and is
//! shown at its field.

mod network;
mod params;
mod rules;

use std::rc::Rc;

use quorate_core::i18n::{Lang, format_decimal, t};
use quorate_core::ids::{MAX_CLIENTS, Micros};
use quorate_core::key;
use quorate_core::op::Key;
use quorate_protocol_api::params::ParamError;
use quorate_protocol_api::view_model::ProtocolInfo;
use quorate_session::Intent;
use quorate_session::active_run::setup::Environment;
use quorate_sim::scenario::{ClientSettings, Scenario};
use yew::prelude::*;

use crate::context::{AppContext, use_app_context};
use crate::widgets::icons::{Icon, outline_icon};
use crate::widgets::inline_markup;
use crate::widgets::number_field::NumberField;

#[derive(PartialEq, Properties)]
pub(crate) struct SettingsProps {
    pub scenario: Rc<Scenario>,
    pub protocol: Rc<ProtocolInfo>,
    /// Why the last change was rejected.
    pub error: Option<ParamError>,
    /// Shown under the parameters.
    #[prop_or_default]
    pub children: Html,
    #[prop_or_default]
    pub has_only_rules: bool,
}

/// State shared by the sections of the panel.
struct SettingsForm {
    context: AppContext,
    scenario: Rc<Scenario>,
    protocol: Rc<ProtocolInfo>,
    error: Option<ParamError>,
}

impl SettingsForm {
    /// Returns a callback that restarts the run in a copy of the environment modified by `set`.
    fn change<T: 'static>(&self, set: impl Fn(&mut Environment, T) + 'static) -> Callback<T> {
        let environment = Environment::of(&self.scenario);
        self.context.on_intent.reform(move |value| {
            let mut changed = environment;
            set(&mut changed, value);
            Intent::SetEnvironment(changed)
        })
    }
}

#[component]
pub(crate) fn Settings(props: &SettingsProps) -> Html {
    let context = use_app_context();
    let lang = context.lang;
    // A change of the parameters must not fold them away, so only the protocol is a dependency.
    let shows_params = use_memo(props.protocol.id, |_| params::starts_open(&props.protocol));
    let form = SettingsForm {
        context,
        scenario: props.scenario.clone(),
        protocol: props.protocol.clone(),
        error: props.error.clone(),
    };
    if props.has_only_rules {
        return html! { <div class="settings" data-testid="settings">{ rules::rules(&form, false) }</div> };
    }
    html! {
        <div class="settings" data-testid="settings">
            { rules::rules(&form, true) }
            <details class="collapsible" data-testid="parameters" open={*shows_params}>
                <summary><h2 class="eyebrow">{ t(lang, key!("settings.parameters")) }</h2></summary>
                { params::params(&form) }
            </details>
            { props.children.clone() }
            <details class="collapsible">
                <summary><h2 class="eyebrow">{ t(lang, key!("settings.network")) }</h2></summary>
                { network::network(&form) }
            </details>
            <details class="collapsible">
                <summary><h2 class="eyebrow">{ t(lang, key!("settings.clients")) }</h2></summary>
                { clients(&form) }
            </details>
            { seed(&form) }
            { about(&props.protocol, lang) }
        </div>
    }
}

/// Renders the client count, timeout and workload mix.
fn clients(form: &SettingsForm) -> Html {
    let lang = form.context.lang;
    let clients = form.scenario.clients;
    let interval = clients.request_interval.unwrap_or_default();
    let change = |set: fn(&mut ClientSettings, u32)| {
        form.change(move |environment, value| set(&mut environment.clients, value))
    };
    html! {
        <>
            <NumberField id="clients" label={t(lang, key!("clients.count"))} min={1} max={u32::from(MAX_CLIENTS)}
                value={u32::from(clients.count)}
                on_change={change(|clients, count| clients.count = count as u8)} />
            <NumberField id="client-timeout" label={t(lang, key!("clients.timeout"))}
                hint={t(lang, key!("clients.timeout_hint"))} unit={t(lang, key!("unit.ms"))} min={100} max={60_000}
                step={100} value={to_ms(clients.timeout)} exact={exact_ms(clients.timeout)}
                on_change={change(|clients, duration| clients.timeout = Micros::from_millis(duration.into()))} />
            <NumberField id="request-interval" label={t(lang, key!("clients.think_time"))}
                hint={t(lang, key!("clients.think_time_hint"))} unit={t(lang, key!("unit.ms"))} min={0} max={60_000}
                step={100} value={to_ms(interval)} exact={exact_ms(interval)} on_change={change(|clients, interval_ms| {
                    clients.request_interval = (interval_ms > 0).then(|| Micros::from_millis(interval_ms.into()));
                })} />
            if form.protocol.supports_read {
                <NumberField id="reads" label={t(lang, key!("clients.reads"))}
                    hint={t(lang, key!("clients.reads_hint"))} unit="%" min={0}
                    max={remaining_percent(clients.swap_percent, clients.append_percent)} step={10}
                    value={u32::from(clients.read_percent)}
                    on_change={change(|clients, percent| clients.read_percent = percent as u8)} />
            }
            if form.protocol.supports_swap {
                <NumberField id="swaps" label={t(lang, key!("clients.swaps"))}
                    hint={t(lang, key!("clients.swaps_hint"))} unit="%" min={0}
                    max={remaining_percent(clients.read_percent, clients.append_percent)} step={10}
                    value={u32::from(clients.swap_percent)}
                    on_change={change(|clients, percent| clients.swap_percent = percent as u8)} />
            }
            if form.protocol.supports_append {
                <NumberField id="appends" label={t(lang, key!("clients.appends"))}
                    hint={t(lang, key!("clients.appends_hint"))} unit="%" min={0}
                    max={remaining_percent(clients.read_percent, clients.swap_percent)} step={10}
                    value={u32::from(clients.append_percent)}
                    on_change={change(|clients, percent| clients.append_percent = percent as u8)} />
            }
            <NumberField id="keys" label={t(lang, key!("clients.keys"))} min={1} max={u32::from(Key::COUNT)}
                value={u32::from(clients.keys)}
                on_change={change(|clients, keys| clients.keys = keys as u8)} />
        </>
    }
}

/// Returns the whole milliseconds of a duration.
fn to_ms(duration: Micros) -> u32 {
    u32::try_from(duration.0 / 1_000).unwrap_or(u32::MAX)
}

fn exact_ms(duration: Micros) -> String {
    format_decimal(duration.0, 3)
}

/// Returns the percentage left over by two other shares.
fn remaining_percent(first: u8, second: u8) -> u32 {
    100 - u32::from(first) - u32::from(second)
}

/// Renders the RNG seed and a button that picks a random one.
fn seed(form: &SettingsForm) -> Html {
    let lang = form.context.lang;
    let seed = u32::try_from(form.scenario.seed).unwrap_or(u32::MAX);
    let set = form.change(|environment, seed: u32| environment.seed = u64::from(seed));
    let on_random_seed = set.reform(|_: MouseEvent| random_seed());
    let label = t(lang, key!("settings.random_seed"));
    html! {
        <div class="seed">
            <NumberField id="seed" label={t(lang, key!("settings.seed"))} hint={t(lang, key!("settings.seed_hint"))}
                min={0} max={u32::MAX} value={seed} exact={form.scenario.seed.to_string()} on_change={set} />
            <button type="button" class="square" data-testid="random-seed" title={label} aria-label={label}
                onclick={on_random_seed}>
                { outline_icon(Icon::Dice) }
            </button>
        </div>
    }
}

/// Random seeds are small, so that they are easy to read out and type.
const RANDOM_SEED_RANGE: f64 = 10_000.0;

#[expect(
    clippy::disallowed_methods,
    reason = "this chooses the seed, which every link carries"
)]
fn random_seed() -> u32 {
    (js_sys::Math::random() * RANDOM_SEED_RANGE) as u32
}

/// Renders the protocol's description and the simplifications of its simulation.
fn about(protocol: &ProtocolInfo, lang: Lang) -> Html {
    let description = t(lang, protocol.description);
    html! {
        <>
            <details class="collapsible" data-testid="protocol-description">
                <summary><h2 class="eyebrow">{ t(lang, key!("settings.about_protocol")) }</h2></summary>
                for (index, paragraph) in description.split(" // ").enumerate() {
                    <p key={index}>{ inline_markup(paragraph) }</p>
                }
            </details>
            <details class="collapsible" data-testid="simplifications" hidden={protocol.simplifications.is_empty()}>
                <summary><h2 class="eyebrow">{ t(lang, key!("settings.simplified")) }</h2></summary>
                <ul class="plain-list">
                    for key in protocol.simplifications {
                        <li key={key.name()}>{ t(lang, *key) }</li>
                    }
                </ul>
            </details>
        </>
    }
}
