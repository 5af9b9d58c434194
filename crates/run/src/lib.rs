//! A run: what happened, with causes, in branches that can be gone to.

pub mod api;
pub mod branch;
pub mod cursor;
pub mod expect;
pub mod lint_no_ops;
pub mod narration;
pub mod open;
pub mod probe;
pub mod record;
pub mod search;
pub mod sweep;
pub mod tree;
pub mod view_model;
pub mod worker_protocol;

pub use branch::serialize::{EVENTS_AT_ONCE, Grown, open_tree, parting};
pub use cursor::Cursor;
pub use lint_no_ops::{after_the_end, idle};
pub use narration::{Stop, story};
pub use open::{open, protocol_of, spec_of};
pub use quorate_protocols::registry::PROTOCOLS;
pub use tree::Run;
pub use view_model::property_status::first_broken;
pub use view_model::timeline::describe as deed;
