//! Static validation of lessons and lectures. Checks that need a simulation are in
//! `verify`.

use quorate_content::validate::{
    MAX_CARD_LEN, MAX_LINE_LEN, check_id, check_markup, check_plain_line, check_scenario,
    prefix_path,
};
use quorate_core::ids::Micros;
use quorate_core::localized::{LocalizedMsg, LocalizedString};
use quorate_core::msg;
use quorate_protocol_api::params::ParamValue;
use quorate_run::{Run, catalog};
use quorate_sim::action::Action;
use quorate_sim::scenario::assertions::validate_assertions;
use quorate_sim::scenario::file::{Caption, LayoutName, validate_captions, validate_optional_text};
use quorate_sim::scenario::validate::{
    MAX_TIME, ensure_at_most, ensure_field, ensure_time_in_range, validate_version,
};
use quorate_view::stage::cluster_view;

use super::staging::{Staging, StepPanel};
use super::{Challenge, ClassifyExercise, Lesson, LessonStep};
use crate::experiments::EXPERIMENTS;
use crate::lecture::diagram::{self, DIAGRAMS};
use crate::lecture::picture::{FrameRun, advance_briefly};
use crate::lecture::{
    Lecture, MAX_SLIDES, MAX_TAKEAWAYS, MAX_TEXT_LINE_LEN, MAX_TEXT_LINES, Slide, SlideContent,
};
use crate::lesson::exercise::parameters::{MAX_TRIAL_NODES, ParameterExercise};

/// The maximum length of a slide's speaker notes.
pub const MAX_NOTES_LEN: usize = 2_000;

impl Lesson {
    pub(crate) fn validate(&self) -> Result<(), LocalizedMsg> {
        validate_version(self.version)?;
        check_id(&self.id)?;
        check_plain_line("/title", &self.title)?;
        if !self.objective.is_empty() {
            check_markup("/aim", &self.objective, MAX_CARD_LEN)?;
        }
        for (path, text) in [
            ("/seen_in", &self.real_world_uses),
            ("/planned", &self.planned),
        ] {
            text.as_ref()
                .map_or(Ok(()), |text| check_markup(path, text, MAX_CARD_LEN))?;
        }
        for (index, step) in self.steps.iter().enumerate() {
            step.validate()
                .and_then(|()| Staging::in_lesson(self, step).validate())
                .map_err(|error| prefix_path(error, &format!("/steps/{index}")))?;
        }
        let challenge_result = self.challenge.as_ref().map_or(Ok(()), Challenge::validate);
        challenge_result.map_err(|error| prefix_path(error, "/challenge"))?;
        let parameters_result = self
            .parameter_exercise
            .as_ref()
            .map_or(Ok(()), ParameterExercise::validate);
        parameters_result.map_err(|error| prefix_path(error, "/parameter_exercise"))?;
        let classify_result = self
            .classify_exercise
            .as_ref()
            .map_or(Ok(()), ClassifyExercise::validate);
        classify_result.map_err(|error| prefix_path(error, "/classify_exercise"))
    }
}

impl Lecture {
    pub(crate) fn validate(&self) -> Result<(), LocalizedMsg> {
        validate_version(self.version)?;
        validate_optional_text("/title", &self.title, MAX_LINE_LEN)?;
        validate_optional_text("/opening", &self.opening, MAX_TEXT_LINE_LEN)?;
        ensure_field("/slides", !self.slides.is_empty(), || msg!("file.missing"))?;
        ensure_at_most("/slides", self.slides.len(), MAX_SLIDES)?;
        ensure_at_most("/closing", self.closing.len(), MAX_TAKEAWAYS)?;
        for (index, text) in self.closing.iter().enumerate() {
            validate_optional_text(&format!("/closing/{index}"), text, MAX_LINE_LEN)?;
        }
        for (index, slide) in self.slides.iter().enumerate() {
            slide
                .validate()
                .map_err(|error| prefix_path(error, &format!("/slides/{index}")))?;
        }
        let has_picture = self.picture.is_none() || self.pictured_slide().is_some();
        ensure_field("/picture", has_picture, || msg!("lecture.needs_run"))
    }
}

impl Slide {
    fn validate(&self) -> Result<(), LocalizedMsg> {
        for (path, text) in [("/notes", &self.notes), ("/if_asked", &self.if_asked)] {
            let text = text.as_ref();
            text.map_or(Ok(()), |text| {
                validate_optional_text(path, text, MAX_NOTES_LEN)
            })?;
        }
        validate_captions(&self.captions)?;
        validate_optional_text("/heading", &self.heading, MAX_LINE_LEN)?;
        validate_optional_text("/reason", &self.reason, MAX_CARD_LEN)?;
        validate_optional_text("/what_if_note", &self.what_if_note, MAX_TEXT_LINE_LEN)?;
        let has_question = self.content.step().is_some_and(LessonStep::has_question);
        ensure_field("/reason", has_question || self.reason.is_empty(), || {
            msg!("lecture.needs_question")
        })?;
        let Some(staging) = Staging::on_slide(self) else {
            return self.validate_text_slide();
        };
        for (path, is_absent) in [
            ("/diagram", self.diagram.is_none()),
            ("/frame", self.frame.is_none()),
        ] {
            ensure_field(path, is_absent, || msg!("lecture.needs_text"))?;
        }
        if let SlideContent::Custom(step) = &self.content {
            step.validate_custom(staging.captions.last().map(|caption| caption.at))
                .map_err(|error| prefix_path(error, "/content"))?;
        } else if self.panel.is_none() {
            // The step's own panel gives way to the slide's layout.
            return Ok(());
        }
        staging.validate()
    }

    fn validate_text_slide(&self) -> Result<(), LocalizedMsg> {
        ensure_field("/heading", !self.heading.is_empty(), || {
            msg!("file.missing")
        })?;
        let lines = self.content.lines().unwrap_or_default();
        ensure_at_most("/content", lines.len(), MAX_TEXT_LINES)?;
        for (index, line) in lines.iter().enumerate() {
            validate_optional_text(&format!("/content/{index}"), line, MAX_TEXT_LINE_LEN)?;
        }
        for (path, is_absent) in [
            ("/start_event", self.start_event.is_none()),
            ("/layout", self.layout.is_none()),
            ("/panel", self.panel.is_none()),
            ("/hide", self.hide.is_empty()),
            ("/hide_until_answer", self.hide_until_answer.is_empty()),
            ("/overlap", !self.shows_intersection),
            ("/captions", self.captions.is_empty()),
            ("/what_if_note", self.what_if_note.is_empty()),
        ] {
            ensure_field(path, is_absent, || msg!("lecture.needs_run"))?;
        }
        self.validate_picture()
    }

    fn validate_picture(&self) -> Result<(), LocalizedMsg> {
        if let Some(id) = &self.diagram {
            ensure_field("/diagram", diagram::by_id(id).is_some(), || {
                let known: Vec<&str> = DIAGRAMS.iter().map(|it| it.id.as_str()).collect();
                msg!(
                    "file.unknown_variant",
                    found = id.as_str(),
                    known = known.join(", ").as_str()
                )
            })?;
        }
        let Some(frame) = &self.frame else {
            return Ok(());
        };
        ensure_field("/frame", self.diagram.is_none(), || {
            msg!("lecture.needs_text")
        })?;
        if let FrameRun::Custom(scenario) = &frame.run {
            check_scenario(scenario).map_err(|error| prefix_path(error, "/frame"))?;
        }
        ensure_time_in_range("/frame/at", frame.at, Micros::ZERO, MAX_TIME)
    }
}

impl Staging<'_> {
    /// Returns `true` if the step could have this panel instead of its own, and it would show something.
    pub fn can_show(mut self, panel: StepPanel) -> bool {
        self.panel = panel;
        let Ok(mut run) = quorate_run::open(&self.step.scenario) else {
            return false;
        };
        let is_load_test = run.is_load_test();
        let mut is_ever = |condition: fn(&Run) -> bool| {
            let stops = self.step.stops(self.captions);
            let mut times = stops.iter().map(|stop| stop.at);
            times.any(|at| {
                advance_briefly(&mut run, at, quorate_run::Deadline::NEVER);
                condition(&run)
            })
        };
        match panel {
            StepPanel::Sequence => !is_load_test,
            StepPanel::History => is_ever(|run| !run.trace().operations.is_empty()),
            StepPanel::Overlap => is_ever(|run| cluster_view(run).spotlight.pair.is_some()),
            StepPanel::None | StepPanel::Steps | StepPanel::Experiment => self.validate().is_ok(),
        }
    }

    /// Checks that the panel has something to show.
    fn validate(self) -> Result<(), LocalizedMsg> {
        let (is_met, requirement) = match self.panel {
            StepPanel::Steps => (
                self.layout == LayoutName::Chart,
                msg!("lesson.panel_needs_chart"),
            ),
            StepPanel::Experiment => (
                self.step.experiment().is_some(),
                msg!("lesson.panel_needs_experiment"),
            ),
            _ => return Ok(()),
        };
        ensure_field("/panel", is_met, || requirement)
    }
}

impl LessonStep {
    /// Validates a lecture's custom step, in which the texts, options and assertions are optional.
    /// Assertions may also cover captions that follow the answer.
    fn validate_custom(&self, last_caption: Option<Micros>) -> Result<(), LocalizedMsg> {
        check_scenario(&self.scenario)?;
        self.question.validate_partial()?;
        validate_captions(&self.captions)?;
        validate_optional_text("/card", &self.card, MAX_CARD_LEN)?;
        if let Some(notes) = &self.notes {
            validate_optional_text("/notes", notes, MAX_NOTES_LEN)?;
        }
        let end = self.question.until.max(last_caption.unwrap_or_default());
        validate_assertions("/assertions", &self.assertions, end)
    }

    fn validate(&self) -> Result<(), LocalizedMsg> {
        check_scenario(&self.scenario)?;
        let question = &self.question;
        question.validate()?;
        check_plain_line("/question/prompt", &question.prompt)?;
        for (index, option) in question.options.iter().enumerate() {
            check_plain_line(&format!("/question/options/{index}/text"), &option.text)?;
        }
        for (path, text) in [
            ("/card", &self.card),
            ("/question/outcome", &question.outcome),
            ("/question/explanation", &question.explanation),
        ] {
            check_markup(path, text, MAX_CARD_LEN)?;
        }
        self.validate_captions()?;
        if let Some(notes) = &self.notes {
            check_markup("/notes", notes, MAX_CARD_LEN)?;
        }
        let is_known = self.experiment.is_none() || self.experiment().is_some();
        ensure_field("/experiment", is_known, || {
            let found = self.experiment.clone().unwrap_or_default();
            let known: Vec<&str> = EXPERIMENTS.iter().map(|experiment| experiment.id).collect();
            msg!(
                "file.unknown_variant",
                found = found.as_str(),
                known = known.join(", ").as_str()
            )
        })?;
        if let Some(id) = &self.example {
            ensure_field("/example", catalog::has_id(id), || {
                msg!("lesson.unknown_example", id = id.as_str())
            })?;
        }
        ensure_field("/assertions", !self.assertions.is_empty(), || {
            msg!("file.missing")
        })?;
        validate_assertions("/assertions", &self.assertions, question.until)
    }

    /// Checks that each caption has a moment to itself, since the card shows one text at a time.
    fn validate_captions(&self) -> Result<(), LocalizedMsg> {
        validate_captions(&self.captions)?;
        for (index, Caption { at, en, zh }) in self.captions.iter().cloned().enumerate() {
            let path = format!("/captions/{index}");
            check_markup(&path, &LocalizedString { en, zh }, MAX_CARD_LEN)?;
            let is_free = at != self.question.ask_at
                && at < self.question.until
                && self.captions[..index].iter().all(|other| other.at != at);
            ensure_field(&format!("{path}/at"), is_free, || {
                msg!("lesson.caption_time")
            })?;
        }
        Ok(())
    }
}

impl Challenge {
    fn validate(&self) -> Result<(), LocalizedMsg> {
        check_scenario(&self.scenario)?;
        check_markup("/text", &self.text, MAX_CARD_LEN)?;
        if !self.explanation.is_empty() {
            check_markup("/explanation", &self.explanation, MAX_CARD_LEN)?;
        }
        if let Some(hint) = &self.hint {
            check_markup("/hint", hint, MAX_CARD_LEN)?;
        }
        ensure_time_in_range("/from", self.start_time, Micros::ZERO, MAX_TIME)?;
        self.goal.validate("/goal", MAX_TIME)?;
        let in_order = self.solution.is_sorted_by_key(|action| action.at);
        ensure_field("/solution", in_order, || msg!("error.not_sorted"))?;
        let starts_after_takeover = self
            .solution
            .first()
            .is_none_or(|first| first.at >= self.start_time);
        ensure_field("/solution", starts_after_takeover, || {
            msg!("lesson.solved_early")
        })?;
        let mut actions = self.solution.iter();
        let leaves_manual_mode =
            self.is_manual() && actions.any(|entry| entry.action == Action::Manual(false));
        ensure_field("/solution", !leaves_manual_mode, || {
            msg!("exercise.stays_manual")
        })?;
        let next = self.next.as_ref().map_or(Ok(()), |next| next.validate());
        next.map_err(|error| prefix_path(error, "/then"))
    }
}

impl ParameterExercise {
    fn validate(&self) -> Result<(), LocalizedMsg> {
        check_markup("/text", &self.text, MAX_CARD_LEN)?;
        if !self.explanation.is_empty() {
            check_markup("/explanation", &self.explanation, MAX_CARD_LEN)?;
        }
        for (index, setting) in self.settings.iter().enumerate() {
            let path = format!("/settings/{index}");
            check_plain_line(&format!("{path}/name"), &setting.name)?;
            let is_valid = setting.min <= setting.max && setting.max <= MAX_TRIAL_NODES;
            ensure_field(&path, is_valid, || {
                msg!("field.range", min = 0_u32, max = MAX_TRIAL_NODES)
            })?;
        }
        let is_complete = !self.settings.is_empty() && self.best.len() == self.settings.len();
        ensure_field("/best", is_complete, || msg!("file.missing"))?;
        for (index, trial) in self.trials.iter().enumerate() {
            let path = format!("/trials/{index}");
            check_scenario(&trial.scenario).map_err(|error| prefix_path(error, &path))?;
            check_plain_line(&format!("{path}/text"), &trial.text)?;
            ensure_time_in_range(
                &format!("{path}/until"),
                trial.until,
                Micros::ZERO,
                MAX_TIME,
            )?;
            trial.goal.validate(&format!("{path}/goal"), trial.until)?;
            let has_size = self.settings.iter().any(|setting| setting.param == "nodes")
                || matches!(
                    trial.scenario.params.get("nodes"),
                    Some(ParamValue::Number(1..=MAX_TRIAL_NODES))
                );
            ensure_field(
                &format!("{path}/run/params/nodes"),
                has_size || trial.availability.is_none(),
                || msg!("field.range", min = 1_u32, max = MAX_TRIAL_NODES),
            )?;
            let is_probability = trial
                .availability
                .is_none_or(|target| target.node_per_thousand <= 1_000);
            ensure_field(&format!("{path}/availability"), is_probability, || {
                msg!("field.range", min = 0_u32, max = 1_000_u32)
            })?;
        }
        Ok(())
    }
}

impl ClassifyExercise {
    fn validate(&self) -> Result<(), LocalizedMsg> {
        check_markup("/text", &self.text, MAX_CARD_LEN)?;
        for (index, kind) in self.kinds.iter().enumerate() {
            check_plain_line(&format!("/kinds/{index}"), kind)?;
        }
        for (index, item) in self.items.iter().enumerate() {
            check_plain_line(&format!("/items/{index}/name"), &item.name)?;
            let is_in_range = (1..=self.kinds.len()).contains(&item.kind);
            let max = self.kinds.len() as u32;
            ensure_field(&format!("/items/{index}/kind"), is_in_range, || {
                msg!("field.range", min = 1_u32, max = max)
            })?;
        }
        Ok(())
    }
}
