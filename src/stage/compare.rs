//! Routes intents to one of two compared runs.

use quorate_session::{Intent, Side};
use yew::prelude::*;

use crate::context::{Page, use_page};

#[derive(PartialEq, Properties)]
pub struct OnSideProps {
    /// `None` when there is no comparison.
    pub side: Option<Side>,
    pub children: Html,
}

/// Directs its children's selection and settings intents to one side of a comparison.
#[component]
pub fn OnSide(props: &OnSideProps) -> Html {
    let page = use_page();
    // Memoized, because a new context would re-render all children.
    let page = use_memo((page, props.side), |(page, side)| match *side {
        None => page.clone(),
        Some(side) => Page {
            lang: page.lang,
            on_intent: page.on_intent.reform(move |intent| meant_for(side, intent)),
        },
    });
    html! {
        <ContextProvider<Page> context={(*page).clone()}>{ props.children.clone() }</ContextProvider<Page>>
    }
}

fn meant_for(side: Side, intent: Intent) -> Intent {
    match intent {
        Intent::Select(selection) => Intent::SelectOn(side, selection),
        Intent::Reopen(_) | Intent::BreakRule(..) => Intent::SetUp(side, Box::new(intent)),
        intent => intent,
    }
}
