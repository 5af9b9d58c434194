//! The progress bar of a replay that takes more than a moment, such as that of a link to a long run.

use quorate_core::key;
use quorate_session::Intent;
use yew::prelude::*;

use crate::context::{AppContext, Button};

pub(crate) fn replay_progress(percent: u8, context: &AppContext) -> Html {
    html! {
        <div class="replay-progress" data-testid="replay-progress">
            <span id="replay-label" role="status">{ context.t(key!("replay.progress")) }</span>
            <progress max="100" value={percent.to_string()} aria-labelledby="replay-label" />
            <Button id="replay-cancel" class="small" intent={Intent::CancelReplay}>
                { context.t(key!("tools.cancel")) }
            </Button>
        </div>
    }
}
