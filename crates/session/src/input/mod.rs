//! User input: intents, key bindings and tools.

pub mod intent;
pub mod keyboard_selection;
pub mod keys;
pub mod tools;
