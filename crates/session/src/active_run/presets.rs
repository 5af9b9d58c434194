//! Runs to try: each protocol as it is, and the runs of the catalogue.

use std::rc::Rc;

use quorate_core::i18n::{Lang, TextKey, either, t};
use quorate_core::ids::Micros;
use quorate_core::localized::Words;
use quorate_protocols::params::ParamValue;
use quorate_run::PROTOCOLS;
use quorate_sim::scenario::file::ScenarioFile;
use quorate_sim::scenario::{Scenario, catalog};

use crate::program::PROGRAM;

/// A run to try.
#[derive(Clone, PartialEq)]
pub struct Offer {
    pub id: &'static str,
    /// Its name and a few words on it.
    pub name: Words,
    pub about: Words,
    /// A known failure.
    pub fails: bool,
    /// As far as its story goes.
    pub until: Option<Micros>,
    pub scenario: Rc<Scenario>,
    /// The file, if another run is to be seen beside it.
    pub compares: Option<Rc<ScenarioFile>>,
}

/// What is offered of one protocol.
#[derive(Clone, PartialEq)]
pub struct Shelf {
    pub protocol: &'static str,
    /// Key of its name.
    pub name: TextKey,
    /// Nothing has gone wrong in these yet.
    pub plain: Vec<Offer>,
    pub stories: Vec<Offer>,
}

/// Everything that is offered: made once.
#[derive(Clone)]
pub struct Offers {
    pub shelves: Vec<Shelf>,
}

impl PartialEq for Offers {
    fn eq(&self, other: &Offers) -> bool {
        std::ptr::eq(self, other)
    }
}

impl Offers {
    pub fn all() -> Offers {
        let entries = catalog::ENTRIES.iter();
        let entries: Vec<_> = entries.map(|entry| (entry.id, entry.file())).collect();
        let words = |key| Words {
            en: t(Lang::En, key).to_owned(),
            zh: t(Lang::Zh, key).to_owned(),
        };
        let shelf = |&(protocol, shelf_name, _): &(&'static str, TextKey, _)| {
            let of_it = entries.iter().filter(|(_, file)| file.protocol == protocol);
            let plain = catalog::plain_offers(protocol).into_iter();
            Shelf {
                protocol,
                name: shelf_name,
                plain: plain
                    .map(|(id, [name, about], scenario)| Offer {
                        id,
                        // One that is organised in one way alone goes by the protocol's name.
                        name: words(if id == protocol { shelf_name } else { name }),
                        about: words(about),
                        fails: false,
                        until: None,
                        scenario: Rc::new(scenario),
                        compares: None,
                    })
                    .collect(),
                stories: of_it
                    .map(|(id, file)| Offer {
                        id,
                        name: file.title.clone().unwrap_or_default(),
                        about: file.about.clone().unwrap_or_default(),
                        fails: file.known_failure,
                        until: file.expect.as_ref().map(|expect| expect.until),
                        scenario: Rc::new(file.scenario()),
                        compares: file.beside.is_some().then(|| Rc::new(file.clone())),
                    })
                    .collect(),
            }
        };
        Offers {
            shelves: PROTOCOLS.iter().map(shelf).collect(),
        }
    }

    /// The one that a run was opened from.
    pub fn of(&self, scenario: &Scenario) -> Option<&Offer> {
        let shelves = self.shelves.iter();
        let mut all = shelves.flat_map(|shelf| shelf.plain.iter().chain(&shelf.stories));
        all.find(|offer| *offer.scenario == *scenario)
    }

    /// The one that has this program.
    pub fn with_program(&self, program: &str) -> Option<&Offer> {
        let mut all = self.shelves.iter().flat_map(|shelf| &shelf.stories);
        let program = ParamValue::Word(program.to_owned());
        all.find(|offer| offer.scenario.params.get(PROGRAM) == Some(&program))
    }
}

impl Offer {
    /// Whether its name or what it is about has all these words, in any language.
    pub fn has(&self, words: &str) -> bool {
        let texts = [&self.name, &self.about].map(|words| format!("{} {}", words.en, words.zh));
        found(words, &texts.concat())
    }
}

/// Whether a text has all words of a search, whatever their case.
pub fn found(words: &str, text: &str) -> bool {
    let text = text.to_lowercase();
    words
        .to_lowercase()
        .split_whitespace()
        .all(|word| text.contains(word))
}

/// Words in a language, or in the other where there are none.
pub fn said(lang: Lang, words: &Words) -> &str {
    either(lang, &words.en, &words.zh).0
}
