//! The client panel: its pending request and a form for sending more.

use std::rc::Rc;

use quorate_core::i18n::{format_command, render, render_capitalized, t};
use quorate_core::{key, msg};
use quorate_protocol_api::view_model::ProtocolInfo;
use quorate_view::stage::ClientDetail;
use yew::prelude::*;

use super::request_form::RequestForm;
use super::row;
use crate::context::use_app_context;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct ClientPanelProps {
    pub detail: ClientDetail,
    pub protocol: Rc<ProtocolInfo>,
    pub nodes: u8,
    /// The default value for the next write.
    pub next_value: u32,
}

#[component]
pub(crate) fn ClientPanel(props: &ClientPanelProps) -> Html {
    let lang = use_app_context().lang;
    let detail = &props.detail;
    let (class, state) = match detail.pending {
        Some(_) => ("pending", key!("client.waiting")),
        None => ("neutral", key!("client.idle")),
    };
    html! {
        <>
            <div class="panel-head">
                <h2>{ render_capitalized(&msg!("endpoint.client", client = detail.id), lang) }</h2>
                <span class={classes!("pill", class)}>{ t(lang, state) }</span>
            </div>
            <dl hidden={detail.pending.is_none() && detail.queued == 0}>
                if let Some((pending, node, attempts)) = detail.pending {
                    <>
                        { row(t(lang, key!("client.pending_request")), format_command(pending, lang)) }
                        { row(
                            t(lang, key!("client.last_contacted")),
                            render(&msg!("endpoint.node", node = node), lang),
                        ) }
                        { row(t(lang, key!("client.attempts")), attempts.to_string()) }
                    </>
                }
                { row(t(lang, key!("client.queued")), detail.queued.to_string()) }
            </dl>
            <RequestForm ..props.clone() />
        </>
    }
}
