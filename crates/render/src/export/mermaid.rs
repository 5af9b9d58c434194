//! Exports sequence diagrams and flowcharts in [Mermaid](https://mermaid.js.org) syntax.

use std::fmt::Write;

use quorate_core::i18n::{Lang, headline, render, t};
use quorate_core::ids::{ClientId, Micros, NodeId, Peer};
use quorate_core::say;
use quorate_run::Run;
use quorate_run::view_model::MarkKind;

use super::Span;

/// Longer diagrams are unreadable, and Mermaid refuses to render them.
const LINES_MAX: usize = 400;

/// The number of collapsed background messages that must accumulate before a note reports them.
const FOLD_MIN: u32 = 5;

enum Line {
    Message(String),
    Note(String),
    /// A count of collapsed background messages.
    Folded(u32),
}

/// Returns a sequence diagram of `span`. With `fold`, background messages such as heartbeats are
/// summarized in notes.
pub fn sequence(player: &Run, span: Span, fold: bool, lang: Lang) -> String {
    let mut out = String::from("sequenceDiagram\n");
    let stage = player.stage();
    for client in 0..stage.clients.len() as u8 {
        let who = Peer::Client(ClientId(client));
        let name = headline(&say!("peer.client", who = ClientId(client)), lang);
        let _ = writeln!(out, "    actor {} as {}", id(who), escaped(&name));
    }
    for node in 0..stage.nodes.len() as u8 {
        let name = headline(&say!("peer.node", who = NodeId(node)), lang);
        let who = id(Peer::Node(NodeId(node)));
        let _ = writeln!(out, "    participant {who} as {}", escaped(&name));
    }
    let mut lines = lines(player, span, fold, lang);
    let left_out = lines.len().saturating_sub(LINES_MAX);
    lines.truncate(LINES_MAX);
    for line in &lines {
        match line {
            Line::Message(text) | Line::Note(text) => {
                let _ = writeln!(out, "    {text}");
            }
            Line::Folded(count) => {
                let text = render(&say!("export.folded", count = *count), lang);
                note_over_all(&mut out, stage.nodes.len(), &text);
            }
        }
    }
    if left_out > 0 {
        let text = render(&say!("export.left_out", count = left_out as u32), lang);
        note_over_all(&mut out, stage.nodes.len(), &text);
    }
    out
}

fn note_over_all(out: &mut String, nodes: usize, text: &str) {
    let first = id(Peer::Node(NodeId(0)));
    let last = id(Peer::Node(NodeId(nodes.saturating_sub(1) as u8)));
    let over = if first == last {
        first
    } else {
        format!("{first},{last}")
    };
    let _ = writeln!(out, "    Note over {over}: {}", escaped(text));
}

/// Returns the messages and markers in `span` as statements, in chronological order.
fn lines(player: &Run, span: Span, fold: bool, lang: Lang) -> Vec<Line> {
    let arrows = player.arrows(span.from, span.to);
    let marks = player.timeline(span.from, span.to).marks;
    // Entries are (time, 0 for a message or 1 for a marker, index), so markers sort last at equal
    // times. A delivered message is listed at its arrival, before its effects. A lost or in-flight
    // message is listed when it was sent.
    let mut events: Vec<(Micros, u8, usize)> = Vec::new();
    for (at, arrow) in arrows.iter().enumerate() {
        let arrives = !arrow.lost && arrow.end <= span.to;
        let when = if arrives { arrow.end } else { arrow.sent };
        if when >= span.from {
            events.push((when, 0, at));
        }
    }
    for (at, mark) in marks.iter().enumerate() {
        let told = matches!(mark.kind, MarkKind::Asked | MarkKind::Answered);
        if !told {
            events.push((mark.moment.at, 1, at));
        }
    }
    events.sort();
    let mut lines = Vec::new();
    let mut folded = 0;
    for (_, kind, at) in events {
        if fold && kind == 0 && arrows[at].background {
            folded += 1;
            continue;
        }
        // Smaller counts carry over to the next note.
        if folded >= FOLD_MIN {
            lines.push(Line::Folded(std::mem::take(&mut folded)));
        }
        if kind == 1 {
            let mark = &marks[at];
            let text = escaped(&headline(&mark.what, lang));
            let over = mark.peer.unwrap_or(Peer::Node(NodeId(0)));
            lines.push(Line::Note(format!("Note over {}: {text}", id(over))));
            continue;
        }
        let arrow = &arrows[at];
        let label = player
            .message(arrow.message)
            .map(|detail| detail.face.label);
        let label = label.map_or_else(String::new, |label| render(&label, lang));
        let line = match (arrow.lost, arrow.end <= span.to) {
            (true, _) => "-x",
            (false, true) => "->>",
            (false, false) => "--)",
        };
        let (from, to) = (id(arrow.from), id(arrow.to));
        let text = escaped(&label);
        lines.push(Line::Message(format!("{from}{line}{to}: {text}")));
    }
    if folded > 0 {
        lines.push(Line::Folded(folded));
    }
    lines
}

/// Returns a flowchart of the protocol's phases, with completed phases checked and active ones
/// highlighted.
pub fn phases(player: &Run, lang: Lang) -> String {
    let spec = player.spec();
    let progress = player.stage().scene.progress;
    let mut out = String::from("flowchart LR\n");
    for (at, phase) in spec.phases.iter().enumerate() {
        let name = escaped(t(lang, phase.name));
        let done = progress.is_behind(at) && !progress.is_lit(at);
        let tick = if done { "✓ " } else { "" };
        let _ = writeln!(out, "    p{at}[\"{tick}{name}\"]");
    }
    for at in 1..spec.phases.len() {
        let _ = writeln!(out, "    p{} --> p{at}", at - 1);
    }
    let lit = (0..spec.phases.len()).filter(|at| progress.is_lit(*at));
    let lit: Vec<String> = lit.map(|at| format!("p{at}")).collect();
    if !lit.is_empty() {
        out.push_str("    classDef now stroke-width:3px,font-weight:bold\n");
        let _ = writeln!(out, "    class {} now", lit.join(","));
    }
    out
}

/// Returns a Mermaid identifier for a participant. A bare number would not be valid.
fn id(peer: Peer) -> String {
    match peer {
        Peer::Node(node) => format!("n{}", node.label()),
        Peer::Client(client) => format!("client{}", client.letter()),
    }
}

/// Replaces characters that would end a statement or start markup with Mermaid entity codes.
fn escaped(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for letter in text.chars() {
        match letter {
            ';' | '#' | '<' | '>' | '"' | '%' | '{' | '}' | '[' | ']' | '|' | '&' | '`' | '$'
            | '\\' => {
                let _ = write!(out, "#{};", u32::from(letter));
            }
            '\n' | '\r' => out.push(' '),
            _ => out.push(letter),
        }
    }
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_mermaid_would_take_for_its_own_is_spelt_out() {
        assert_eq!(
            escaped("a; b #1 <x> \"y\""),
            "a#59; b #35;1 #60;x#62; #34;y#34;"
        );
        assert_eq!(
            escaped("a|b &lt; `c` $$d$$\\n"),
            "a#124;b #38;lt#59; #96;c#96; #36;#36;d#36;#36;#92;n"
        );
        assert_eq!(escaped("x = 7，多数"), "x = 7，多数");
    }
}
