//! Integration tests of `quorate-course`.

mod lectures;
mod lessons;
mod nakamoto;
mod quorum_formation;
mod tasks;
