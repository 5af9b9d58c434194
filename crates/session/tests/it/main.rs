//! Integration tests of `quorate-session`.

mod flows;
mod layout;
