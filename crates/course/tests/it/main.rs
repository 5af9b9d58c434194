//! Integration tests of `quorate-course`.

mod coding_tasks;
mod lessons;
mod nakamoto;
mod quorum_formation;
