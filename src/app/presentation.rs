//! Presentation mode: auto-hiding controls and the connection to the speaker window.

use gloo::timers::callback::Timeout;
use js_sys::Date;
use quorate_core::i18n::render;
use quorate_session::{Session, View};
use yew::html::Scope;

use super::{App, Msg, web_now};
use crate::speaker::{self, Here, Line, Script, Word};

/// Minimum interval between updates to the speaker window during playback.
const SPEAKER_MS: f64 = 100.0;

/// Presentation state, reset whenever the view changes.
pub(super) struct Wall {
    /// The pointer moved recently, so the controls are shown.
    pub awake: bool,
    rest: Option<Timeout>,
    /// Milliseconds since the Unix epoch, so that the speaker window can use the value.
    pub began_ms: f64,
    line: Option<Line>,
    /// `None` until a speaker window connects.
    told: Option<Told>,
}

#[derive(Default)]
struct Told {
    script: Option<Box<Script>>,
    here: Option<Here>,
    at_ms: f64,
}

impl Wall {
    pub fn begin(view: View, scope: &Scope<App>) -> Wall {
        let scope = scope.clone();
        let open = || Line::open(move |word| scope.send_message(Msg::Heard(word)));
        let line = (view == View::Present).then(open).flatten();
        if let Some(line) = &line {
            line.say(&Word::Begins);
        }
        Wall {
            awake: false,
            rest: None,
            began_ms: Date::now(),
            line,
            told: None,
        }
    }
}

/// Returns the text of the closing slide or the quorum intersection view, if either is shown.
fn instead(session: &Session) -> Option<Vec<String>> {
    let lang = session.lang();
    if let Some(lecture) = session.closing_lecture() {
        let lines = match lecture.closing.is_empty() {
            true => std::slice::from_ref(&lecture.title),
            false => &lecture.closing[..],
        };
        let lines = lines.iter().map(|words| words.in_lang(lang).to_owned());
        return Some(lines.collect());
    }
    let told = session.stage().overlap.as_ref()?.groups().told();
    let lines = [Some(told.head), told.text].into_iter().flatten();
    Some(lines.map(|say| render(&say, lang)).collect())
}

impl App {
    pub(super) fn enter(&mut self) {
        self.wall = Wall::begin(self.session.view(), &self.scope);
    }

    /// Shows or hides the controls on pointer activity. Returns whether their visibility changed.
    pub(super) fn stir(&mut self, awake: bool) -> bool {
        const REST_MS: u32 = 2_500;
        if self.session.view() != View::Present {
            return false;
        }
        let scope = self.scope.clone();
        self.wall.rest =
            awake.then(|| Timeout::new(REST_MS, move || scope.send_message(Msg::Stirred(false))));
        std::mem::replace(&mut self.wall.awake, awake) != awake
    }

    /// Sends any changes to the speaker window, if one is connected.
    pub(super) fn tell_speaker(&mut self) {
        let (Some(line), Some(told)) = (&self.wall.line, &mut self.wall.told) else {
            return;
        };
        let (session, now_ms) = (&self.session, web_now());
        if session.stage().playing && now_ms - told.at_ms < SPEAKER_MS {
            return;
        }
        told.at_ms = now_ms;
        let run = session.stage().run();
        let learning = &session.stage().learning;
        let is_loaded = learning.place().is_none();
        let script = Box::new(Script {
            lecture: learning.lecture().cloned(),
            lesson: is_loaded.then(|| (*learning.lesson).clone()),
            run: run.scenario(),
        });
        if told.script.as_ref() != Some(&script) {
            line.say(&Word::Script(script.clone()));
            told.script = Some(script);
        }
        let here = Here {
            learning: learning.save(),
            instead: instead(session),
            at: run.moment().at,
            black: session.presentation().is_black(),
            lang: session.lang(),
            began_ms: self.wall.began_ms,
        };
        if told.here.as_ref() != Some(&here) {
            line.say(&Word::Here(here.clone()));
            told.here = Some(here);
        }
    }

    /// Handles a message from the speaker window. Returns `true` if the page must be rendered
    /// again.
    pub(super) fn hear(&mut self, word: Word) -> bool {
        match word {
            Word::Where => self.wall.told = Some(Told::default()),
            Word::Key(key, shift) => {
                let intent = self.session.meaning(&key, shift);
                let intent = intent.filter(speaker::moves_the_lecture);
                return intent.is_some_and(|intent| self.want(intent));
            }
            _ => {}
        }
        false
    }
}
