//! Syntax highlighting. It accepts any input, because the program is usually incomplete while being
//! edited.

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Kind {
    Plain,
    Keyword,
    /// The name in a `def` or `class` statement.
    Name,
    /// A name that is special in scripted protocols, such as `nodes` or `ask`.
    Ours,
    Text,
    Comment,
}

const KEYWORDS: [&str; 24] = [
    "class", "def", "return", "if", "elif", "else", "for", "while", "in", "not", "and", "or", "is",
    "True", "False", "None", "break", "continue", "pass", "assert", "lambda", "del", "import",
    "global",
];

pub const OURS: [&str; 10] = [
    "nodes", "others", "majority", "ask", "sleep", "random", "decide", "lead", "self", "print",
];

/// Splits a program into lines of classified tokens.
pub fn lines(text: &str) -> Vec<Vec<(Kind, &str)>> {
    // The delimiter of an unterminated triple-quoted string.
    let mut open = None;
    text.split('\n')
        .map(|line| parts(line, &mut open))
        .collect()
}

fn parts<'a>(line: &'a str, open: &mut Option<&'static str>) -> Vec<(Kind, &'a str)> {
    let mut parts: Vec<(Kind, &str)> = Vec::new();
    let mut rest = line;
    while !rest.is_empty() {
        let defines = matches!(
            parts.iter().rev().find(|it| !it.1.trim().is_empty()),
            Some((Kind::Keyword, "def" | "class"))
        );
        let (kind, length) = next(rest, defines, open);
        let (part, after) = rest.split_at(length);
        match parts.last_mut() {
            // Merge adjacent plain tokens.
            Some((Kind::Plain, last)) if kind == Kind::Plain => {
                let from = line.len() - rest.len() - last.len();
                *last = &line[from..line.len() - after.len()];
            }
            _ => parts.push((kind, part)),
        }
        rest = after;
    }
    parts
}

/// Returns the class and byte length of the first token in `rest`.
fn next(rest: &str, defines: bool, open: &mut Option<&'static str>) -> (Kind, usize) {
    if let Some(quotes) = *open {
        return match rest.find(quotes) {
            Some(end) => {
                *open = None;
                (Kind::Text, end + quotes.len())
            }
            None => (Kind::Text, rest.len()),
        };
    }
    if rest.starts_with('#') {
        return (Kind::Comment, rest.len());
    }
    for quotes in ["\"\"\"", "'''"] {
        if let Some(inside) = rest.strip_prefix(quotes) {
            let end = inside.find(quotes);
            if end.is_none() {
                *open = Some(quotes);
            }
            return (Kind::Text, end.map_or(rest.len(), |end| end + 6));
        }
    }
    let first = rest.chars().next().unwrap_or_default();
    if matches!(first, '"' | '\'') {
        return (Kind::Text, quoted(rest, first));
    }
    let is_word = |c: char| c.is_alphanumeric() || c == '_';
    if !is_word(first) {
        return (Kind::Plain, first.len_utf8());
    }
    let length = rest.find(|c| !is_word(c)).unwrap_or(rest.len());
    let kind = match &rest[..length] {
        word if KEYWORDS.contains(&word) => Kind::Keyword,
        _ if defines => Kind::Name,
        word if OURS.contains(&word) => Kind::Ours,
        _ => Kind::Plain,
    };
    (kind, length)
}

/// Returns the byte length of a string literal. An unterminated one extends to the end of the line.
fn quoted(rest: &str, quote: char) -> usize {
    let mut is_escaped = false;
    for (at, c) in rest.char_indices().skip(1) {
        match c {
            _ if is_escaped => is_escaped = false,
            '\\' => is_escaped = true,
            c if c == quote => return at + 1,
            _ => {}
        }
    }
    rest.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_have_their_colours_and_nothing_is_lost() {
        let program = "def store(self, x):  # keeps\n    return ask(nodes).f('a # \\'b', \"\"\"one\ntwo\"\"\" + 领导";
        let lines = lines(program);
        let joined: Vec<String> = lines
            .iter()
            .map(|parts| parts.iter().map(|part| part.1).collect())
            .collect();
        assert_eq!(joined.join("\n"), program);
        let all: Vec<_> = lines.concat();
        for part in [
            (Kind::Keyword, "def"),
            (Kind::Name, "store"),
            (Kind::Ours, "self"),
            (Kind::Comment, "# keeps"),
            (Kind::Text, "'a # \\'b'"),
            (Kind::Text, "two\"\"\""),
            (Kind::Plain, " + 领导"),
        ] {
            assert!(all.contains(&part), "{part:?} is not in {all:?}");
        }
    }
}
