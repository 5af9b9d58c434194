//! Integration tests of `quorate-check`.

#![cfg(not(target_arch = "wasm32"))]

mod consistency_monitor;
