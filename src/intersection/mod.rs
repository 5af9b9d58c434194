//! The interactive quorum intersection view, in which the user tries to pull two quorums apart. It
//! replaces the stage while open.

mod card;
mod line;
mod picture;
pub mod rules;

use quorate_core::i18n::render;
use quorate_core::ids::NodeId;
use quorate_core::key;
use quorate_protocols::common::intersection::QuorumIntersection;
use quorate_render::intersection::CanvasSize;
use quorate_session::Intent;
use quorate_session::intersection::{IntersectionIntent, QuorumPicker, TutorialStep};
use web_sys::HtmlElement;
use yew::prelude::*;

pub(crate) use self::line::intersection_summary;
use self::picture::IntersectionPicture;
use crate::context::{Button, use_app_context};
use crate::stage::measure::use_size;
use crate::widgets::icons::{Icon, outline_icon};
use crate::widgets::inline_markup;

#[derive(Properties, PartialEq)]
pub(crate) struct IntersectionViewProps {
    pub groups: QuorumPicker,
    /// The quorum rules of the current run.
    pub run_rules: Vec<QuorumIntersection>,
    pub reduced_motion: bool,
    /// Opened from the first-visit intro, before any lesson.
    #[prop_or_default]
    pub from_intro: bool,
}

#[component]
pub(crate) fn IntersectionView(props: &IntersectionViewProps) -> Html {
    let page = use_app_context();
    let groups = &props.groups;
    let text = groups.card_text();
    let (root, container) = (use_node_ref(), use_node_ref());
    let (w, h) = use_size(container.clone()).unwrap_or_default();
    // Take the focus, because the previously focused element is now hidden.
    use_effect_with(root.clone(), |root| {
        if let Some(root) = root.cast::<HtmlElement>() {
            root.focus().unwrap_or_default();
        }
    });
    let names: Vec<String> = (0..groups.rule.nodes)
        .map(|node| groups.node_label(NodeId(node)))
        .collect();
    let stored = |node: u8| {
        let lines = groups.stored_labels(NodeId(node))?;
        Some(
            lines
                .iter()
                .map(|message| render(message, page.lang))
                .collect(),
        )
    };
    let stored: Vec<Option<Vec<String>>> = (0..groups.rule.nodes).map(stored).collect();
    let reply = |node: u8| {
        groups
            .reply_label(NodeId(node))
            .map(|message| render(&message, page.lang))
    };
    let replies: Vec<Option<String>> = (0..groups.rule.nodes).map(reply).collect();
    let client = groups
        .client_label()
        .map(|message| render(&message, page.lang));
    let class = match text.is_safe {
        Some(true) => "success",
        Some(false) => "danger",
        None => "",
    };
    let step = match groups.step {
        TutorialStep::ThreeOfFive => "three",
        TutorialStep::TwoOfFive => "two",
        TutorialStep::CustomRule => "rules",
        TutorialStep::Read => "read",
        TutorialStep::Vote => "vote",
    };
    html! {
        <section class={classes!("intersection", step)} ref={root} tabindex="-1" aria-label={page.t(key!("intersection.title"))}
            data-testid="intersection" data-step={step} data-shared={groups.is_revealed().then(|| groups.shared().len().to_string())}>
            { card::card(groups, &props.run_rules, &text, props.from_intro, &page) }
            <div class="intersection-diagram" ref={container}>
                <IntersectionPicture pair={groups.render_data()} viewport={CanvasSize { w, h }} {names} {stored} {replies} {client} reduced_motion={props.reduced_motion}
                    decided={groups.step == TutorialStep::TwoOfFive} page={page.clone()} />
            </div>
            <p class={classes!("intersection-caption", class)} aria-live="polite" data-testid="intersection-caption">
                <span>{ inline_markup(&render(&text.caption, page.lang)) }</span>
                { text.detail.as_ref().map(|detail| html! { <small>{ inline_markup(&render(detail, page.lang)) }</small> }) }
            </p>
            <Button id="intersection-close" class="quiet square close" intent={Intent::Intersection(IntersectionIntent::Close)} label={page.t(key!("dialog.close"))}>
                { outline_icon(Icon::Close) }
            </Button>
        </section>
    }
}
