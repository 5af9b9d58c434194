//! The stage: an interactive, accessible view of the cluster, drawn from the shapes that
//! [`quorate_render`] computes.
//!
//! Parts that change with simulation events are SVG rendered by Yew. Parts that change continuously
//! are on canvases, which the animation loop repaints through [`StageHandle`].

pub mod action_bar;
pub mod aria_labels;
pub mod body;
pub mod compare;
pub mod gesture;
pub mod handle;
pub mod handlers;
pub mod measure;
pub mod painter;
pub mod quorum_gauge;
pub mod svg;
pub mod view;

pub use aria_labels::{client_aria_label, node_aria_label};
pub use handle::StageHandle;
pub use quorum_gauge::QuorumGaugeView;
pub use svg::format_coord;
pub use view::StageView;
