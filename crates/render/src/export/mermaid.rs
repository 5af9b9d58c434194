//! Exports sequence diagrams and flowcharts in [Mermaid](https://mermaid.js.org) syntax.

use std::fmt::Write;
use std::rc::Rc;

use quorate_core::i18n::{Lang, render, render_capitalized, t};
use quorate_core::ids::{Endpoint, Micros, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_run::Run;
use quorate_run::view_model::sequence::{
    ArrowState, MessageGroup, NoteAnchor, RowContent, SequenceRow,
};
use quorate_run::view_model::spacetime::endpoint_label;

/// Longer diagrams are unreadable, and Mermaid refuses to render them.
const MAX_STATEMENTS: usize = 400;

/// Returns `rows` as a sequence diagram, with each message in the state it has at `time`. If there
/// are too many rows, the oldest are omitted.
pub fn sequence_diagram(run: &Run, rows: &[Rc<SequenceRow>], time: Micros, lang: Lang) -> String {
    let cluster = run.cluster_view();
    let clients = cluster
        .clients
        .iter()
        .map(|client| ("actor", client.id.into()));
    let nodes = cluster
        .nodes
        .iter()
        .map(|node| ("participant", node.id.into()));
    let mut lines = vec!["sequenceDiagram".to_owned()];
    lines.extend(clients.chain(nodes).map(|(keyword, participant)| {
        let name = escape(&render_capitalized(&endpoint_label(participant), lang));
        format!("{keyword} {} as {name}", participant_id(participant))
    }));
    let all_nodes = NoteAnchor::Nodes(NodeSet::all(cluster.nodes.len() as u8));
    let omitted = note_statement(all_nodes, &msg!("sequence.export_omitted"), lang);
    let first_row = first_exported_row(rows);
    if first_row > 0 {
        lines.push(omitted.clone());
    }
    for row in &rows[first_row..] {
        match &row.content {
            RowContent::Messages(group) => lines.extend(message_statements(run, group, time, lang)),
            RowContent::Note(note) => lines.push(note_statement(note.anchor, &note.text, lang)),
            RowContent::Folded(folded) => {
                let text = folded.text(cluster.has_leader);
                lines.push(note_statement(all_nodes, &text, lang));
            }
            RowContent::Omitted => lines.push(omitted.clone()),
        }
    }
    lines.join("\n    ") + "\n"
}

/// Returns the index of the oldest row that fits within the statement limit.
fn first_exported_row(rows: &[Rc<SequenceRow>]) -> usize {
    let mut statements = 0;
    let first_excess = rows.iter().rposition(|row| {
        statements += match &row.content {
            RowContent::Messages(group) => group.arrows.len(),
            _ => 1,
        };
        statements > MAX_STATEMENTS
    });
    first_excess.map_or(0, |index| index + 1)
}

/// Returns one statement per message. Mermaid has no broadcasts, so each repeats the label.
fn message_statements(run: &Run, group: &MessageGroup, time: Micros, lang: Lang) -> Vec<String> {
    let label = escape(&render(&group.label, lang));
    let line = if group.is_reply { "--" } else { "-" };
    let statements = group.arrows.iter().map(|arrow| {
        let head = match run.arrow_state(arrow.message, time) {
            ArrowState::Delivered => ">>",
            ArrowState::Lost => "x",
            ArrowState::InFlight => ")",
        };
        let (from, to) = (participant_id(arrow.from), participant_id(arrow.to));
        format!("{from}{line}{head}{to}: {label}")
    });
    let mut statements: Vec<String> = statements.collect();
    if let (Some(last), Some(votes)) = (statements.last_mut(), &group.votes) {
        let _ = write!(last, " ({})", votes.fractions());
    }
    statements
}

fn note_statement(anchor: NoteAnchor, text: &LocalizedMsg, lang: Lang) -> String {
    let (first, last) = anchor.ends();
    let mut over = participant_id(first);
    if last != first {
        over = format!("{over},{}", participant_id(last));
    }
    format!(
        "Note over {over}: {}",
        escape(&render_capitalized(text, lang))
    )
}

/// Returns a flowchart of the protocol's phases, with completed phases checked and active ones
/// highlighted.
pub(crate) fn phase_flowchart(run: &Run, lang: Lang) -> String {
    let spec = run.protocol_info();
    let progress = run.cluster_view().progress;
    let mut out = String::from("flowchart LR\n");
    for (index, phase) in spec.phases.iter().enumerate() {
        let name = escape(t(lang, phase.name));
        let done = progress.is_completed(index) && !progress.is_active(index);
        let tick = if done { "✓ " } else { "" };
        let _ = writeln!(out, "    p{index}[\"{tick}{name}\"]");
    }
    for index in 1..spec.phases.len() {
        let _ = writeln!(out, "    p{} --> p{index}", index - 1);
    }
    let active = (0..spec.phases.len()).filter(|index| progress.is_active(*index));
    let active: Vec<String> = active.map(|index| format!("p{index}")).collect();
    if !active.is_empty() {
        out.push_str("    classDef now stroke-width:3px,font-weight:bold\n");
        let _ = writeln!(out, "    class {} now", active.join(","));
    }
    out
}

/// Returns a Mermaid identifier for a participant. A bare number would not be valid.
fn participant_id(endpoint: Endpoint) -> String {
    match endpoint {
        Endpoint::Node(node) => format!("n{}", node.display_number()),
        Endpoint::Client(client) => format!("client{}", client.letter()),
    }
}

/// Replaces characters that would end a statement or start markup with Mermaid entity codes.
fn escape(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for ch in text.chars() {
        match ch {
            ';' | '#' | '<' | '>' | '"' | '%' | '{' | '}' | '[' | ']' | '|' | '&' | '`' | '$'
            | '\\' => {
                let _ = write!(out, "#{};", u32::from(ch));
            }
            '\n' | '\r' => out.push(' '),
            _ => out.push(ch),
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mermaid_syntax_is_escaped() {
        assert_eq!(
            escape("a; b #1 <x> \"y\""),
            "a#59; b #35;1 #60;x#62; #34;y#34;"
        );
        assert_eq!(
            escape("a|b &lt; `c` $$d$$\\n"),
            "a#124;b #38;lt#59; #96;c#96; #36;#36;d#36;#36;#92;n"
        );
        assert_eq!(escape("x = 7，多数"), "x = 7，多数");
    }
}
