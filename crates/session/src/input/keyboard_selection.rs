//! Cycles the selection through links and messages, for use without a pointer.

use quorate_core::ids::{Endpoint, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_run::Run;
use quorate_view::stage::{ClusterView, in_flight_messages};

use crate::Selection;

/// Returns the next link of the selected node or client, or of the first node.
pub(crate) fn next_link(
    cluster: &ClusterView,
    selection: Selection,
    backwards: bool,
) -> Result<Selection, LocalizedMsg> {
    let (from, current) = match selection {
        Selection::Node(node) => (Endpoint::Node(node), None),
        Selection::Client(client) => (Endpoint::Client(client), None),
        Selection::Link(from, to) => (from, Some(to)),
        _ => (Endpoint::Node(NodeId(0)), None),
    };
    let nodes = (0..cluster.nodes.len() as u8).map(|id| Endpoint::Node(NodeId(id)));
    let endpoints: Vec<Endpoint> = nodes.filter(|endpoint| *endpoint != from).collect();
    let to = cycle(&endpoints, current, backwards).ok_or_else(|| msg!("toast.no_link"))?;
    Ok(Selection::Link(from, to))
}

/// Returns the next message in flight.
pub(crate) fn next_message(
    run: &Run,
    selection: Selection,
    backwards: bool,
) -> Result<Selection, LocalizedMsg> {
    let mut in_flight = Vec::new();
    in_flight_messages(run, &mut in_flight);
    in_flight.retain(|message| message.lost.is_none());
    // Heartbeats come last: there are many and they are rarely of interest.
    in_flight.sort_by_key(|message| (message.background, message.message));
    let messages: Vec<_> = in_flight
        .into_iter()
        .map(|message| message.message)
        .collect();
    let current = match selection {
        Selection::Message(id) => Some(id),
        _ => None,
    };
    let next = cycle(&messages, current, backwards).ok_or_else(|| msg!("toast.no_message"))?;
    Ok(Selection::Message(next))
}

/// Returns the item after or before `current`, wrapping around.
fn cycle<T: Copy + PartialEq>(items: &[T], current: Option<T>, backwards: bool) -> Option<T> {
    let len = items.len().max(1);
    let index = match (
        items.iter().position(|item| Some(*item) == current),
        backwards,
    ) {
        (Some(index), false) => (index + 1) % len,
        (Some(index), true) => (index + len - 1) % len,
        (None, false) => 0,
        (None, true) => len - 1,
    };
    items.get(index).copied()
}
