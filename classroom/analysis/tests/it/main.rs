//! Compares the parser and the analysis with brute force.

#![cfg(not(target_arch = "wasm32"))]

mod analysis;
mod parser;
mod system;
