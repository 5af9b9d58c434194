//! Parser for the files in `static/locales`. Used by the build script, and by `cargo xtask build` for
//! the file that the web app downloads.

use std::collections::BTreeMap;

/// The message templates of one language, by key.
pub type Locale = BTreeMap<String, String>;

pub fn parse(file: &str) -> Result<Locale, String> {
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
    let mut locale = Locale::new();
    for (key, text) in entries {
        if locale.contains_key(&key) {
            return Err(format!("duplicate key {key}"));
        }
        locale.insert(key, text);
    }
    Ok(locale)
}

/// Returns one template per line in key order, which is the format that the catalog reads.
pub fn template_lines(locale: &Locale) -> String {
    locale.values().flat_map(|text| [text, "\n"]).collect()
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
