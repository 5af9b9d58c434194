//! User input: intents, key bindings and commands.

pub(crate) mod clients;
pub mod commands;
pub(crate) mod intent;
pub(crate) mod keyboard_selection;
pub mod keys;
