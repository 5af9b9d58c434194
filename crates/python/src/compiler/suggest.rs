//! "Did you mean …?" suggestions for misspelled names.

use quorate_core::localized::Say;
use quorate_core::say;

/// Longer names get no suggestions, which bounds the cost of computing edit distances.
const LENGTH_MAX: usize = 30;

/// Adds a suggestion to an error message if one of the `known` names is close to `word`.
pub fn with_guess<'a>(why: Say, word: &str, known: impl Iterator<Item = &'a str>) -> Say {
    match similar(word, known) {
        Some(near) => say!("script.did_you_mean", why = why, near = near),
        None => why,
    }
}

/// Returns the closest known name within the typo limit. Ties go to the first in sort order.
fn similar<'a>(word: &str, known: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    let length = word.chars().count();
    if length > LENGTH_MAX {
        return None;
    }
    let max_typos = (length / 3).min(2);
    known
        .filter(|name| name.chars().count() <= LENGTH_MAX)
        .map(|name| (strsim::osa_distance(word, name), name))
        .filter(|(distance, _)| *distance <= max_typos)
        .min()
        .map(|(_, name)| name)
}
