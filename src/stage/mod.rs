//! The stage and the hemicycle: pictures from [`view`](quorate_render), as things that one can press and focus.
//!
//! What changes with an event is SVG that Yew renders. What changes with time is on canvases that
//! the page's one animation loop repaints through [`StageHandle`].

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

pub use aria_labels::{client_name, node_name};
pub use handle::StageHandle;
pub use quorum_gauge::Hemicycle;
pub use svg::num;
pub use view::StageView;
