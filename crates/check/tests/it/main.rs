//! Integration tests of `quorate-check`.

mod consistency_monitor;
