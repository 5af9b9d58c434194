//! A program in colours. It is made for texts that somebody is still writing, so it never refuses one.

/// What a part of a line is.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Kind {
    Plain,
    /// `for`, `return`.
    Keyword,
    /// A method's name where it is defined.
    Name,
    /// What Quorate adds to Python: `nodes`, `ask`.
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

/// The lines of a program, each in parts.
pub fn lines(text: &str) -> Vec<Vec<(Kind, &str)>> {
    // The quotes that a text of several lines began with.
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
            // Blanks and signs in a row are one part.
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

/// What comes first, and how long it is.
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

/// How long a text in quotes is; one that is not closed goes on to the end of the line.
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
