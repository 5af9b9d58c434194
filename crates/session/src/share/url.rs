//! Parses and formats the URL fragment, which is untrusted input.
//!
//! - `s=RUN`: the encoded run (required)
//! - `at=STEP.MICROS`: the position in the run
//! - `vs=SCENARIO`: a second run to compare with
//! - `say=NARRATION`: encoded narration
//! - `ask=LESSON/STEP`: a question from a built-in lesson
//! - `task=TASK`: a coding exercise
//! - `lang=zh`, `layout=chart`: display settings
//! - `play`: start playing immediately

use quorate_core::i18n::Lang;
use quorate_core::ids::Micros;
use quorate_run::view_model::Moment;
use quorate_sim::scenario::file::Layout;

/// A parsed URL fragment.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Address {
    /// An encoded scenario, or an encoded run with its branches.
    pub scenario: String,
    /// The position to show.
    pub moment: Option<Moment>,
    /// An encoded scenario whose protocol setup is compared with the first.
    pub beside: Option<String>,
    /// The encoded narration.
    pub story: Option<String>,
    /// A step of a built-in lesson, such as `split/1`.
    pub ask: Option<String>,
    /// A coding exercise: the name of a built-in one, or a complete encoded one.
    pub task: Option<String>,
    /// Overrides the user's saved language for this visit.
    pub lang: Option<Lang>,
    pub layout: Option<Layout>,
    /// Start playing instead of opening paused.
    pub play: bool,
}

impl Address {
    /// Parses a fragment, with or without its `#`. Returns `None` if it has no scenario.
    pub fn parse(fragment: &str) -> Option<Address> {
        let mut address = Address::default();
        for part in fragment.trim_start_matches('#').split('&') {
            match part.split_once('=') {
                Some(("s", scenario)) => address.scenario = scenario.to_owned(),
                Some(("at", moment)) => address.moment = parse_moment(moment),
                Some(("vs", setup)) => address.beside = Some(setup.to_owned()),
                Some(("say", story)) => address.story = Some(story.to_owned()),
                Some(("ask", beat)) => address.ask = Some(beat.to_owned()),
                Some(("task", task)) => address.task = Some(task.to_owned()),
                Some(("lang", tag)) => {
                    address.lang = Lang::ALL.into_iter().find(|l| l.file() == tag);
                }
                Some(("layout", word)) => {
                    address.layout = Layout::named(word);
                }
                None if part == "play" => address.play = true,
                _ => {}
            }
        }
        (!address.scenario.is_empty()).then_some(address)
    }

    /// Formats the fragment without its `#`.
    pub fn fragment(&self) -> String {
        let mut fragment = format!("s={}", self.scenario);
        if let Some(Moment { step, at }) = self.moment {
            fragment.push_str(&format!("&at={step}.{}", at.0));
        }
        let parts = [
            ("vs", &self.beside),
            ("ask", &self.ask),
            ("say", &self.story),
            ("task", &self.task),
        ];
        for (name, part) in parts {
            if let Some(part) = part {
                fragment.push_str(&format!("&{name}={part}"));
            }
        }
        if let Some(lang) = self.lang {
            fragment.push_str("&lang=");
            fragment.push_str(lang.file());
        }
        if let Some(layout) = self.layout {
            fragment.push_str("&layout=");
            fragment.push_str(layout.word());
        }
        if self.play {
            fragment.push_str("&play");
        }
        fragment
    }

    /// Removes the query from a link, which turns the URL of an embedded page into that of the full
    /// app.
    pub fn without_query(link: &str) -> String {
        let (page, fragment) = link.split_once('#').unwrap_or((link, ""));
        let page = page.split('?').next().unwrap_or_default();
        format!("{page}#{fragment}")
    }

    /// Returns the URL `page` with this fragment appended.
    pub fn link(&self, page: &str) -> String {
        format!("{page}#{}", self.fragment())
    }
}

fn parse_moment(text: &str) -> Option<Moment> {
    let (step, at) = text.split_once('.')?;
    Some(Moment {
        step: step.parse().ok()?,
        at: Micros(at.parse().ok()?),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_comes_back_as_it_was() {
        let moment = Moment {
            step: 17,
            at: Micros(318_250),
        };
        for (moment, lang, layout) in [
            (None, None, Some(Layout::Ring)),
            (Some(moment), Some(Lang::Zh), None),
            (Some(moment), Some(Lang::En), Some(Layout::Chart)),
        ] {
            for beside in [None, Some("x-Y_z".to_owned())] {
                let address = Address {
                    scenario: "AbC_-9".to_owned(),
                    moment,
                    lang,
                    layout,
                    play: beside.is_some(),
                    story: beside.clone(),
                    ask: beside.as_ref().map(|_| "split/1".to_owned()),
                    task: beside.clone(),
                    beside,
                };
                assert_eq!(Address::parse(&address.fragment()), Some(address));
            }
        }
    }

    #[test]
    fn a_link_out_of_a_frame_has_no_query() {
        for (link, out) in [
            (
                "https://a.example/q/?embed#s=A?b",
                "https://a.example/q/#s=A?b",
            ),
            (
                "https://a.example/#s=A&at=1.2",
                "https://a.example/#s=A&at=1.2",
            ),
        ] {
            assert_eq!(Address::without_query(link), out);
        }
    }

    #[test]
    fn odd_fragments_ask_for_nothing_or_for_no_moment() {
        assert_eq!(Address::parse(""), None);
        assert_eq!(Address::parse("#/old/route"), None);
        assert_eq!(Address::parse("#s="), None);
        let odd = "#x&at=-1&s=A&at=99999999999999999999.0&lang=<b>&layout=&lang";
        let odd = Address::parse(odd).expect("the fragment has a scenario");
        assert_eq!((odd.moment, odd.lang, odd.layout), (None, None, None));
    }
}
