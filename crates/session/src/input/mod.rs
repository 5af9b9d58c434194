//! User input: intents, key bindings and commands.

pub mod commands;
pub(crate) mod intent;
pub(crate) mod keyboard_selection;
pub mod keys;
