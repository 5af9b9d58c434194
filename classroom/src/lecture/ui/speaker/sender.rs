//! The presentation's end of the channel to the speaker window.

use std::rc::Rc;

use quorate_app::app::App;
use quorate_app::browser::url;
use quorate_app::stage::StageHandle;
use quorate_content::Content;
use quorate_core::i18n::render;
use quorate_session::{Intent, Session};
use quorate_sim::scenario::Scenario;
use yew::prelude::*;

use super::room::RoomText;
use super::{PresentationContent, PresentationState, SpeakerChannel, SpeakerMessage};
use crate::extension::ClassroomSession as _;
use crate::lecture::Lecture;
use crate::lecture::state::SlideIntent;
use crate::lesson::Lesson;
use crate::lesson::state::position::CoursePosition;
use crate::overlap::state::IntersectionOverlay;

/// Renders the invisible component that tells a speaker window what the audience sees.
pub(crate) fn sender(app: &App) -> Html {
    let session = app.session();
    let scene = session.scene();
    let position = scene.followed_position();
    let state = PresentationState {
        position: position.map(CoursePosition::save),
        replacement_text: replacement_text(session),
        cursor: scene.active.run().position(),
        layout: scene.active.layout(),
        viewport: None,
        hidden_layers: scene.active.panels().cluster.hidden_layers,
        request: scene.active.panels().choice.request,
        is_asking: scene.hidden().question_time().is_some(),
        intersection: scene.intersection.map(IntersectionOverlay::picks),
        text: RoomText::of(session),
        blacked_out: session.presentation().blacked_out,
        lang: session.lang(),
        start_ms: app.presentation_start_ms(),
    };
    html! {
        <Sender {state} position={position.cloned()} run={Rc::new(scene.active.run().scenario())}
            stage={app.stage().clone()} on_intent={app.context().on_intent} />
    }
}

/// Returns the text of an unnumbered slide, a text slide or the quorum intersection view, if one is shown.
fn replacement_text(session: &Session) -> Option<Vec<String>> {
    let lang = session.lang();
    if let Some(lecture) = session.scene().closing_lecture() {
        let lines = if lecture.closing.is_empty() {
            std::slice::from_ref(&lecture.title)
        } else {
            &lecture.closing[..]
        };
        let lines = lines.iter().map(|line| line.in_lang(lang).to_owned());
        return Some(lines.collect());
    }
    if let Some(lecture) = session.scene().opening_lecture() {
        let lines = [&lecture.title, &lecture.opening];
        return Some(lines.map(|line| line.in_lang(lang).to_owned()).into());
    }
    if let Some(slide) = session.scene().text_slide() {
        let lines = [&slide.heading]
            .into_iter()
            .chain(session.scene().shown_lines());
        return Some(lines.map(|line| line.in_lang(lang).to_owned()).collect());
    }
    let card = session.scene().intersection?.picker().card_text();
    let lines = [Some(card.heading), card.body].into_iter().flatten();
    Some(lines.map(|message| render(&message, lang)).collect())
}

#[derive(PartialEq, Properties)]
struct SenderProps {
    state: PresentationState,
    position: Option<CoursePosition>,
    run: Rc<Scenario>,
    stage: StageHandle,
    on_intent: Callback<Intent>,
}

impl SenderProps {
    /// Returns the lesson and the lecture that are being followed.
    fn content(&self) -> Option<(&Content<Lesson>, Option<&Lecture>)> {
        let position = self.position.as_ref()?;
        Some((&position.lesson, position.lecture()))
    }
}

struct Sender {
    channel: Option<SpeakerChannel>,
    /// A speaker window has asked for the state.
    is_connected: bool,
}

impl Component for Sender {
    type Message = SpeakerMessage;
    type Properties = SenderProps;

    fn create(ctx: &Context<Self>) -> Self {
        let scope = ctx.link().clone();
        let channel = SpeakerChannel::open(&url::window_name(), move |message| {
            scope.send_message(message);
        });
        let sender = Sender {
            channel,
            is_connected: false,
        };
        sender.send(&SpeakerMessage::PresentationStarted);
        sender
    }

    fn update(&mut self, ctx: &Context<Self>, message: SpeakerMessage) -> bool {
        match message {
            SpeakerMessage::RequestState => {
                self.is_connected = true;
                self.send_content(ctx.props());
                self.send_state(ctx.props());
            }
            SpeakerMessage::Poll if self.is_connected => self.send_state(ctx.props()),
            SpeakerMessage::Key(key, shift) => {
                ctx.props()
                    .on_intent
                    .emit(SlideIntent::SpeakerKey(key, shift).into());
            }
            SpeakerMessage::PresentationStarted => self.send(&SpeakerMessage::ChannelTaken),
            SpeakerMessage::ChannelTaken => {
                // The speaker window may have heard from this tab, so make it ask the other again.
                self.send(&SpeakerMessage::PresentationStarted);
                url::rename_window();
                *self = <Sender as Component>::create(ctx);
            }
            SpeakerMessage::Poll
            | SpeakerMessage::Content(_)
            | SpeakerMessage::State(_)
            | SpeakerMessage::PresentationEnded => {}
        }
        false
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &SenderProps) -> bool {
        let props = ctx.props();
        if self.is_connected {
            if props.run != old.run || props.content() != old.content() {
                self.send_content(props);
            }
            self.send_state(props);
        }
        false
    }

    fn view(&self, _: &Context<Self>) -> Html {
        Html::default()
    }

    fn destroy(&mut self, _: &Context<Self>) {
        self.send(&SpeakerMessage::PresentationEnded);
    }
}

impl Sender {
    fn send_content(&self, props: &SenderProps) {
        let position = props.position.as_ref();
        let user_defined = position.filter(|position| position.built_in_step().is_none());
        self.send(&SpeakerMessage::Content(Box::new(PresentationContent {
            lecture: position.and_then(CoursePosition::lecture).cloned(),
            lesson: user_defined.map(|position| (*position.lesson).clone()),
            run: (*props.run).clone(),
        })));
    }

    fn send_state(&self, props: &SenderProps) {
        self.send(&SpeakerMessage::State(Box::new(PresentationState {
            viewport: props.stage.viewport(),
            ..props.state.clone()
        })));
    }

    fn send(&self, message: &SpeakerMessage) {
        if let Some(channel) = &self.channel {
            channel.send(message);
        }
    }
}
