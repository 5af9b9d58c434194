//! The hint above the stage on a first visit.

use quorate_core::key;
use quorate_session::Intent;
use quorate_session::hints::Hint;
use yew::prelude::*;

use crate::context::{AppContext, Button};
use crate::plugin::Link;
use crate::widgets::icons::{Icon, outline_icon};
use crate::widgets::inline_markup;

pub(crate) fn hint_bar(hint: Hint, first_lesson: Option<&Link>, context: &AppContext) -> Html {
    let link = first_lesson.filter(|_| hint == Hint::Lesson);
    html! {
        <div class="hint-bar" data-testid="hint">
            <span aria-live="polite">{ inline_markup(context.t(hint.text())) }</span>
            if let Some(link) = link {
                <Button id={link.id} class="small" intent={link.intent.clone()}>{ context.t(link.label) }</Button>
            }
            <Button id="hint-dismiss" class="quiet tiny" intent={Intent::DismissHints}
                label={context.t(key!("hint.dismiss"))}>
                { outline_icon(Icon::Close) }
            </Button>
        </div>
    }
}
