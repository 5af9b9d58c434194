//! Describes the messages in flight.

use std::collections::BTreeMap;

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::NodeSet;
use quorate_core::msg;
use quorate_protocol_api::view_model::MessageKind;
use quorate_run::{MessageId, Run, endpoint_label};
use quorate_view::stage::{Layer, Layers, in_flight_messages};

use crate::stage::messages::named_write;

/// The most groups of messages that are described. The rest are only counted.
const MAX_GROUPS: usize = 12;

/// Returns a statement for each broadcast in flight at the cursor, and for each group of equal replies to one
/// node. If `only` is set, the other messages are left out.
pub fn describe_messages(
    run: &Run,
    hidden: Layers,
    only: Option<MessageId>,
    lang: Lang,
) -> Vec<String> {
    let mut messages = Vec::new();
    in_flight_messages(run, &mut messages);
    messages.retain(|it| {
        only.is_none_or(|id| it.message == id)
            && !(it.background && hidden.contains(Layer::Heartbeats))
    });
    let mut groups = BTreeMap::<_, NodeSet>::new();
    for it in messages {
        let is_reply = matches!(it.kind, MessageKind::Ack | MessageKind::Rejection);
        let (hub, peer) = if is_reply {
            (it.to, it.from)
        } else {
            (it.from, it.to)
        };
        let client = peer.node().is_none().then_some(peer);
        let nodes = groups
            .entry((hub, is_reply, client, it.lost.is_some(), it.label))
            .or_default();
        *nodes = peer.node().map_or(*nodes, |node| nodes.with(node));
    }
    let labels = run.labels();
    let named = groups.iter().take(MAX_GROUPS);
    let named = named.filter_map(|(&(hub, is_reply, client, is_lost, label), &nodes)| {
        let label = labels.get(usize::from(label))?;
        let has_name =
            !hidden.contains(Layer::MessageNames) || client.is_some() || hub.node().is_none();
        let message = match named_write(label) {
            _ if has_name => label.clone(),
            Some(write) => msg!("text_form.message.about", command = write),
            None if is_reply => msg!("text_form.message.reply"),
            None => msg!("text_form.message"),
        };
        let peers = client.map_or(msg!("text_form.nodes", nodes = nodes), endpoint_label);
        let hub = endpoint_label(hub);
        let (from, to) = if is_reply { (peers, hub) } else { (hub, peers) };
        Some(if is_lost {
            msg!(
                "text_form.message.lost",
                from = from,
                to = to,
                message = message
            )
        } else {
            msg!(
                "text_form.message.in_flight",
                from = from,
                to = to,
                message = message
            )
        })
    });
    let count = groups.len().saturating_sub(MAX_GROUPS) as u32;
    let rest = (count > 0).then(|| msg!("text_form.message.more", count = count));
    named.chain(rest).map(|it| render(&it, lang)).collect()
}
