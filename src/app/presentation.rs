//! Presentation mode: auto-hiding controls and the connection to the speaker window.

use gloo::timers::callback::Timeout;
use js_sys::Date;
use quorate_core::i18n::render;
use quorate_session::{Session, View};
use yew::html::Scope;

use super::{App, Msg, performance_now};
use crate::speaker::{
    self, PresentationContent, PresentationState, SpeakerChannel, SpeakerMessage,
};

/// Minimum interval between updates to the speaker window during playback.
const SPEAKER_INTERVAL_MS: f64 = 100.0;

/// Presentation state, reset whenever the view changes.
pub(super) struct PresentationMode {
    /// The pointer moved recently, so the controls are shown.
    pub controls_visible: bool,
    /// Hides the controls once the pointer has been idle for a while.
    hide_timer: Option<Timeout>,
    /// Milliseconds since the Unix epoch, so that the speaker window can use the value.
    pub start_ms: f64,
    channel: Option<SpeakerChannel>,
    /// `None` until a speaker window connects.
    last_sent: Option<LastSent>,
}

#[derive(Default)]
struct LastSent {
    content: Option<Box<PresentationContent>>,
    state: Option<PresentationState>,
    sent_ms: f64,
}

impl PresentationMode {
    pub(crate) fn new(view: View, scope: &Scope<App>) -> PresentationMode {
        let scope = scope.clone();
        let open =
            || SpeakerChannel::open(move |message| scope.send_message(Msg::Speaker(message)));
        let channel = (view == View::Present).then(open).flatten();
        if let Some(channel) = &channel {
            channel.send(&SpeakerMessage::PresentationStarted);
        }
        PresentationMode {
            controls_visible: false,
            hide_timer: None,
            start_ms: Date::now(),
            channel,
            last_sent: None,
        }
    }
}

/// Returns the text of the closing slide or the quorum intersection view, if either is shown.
fn replacement_text(session: &Session) -> Option<Vec<String>> {
    let lang = session.lang();
    if let Some(lecture) = session.closing_lecture() {
        let lines = if lecture.closing.is_empty() {
            std::slice::from_ref(&lecture.title)
        } else {
            &lecture.closing[..]
        };
        let lines = lines.iter().map(|line| line.in_lang(lang).to_owned());
        return Some(lines.collect());
    }
    let card = session
        .active_run()
        .intersection
        .as_ref()?
        .picker()
        .card_text();
    let lines = [Some(card.heading), card.body].into_iter().flatten();
    Some(lines.map(|message| render(&message, lang)).collect())
}

impl App {
    pub(super) fn on_view_changed(&mut self) {
        self.presentation = PresentationMode::new(self.session.view(), &self.scope);
    }

    /// Shows or hides the controls on pointer activity. Returns whether their visibility changed.
    pub(super) fn on_pointer_activity(&mut self, active: bool) -> bool {
        const HIDE_DELAY_MS: u32 = 2_500;
        if self.session.view() != View::Present {
            return false;
        }
        let scope = self.scope.clone();
        self.presentation.hide_timer = active.then(|| {
            Timeout::new(HIDE_DELAY_MS, move || {
                scope.send_message(Msg::PointerActivity(false));
            })
        });
        std::mem::replace(&mut self.presentation.controls_visible, active) != active
    }

    /// Sends any changes to the speaker window, if one is connected.
    pub(super) fn update_speaker(&mut self) {
        let (Some(channel), Some(last_sent)) =
            (&self.presentation.channel, &mut self.presentation.last_sent)
        else {
            return;
        };
        let (session, now_ms) = (&self.session, performance_now());
        if session.active_run().playing && now_ms - last_sent.sent_ms < SPEAKER_INTERVAL_MS {
            return;
        }
        last_sent.sent_ms = now_ms;
        let run = session.active_run().run();
        let position = &session.active_run().position;
        let is_user_defined = position.built_in_step().is_none();
        let content = Box::new(PresentationContent {
            lecture: position.lecture().cloned(),
            lesson: is_user_defined.then(|| (*position.lesson).clone()),
            run: run.scenario(),
        });
        if last_sent.content.as_ref() != Some(&content) {
            channel.send(&SpeakerMessage::Content(content.clone()));
            last_sent.content = Some(content);
        }
        let state = PresentationState {
            position: position.save(),
            replacement_text: replacement_text(session),
            time: run.position().at,
            blacked_out: session.presentation().blacked_out,
            lang: session.lang(),
            start_ms: self.presentation.start_ms,
        };
        if last_sent.state.as_ref() != Some(&state) {
            channel.send(&SpeakerMessage::State(state.clone()));
            last_sent.state = Some(state);
        }
    }

    /// Handles a message from the speaker window. Returns `true` if the page must be rendered
    /// again.
    pub(super) fn on_speaker_message(&mut self, message: SpeakerMessage) -> bool {
        match message {
            SpeakerMessage::RequestState => self.presentation.last_sent = Some(LastSent::default()),
            SpeakerMessage::Key(key, shift) => {
                let intent = self.session.intent_for_key(&key, shift);
                let intent = intent.filter(speaker::is_allowed_from_speaker);
                return intent.is_some_and(|intent| self.dispatch(intent));
            }
            _ => {}
        }
        false
    }
}
