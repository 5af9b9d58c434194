//! Integration tests of `quorate-grader`.

mod backoff;
mod election;
mod model_checking;
mod scores;
mod submissions;
mod tasks;
