//! The hint above the stage on a first visit.

use quorate_core::key;
use quorate_session::Intent;
use quorate_session::active_run::sandbox::PROTOCOL_WITH_READS;
use quorate_session::hints::Hint;
use yew::prelude::*;

use crate::context::{AppContext, Button};
use crate::widgets::icons::{Icon, outline_icon};
use crate::widgets::inline_markup;

pub(crate) fn hint_bar(hint: Hint, context: &AppContext) -> Html {
    html! {
        <div class="hint-bar" data-testid="hint">
            <span aria-live="polite">{ inline_markup(context.t(hint.text())) }</span>
            if hint == Hint::Read { { reads_button("hint-reads", context) } }
            <Button id="hint-dismiss" class="quiet tiny" intent={Intent::DismissHints} label={context.t(key!("hint.dismiss"))}>
                { outline_icon(Icon::Close) }
            </Button>
        </div>
    }
}

/// Renders the button that leads to a protocol with reads.
pub(crate) fn reads_button(id: &'static str, context: &AppContext) -> Html {
    html! {
        <Button {id} class="small try-reads" intent={Intent::OpenSandbox(PROTOCOL_WITH_READS)} hint={context.t(key!("tools.reads_hint"))}>
            { context.t(key!("tools.reads")) }
        </Button>
    }
}
