//! The lecture editor's form for one slide: its heading, question, captions, notes and timing.

use std::rc::Rc;

use quorate_app::context::AppContext;
use quorate_app::widgets::field_value;
use quorate_app::widgets::icons::{Icon, outline_icon};
use quorate_app::widgets::number_field::NumberField;
use quorate_content::validate::{MAX_CARD_LEN, MAX_LINE_LEN};
use quorate_core::i18n::{Lang, TextKey, render, with_fallback};
use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedString;
use quorate_core::{key, msg};
use quorate_session::Intent;
use quorate_sim::scenario::file::Caption;
use quorate_sim::scenario::quiz::MAX_OPTIONS;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

use super::step_title;
use super::text_slide::SlidePicture;
use crate::lecture::diagram::DIAGRAMS;
use crate::lecture::picture::Frame;
use crate::lecture::state::addition::default_heading;
use crate::lecture::state::store::{LectureEdit, LectureIntent, set_translation};
use crate::lecture::text::MIN_LEGIBLE_SIZE;
use crate::lecture::{Lecture, MAX_TEXT_LINE_LEN, MAX_TEXT_LINES, Slide, SlideContent};
use crate::lesson::LessonStep;
use crate::lesson::staging::{Staging, StepPanel};
use crate::lesson::validate::MAX_NOTES_LEN;

/// The form for the selected slide.
pub(super) struct SlideForm {
    pub context: AppContext,
    /// The index of the slide in the lecture.
    pub index: usize,
    pub lecture: Rc<Lecture>,
    pub slide: Slide,
}

impl SlideForm {
    pub(super) fn render_fields(&self) -> Html {
        let minutes = self.edit_slide(Slide::set_minutes);
        let notes = self.slide.notes().cloned().unwrap_or_default();
        let if_asked = self.slide.if_asked.clone().unwrap_or_default();
        let lang = self.context.lang;
        html! {
            <>
                <div class="slide-overview">
                    <SlidePicture slide={self.pictured_slide()} />
                    <div class="slide-choices">
                        { self.position_field() }{ self.panel_field() }{ self.picture_field() }
                        { self.context.button(
                            "slide-present",
                            "",
                            key!("lecture.from_here"),
                            Intent::from(LectureIntent::Present(self.index)),
                        ) }
                    </div>
                </div>
                { self.heading_field() }
                { match &self.slide.content {
                    SlideContent::Text(lines) => self.line_fields(lines),
                    SlideContent::Custom(step) => self.custom_step_fields(step),
                    SlideContent::BuiltIn(step_index) => html! {
                        <>
                            <p>
                                { step_index.step().map(|step| step.question.prompt.in_lang(lang)) }
                                { " " }<span class="muted">{ self.context.t(key!("lecture.lesson_slide")) }</span>
                            </p>
                            { self.reason_field() }
                        </>
                    },
                } }
                { self.text_area("slide-notes", key!("lecture.notes"), &notes, Slide::set_notes) }
                { self.text_area("slide-if-asked", key!("lecture.if_asked"), &if_asked, Slide::set_if_asked) }
                <details class="collapsible" data-testid="slide-timing">
                    <summary>{ self.context.t(key!("lecture.timing")) }</summary>
                    if let SlideContent::Custom(_) = self.slide.content { { self.caption_fields() } }
                    <div class="slide-timing">
                        { self.time_fields() }{ self.frame_time_field() }
                        <NumberField id="slide-minutes" label={self.context.t(key!("lecture.minutes"))} min={0}
                            max={MAX_SLIDE_MINUTES} value={self.slide.minutes.unwrap_or(0)} on_change={minutes} />
                    </div>
                </details>
            </>
        }
    }

    fn position_field(&self) -> Html {
        let from = self.index;
        let numbers = (1..=self.lecture.slides.len()).map(|number| number.to_string());
        let on_choice = self.context.on_intent.reform(move |to| {
            Intent::from(LectureIntent::Edit(LectureEdit::MoveSlide { from, to }))
        });
        let label = self.context.t(key!("lecture.position"));
        choice_field("slide-position", label, numbers, from, on_choice)
    }

    /// Renders the choice among the panels that have something to show on this slide.
    fn panel_field(&self) -> Option<Html> {
        let staging = Staging::on_slide(&self.slide).filter(|_| !self.slide.shows_intersection)?;
        let mut panels = PANELS.to_vec();
        panels.retain(|(panel, _)| self.slide.panel == Some(*panel) || staging.can_show(*panel));
        // A default panel that has nothing to show amounts to none, which is the first choice.
        let selected = panels.iter().position(|(panel, _)| *panel == staging.panel);
        let selected = selected.unwrap_or_default();
        let names: Vec<String> = panels
            .iter()
            .map(|(_, name)| self.context.t(*name).to_owned())
            .collect();
        let on_choice =
            self.edit_slide(move |slide, index: usize| slide.panel = Some(panels[index].0));
        let label = self.context.t(key!("lecture.panel"));
        Some(choice_field(
            "slide-panel",
            label,
            names,
            selected,
            on_choice,
        ))
    }

    /// Renders the choice of a text slide's picture: none, a diagram, or the end of one of the lecture's runs.
    fn picture_field(&self) -> Option<Html> {
        self.slide.content.lines()?;
        let lang = self.context.lang;
        let name = |key| self.context.t(key).to_owned();
        let mut choices = vec![(name(key!("lecture.panel.none")), (None, None))];
        for diagram in DIAGRAMS.iter() {
            let title = diagram.title.in_lang(lang).to_owned();
            choices.push((title, (Some(diagram.id.clone()), None)));
        }
        for (number, slide) in (1u32..).zip(&self.lecture.slides) {
            if let Some(frame) = Frame::at_end_of(slide) {
                let title = render(&msg!("lecture.picture.slide", n = number), lang);
                choices.push((title, (None, Some(frame))));
            }
        }
        let current = (self.slide.diagram.clone(), self.slide.frame.clone());
        let selected = choices.iter().position(|(_, picture)| *picture == current);
        let selected = selected.unwrap_or_else(|| {
            choices.push((name(key!("lecture.picture.frame")), current));
            choices.len() - 1
        });
        let (names, pictures): (Vec<_>, Vec<_>) = choices.into_iter().unzip();
        let on_choice = self.edit_slide(move |slide, index: usize| {
            (slide.diagram, slide.frame) = pictures[index].clone();
        });
        let label = self.context.t(key!("lecture.picture"));
        Some(choice_field(
            "slide-picture-choice",
            label,
            names,
            selected,
            on_choice,
        ))
    }

    /// Returns the slide or, if it has a run, a slide whose picture is the end of that run.
    fn pictured_slide(&self) -> Slide {
        match Frame::at_end_of(&self.slide) {
            Some(frame) => Slide {
                frame: Some(frame),
                ..Slide::new(SlideContent::Text(Vec::new()))
            },
            None => self.slide.clone(),
        }
    }

    /// Renders the field for the moment of the frame beside a text slide.
    fn frame_time_field(&self) -> Html {
        let on_time = self.edit_slide(|slide, time_ms| {
            if let Some(frame) = &mut slide.frame {
                frame.at = from_millis(time_ms);
            }
        });
        html! {
            if let Some(frame) = &self.slide.frame {
                <NumberField id="slide-frame-time" label={self.context.t(key!("lecture.frame_at"))} unit="ms" min={0}
                    max={MAX_TIME_MS} step={50} value={to_millis(frame.at)} on_change={on_time} />
            }
        }
    }

    /// Renders the field that replaces the explanation of a built-in step.
    fn reason_field(&self) -> Html {
        let lang = self.context.lang;
        let onchange = self.edit_slide(move |slide, event: Event| {
            set_translation(&mut slide.reason, lang, field_value(&event));
        });
        let shown = Staging::on_slide(&self.slide).and_then(|staging| staging.reason(lang));
        html! {
            <label class="form-field">{ self.context.t(key!("lecture.explanation")) }
                <textarea data-testid="slide-explanation" rows="2" maxlength={MAX_CARD_LEN.to_string()}
                    placeholder={shown.map(str::to_owned)} value={self.slide.reason.in_lang(lang).to_owned()}
                    {onchange} />
            </label>
        }
    }

    fn heading_field(&self) -> Html {
        let lang = self.context.lang;
        let is_unwritten = self.slide.heading == default_heading();
        let onchange = self.edit_slide(move |slide, event: Event| {
            // The other language would otherwise go on showing its default.
            if is_unwritten {
                slide.heading = LocalizedString::default();
            }
            set_translation(&mut slide.heading, lang, field_value(&event));
        });
        html! {
            <label class="form-field">{ self.context.t(key!("lecture.heading")) }
                <input type="text" data-testid="slide-heading-text" maxlength={MAX_LINE_LEN.to_string()}
                    class={is_unwritten.then_some("unwritten")}
                    value={self.slide.heading.in_lang(lang).to_owned()} {onchange} />
            </label>
        }
    }

    /// Renders the lines of a text slide.
    fn line_fields(&self, lines: &[LocalizedString]) -> Html {
        let lang = self.context.lang;
        let field = |index: usize| {
            let onchange = self.edit_slide(move |slide, event: Event| {
                slide.set_line(index, lang, field_value(&event));
            });
            html! {
                <input key={index} type="text" data-testid={format!("slide-line-{}", index + 1)}
                    aria-label={(index + 1).to_string()} maxlength={MAX_TEXT_LINE_LEN.to_string()}
                    value={lines.get(index).map_or("", |line| line.in_lang(lang)).to_owned()} {onchange} />
            }
        };
        html! {
            <fieldset class="slide-options slide-lines">
                <legend>{ self.context.t(key!("lecture.lines")) }</legend>
                { for (0..MAX_TEXT_LINES).map(field) }
                if self.slide.text_size(lang) < MIN_LEGIBLE_SIZE {
                    <p class="files-error" role="alert" data-testid="slide-small-text">
                        { self.context.t(key!("lecture.small_text")) }
                    </p>
                }
            </fieldset>
        }
    }

    /// Renders the fields of a user-defined step: card text, question and options.
    fn custom_step_fields(&self, step: &LessonStep) -> Html {
        let lang = self.context.lang;
        let placeholder =
            |localized: &LocalizedString, text: &str| localized.is_empty().then(|| text.to_owned());
        let mut unasked = step.clone();
        unasked.question.prompt = LocalizedString::default();
        let default_title = step_title(&unasked, lang);
        html! {
            <>
                { self.text_field(
                    "slide-card",
                    key!("lecture.slide_text"),
                    &step.card,
                    placeholder(&step.card, &default_title),
                    MAX_CARD_LEN,
                    move |step, text| set_translation(&mut step.card, lang, text),
                ) }
                { self.text_field(
                    "slide-prompt",
                    key!("lecture.question"),
                    &step.question.prompt,
                    None,
                    MAX_LINE_LEN,
                    move |step, text| set_translation(&mut step.question.prompt, lang, text),
                ) }
                <fieldset class="slide-options">
                    <legend>{ self.context.t(key!("lecture.options")) }</legend>
                    { for (0..MAX_OPTIONS).map(|index| self.option(step, index)) }
                </fieldset>
                if step.has_question() {
                    { self.text_field(
                        "slide-outcome",
                        key!("lecture.outcome"),
                        &step.question.outcome,
                        None,
                        MAX_CARD_LEN,
                        move |step, text| set_translation(&mut step.question.outcome, lang, text),
                    ) }
                    { self.text_field(
                        "slide-explanation",
                        key!("lecture.explanation"),
                        &step.question.explanation,
                        None,
                        MAX_CARD_LEN,
                        move |step, text| set_translation(&mut step.question.explanation, lang, text),
                    ) }
                }
            </>
        }
    }

    fn option(&self, step: &LessonStep, index: usize) -> Html {
        let lang = self.context.lang;
        let letter = char::from(b'a' + index as u8).to_string();
        let option = step.question.options.get(index);
        let on_text = self.edit_step(move |step, event: Event| {
            step.set_option(index, lang, field_value(&event));
        });
        let on_toggle_correct =
            self.edit_step(move |step, _: MouseEvent| step.toggle_correct(index));
        let is_correct = option.is_some_and(|option| option.correct);
        html! {
            <div key={index} class="slide-option">
                <input type="text" data-testid={format!("slide-option-{}", index + 1)} aria-label={letter.clone()}
                    placeholder={letter} maxlength={MAX_LINE_LEN.to_string()}
                    value={option.map_or("", |option| option.text.in_lang(lang)).to_owned()} onchange={on_text} />
                <button type="button" class="small" data-testid={format!("slide-correct-{}", index + 1)}
                    hidden={option.is_none()} aria-pressed={is_correct.to_string()} onclick={on_toggle_correct}>
                    { self.context.t(key!("lecture.correct")) }
                </button>
            </div>
        }
    }

    /// Renders the timed captions at which playback pauses.
    fn caption_fields(&self) -> Html {
        let lang = self.context.lang;
        let row = |(index, caption): (usize, &Caption)| {
            let on_time = self.edit_slide(move |slide, time_ms: u32| {
                slide.move_caption(index, from_millis(time_ms));
            });
            let on_text = self.edit_slide(move |slide, event: Event| {
                slide.set_caption(index, lang, &field_value(&event));
            });
            let on_remove =
                self.edit_slide(move |slide, _: MouseEvent| drop(slide.captions.remove(index)));
            let n = index as u32 + 1;
            let remove = render(&msg!("lecture.remove_stop", n = n), lang);
            let text = with_fallback(lang, &caption.en, &caption.zh).0.to_owned();
            html! {
                <li key={format!("{} {text}", caption.at.0)}>
                    <NumberField id={format!("slide-caption-{}-time", index + 1)}
                        label={render(&msg!("lecture.stop_at", n = n), lang)} unit="ms" min={0} max={MAX_TIME_MS}
                        step={50} value={to_millis(caption.at)} on_change={on_time} />
                    <textarea rows="2" data-testid={format!("slide-caption-{}", index + 1)}
                        aria-label={render(&msg!("lecture.stop_caption", n = n), lang)}
                        maxlength={MAX_CARD_LEN.to_string()} value={text} onchange={on_text} />
                    <button type="button" class="quiet square"
                        data-testid={format!("slide-caption-{}-remove", index + 1)}
                        aria-label={remove.clone()} title={remove} onclick={on_remove}>
                        { outline_icon(Icon::Close) }
                    </button>
                </li>
            }
        };
        if self.slide.captions.is_empty() {
            return Html::default();
        }
        html! {
            <fieldset class="slide-stops">
                <legend>{ self.context.t(key!("lecture.stops")) }</legend>
                <ol>{ for self.slide.captions.iter().enumerate().map(row) }</ol>
            </fieldset>
        }
    }

    /// Renders the times of the start and the end, and that of a question that captions can precede.
    fn time_fields(&self) -> Html {
        let (SlideContent::Custom(step), Some(start), Some(end)) =
            (&self.slide.content, self.slide.start(), self.slide.end())
        else {
            return Html::default();
        };
        let on_start = self.edit_slide(|slide, time_ms| slide.set_start(from_millis(time_ms)));
        let on_question =
            self.edit_step(|step, time_ms| step.set_question_time(from_millis(time_ms)));
        let on_end = self.edit_slide(|slide, time_ms| slide.set_end(from_millis(time_ms)));
        html! {
            <>
                <NumberField id="slide-start" label={self.context.t(key!("lecture.begins"))} unit="ms" min={0}
                    max={MAX_TIME_MS} step={100} value={to_millis(start)} on_change={on_start} />
                if step.has_question() && !self.slide.captions.is_empty() {
                    <NumberField id="slide-question-time" label={self.context.t(key!("lecture.asks"))} unit="ms"
                        min={to_millis(start)} max={MAX_TIME_MS} step={100} value={to_millis(step.question.ask_at)}
                        on_change={on_question} />
                }
                <NumberField id="slide-end" label={self.context.t(key!("lecture.ends"))}
                    hint={self.context.t(key!("lecture.ends_hint"))} unit="ms" min={to_millis(step.question.ask_at)}
                    max={MAX_TIME_MS} step={100} value={to_millis(end)} on_change={on_end} />
            </>
        }
    }

    fn text_field(
        &self,
        id: &'static str,
        label: TextKey,
        localized: &LocalizedString,
        placeholder: Option<String>,
        max_length: usize,
        change: impl Fn(&mut LessonStep, String) + 'static,
    ) -> Html {
        let onchange = self.edit_step(move |step, event: Event| change(step, field_value(&event)));
        html! {
            <label class="form-field">{ self.context.t(label) }
                <input type="text" data-testid={id} {placeholder} maxlength={max_length.to_string()}
                    value={localized.in_lang(self.context.lang).to_owned()} {onchange} />
            </label>
        }
    }

    fn text_area(
        &self,
        id: &'static str,
        label: TextKey,
        localized: &LocalizedString,
        change: fn(&mut Slide, Lang, String),
    ) -> Html {
        let lang = self.context.lang;
        let onchange =
            self.edit_slide(move |slide, event: Event| change(slide, lang, field_value(&event)));
        html! {
            <label class="form-field">{ self.context.t(label) }
                <textarea data-testid={id} rows="2" maxlength={MAX_NOTES_LEN.to_string()}
                    value={localized.in_lang(self.context.lang).to_owned()} {onchange} />
            </label>
        }
    }

    /// Returns a callback that applies `change` to a copy of the slide and dispatches the result.
    fn edit_slide<T: 'static>(&self, change: impl Fn(&mut Slide, T) + 'static) -> Callback<T> {
        let context = self.context.clone();
        let index = self.index;
        let slide = self.slide.clone();
        Callback::from(move |value| {
            let mut slide = slide.clone();
            change(&mut slide, value);
            let change = LectureEdit::ReplaceSlide(index, Box::new(slide));
            context.dispatch(Intent::from(LectureIntent::Edit(change)));
        })
    }

    fn edit_step<T: 'static>(&self, change: impl Fn(&mut LessonStep, T) + 'static) -> Callback<T> {
        self.edit_slide(move |slide, value| {
            if let SlideContent::Custom(step) = &mut slide.content {
                change(step, value);
            }
        })
    }
}

/// Renders a drop-down list, which reports the index of the chosen option.
fn choice_field(
    id: &'static str,
    label: &str,
    options: impl IntoIterator<Item = String>,
    selected: usize,
    on_choice: Callback<usize>,
) -> Html {
    let onchange = move |event: Event| {
        let list: HtmlSelectElement = event.target_unchecked_into();
        if let Ok(index) = list.value().parse() {
            on_choice.emit(index);
        }
    };
    let option = |(index, name): (usize, String)| {
        html! { <option value={index.to_string()} selected={index == selected}>{ name }</option> }
    };
    html! {
        // A list that the user has touched ignores `selected`, so undo needs a new one.
        <label key={format!("{id} {selected}")} class="form-field">{ label }
            <select data-testid={id} {onchange}>
                { for options.into_iter().enumerate().map(option) }
            </select>
        </label>
    }
}

const PANELS: [(StepPanel, TextKey); 6] = [
    (StepPanel::None, key!("lecture.panel.none")),
    (StepPanel::Sequence, key!("lecture.panel.sequence")),
    (StepPanel::History, key!("learn.panel.history")),
    (StepPanel::Steps, key!("lecture.panel.steps")),
    (StepPanel::Overlap, key!("learn.panel.overlap")),
    (StepPanel::Experiment, key!("lecture.panel.experiment")),
];

const MAX_SLIDE_MINUTES: u32 = 90;

/// One hour: the upper bound of the time fields.
const MAX_TIME_MS: u32 = 3_600_000;

fn to_millis(time: Micros) -> u32 {
    (time.0 / 1_000) as u32
}

fn from_millis(time_ms: u32) -> Micros {
    Micros::from_millis(time_ms.into())
}
