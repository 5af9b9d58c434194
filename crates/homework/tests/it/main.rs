//! Integration tests of `quorate-homework`.

mod submissions;
mod tasks;
