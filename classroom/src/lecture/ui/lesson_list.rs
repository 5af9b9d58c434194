//! The lecture editor's list of the lessons and their steps.

use quorate_app::context::{AppContext, Button};
use quorate_core::i18n::render;
use quorate_core::{key, msg};
use yew::prelude::*;

use super::editor::append;
use super::step_title;
use crate::lecture::state::addition::Addition;
use crate::lecture::{Slide, SlideContent};
use crate::lesson::{self, Lesson, LessonStep, StepIndex};

/// Renders the list, in which the steps that are among `slides` are marked.
pub(super) fn lesson_list(slides: &[Slide], context: &AppContext) -> Html {
    let lessons = lesson::all().iter().enumerate();
    html! {
        <section class="slide-form lesson-list" aria-label={context.t(key!("lecture.add_lessons"))}>
            <ol>{ for lessons.map(|(index, lesson)| lesson_row(index, lesson, slides, context)) }</ol>
        </section>
    }
}

fn lesson_row(index: usize, lesson: &Lesson, slides: &[Slide], context: &AppContext) -> Html {
    let step_row = |(number, step): (usize, &LessonStep)| {
        let step_index = StepIndex {
            lesson: index,
            step: number,
        };
        let content = SlideContent::BuiltIn(step_index);
        let is_added = slides.iter().any(|slide| slide.content == content);
        html! {
            <li key={number}>
                <Button id={format!("add-step-{}-{}", lesson.id, number + 1)} class="lesson"
                    intent={append(Addition::Step(step_index))}>
                    <i>{ "+" }</i><span>{ step_title(step, context.lang) }</span>
                    if is_added { <small>{ context.t(key!("lecture.step_added")) }</small> }
                </Button>
            </li>
        }
    };
    let add_all = msg!("lecture.add_lesson", n = lesson.steps.len() as u32);
    html! {
        <li key={index}>
            <details data-testid={format!("steps-of-{}", lesson.id)}>
                <summary>{ format!("{}. {}", lesson.number, lesson.title.in_lang(context.lang)) }</summary>
                <ol>{ for lesson.steps.iter().enumerate().map(step_row) }</ol>
            </details>
            <Button id={format!("add-lesson-{}", lesson.id)} class="small" intent={append(Addition::Lesson(index))}>
                { render(&add_all, context.lang) }
            </Button>
        </li>
    }
}
