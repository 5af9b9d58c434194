//! Renders localized messages in English or Chinese.
//!
//! The build script compiles `static/locales` into a catalog and checks that the languages agree.
//! [`key!`](crate::key) and [`say!`](crate::say) check each use against it at compile time.

mod catalog;
pub mod format;

use serde::{Deserialize, Serialize};

use crate::ids::{Micros, NodeSet};
use crate::localized::{Arg, Say, Words};
use crate::op::{Command, Key};
use crate::{key, say};
pub use catalog::TextKey;
use format::Piece;

/// A supported UI language.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum Lang {
    #[default]
    En,
    Zh,
}

impl Lang {
    pub const ALL: [Lang; 2] = [Lang::En, Lang::Zh];

    /// Returns the first supported language among a browser's language tags, or English.
    pub fn from_tags<'a>(tags: impl IntoIterator<Item = &'a str>) -> Lang {
        tags.into_iter()
            .find_map(|tag| match tag.get(..2)?.to_ascii_lowercase().as_str() {
                "zh" => Some(Lang::Zh),
                "en" => Some(Lang::En),
                _ => None,
            })
            .unwrap_or_default()
    }

    /// Returns the BCP 47 tag, for the HTML `lang` attribute.
    pub fn tag(self) -> &'static str {
        match self {
            Lang::En => "en",
            Lang::Zh => "zh-CN",
        }
    }

    /// Returns the name of the locale file, without its extension.
    pub fn file(self) -> &'static str {
        match self {
            Lang::En => "en",
            Lang::Zh => "zh",
        }
    }

    pub fn other(self) -> Lang {
        match self {
            Lang::En => Lang::Zh,
            Lang::Zh => Lang::En,
        }
    }

    /// Returns the language's name in that language.
    pub fn name(self) -> &'static str {
        match self {
            Lang::En => "English",
            Lang::Zh => "中文",
        }
    }
}

/// Returns the message for `key`, with any placeholders left unfilled.
pub fn t(lang: Lang, key: TextKey) -> &'static str {
    key.template(lang)
}

/// Returns the text in `lang`, or the other language's text if that is empty, along with the
/// language used.
pub fn either<'a>(lang: Lang, en: &'a str, zh: &'a str) -> (&'a str, Lang) {
    let (words, others) = match lang {
        Lang::En => (en, zh),
        Lang::Zh => (zh, en),
    };
    if words.is_empty() {
        (others, lang.other())
    } else {
        (words, lang)
    }
}

impl Words {
    /// Returns the text in `lang`, falling back to the other language if it is empty.
    pub fn in_lang(&self, lang: Lang) -> &str {
        either(lang, &self.en, &self.zh).0
    }
}

/// Renders a message in `lang`, filling in its placeholders.
pub fn render(say: &Say, lang: Lang) -> String {
    let text = t(lang, say.key);
    let pieces = format::pieces(text).expect("the build script validates every message");
    let mut out = String::with_capacity(text.len() + 16);
    for piece in pieces {
        match piece {
            Piece::Plain(plain) => out.push_str(plain),
            Piece::Gap(name) => match arg(say, name) {
                Some(arg) => push_arg(&mut out, arg, lang),
                None => out.push('…'),
            },
            Piece::Plural { gap, one, other } => {
                let is_one = arg(say, gap).is_some_and(|arg| count(arg) == 1);
                out.push_str(if is_one { one } else { other });
            }
        }
    }
    out
}

fn arg<'a>(say: &'a Say, name: &str) -> Option<&'a Arg> {
    let (_, arg) = say.args.iter().find(|(known, _)| *known == name)?;
    Some(arg)
}

/// Returns the quantity that selects between singular and plural.
fn count(arg: &Arg) -> i64 {
    match arg {
        Arg::Number(number) => *number,
        Arg::Nodes(nodes) | Arg::Letters(nodes) => i64::from(nodes.len()),
        Arg::Node(_)
        | Arg::Client(_)
        | Arg::Command(_)
        | Arg::Span(_)
        | Arg::Say(_)
        | Arg::Word(_) => 1,
    }
}

fn push_arg(out: &mut String, arg: &Arg, lang: Lang) {
    match arg {
        Arg::Number(number) => out.push_str(&number.to_string()),
        Arg::Node(node) => out.push_str(&node.label().to_string()),
        Arg::Nodes(nodes) => out.push_str(&node_list(*nodes, lang)),
        Arg::Letters(nodes) => {
            let letters = nodes.iter().map(|node| node.letter().to_string());
            out.push_str(&list(&letters.collect::<Vec<_>>(), lang));
        }
        Arg::Client(client) => out.push(client.letter()),
        Arg::Command(command) => out.push_str(&self::command(*command, lang)),
        Arg::Span(span) => out.push_str(&self::span(*span, lang)),
        Arg::Say(say) => out.push_str(&render(say, lang)),
        Arg::Word(word) => out.push_str(word),
    }
}

/// Renders a message with its first letter capitalized, unless it starts with a key, as in "x = 7".
pub fn headline(say: &Say, lang: Lang) -> String {
    let text = render(say, lang);
    if text.get(1..).is_some_and(|rest| rest.starts_with(" = ")) {
        return text;
    }
    let mut letters = text.chars();
    match letters.next() {
        Some(first) => first.to_uppercase().chain(letters).collect(),
        None => text,
    }
}

/// Formats a client command, such as "x = 7" or "read x".
pub fn command(command: Command, lang: Lang) -> String {
    match command {
        Command::Nothing => t(lang, key!("op.nothing")).to_owned(),
        Command::Members { .. } => match command.new_voters() {
            Some(nodes) => render(&say!("op.voters", nodes = nodes), lang),
            None => t(lang, key!("op.members")).to_owned(),
        },
        Command::Write { key, value } => written(key, value),
        Command::Read { key } => render(&say!("op.read", key = key.letter().to_string()), lang),
        Command::Append { key, digit } => format!("{} ‖ {digit}", key.letter()),
        Command::Swap { key, from, to } => {
            let from = from.map_or("∅".to_owned(), |from| from.to_string());
            format!("{}: {from} → {to}", key.letter())
        }
    }
}

/// Formats a key and its value as "x = 7", which is the same in every language.
pub fn written(key: Key, value: u32) -> String {
    format!("{} = {value}", key.letter())
}

/// Formats a duration as whole milliseconds, with one decimal below 10 ms if needed, and as seconds
/// from 10 s on.
pub fn span(span: Micros, lang: Lang) -> String {
    // Formats the duration in the given unit, rounded to one decimal with integer arithmetic.
    let tenths = |whole: u64| {
        let all = (span.0 + whole / 20) / (whole / 10);
        format!("{}.{}", all / 10, all % 10)
    };
    let (ms, s) = match lang {
        Lang::En => ("ms", "s"),
        Lang::Zh => ("毫秒", "秒"),
    };
    if !span.0.is_multiple_of(1_000) && span.0 < 10_000 {
        format!("{} {ms}", tenths(1_000))
    } else if span.0 < 10_000_000 {
        format!("{} {ms}", (span.0 + 500) / 1_000)
    } else {
        format!("{} {s}", tenths(1_000_000))
    }
}

/// Formats a node set as "1, 2 and 4". Sets of more than six nodes use ranges: "1–16 and 20".
pub fn node_list(nodes: NodeSet, lang: Lang) -> String {
    let labels: Vec<u32> = nodes.iter().map(|node| node.label()).collect();
    let words = if labels.len() > 6 {
        ranges(&labels)
    } else {
        labels.iter().map(u32::to_string).collect()
    };
    list(&words, lang)
}

fn list(words: &[String], lang: Lang) -> String {
    let (comma, and) = match lang {
        Lang::En => (", ", " and "),
        Lang::Zh => ("、", " 和 "),
    };
    match words.split_last() {
        None => t(lang, key!("say.none")).to_owned(),
        Some((only, [])) => only.clone(),
        Some((last, first)) => format!("{}{and}{last}", first.join(comma)),
    }
}

/// Collapses each run of three or more consecutive numbers into a range.
fn ranges(labels: &[u32]) -> Vec<String> {
    labels
        .chunk_by(|a, b| a + 1 == *b)
        .flat_map(|run| match run {
            [first, _, .., last] => vec![format!("{first}–{last}")],
            short => short.iter().map(u32::to_string).collect(),
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::NodeId;

    fn set(labels: &[u8]) -> NodeSet {
        labels.iter().map(|label| NodeId(label - 1)).collect()
    }

    #[test]
    fn arguments_are_told_in_the_language() {
        let say = say!("faults.down", nodes = set(&[4, 5]));
        assert_eq!(render(&say, Lang::En), "Nodes 4 and 5 are down.");
        assert_eq!(render(&say, Lang::Zh), "节点 4 和 5 宕机。");
        let say = say!("faults.down", nodes = set(&[4]));
        assert_eq!(render(&say, Lang::En), "Node 4 is down.");
    }

    #[test]
    fn lists_are_as_short_as_they_can_be() {
        let all: Vec<u8> = (1..=16).chain([20]).collect();
        assert_eq!(node_list(set(&all), Lang::En), "1–16 and 20");
        assert_eq!(node_list(set(&[1, 2, 4]), Lang::Zh), "1、2 和 4");
        assert_eq!(node_list(set(&[3]), Lang::En), "3");
        assert_eq!(node_list(NodeSet::EMPTY, Lang::En), "none");
    }

    #[test]
    fn spans_are_as_exact_as_is_useful() {
        assert_eq!(span(Micros(140_400), Lang::En), "140 ms");
        assert_eq!(span(Micros(400), Lang::En), "0.4 ms");
        assert_eq!(span(Micros(12_340_000), Lang::Zh), "12.3 秒");
    }

    #[test]
    fn the_first_known_tag_counts() {
        assert_eq!(Lang::from_tags(["fr", "zh-Hant-TW", "en"]), Lang::Zh);
        assert_eq!(Lang::from_tags(["fr-CA"]), Lang::En);
        assert_eq!(Lang::from_tags([""]), Lang::En);
    }
}
