//! The status line under the stage: the cluster's progress, its availability and any violation.

use quorate_core::i18n::{Lang, TextKey, render};
use quorate_core::key;
use quorate_core::op::RequestId;
use quorate_session::Intent;
use quorate_session::toast::{Toast, ToastKind};
use quorate_view::spotlight::Severity;
use quorate_view::status::{LineText, Status, StatusLine};
use yew::prelude::*;

use super::request_row::RequestRowView;
use crate::context::{AppContext, Button, use_app_context};
use crate::widgets::icons::{Icon, outline_icon};
use crate::widgets::non_breaking;

#[derive(Properties, PartialEq)]
pub struct StatusLineProps {
    pub status: Status,
    /// Present in presentation mode, where the status is brief. Replaces one that is hidden for a question.
    #[prop_or_default]
    pub audience_prompt: Option<TextKey>,
    /// A toast. It replaces the advice, so that it covers nothing else.
    #[prop_or_default]
    pub toast: Option<Toast>,
    /// The request that is shown at the user's choice.
    #[prop_or_default]
    pub chosen_request: Option<RequestId>,
    /// The status is that of the active run, so that its requests can be chosen.
    #[prop_or_default]
    pub is_interactive: bool,
}

#[component]
pub fn StatusLineView(props: &StatusLineProps) -> Html {
    let context = use_app_context();
    let lang = context.lang;
    let is_presenting = props.audience_prompt.is_some();
    let mut text = if is_presenting {
        props.status.brief_text(lang)
    } else {
        props.status.text(lang)
    };
    let first = &props.status.lines[0];
    let prompt = props
        .audience_prompt
        .filter(|_| matches!(first, StatusLine::Quiz | StatusLine::YourMove(_)));
    if let Some(prompt) = prompt {
        text.lines[0].headline = context.t(prompt).to_owned();
        text.lines[0].body.clear();
    }
    let kind = if prompt.is_some() || *first == StatusLine::Quiz {
        "quiz"
    } else {
        props.status.kind().as_str()
    };
    let detail = non_breaking(&text.advice.unwrap_or_default());
    let lines = text.lines.iter().zip(LINE_TEST_IDS);
    let class = classes!(
        "status-line",
        severity_class(props.status.severity()),
        props.toast.is_some().then_some("with-toast"),
    );
    html! {
        <div {class} data-testid="status-line" data-kind={kind}>
            // The reasons come first, so that a sibling selector can hide the text that they replace.
            if is_presenting && prompt.is_none() { { reasons_view(&props.status, &context) } }
            <div class={classes!("status-text", (text.lines.len() > 1).then_some("two-lines"))}>
                { for lines.map(|(line, test_ids)| line_view(line, test_ids, lang)) }
                <RequestRowView row={props.status.requests.clone()} chosen={props.chosen_request}
                    is_interactive={props.is_interactive} />
                <div class="status-detail">
                    <p hidden={props.toast.is_some()} data-testid="status-detail">
                        if let Some(remarks) = &text.remarks {
                            <b data-testid="status-remarks">{ non_breaking(remarks) }</b>{ sentence_separator(lang) }
                        }
                        { detail }
                    </p>
                    { toast_view(props.toast.as_ref(), &context) }
                </div>
            </div>
        </div>
    }
}

/// Renders the full status and its advice behind a button.
fn reasons_view(status: &Status, context: &AppContext) -> Html {
    let lines = status.to_plain_text(context.lang);
    let detail = status.detail(context.lang);
    let paragraphs = lines.lines().chain(detail.as_deref());
    html! {
        <details class="status-reasons">
            <summary data-testid="status-why">{ context.t(key!("status.why")) }</summary>
            <div data-testid="status-reasons">
                { for paragraphs.map(|text| html! { <p>{ non_breaking(text) }</p> }) }
            </div>
        </details>
    }
}

fn severity_class(severity: Severity) -> &'static str {
    match severity {
        Severity::Neutral => "is-neutral",
        Severity::Success => "is-success",
        Severity::Pending => "is-pending",
        Severity::Failure => "is-failure",
        Severity::Violation => "is-violation",
    }
}

/// The test ids of the headline and the body of each line.
const LINE_TEST_IDS: [[&str; 2]; 2] = [
    ["status-headline", "status-body"],
    ["second-headline", "second-body"],
];

fn line_view(line: &LineText, [headline_id, body_id]: [&'static str; 2], lang: Lang) -> Html {
    html! {
        <p class={classes!("status-main", severity_class(line.severity))}>
            <b data-testid={headline_id}>{ non_breaking(&line.headline) }</b>{ sentence_separator(lang) }
            <span data-testid={body_id}>{ non_breaking(&line.body) }</span>
        </p>
    }
}

/// Renders a toast with its optional action, such as undo.
pub fn toast_view(toast: Option<&Toast>, context: &AppContext) -> Html {
    let content = toast.map(|toast| {
        let action = toast.action.clone().map(|(label, intent)| {
            html! { <Button id="notice-action" class="small" {intent}>{ context.t(label) }</Button> }
        });
        let text = render(&toast.text, context.lang);
        html! {
            <>
                // A narrow status line cuts the text off.
                <span title={text.clone()}>{ &text }</span>
                { action }
                <Button id="notice-close" class="quiet tiny" intent={Intent::CloseToast(toast.id)}
                    label={context.t(key!("dialog.close"))}>
                    { outline_icon(Icon::Close) }
                </Button>
            </>
        }
    });
    let class = toast.map(|toast| match toast.kind {
        ToastKind::Info => "info",
        ToastKind::Error => "error",
        ToastKind::Violation => "violation",
    });
    html! {
        <div class={classes!("notice", class)} role="status" aria-live="polite" data-testid="notice"
            hidden={content.is_none()}>
            { content }
        </div>
    }
}

/// Returns the status for screen readers. The advice is omitted while votes arrive, because the
/// status is then announced again with each one.
pub fn status_announcement(status: &Status, lang: Lang) -> String {
    let text = status.text(lang);
    let advice = text
        .advice
        .filter(|_| status.severity() != Severity::Pending);
    let lines = text.lines.into_iter();
    let sentences = lines
        .flat_map(|line| [line.headline, line.body])
        .chain(text.remarks)
        .chain(advice);
    sentences.collect::<Vec<_>>().join(sentence_separator(lang))
}

/// Returns the sentence separator. Chinese full stops include their own spacing.
pub fn sentence_separator(lang: Lang) -> &'static str {
    match lang {
        Lang::En => " ",
        Lang::Zh => "",
    }
}
