//! Reads the screen as text, from the shapes and messages that the app draws.

use std::collections::{BTreeMap, BTreeSet};

use quorate_core::i18n::{Lang, render, t};
use quorate_core::ids::Endpoint;
use quorate_core::key;
use quorate_render::layout::{Arrangement, StageLayout};
use quorate_render::picture::{ColorToken, Shape};
use quorate_render::stage::{self, GroupKind, GroupOwner, ShapeGroup};
use quorate_session::badge::Badge;
use quorate_session::{Panel, Selection, Session, View};
use quorate_sim::scenario::file::LayoutName;
use quorate_view::diagram::sequence::{ArrowState, SequenceLog, ShownRow};
use quorate_view::stage::Layer;
use quorate_view::stage::flow::StepState;

use crate::bounds::{DrawingArea, RenderedStage, texts};
use crate::problems::{LAPTOP, PHONE};

/// The number of rows of the sequence diagram that are in view.
const SEQUENCE_CAPACITY: usize = 13;
/// Further items of a part go on a new line once a line would have more characters than this.
const MAX_LINE_LENGTH: usize = 140;

/// The name of a part of the screen, and its items.
type Part = (&'static str, Vec<String>);

#[derive(Default)]
pub struct ScreenReader {
    /// The screen is that of a phone, and not of a laptop.
    pub is_phone: bool,
    /// The stage has the clients that never act, even while the user only watches.
    pub always_has_unused_clients: bool,
    sequence: SequenceLog,
    /// The position of the cursor on the previous screen.
    last_step: u64,
}

impl ScreenReader {
    pub fn read(&mut self, session: &Session) -> String {
        let mut parts = vec![("sentence", sentence(session))];
        let area = if self.is_phone { PHONE } else { LAPTOP };
        let has_unused_clients = self.always_has_unused_clients || session.is_user_in_control();
        parts.extend(stage(session, area, has_unused_clients));
        parts.push(("steps", lit_steps(session)));
        parts.extend(manual_mode(session));
        parts.extend(full_status(session));
        format_screen(parts, self.new_rows(session))
    }

    /// Reads a frame of a lesson or a slide, which has no controls and may leave out the status and
    /// the sequence diagram.
    pub fn read_frame(&mut self, session: &Session) -> String {
        let active = session.active_run();
        let mut parts = stage(session, LAPTOP, session.is_user_in_control());
        if active.panels().cluster.shows(Layer::Steps) {
            parts.push(("steps", lit_steps(session)));
        }
        let badge = Badge::new(active.panels()).filter(|_| session.view() == View::Guided);
        let warning = badge.map(|badge| render(&badge.labels().0, session.lang()));
        parts.push(("warning", Vec::from_iter(warning)));
        if session.view() == View::Guided {
            parts.push(("sentence", sentence(session)));
        }
        let panel = session.shown_panel(true);
        self.sequence.set_start(active.constraints().sequence_start);
        let mut rows = Vec::new();
        match panel {
            Some(Panel::Sequence) => rows = self.new_rows(session),
            Some(Panel::Extension(name, _)) => parts.push(("panel", vec![name.to_owned()])),
            _ => {}
        }
        format_screen(parts, rows)
    }

    /// Returns the rows of the sequence diagram that have appeared or grown since the last screen.
    fn new_rows(&mut self, session: &Session) -> Vec<String> {
        let run = session.active_run().run();
        let last_step = std::mem::replace(&mut self.last_step, run.position().step);
        let is_same_branch = self.sequence.is_for(run);
        self.sequence.set_capacity(SEQUENCE_CAPACITY);
        while self.sequence.update(run) > 0 {}
        let rows = self.sequence.to_sequence(run).rows;
        rows.iter()
            .filter(|shown| !is_same_branch || shown.row.position.step > last_step)
            .map(|shown| sequence_row(shown, session.lang()))
            .collect()
    }
}

/// Returns the words of the counts on the stage, and the sentence.
pub(crate) fn verdicts(session: &Session) -> (String, String) {
    let parts = stage(session, LAPTOP, session.is_user_in_control());
    let counts = parts.iter().find(|(name, _)| *name == "count");
    let counts = counts.map_or_default(|(_, items)| items.join(" | "));
    (counts, sentence(session).join(" | "))
}

fn format_screen(parts: Vec<Part>, sequence_rows: Vec<String>) -> String {
    let mut text: String = parts.into_iter().map(format_part).collect();
    for (index, row) in sequence_rows.into_iter().enumerate() {
        let name = if index == 0 { "sequence" } else { "" };
        text += &format_part((name, vec![row]));
    }
    text.replace('\u{a0}', " ")
}

fn stage(session: &Session, area: DrawingArea, has_unused_clients: bool) -> Vec<Part> {
    let active = session.active_run();
    let cluster = &active.panels().cluster;
    let mut viewport = area.viewport();
    viewport.has_unused_clients = has_unused_clients;
    let arrangement = Arrangement::from_layout(active.layout(), cluster.coordinator);
    let layout = StageLayout::for_cluster(viewport, arrangement, cluster, true);
    let groups = RenderedStage::new(active.run(), cluster, &layout, session.lang()).groups;
    let [
        mut clients,
        mut collectors,
        mut labels,
        mut logs,
        mut counts,
    ] = [const { Vec::new() }; 5];
    let mut nodes = BTreeMap::new();
    for group in &groups {
        let mut words: Vec<&str> = texts(group).map(|(text, _)| text).collect();
        // The crown takes the place of the word for the leader.
        words.extend((group.kind == GroupKind::Badge(stage::Badge::Leader)).then_some("crown"));
        let Some((last, others)) = words.split_last() else {
            continue;
        };
        let text = words.join(", ");
        match (group.kind, group.owner) {
            (GroupKind::Steps | GroupKind::Seats, _) => {}
            (GroupKind::Collector, _) => collectors.push(text),
            (GroupKind::EmptyCount | GroupKind::Tally | GroupKind::Quorum, _) => {
                counts.push(match others {
                    [] => text,
                    _ => format!("{} ⇒ {last}", others.join(", ")),
                });
            }
            (_, GroupOwner::Endpoint(Endpoint::Client(client))) => {
                clients.push(match layout.client_buttons_px(client) {
                    Some(_) => text,
                    None => text + " (no buttons)",
                });
            }
            (GroupKind::Log, GroupOwner::Endpoint(Endpoint::Node(node))) => {
                logs.push(format!("{}: {text}", node.display_number()));
            }
            (kind, GroupOwner::Endpoint(Endpoint::Node(node))) => {
                let description: &mut String = nodes.entry(node).or_default();
                *description += &match kind {
                    GroupKind::Body => text + color(group),
                    GroupKind::Note | GroupKind::OuterNote => notes(group),
                    _ => format!(", {text}"),
                };
            }
            _ => labels.push(text),
        }
    }
    vec![
        ("clients", clients),
        ("collector", collectors),
        ("labels", labels),
        ("nodes", nodes.into_values().collect()),
        ("logs", logs),
        ("count", counts),
    ]
}

/// Returns the timers that manual mode offers, and the rows of its list.
fn manual_mode(session: &Session) -> Vec<Part> {
    let active = session.active_run();
    let Some(manual) = &active.panels().cluster.manual else {
        return Vec::new();
    };
    let text = |message: &_| quorate_core::i18n::render(message, session.lang());
    let name = |endpoint| text(&quorate_run::endpoint_label(endpoint));
    let selected = match active.selection() {
        Selection::Node(node) => Some(node),
        _ => None,
    };
    let timers = manual.offered_timers(selected);
    let timers = timers.map(|timer| format!("{}: {}", name(timer.owner), text(&timer.label)));
    let rows = manual.waiting.iter().map(|row| {
        let receivers: Vec<_> = row.messages.iter().map(|it| name(it.key.to)).collect();
        let label = text(&row.view.label);
        let sender = name(row.from);
        format!("{label}: {sender} → {}", receivers.join(", "))
    });
    vec![("timers", timers.collect()), ("waiting", rows.collect())]
}

/// Returns the steps that stand out in the chain beside a flowchart.
fn lit_steps(session: &Session) -> Vec<String> {
    let active = session.active_run();
    let cluster = &active.panels().cluster;
    let is_drawn = active.layout() == LayoutName::Chart && cluster.sides.len() == 1;
    let chart = cluster.chart(0).filter(|_| is_drawn);
    let states = chart.into_iter().flat_map(|chart| chart.steps);
    let names = cluster.flow.iter().flat_map(|flow| &flow.steps);
    names
        .zip(states)
        .filter(|(_, state)| matches!(state, StepState::Active | StepState::Halted))
        .map(|(name, state)| format!("{} ({state:?})", t(session.lang(), *name)))
        .collect()
}

/// Names the color of a node, if it stands for a vote.
fn color(body: &ShapeGroup) -> &'static str {
    let Some(Shape::Path(_, paint)) = body.shapes.first() else {
        return "";
    };
    match (paint.fill, paint.stroke) {
        (ColorToken::Success, _) => " (green)",
        (ColorToken::SuccessSoft, _) => " (pale green)",
        (ColorToken::Accent, _) => " (blue)",
        (ColorToken::AccentSoft, _) => " (pale blue)",
        (ColorToken::Panel, ColorToken::Accent) => " (blue outline)",
        (ColorToken::Rival, _) => " (plum)",
        (ColorToken::RivalSoft, _) => " (pale plum)",
        (ColorToken::Vote, _) => " (yellow)",
        (ColorToken::Danger, _) => " (solid red)",
        (ColorToken::DangerSoft, _) => " (red)",
        _ => "",
    }
}

/// Returns the notes of a node, each after a comma. A line that follows a text strikes it out.
fn notes(group: &ShapeGroup) -> String {
    let shapes = &group.shapes;
    let note = |(index, shape): (usize, &Shape)| match (shape, shapes.get(index + 1)) {
        (Shape::Text { text, .. }, Some(Shape::Path(..))) => format!(", ~{text}~"),
        (Shape::Text { text, .. }, _) => format!(", {text}"),
        (Shape::Path(..), _) => String::new(),
    };
    shapes.iter().enumerate().map(note).collect()
}

/// Returns the clauses of the sentence as one item, and then its notes and the suggestion.
fn sentence(session: &Session) -> Vec<String> {
    let Some(sentence) = session.sentence(session.active_run().own_pane()) else {
        return Vec::new();
    };
    let text = sentence.text;
    let clauses = text.lines.iter().map(|line| line.joined(session.lang()));
    let banner = sentence.is_alarm.then(|| "(banner)".to_owned());
    let clauses = banner
        .into_iter()
        .chain(clauses)
        .collect::<Vec<_>>()
        .join(" ");
    let cluster = &session.active_run().panels().cluster;
    let suggestion = session.suggestion().map(|it| it.describe(cluster));
    let suggestion = suggestion.map(|text| render(&text, session.lang()));
    let notes = [text.remarks, text.advice, suggestion]
        .into_iter()
        .flatten();
    [clauses].into_iter().chain(notes).collect()
}

fn full_status(session: &Session) -> Vec<Part> {
    let active = session.active_run();
    let lang = session.lang();
    let Some(status) = active.visible_status(active.own_pane()) else {
        return Vec::new();
    };
    let text = status.text(lang);
    let lines = text
        .lines
        .iter()
        .map(|line| format!("{} {}", line.headline, line.body));
    let requests = status.requests.entries.iter().map(|entry| {
        format!(
            "{} {}",
            render(&entry.title(), lang),
            render(&entry.summary(), lang)
        )
    });
    let detail = match session.toasts().latest() {
        Some(toast) => vec![render(&toast.text, lang)],
        None => text.remarks.into_iter().chain(text.advice).collect(),
    };
    let button = if active.can_return_to_present() {
        Some(key!("requests.back"))
    } else {
        active.hold().map(|hold| hold.resume_label())
    };
    vec![
        ("status", lines.collect()),
        ("requests", requests.collect()),
        ("detail", detail),
        (
            "button",
            Vec::from_iter(button.map(|label| t(lang, label).to_owned())),
        ),
    ]
}

/// Returns a note in brackets, or messages such as "1→2,3 Propose x = 1 (2 lost)".
fn sequence_row(shown: &ShownRow, lang: Lang) -> String {
    let text = render(&shown.row.text(), lang);
    let Some(group) = shown.row.messages() else {
        return format!("[{text}]");
    };
    let (senders, recipients) = group
        .arrows
        .iter()
        .map(|arrow| (arrow.from, arrow.to))
        .unzip();
    let row = format!("{}→{} {text}", names(senders), names(recipients));
    let states = shown.arrow_states.iter();
    match states.filter(|state| **state == ArrowState::Lost).count() {
        0 => row,
        count => format!("{row} ({count} lost)"),
    }
}

fn names(endpoints: BTreeSet<Endpoint>) -> String {
    let labels = endpoints.into_iter().map(|endpoint| endpoint.short_label());
    labels.collect::<Vec<_>>().join(",")
}

fn format_part((name, items): Part) -> String {
    let mut lines: Vec<String> = Vec::new();
    for item in items {
        match lines.last_mut() {
            None => lines.push(format!("  {name:<10}{item}")),
            Some(line) if line.chars().count() + item.chars().count() < MAX_LINE_LENGTH => {
                *line += &format!(" | {item}");
            }
            Some(_) => lines.push(format!("{:10}| {item}", "")),
        }
    }
    lines.into_iter().map(|line| line + "\n").collect()
}
