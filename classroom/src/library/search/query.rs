//! Ranks entries in English and Chinese by how well they match a term or a question.
//!
//! Entries that contain the whole query come first. The others are scored by its [`Term`]s with
//! BM25, so that a rare term counts for more than a common one.

use super::terms::{self, Term, count_whole, normalize};

/// Terms that mean the same. A search for either also finds the other.
const SYNONYMS: &[(&str, &str)] = &[
    ("2PC", "two-phase commit"),
    ("BFT", "Byzantine"),
    ("CAS", "compare-and-swap"),
    ("ISR", "in-sync replica"),
    ("LWW", "last write wins"),
    ("PoW", "proof of work"),
    ("die", "crash"),
    ("挂", "宕机"),
    ("数据", "值"),
];

/// Each term takes a pass over all text.
const MAX_TERMS: usize = 32;
/// BM25's k1: how much the repetition of a term can add.
const SATURATION: f64 = 0.8;
/// BM25's b: how much an occurrence loses in a long text.
const LENGTH_PENALTY: f64 = 0.5;
/// A term in a title counts as this many in the text.
const TITLE_WEIGHT: f64 = 4.0;
/// The weight of the start of a longer word, which the user may still be typing.
const PREFIX_WEIGHT: f64 = 0.2;
/// A partial match needs this fraction of the best score.
const MIN_RELATIVE_SCORE: f64 = 0.5;

/// Where an entry has the whole query. Better matches sort first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum PhraseMatch {
    InTitle,
    InText,
    /// The last word of the query is only the start of a word.
    Prefix,
    Missing,
}

/// The [normalized](normalize) text of an entry.
struct Document {
    title: String,
    text: String,
}

/// A search query.
pub(super) struct Query {
    /// The [normalized](normalize) query, followed by its subject and its variants with synonyms.
    phrases: Vec<String>,
    terms: Vec<Term>,
}

impl Query {
    /// Parses a query, in which the terms that `glossary` sets in bold count for more.
    pub(super) fn new(text: &str, glossary: &str) -> Query {
        let phrase = normalize(text);
        let mut phrases = vec![phrase.clone()];
        let mut terms = terms::split(text);
        terms.extend(terms::defined_in(glossary).filter(|term| phrase.contains(term.text())));
        phrases.extend(terms::subject(text).filter(|subject| *subject != phrase));
        for (term, synonym) in SYNONYMS.iter().flat_map(|&(a, b)| [(a, b), (b, a)]) {
            let term = normalize(term);
            if count_whole(&phrase, &term) > 0 {
                phrases.push(phrase.replace(&term, &normalize(synonym)));
                terms.extend(terms::split(synonym));
            }
        }
        terms.sort();
        terms.dedup();
        terms.truncate(MAX_TERMS);
        Query { phrases, terms }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.phrases[0].is_empty()
    }

    /// Returns the entries that match, best first. Those with the query in their title keep their
    /// order. `describe` returns an entry's title and the rest of its text.
    pub(super) fn select<T>(
        &self,
        entries: impl IntoIterator<Item = T>,
        describe: impl Fn(&T) -> (String, String),
    ) -> Vec<T> {
        let entries: Vec<T> = entries.into_iter().collect();
        let documents: Vec<Document> = entries.iter().map(describe).map(Document::new).collect();
        let scores = self.scores(&documents);
        let best = scores.iter().copied().fold(0.0, f64::max);
        let mut matches = Vec::new();
        for ((entry, document), score) in entries.into_iter().zip(&documents).zip(scores) {
            match self.phrase_match(document) {
                PhraseMatch::Missing if score <= MIN_RELATIVE_SCORE * best => {}
                PhraseMatch::InTitle => matches.push((PhraseMatch::InTitle, best, entry)),
                place => matches.push((place, score, entry)),
            }
        }
        matches.sort_by(|a, b| a.0.cmp(&b.0).then(b.1.total_cmp(&a.1)));
        matches.into_iter().map(|(.., entry)| entry).collect()
    }

    fn phrase_match(&self, document: &Document) -> PhraseMatch {
        let has_phrase = |text| self.phrases.iter().any(|it| count_whole(text, it) > 0);
        if has_phrase(&document.title) {
            PhraseMatch::InTitle
        } else if has_phrase(&document.text) {
            PhraseMatch::InText
        } else if document.contains(&self.phrases[0]) {
            PhraseMatch::Prefix
        } else {
            PhraseMatch::Missing
        }
    }

    fn scores(&self, documents: &[Document]) -> Vec<f64> {
        let mut scores = vec![0.0; documents.len()];
        // Almost any Chinese sentence shares some character with some entry.
        let mut words = self
            .terms
            .iter()
            .filter(|term| !matches!(term, Term::Character(_)));
        if !words.any(|term| documents.iter().any(|it| it.contains(term.text()))) {
            return scores;
        }
        let count = documents.len() as f64;
        let mean_len = documents.iter().map(Document::len).sum::<f64>() / count;
        for term in &self.terms {
            let frequency = |document: &Document| document.frequency(term.text(), mean_len);
            let frequencies: Vec<f64> = documents.iter().map(frequency).collect();
            let found_in = frequencies.iter().filter(|it| **it > 0.0).count() as f64;
            let rarity = libm::log((count + 1.0) / (found_in + 0.5));
            for (score, frequency) in scores.iter_mut().zip(frequencies) {
                *score += term.weight() * rarity * frequency / (frequency + SATURATION);
            }
        }
        scores
    }
}

impl Document {
    fn new((title, text): (String, String)) -> Document {
        Document {
            title: normalize(&title),
            text: normalize(&text),
        }
    }

    fn len(&self) -> f64 {
        (self.title.len() + self.text.len()) as f64
    }

    fn contains(&self, term: &str) -> bool {
        self.title.contains(term) || self.text.contains(term)
    }

    /// Returns the weighted number of occurrences of `term`.
    fn frequency(&self, term: &str, mean_len: f64) -> f64 {
        let count = |text: &str| {
            if text.contains(term) {
                PREFIX_WEIGHT.max(count_whole(text, term) as f64)
            } else {
                0.0
            }
        };
        let dilution = 1.0 + LENGTH_PENALTY * (self.len() / mean_len - 1.0);
        TITLE_WEIGHT * count(&self.title) + count(&self.text) / dilution
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Searches `(title, text)` pairs and returns the titles found.
    fn titles(query: &str, entries: &[(&'static str, &str)]) -> Vec<&'static str> {
        let found = Query::new(query, "").select(entries, |(title, text)| {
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
    fn whole_word_ranks_above_the_start_of_a_word() {
        let entries = [("Capacity", ""), ("Partitions", "the CAP theorem")];
        assert_eq!(titles("cap", &entries), ["Partitions", "Capacity"]);
    }

    #[test]
    fn variable_does_not_match_its_multiple() {
        let entries = [("2t + 1 votes", ""), ("t + 1 votes", "")];
        assert_eq!(titles("t+1", &entries), ["t + 1 votes"]);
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
    fn question_ranks_entries_as_its_subject_does() {
        let entries = [("Leases 租约", ""), ("A lease 租约", "lease 租约")];
        for query in ["What is the lease?", "什么是租约？"] {
            assert_eq!(titles(query, &entries), titles("lease", &entries));
        }
    }

    #[test]
    fn spacing_punctuation_and_width_are_ignored() {
        let entries = [
            ("n ≥ 3f + 1", ""),
            ("Figure 7", "图 7"),
            ("Split-brain", ""),
        ];
        for (queries, title) in [
            (&["3f+1", "3F + 1", "３ｆ＋１"][..], "n ≥ 3f + 1"),
            (&["figure7", "Fig. 7", "图7"], "Figure 7"),
            (&["split brain", "split_brain"], "Split-brain"),
        ] {
            for query in queries {
                assert_eq!(titles(query, &entries), [title], "{query}");
            }
        }
    }

    #[test]
    fn abbreviation_and_full_term_find_each_other() {
        for (short, long) in SYNONYMS {
            for query in [short, long] {
                assert_eq!(titles(query, &[(short, ""), (long, "")]), [*short, *long]);
            }
        }
    }
}
