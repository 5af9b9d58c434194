//! Cycles the selection through links and messages, for use without a pointer.

use quorate_core::ids::{NodeId, Peer};
use quorate_core::localized::Say;
use quorate_core::say;
use quorate_run::Run;
use quorate_run::view_model::Stage;

use crate::Selection;

/// Returns the next link of the selected node or client, or of the first node.
pub(crate) fn next_link(stage: &Stage, selection: Selection, back: bool) -> Result<Selection, Say> {
    let (from, current) = match selection {
        Selection::Node(node) => (Peer::Node(node), None),
        Selection::Client(client) => (Peer::Client(client), None),
        Selection::Link(from, to) => (from, Some(to)),
        _ => (Peer::Node(NodeId(0)), None),
    };
    let nodes = (0..stage.nodes.len() as u8).map(|id| Peer::Node(NodeId(id)));
    let peers: Vec<Peer> = nodes.filter(|peer| *peer != from).collect();
    let to = cycle(&peers, current, back).ok_or_else(|| say!("toast.no_link"))?;
    Ok(Selection::Link(from, to))
}

/// Returns the next message in flight.
pub(crate) fn next_message(run: &Run, selection: Selection, back: bool) -> Result<Selection, Say> {
    let mut dots = Vec::new();
    run.dots(&mut dots);
    dots.retain(|dot| dot.lost.is_none());
    // Heartbeats come last: there are many and they are rarely of interest.
    dots.sort_by_key(|dot| (dot.background, dot.message));
    let messages: Vec<_> = dots.into_iter().map(|dot| dot.message).collect();
    let current = match selection {
        Selection::Message(number) => Some(number),
        _ => None,
    };
    let next = cycle(&messages, current, back).ok_or_else(|| say!("toast.no_message"))?;
    Ok(Selection::Message(next))
}

/// Returns the item after or before `current`, wrapping around.
fn cycle<T: Copy + PartialEq>(items: &[T], current: Option<T>, back: bool) -> Option<T> {
    let len = items.len().max(1);
    let index = match (items.iter().position(|item| Some(*item) == current), back) {
        (Some(index), false) => (index + 1) % len,
        (Some(index), true) => (index + len - 1) % len,
        (None, false) => 0,
        (None, true) => len - 1,
    };
    items.get(index).copied()
}
