//! The share dialog: builds a link or embed code for the current position in the run.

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

/// A user command in the share dialog.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ShareIntent {
    Copy,
    /// Copies the HTML that embeds the run in another page.
    CopyFrame,
    /// Reports whether this link was copied to the clipboard.
    Copied(String, bool),
    Close,
    Branches(bool),
    Words(bool),
    Lang(bool),
    Layout(bool),
    /// Sets whether the QR code fills the window.
    Large(bool),
    /// Sets the public URL of a page that other devices cannot reach, such as a local file.
    Public(String),
}

/// State of the share dialog.
#[derive(Clone, PartialEq, Debug)]
pub struct Sharing {
    /// The URL fragment with every optional part included.
    address: Address,
    /// The page URL to use in shared links.
    page: String,
    /// The URL the page was loaded from, which may be reachable only from this computer.
    pub own_page: String,
    /// The encoded run with only the current branch.
    alone: String,
    pub branches: usize,
    pub with_branches: bool,
    pub with_words: bool,
    pub with_lang: bool,
    pub with_layout: bool,
    /// The QR code fills the window.
    pub large: bool,
    /// The dialog was opened to embed the run in slides.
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

    /// Returns the encoded run, with or without its other branches.
    fn run(&self) -> &str {
        match self.with_branches {
            true => &self.address.scenario,
            false => &self.alone,
        }
    }

    /// Returns `true` if the link can include narration, a question or an exercise.
    pub fn has_words(&self) -> bool {
        let address = &self.address;
        address.story.is_some() || address.ask.is_some() || address.task.is_some()
    }

    /// Returns `true` if the encoded run is short enough for the app to open.
    pub fn opens(&self) -> bool {
        self.run().len() <= LINK_MAX
    }

    /// Returns the link with the selected options.
    pub fn link(&self) -> String {
        self.chosen().link(&self.page)
    }

    /// Returns the same link at the page's own URL, for the address bar.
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

    /// Returns the effects that put the link in the address bar and on the clipboard.
    pub(crate) fn copy(&self) -> [Effect; 2] {
        let link = self.link();
        let text = link.clone();
        [
            Effect::ShowLink(self.own_link()),
            Effect::Copy { link, text },
        ]
    }

    /// Returns the `<iframe>` that embeds the run.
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

/// Returns `true` if other devices can probably reach this URL: it uses HTTP, and its host is
/// neither a loopback address nor an unqualified name.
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
        let address = Address::parse("s=AQ").expect("the fragment is valid");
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
