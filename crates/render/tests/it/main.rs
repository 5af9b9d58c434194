//! Integration tests of `quorate-render`.

mod blocktree;
mod export;
mod picture;
mod sequence;
mod status_oracle;
