//! An interactive proof that quorums overlap, which covers the stage while it is open. One of its
//! steps analyzes any quorum system that the user designs.

pub mod design;
pub mod picture;
pub mod state;
pub(crate) mod ui;
