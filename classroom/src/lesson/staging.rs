//! How a step is shown: its layout, captions, panel and hidden layers.
//!
//! A lesson step and a slide can both choose these. [`Staging`] is the result for either, and the
//! player reads nothing else.

use quorate_core::ids::Micros;
use quorate_sim::scenario::file::{Caption, LayoutName};
use quorate_view::{Layer, Layers};
use serde::{Deserialize, Serialize};

use super::{Lesson, LessonStep};
use crate::lecture::{Slide, SlideContent};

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

    /// Returns the time of the first caption, if that comes before the question.
    pub fn lead_in_start(self) -> Option<Micros> {
        Some(self.captions.first()?.at).filter(|at| *at < self.step.question.ask_at)
    }

    /// Returns the time of the first stop: that of the first caption or of the question.
    pub fn start(self) -> Micros {
        self.lead_in_start().unwrap_or(self.step.question.ask_at)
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
