//! Integration tests of `quorate-cli`.

mod commands;
