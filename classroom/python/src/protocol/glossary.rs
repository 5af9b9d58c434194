//! The translations of what a program shows beside its nodes.
//!
//! A program lists them in comments, such as `# zh: voted yes = 已投同意票`, so they do not change its runs.

use std::cmp::Reverse;
use std::rc::Rc;

use quorate_core::localized::{LocalizedMsg, LocalizedString};
use quorate_core::msg;

/// Every label is searched for every phrase.
const MAX_PHRASES: usize = 64;

/// English phrases and their Chinese translations, longest first.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub struct Glossary(Rc<[LocalizedString]>);

impl Glossary {
    pub(super) fn read(source: &str) -> Glossary {
        let phrase = |line: &str| {
            let (en, zh) = line.strip_prefix("# zh:")?.split_once('=')?;
            let [en, zh] = [en, zh].map(|text| text.trim().to_owned());
            (!en.is_empty()).then_some(LocalizedString { en, zh })
        };
        let mut phrases: Vec<_> = source
            .lines()
            .filter_map(phrase)
            .take(MAX_PHRASES)
            .collect();
        phrases.sort_by_key(|phrase| Reverse(phrase.en.len()));
        Glossary(phrases.into())
    }

    /// Wraps a label in a message, which has each listed phrase replaced in Chinese.
    pub(super) fn translate(&self, label: &str) -> LocalizedMsg {
        let mut zh = String::new();
        let mut rest = label;
        while let Some(next) = rest.chars().next() {
            let (length, text) = match self.0.iter().find(|it| rest.starts_with(&it.en)) {
                Some(phrase) => (phrase.en.len(), phrase.zh.as_str()),
                None => (next.len_utf8(), &rest[..next.len_utf8()]),
            };
            zh += text;
            rest = &rest[length..];
        }
        let en = label.to_owned();
        msg!("editor.value", value = LocalizedString { en, zh })
    }
}
