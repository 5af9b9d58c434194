//! Integration tests of `quorate-render`.

mod blocktree;
mod export;
mod picture;
mod status_oracle;
