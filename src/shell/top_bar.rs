//! The top bar: library, cluster controls, warning chip, view switcher, sharing and menu.

use quorate_core::i18n::{TextKey, render};
use quorate_core::key;
use quorate_session::badge::Badge;
use quorate_session::share::ShareTab;
use quorate_session::{Intent, Panel, Tool, View};
use yew::prelude::*;

use super::logo::logo;
use crate::context::{AppContext, Button, use_app_context};
use crate::widgets::icons::{Icon, outline_icon};

#[derive(Properties, PartialEq)]
pub(crate) struct TopBarProps {
    pub view: View,
    pub badge: Option<Badge>,
    pub menu: Html,
    /// Show the reduced bar of the first-visit intro.
    #[prop_or_default]
    pub is_intro: bool,
    /// The cluster controls of the Explore view.
    pub children: Html,
}

#[component]
pub(crate) fn TopBar(props: &TopBarProps) -> Html {
    let context = use_app_context();
    let view_button = |view: View, key: TextKey| {
        html! {
            <Button id={view.id()} intent={Intent::View(view)} pressed={props.view == view && !props.is_intro}>
                { context.t(key) }
            </Button>
        }
    };
    html! {
        <header class="top-bar">
            <a class="skip-link" href="#stage-area">{ context.t(key!("header.skip")) }</a>
            // The label remains when a narrow screen hides the button.
            <h1 class="brand" aria-label="Quorate">
                <Button id="home" class="quiet" intent={Intent::ShowIntro} hint={context.t(key!("bar.home"))}>{ logo() }<span>{ "Quorate" }</span></Button>
            </h1>
            <Button id="library" class="quiet" intent={Intent::OpenTool(Tool::Library)} label={context.t(key!("bar.library"))}>
                { outline_icon(Icon::Library) }<span class="optional-label">{ context.t(key!("bar.library")) }</span>
            </Button>
            { props.children.clone() }
            if let Some(badge) = props.badge.filter(|_| !props.is_intro) {
                { warning_chip(badge, &context) }
            }
            <span class="spacer" />
            <div class="segmented-control" role="group" aria-label={context.t(key!("bar.views"))}>
                { view_button(View::Learn, key!("bar.learn")) }
                { view_button(View::Explore, key!("bar.explore")) }
            </div>
            <Button id="present" class="quiet wide-label" intent={Intent::View(View::Present)} hint={context.t(key!("bar.present_hint"))}>
                { outline_icon(Icon::Present) }<span class="optional-label">{ context.t(key!("bar.present")) }</span>
            </Button>
            if !props.is_intro {
                <Button id="share" class="quiet wide-label" intent={Intent::OpenTool(Tool::Share(ShareTab::Link))}>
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
        Badge::UnsafeSetting(_) | Badge::NotGuaranteed(_) => ("at-risk", Icon::Warning),
    };
    let (label, short) = badge.labels();
    let label = render(&label, context.lang);
    html! {
        <Button id="properties-open" class={classes!("chip", class)} intent={Intent::Panel(Some(Panel::Check))} hint={label.clone()}>
            { outline_icon(icon) }
            <span class="chip-label">{ label }</span><span class="chip-short">{ render(&short, context.lang) }</span>
        </Button>
    }
}
