//! The views of a run's past: the sequence diagram, the space-time diagram and the timeline.

mod fault_intervals;
pub(crate) mod history;
pub mod sequence;
pub mod spacetime;
mod timeline;

pub use fault_intervals::FaultInterval;
pub use history::{
    Arrow, EventKind, EventSummary, MessageDetail, Timeline, arrows, condensed_timeline,
    last_event, message_detail, retained_event, timeline,
};
pub use timeline::{MarkerKind, TimelineMarker};
