//! The preset runs listed in the library: each protocol's default configurations and the built-in
//! scenarios.

use std::rc::Rc;

use quorate_core::i18n::{Lang, TextKey, either, t};
use quorate_core::ids::Micros;
use quorate_core::localized::Words;
use quorate_protocols::params::ParamValue;
use quorate_run::PROTOCOLS;
use quorate_sim::scenario::file::ScenarioFile;
use quorate_sim::scenario::{Scenario, catalog};

use crate::program::PROGRAM;

/// A run that can be opened from the library.
#[derive(Clone, PartialEq)]
pub struct Offer {
    pub id: &'static str,
    pub name: Words,
    pub about: Words,
    /// The scenario demonstrates a known failure.
    pub fails: bool,
    /// The time at which the scenario's narration ends.
    pub until: Option<Micros>,
    pub scenario: Rc<Scenario>,
    /// The scenario file, if it asks for a side-by-side comparison with another run.
    pub compares: Option<Rc<ScenarioFile>>,
}

/// The presets of one protocol.
#[derive(Clone, PartialEq)]
pub struct Shelf {
    pub protocol: &'static str,
    pub name: TextKey,
    /// Fault-free runs, one for each configuration of the protocol.
    pub plain: Vec<Offer>,
    /// Scripted scenarios from the catalog.
    pub stories: Vec<Offer>,
}

/// All presets, grouped by protocol. Built once per session, so equality is by address.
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
                        // A protocol's only configuration is listed under the protocol's name.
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

    /// Returns the preset with exactly this scenario.
    pub fn of(&self, scenario: &Scenario) -> Option<&Offer> {
        let shelves = self.shelves.iter();
        let mut all = shelves.flat_map(|shelf| shelf.plain.iter().chain(&shelf.stories));
        all.find(|offer| *offer.scenario == *scenario)
    }

    /// Returns the preset whose user-defined protocol has this source code.
    pub fn with_program(&self, program: &str) -> Option<&Offer> {
        let mut all = self.shelves.iter().flat_map(|shelf| &shelf.stories);
        let program = ParamValue::Word(program.to_owned());
        all.find(|offer| offer.scenario.params.get(PROGRAM) == Some(&program))
    }
}

impl Offer {
    /// Returns `true` if every word of the query occurs in the name or description, in any
    /// language.
    pub fn has(&self, query: &str) -> bool {
        let texts = [&self.name, &self.about].map(|text| format!("{} {}", text.en, text.zh));
        found(query, &texts.concat())
    }
}

/// Returns `true` if `text` contains every word of the query, ignoring case.
pub fn found(words: &str, text: &str) -> bool {
    let text = text.to_lowercase();
    words
        .to_lowercase()
        .split_whitespace()
        .all(|word| text.contains(word))
}

/// Returns the text in `lang`, falling back to the other language if it is empty.
pub fn said(lang: Lang, words: &Words) -> &str {
    either(lang, &words.en, &words.zh).0
}
