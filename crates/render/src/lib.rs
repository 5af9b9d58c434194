//! From a moment of a run to shapes: where things stand, what was pointed at, which seats are
//! filled. Pure arithmetic that knows neither browser nor protocol, so that it is tested natively.
//!
//! Lengths are in *units*: a [`viewport::Frame`] says how many pixels one is.

pub mod blocktree;
pub mod diagram;
pub mod export;
pub mod geometry;
pub mod interaction;
pub mod intersection;
pub mod layout;
pub mod partition;
pub mod picture;
pub mod plot;
pub mod qr;
pub mod quorum_gauge;
pub mod stage;
pub mod status_line;
pub mod text_metrics;
pub mod viewport;
