//! Building blocks shared by the protocols: quorums, logs and the replicated state machine.

pub mod intersection;
pub mod log;
pub mod quorum;
pub mod slots;
pub mod state_machine;
