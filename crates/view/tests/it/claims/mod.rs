//! Checks what a run claims against the nodes' state, or by simulating it. No check calls the code
//! that made the claim.

/// Returns an error with the formatted message unless a condition holds.
macro_rules! ensure {
    ($condition:expr, $($message:tt)*) => {
        let holds: bool = $condition;
        if !holds {
            return Err(format!($($message)*));
        }
    };
}

mod advice;
mod disk_history;
mod fate_examples;
mod lines;
mod losses;
mod manual_mode;
mod obstacles;
mod pairs;
mod random_run;
mod read_back;
mod scenes;
mod sequence;
mod status;
mod story;
mod tallies;
