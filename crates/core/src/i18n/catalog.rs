//! Where the texts are kept: in the program, both languages side by side.

use super::Lang;

/// Each key with its English and Chinese message, sorted by key.
static TEXTS: &[(&str, [&str; 2])] = include!(concat!(env!("OUT_DIR"), "/catalog.rs"));

/// The text of a key that is known only at run time, if there is one.
pub fn find(lang: Lang, key: &str) -> Option<&'static str> {
    let at = TEXTS.binary_search_by(|(known, _)| (*known).cmp(key));
    Some(TEXTS[at.ok()?].1[lang as usize])
}

/// Every key there is.
pub fn keys() -> impl Iterator<Item = &'static str> {
    TEXTS.iter().map(|(key, _)| *key)
}
