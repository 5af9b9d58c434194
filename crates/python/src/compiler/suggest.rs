//! "Did you mean …?"

use quorate_core::localized::Say;
use quorate_core::say;

/// Nobody mistypes longer names in a way that could be guessed.
const LENGTH_MAX: usize = 30;

/// The same with the word that was probably meant, if one of those that are known is like it.
pub fn with_guess<'a>(why: Say, word: &str, known: impl Iterator<Item = &'a str>) -> Say {
    match similar(word, known) {
        Some(near) => say!("script.did_you_mean", why = why, near = near),
        None => why,
    }
}

fn similar<'a>(word: &str, known: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    let word: Vec<char> = word.chars().take(LENGTH_MAX + 1).collect();
    let typos = (word.len() / 3).min(2);
    let near = known.filter_map(|other| {
        let letters: Vec<char> = other.chars().take(LENGTH_MAX + 1).collect();
        let is_short = word.len().max(letters.len()) <= LENGTH_MAX;
        let is_near = is_short && word.len().abs_diff(letters.len()) <= typos;
        let distance = is_near.then(|| distance(&word, &letters))?;
        (distance <= typos).then_some((distance, other))
    });
    near.min().map(|(_, other)| other)
}

/// How many letters have to be added, left out, changed or exchanged with the next one.
fn distance(a: &[char], b: &[char]) -> usize {
    let mut rows = vec![vec![0; b.len() + 1]; a.len() + 1];
    for i in 0..=a.len() {
        for j in 0..=b.len() {
            rows[i][j] = if i == 0 || j == 0 {
                i + j
            } else {
                let change = usize::from(a[i - 1] != b[j - 1]);
                let least = (rows[i - 1][j - 1] + change)
                    .min(rows[i - 1][j] + 1)
                    .min(rows[i][j - 1] + 1);
                let exchanged = i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1];
                match exchanged {
                    true => least.min(rows[i - 2][j - 2] + 1),
                    false => least,
                }
            };
        }
    }
    rows[a.len()][b.len()]
}
