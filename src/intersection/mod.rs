//! The interactive quorum intersection view, in which the user tries to pull two quorums apart. It
//! replaces the stage while open.

pub mod card;
pub mod line;
pub mod picture;
pub mod rules;

use quorate_core::i18n::render;
use quorate_core::ids::NodeId;
use quorate_core::key;
use quorate_protocols::common::intersection::Overlap;
use quorate_render::intersection::Room;
use quorate_session::Intent;
use quorate_session::intersection::{Groups, OverlapIntent, Step};
use web_sys::HtmlElement;
use yew::prelude::*;

pub use self::line::overlap_line;
use self::picture::Picture;
use crate::context::{Button, use_page};
use crate::stage::measure::use_size;
use crate::widgets::icons::{Sign, sign};
use crate::widgets::rich;

#[derive(Properties, PartialEq)]
pub struct OverlapProps {
    pub groups: Groups,
    /// The quorum rules of the current run.
    pub of_run: Vec<Overlap>,
    pub reduced_motion: bool,
    /// Opened from the first-visit intro, before any lesson.
    #[prop_or_default]
    pub is_first: bool,
}

#[component]
pub fn OverlapView(props: &OverlapProps) -> Html {
    let page = use_page();
    let groups = &props.groups;
    let told = groups.told();
    let (root, ground) = (use_node_ref(), use_node_ref());
    let (w, h) = use_size(ground.clone()).unwrap_or_default();
    // Take the focus, because the previously focused element is now hidden.
    use_effect_with(root.clone(), |root| {
        if let Some(root) = root.cast::<HtmlElement>() {
            root.focus().unwrap_or_default();
        }
    });
    let names: Vec<String> = (0..groups.rule.nodes)
        .map(|node| groups.name(NodeId(node)))
        .collect();
    let has = |node: u8| {
        let words = groups.has(NodeId(node))?;
        Some(words.iter().map(|say| render(say, page.lang)).collect())
    };
    let has: Vec<Option<Vec<String>>> = (0..groups.rule.nodes).map(has).collect();
    let reply = |node: u8| {
        groups
            .reply(NodeId(node))
            .map(|say| render(&say, page.lang))
    };
    let replies: Vec<Option<String>> = (0..groups.rule.nodes).map(reply).collect();
    let client = groups.client().map(|say| render(&say, page.lang));
    let class = match told.good {
        Some(true) => "good",
        Some(false) => "bad",
        None => "",
    };
    let step = match groups.step {
        Step::Three => "three",
        Step::Two => "two",
        Step::Rules => "rules",
        Step::Read => "read",
        Step::Vote => "vote",
    };
    html! {
        <section class={classes!("overlap", step)} ref={root} tabindex="-1" aria-label={page.t(key!("overlap.title"))}
            data-testid="overlap" data-step={step} data-shared={groups.is_told().then(|| groups.shared().len().to_string())}>
            { card::card(groups, &props.of_run, &told, props.is_first, &page) }
            <div class="overlap-ground" ref={ground}>
                <Picture pair={groups.pair()} room={Room { w, h }} {names} {has} {replies} {client} calm={props.reduced_motion}
                    decided={groups.step == Step::Two} page={page.clone()} />
            </div>
            <p class={classes!("overlap-say", class)} aria-live="polite" data-testid="overlap-say">
                <span>{ rich(&render(&told.sentence, page.lang)) }</span>
                { told.more.as_ref().map(|more| html! { <small>{ rich(&render(more, page.lang)) }</small> }) }
            </p>
            <Button id="overlap-close" class="quiet square close" wants={Intent::Overlap(OverlapIntent::Close)} label={page.t(key!("dialog.close"))}>
                { sign(Sign::Close) }
            </Button>
        </section>
    }
}
