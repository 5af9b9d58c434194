//! The status of each property, and the history of client operations.

use quorate_core::i18n::{Lang, format_command, format_duration, render, t};
use quorate_core::op::Command;
use quorate_core::{key, msg};
use quorate_run::{ClientOp, PropertyState, PropertyStatus, RunPosition};
use quorate_session::{Intent, Tool};
use quorate_view::outcome::Answer;
use quorate_view::wording::Tone;
use yew::prelude::*;

use super::history_chart::HistoryChart;
use super::tone_class;
use crate::context::Button;

pub fn property_list(properties: &[PropertyState], lang: Lang) -> Html {
    html! {
        <section class="card" data-testid="properties">
            <div class="card-head">
                <h2 class="eyebrow">{ t(lang, key!("properties.title")) }</h2>
                <Button id="search-open" intent={Intent::OpenTool(Tool::Search)} class="primary"
                    hint={t(lang, key!("tools.search_hint"))}>
                    { t(lang, key!("tools.search")) }
                </Button>
            </div>
            <ul class="rows">{ for properties.iter().map(|state| property_row(state, lang)) }</ul>
        </section>
    }
}

fn property_row(state: &PropertyState, lang: Lang) -> Html {
    let (class, status_id, key) = match state.status {
        PropertyStatus::Holds => ("success", "holds", key!("properties.holds")),
        PropertyStatus::Pending => ("pending", "pending", key!("properties.pending")),
        PropertyStatus::Blocked => ("pending", "blocked", key!("properties.blocked")),
        PropertyStatus::Reached => ("success", "reached", key!("properties.reached")),
        PropertyStatus::Violated => ("danger", "violated", key!("properties.violated")),
        PropertyStatus::NotGuaranteed => (
            "neutral",
            "not-guaranteed",
            key!("properties.not_guaranteed"),
        ),
    };
    // A violation caused by a missed deadline has a time but no event, so seek to it by time.
    let seek_to_violation = |position: RunPosition| match position.step {
        0 => Intent::GoToTime(position.at),
        step => Intent::GoToStep(step),
    };
    let reason = html! { <p class="property-reason">{ render(&state.reason, lang) }</p> };
    html! {
        <li key={state.property.id.as_str()} class={classes!("row", "property", status_id)}
            data-property={state.property.id.as_str()} data-status={status_id}>
            <details>
                <summary>
                    <span>{ t(lang, state.property.name) }</span>
                    <span class={classes!("pill", class)}>{ t(lang, key) }</span>
                </summary>
                <p class="muted small-text">{ t(lang, state.property.hint) }</p>
                if state.violated_at.is_none() { { reason.clone() } }
            </details>
            if let Some(position) = state.violated_at {
                { reason }
                <Button id="jump-to-violation" intent={seek_to_violation(position)} class="small">
                    { render(&match state.status {
                        PropertyStatus::NotGuaranteed => msg!("properties.jump_there", time = position.at),
                        _ => msg!("properties.jump", time = position.at),
                    }, lang) }
                </Button>
            }
        </li>
    }
}

/// Renders the client operations, oldest first, as bars and as a list. The list names clients only
/// if there are several.
pub fn history(history: &[ClientOp], show_client_names: bool, lang: Lang) -> Html {
    html! {
        <section class="card" data-testid="history">
            <h2 class="eyebrow">{ t(lang, key!("history.title")) }</h2>
            <p class="muted" hidden={!history.is_empty()}>{ t(lang, key!("history.empty")) }</p>
            if !history.is_empty() {
                <HistoryChart history={history.to_vec()} />
            }
            <ul class="rows">
                { for history.iter().map(|op| history_row(op, show_client_names, lang)) }
            </ul>
        </section>
    }
}

/// Returns the CSS class of an operation's outcome.
pub(super) fn outcome_class(op: &ClientOp) -> &'static str {
    tone_class(Answer::of_operation(op).map_or(Tone::Open, Answer::tone))
}

/// Returns the name by which tests find the operations with an answer.
fn status_id(answer: Option<Answer>) -> &'static str {
    match answer {
        None => "waiting",
        Some(Answer::Acknowledged | Answer::Swapped) => "committed",
        Some(Answer::Read { .. } | Answer::NotSwapped) => "answered",
        Some(Answer::Failed) => "failed",
        Some(Answer::Unknown) => "indeterminate",
    }
}

pub(super) fn timing_text(op: &ClientOp, lang: Lang) -> String {
    match op.answered {
        Some((at, _)) => render(
            &msg!("history.completed_at", time = op.invoked_at, end = at),
            lang,
        ),
        None => render(&msg!("history.invoked_at", time = op.invoked_at), lang),
    }
}

fn history_row(op: &ClientOp, show_client_names: bool, lang: Lang) -> Html {
    let answer = Answer::of_operation(op);
    let (class, status_id) = (outcome_class(op), status_id(answer));
    let state = render(&answer.map_or(msg!("history.waiting"), Answer::name), lang);
    let description = match op.command {
        Command::Write { .. } => format!(
            "{} {}",
            t(lang, key!("history.write")),
            format_command(op.command, lang)
        ),
        _ => format_command(op.command, lang),
    };
    html! {
        <li key={format!("{}-{}", op.client.0, op.number)}
            class={classes!("row", "operation", op.in_conflict.then_some("in-conflict"))} data-testid="history-row"
            data-status={status_id} data-conflict={op.in_conflict.then_some("")} title={timing_text(op, lang)}>
            <span>
                if show_client_names {
                    <span class="client-letter">{ op.client.letter() }</span>
                }
                { description }
                <span class="muted small-text">{ latency_text(op, lang) }</span>
                if op.in_conflict {
                    <span class="anomaly-label">{ t(lang, key!("history.conflict")) }</span>
                }
            </span>
            <span class="row-end">
                // Jumps to the response message, whose causes explain the result.
                if op.answered.is_some() {
                    <Button id="show-response" intent={Intent::ShowResponse(op.client, op.number)}
                        class="tiny" hint={t(lang, key!("history.show_hint"))}>
                        { t(lang, key!("history.show")) }
                    </Button>
                }
                <span class={classes!("pill", class)}>{ state }</span>
            </span>
        </li>
    }
}

/// Returns the operation's latency, or an empty string while it is pending.
fn latency_text(op: &ClientOp, lang: Lang) -> String {
    match op.answered {
        Some((at, _)) => format_duration(at.saturating_sub(op.invoked_at), lang),
        None => String::new(),
    }
}
