//! The loading skeleton that `index.html` shows until the app starts. `tests/it/skeleton.rs`
//! renders it without text, so that it suits every language, and fails if `static/skeleton.html` is
//! out of date.

use quorate_session::active_run::sandbox::{self, DEFAULT_LAYOUT, DEFAULT_PROTOCOL};
use quorate_session::{PanelData, Selection};
use yew::prelude::*;

use super::logo;
use crate::stage::{StageHandle, StageView};

#[component]
pub fn Skeleton() -> Html {
    let run =
        quorate_run::open(&sandbox::scenario(DEFAULT_PROTOCOL)).expect("the sandbox is valid");
    let panels = PanelData::capture(&run, None);
    let stage = html! {
        <StageView handle={StageHandle::default()} cluster={panels.cluster} selection={Selection::Nothing}
            layout={DEFAULT_LAYOUT} picks_nodes=false reduced_motion=true />
    };
    html! {
        <div class="app skeleton with-suggestions" data-view="explore" aria-hidden="true">{ empty_page(stage) }</div>
    }
}

/// Renders the rows of the page without their controls, with `content` in the place of the stage.
pub fn empty_page(content: Html) -> Html {
    html! {
        <>
            <header class="top-bar"><h1 class="brand">{ logo() }<span>{ "Quorate" }</span></h1></header>
            <main class="workspace"><div class="sentence-area" />{ content }</main>
            <div class="control-bar"><div class="tools" /></div>
        </>
    }
}
