//! Randomized fault injection.
//!
//! [`driver`] runs one cluster through random faults or old messages, heals it and reports what
//! went wrong.
//! [`correct`] lists the configurations that must survive that, and [`defects`] lists those that
//! must not.

mod configs;
mod correct;
mod defects;
mod driver;
mod invariants;
mod raft_faults;
mod targeted;
