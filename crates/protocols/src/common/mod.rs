//! Building blocks shared by the protocols: logs and the replicated state machine.

pub mod log;
pub(crate) mod replication;
pub mod slots;
pub mod state_machine;
