//! Integration tests of `quorate-render`.

mod blocktree;
mod busy_diagram;
mod export;
mod picture;
mod sequence;
mod status_oracle;
