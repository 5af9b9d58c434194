//! Parser for the locale files. The build script includes this module, so it may depend only on
//! `std`.
//!
//! ```text
//! # a comment
//! vote.have = {have} of the {need} {need|vote|votes} needed {have|is|are} in.
//! ```
//!
//! `{name}` is a placeholder. `{name|one|other}` selects the singular form if the argument is 1 (or
//! a set of one node) and the plural form otherwise; languages without plurals do not use it. A
//! line that starts with two spaces continues the previous message.

/// A segment of a message template.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Piece<'a> {
    Plain(&'a str),
    Gap(&'a str),
    Plural {
        gap: &'a str,
        one: &'a str,
        other: &'a str,
    },
}

/// Splits a message template into literal text and placeholders.
pub fn pieces(text: &str) -> Result<Vec<Piece<'_>>, &'static str> {
    let mut pieces = Vec::new();
    let mut rest = text;
    while let Some(open) = rest.find('{') {
        let close = rest[open..]
            .find('}')
            .map(|at| open + at)
            .ok_or("unclosed `{`")?;
        if open > 0 {
            pieces.push(Piece::Plain(&rest[..open]));
        }
        pieces.push(parse_placeholder(&rest[open + 1..close])?);
        rest = &rest[close + 1..];
    }
    if rest.contains('}') {
        return Err("unmatched `}`");
    }
    if !rest.is_empty() {
        pieces.push(Piece::Plain(rest));
    }
    Ok(pieces)
}

/// Parses the text between a placeholder's braces.
fn parse_placeholder(inside: &str) -> Result<Piece<'_>, &'static str> {
    let parts: Vec<&str> = inside.split('|').collect();
    let name_is_good = !parts[0].is_empty()
        && parts[0]
            .bytes()
            .all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'_');
    match parts[..] {
        _ if !name_is_good => Err("invalid placeholder name"),
        [name] => Ok(Piece::Gap(name)),
        [gap, one, other] => Ok(Piece::Plural { gap, one, other }),
        _ => Err("a plural placeholder needs exactly two forms"),
    }
}

/// Returns the names of a template's placeholders, sorted and deduplicated.
pub fn placeholders(text: &str) -> Result<Vec<&str>, &'static str> {
    let mut names: Vec<&str> = pieces(text)?
        .into_iter()
        .filter_map(|piece| match piece {
            Piece::Plain(_) => None,
            Piece::Gap(name) | Piece::Plural { gap: name, .. } => Some(name),
        })
        .collect();
    names.sort_unstable();
    names.dedup();
    Ok(names)
}

/// Parses a locale file into `(key, template)` pairs, sorted by key.
pub fn parse_locale(file: &str) -> Result<Vec<(String, String)>, String> {
    let mut entries: Vec<(String, String)> = Vec::new();
    for (number, line) in file.lines().enumerate() {
        let at = |what: &str| format!("line {}: {what}", number + 1);
        if line.trim().is_empty() || line.starts_with('#') {
            continue;
        }
        if let Some(more) = line.strip_prefix("  ") {
            let (_, text) = entries
                .last_mut()
                .ok_or_else(|| at("continuation line without a preceding message"))?;
            join(text, more);
            continue;
        }
        let (key, text) = line
            .split_once(" = ")
            .ok_or_else(|| at("expected `key = text`"))?;
        let key = key.trim();
        if !is_key(key) {
            return Err(at("expected a key of the form `part.name`"));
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
        placeholders(text).map_err(|why| format!("{key}: {why} in {text:?}"))?;
    }
    Ok(entries)
}

/// Appends a continuation line to a template.
fn join(text: &mut String, more: &str) {
    // Chinese has no spaces between words, so its lines are joined without one.
    if text.ends_with(|c: char| c.is_ascii()) {
        text.push(' ');
    }
    text.push_str(more.trim());
}

/// Returns whether `word` is a valid message key: two or more dot-separated segments of lowercase
/// letters, digits and `_`, starting with a letter.
pub fn is_key(word: &str) -> bool {
    word.contains('.')
        && word.starts_with(|c: char| c.is_ascii_lowercase())
        && word.split('.').all(|part| {
            !part.is_empty()
                && part
                    .bytes()
                    .all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'_')
        })
}
