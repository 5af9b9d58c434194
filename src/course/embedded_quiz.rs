//! A minimal quiz for embedded mode.

use quorate_session::course::position::Learning;
use yew::prelude::*;

use super::card;
use crate::context::Page;
use crate::widgets::rich;

pub fn framed(learning: &Learning, page: &Page) -> Html {
    let Some(beat) = learning.beat() else {
        return Html::default();
    };
    let inside = match learning.seen {
        false => card::options(beat, learning.answer, page.lang),
        true => html! {
            <>
                { card::outcome(beat, learning.answer, page) }
                <p data-testid="lesson-happened">{ rich(beat.happened.in_lang(page.lang)) }</p>
                <p>{ rich(beat.why.in_lang(page.lang)) }</p>
            </>
        },
    };
    html! {
        <section class="framed" data-testid="framed">
            <h2 class="ask" data-testid="lesson-ask">{ beat.ask.in_lang(page.lang) }</h2>
            { inside }
        </section>
    }
}
