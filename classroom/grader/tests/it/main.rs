//! Integration tests of `quorate-grader`.

mod model_checking;
mod submissions;
mod tasks;
