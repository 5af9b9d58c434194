//! Exports the flowchart of the stage in [Mermaid](https://mermaid.js.org) syntax.

use quorate_core::i18n::{Lang, render, render_capitalized};
use quorate_core::ids::{ClientId, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::host::NodeStatus;
use quorate_view::stage::count::{Transit, Vote};
use quorate_view::stage::flow::{Chart, Voter};
use quorate_view::stage::{ClusterView, Layer, NodeDetail, UnappliedWrite};

use super::mermaid::escape;
use crate::picture::{ColorToken, Theme};
use crate::stage::counts::result_fill;
use crate::stage::down_label;
use crate::stage::flow::{COLLECTOR_FILL, reply_color};
use crate::stage::marks::Fill;
use quorate_view::stage::count::Count;

const ARROW: &str = "-->";
const DOTTED: &str = "-.->";
const SAME_NODE: &str = "---";
const LOST: &str = "--x";

/// Returns the charts of all sides as one graph, or `None` if the protocol has no flowchart.
pub fn flowchart(cluster: &ClusterView, lang: Lang) -> Option<String> {
    let mut graph = Graph {
        cluster,
        lang,
        statements: Vec::new(),
        edges: Vec::new(),
        classes: Vec::new(),
    };
    let is_shared = |endpoint| !cluster.sides.iter().any(|side| side.contains(endpoint));
    for client in cluster
        .clients
        .iter()
        .filter(|client| !client.is_unused && is_shared(client.id.into()))
    {
        graph.add_client(client.id);
    }
    for node in cluster
        .nodes
        .iter()
        .filter(|node| is_shared(node.id.into()))
    {
        graph.add_node(node, &[]);
    }
    for side in 0..cluster.sides.len() {
        graph.add_side(side, &cluster.chart(side)?);
    }
    let mut attempts = cluster.spotlight.attempts.iter();
    if !cluster.hidden_layers.holds_back(Layer::Counts)
        && let Some(conflict) = attempts.find_map(|it| it.describe_conflict())
    {
        let fill = Fill::Solid(ColorToken::Danger);
        graph.add_box("warning", ["[", "]"], [&conflict], fill);
    }
    Some(graph.into_text())
}

struct Graph<'a> {
    cluster: &'a ClusterView,
    lang: Lang,
    /// The declarations of boxes and subgraphs.
    statements: Vec<String>,
    /// The Mermaid statement of each edge, with its color unless it keeps the default one.
    edges: Vec<(String, Option<ColorToken>)>,
    /// Each fill that is used, with the boxes that have it.
    classes: Vec<(Fill, Vec<String>)>,
}

impl Graph<'_> {
    fn add_side(&mut self, side: usize, chart: &Chart) {
        let cluster = self.cluster;
        let number = side + 1;
        let is_partitioned = cluster.sides.len() > 1;
        if is_partitioned {
            let title = self.text(&msg!("flow.side", nodes = cluster.sides[side].nodes));
            self.statements
                .push(format!("subgraph side{number}[\"{title}\"]"));
            // Mermaid would turn a subgraph on its side.
            self.statements.push("direction TB".to_owned());
        }
        let [collector, count] = ["collector", "count"].map(|row| format!("{row}{number}"));
        for client in &cluster.sides[side].clients {
            if !cluster.clients[client.index()].is_unused {
                self.add_client(*client);
            }
        }
        self.add_collector(&collector, chart);
        self.add_client_edges(side, chart, &collector);
        // Each group of edges has its label once.
        let mut labels = [
            chart.broadcast.last(),
            chart.answers.first().filter(|_| chart.answers.len() == 1),
        ];
        let shown = chart.count.count(cluster);
        for voter in &chart.voters {
            self.add_node(&cluster.nodes[voter.node.index()], shown.as_slice());
            self.add_voter_edges(chart, voter, [&collector, &count], &mut labels);
        }
        if chart.cut_off > 0 {
            let id = format!("cutOff{number}");
            let text = msg!("flow.cut_off", count = chart.cut_off);
            self.add_box(&id, ["([", "])"], [&text], Fill::Pale(ColorToken::Danger));
            self.add_edge([&collector, &id], LOST, None, Some(ColorToken::Danger));
        }
        let everyone = chart
            .count
            .is_one_of_many
            .then(|| msg!("flow.everyone_counts"));
        let lines = [
            chart.result.text.first(),
            chart.count.text.first(),
            everyone.as_ref(),
        ];
        let lines = lines.into_iter().flatten();
        let fill = match result_fill(chart.result.tone, shown.map(|count| count.hue)) {
            Fill::Outlined(_) => Fill::Empty,
            fill => fill,
        };
        self.add_box(&count, ["{{", "}}"], lines, fill);
        if is_partitioned {
            self.statements.push("end".to_owned());
            self.statements
                .push(format!("style side{number} fill:none"));
        }
    }

    fn add_client(&mut self, client: ClientId) {
        let name = msg!("stage.client", client = client);
        self.add_box(&client_id(client), ["[", "]"], [&name], Fill::Empty);
    }

    fn add_collector(&mut self, id: &str, chart: &Chart) {
        let collector = &chart.collector;
        let status = collector
            .node
            .map(|node| self.cluster.nodes[node.index()].status);
        let fill = match status {
            Some(NodeStatus::Down) => Fill::Down,
            _ if collector.is_vacant => Fill::Empty,
            _ => COLLECTOR_FILL,
        };
        let lines = [collector.title.first(), collector.detail.first()];
        self.add_box(id, ["[", "]"], lines.into_iter().flatten(), fill);
    }

    /// Adds the diamond of a node. `counts` holds the count shown on the node's side, if there is one.
    fn add_node(&mut self, node: &NodeDetail, counts: &[&Count]) {
        let look = self.cluster.node_look(node, counts);
        let remark = match node.status {
            _ if !node.standing.is_member() => node.standing.label(),
            NodeStatus::Down => Some(down_label(node).into()),
            NodeStatus::Paused => Some(msg!("stage.paused")),
            _ if node.is_byzantine() => Some(msg!("stage.equivocates")),
            _ if node.is_refusing => Some(msg!("stage.refusing")),
            _ if node.is_service => Some(node.view.role.clone()),
            NodeStatus::Up => look.remark.first().cloned().or(node.standing.label()),
        };
        let pending = node.labels.write.as_ref().and_then(UnappliedWrite::label);
        let lines = [
            Some(msg!("stage.node", node = node.id)),
            node.labels.value.clone(),
            pending,
        ];
        let acceptor = node.labels.acceptor_notes();
        let notes = acceptor.filter_map(|wordings| wordings.into_iter().next());
        let lines: Vec<_> = lines
            .into_iter()
            .flatten()
            .chain(notes)
            .chain(remark)
            .collect();
        self.add_box(
            &node_id(node.id),
            ["{", "}"],
            lines.iter(),
            look.fill.into(),
        );
    }

    fn add_client_edges(&mut self, side: usize, chart: &Chart, collector: &str) {
        let cluster = self.cluster;
        let clients = cluster.clients.iter().filter(|client| !client.is_unused);
        for client in clients.map(|client| client.id) {
            let home = cluster
                .sides
                .iter()
                .position(|side| side.clients.contains(&client));
            let id = client_id(client);
            let request = chart.request.as_ref();
            let Some(request) = request.filter(|request| request.client == client) else {
                if chart.is_at_rest && home.is_none_or(|home| home == side) {
                    self.add_edge([&id, collector], ARROW, None, None);
                }
                continue;
            };
            let label = request.label.first();
            let recipient = request.other_recipient.map(node_id);
            let recipient = recipient.as_deref().unwrap_or(collector);
            self.add_passage([&id, recipient], request.request, label, ColorToken::Client);
            if request.reply != Transit::Unused {
                let plain = msg!("phase.answer");
                let label = request.reply_label.first().unwrap_or(&plain);
                let color = reply_color(request.reply_tone);
                self.add_passage([recipient, &id], request.reply, Some(label), color);
            }
        }
    }

    fn add_voter_edges(
        &mut self,
        chart: &Chart,
        voter: &Voter,
        [collector, count]: [&str; 2],
        [ask_label, answer_label]: &mut [Option<&LocalizedMsg>; 2],
    ) {
        let id = node_id(voter.node);
        let hub = chart.collector.node;
        if hub == Some(voter.node) {
            let label = msg!("flow.same_node");
            self.add_edge([collector, &id], SAME_NODE, Some(&label), None);
        }
        let is_cut = |link: Option<(NodeId, NodeId)>| {
            link.is_some_and(|(from, to)| self.cluster.is_cut(from.into(), to.into()))
        };
        let node = Some(voter.node);
        let (is_ask_cut, is_vote_cut) = (is_cut(hub.zip(node)), is_cut(node.zip(hub)));
        if let Some(ask) = voter.ask.filter(|_| hub != node) {
            let transit = if is_ask_cut { Transit::Lost } else { ask };
            let label = ask_label.take_if(|_| !matches!(ask, Transit::Unused | Transit::Moot));
            self.add_passage([collector, &id], transit, label, ColorToken::Accent);
        }
        let Some(vote) = voter.vote else {
            return;
        };
        let (line, color) = match vote {
            Vote::Yes => (
                ARROW,
                chart.count.count(self.cluster).map(|it| it.hue.into()),
            ),
            Vote::No => (ARROW, Some(ColorToken::Danger)),
            _ if is_vote_cut => (LOST, Some(ColorToken::Danger)),
            Vote::Lost => (LOST, Some(ColorToken::Danger)),
            Vote::NotCalled => (ARROW, None),
            Vote::Late | Vote::Missing => (DOTTED, None),
        };
        let label = answer_label.take_if(|_| vote == Vote::Yes && hub != node);
        self.add_edge([&id, count], line, label, color);
    }

    fn add_passage(
        &mut self,
        ends: [&str; 2],
        transit: Transit,
        label: Option<&LocalizedMsg>,
        color: ColorToken,
    ) {
        let (line, color) = match transit {
            Transit::Unused => (ARROW, None),
            Transit::Moot => (DOTTED, None),
            Transit::InFlight => (DOTTED, Some(color)),
            Transit::Delivered => (ARROW, Some(color)),
            Transit::Lost => (LOST, Some(ColorToken::Danger)),
        };
        self.add_edge(ends, line, label, color);
    }

    fn add_edge(
        &mut self,
        [from, to]: [&str; 2],
        line: &str,
        label: Option<&LocalizedMsg>,
        color: Option<ColorToken>,
    ) {
        let label = label.map(|label| format!("|\"{}\"|", escape(&render(label, self.lang))));
        let label = label.unwrap_or_default();
        self.edges
            .push((format!("{from} {line}{label} {to}"), color));
    }

    fn add_box<'m>(
        &mut self,
        id: &str,
        [open, close]: [&str; 2],
        lines: impl IntoIterator<Item = &'m LocalizedMsg>,
        fill: Fill,
    ) {
        let lines: Vec<String> = lines.into_iter().map(|line| self.text(line)).collect();
        self.statements
            .push(format!("{id}{open}\"{}\"{close}", lines.join("<br>")));
        match self.classes.iter_mut().find(|(known, _)| *known == fill) {
            Some((_, ids)) => ids.push(id.to_owned()),
            None => self.classes.push((fill, vec![id.to_owned()])),
        }
    }

    fn text(&self, message: &LocalizedMsg) -> String {
        escape(&render_capitalized(message, self.lang))
    }

    fn into_text(self) -> String {
        let mut lines = vec!["graph TB".to_owned()];
        lines.extend(self.statements);
        lines.extend(self.edges.iter().map(|(edge, _)| edge.clone()));
        for (fill, ids) in &self.classes {
            let (name, style) = class(*fill);
            lines.push(format!("classDef {name} {style}"));
            lines.push(format!("class {} {name}", ids.join(",")));
        }
        for (color, ..) in ColorToken::ALL {
            let edges = self.edges.iter().enumerate();
            let edges = edges.filter(|(_, (_, used))| *used == Some(color));
            let numbers: Vec<String> = edges.map(|(number, _)| number.to_string()).collect();
            if !numbers.is_empty() {
                lines.push(format!(
                    "linkStyle {} stroke:{},stroke-width:3px",
                    numbers.join(","),
                    color.hex(Theme::Light)
                ));
            }
        }
        lines.join("\n    ") + "\n"
    }
}

/// Returns the name and the style of a fill's class.
fn class(fill: Fill) -> (&'static str, String) {
    let name = match fill {
        Fill::Empty => "plain",
        Fill::Down => "down",
        Fill::Absent => "absent",
        Fill::Solid(ColorToken::Success) => "decided",
        Fill::Solid(ColorToken::Danger) => "conflict",
        Fill::Solid(ColorToken::Rival) => "rival",
        Fill::Solid(_) => "reached",
        Fill::Outlined(_) => "outdated",
        Fill::Pale(ColorToken::Success) => "uncounted",
        Fill::Pale(ColorToken::Accent) => "answered",
        Fill::Pale(ColorToken::Rival) => "answeredRival",
        Fill::Pale(ColorToken::Pending) => "pending",
        Fill::Pale(ColorToken::Danger) => "failed",
        Fill::Pale(_) => "collector",
    };
    let paint = fill.paint(ColorToken::Inactive, 1.0);
    let [area, border, ink] =
        [paint.fill, paint.stroke, fill.ink()].map(|color| color.hex(Theme::Light));
    let dashes = if fill == Fill::Down {
        ",stroke-dasharray:4"
    } else {
        ""
    };
    (
        name,
        format!("fill:{area},stroke:{border},color:{ink}{dashes}"),
    )
}

fn node_id(node: NodeId) -> String {
    format!("n{}", node.display_number())
}

fn client_id(client: ClientId) -> String {
    format!("client{}", client.letter())
}
