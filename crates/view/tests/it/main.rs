//! Integration tests of `quorate-view`.

mod asymmetric_partitions;
mod availability_status;
mod claims;
mod happens_before;
mod rules;
mod status_line;
mod tallies;
mod write_status;
