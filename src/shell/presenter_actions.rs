//! The buttons with which a presenter sends writes and injects faults.

use quorate_core::i18n::render;
use quorate_core::{key, msg};
use quorate_run::view_model::ClientDetail;
use quorate_session::input::commands::heal_all;
use quorate_session::{Intent, PointerMode, Session};
use yew::prelude::*;

use super::FaultSummary;
use super::toolbar::FaultTools;
use crate::context::{AppContext, Button};

/// The maximum number of Write buttons: enough for a client on each side of a partition, and few
/// enough to fit in one row.
const MAX_WRITE_BUTTONS: usize = 3;

/// Renders the row of buttons. Outside a lesson or lecture, the row is below the stage. A slide
/// needs that room, so there the row floats over the stage while the pointer moves.
pub(crate) fn presenter_actions(session: &Session, context: &AppContext) -> Html {
    let active = session.active_run();
    let cluster = &active.panels.cluster;
    let write_button = |client: &ClientDetail| {
        let letter = client.id.letter().to_string();
        let label = match cluster.clients.len() {
            1 => context.t(key!("client.write")).to_owned(),
            _ => render(
                &msg!("presentation.write_from", client = &*letter),
                context.lang,
            ),
        };
        html! {
            <Button key={client.id.0} id={format!("write-{letter}")} class="primary" intent={Intent::Write(client.id)}>{ label }</Button>
        }
    };
    let has_tool = active.pointer != PointerMode::Select;
    let class = classes!(
        "presenter-actions",
        (!active.activity.is_lesson()).then_some("docked"),
        has_tool.then_some("with-tool"),
    );
    html! {
        <nav {class} aria-label={context.t(key!("tools.label"))} data-testid="presenter-actions">
            if has_tool {
                <FaultSummary cluster={cluster.clone()} pointer={active.pointer} selected_nodes={active.selection.nodes()} />
            }
            <div class="buttons">
                <>{ for cluster.clients.iter().take(MAX_WRITE_BUTTONS).map(write_button) }</>
                <FaultTools pointer={active.pointer} repairs={heal_all(cluster)} />
            </div>
        </nav>
    }
}
