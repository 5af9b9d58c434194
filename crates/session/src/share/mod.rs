//! Sharing the moment shown: which link, what it is to hold, and whether it has been copied.

pub mod embed;
pub mod url;

use quorate_course::lecture::Moment;
use quorate_sim::scenario::permalink::{self, LINK_MAX};

use crate::{Effect, Session, View, storage};
use url::Address;

/// What a person does with the sheet for sharing.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ShareIntent {
    Copy,
    /// Copies what shows the run within another page.
    CopyFrame,
    /// Whether the browser let this link be copied.
    Copied(String, bool),
    Close,
    /// What the link is to hold.
    Branches(bool),
    Words(bool),
    Lang(bool),
    Layout(bool),
    /// Whether the code fills the window.
    Large(bool),
    /// Where others find the page, which is opened from a file here.
    Public(String),
}

/// A link in the making.
#[derive(Clone, PartialEq, Debug)]
pub struct Sharing {
    /// With all that it can hold.
    pub address: Address,
    /// Where others find the page.
    page: String,
    /// The page's own address, which may be for this computer alone.
    pub own_page: String,
    /// The run without any branch but the one shown.
    pub alone: String,
    pub branches: usize,
    pub with_branches: bool,
    pub with_words: bool,
    pub with_lang: bool,
    pub with_layout: bool,
    /// Whether the code fills the window.
    pub large: bool,
    /// It is to be shown in slides.
    pub slides: bool,
    pub copied: Copied,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Copied {
    NotYet,
    Done,
    Refused,
}

impl Sharing {
    /// The run as chosen, packed.
    fn run(&self) -> &str {
        match self.with_branches {
            true => &self.address.scenario,
            false => &self.alone,
        }
    }

    /// Whether there is more to say than the run.
    pub fn has_words(&self) -> bool {
        let address = &self.address;
        address.story.is_some() || address.ask.is_some() || address.task.is_some()
    }

    /// Whether a page would open it.
    pub fn opens(&self) -> bool {
        self.run().len() <= LINK_MAX
    }

    /// The link as chosen.
    pub fn link(&self) -> String {
        self.chosen().link(&self.page)
    }

    /// The same for the address bar.
    fn own_link(&self) -> String {
        self.chosen().link(&self.own_page)
    }

    fn chosen(&self) -> Address {
        let mut address = self.address.clone();
        address.scenario = self.run().to_owned();
        address.story = address.story.filter(|_| self.with_words);
        address.ask = address.ask.filter(|_| self.with_words);
        address.task = address.task.filter(|_| self.with_words);
        address.lang = address.lang.filter(|_| self.with_lang);
        address.layout = address.layout.filter(|_| self.with_layout);
        address
    }

    /// Puts the link into the clipboard and the address bar.
    fn copy(&self) -> [Effect; 2] {
        let link = self.link();
        let text = link.clone();
        [
            Effect::ShowLink(self.own_link()),
            Effect::Copy { link, text },
        ]
    }

    /// HTML that shows it within another page.
    fn frame(&self, title: &str) -> String {
        let title = title.replace('&', "&amp;").replace('"', "&quot;");
        let link = self.link();
        let (page, fragment) = link.split_once('#').unwrap_or((&link, ""));
        let page = page.split('?').next().unwrap_or_default();
        format!(
            r#"<iframe src="{page}?embed&amp;keys#{}" title="Quorate: {title}" width="720" height="480" allow="fullscreen"></iframe>"#,
            fragment.replace('&', "&amp;")
        )
    }
}

impl Session {
    /// Opens the sheet with a link to this very moment, which is copied at once; or that for slides.
    pub(crate) fn share(&mut self, slides: bool) {
        self.stage.playing = false;
        let mut address = self.address();
        if self.is_on_moment() {
            let moment = self.stage.learning.of_lecture();
            let story = moment.and_then(Moment::story);
            address.story = address.story.or_else(|| permalink::encode_story(&story?));
        }
        // A frame that shows the end has nothing left for a clicker.
        address.moment = address.moment.filter(|_| !slides || self.has_more());
        let run = &self.stage.run;
        let sharing = Sharing {
            address: Address {
                lang: Some(self.lang),
                layout: Some(self.stage.layout),
                ..address
            },
            page: self.page_here(self.public_page()),
            own_page: self.page_here(&self.page),
            alone: permalink::encode_run(&run.tree().alone()),
            branches: run.lanes().len(),
            with_branches: true,
            with_words: true,
            with_lang: true,
            with_layout: true,
            large: self.view == View::Present,
            slides,
            copied: Copied::NotYet,
        };
        if !slides {
            self.effects.extend(sharing.copy());
        }
        self.sheets.share = Some(sharing);
    }

    pub(crate) fn do_with_link(&mut self, intent: ShareIntent) {
        let name = self.run_name();
        let Some(sharing) = &mut self.sheets.share else {
            return;
        };
        let (part, with) = match intent {
            ShareIntent::Public(address) => {
                self.storage.set(storage::PUBLIC, address.trim());
                self.public = public(Some(address));
                let slides = sharing.slides;
                return self.share(slides);
            }
            ShareIntent::Branches(with) => (&mut sharing.with_branches, with),
            ShareIntent::Words(with) => (&mut sharing.with_words, with),
            ShareIntent::Lang(with) => (&mut sharing.with_lang, with),
            ShareIntent::Layout(with) => (&mut sharing.with_layout, with),
            ShareIntent::Large(large) => {
                sharing.large = large;
                return;
            }
            ShareIntent::Copy => return self.effects.extend(sharing.copy()),
            ShareIntent::CopyFrame => {
                let (link, text) = (sharing.link(), sharing.frame(&name));
                return self.effects.push(Effect::Copy { link, text });
            }
            ShareIntent::Copied(link, done) => {
                if link == sharing.link() {
                    sharing.copied = if done { Copied::Done } else { Copied::Refused };
                }
                return;
            }
            ShareIntent::Close => {
                self.sheets.share = None;
                return;
            }
        };
        *part = with;
        // What is in the clipboard is no longer what is shown.
        sharing.copied = Copied::NotYet;
        self.effects.push(Effect::ShowLink(sharing.own_link()));
    }
}

/// An address that somebody typed, as that of a page.
pub(crate) fn public(typed: Option<String>) -> Option<String> {
    let typed = typed?;
    let page = typed.trim().split(['?', '#']).next().unwrap_or_default();
    is_for_phones(page).then(|| page.to_owned())
}

/// Whether other devices can reach this address: not a file, this computer itself, or a name that only it
/// and its neighbours know.
pub fn is_for_phones(link: &str) -> bool {
    let Some((_, rest)) = link
        .split_once("://")
        .filter(|(scheme, _)| scheme.starts_with("http"))
    else {
        return false;
    };
    let host = rest.split(['/', '?', '#']).next().unwrap_or_default();
    if host.starts_with('[') {
        return !host.starts_with("[::1]");
    }
    let host = host.split(':').next().unwrap_or_default();
    let own = host.ends_with(".localhost") || host.starts_with("127.") || host == "0.0.0.0";
    host.contains('.') && !own
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sharing(all: usize, alone: usize) -> Sharing {
        let address = Address::parse("s=AQ").expect("this is an address");
        Sharing {
            address: Address {
                scenario: "A".repeat(all),
                ..address
            },
            page: String::new(),
            own_page: String::new(),
            alone: "A".repeat(alone),
            branches: 2,
            with_branches: true,
            with_words: true,
            with_lang: true,
            with_layout: true,
            large: false,
            slides: false,
            copied: Copied::NotYet,
        }
    }

    #[test]
    fn a_link_is_judged_by_what_it_holds() {
        for (all, alone, opens, opens_alone) in [
            (10, 10, true, true),
            (LINK_MAX + 1, LINK_MAX, false, true),
            (LINK_MAX + 2, LINK_MAX + 1, false, false),
        ] {
            let mut sharing = sharing(all, alone);
            assert_eq!(sharing.opens(), opens, "{all}");
            sharing.with_branches = false;
            assert_eq!(sharing.opens(), opens_alone, "{alone}");
        }
    }

    #[test]
    fn phones_reach_what_has_an_address_of_its_own() {
        for link in [
            "https://quorate.example/#s=A",
            "http://192.168.1.7:8080/?view=present",
            "http://[2001:db8::1]/",
        ] {
            assert!(is_for_phones(link), "{link}");
        }
        for link in [
            "file:///home/a.b/quorate.html#s=A",
            "http://localhost:8080/x.html",
            "http://127.0.0.1:8137/",
            "http://[::1]:80/",
            "http://lecturer-pc/page.html",
        ] {
            assert!(!is_for_phones(link), "{link}");
        }
    }
}
