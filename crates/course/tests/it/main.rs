//! Integration tests of `quorate-course`.

mod lectures;
mod lessons;
mod nakamoto;
mod presentations;
mod quorum_formation;
mod tasks;
