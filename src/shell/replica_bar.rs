//! The row above the stage of a cluster that has shards, queues or data centers. It chooses the
//! key and the replicas that requests use, and adds the spare node.

use quorate_core::i18n::{Lang, render, t};
use quorate_core::op::{AdminCommand, Key};
use quorate_core::{key, msg};
use quorate_protocol_api::params::{ParamKind, ParamValue};
use quorate_protocol_api::placement::keys_label;
use quorate_protocol_api::view_model::RoleKind;
use quorate_session::{Intent, Session, Simulation, View};
use quorate_sim::action::Action;
use quorate_view::stage::shards::ShardView;
use yew::prelude::*;

use crate::context::{AppContext, Button};
use crate::widgets::selected_index;

pub(crate) fn has_replica_bar(session: &Session) -> bool {
    let cluster = &session.active_run().focused().panels().cluster;
    session.view() == View::Explore
        && (!cluster.datacenters.is_empty() || cluster.shards.is_some() || cluster.load.is_some())
}

/// Returns the row, or nothing for any other cluster or view.
pub(crate) fn replica_bar(session: &Session, context: &AppContext) -> Html {
    if !has_replica_bar(session) {
        return Html::default();
    }
    let active = session.active_run();
    let focused = active.focused();
    let cluster = &focused.panels().cluster;
    let lang = context.lang;
    let policy = if cluster.datacenters.is_empty() {
        "replica_selection"
    } else {
        "quorum_scope"
    };
    html! {
        <div class="replica-bar" data-testid="replica-bar">
            if let Some(shards) = &cluster.shards {
                { key_picker(shards, active.request_key(active.selected_pane()), lang) }
            }
            <>{ policy_picker(focused, policy, context) }</>
            <>{ add_spare_button(focused, lang) }</>
        </div>
    }
}

fn key_picker(shards: &ShardView, current: Key, lang: Lang) -> Html {
    let button = |key: Key| {
        let letter = key.letter().to_string();
        let nodes = shards.replicas_of(key);
        let hint = msg!("keys.choose.hint", key = letter.as_str(), nodes = nodes);
        html! {
            <Button key={key.0} id={format!("key-{letter}")} intent={Intent::SelectKey(key)}
                pressed={key == current} hint={render(&hint, lang)}>{ letter }</Button>
        }
    };
    let label = t(lang, key!("keys.choose"));
    html! {
        <div class="replica-control" role="group" aria-label={label}>
            <span>{ label }</span>
            <div class="segmented-control">{ for (0..Key::COUNT).map(Key).map(button) }</div>
        </div>
    }
}

/// Returns a picker that restarts the run with another choice for the parameter `id`.
fn policy_picker(focused: &Simulation, id: &'static str, context: &AppContext) -> Option<Html> {
    let mut params = focused.panels().protocol.params.iter();
    let param = params.find(|param| param.id == id)?;
    let ParamKind::Choice(choices) = &param.kind else {
        return None;
    };
    let ids: Vec<&'static str> = choices.iter().map(|(choice, _)| *choice).collect();
    let is_chosen = |choice: &&str| param.value == ParamValue::Text((*choice).to_owned());
    let index = ids.iter().position(is_chosen)?;
    let onchange = context
        .on_intent
        .reform(move |event: Event| Intent::SetChoice(id, ids[selected_index(&event)]));
    Some(html! {
        <label class="replica-control" title={context.t(param.hint)}>
            <span>{ context.t(param.name) }</span>
            <select data-testid="replica-policy" aria-label={context.t(param.name)}
                data-selected-index={index.to_string()} {onchange}>
                for (position, (choice, label)) in choices.iter().enumerate() {
                    <option key={*choice} value={*choice} selected={position == index}>{ context.t(*label) }</option>
                }
            </select>
        </label>
    })
}

fn add_spare_button(focused: &Simulation, lang: Lang) -> Option<Html> {
    let handovers = &focused.panels().protocol.handovers;
    let node = handovers.first()?.to;
    let is_spare = focused.panels().cluster.nodes[node.index()].view.kind == RoleKind::NonVoter;
    let keys = keys_label(handovers.iter().map(|handover| handover.key));
    let hint = msg!("keys.add_spare.hint", node = node, keys = keys);
    let command = AdminCommand::AddVoter(node);
    Some(html! {
        <Button id="add-spare" intent={Intent::ApplyAction(Action::Admin { node, command })}
            disabled={!is_spare} hint={render(&hint, lang)}>
            { render(&msg!("keys.add_spare", node = node), lang) }
        </Button>
    })
}
