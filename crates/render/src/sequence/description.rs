//! Describes the rows of a sequence diagram in words, for screen readers and tooltips.

use quorate_core::i18n::{Lang, render_capitalized};
use quorate_core::ids::{Endpoint, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_run::view_model::sequence::{
    ArrowState, MessageGroup, Note, NoteAnchor, NoteKind, RowContent,
};
use quorate_run::view_model::spacetime::endpoint_label;

use super::PlacedRow;

impl PlacedRow {
    /// Returns a sentence with everything that the row shows.
    pub fn description(&self, lang: Lang) -> String {
        let message = match &self.row.content {
            RowContent::Messages(group) => describe_messages(group, &self.arrow_states),
            // The text of these notes does not name the participants, so add their names.
            RowContent::Note(
                note @ Note {
                    kind: NoteKind::Timeout | NoteKind::Quorum | NoteKind::Decision,
                    ..
                },
            ) => {
                let participants = match note.anchor {
                    NoteAnchor::Nodes(nodes) => msg!("sequence.nodes", nodes = nodes),
                    NoteAnchor::Client(client) => endpoint_label(client.into()),
                };
                let text = render_capitalized(&note.text, lang);
                msg!("sequence.note", text = text, participants = participants)
            }
            RowContent::Note(note) => note.text.clone(),
            RowContent::Folded(folded) => folded.text(self.has_leader),
            RowContent::Omitted => msg!("sequence.omitted"),
        };
        render_capitalized(&message, lang)
    }
}

fn describe_messages(group: &MessageGroup, states: &[ArrowState]) -> LocalizedMsg {
    let arrows = || group.arrows.iter();
    let mut description = msg!(
        "sequence.message",
        from = name_all(arrows().map(|arrow| arrow.from)),
        to = name_all(arrows().map(|arrow| arrow.to)),
        label = group.label.clone()
    );
    if let Some(votes) = &group.votes {
        description = msg!(
            "sequence.with_tally",
            text = description,
            title = votes.title.clone(),
            count = votes.tally.count_label()
        );
    }
    let lost = arrows().zip(states);
    let lost: Vec<_> = lost
        .filter(|(_, state)| **state == ArrowState::Lost)
        .collect();
    if lost.is_empty() {
        return description;
    }
    msg!(
        "sequence.with_loss",
        text = description,
        from = name_all(lost.iter().map(|(arrow, _)| arrow.from)),
        to = name_all(lost.iter().map(|(arrow, _)| arrow.to))
    )
}

/// Returns the names of the senders or recipients of a group of messages, which are either nodes or
/// one client.
fn name_all(participants: impl Iterator<Item = Endpoint>) -> LocalizedMsg {
    let mut nodes = NodeSet::EMPTY;
    for participant in participants {
        match participant {
            Endpoint::Node(node) => nodes = nodes.with(node),
            Endpoint::Client(_) => return endpoint_label(participant),
        }
    }
    msg!("sequence.nodes", nodes = nodes)
}
