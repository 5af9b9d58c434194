//! The examples that have a card at the top of their page.

use std::sync::LazyLock;

use quorate_content::bundle;
use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedString;
use serde::Deserialize;

/// One run for each big idea, in the order of the course.
pub static FEATURED: LazyLock<Vec<FeaturedExample>> =
    LazyLock::new(|| bundle::parse_list("library/featured"));

#[derive(Deserialize, PartialEq, Debug)]
#[serde(deny_unknown_fields)]
pub struct FeaturedExample {
    /// The id of a built-in scenario, whose title is that of the card.
    pub example: String,
    /// The moment that the card's picture shows.
    pub picture_at: Micros,
    pub summary: LocalizedString,
}
