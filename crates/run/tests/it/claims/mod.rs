//! Checks what a run claims against the nodes' state, or by simulating it.

mod fate_examples;
mod random_run;
mod read_back;
