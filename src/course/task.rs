//! The banner above the stage that shows a challenge's goal and progress.

use quorate_core::i18n::render;
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, say};
use quorate_course::exercise::challenge::{ActionCategory, ChallengeStatus};
use quorate_course::lesson::Challenge;
use quorate_session::{Intent, LearnIntent, Session};
use yew::prelude::*;

use crate::context::{AppContext, Button};

/// Renders the banner. `number` is the index of the challenge within the lesson.
pub fn challenge_banner(
    session: &Session,
    challenge: &Challenge,
    number: usize,
    page: &AppContext,
) -> Html {
    // An impossible challenge counts as done once the model checker has also failed to reach the
    // goal.
    let searched = challenge.is_impossible()
        && session
            .search()
            .found_nothing_in(session.active_run().run());
    let (feedback, class, finished) = match session.active_run().grader.judgement() {
        ChallengeStatus::Unsolved if searched => (Some(say!("task.in_vain")), Some("done"), false),
        ChallengeStatus::Unsolved => (None, None, false),
        ChallengeStatus::ForbiddenAction(tool) => {
            (Some(forbidden_tool_message(tool)), Some("foul"), true)
        }
        ChallengeStatus::Solved { actions } => (
            Some(success_message(actions, challenge.par)),
            Some("done"),
            true,
        ),
    };
    let button = |id, class: &'static str, intent, label| html! { <Button {id} {class} intent={Intent::Learn(intent)}>{ page.t(label) }</Button> };
    let has_next = class == Some("done") && challenge.then.is_some();
    html! {
        <p class={classes!("files-caption", "task-line", class)} data-testid="task" role="status">
            <b>{ challenge.text.in_lang(page.lang) }</b>
            <span data-testid="task-said">{ feedback.map(|feedback| render(&feedback, page.lang)) }</span>
            if has_next {
                { button("task-next", "small primary", LearnIntent::StartChallenge(number + 1), key!("task.next")) }
            }
            if finished {
                { button("task-again", "small", LearnIntent::StartChallenge(number), key!("task.again")) }
            }
            if challenge.is_impossible() && !searched {
                { button("task-search", "small", LearnIntent::GiveUp, key!("task.search")) }
            }
            { button("task-leave", "small quiet", LearnIntent::Return, key!("task.leave")) }
        </p>
    }
}

fn forbidden_tool_message(tool: ActionCategory) -> LocalizedMsg {
    let key = match tool {
        ActionCategory::Kill => key!("task.foul.kill"),
        ActionCategory::Disks => key!("task.foul.disks"),
        ActionCategory::Pause => key!("task.foul.pause"),
        ActionCategory::Links => key!("task.foul.links"),
        ActionCategory::Messages => key!("task.foul.messages"),
        ActionCategory::Clocks => key!("task.foul.clocks"),
        ActionCategory::Byzantine => key!("task.foul.lies"),
        ActionCategory::Admin => key!("task.foul.orders"),
    };
    key.into()
}

fn success_message(actions: usize, par: usize) -> LocalizedMsg {
    let actions = actions as u32;
    match actions as usize <= par {
        true => say!("task.done", count = actions),
        false => say!("task.over_par", count = actions, par = par as u32),
    }
}
