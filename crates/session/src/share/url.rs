//! The page's address: `#s=RUN&at=STEP.MICROS`, with `&vs=SCENARIO` for a run beside it, `&say=WORDS`
//! for what is said about it or `&ask=LESSON/BEAT` for the question of a lesson, `&task=TASK` where somebody
//! writes a program for one, `&lang=zh` and `&layout=chart` for how it is to be seen, and `&play` to go on at once. What is in it may come from
//! anywhere.

use quorate_core::i18n::Lang;
use quorate_core::ids::Micros;
use quorate_run::view_model::Moment;
use quorate_sim::scenario::file::Layout;

/// What the fragment asks for.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Address {
    /// A packed scenario, or a run with its branches.
    pub scenario: String,
    /// The moment to show.
    pub moment: Option<Moment>,
    /// A packed scenario whose setup is compared with the first.
    pub beside: Option<String>,
    /// What is said about the run: packed words.
    pub story: Option<String>,
    /// The beat of a lesson that comes with the page, such as `split/1`.
    pub ask: Option<String>,
    /// The task for which a program is written: the name of one that comes with the page, or all of it, packed.
    pub task: Option<String>,
    /// For this visit, whatever the visitor has chosen for good.
    pub lang: Option<Lang>,
    pub layout: Option<Layout>,
    /// Whether time runs on from there; a link shows a moment otherwise.
    pub play: bool,
}

impl Address {
    /// Reads a fragment, with or without its `#`; `None` when it names no scenario.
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

    /// The fragment, without its `#`.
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

    /// The same link to the whole page, from where it is a part of another.
    pub fn without_query(link: &str) -> String {
        let (page, fragment) = link.split_once('#').unwrap_or((link, ""));
        let page = page.split('?').next().unwrap_or_default();
        format!("{page}#{fragment}")
    }

    /// A whole link, for a page at this address.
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
        let odd = Address::parse(odd).expect("has a scenario");
        assert_eq!((odd.moment, odd.lang, odd.layout), (None, None, None));
    }
}
