//! The banner above the stage that shows a challenge's goal and progress.

use quorate_core::i18n::render;
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_course::exercise::challenge::{ActionCategory, ChallengeStatus};
use quorate_course::lesson::Challenge;
use quorate_session::{Intent, LearnIntent, Session};
use yew::prelude::*;

use crate::context::{AppContext, Button};

/// Renders the banner. `number` is the index of the challenge within the lesson.
pub(crate) fn challenge_banner(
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
    let (feedback, class, finished) = match session.active_run().grader.status() {
        ChallengeStatus::Unsolved if searched => {
            (Some(msg!("exercise.not_found")), Some("done"), false)
        }
        ChallengeStatus::Unsolved => (None, None, false),
        ChallengeStatus::ForbiddenAction(tool) => {
            (Some(forbidden_tool_message(tool)), Some("forbidden"), true)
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
        <p class={classes!("stage-caption", "challenge-banner", class)} data-testid="challenge" role="status">
            <b>{ challenge.text.in_lang(page.lang) }</b>
            <span data-testid="challenge-feedback">{ feedback.map(|feedback| render(&feedback, page.lang)) }</span>
            if has_next {
                { button("challenge-next", "small primary", LearnIntent::StartChallenge(number + 1), key!("exercise.next")) }
            }
            if finished {
                { button("challenge-retry", "small", LearnIntent::StartChallenge(number), key!("exercise.again")) }
            }
            if challenge.is_impossible() && !searched {
                { button("challenge-search", "small", LearnIntent::GiveUp, key!("exercise.search")) }
            }
            { button("challenge-leave", "small quiet", LearnIntent::DiscardChanges, key!("exercise.leave")) }
        </p>
    }
}

fn forbidden_tool_message(tool: ActionCategory) -> LocalizedMsg {
    let key = match tool {
        ActionCategory::Kill => key!("exercise.forbidden.kill"),
        ActionCategory::Disks => key!("exercise.forbidden.disks"),
        ActionCategory::Pause => key!("exercise.forbidden.pause"),
        ActionCategory::Links => key!("exercise.forbidden.links"),
        ActionCategory::Messages => key!("exercise.forbidden.messages"),
        ActionCategory::Clocks => key!("exercise.forbidden.clocks"),
        ActionCategory::Byzantine => key!("exercise.forbidden.equivocation"),
        ActionCategory::Admin => key!("exercise.forbidden.admin_commands"),
    };
    key.into()
}

fn success_message(actions: usize, par: usize) -> LocalizedMsg {
    let actions = actions as u32;
    if actions as usize <= par {
        msg!("exercise.done", count = actions)
    } else {
        msg!("exercise.over_par", count = actions, par = par as u32)
    }
}
