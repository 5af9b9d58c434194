//! The stage at a moment, as data: groups of shapes, the later ones on top, each with whom or what it
//! belongs to. The page, saved pictures and films all draw this list.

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

/// Whom or what a part of the picture belongs to.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Owner {
    Nobody,
    Peer(Peer),
    /// The smaller end first.
    Link(Peer, Peer),
}

impl From<NodeId> for Owner {
    fn from(node: NodeId) -> Owner {
        Owner::Peer(node.into())
    }
}

/// What a part of the picture shows.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Kind {
    /// Nodes that are cut off, or one side of a split.
    Side,
    Tear,
    /// What is said of a side.
    Verdict,
    /// The links that are in order.
    Links,
    /// What one of the stories of liars goes over.
    Story,
    /// The ways of requests that wait.
    Asked,
    Cut,
    /// A link that is slow or loses messages.
    Trouble,
    /// What only the chart has.
    Chart,
    Commit,
    /// What is in the log of a node.
    Log,
    /// The numbers of slots, and what their colours mean.
    Slots,
    /// What joins the blocks of a tree.
    Ribbons,
    Block,
    /// Nodes that build on the same block.
    Crowd,
    /// Where an attacker works that nobody sees.
    Hidden,
    /// A node or a client itself. Its first shape is its outline.
    Body,
    Votes,
    Badge(Badge),
    Words,
    /// How many requests wait for their turn.
    Queue,
    /// The number that the cluster keeps, where there is nothing else to say.
    Total,
}

impl Kind {
    /// For class names.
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

/// Shapes that belong together.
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

    /// With these shapes in it already.
    fn with(mut self, outline: Outline, paint: Paint) -> Group {
        self.draw(outline, paint);
        self
    }
}

/// Everything but what moves between two events, which is [`Flight`].
pub fn picture(stage: &Stage, plan: &Plan, net: &Net, lang: Lang) -> Vec<Group> {
    let mut groups = net.draw(plan, lang);
    groups.extend(cluster(stage, plan, lang));
    groups
}

/// The part of the picture that can change with every event: all but the [`Net`].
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

/// Where there are words that none may cover, or a tear, on which none can be read.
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
