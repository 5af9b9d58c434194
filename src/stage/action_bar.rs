//! The most common actions for the selected node, in a corner of a stage that has no inspector.

use quorate_core::i18n::{TextKey, render, t};
use quorate_core::ids::NodeId;
use quorate_core::{key, msg};
use quorate_protocol_api::host::NodeStatus;
use quorate_session::Intent;
use quorate_sim::action::Action;
use yew::prelude::*;

use crate::context::{Button, use_app_context};

#[derive(PartialEq, Properties)]
pub(crate) struct ActionBarProps {
    pub node: NodeId,
    pub status: NodeStatus,
}

/// A power symbol, because a cross would suggest "close".
const KILL: &str = "M8 1.8V8M4.7 4A5.4 5.4 0 1 0 11.3 4";
const RESTART: &str = "M12.6 6.2A5 5 0 1 0 13 9.2M13 2.8V6.4H9.4";
const PAUSE: &str = "M5.5 3V13M10.5 3V13";
const RESUME: &str = "M5 3 12.5 8 5 13Z";
const ISOLATE: &str = "M8 5.2A2.8 2.8 0 1 0 8 10.8A2.8 2.8 0 1 0 8 5.2M1.6 1.6 4.4 4.4M14.4 1.6 11.6 4.4M1.6 14.4 4.4 11.6M14.4 14.4 11.6 11.6";

#[component]
pub(crate) fn ActionBar(props: &ActionBarProps) -> Html {
    let lang = use_app_context().lang;
    let button = |id: &'static str, action: Action, path: &'static str, label: TextKey| {
        let class = classes!(matches!(action, Action::Kill(_)).then_some("kill"));
        html! {
            <Button key={id} {class} {id} intent={Intent::ApplyAction(action)} label={t(lang, label)}>
                <svg viewBox="0 0 16 16" width="16" height="16" aria-hidden="true"><path d={path} /></svg>
            </Button>
        }
    };
    let node = props.node;
    html! {
        <div class="node-action-bar" role="toolbar" aria-label={render(&msg!("stage.actions", node = node), lang)}>
            <b aria-hidden="true">{ node.display_number().to_string() }</b>
            { match props.status {
                NodeStatus::Down => button(
                    "bar-restart",
                    Action::Restart(node),
                    RESTART,
                    key!("stage.restart"),
                ),
                NodeStatus::Up | NodeStatus::Paused => {
                    button("bar-kill", Action::Kill(node), KILL, key!("stage.kill"))
                }
            } }
            { match props.status {
                NodeStatus::Down => html! { <span key="bar-pause" hidden=true /> },
                NodeStatus::Paused => {
                    button("bar-resume", Action::Resume(node), RESUME, key!("stage.resume"))
                }
                NodeStatus::Up => button("bar-pause", Action::Pause(node), PAUSE, key!("stage.pause")),
            } }
            { button("bar-isolate", Action::Isolate(node), ISOLATE, key!("stage.isolate")) }
        </div>
    }
}
