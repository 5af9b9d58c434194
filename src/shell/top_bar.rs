//! The top bar: sections, cluster controls, warning chip, search, sharing and menu.

use quorate_core::i18n::render;
use quorate_core::key;
use quorate_session::badge::Badge;
use quorate_session::share::ShareTab;
use quorate_session::{Intent, Panel, Tool, View};
use yew::prelude::*;

use super::logo::logo;
use crate::context::{AppContext, Button, use_app_context};
use crate::plugin::{Link, Links};
use crate::widgets::icons::{Icon, outline_icon};

#[derive(Properties, PartialEq)]
pub(crate) struct TopBarProps {
    pub links: Links,
    /// The id of the link to the section that the user is in.
    pub section: &'static str,
    /// The link to prepared runs, where it is offered.
    pub examples: Option<Link>,
    /// The user's run is on screen, as opposed to a page of text.
    pub has_run: bool,
    /// The name of the run. A warning takes its place.
    pub title: Option<String>,
    pub badge: Option<Badge>,
    pub menu: Html,
    /// The cluster controls of the Explore view.
    pub children: Html,
}

#[component]
pub(crate) fn TopBar(props: &TopBarProps) -> Html {
    let context = use_app_context();
    let section = |link: &Link| {
        html! {
            <Button key={link.id} id={link.id} intent={link.intent.clone()} pressed={props.section == link.id}>
                { context.t(link.label) }
            </Button>
        }
    };
    let badge = props.badge;
    html! {
        <header class={classes!("top-bar", badge.map(|_| "with-chip"))}>
            <a class="skip-link" href="#stage-area">{ context.t(key!("header.skip")) }</a>
            // The label remains when a narrow screen hides the button.
            <h1 class="brand" aria-label="Quorate">
                <Button id="home" class="quiet" intent={Intent::GoHome} label="Quorate"
                    hint={context.t(key!("bar.home"))}>
                    { logo() }<span class="optional-label">{ "Quorate" }</span>
                </Button>
            </h1>
            <nav class="segmented-control sections" aria-label={context.t(key!("bar.views"))}>
                { for props.links.sections.iter().map(section) }
            </nav>
            <div class="cluster-bar">
                if let Some(Link { id, label, intent }) = props.examples.clone() {
                    <Button {id} class="examples" {intent} label={context.t(label)}>
                        { outline_icon(Icon::Library) }<span>{ context.t(label) }</span>
                    </Button>
                }
                { props.children.clone() }
                <div class="bar-note">
                    if let Some(badge) = badge { { warning_chip(badge, &context) } }
                    <span class="run-title" data-testid="run-title" dir="auto" hidden={badge.is_some()}>
                        { props.title.clone() }
                    </span>
                </div>
            </div>
            if let Some(Link { id, label, intent }) = props.links.search.clone() {
                <Button {id} class="quiet square" {intent} label={context.t(label)}>
                    { outline_icon(Icon::Search) }
                </Button>
            }
            <Button id="present" class="quiet wide-label" intent={Intent::View(View::Present)}
                label={context.t(key!("bar.present"))} hint={context.t(key!("bar.present_hint"))}>
                { outline_icon(Icon::Present) }<span class="optional-label">{ context.t(key!("bar.present")) }</span>
            </Button>
            if props.has_run {
                <Button id="share" class="quiet wide-label" intent={Intent::OpenTool(Tool::Share(ShareTab::Link))}
                    label={context.t(key!("share.title"))}>
                    { outline_icon(Icon::Share) }<span class="optional-label">{ context.t(key!("share.title")) }</span>
                </Button>
            }
            { props.menu.clone() }
        </header>
    }
}

/// Renders a warning about the guarantees, which opens the Check tab.
fn warning_chip(badge: Badge, context: &AppContext) -> Html {
    let (class, icon) = match badge {
        Badge::Violated(_) | Badge::WriteLost => ("violated", Icon::BrokenShield),
        Badge::UnsafeSetting(_) | Badge::WeakerByDesign(_) | Badge::NotGuaranteed(_) => {
            ("at-risk", Icon::Warning)
        }
    };
    let (label, short) = badge.labels();
    let label = render(&label, context.lang);
    html! {
        <Button id="properties-open" class={classes!("chip", class)} intent={Intent::Panel(Some(Panel::Check))}
            hint={label.clone()}>
            { outline_icon(icon) }
            <span class="chip-label">{ label }</span><span class="chip-short">{ render(&short, context.lang) }</span>
        </Button>
    }
}
