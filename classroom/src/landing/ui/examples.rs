//! The page of examples: a card for each big idea, every prepared run by protocol, and the real systems
//! and use cases.

use quorate_app::context::{AppContext, Button};
use quorate_core::i18n::render;
use quorate_core::{key, msg};
use quorate_session::active_run::presets::{Preset, PresetGroup, Presets};
use quorate_session::active_run::sandbox;
use quorate_session::{Intent, Session};
use yew::prelude::*;

use super::heading;
use super::thumbnail::Thumbnail;
use crate::landing::featured::{FEATURED, FeaturedExample};
use crate::library::state::LibraryIntent;
use crate::systems::ui::rows;
use crate::systems::{SYSTEMS, USE_CASES};

pub(super) fn page(session: &Session, context: &AppContext) -> Html {
    let presets = session.presets();
    let mut groups: Vec<&PresetGroup> = presets.groups.iter().collect();
    groups.sort_by_key(|group| group.family);
    html! {
        <>
            { heading(key!("bar.examples"), key!("landing.examples.lead"), context) }
            <ul class="featured" data-testid="featured">
                { for FEATURED.iter().filter_map(|example| card(example, presets, context)) }
            </ul>
            <section>
                <div class="head">
                    <h3>{ context.t(key!("landing.examples.protocols")) }</h3>
                    { context.button("examples-search", "link", key!("bar.search"), LibraryIntent::Open.into()) }
                </div>
                <div class="protocol-list">{ for groups.into_iter().map(|group| protocol(group, context)) }</div>
            </section>
            <section data-testid="systems">
                <h3>{ context.t(key!("library.systems")) }</h3>
                <p class="lead">{ context.t(key!("library.systems.gauge")) }</p>
                { rows(&SYSTEMS, context) }
            </section>
            <section data-testid="uses">
                <h3>{ context.t(key!("library.uses")) }</h3>
                { rows(&USE_CASES, context) }
            </section>
        </>
    }
}

fn card(example: &FeaturedExample, presets: &Presets, context: &AppContext) -> Option<Html> {
    let preset = presets.by_id(&example.example)?;
    Some(html! {
        <li key={preset.id}>
            <Button id={format!("featured-{}", preset.id)} intent={Intent::OpenPreset(preset.id)}>
                <Thumbnail scenario={preset.scenario.clone()} at={example.picture_at}
                    layout={preset.layout.unwrap_or_default()} />
                <b>{ preset.name.in_lang(context.lang) }</b>
                <span>{ example.summary.in_lang(context.lang) }</span>
            </Button>
        </li>
    })
}

/// Renders a protocol's examples: those with captions, and then a fold with the others. Known failures
/// come last in both.
fn protocol(group: &PresetGroup, context: &AppContext) -> Html {
    // The textbook figures are exam questions, and have their home in another section.
    let mut runs: Vec<&Preset> = group
        .scenarios
        .iter()
        .filter(|preset| !sandbox::is_given_state(&preset.scenario))
        .collect();
    runs.sort_by_key(|preset| preset.is_known_failure);
    let count = msg!("landing.examples.count", n = runs.len() as u32);
    let (narrated, others): (Vec<_>, Vec<_>) = runs.into_iter().partition(|it| it.has_captions());
    html! {
        <details key={group.protocol} class="list-row" data-testid={format!("examples-{}", group.protocol)}>
            <summary><span>{ context.t(group.name) }</span><small>{ render(&count, context.lang) }</small></summary>
            if !narrated.is_empty() { { run_list(&narrated, context) } }
            if !others.is_empty() {
                <details class="list-row more-runs" open={narrated.is_empty()}>
                    <summary><span>{ context.t(key!("landing.examples.more")) }</span></summary>
                    { run_list(&others, context) }
                </details>
            }
        </details>
    }
}

fn run_list(runs: &[&Preset], context: &AppContext) -> Html {
    html! {
        <ul>
            for preset in runs {
                <li key={preset.id}>
                    <Button id={format!("preset-{}", preset.id)} class="preset" intent={Intent::OpenPreset(preset.id)}
                        hint={preset.description.in_lang(context.lang).to_owned()}>
                        <span>{ preset.name.in_lang(context.lang) }</span>
                        if preset.is_known_failure {
                            <small class="pill danger">{ context.t(key!("landing.examples.failure")) }</small>
                        }
                    </Button>
                </li>
            }
        </ul>
    }
}
