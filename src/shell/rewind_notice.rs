//! Says that a click on a request has rewound the run, and offers the way back.

use quorate_core::key;
use quorate_session::Intent;
use yew::prelude::*;

use crate::context::{Button, use_app_context};

#[component]
pub(crate) fn RewindNotice() -> Html {
    let context = use_app_context();
    html! {
        <div class="hold-notice" data-testid="rewound">
            <span role="alert">{ context.t(key!("requests.rewound")) }</span>
            <Button id="return-to-present" class="primary" intent={Intent::ReturnToPresent}>
                { context.t(key!("requests.back")) }
            </Button>
        </div>
    }
}
