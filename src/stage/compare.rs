//! Routes intents to one of two compared runs.

use quorate_session::{Intent, Side};
use yew::prelude::*;

use crate::context::{AppContext, use_app_context};

#[derive(PartialEq, Properties)]
pub(crate) struct SideScopeProps {
    /// Which of the two runs the children belong to, or `None` if only one run is shown.
    pub side: Option<Side>,
    pub children: Html,
}

/// Directs its children's selection and settings intents to one side of a comparison.
#[component]
pub(crate) fn SideScope(props: &SideScopeProps) -> Html {
    let context = use_app_context();
    // Memoized, because a new context would re-render all children.
    let context = use_memo((context, props.side), |(context, side)| match *side {
        None => context.clone(),
        Some(side) => AppContext {
            lang: context.lang,
            on_intent: context
                .on_intent
                .reform(move |intent| route_to_side(side, intent)),
        },
    });
    html! {
        <ContextProvider<AppContext> context={(*context).clone()}>
            { props.children.clone() }
        </ContextProvider<AppContext>>
    }
}

fn route_to_side(side: Side, intent: Intent) -> Intent {
    match intent {
        Intent::Select(selection) => Intent::SelectOn(side, selection),
        Intent::OpenScenario(_)
        | Intent::OpenSandbox(_)
        | Intent::SetParam(..)
        | Intent::DisableRule(..) => Intent::Configure(side, Box::new(intent)),
        intent => intent,
    }
}
