//! The status line under the stage: what is happening, what is still possible, and why.

use std::rc::Rc;

use quorate_core::i18n::{Lang, TextKey, render};
use quorate_core::key;
use quorate_core::localized::Say;
use quorate_protocols::view_model::{Scene, Spec, VerdictKind};
use quorate_session::Intent;
use quorate_session::toast::{Toast, ToastKind};
use yew::prelude::*;

use crate::context::{Button, Page, use_page};
use crate::intersection::overlap_line;
use crate::stage::Hemicycle;
use crate::widgets::icons::{Sign, sign};
use crate::widgets::{kind_word, unbroken};

#[derive(Properties, PartialEq)]
pub struct VerdictProps {
    pub scene: Scene,
    pub spec: Rc<Spec>,
    /// Show a quiz prompt instead of the status, which could give away the answer.
    #[prop_or_default]
    pub waits: bool,
    /// Show the quorum intersection button, as in the Explore view.
    #[prop_or_default]
    pub free: bool,
    /// Replaces the quiz prompt in presentation mode.
    #[prop_or_default]
    pub wall: Option<TextKey>,
    /// Hide the second line, which could give away the answer to an upcoming question.
    #[prop_or_default]
    pub secret: bool,
    /// A toast. It replaces the second line, so that it covers nothing else.
    #[prop_or_default]
    pub notice: Option<Toast>,
    #[prop_or_default]
    pub children: Html,
}

#[component]
pub fn Verdict(props: &VerdictProps) -> Html {
    let page = use_page();
    let lang = page.lang;
    let verdict = &props.scene.verdict;
    let kind = if props.waits {
        "asked"
    } else {
        kind_word(verdict.kind)
    };
    let tally = props.scene.tally.clone().filter(|_| !props.waits);
    let said = |say: &Say| unbroken(&render(say, lang));
    let (head, body) = match (props.waits, props.wall) {
        (true, Some(asked)) => (page.t(asked).to_owned(), String::new()),
        (true, None) => (
            page.t(key!("verdict.guess")).to_owned(),
            page.t(key!("verdict.guess.then")).to_owned(),
        ),
        (false, _) => (said(&verdict.head), said(&verdict.body)),
    };
    let more = verdict
        .more
        .as_ref()
        .filter(|_| !props.waits && !props.secret);
    let more = more.map(said).unwrap_or_default();
    html! {
        <div class={classes!("verdict", kind, props.secret.then_some("secret"))} data-testid="verdict" data-kind={kind}>
            <Hemicycle {tally} size={116} />
            <div class="say">
                <p class="say-main">
                    <b data-testid="verdict-head">{ head }</b>{ gap(lang) }
                    <span data-testid="verdict-body">{ body }</span>
                </p>
                <div class="say-more">
                    <p hidden={props.notice.is_some()} data-testid="verdict-more">{ more }</p>
                    { notice(props.notice.as_ref(), &page) }
                </div>
            </div>
            { if props.free { overlap_line(&props.spec, lang) } else { Html::default() } }
            { props.children.clone() }
        </div>
    }
}

/// Renders a toast with its optional action, such as undo.
pub fn notice(notice: Option<&Toast>, page: &Page) -> Html {
    let inside = notice.map(|notice| {
        let action = notice.action.clone().map(|(label, wants)| {
            html! { <Button id="notice-action" class="small" {wants}>{ page.t(label) }</Button> }
        });
        html! {
            <>
                <span>{ render(&notice.text, page.lang) }</span>
                { action }
                <Button id="notice-close" class="quiet tiny" wants={Intent::CloseToast(notice.id)} label={page.t(key!("dialog.close"))}>
                    { sign(Sign::Close) }
                </Button>
            </>
        }
    });
    let class = notice.map(|notice| match notice.kind {
        ToastKind::Info => "info",
        ToastKind::Refused => "refused",
        ToastKind::Broke => "broke",
    });
    html! {
        <div class={classes!("notice", class)} role="status" aria-live="polite" data-testid="notice" hidden={inside.is_none()}>
            { inside }
        </div>
    }
}

/// Returns the status for screen readers. The second line is omitted while votes arrive, because it
/// changes with each one.
pub fn spoken(scene: &Scene, lang: Lang) -> String {
    let verdict = &scene.verdict;
    let more = verdict.more.as_ref();
    let more = more.filter(|_| verdict.kind != VerdictKind::Working);
    let sentences = [Some(&verdict.head), Some(&verdict.body), more];
    let sentences = sentences.into_iter().flatten();
    let sentences: Vec<String> = sentences.map(|say| render(say, lang)).collect();
    sentences.join(gap(lang))
}

/// Returns the sentence separator. Chinese full stops include their own spacing.
fn gap(lang: Lang) -> &'static str {
    match lang {
        Lang::En => " ",
        Lang::Zh => "",
    }
}
