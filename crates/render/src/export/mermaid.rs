//! Exports sequence diagrams and flowcharts in [Mermaid](https://mermaid.js.org) syntax.

use std::fmt::Write;

use quorate_core::i18n::{Lang, render, render_capitalized, t};
use quorate_core::ids::{ClientId, Endpoint, Micros, NodeId};
use quorate_core::msg;
use quorate_run::Run;
use quorate_run::view_model::MarkerKind;

use super::TimeSpan;

/// Longer diagrams are unreadable, and Mermaid refuses to render them.
const MAX_STATEMENTS: usize = 400;

/// The number of collapsed background messages that must accumulate before a note reports them.
const MIN_COLLAPSED: u32 = 5;

enum Statement {
    Message(String),
    Note(String),
    /// A count of collapsed background messages.
    Collapsed(u32),
}

/// Returns a sequence diagram of `span`. With `collapse_background`, background messages such as heartbeats are
/// summarized in notes.
pub(crate) fn sequence_diagram(
    run: &Run,
    span: TimeSpan,
    collapse_background: bool,
    lang: Lang,
) -> String {
    let mut out = String::from("sequenceDiagram\n");
    let cluster = run.cluster_view();
    for client in 0..cluster.clients.len() as u8 {
        let participant = Endpoint::Client(ClientId(client));
        let name = render_capitalized(&msg!("peer.client", client = ClientId(client)), lang);
        let _ = writeln!(
            out,
            "    actor {} as {}",
            participant_id(participant),
            escape(&name)
        );
    }
    for node in 0..cluster.nodes.len() as u8 {
        let name = render_capitalized(&msg!("peer.node", node = NodeId(node)), lang);
        let participant = participant_id(Endpoint::Node(NodeId(node)));
        let _ = writeln!(out, "    participant {participant} as {}", escape(&name));
    }
    let mut body = statements(run, span, collapse_background, lang);
    let omitted = body.len().saturating_sub(MAX_STATEMENTS);
    body.truncate(MAX_STATEMENTS);
    for statement in &body {
        match statement {
            Statement::Message(text) | Statement::Note(text) => {
                let _ = writeln!(out, "    {text}");
            }
            Statement::Collapsed(count) => {
                let text = render(&msg!("export.folded", count = *count), lang);
                note_over_all(&mut out, cluster.nodes.len(), &text);
            }
        }
    }
    if omitted > 0 {
        let text = render(&msg!("export.omitted", count = omitted as u32), lang);
        note_over_all(&mut out, cluster.nodes.len(), &text);
    }
    out
}

fn note_over_all(out: &mut String, nodes: usize, text: &str) {
    let first = participant_id(Endpoint::Node(NodeId(0)));
    let last = participant_id(Endpoint::Node(NodeId(nodes.saturating_sub(1) as u8)));
    let over = if first == last {
        first
    } else {
        format!("{first},{last}")
    };
    let _ = writeln!(out, "    Note over {over}: {}", escape(text));
}

/// Returns the messages and markers in `span` as statements, in chronological order.
fn statements(run: &Run, span: TimeSpan, collapse_background: bool, lang: Lang) -> Vec<Statement> {
    let arrows = run.arrows(span.from, span.to);
    let markers = run.timeline(span.from, span.to).markers;
    // Entries are (time, 0 for a message or 1 for a marker, index), so markers sort last at equal
    // times. A delivered message is listed at its arrival, before its effects. A lost or in-flight
    // message is listed when it was sent.
    let mut events: Vec<(Micros, u8, usize)> = Vec::new();
    for (index, arrow) in arrows.iter().enumerate() {
        let arrives = !arrow.lost && arrow.end <= span.to;
        let when = if arrives { arrow.end } else { arrow.sent_at };
        if when >= span.from {
            events.push((when, 0, index));
        }
    }
    for (index, marker) in markers.iter().enumerate() {
        let is_client_marker = matches!(marker.kind, MarkerKind::Requested | MarkerKind::Answered);
        if !is_client_marker {
            events.push((marker.position.at, 1, index));
        }
    }
    events.sort();
    let mut body = Vec::new();
    let mut collapsed = 0;
    for (_, kind, index) in events {
        if collapse_background && kind == 0 && arrows[index].background {
            collapsed += 1;
            continue;
        }
        // Smaller counts carry over to the next note.
        if collapsed >= MIN_COLLAPSED {
            body.push(Statement::Collapsed(std::mem::take(&mut collapsed)));
        }
        if kind == 1 {
            let marker = &markers[index];
            let text = escape(&render_capitalized(&marker.description, lang));
            let over = marker.peer.unwrap_or(Endpoint::Node(NodeId(0)));
            body.push(Statement::Note(format!(
                "Note over {}: {text}",
                participant_id(over)
            )));
            continue;
        }
        let arrow = &arrows[index];
        let label = run.message(arrow.message).map(|detail| detail.view.label);
        let label = label.map_or_else(String::new, |label| render(&label, lang));
        let arrow_syntax = match (arrow.lost, arrow.end <= span.to) {
            (true, _) => "-x",
            (false, true) => "->>",
            (false, false) => "--)",
        };
        let (from, to) = (participant_id(arrow.from), participant_id(arrow.to));
        let text = escape(&label);
        body.push(Statement::Message(format!(
            "{from}{arrow_syntax}{to}: {text}"
        )));
    }
    if collapsed > 0 {
        body.push(Statement::Collapsed(collapsed));
    }
    body
}

/// Returns a flowchart of the protocol's phases, with completed phases checked and active ones
/// highlighted.
pub(crate) fn phase_flowchart(run: &Run, lang: Lang) -> String {
    let spec = run.protocol_info();
    let progress = run.cluster_view().summary.progress;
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
fn participant_id(peer: Endpoint) -> String {
    match peer {
        Endpoint::Node(node) => format!("n{}", node.label()),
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
