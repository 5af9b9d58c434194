//! Sharing the moment shown: which link, what it is to hold, and whether it has been copied.

pub mod embed;
pub(crate) mod links;
pub mod url;

use quorate_core::i18n::Lang;
use quorate_course::lecture::Moment;
use quorate_sim::scenario::permalink::{self, LINK_MAX};

use crate::active_run::presets::Offers;
use crate::course::lesson::LessonState;
use crate::playback::narration::Narration;
use crate::{Effect, View};
use links::PageUrls;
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
    address: Address,
    /// Where others find the page.
    page: String,
    /// The page's own address, which may be for this computer alone.
    pub own_page: String,
    /// The run without any branch but the one shown.
    alone: String,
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
    /// Prepares a link to the current position in the run.
    pub(crate) fn new(
        lesson: LessonState,
        offers: &Offers,
        urls: &PageUrls,
        lang: Lang,
        for_slides: bool,
    ) -> Sharing {
        let stage = lesson.stage();
        let mut address = Address {
            lang: Some(lang),
            layout: Some(stage.layout),
            ..links::current_address(lesson)
        };
        if address.story.is_none() && lesson.active_beat().is_some() {
            let story = stage.learning.of_lecture().and_then(Moment::story);
            address.story = story.as_ref().and_then(permalink::encode_story);
        }
        // An embedded run that starts at its end would leave nothing to click through.
        if for_slides && !Narration::new(lesson, offers).has_more() {
            address.moment = None;
        }
        Sharing {
            address,
            page: links::with_current_query(urls.public(), lesson),
            own_page: links::with_current_query(urls.own(), lesson),
            alone: permalink::encode_run(&stage.run().tree().alone()),
            branches: stage.run().lanes().len(),
            with_branches: true,
            with_words: true,
            with_lang: true,
            with_layout: true,
            large: lesson.view() == View::Present,
            slides: for_slides,
            copied: Copied::NotYet,
        }
    }

    /// Handles the intents that stay within the dialog. `title` names the run in embedding HTML.
    pub(crate) fn update(&mut self, intent: ShareIntent, title: &str, effects: &mut Vec<Effect>) {
        let (option, include) = match intent {
            ShareIntent::Branches(include) => (&mut self.with_branches, include),
            ShareIntent::Words(include) => (&mut self.with_words, include),
            ShareIntent::Lang(include) => (&mut self.with_lang, include),
            ShareIntent::Layout(include) => (&mut self.with_layout, include),
            ShareIntent::Large(large) => {
                self.large = large;
                return;
            }
            ShareIntent::Copy => return effects.extend(self.copy()),
            ShareIntent::CopyFrame => {
                let (link, text) = (self.link(), self.frame(title));
                return effects.push(Effect::Copy { link, text });
            }
            ShareIntent::Copied(link, done) => {
                if link == self.link() {
                    self.copied = if done { Copied::Done } else { Copied::Refused };
                }
                return;
            }
            ShareIntent::Close | ShareIntent::Public(_) => return,
        };
        *option = include;
        // The clipboard no longer holds the link shown.
        self.copied = Copied::NotYet;
        effects.push(Effect::ShowLink(self.own_link()));
    }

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
    pub(crate) fn copy(&self) -> [Effect; 2] {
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
