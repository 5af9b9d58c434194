//! Integration tests of `quorate-session`.

#![cfg(not(target_arch = "wasm32"))]

mod flows;
mod layout;
mod transcripts;
