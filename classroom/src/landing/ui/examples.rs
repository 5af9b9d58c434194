//! The page of examples: every prepared run by protocol, and the real systems and use cases.

use quorate_app::context::{AppContext, Button};
use quorate_core::i18n::render;
use quorate_core::{key, msg};
use quorate_session::active_run::presets::{Preset, PresetGroup};
use quorate_session::active_run::sandbox;
use quorate_session::{Intent, Session};
use yew::prelude::*;

use super::heading;
use crate::systems::ui::cards;
use crate::systems::{SYSTEMS, USE_CASES};

/// The runs that visitors most often come for. They are listed under their protocols too.
const WELL_KNOWN: [&str; 3] = ["vote-partition", "raft-figure-8", "register-sharded"];

pub(super) fn page(session: &Session, context: &AppContext) -> Html {
    let presets = session.presets().iter();
    let well_known = presets.filter(|preset| WELL_KNOWN.contains(&preset.id));
    html! {
        <>
            { heading(key!("bar.examples"), key!("landing.examples.lead"), context) }
            <div class="landing-buttons">
                for preset in well_known {
                    <Button key={preset.id} id={format!("well-known-{}", preset.id)}
                        intent={Intent::OpenPreset(preset.id)}>
                        { preset.name.in_lang(context.lang) }
                    </Button>
                }
            </div>
            <section>
                <h3>{ context.t(key!("landing.examples.protocols")) }</h3>
                <div class="protocol-list">
                    { for session.presets().groups.iter().map(|group| protocol(group, context)) }
                </div>
            </section>
            <section data-testid="systems">
                <h3>{ context.t(key!("library.systems")) }</h3>
                { cards(&SYSTEMS, context) }
            </section>
            <section data-testid="uses">
                <h3>{ context.t(key!("library.uses")) }</h3>
                { cards(&USE_CASES, context) }
            </section>
        </>
    }
}

/// Renders a protocol's runs: the plain ones first, and its known failures last.
fn protocol(group: &PresetGroup, context: &AppContext) -> Html {
    // The textbook figures are exam questions, and have their home in another section.
    let scenarios = group
        .scenarios
        .iter()
        .filter(|preset| !sandbox::is_given_state(&preset.scenario));
    let mut runs: Vec<&Preset> = group.defaults.iter().chain(scenarios).collect();
    runs.sort_by_key(|preset| preset.is_known_failure);
    let count = msg!("landing.examples.count", n = runs.len() as u32);
    html! {
        <details key={group.protocol} data-testid={format!("examples-{}", group.protocol)}>
            <summary>{ context.t(group.name) }<small>{ render(&count, context.lang) }</small></summary>
            <ul>
                for preset in runs {
                    <li key={preset.id}>
                        <Button id={format!("preset-{}", preset.id)} class="preset"
                            intent={Intent::OpenPreset(preset.id)}
                            hint={preset.description.in_lang(context.lang).to_owned()}>
                            <span>{ preset.name.in_lang(context.lang) }</span>
                            if preset.is_known_failure {
                                <small class="pill danger">{ context.t(key!("landing.examples.failure")) }</small>
                            }
                        </Button>
                    </li>
                }
            </ul>
        </details>
    }
}
