//! Says in words what the stage shows, for screen readers.
//!
//! The text comes from the same [`ClusterView`] as the drawing, and leaves out the same layers. It never sees a
//! [`StageLayout`](crate::layout::StageLayout), so it has the longest wording of each label, and also the marks for
//! which a small stage has no room. Messages in flight are not part of the view, so [`describe_messages`] takes the run.

mod blocks;
mod counts;
mod endpoints;
mod logs;
mod messages;
mod network;

use quorate_core::i18n::{Lang, render, render_capitalized};
use quorate_core::ids::{Endpoint, NodeSet};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_run::Run;
use quorate_sim::scenario::file::LayoutName;
use quorate_view::stage::count::Count;
use quorate_view::stage::flow::Chart;
use quorate_view::stage::{ClusterView, Layer};

pub use logs::LogTable;
pub use messages::describe_messages;

/// In a larger cluster, nodes that are alike are described together.
const MAX_SEPARATE_NODES: usize = 9;

/// The stage in words.
#[derive(Clone, PartialEq, Debug)]
pub struct TextForm {
    /// The name and the state of each node.
    pub nodes: Vec<String>,
    pub clients: Vec<String>,
    /// One statement for each other mark, such as a side of a partition, a count or a cut link.
    pub statements: Vec<String>,
    /// `None` unless the stage shows logs.
    pub logs: Option<LogTable>,
}

impl TextForm {
    /// Describes `cluster` as `layout` shows it. Timers and leases are included only if playback `is_paused`,
    /// since every heartbeat would otherwise make a screen reader start over.
    pub fn new(cluster: &ClusterView, layout: LayoutName, is_paused: bool, lang: Lang) -> TextForm {
        let writer = Writer::new(cluster, layout, is_paused, lang);
        let nodes = Vec::from_iter(cluster.nodes.iter().map(|it| writer.node(it)));
        let mut statements = writer.summary(&nodes);
        statements.extend(writer.throughput());
        for side in 0..cluster.sides.len() {
            statements.extend(writer.side(side));
            statements.extend(writer.chart(side));
            statements.extend(writer.counts(side));
            statements.extend(writer.keys(side));
            statements.extend(writer.condition(side));
            statements.extend(writer.seats_in_reach(side));
        }
        statements.extend(writer.promises());
        statements.extend(writer.choice());
        statements.extend(writer.pair());
        statements.extend(writer.links());
        statements.extend(writer.chains());
        statements.extend(writer.held_back_entry());
        TextForm {
            nodes: nodes.iter().map(|it| it.join(&writer.comma)).collect(),
            clients: cluster.clients.iter().map(|it| writer.client(it)).collect(),
            statements,
            logs: writer.log_table(),
        }
    }

    pub fn endpoint(&self, endpoint: Endpoint) -> Option<&String> {
        match endpoint {
            Endpoint::Node(node) => self.nodes.get(node.index()),
            Endpoint::Client(client) => self.clients.get(client.index()),
        }
    }

    /// Describes a still picture of the cluster. Unlike the stage, it has no buttons that carry the
    /// descriptions of the nodes and clients, so those are put first among the statements.
    pub fn of_picture(
        run: &Run,
        cluster: &ClusterView,
        layout: LayoutName,
        lang: Lang,
    ) -> TextForm {
        let mut text = TextForm::new(cluster, layout, true, lang);
        let clients = cluster.clients.iter().zip(&text.clients);
        let clients = clients.filter_map(|(client, name)| (!client.is_unused).then_some(name));
        let endpoints = clients.chain(&text.nodes).cloned();
        text.statements.splice(..0, endpoints);
        text.statements
            .extend(describe_messages(run, cluster.hidden_layers, None, lang));
        text
    }
}

/// Describes one cluster.
struct Writer<'a> {
    cluster: &'a ClusterView,
    /// One of the layouts that apply to the protocol.
    layout: LayoutName,
    /// The flowchart of each side. Empty in the other layouts.
    charts: Vec<Chart>,
    /// The counts that the layout shows.
    counts: Vec<&'a Count>,
    is_paused: bool,
    lang: Lang,
    /// What stands between two phrases.
    comma: String,
}

impl<'a> Writer<'a> {
    fn new(cluster: &'a ClusterView, layout: LayoutName, is_paused: bool, lang: Lang) -> Self {
        let layout = if cluster.layouts().contains(&layout) {
            layout
        } else {
            LayoutName::Ring
        };
        let sides = (0..cluster.sides.len()).filter(|_| layout == LayoutName::Chart);
        let charts: Vec<Chart> = sides.filter_map(|side| cluster.chart(side)).collect();
        let counts = match layout {
            _ if cluster.blocktree.is_some() => Vec::new(),
            LayoutName::Chart => {
                Vec::from_iter(charts.iter().filter_map(|it| it.count.count(cluster)))
            }
            _ if cluster.shows(Layer::Seats) => {
                Vec::from_iter(cluster.counts_beside_nodes().into_iter().map(|it| it.1))
            }
            LayoutName::Ring | LayoutName::Logs => super::completed_counts(cluster),
        };
        Writer {
            cluster,
            layout,
            charts,
            counts,
            is_paused,
            lang,
            comma: render(&msg!("stage.and", first = "", second = ""), lang),
        }
    }

    fn say(&self, message: &LocalizedMsg) -> String {
        render(message, self.lang)
    }

    /// Joins phrases with commas.
    fn list(&self, phrases: Vec<LocalizedMsg>) -> String {
        Vec::from_iter(phrases.iter().map(|it| self.say(it))).join(&self.comma)
    }

    /// Returns a title followed by its details, such as "Votes for x = 7: 2 of 5 votes, needs 3".
    fn titled(&self, title: LocalizedMsg, details: Vec<LocalizedMsg>) -> String {
        let statement = if details.is_empty() {
            title
        } else {
            msg!("text_form.titled", title = title, text = self.list(details))
        };
        self.statement(&statement)
    }

    fn statement(&self, message: &LocalizedMsg) -> String {
        render_capitalized(message, self.lang)
    }
}

/// Returns the groups of nodes that are alike, each with the index of its first node.
fn group_nodes(nodes: NodeSet, are_alike: &dyn Fn(usize, usize) -> bool) -> Vec<(usize, NodeSet)> {
    let mut groups: Vec<(usize, NodeSet)> = Vec::new();
    for node in nodes.iter() {
        let mut known = groups.iter_mut();
        match known.find(|(first, _)| are_alike(*first, node.index())) {
            Some((_, members)) => *members = members.with(node),
            None => groups.push((node.index(), NodeSet::EMPTY.with(node))),
        }
    }
    groups
}
