//! Starts lectures, and carries out the commands of the lecture editor and the speaker window.

use std::rc::Rc;

use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_session::active_run::sandbox;
use quorate_session::{BrowserEffect, Document, Intent, ToastKind, View};
use quorate_sim::scenario::Scenario;

use super::store::{LectureEdit, LectureIntent};
use super::{SPEAKER_QUERY, capture};
use crate::activity::{Activity, RunState};
use crate::extension::{ClassroomIntent, Controller, dialogs};
use crate::lecture::state::SlideIntent;
use crate::lecture::{Lecture, built_in};
use crate::lesson::state::position::{CoursePosition, LecturePosition};
use crate::overlap::state::IntersectionIntent;

impl Controller<'_> {
    /// Returns the player's intent that a key in the speaker window stands for, if there is one.
    pub(crate) fn on_slide(&mut self, intent: SlideIntent) -> Result<Option<Intent>, LocalizedMsg> {
        match intent {
            SlideIntent::StartLecture(id, minutes) => self.start_built_in_lecture(id, minutes),
            SlideIntent::GoToSlide(index) => {
                self.player.modal.close(dialogs::SLIDE_LIST);
                if let Some(position) = self.position() {
                    self.go_to_step(position.at_slide(index));
                }
            }
            SlideIntent::SlideList(open) => self.player.modal.set_open(dialogs::SLIDE_LIST, open),
            SlideIntent::Digit(digit) => self.classroom.slides.type_digit(digit),
            SlideIntent::OpenSpeakerWindow => self
                .player
                .effects
                .push(BrowserEffect::OpenWindow(SPEAKER_QUERY)),
            SlideIntent::SpeakerKey(key, shift) => {
                if let Some(intent) = self.speaker_intent(&key, shift) {
                    return self.intercept(intent);
                }
            }
        }
        Ok(None)
    }

    pub(crate) fn on_lecture(&mut self, intent: LectureIntent) -> Result<(), LocalizedMsg> {
        let is_other = |edit: &LectureEdit| {
            matches!(
                edit,
                LectureEdit::SelectLecture(_) | LectureEdit::New | LectureEdit::Delete
            )
        };
        let changes_slides = match &intent {
            LectureIntent::Edit(edit) => !is_other(edit),
            other => *other == LectureIntent::AddSlide,
        };
        let before = self.classroom.lectures.lectures().to_vec();
        let result = self.apply_lecture_intent(intent);
        if changes_slides {
            self.present_edited_lecture(&before);
        }
        // The editor covers the toasts, so it shows the error itself.
        self.classroom.lectures.error = result.clone().err();
        result
    }

    fn apply_lecture_intent(&mut self, intent: LectureIntent) -> Result<(), LocalizedMsg> {
        match intent {
            LectureIntent::AddSlide => self.add_slide()?,
            LectureIntent::Open(true) => self.open_lecture_editor(),
            LectureIntent::Open(false) => self.player.modal.close(dialogs::LECTURE_EDITOR),
            LectureIntent::Present(slide) => {
                let lecture = self
                    .classroom
                    .lectures
                    .selected()
                    .filter(|lecture| !lecture.slides.is_empty());
                if let Some(lecture) = lecture.cloned() {
                    self.switch_view(View::Present);
                    self.start_lecture(match slide {
                        0 => LecturePosition::start(lecture),
                        _ => LecturePosition::new(lecture, slide),
                    });
                }
            }
            LectureIntent::Save => self
                .player
                .effects
                .extend(self.classroom.lectures.export(self.player.lang())?),
            LectureIntent::SaveUnreadable(index) => {
                let save = self.classroom.lectures.export_unreadable(index);
                self.player.effects.extend(save);
            }
            LectureIntent::Edit(edit) => {
                let opens_editor = matches!(edit, LectureEdit::SelectLecture(_) | LectureEdit::New);
                self.classroom.lectures.edit(edit)?;
                if opens_editor {
                    self.open_lecture_editor();
                }
            }
        }
        Ok(())
    }

    /// Continues with the edited lecture if its earlier version, the first of `old_lectures`, is being
    /// presented. The slide on screen starts again only if it has changed.
    fn present_edited_lecture(&mut self, old_lectures: &[Rc<Lecture>]) -> Option<()> {
        let before = old_lectures.first()?;
        let presented = self.position()?.lecture_position.clone()?;
        let edited = self.classroom.lectures.selected()?.clone();
        // Undo may have selected another lecture instead.
        let is_new_version =
            !old_lectures.contains(&edited) && !self.classroom.lectures.lectures().contains(before);
        if presented.lecture != *before || !is_new_version || self.player.view() != View::Present {
            return None;
        }
        let shown = &before.slides[presented.slide];
        let mut indices = std::iter::once(presented.slide).chain(0..edited.slides.len());
        if let Some(slide) = indices.find(|index| edited.slides.get(*index) == Some(shown)) {
            self.state_mut().position.as_mut()?.lecture_position = Some(LecturePosition {
                cover: presented.cover,
                ..LecturePosition::new(edited, slide)
            });
        } else {
            let slide = presented.slide.min(edited.slides.len().checked_sub(1)?);
            self.go_to_step(CoursePosition::in_lecture(LecturePosition::new(
                edited, slide,
            )));
        }
        Some(())
    }

    pub(crate) fn open_lecture_editor(&mut self) {
        self.classroom.lectures.sync_from_storage();
        self.classroom.lectures.dismiss_conflict();
        self.classroom.lectures.error = None;
        self.player.active_run.pause();
        self.player.files.set_error(None);
        self.player.modal = dialogs::LECTURE_EDITOR;
    }

    fn add_slide(&mut self) -> Result<(), LocalizedMsg> {
        if self.scene().figure().is_some() {
            return Err(msg!("lecture.no_figure"));
        }
        let slide = capture::capture_slide(self.scene(), self.player);
        self.classroom.lectures.add_slide(slide)?;
        let omission = self.player.active_run.one_pane_notice();
        if self.classroom.lectures.is_unsaved() {
            let save = Some((key!("lecture.save"), Intent::from(LectureIntent::Save)));
            self.player
                .toasts
                .add(ToastKind::Error, msg!("lecture.not_saved"), save);
        } else if self.player.modal != dialogs::LECTURE_EDITOR || omission.is_some() {
            let mut text = msg!(
                "lecture.added",
                n = (self.classroom.lectures.selected_slide() + 1) as u32
            );
            if let Some(omission) = omission {
                text = msg!("status.sentences", first = text, second = omission);
            }
            let open = Some((
                key!("lecture.open_editor"),
                Intent::from(LectureIntent::Open(true)),
            ));
            self.player.toasts.add(ToastKind::Info, text, open);
        }
        Ok(())
    }

    /// Starts a lecture at a slide. The caller has entered the projector view.
    fn start_lecture(&mut self, start: LecturePosition) {
        self.player.modal.close(dialogs::LECTURE_EDITOR);
        self.player.modal.close(dialogs::SLIDE_LIST);
        self.go_to_step(CoursePosition::in_lecture(start));
    }

    /// Presents a built-in lecture, optionally shortened to this many minutes.
    fn start_built_in_lecture(&mut self, id: &str, minutes: Option<u32>) {
        if let Some(lecture) = built_in::by_id(id) {
            self.switch_view(View::Present);
            self.start_lecture(LecturePosition {
                query: Some(lecture.query(minutes)),
                ..LecturePosition::start(Rc::new(lecture.version(minutes)))
            });
        }
    }

    /// Opens a text slide. It covers an idle cluster, which appears if the presenter acts on it.
    pub(crate) fn open_text_slide(&mut self, position: CoursePosition) {
        let state = RunState {
            is_step_run: true,
            ..RunState::new(Some(position), Activity::Sandbox)
        };
        self.load(Document::new(idle_scenario()), state);
        self.player.active_run.pause();
    }

    /// Starts a lecture, from its beginning unless a slide is given. It does not request full screen, which
    /// browsers allow only after user input.
    pub(crate) fn present_from_url(&mut self, lecture: Lecture, slide: Option<usize>) {
        self.enter_view(View::Present);
        let lecture = Rc::new(lecture);
        self.start_lecture(match slide {
            Some(slide) => LecturePosition::new(lecture, slide),
            None => LecturePosition::start(lecture),
        });
    }

    /// Returns the intent for a key that was pressed in the speaker window. Opening dialogs and
    /// editing the run are excluded, because the audience would see them.
    fn speaker_intent(&self, key: &str, shift: bool) -> Option<Intent> {
        let player = &*self.player;
        if player.ignores_key(key) {
            return None;
        }
        let key = key.to_ascii_lowercase();
        let intent = player
            .page_binding(&key, shift)
            .or_else(|| self.classroom.key_binding(player, &key, shift))
            .or_else(|| player.run_binding(&key, shift))?;
        let is_allowed = match ClassroomIntent::of(&intent) {
            Some(
                ClassroomIntent::Learn(_)
                | ClassroomIntent::Intersection(IntersectionIntent::ToggleNode(_)),
            ) => true,
            Some(ClassroomIntent::Slide(intent)) => !matches!(
                intent,
                SlideIntent::SlideList(_) | SlideIntent::OpenSpeakerWindow
            ),
            _ => matches!(
                intent,
                Intent::Present(_) | Intent::Blackout(_) | Intent::TogglePlay
            ),
        };
        is_allowed.then_some(intent)
    }
}

/// Returns the scenario of the cluster that a text slide covers.
pub(crate) fn idle_scenario() -> Scenario {
    sandbox::scenario(sandbox::DEFAULT_PROTOCOL)
}
