//! The progress and results of checking a program against its task, and the caption of a counterexample.

use quorate_app::context::{AppContext, Button};
use quorate_app::widgets::icons::{Icon, outline_icon};
use quorate_app::widgets::{inline_markup, inline_passage, passage};
use quorate_core::i18n::render;
use quorate_core::{key, msg};
use quorate_grader::task::{Check, CheckResult, CheckVerdict, Failure, FailureKind};
use quorate_session::Intent;
use yew::prelude::*;

use crate::editor::ui::line_link;
use crate::homework::state::task::{TaskAttempt, TaskIntent};
use crate::homework::state::task_check::{CheckOutcome, CheckStatus, TaskCheck};

/// Renders the verdict and one row per check. `on_watch` receives the index of a check whose
/// counterexample the user wants to see.
pub(crate) fn results(
    checks: &[Check],
    task_check: &TaskCheck,
    on_watch: &Callback<usize>,
    context: &AppContext,
) -> Html {
    let outcome = match task_check.outcome() {
        CheckOutcome::Running => "running",
        CheckOutcome::Incomplete => "incomplete",
        CheckOutcome::Finished(CheckVerdict::Passed) => "passed",
        CheckOutcome::Finished(CheckVerdict::Wrong) => "wrong",
        CheckOutcome::Finished(CheckVerdict::Unsupported) => "unsupported",
        CheckOutcome::Finished(CheckVerdict::DoesNotCompile) => "does-not-compile",
    };
    let statuses = &task_check.statuses;
    let done = statuses.iter().filter_map(CheckStatus::result).count();
    let rows = checks.iter().zip(statuses).enumerate();
    let rows = rows.map(|(index, (check, status))| {
        row(check, status, on_watch.reform(move |_| index), context)
    });
    html! {
        <section class="check-results" data-testid="check-results" data-outcome={outcome} tabindex="0"
            aria-labelledby="check-summary">
            <header>
                { passage(html! { <p id="check-summary">{ render(&task_check.summary(), context.lang) }</p> }) }
                if task_check.outcome() == CheckOutcome::Running {
                    <progress max={statuses.len().to_string()} value={done.to_string()}
                        aria-labelledby="check-summary" />
                }
            </header>
            if let Some(failure) = &task_check.syntax_failure {
                <p class="syntax-failure">{ reason(failure, context) }</p>
            } else {
                <ul>{ for rows }</ul>
            }
        </section>
    }
}

fn row(
    check: &Check,
    status: &CheckStatus,
    on_watch: Callback<MouseEvent>,
    context: &AppContext,
) -> Html {
    let is_unsupported = |failure: &Failure| failure.kind == FailureKind::Unsupported;
    let failure = status.result().and_then(CheckResult::failure);
    let (id, icon, label) = match status {
        CheckStatus::Running(_) => ("running", Icon::More, key!("task_check.status.running")),
        CheckStatus::Canceled => ("canceled", Icon::Pause, key!("task_check.status.canceled")),
        CheckStatus::WorkerFailed => (
            "worker-failed",
            Icon::Warning,
            key!("task_check.worker_failed"),
        ),
        CheckStatus::Finished(_) => match failure {
            None => ("passed", Icon::Check, key!("task_check.status.passed")),
            Some(failure) if is_unsupported(failure) => (
                "unsupported",
                Icon::Warning,
                key!("task_check.status.unsupported"),
            ),
            Some(_) => ("failed", Icon::Close, key!("task_check.status.failed")),
        },
    };
    let detail = match (status.result(), failure) {
        (_, Some(failure)) => reason(failure, context),
        (Some(result), None) => {
            html! { <span data-testid="check-detail">{ render(&result.message(), context.lang) }</span> }
        }
        (None, None) => html! { context.t(label) },
    };
    html! {
        <li key={check.id.clone()} data-testid="check" data-check={check.id.clone()} data-status={id}>
            <i role="img" aria-label={context.t(label)}>{ outline_icon(icon) }</i>
            <p>
                <b>{ check.name.in_lang(context.lang) }</b>{ " " }{ detail }
                if failure.is_some_and(|failure| failure.replay.is_some() && !is_unsupported(failure)) {
                    { " " }
                    <button type="button" class="link" data-testid="check-watch" onclick={on_watch}>
                        { context.t(key!("task_check.watch")) }
                    </button>
                }
            </p>
        </li>
    }
}

fn reason(failure: &Failure, context: &AppContext) -> Html {
    html! {
        <>
            <span data-testid="check-detail">{ inline_markup(&render(&failure.reason, context.lang)) }</span>
            { failure.line.map(|line| line_link(line, context)) }
        </>
    }
}

/// Renders the caption above the stage while it shows a counterexample.
pub(crate) fn counterexample_caption(attempt: &TaskAttempt, context: &AppContext) -> Option<Html> {
    let (index, failure) = attempt.check.as_ref()?.watched_failure()?;
    let name = attempt.task.checks[index].name.in_lang(context.lang);
    let text = html! {
        <>
            <b>{ render(&msg!("task_check.caption", check = name), context.lang) }</b>{ " " }
            { inline_markup(&render(&failure.reason, context.lang)) }
        </>
    };
    Some(html! {
        <p class="stage-caption counterexample-caption" data-testid="check-caption" data-opener="check-results">
            <Button id="check-back" class="small primary" intent={Intent::from(TaskIntent::CloseCounterexample)}>
                { context.t(key!("task_check.back")) }
            </Button>
            { inline_passage(text) }
        </p>
    })
}
