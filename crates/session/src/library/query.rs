//! Matches a search query against text in English and Chinese.

/// How well an entry matches a query. Better matches sort first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
enum Relevance {
    PhraseInTitle,
    PhraseInText,
    AllWords,
}

/// A case-insensitive search query. An empty query matches everything.
pub(super) struct Query {
    /// The query's words in lowercase, separated by single spaces.
    phrase: String,
}

impl Query {
    pub(super) fn new(text: &str) -> Query {
        let words: Vec<&str> = text.split_whitespace().collect();
        Query {
            phrase: words.join(" ").to_lowercase(),
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.phrase.is_empty()
    }

    /// Returns the entries that contain every word of the query, best match first. `describe`
    /// returns an entry's title and the rest of its text.
    pub(super) fn select<T>(
        &self,
        entries: impl IntoIterator<Item = T>,
        describe: impl Fn(&T) -> (String, String),
    ) -> Vec<T> {
        if self.is_empty() {
            return entries.into_iter().collect();
        }
        let matches = entries.into_iter().filter_map(|entry| {
            let (title, text) = describe(&entry);
            Some((self.relevance(&title, &text)?, entry))
        });
        let mut matches: Vec<(Relevance, T)> = matches.collect();
        matches.sort_by_key(|(relevance, _)| *relevance);
        matches.into_iter().map(|(_, entry)| entry).collect()
    }

    fn relevance(&self, title: &str, text: &str) -> Option<Relevance> {
        let (title, text) = (title.to_lowercase(), text.to_lowercase());
        if contains_at_word_start(&title, &self.phrase) {
            return Some(Relevance::PhraseInTitle);
        }
        if contains_at_word_start(&text, &self.phrase) {
            return Some(Relevance::PhraseInText);
        }
        let occurs =
            |word| contains_at_word_start(&title, word) || contains_at_word_start(&text, word);
        let mut words = self.phrase.split(' ');
        words.all(occurs).then_some(Relevance::AllWords)
    }
}

/// Returns whether `pattern` occurs in `text` other than in the middle of an English word, so that
/// "lease" finds "leases" but not "release". Chinese has no word boundaries and matches anywhere.
fn contains_at_word_start(text: &str, pattern: &str) -> bool {
    let is_letter = |c: char| c.is_ascii_alphabetic();
    text.match_indices(pattern)
        .any(|(start, _)| !(pattern.starts_with(is_letter) && text[..start].ends_with(is_letter)))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Searches `(title, text)` pairs and returns the titles found.
    fn titles(query: &str, entries: &[(&'static str, &str)]) -> Vec<&'static str> {
        let found = Query::new(query).select(entries, |(title, text)| {
            (title.to_string(), text.to_string())
        });
        found.into_iter().map(|(title, _)| *title).collect()
    }

    #[test]
    fn english_words_match_only_from_their_start() {
        let entries = [("Release", ""), ("Leases", ""), ("锁", "租约lease")];
        assert_eq!(titles("LEASE", &entries), ["Leases", "锁"]);
        assert_eq!(titles("约", &entries), ["锁"]);
    }

    #[test]
    fn phrase_in_title_ranks_above_phrase_in_text_and_scattered_words() {
        let entries = [
            ("Scattered", "a read may be stale"),
            ("Partial", "a stale value"),
            ("In text", "a stale read"),
            ("Stale reads", ""),
        ];
        let expected = ["Stale reads", "In text", "Scattered"];
        assert_eq!(titles(" stale  read ", &entries), expected);
    }

    #[test]
    fn empty_query_keeps_all_entries_in_order() {
        assert_eq!(titles(" ", &[("B", ""), ("A", "")]), ["B", "A"]);
    }
}
