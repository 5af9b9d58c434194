//! The banner above the stage that shows a challenge's goal and progress.

use quorate_core::i18n::render;
use quorate_core::localized::Say;
use quorate_core::{key, say};
use quorate_course::exercise::challenge::{Judgement, Tool};
use quorate_course::lesson::Task;
use quorate_session::{Intent, LearnIntent, Session};
use yew::prelude::*;

use crate::context::{Button, Page};

/// Renders the banner. `number` is the index of the challenge within the lesson.
pub fn task_line(session: &Session, task: &Task, number: usize, page: &Page) -> Html {
    // An impossible challenge counts as done once the model checker has also failed to reach the
    // goal.
    let searched = task.is_in_vain() && session.search().found_nothing_in(session.stage().run());
    let (said, class, over) = match session.stage().grader.judgement() {
        Judgement::NotYet if searched => (Some(say!("task.in_vain")), Some("done"), false),
        Judgement::NotYet => (None, None, false),
        Judgement::Foul(tool) => (Some(foul(tool)), Some("foul"), true),
        Judgement::Done { actions } => (Some(done(actions, task.par)), Some("done"), true),
    };
    let button = |id, class: &'static str, wants, words| html! { <Button {id} {class} wants={Intent::Learn(wants)}>{ page.t(words) }</Button> };
    let then = class == Some("done") && task.then.is_some();
    html! {
        <p class={classes!("files-caption", "task-line", class)} data-testid="task" role="status">
            <b>{ task.text.in_lang(page.lang) }</b>
            <span data-testid="task-said">{ said.map(|said| render(&said, page.lang)) }</span>
            if then {
                { button("task-next", "small primary", LearnIntent::Task(number + 1), key!("task.next")) }
            }
            if over {
                { button("task-again", "small", LearnIntent::Task(number), key!("task.again")) }
            }
            if task.is_in_vain() && !searched {
                { button("task-search", "small", LearnIntent::GiveUp, key!("task.search")) }
            }
            { button("task-leave", "small quiet", LearnIntent::Return, key!("task.leave")) }
        </p>
    }
}

fn foul(tool: Tool) -> Say {
    let key = match tool {
        Tool::Kill => key!("task.foul.kill"),
        Tool::Disks => key!("task.foul.disks"),
        Tool::Pause => key!("task.foul.pause"),
        Tool::Links => key!("task.foul.links"),
        Tool::Messages => key!("task.foul.messages"),
        Tool::Clocks => key!("task.foul.clocks"),
        Tool::Lies => key!("task.foul.lies"),
        Tool::Orders => key!("task.foul.orders"),
    };
    key.into()
}

fn done(actions: usize, par: usize) -> Say {
    let actions = actions as u32;
    match actions as usize <= par {
        true => say!("task.done", count = actions),
        false => say!("task.over_par", count = actions, par = par as u32),
    }
}
