//! Small systems whose numbers of states are known from elsewhere. They are no protocols of the
//! page: they are here to hold the explorer against others, and to measure it. But for one, which is
//! small enough to be gone through as a whole with a liar in it.

pub mod abd;
pub mod broadcast;
pub mod paxos;
pub mod register;
pub mod single_copy;
pub mod two_phase;
