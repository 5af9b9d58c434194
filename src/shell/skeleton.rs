//! The loading skeleton that `index.html` shows until the app starts. `tests/it/skeleton.rs`
//! renders it without text, so that it suits every language, and fails if `index.html` is out of
//! date.

use quorate_session::course::position::Learning;
use quorate_session::{ActiveRun, Selection, intro};
use yew::prelude::*;

use super::mark;
use crate::stage::{StageHandle, StageView};

#[component]
pub fn FirstFrame() -> Html {
    let ActiveRun { shown, layout, .. } = intro::open(Learning::default());
    html! {
        <div class="app first welcoming" data-view="learn" aria-hidden="true">
            <header class="bar"><h1 class="brand">{ mark() }<span>{ "Quorate" }</span></h1></header>
            <main class="ground">
                <StageView handle={StageHandle::default()} stage={shown.stage} selection={Selection::Nothing} {layout}
                    plain=true splitting=false reduced_motion=true />
            </main>
        </div>
    }
}
