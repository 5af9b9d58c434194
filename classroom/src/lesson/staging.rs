//! How a step is shown: its layout, captions, panel and hidden layers.
//!
//! A lesson step and a slide can both choose these. [`Staging`] is the result for either, and the
//! player reads nothing else.

use quorate_core::i18n::Lang;
use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedString;
use quorate_sim::scenario::file::{Caption, LayoutName};
use quorate_view::stage::{Layer, Layers};
use serde::{Deserialize, Serialize};

use super::stops::SlideStop;
use super::{Lesson, LessonStep};
use crate::lecture::{Slide, SlideContent};

/// The number of sentences that a slide shows of a built-in lesson's explanation.
const MAX_BORROWED_SENTENCES: usize = 2;

/// What stands beside the stage.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StepPanel {
    None,
    Sequence,
    /// The clients' requests as bars.
    History,
    /// The chain of phases beside a flowchart.
    Steps,
    /// Nothing, but the stage shows two quorums on the ring, whatever the layout and the hidden layers.
    Overlap,
    /// The plot of the step's experiment. It appears with the answer.
    Experiment,
}

/// A step, and how it is shown in its lesson or on a slide.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Staging<'a> {
    pub step: &'a LessonStep,
    pub layout: LayoutName,
    pub captions: &'a [Caption],
    pub panel: StepPanel,
    pub hidden: &'a [Layer],
    pub hidden_until_answer: &'a [Layer],
    explanation: &'a LocalizedString,
    /// The explanation was written for the card of a built-in lesson, and is too long for a slide.
    is_explanation_borrowed: bool,
    /// The run may continue that of an earlier slide.
    has_earlier_history: bool,
}

impl<'a> Staging<'a> {
    pub fn in_lesson(lesson: &'a Lesson, step: &'a LessonStep) -> Staging<'a> {
        Staging {
            step,
            layout: step.layout.or(lesson.layout).unwrap_or_default(),
            captions: &step.captions,
            panel: step.panel.unwrap_or(StepPanel::None),
            hidden: step.hide.as_deref().unwrap_or(&lesson.hide),
            hidden_until_answer: &step.hide_until_answer,
            explanation: &step.question.explanation,
            is_explanation_borrowed: false,
            has_earlier_history: false,
        }
        .with_layout_of_panel()
    }

    /// Returns `None` for a text slide. A slide hides only the layers that it lists itself.
    pub fn on_slide(slide: &'a Slide) -> Option<Staging<'a>> {
        let step = slide.content.step()?;
        let lesson = match slide.content {
            SlideContent::BuiltIn(index) => super::all().get(index.lesson),
            SlideContent::Custom(_) | SlideContent::Text(_) => None,
        };
        let layout = slide.layout.or(step.layout);
        let staging = Staging {
            step,
            layout: layout.or_else(|| lesson?.layout).unwrap_or_default(),
            captions: match &slide.captions[..] {
                [] => &step.captions,
                own => own,
            },
            panel: slide.panel.or(step.panel).unwrap_or(StepPanel::Sequence),
            hidden: &slide.hide,
            hidden_until_answer: match &slide.hide_until_answer[..] {
                [] => &step.hide_until_answer,
                own => own,
            },
            explanation: if slide.reason.is_empty() {
                &step.question.explanation
            } else {
                &slide.reason
            },
            is_explanation_borrowed: lesson.is_some() && slide.reason.is_empty(),
            has_earlier_history: lesson.is_none(),
        };
        Some(staging.with_layout_of_panel())
    }

    fn with_layout_of_panel(mut self) -> Staging<'a> {
        if self.panel == StepPanel::Overlap {
            self.layout = LayoutName::Ring;
        }
        self
    }

    /// Returns the layers to leave out, which are more while the question `is_open`.
    pub fn hidden_layers(self, is_open: bool) -> Layers {
        let steps = (self.panel != StepPanel::Steps).then_some(Layer::Steps);
        let is_needed = |layer: Layer| {
            self.hidden_until_answer.contains(&layer)
                || self.panel == StepPanel::Overlap && layer == Layer::Counts
        };
        let always = self
            .hidden
            .iter()
            .copied()
            .filter(|layer| !is_needed(*layer));
        let for_now = self.hidden_until_answer.iter().copied().filter(|_| is_open);
        for_now.fold(always.chain(steps).collect(), Layers::holding_back)
    }

    /// Returns the layers to leave out once the run has been changed. No caption describes it then, so the status must.
    pub fn hidden_layers_after_change(self) -> Layers {
        let is_kept = |layer: &Layer| !matches!(layer, Layer::Status | Layer::Properties);
        let hidden: Vec<Layer> = self.hidden.iter().copied().filter(is_kept).collect();
        let staging = Staging {
            hidden: &hidden,
            ..self
        };
        staging.hidden_layers(false)
    }

    pub fn has_reason(self) -> bool {
        self.step.has_question() && !self.explanation.is_empty()
    }

    /// Returns the reason for the answer, as the audience sees it.
    pub fn reason(self, lang: Lang) -> Option<&'a str> {
        let text = self.has_reason().then(|| self.explanation.in_lang(lang))?;
        let end = sentence_ends(text).nth(MAX_BORROWED_SENTENCES - 1);
        let end = end.filter(|_| self.is_explanation_borrowed);
        Some(end.map_or(text, |end| &text[..end]))
    }

    /// Returns the time of the first caption, if that comes before the question.
    pub fn lead_in_start(self) -> Option<Micros> {
        Some(self.captions.first()?.at).filter(|at| *at < self.step.question.ask_at)
    }

    /// Returns `true` if the step has a question, and no caption before it.
    pub fn opens_with_question(self) -> bool {
        self.step.has_question() && self.lead_in_start().is_none()
    }

    /// Returns the time of the first stop: that of the first caption or of the question.
    pub fn start(self) -> Micros {
        self.lead_in_start().unwrap_or(self.step.question.ask_at)
    }

    /// Returns the step's *opening*: its stops up to the question.
    pub fn opening(self) -> Vec<SlideStop> {
        let mut stops = self.step.stops(self.captions);
        stops.retain(|stop| stop.at <= self.step.question.ask_at && !stop.is_answered);
        stops
    }

    /// Returns the time from which the sequence diagram has rows.
    pub fn sequence_start(self) -> Micros {
        if self.has_earlier_history {
            self.start()
        } else {
            self.lead_in_start().unwrap_or_default()
        }
    }
}

/// Returns the offset after each sentence of an English or Chinese text.
fn sentence_ends(text: &str) -> impl Iterator<Item = usize> {
    let marks = text.match_indices(['.', '?', '!', '。', '？', '！']);
    marks.filter_map(|(start, mark)| {
        let end = start + mark.len();
        let is_end = !mark.is_ascii() || text[end..].chars().next().is_none_or(|next| next == ' ');
        is_end.then_some(end)
    })
}
