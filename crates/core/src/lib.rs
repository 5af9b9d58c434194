//! Identifiers, client operations and localized messages shared by all Quorate crates.

pub mod expected;
pub mod i18n;
pub mod ids;
pub mod localized;
pub mod op;
pub mod serde_ids;
