//! Builds the display list of the stage, the main view of the cluster.
//!
//! The result is a list of shape groups in back-to-front order, each tagged with its owner and
//! kind. The page, SVG exports and GIF exports all render this list.

pub mod background;
pub mod badge;
pub mod block_labels;
pub mod blocktree;
pub mod client;
pub mod intro;
pub mod links;
pub mod messages;
pub mod node;
pub mod partitions;
pub mod quorum_highlight;

use quorate_core::i18n::Lang;
use quorate_core::ids::{NodeId, Peer};
use quorate_run::view_model::Stage;

use crate::geometry::Rect;
use crate::geometry::outline::Outline;
use crate::layout::{Arrangement, Plan};
use crate::picture::{Paint, Shape, TextStyle};
pub use background::tally_words;
pub use badge::Badge;
pub use links::Net;
pub use messages::{Backdrop, Flight, RADIUS};

/// The object that a shape group belongs to.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Owner {
    Nobody,
    Peer(Peer),
    /// A link, with the smaller endpoint first.
    Link(Peer, Peer),
}

impl From<NodeId> for Owner {
    fn from(node: NodeId) -> Owner {
        Owner::Peer(node.into())
    }
}

/// The element of the stage that a shape group represents.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Kind {
    /// The region around a network component.
    Side,
    Tear,
    /// The label of a network component.
    Verdict,
    /// All healthy links.
    Links,
    /// The links over which one twin of a Byzantine node communicates.
    Story,
    /// The link of a pending client request.
    Asked,
    Cut,
    /// A slow or lossy link.
    Trouble,
    /// The background of the chart layout.
    Chart,
    Commit,
    /// One node's log entries.
    Log,
    /// The slot numbers and legend of the log layout.
    Slots,
    /// The connectors between blocks.
    Ribbons,
    Block,
    /// The region around nodes that build on the same block.
    Crowd,
    /// The area of an attacker's private chain.
    Hidden,
    /// A node or client. The first shape is its outline.
    Body,
    Votes,
    Badge(Badge),
    Words,
    /// The number of a client's queued requests.
    Queue,
    /// The committed value in the introductory scene.
    Total,
}

impl Kind {
    /// Returns the CSS class name.
    pub fn name(self) -> &'static str {
        match self {
            Kind::Side => "side-area",
            Kind::Tear => "tear",
            Kind::Verdict => "side-verdict",
            Kind::Links => "links",
            Kind::Story => "story",
            Kind::Asked => "asked",
            Kind::Cut => "cut",
            Kind::Trouble => "trouble",
            Kind::Chart => "chart",
            Kind::Commit => "commit",
            Kind::Log => "log",
            Kind::Slots => "slots",
            Kind::Ribbons => "ribbons",
            Kind::Block => "block",
            Kind::Crowd => "crowd",
            Kind::Hidden => "hidden",
            Kind::Body => "body",
            Kind::Votes => "votes",
            Kind::Badge(_) => "badge",
            Kind::Words => "words",
            Kind::Queue => "queue",
            Kind::Total => "total",
        }
    }
}

/// Shapes that are drawn and styled together.
#[derive(Clone, PartialEq, Debug)]
pub struct Group {
    pub owner: Owner,
    pub kind: Kind,
    pub shapes: Vec<Shape>,
}

impl Group {
    fn new(owner: impl Into<Owner>, kind: Kind) -> Group {
        Group {
            owner: owner.into(),
            kind,
            shapes: Vec::new(),
        }
    }

    fn draw(&mut self, outline: Outline, paint: Paint) {
        self.shapes.push(Shape::Drawn(outline, paint));
    }

    fn write(&mut self, at: crate::geometry::Point, text: impl Into<String>, style: TextStyle) {
        let text = text.into();
        self.shapes.push(Shape::Text { at, text, style });
    }

    fn with(mut self, outline: Outline, paint: Paint) -> Group {
        self.draw(outline, paint);
        self
    }
}

/// Draws everything that stays fixed between events. Moving objects are drawn by [`Flight`].
pub fn picture(stage: &Stage, plan: &Plan, net: &Net, lang: Lang) -> Vec<Group> {
    let mut groups = net.draw(plan, lang);
    groups.extend(cluster(stage, plan, lang));
    groups
}

/// Draws the parts that can change with every event, which is everything except the [`Net`].
pub fn cluster(stage: &Stage, plan: &Plan, lang: Lang) -> Vec<Group> {
    if plan.arrangement == Arrangement::Number {
        return intro::draw(stage, plan, lang);
    }
    let mut groups = background::chart(plan, &stage.scene, lang);
    groups.extend(background::logs(plan, stage, lang));
    groups.extend(blocktree::draw(plan, stage.blocktree.as_ref(), lang));
    let clients = stage.clients.iter();
    groups.extend(clients.flat_map(|client| client::draw(client, plan, lang)));
    groups.extend(node::draw_all(stage, plan, lang));
    groups
}

/// Returns the areas that further labels must avoid: existing text and partition lines.
pub fn words(groups: &[Group]) -> impl Iterator<Item = Rect> {
    let worded = |group: &&Group| matches!(group.kind, Kind::Words | Kind::Verdict | Kind::Trouble);
    let shapes = groups.iter().filter(worded).flat_map(|group| &group.shapes);
    let tears = groups.iter().filter(|group| group.kind == Kind::Tear);
    let tears = tears.flat_map(|group| &group.shapes);
    let edges = tears.flat_map(|shape| match shape {
        Shape::Drawn(Outline::Polygon(corners), _) => corners.windows(2).collect(),
        _ => Vec::new(),
    });
    let edges = edges.map(|ends| Rect::spanned(ends[0], ends[1]));
    shapes.filter_map(Shape::words).chain(edges)
}
