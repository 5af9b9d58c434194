//! Links and messages chosen without a pointer: the next one, and the one before.

use quorate_core::ids::{NodeId, Peer};
use quorate_core::say;
use quorate_run::view_model::Dot;

use crate::{Selection, Session, ToastKind};

impl Session {
    /// Chooses the next link of the node or client that is chosen, or of the first node.
    pub(crate) fn choose_link(&mut self, back: bool) {
        let nodes = self.stage.shown.stage.nodes.len() as u8;
        let (own, last) = match self.stage.selection {
            Selection::Node(node) => (Peer::Node(node), None),
            Selection::Client(client) => (Peer::Client(client), None),
            Selection::Link(own, other) => (own, Some(other)),
            _ => (Peer::Node(NodeId(0)), None),
        };
        let others: Vec<Peer> = (0..nodes)
            .map(|id| Peer::Node(NodeId(id)))
            .filter(|peer| *peer != own)
            .collect();
        let last = last.and_then(|last| others.iter().position(|peer| *peer == last));
        match after(&others, last, back) {
            Some(other) => self.select(Selection::Link(own, other)),
            None => self
                .toasts
                .add(ToastKind::Refused, say!("toast.no_link"), None),
        }
    }

    /// Chooses the next message that is on its way, and holds it there.
    pub(crate) fn choose_message(&mut self, back: bool) {
        let mut dots = Vec::new();
        self.looked_at().run.dots(&mut dots);
        dots.retain(|dot: &Dot| dot.lost.is_none());
        // Heartbeats come last: they are many, and seldom meant.
        dots.sort_by_key(|dot| (dot.background, dot.message));
        let messages: Vec<_> = dots.into_iter().map(|dot| dot.message).collect();
        let last = match self.stage.selection {
            Selection::Message(no) => messages.iter().position(|other| *other == no),
            _ => None,
        };
        let Some(no) = after(&messages, last, back) else {
            let why = say!("toast.no_message");
            return self.toasts.add(ToastKind::Refused, why, None);
        };
        self.stage.playing = false;
        self.select(Selection::Message(no));
    }
}

/// The next of a list after a place in it, round and round, or the one before.
fn after<T: Copy>(list: &[T], last: Option<usize>, back: bool) -> Option<T> {
    let count = list.len().max(1);
    let at = match (last, back) {
        (Some(last), false) => (last + 1) % count,
        (Some(last), true) => (last + count - 1) % count,
        (None, false) => 0,
        (None, true) => count - 1,
    };
    list.get(at).copied()
}
