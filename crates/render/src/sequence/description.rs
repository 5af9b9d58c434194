//! Describes the rows of a sequence diagram in words, for screen readers and tooltips.

use quorate_core::i18n::render_capitalized;
use quorate_core::ids::{Endpoint, EndpointSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_run::endpoint_label;
use quorate_view::diagram::sequence::{
    ArrowState, Fold, MessageGroup, NoteKind, RowContent, ShownRow,
};

use super::Columns;

impl Columns {
    /// Returns a sentence with everything that a row shows.
    pub fn describe(&self, shown: &ShownRow) -> String {
        let text = match &shown.row.content {
            RowContent::Messages(group) => self.describe_messages(shown, group),
            RowContent::Note(note) => match note.kind {
                NoteKind::Crash | NoteKind::Restart | NoteKind::Fault | NoteKind::Network => {
                    note.text.clone()
                }
                // The text of other notes does not name the participants.
                _ => msg!(
                    "sequence.note",
                    text = note.text.clone(),
                    participants = self.name_all(note.participants)
                ),
            },
        };
        let text = match shown.fold {
            None => text,
            Some(Fold::Closed) => msg!("sequence.folded", text = text),
            Some(Fold::Open) => msg!("sequence.unfolded", text = text),
        };
        render_capitalized(&text, self.lang)
    }

    fn describe_messages(&self, shown: &ShownRow, group: &MessageGroup) -> LocalizedMsg {
        let message = |label| {
            let (from, to) = (
                self.name_all(group.senders),
                self.name_all(group.recipients),
            );
            msg!("sequence.message", from = from, to = to, label = label)
        };
        let text = match &group.votes {
            Some(votes) => msg!(
                "sequence.with_tally",
                text = message(group.label.clone()),
                title = votes.title.clone(),
                count = votes.tally.count_label()
            ),
            None => message(shown.row.text()),
        };
        let arrows = group.arrows.iter().zip(&shown.arrow_states);
        let lost = arrows.filter(|(_, state)| **state == ArrowState::Lost);
        let from: EndpointSet = lost.clone().map(|(arrow, _)| arrow.from).collect();
        let to: EndpointSet = lost.map(|(arrow, _)| arrow.to).collect();
        if from.is_empty() {
            return text;
        }
        let (from, to) = (self.name_all(from), self.name_all(to));
        msg!("sequence.with_loss", text = text, from = from, to = to)
    }

    /// Names a client or a service, or else lists the nodes among `participants`.
    fn name_all(&self, participants: EndpointSet) -> LocalizedMsg {
        // A client may share its lifeline with others.
        if let [client @ Endpoint::Client(_)] = participants.iter().take(2).collect::<Vec<_>>()[..]
        {
            return endpoint_label(client);
        }
        let mut lifelines = self.of(participants).map(|column| &column.lifeline);
        let nodes = participants.nodes;
        match lifelines.find(|lifeline| nodes.is_empty() || lifeline.members == participants) {
            Some(lifeline) if nodes.len() <= 1 => lifeline.name.clone(),
            _ => msg!("sequence.nodes", nodes = nodes),
        }
    }
}
