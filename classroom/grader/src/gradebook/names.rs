//! Compares the student that a path names with the name that the file states.

use std::cmp::Reverse;

/// Returns whether the name from a path, such as `ann_lee_20417`, agrees with the one in a file. It
/// must have every word of that name, or one of its parts must be such a word. Words may be joined, as
/// in `leeann`, but a part of another word does not count.
pub(super) fn is_same_student(from_path: &str, stated: &str) -> bool {
    let from_path = from_path.to_lowercase();
    let stated = stated.to_lowercase();
    let mut names = words(&stated);
    // A short name must not take the start of a longer one.
    names.sort_by_key(|name| Reverse(name.len()));
    let found: Vec<&str> = words(&from_path)
        .into_iter()
        .filter_map(|word| split_into_names(word, &names))
        .flatten()
        .collect();
    from_path.split('/').any(|part| names.contains(&part))
        || names.iter().all(|name| found.contains(name))
}

/// Splits `text` into runs of letters and runs of digits.
fn words(text: &str) -> Vec<&str> {
    let letters = text.split(|c: char| !c.is_alphabetic());
    let numbers = text.split(|c: char| !c.is_numeric());
    letters
        .chain(numbers)
        .filter(|word| !word.is_empty())
        .collect()
}

/// Returns the names that `word` consists of, or `None` if it has anything else.
fn split_into_names<'a>(mut word: &str, names: &[&'a str]) -> Option<Vec<&'a str>> {
    let mut parts = Vec::new();
    while !word.is_empty() {
        let name = names.iter().find(|name| word.starts_with(**name))?;
        word = &word[name.len()..];
        parts.push(*name);
    }
    Some(parts)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn student_is_recognized_only_by_whole_names() {
        for (path, stated, is_same) in [
            ("ann_lee_20417", "Ann Lee", true),
            ("lilin3", "Lin Li", true),
            ("2024001张三", "张三 2024001", true),
            ("joanna", "Ann", false),
            ("anna_lee", "Ann Lee", false),
            ("leejoann", "Ann Lee", false),
            ("张三丰", "张三", false),
            ("20417", "204", false),
        ] {
            assert_eq!(is_same_student(path, stated), is_same, "{path}");
        }
    }
}
