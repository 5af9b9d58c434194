//! The status line under the stage: the cluster's progress, its availability and any violation.

use std::rc::Rc;

use quorate_core::i18n::{Lang, TextKey, render};
use quorate_core::key;
use quorate_core::localized::LocalizedMsg;
use quorate_protocol_api::view_model::{ClusterSummary, ProtocolInfo, StatusKind};
use quorate_session::Intent;
use quorate_session::toast::{Toast, ToastKind};
use yew::prelude::*;

use crate::context::{AppContext, Button, use_app_context};
use crate::intersection::intersection_summary;
use crate::widgets::icons::{Icon, outline_icon};
use crate::widgets::{non_breaking, status_kind_id};

#[derive(Properties, PartialEq)]
pub struct StatusLineProps {
    pub summary: ClusterSummary,
    pub protocol: Rc<ProtocolInfo>,
    /// Show a quiz prompt instead of the status, which could give away the answer.
    #[prop_or_default]
    pub awaiting_answer: bool,
    /// Show the quorum intersection button, as in the Explore view.
    #[prop_or_default]
    pub exploring: bool,
    /// Replaces the quiz prompt in presentation mode.
    #[prop_or_default]
    pub audience_prompt: Option<TextKey>,
    /// Hide the second line, which could give away the answer to an upcoming question.
    #[prop_or_default]
    pub hide_spoilers: bool,
    /// A toast. It replaces the second line, so that it covers nothing else.
    #[prop_or_default]
    pub toast: Option<Toast>,
    #[prop_or_default]
    pub children: Html,
}

#[component]
pub fn StatusLineView(props: &StatusLineProps) -> Html {
    let context = use_app_context();
    let lang = context.lang;
    let status = &props.summary.status;
    let kind = if props.awaiting_answer {
        "quiz"
    } else {
        status_kind_id(status.kind)
    };
    let format = |message: &LocalizedMsg| non_breaking(&render(message, lang));
    let (heading, body) = match (props.awaiting_answer, props.audience_prompt) {
        (true, Some(prompt)) => (context.t(prompt).to_owned(), String::new()),
        (true, None) => (
            context.t(key!("status.quiz")).to_owned(),
            context.t(key!("status.quiz.body")).to_owned(),
        ),
        (false, _) => (format(&status.headline), format(&status.body)),
    };
    let detail = status
        .detail
        .as_ref()
        .filter(|_| !props.awaiting_answer && !props.hide_spoilers);
    let detail = detail.map(format).unwrap_or_default();
    html! {
        <div class={classes!("status-line", kind, props.hide_spoilers.then_some("no-spoilers"))} data-testid="status-line" data-kind={kind}>
            <div class="status-text">
                <p class="status-main">
                    <b data-testid="status-headline">{ heading }</b>{ sentence_separator(lang) }
                    <span data-testid="status-body">{ body }</span>
                </p>
                <div class="status-detail">
                    <p hidden={props.toast.is_some()} data-testid="status-detail">{ detail }</p>
                    { toast_view(props.toast.as_ref(), &context) }
                </div>
            </div>
            { if props.exploring { intersection_summary(&props.protocol, lang) } else { Html::default() } }
            { props.children.clone() }
        </div>
    }
}

/// Renders a toast with its optional action, such as undo.
pub(crate) fn toast_view(toast: Option<&Toast>, context: &AppContext) -> Html {
    let content = toast.map(|toast| {
        let action = toast.action.clone().map(|(label, intent)| {
            html! { <Button id="notice-action" class="small" {intent}>{ context.t(label) }</Button> }
        });
        html! {
            <>
                <span>{ render(&toast.text, context.lang) }</span>
                { action }
                <Button id="notice-close" class="quiet tiny" intent={Intent::CloseToast(toast.id)} label={context.t(key!("dialog.close"))}>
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
        <div class={classes!("notice", class)} role="status" aria-live="polite" data-testid="notice" hidden={content.is_none()}>
            { content }
        </div>
    }
}

/// Returns the status for screen readers. The second line is omitted while votes arrive, because it
/// changes with each one.
pub(crate) fn status_announcement(summary: &ClusterSummary, lang: Lang) -> String {
    let status = &summary.status;
    let detail = status.detail.as_ref();
    let detail = detail.filter(|_| status.kind != StatusKind::Working);
    let sentences = [Some(&status.headline), Some(&status.body), detail];
    let sentences = sentences.into_iter().flatten();
    let sentences: Vec<String> = sentences.map(|message| render(message, lang)).collect();
    sentences.join(sentence_separator(lang))
}

/// Returns the sentence separator. Chinese full stops include their own spacing.
pub(crate) fn sentence_separator(lang: Lang) -> &'static str {
    match lang {
        Lang::En => " ",
        Lang::Zh => "",
    }
}
