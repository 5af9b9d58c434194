//! The `postMessage` API for running inside an `<iframe>`: the commands that the embedding page can
//! send, the state reported back to it, and the division of keys between the two pages.

use quorate_core::i18n::Lang;
use quorate_core::ids::Micros;
use quorate_core::localized::Say;
use quorate_core::say;
use quorate_run::view_model::{BranchId, Lane, Moment};
use quorate_sim::scenario::tree::STEP_MAX;
use quorate_sim::scenario::validate::TIME_MAX;

use super::url::Address;
use crate::playback::narration::Narration;
use crate::playback::speed::Speed;
use crate::{Intent, LearnIntent};

/// The protocol version, sent in the `quorate` field of every message.
pub const VERSION: u32 = 1;

/// A command from the embedding page.
#[derive(Clone, PartialEq, Debug)]
pub enum Wish {
    Play(bool),
    StepOn,
    StepBack,
    Next,
    Previous,
    ToStart,
    ToEnd,
    GoToTime(Micros),
    GoToStep(u64),
    Lane(BranchId),
    Speed(Speed),
    Speak(Lang),
    Open(Box<Address>),
}

/// Parses the command called `name`. The two closures look up the message's numeric and string
/// fields.
pub fn wish(
    name: &str,
    number: impl Fn(&str) -> Option<f64>,
    word: impl Fn(&str) -> Option<String>,
) -> Result<Wish, Say> {
    let whole = |field: &'static str, most: u64| {
        let value = number(field).filter(|value| (0.0..=most as f64).contains(value));
        let value = value.map(|value| value as u64);
        value.ok_or_else(|| say!("embed.number", field = field, most = most))
    };
    Ok(match name {
        "play" => Wish::Play(true),
        "pause" => Wish::Play(false),
        "stepOn" => Wish::StepOn,
        "stepBack" => Wish::StepBack,
        "next" => Wish::Next,
        "previous" => Wish::Previous,
        "toStart" => Wish::ToStart,
        "toEnd" => Wish::ToEnd,
        "goTo" if number("step").is_some() => Wish::GoToStep(whole("step", STEP_MAX)?),
        "goTo" => {
            let most = TIME_MAX.0 / 1_000;
            whole("ms", most)?;
            // Keep the fractional part: events have microsecond timestamps.
            Wish::GoToTime(Micros((number("ms").unwrap_or_default() * 1_000.0) as u64))
        }
        "lane" => Wish::Lane(BranchId(whole("lane", u32::MAX.into())? as u32)),
        "speed" => {
            let at = whole("speed", Speed::ALL.len() as u64 - 1)?;
            Wish::Speed(Speed::ALL[at as usize])
        }
        "speak" => {
            let tag = word("lang");
            let lang = Lang::ALL
                .into_iter()
                .find(|l| tag.as_deref() == Some(l.file()));
            Wish::Speak(lang.ok_or_else(|| say!("embed.lang"))?)
        }
        "open" => {
            let address = word("run").and_then(|run| Address::parse(&run));
            Wish::Open(Box::new(address.ok_or_else(|| say!("embed.run"))?))
        }
        _ => return Err(say!("embed.unknown")),
    })
}

/// Settings of an embedded page.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Frame {
    /// Clicker keys control the run instead of being forwarded to the embedding page.
    pub takes_keys: bool,
}

/// Returns `branch` if it is one of `branches`.
pub(crate) fn check_branch(branch: BranchId, branches: &[Lane]) -> Result<BranchId, Say> {
    if branches.iter().any(|known| known.id == branch) {
        return Ok(branch);
    }
    let max = branches.len().saturating_sub(1) as u32;
    Err(say!("embed.number", field = "lane", most = max))
}

/// Returns what a key does in an embedded page, given that it would mean `intent` elsewhere. Clicker keys
/// go to the surrounding slides before the run's start and after its end.
pub(crate) fn filter_key(
    frame: Frame,
    key: &str,
    intent: Option<Intent>,
    narration: Narration,
) -> Option<Intent> {
    let Some(click) = clicked(key) else {
        return intent.filter(is_for_a_frame);
    };
    let can_move = match click {
        LearnIntent::Back => narration.has_less(),
        _ => narration.has_more(),
    };
    (frame.takes_keys && can_move).then_some(Intent::Learn(click))
}

/// The state last posted to the embedding page, used to post only changes.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Told {
    pub ready: bool,
    pub moment: Moment,
    pub end: Moment,
    pub lane: u32,
    pub playing: bool,
    /// A caption or a question lies ahead.
    pub more: bool,
    pub ended: bool,
    pub lanes: usize,
    pub verdict: String,
    /// The revision of the run when the status was posted.
    pub revision: Option<u64>,
    pub at_ms: f64,
}

impl Told {
    /// Resets all per-run state after the run has been replaced.
    pub fn forget_run(&mut self) {
        *self = Told {
            ready: self.ready,
            ..Told::default()
        };
    }
}

/// Returns `true` if a key may trigger `intent` in an embedded page. Such a page has no dialogs,
/// comparison, lectures or partition prompt, and the embedding page controls its language and
/// theme.
fn is_for_a_frame(intent: &Intent) -> bool {
    matches!(intent, Intent::Learn(LearnIntent::Guess(_)))
        || !matches!(
            intent,
            Intent::Use(_)
                | Intent::View(_)
                | Intent::Panel(_)
                | Intent::Learn(_)
                | Intent::Lecture(_)
                | Intent::Splitting(_)
                | Intent::Language(_)
                | Intent::Theme(_)
        )
}

/// Maps clicker and arrow keys to navigation. These keys go to the embedding page, which may be a
/// slide deck, unless [`Frame::takes_keys`] is set.
pub fn clicked(key: &str) -> Option<LearnIntent> {
    match key {
        "PageDown" | "ArrowRight" => Some(LearnIntent::Forward),
        "PageUp" | "ArrowLeft" => Some(LearnIntent::Back),
        _ => None,
    }
}

/// Returns the origin to exchange messages with, or `None` if the query has no `embed` parameter.
///
/// A parameter without a value means this page's own origin. An invalid or opaque origin yields an
/// empty string, which matches no sender.
pub fn origin(query: &str, own: &str, of: impl Fn(&str) -> Option<String>) -> Option<String> {
    let parts = query.trim_start_matches('?').split('&');
    let mut asked = parts.filter_map(|part| match part.split_once('=') {
        Some(("embed", value)) => Some(value),
        None if part == "embed" => Some(""),
        _ => None,
    });
    let value = asked.next()?;
    let origin = match value {
        "" => Some(own.to_owned()),
        value => of(value),
    };
    // Sandboxed pages and local files all have the origin "null", so it identifies no particular
    // page.
    Some(origin.filter(|origin| origin != "null").unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::course::lecture_store::LectureIntent;
    use crate::{Theme, Tool};

    fn asked(name: &str, number: (&str, f64), word: (&str, &str)) -> Result<Wish, Say> {
        wish(
            name,
            |field| (field == number.0).then_some(number.1),
            |field| (field == word.0).then(|| word.1.to_owned()),
        )
    }

    #[test]
    fn wishes_are_understood() {
        let none = ("", "");
        for (name, number, word, wanted) in [
            ("play", ("", 0.0), none, Wish::Play(true)),
            ("pause", ("", 0.0), none, Wish::Play(false)),
            (
                "goTo",
                ("ms", 318.25),
                none,
                Wish::GoToTime(Micros(318_250)),
            ),
            ("goTo", ("step", 17.0), none, Wish::GoToStep(17)),
            ("lane", ("lane", 2.0), none, Wish::Lane(BranchId(2))),
            ("speed", ("speed", 5.0), none, Wish::Speed(Speed::Max)),
            ("speak", ("", 0.0), ("lang", "zh"), Wish::Speak(Lang::Zh)),
        ] {
            assert_eq!(asked(name, number, word), Ok(wanted), "{name}");
        }
        let opened = asked("open", ("", 0.0), ("run", "s=AQ&at=1.2"));
        assert!(matches!(opened, Ok(Wish::Open(address)) if address.scenario == "AQ"));
    }

    #[test]
    fn odd_wishes_are_refused() {
        for (name, number, word) in [
            ("", ("", 0.0), ("", "")),
            ("<b>", ("", 0.0), ("", "")),
            ("goTo", ("", 0.0), ("", "")),
            ("goTo", ("ms", f64::NAN), ("", "")),
            ("goTo", ("ms", -1.0), ("", "")),
            ("goTo", ("ms", f64::INFINITY), ("", "")),
            ("goTo", ("step", 1e300), ("", "")),
            ("lane", ("lane", -0.5), ("", "")),
            ("speed", ("speed", 6.0), ("", "")),
            ("speak", ("", 0.0), ("lang", "fr")),
            ("open", ("", 0.0), ("run", "javascript:alert(1)")),
        ] {
            let refused = asked(name, number, word);
            assert!(refused.is_err(), "{name} {number:?} {word:?}: {refused:?}");
        }
    }

    #[test]
    fn the_query_says_whom_to_talk_to() {
        let own = "https://quorate.example";
        let origin = |query| {
            origin(query, own, |value| {
                value
                    .starts_with("https%3A")
                    .then(|| "https://a.example".to_owned())
            })
        };
        assert_eq!(origin(""), None);
        assert_eq!(origin("?embedded"), None);
        assert_eq!(origin("?embed").as_deref(), Some(own));
        assert_eq!(origin("?x=1&embed=").as_deref(), Some(own));
        assert_eq!(
            origin("?embed=https%3A%2F%2Fa.example").as_deref(),
            Some("https://a.example")
        );
        assert_eq!(origin("?embed=*").as_deref(), Some(""));
    }

    #[test]
    fn keys_without_a_use_are_left_alone() {
        for (intent, wanted) in [
            (Intent::TogglePlay, true),
            (Intent::StepOn, true),
            (Intent::Undo, true),
            (Intent::Use(Tool::Files), false),
            (Intent::Use(Tool::Help), false),
            (Intent::Lecture(LectureIntent::Keep), false),
            (Intent::Splitting(true), false),
            (Intent::Language(Lang::Zh), false),
            (Intent::Theme(Theme::Dark), false),
        ] {
            assert_eq!(is_for_a_frame(&intent), wanted, "{intent:?}");
        }
    }

    #[test]
    fn an_origin_that_many_pages_have_is_nobodys() {
        let null = |_: &str| Some("null".to_owned());
        let https = "https://quorate.example";
        assert_eq!(origin("?embed=data:,a", https, null).as_deref(), Some(""));
        assert_eq!(origin("?embed", "null", null).as_deref(), Some(""));
    }
}
