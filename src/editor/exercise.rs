//! The description and hints of a coding exercise, shown above the editor.

use quorate_core::key;
use quorate_session::Intent;
use quorate_session::course::coding::{Exercise, ExerciseIntent};
use yew::prelude::*;

use crate::context::{Button, Page};
use crate::widgets::icons::{Sign, sign};
use crate::widgets::rich;

pub fn card(exercise: &Exercise, page: &Page) -> Html {
    let task = &exercise.task;
    let hint = exercise.hints.min(task.hints.len()).checked_sub(1);
    let more = exercise.hints < task.hints.len();
    html! {
        <section class={classes!("writing-task", exercise.solved.then_some("solved"))} data-testid="program-task">
            <Button id="program-task-leave" class="quiet square close" wants={Intent::Exercise(ExerciseIntent::Leave)}
                label={page.t(key!("own.task.leave"))}>{ sign(Sign::Close) }</Button>
            <h2>{ task.title.in_lang(page.lang) }</h2>
            if exercise.solved {
                <p>{ rich(task.idea.in_lang(page.lang)) }</p>
                if let Some(next) = exercise.next_index() {
                    <Button id="program-task-next" class="small" wants={Intent::Exercise(ExerciseIntent::Begin(next))}>
                        { page.t(key!("own.task.next")) }
                    </Button>
                }
            } else {
                <p>{ rich(task.text.in_lang(page.lang)) }</p>
                if let Some(hint) = hint {
                    <p class="hint" data-testid="program-hint">{ rich(task.hints[hint].in_lang(page.lang)) }</p>
                }
                if more {
                    <Button id="program-task-more" class="quiet small" wants={Intent::Exercise(ExerciseIntent::Hint)}>
                        { page.t(key!("own.task.hint")) }
                    </Button>
                }
            }
        </section>
    }
}
