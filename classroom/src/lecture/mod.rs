//! Lectures: sequences of slides, each showing a step of a built-in lesson, a custom run or text.
//!
//! A *step* ([`LessonStep`]) is a scenario with a question about its outcome. Built-in
//! and user-defined lectures share one file format.

pub mod built_in;
mod content;
pub mod diagram;
pub mod picture;
pub mod plain_pages;
#[cfg(feature = "ui")]
pub mod state;
pub mod text;
#[cfg(feature = "ui")]
pub(crate) mod ui;

use quorate_content::validate::{MAX_LINE_LEN, prefix_path};
use quorate_core::ids::Micros;
use quorate_core::localized::{LocalizedMsg, LocalizedString};
use quorate_core::msg;
use quorate_run::{Deadline, Run, RunPosition};
use quorate_sim::scenario::file::{Caption, LayoutName, validate_text};
use quorate_sim::scenario::quiz::{Narration, Quiz};
use quorate_sim::scenario::{VERSION, parse};
use quorate_view::stage::Layer;
use serde::{Deserialize, Serialize};

use crate::lesson::staging::{Staging, StepPanel};
use crate::lesson::{self, Lesson, LessonStep, StepIndex, plain_text, verify, without_markup};
pub use content::SlideContent;
use picture::{Frame, FrameRun};

pub const MAX_SLIDES: usize = 100;
/// The maximum number of takeaways on the closing slide.
pub const MAX_TAKEAWAYS: usize = 3;
/// The maximum number of lines on a text slide.
pub const MAX_TEXT_LINES: usize = 6;
/// The maximum length of a line on a text slide.
pub const MAX_TEXT_LINE_LEN: usize = 200;
/// The speaking time that a lesson step starts with on a slide.
const STEP_MINUTES: u32 = 2;

/// The contents of a lecture file.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lecture {
    /// The version of the file format.
    pub version: u16,
    pub title: LocalizedString,
    /// The number, from 1, of the slide whose outcome is the picture of a built-in lecture.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub picture: Option<usize>,
    /// The subtitle of a title slide that precedes the numbered ones. If it is empty, there is no such slide.
    #[serde(default, skip_serializing_if = "LocalizedString::is_empty")]
    pub opening: LocalizedString,
    /// The takeaways shown at the end.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub closing: Vec<LocalizedString>,
    pub slides: Vec<Slide>,
}

/// One slide of a lecture.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Slide {
    /// A text slide must have one.
    #[serde(default, skip_serializing_if = "LocalizedString::is_empty")]
    pub heading: LocalizedString,
    pub content: SlideContent,
    /// The id of the built-in diagram beside a text slide.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub diagram: Option<String>,
    /// The frame of a run beside a text slide.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub frame: Option<Frame>,
    /// The number of events processed when the slide starts. Disambiguates events with the same
    /// timestamp.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub start_event: Option<u64>,
    /// Overrides the layout of the step.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub layout: Option<LayoutName>,
    /// Overrides the panel of the step.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub panel: Option<StepPanel>,
    /// The layers that the slide leaves out.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hide: Vec<Layer>,
    /// Overrides the layers that the step holds back until its question has been answered.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub hide_until_answer: Vec<Layer>,
    /// Shows the quorum intersection demo instead of the run.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    #[serde(rename = "overlap")]
    pub shows_intersection: bool,
    /// The times at which the run pauses, and the text shown there. Those before the question set the
    /// scene. They replace the captions of the step.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub captions: Vec<Caption>,
    /// Overrides the explanation of the step, which is shown after the answer.
    #[serde(default, skip_serializing_if = "LocalizedString::is_empty")]
    pub reason: LocalizedString,
    /// A sentence that is added to the ending of each what-if on this slide.
    #[serde(default, skip_serializing_if = "LocalizedString::is_empty")]
    pub what_if_note: LocalizedString,
    /// The length in minutes of the shortest abridged lecture that includes this slide. If `None`,
    /// only the full lecture does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub shortest_version: Option<u32>,
    /// The planned speaking time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub minutes: Option<u32>,
    /// Speaker notes, which override those of the step.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub notes: Option<LocalizedString>,
    /// Extra speaker notes for answering likely audience questions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub if_asked: Option<LocalizedString>,
}

impl Slide {
    pub fn new(content: SlideContent) -> Slide {
        Slide {
            heading: LocalizedString::default(),
            content,
            diagram: None,
            frame: None,
            start_event: None,
            layout: None,
            panel: None,
            hide: Vec::new(),
            hide_until_answer: Vec::new(),
            shows_intersection: false,
            captions: Vec::new(),
            reason: LocalizedString::default(),
            what_if_note: LocalizedString::default(),
            shortest_version: None,
            minutes: None,
            notes: None,
            if_asked: None,
        }
    }

    /// Creates a slide that shows a step of a built-in lesson as that lesson does.
    pub fn from_built_in_step(index: StepIndex) -> Option<Slide> {
        let lesson = lesson::all().get(index.lesson)?;
        Slide::from_lesson(lesson, SlideContent::BuiltIn(index))
    }

    /// Creates a slide that shows `content`, a step of `lesson`, as that lesson does.
    pub(crate) fn from_lesson(lesson: &Lesson, content: SlideContent) -> Option<Slide> {
        let staging = Staging::in_lesson(lesson, content.step()?);
        Some(Slide {
            layout: staging.step.layout.or(lesson.layout),
            panel: Some(staging.panel),
            hide: staging.hidden.to_vec(),
            hide_until_answer: staging.hidden_until_answer.to_vec(),
            minutes: Some(STEP_MINUTES),
            ..Slide::new(content)
        })
    }

    /// Moves what a custom step says about its staging to the slide, where the editor looks for it.
    /// The slide's own fields take precedence. Only its reason moves the other way, since a link needs it there.
    pub(crate) fn adopt_staging_of_step(&mut self) {
        let SlideContent::Custom(step) = &mut self.content else {
            return;
        };
        if !self.reason.is_empty() {
            step.question.explanation = std::mem::take(&mut self.reason);
        }
        self.layout = self.layout.or(step.layout.take());
        self.panel = self.panel.or(step.panel.take());
        let captions = std::mem::take(&mut step.captions);
        if self.captions.is_empty() {
            self.captions = captions;
        }
        if let Some(hide) = step.hide.take().filter(|_| self.hide.is_empty()) {
            self.hide = hide;
        }
        let held_back = std::mem::take(&mut step.hide_until_answer);
        if self.hide_until_answer.is_empty() {
            self.hide_until_answer = held_back;
        }
    }

    /// Creates a slide from the current branch of a run, beginning at `start`.
    ///
    /// The slide plays to the end of the branch or to the last caption, whichever is later.
    /// Captions before the one that is visible at its start are dropped.
    pub fn from_run(
        run: &Run,
        start: RunPosition,
        name: LocalizedString,
        captions: &[Caption],
    ) -> Slide {
        let current_caption = captions.iter().rposition(|caption| caption.at <= start.at);
        let mut captions = captions[current_caption.unwrap_or_default()..].to_vec();
        for caption in &mut captions {
            caption.at = caption.at.max(start.at);
        }
        let last_caption_time = captions.last().map_or(start.at, |last| last.at);
        let question = Quiz {
            ask_at: start.at,
            until: run.end().at.max(last_caption_time),
            ..Quiz::default()
        };
        let step = LessonStep::new(run.scenario(), name, question);
        Slide {
            start_event: Some(start.step),
            captions,
            ..Slide::new(SlideContent::Custom(Box::new(step)))
        }
    }

    /// Returns the title, captions and question to embed in a link to a custom slide. A question is
    /// left out unless the recipient could answer it.
    ///
    /// Returns `None` for a built-in step, which is linked by name.
    pub fn narration(&self) -> Option<Narration> {
        let SlideContent::Custom(step) = &self.content else {
            return None;
        };
        let mut question = step.question.without_assertions();
        let mut card = step.card.clone();
        let mut heading = LocalizedString {
            en: plain_text(&self.heading.en),
            zh: plain_text(&self.heading.zh),
        };
        let options = question.options.iter_mut().map(|option| &mut option.text);
        let texts = [
            &mut heading,
            &mut card,
            &mut question.prompt,
            &mut question.outcome,
            &mut question.explanation,
        ];
        // Only a lecture's texts may have line breaks.
        for text in texts.into_iter().chain(options) {
            (text.en, text.zh) = (text.en.replace('\n', " "), text.zh.replace('\n', " "));
        }
        let question = Some(question).filter(|question| question.validate().is_ok());
        // A title is shown from the start, when a card that describes the question is not true yet.
        let is_true_at_start = question.is_none() || self.lead_in_start().is_none();
        let is_card_title = heading.is_empty()
            && is_true_at_start
            && validate_text("", &card.en, &card.zh, MAX_LINE_LEN).is_ok();
        let (title, description) = if is_card_title {
            (Some(card), None)
        } else {
            // A question needs a title.
            let prompt = question.as_ref().map(|question| question.prompt.clone());
            let title = Some(heading).filter(|it| !it.is_empty()).or(prompt);
            let description = Some(card).filter(|card| !card.is_empty());
            let is_repeated = description == title;
            (title, description.filter(|_| !is_repeated))
        };
        Some(Narration {
            title,
            description,
            captions: without_markup(&self.captions),
            question,
        })
    }

    /// Returns the time of the first caption, if that comes before the question.
    pub fn lead_in_start(&self) -> Option<Micros> {
        Staging::on_slide(self)?.lead_in_start()
    }

    /// Returns the time at which the slide starts: that of its first caption or of its question.
    pub fn start(&self) -> Option<Micros> {
        Staging::on_slide(self).map(Staging::start)
    }

    /// Returns the time at which the slide ends: that of its outcome or of its last caption.
    pub fn end(&self) -> Option<Micros> {
        let until = self.content.step()?.question.until;
        let captions = self.captions.iter().map(|caption| caption.at);
        Some(captions.fold(until, Micros::max))
    }

    /// Returns the slide's speaker notes, falling back to those of its step.
    pub fn notes(&self) -> Option<&LocalizedString> {
        let step_notes = || self.content.step()?.notes.as_ref();
        self.notes.as_ref().or_else(step_notes)
    }
}

impl Lecture {
    pub fn new(title: LocalizedString) -> Lecture {
        Lecture {
            version: VERSION,
            title,
            picture: None,
            opening: LocalizedString::default(),
            closing: Vec::new(),
            slides: Vec::new(),
        }
    }

    /// Returns the total speaking time of the slides that have one.
    pub fn minutes(&self) -> u32 {
        let durations = self.slides.iter().filter_map(|slide| slide.minutes);
        durations.fold(0, u32::saturating_add)
    }

    /// Returns the slide whose outcome is the lecture's picture: by default, the first with a run.
    pub fn pictured_slide(&self) -> Option<Staging<'_>> {
        match self.picture {
            Some(number) => Staging::on_slide(self.slides.get(number.checked_sub(1)?)?),
            None => self.slides.iter().find_map(Staging::on_slide),
        }
    }

    /// Returns the abridged lecture for the given length, or the full lecture if that fits or no
    /// slide is marked for that length.
    pub fn abridged(mut self, minutes: u32) -> Lecture {
        let is_included = |slide: &Slide| {
            slide
                .shortest_version
                .is_some_and(|shortest| shortest <= minutes)
        };
        if self.minutes() > minutes && self.slides.iter().any(is_included) {
            self.slides.retain(is_included);
            self.picture = None;
        }
        self
    }

    /// Validates the lecture, and checks that the run of each slide can be opened.
    fn check(&self) -> Result<(), LocalizedMsg> {
        self.validate()?;
        for (index, slide) in self.slides.iter().enumerate() {
            if let SlideContent::Custom(step) = &slide.content {
                let path = format!("/slides/{index}/content/run");
                quorate_run::open(&step.scenario).map_err(|error| prefix_path(error, &path))?;
            }
            if let Some(FrameRun::Custom(scenario)) = slide.frame.as_ref().map(|frame| &frame.run) {
                let path = format!("/slides/{index}/frame/run");
                quorate_run::open(scenario).map_err(|error| prefix_path(error, &path))?;
            }
        }
        Ok(())
    }

    /// Simulates the custom slides and the frames. Returns a message, with the slide number, for each assertion
    /// that fails and each frame that comes too late. What the deadline cuts short is not judged.
    pub fn verify(&self, deadline: Deadline) -> Vec<LocalizedMsg> {
        let errors = (1u32..).zip(&self.slides).flat_map(|(number, slide)| {
            let errors = match &slide.content {
                SlideContent::Custom(step) => verify::verify_step(step, deadline),
                // Built-in lessons are verified by their own tests.
                SlideContent::BuiltIn(_) => Vec::new(),
                SlideContent::Text(_) => {
                    let is_too_late = |frame: &&Frame| {
                        frame.simulate(deadline).is_none() && !deadline.has_passed()
                    };
                    let frame = slide.frame.as_ref().filter(is_too_late);
                    Vec::from_iter(frame.map(|_| msg!("lecture.frame_too_late")))
                }
            };
            let with_slide_number =
                move |error| msg!("lesson.slide", number = number, reason = error);
            errors.into_iter().map(with_slide_number)
        });
        errors.collect()
    }
}

/// Parses and validates an untrusted lecture file. Errors include the JSON path of the invalid
/// field.
pub fn parse(file: &[u8]) -> Result<Lecture, LocalizedMsg> {
    let mut lecture: Lecture = parse::deserialize(file)?;
    lecture.check()?;
    for slide in &mut lecture.slides {
        slide.adopt_staging_of_step();
    }
    Ok(lecture)
}
