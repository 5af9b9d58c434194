//! The explorer: that it goes everywhere, and nowhere else.

mod counts;
mod differential;
mod disabled_rules;
mod orders;
mod replay;
mod stateright_adapter;
mod symmetry;
