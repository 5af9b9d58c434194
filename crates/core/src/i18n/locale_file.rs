//! Parser for the files in `static/locales`. The build script includes this module, so it may
//! depend only on `std` and `format`.

use super::format;

/// Parses a locale file into `(key, template)` pairs, sorted by key.
pub(crate) fn parse(file: &str) -> Result<Vec<(String, String)>, String> {
    let mut entries: Vec<(String, String)> = Vec::new();
    for (index, line) in file.lines().enumerate() {
        let line_error = |problem: &str| format!("line {}: {problem}", index + 1);
        if line.trim().is_empty() || line.starts_with('#') {
            continue;
        }
        if let Some(continuation) = line.strip_prefix("  ") {
            let (_, text) = entries
                .last_mut()
                .ok_or_else(|| line_error("continuation line without a preceding message"))?;
            append_line(text, continuation);
            continue;
        }
        let (key, text) = line
            .split_once(" = ")
            .ok_or_else(|| line_error("expected `key = text`"))?;
        let key = key.trim();
        if !is_valid_key(key) {
            return Err(line_error("expected a key of the form `part.name`"));
        }
        entries.push((key.to_owned(), text.trim().to_owned()));
    }
    entries.sort();
    for pair in entries.windows(2) {
        if pair[0].0 == pair[1].0 {
            return Err(format!("duplicate key {}", pair[0].0));
        }
    }
    for (key, text) in &entries {
        format::placeholders(text).map_err(|error| format!("{key}: {error} in {text:?}"))?;
    }
    Ok(entries)
}

/// Appends a continuation line to a template.
fn append_line(text: &mut String, continuation: &str) {
    // Chinese has no spaces between words, so its lines are joined without one.
    if text.ends_with(|c: char| c.is_ascii()) {
        text.push(' ');
    }
    text.push_str(continuation.trim());
}

/// Returns whether `name` is a valid message key: two or more dot-separated segments of lowercase
/// letters, digits and `_`, starting with a letter.
fn is_valid_key(name: &str) -> bool {
    name.contains('.')
        && name.starts_with(|c: char| c.is_ascii_lowercase())
        && name.split('.').all(|part| {
            !part.is_empty()
                && part
                    .bytes()
                    .all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'_')
        })
}
