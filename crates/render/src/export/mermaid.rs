//! Exports sequence diagrams and chains of phases in [Mermaid](https://mermaid.js.org) syntax.

use std::fmt::Write;

use quorate_core::i18n::{Lang, render, render_capitalized, t};
use quorate_core::ids::{Endpoint, EndpointSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_run::Run;
use quorate_view::diagram::sequence::{
    ArrowState, Lifeline, MessageGroup, RowContent, Sequence, ShownRow,
};
use quorate_view::stage::cluster_view;

/// The most arrows and notes in a diagram. Longer ones are unreadable, and Mermaid refuses to render them.
const MAX_STATEMENTS: usize = 400;

/// Returns a sequence diagram. If it has too many rows, the oldest are omitted.
pub fn sequence_diagram(Sequence { lifelines, rows }: &Sequence, lang: Lang) -> String {
    let mut newest_first: Vec<String> = Vec::new();
    for shown in rows.iter().rev() {
        let statements = match &shown.row.content {
            RowContent::Messages(group) => message_statements(lifelines, shown, group, lang),
            RowContent::Note(note) => {
                vec![note_statement(
                    lifelines,
                    note.participants,
                    &note.text,
                    lang,
                )]
            }
        };
        if newest_first.len() + statements.len() > MAX_STATEMENTS {
            let members = lifelines.iter().map(|lifeline| lifeline.members);
            let everyone = members.fold(EndpointSet::default(), EndpointSet::union);
            newest_first.push(note_statement(
                lifelines,
                everyone,
                &msg!("sequence.omitted"),
                lang,
            ));
            break;
        }
        newest_first.extend(statements.into_iter().rev());
    }
    let mut lines = vec!["sequenceDiagram".to_owned()];
    lines.extend(lifelines.iter().map(|lifeline| {
        let is_client = lifeline.members.nodes.is_empty();
        let keyword = if is_client { "actor" } else { "participant" };
        let name = escape(&render_capitalized(&lifeline.name, lang));
        format!("{keyword} {} as {name}", participant_id(lifeline))
    }));
    lines.extend(newest_first.into_iter().rev());
    lines.join("\n    ") + "\n"
}

/// Returns the Mermaid arrows for one row of messages: one per sender's lifeline, recipient's lifeline and
/// delivery state. Each repeats the label, since Mermaid has no broadcasts. Only the last arrow that counted
/// also states the votes and retries.
fn message_statements(
    lifelines: &[Lifeline],
    shown: &ShownRow,
    group: &MessageGroup,
    lang: Lang,
) -> Vec<String> {
    let id = |endpoint| {
        let lifeline = lifelines
            .iter()
            .find(|line| line.members.contains(endpoint));
        participant_id(lifeline.expect("every participant has a lifeline"))
    };
    let line = if group.is_reply { "--" } else { "-" };
    let mut arrows: Vec<String> = Vec::new();
    let mut last_counted = 0;
    for (arrow, state) in group.arrows.iter().zip(&shown.arrow_states) {
        let head = match state {
            ArrowState::Delivered => ">>",
            ArrowState::Lost => "x",
            ArrowState::InFlight => ")",
        };
        let text = format!("{}{line}{head}{}", id(arrow.from), id(arrow.to));
        let known = arrows.iter().position(|other| *other == text);
        let index = known.unwrap_or_else(|| {
            arrows.push(text);
            arrows.len() - 1
        });
        if group.counts(arrow) {
            last_counted = last_counted.max(index);
        }
    }
    let [label, full_label] = [&group.label, &shown.row.text()].map(|text| render(text, lang));
    let statements = arrows.iter().enumerate().map(|(index, arrow)| {
        let text = if index == last_counted {
            &full_label
        } else {
            &label
        };
        format!("{arrow}: {}", escape(text))
    });
    statements.collect()
}

fn note_statement(
    lifelines: &[Lifeline],
    participants: EndpointSet,
    text: &LocalizedMsg,
    lang: Lang,
) -> String {
    let mut covered = lifelines
        .iter()
        .filter(|line| line.members.intersects(participants));
    let ends = [covered.next(), covered.next_back()].into_iter().flatten();
    let ends: Vec<String> = ends.map(participant_id).collect();
    let text = escape(&render_capitalized(text, lang));
    format!("Note over {}: {text}", ends.join(","))
}

/// Returns a flowchart of the protocol's phases, with completed phases checked and active ones
/// highlighted.
pub(crate) fn phase_flowchart(run: &Run, lang: Lang) -> String {
    let spec = run.protocol_info();
    let progress = cluster_view(run).progress;
    let mut out = String::from("graph TB\n");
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

/// Returns a Mermaid identifier for a lifeline. A bare number would not be valid.
fn participant_id(lifeline: &Lifeline) -> String {
    let first = lifeline.members.iter().next();
    match first.expect("a lifeline has a member") {
        Endpoint::Node(node) => format!("n{}", node.display_number()),
        Endpoint::Client(client) => format!("client{}", client.letter()),
    }
}

/// Replaces characters that would end a statement or start markup with Mermaid entity codes.
pub(super) fn escape(text: &str) -> String {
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
