//! Routes intents to one of two compared runs.

use quorate_session::{ComparisonSide, Intent};
use yew::prelude::*;

use crate::context::{AppContext, use_app_context};

#[derive(PartialEq, Properties)]
pub(crate) struct SideScopeProps {
    pub side: ComparisonSide,
    pub children: Html,
}

/// Directs its children's intents to one side of a comparison.
#[component]
pub(crate) fn SideScope(props: &SideScopeProps) -> Html {
    let context = use_app_context();
    // Memoized, because a new context would re-render all children.
    let context = use_memo((context, props.side), |&(ref context, side)| AppContext {
        lang: context.lang,
        on_intent: context
            .on_intent
            .reform(move |intent| Intent::OnSide(side, Box::new(intent))),
    });
    html! {
        <ContextProvider<AppContext> context={(*context).clone()}>
            { props.children.clone() }
        </ContextProvider<AppContext>>
    }
}
