//! Cards for real systems and use cases.

use quorate_app::context::{AppContext, Button};
use quorate_app::shell::mini_gauge;
use quorate_core::i18n::render;
use quorate_core::{key, msg};
use quorate_session::Intent;
use yew::prelude::*;

use crate::library::state::LibraryIntent;
use crate::systems::{PartitionTest, RealSystem};

/// Renders a card for each system. A card with a run opens it.
pub(crate) fn cards(systems: &'static [RealSystem], context: &AppContext) -> Html {
    html! { <ul class="systems">{ for systems.iter().map(|system| card(system, context)) }</ul> }
}

fn card(system: &'static RealSystem, context: &AppContext) -> Html {
    let lang = context.lang;
    let replicas = system
        .write_quorum
        .map(|replicas| mini_gauge(replicas.required, replicas.replicas, "replica-gauge"));
    let content = html! {
        <>
            <b>{ system.name.in_lang(lang) }{ replicas }</b>
            <span>{ system.commit_rule.in_lang(lang) }</span>
            <small>{ system.failure_modes.in_lang(lang) }</small>
            { partition_test_summary(system, context) }
        </>
    };
    let id = format!("system-{}", system.id);
    let intent = system
        .has_run()
        .then(|| Intent::from(LibraryIntent::OpenSystem(system)));
    let card = match intent {
        Some(intent) => {
            html! { <Button {id} {intent} hint={context.t(key!("library.open_run"))}>{ content }</Button> }
        }
        None => html! { <div data-testid={id}>{ content }</div> },
    };
    html! { <li key={system.id.clone()} id={system.id.clone()}>{ card }</li> }
}

/// Summarizes the experiments run against real servers, if there are any.
fn partition_test_summary(system: &RealSystem, context: &AppContext) -> Option<Html> {
    let summary = |test: &PartitionTest| {
        let writes = test.writes;
        let confirmed = test.acknowledged;
        let lost = test.lost;
        let summary = msg!(
            "library.measured.result",
            setup = test.setup.as_str(),
            confirmed = confirmed,
            lost = lost
        );
        let method = msg!(
            "library.measured.method",
            date = test.date.as_str(),
            writes = writes
        );
        (
            render(&summary, context.lang),
            render(&method, context.lang),
        )
    };
    let results: Vec<(String, String)> = system.partition_tests().map(summary).collect();
    let (_, method) = results.first()?;
    Some(html! {
        <small class="tried" title={method.clone()}>
            <b>{ context.t(key!("library.measured")) }</b>
            { for results.iter().map(|(summary, _)| html! { <span>{ summary }</span> }) }
        </small>
    })
}
