//! Identifiers, client operations and localized messages shared by all Quorate crates.

pub mod expected;
pub mod i18n;
pub mod ids;
pub mod localized;
pub mod op;
#[cfg(feature = "schema")]
mod schema;
pub mod serde_ids;
