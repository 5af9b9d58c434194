//! The top bar: library, property status, view switcher and menu.

use std::rc::Rc;

use quorate_core::i18n::{TextKey, render};
use quorate_core::{key, msg};
use quorate_run::view_model::{PropertyState, PropertyStatus};
use quorate_session::course::lecture_store::LectureIntent;
use quorate_session::{Intent, Panel, Theme, Tool, View};
use yew::prelude::*;

use super::logo::logo;
use crate::context::{AppContext, Button, use_app_context};
use crate::dialogs::share::single_file_url;
use crate::widgets::icons::{Icon, outline_icon};

#[derive(Properties, PartialEq)]
pub(crate) struct TopBarProps {
    pub view: View,
    pub theme: Theme,
    pub properties: Rc<Vec<PropertyState>>,
    /// Hide violations, which could give away the answer to a quiz question.
    pub hide_spoilers: bool,
    pub panel: Option<Panel>,
    /// The name of the current run.
    pub run_name: AttrValue,
    /// Show the reduced bar of the first-visit intro.
    #[prop_or_default]
    pub is_intro: bool,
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
            <a class="skip" href="#stage-area">{ context.t(key!("header.skip")) }</a>
            <h1 class="brand">
                <Button id="home" class="quiet" intent={Intent::ShowIntro} hint={context.t(key!("bar.home"))}>{ logo() }<span>{ "Quorate" }</span></Button>
            </h1>
            <Button id="library" class="quiet" intent={Intent::OpenTool(Tool::Library)} label={context.t(key!("bar.library"))}>
                { outline_icon(Icon::Library) }<span class="wide-label">{ context.t(key!("bar.library")) }</span>
                <kbd class="wide-label">{ "/" }</kbd>
            </Button>
            if props.view == View::Explore {
                <Button id="about-open" class="quiet run-title wide-label" pressed={props.panel == Some(Panel::About)}
                    intent={Intent::Panel((props.panel != Some(Panel::About)).then_some(Panel::About))}
                    hint={context.t(key!("bar.about"))}>{ &props.run_name }</Button>
            }
            <span class="spacer" />
            if !props.is_intro {
                { property_badge(&props.properties, props.hide_spoilers, props.panel == Some(Panel::Properties), &context) }
            }
            <div class="views" role="group" aria-label={context.t(key!("bar.views"))}>
                { view_button(View::Learn, key!("bar.learn")) }
                { view_button(View::Explore, key!("bar.explore")) }
            </div>
            if props.view == View::Explore {
                <Button id="add-slide" class="quiet wide-label" intent={Intent::Lecture(LectureIntent::AddSlide)} hint={context.t(key!("lecture.add_hint"))}>
                    { outline_icon(Icon::Bookmark) }{ context.t(key!("lecture.add")) }
                </Button>
            }
            <Button id="present" class="quiet wide-label" intent={Intent::View(View::Present)} hint={context.t(key!("bar.present_hint"))}>
                { outline_icon(Icon::Present) }{ context.t(key!("bar.present")) }
            </Button>
            { menu(props.theme, props.panel == Some(Panel::Menu), &context) }
        </header>
    }
}

/// Renders the property badge: the first violated invariant, or else how many properties hold.
/// Pending properties count as holding, and those that the settings do not guarantee are counted
/// separately.
fn property_badge(
    properties: &[PropertyState],
    hide_spoilers: bool,
    open: bool,
    context: &AppContext,
) -> Html {
    let mut violated = properties
        .iter()
        .filter(|state| state.status == PropertyStatus::Violated && state.property.is_invariant());
    let (class, icon, label, short) = match violated.next() {
        Some(_) if hide_spoilers => return Html::default(),
        Some(state) => {
            let name = msg!("bar.violated", property = context.t(state.property.name));
            (
                "violated",
                Icon::BrokenShield,
                name,
                Some(msg!("bar.violated.short")),
            )
        }
        None => {
            let states = properties.iter();
            let not_guaranteed = states
                .filter(|state| state.status == PropertyStatus::NotGuaranteed)
                .count() as u32;
            let count = properties.len() as u32 - not_guaranteed;
            let (label, short) = match not_guaranteed {
                0 => (msg!("bar.properties_hold", count = count), None),
                _ => {
                    let label = msg!(
                        "bar.properties_partly_hold",
                        count = count,
                        not_guaranteed = not_guaranteed
                    );
                    let total = count + not_guaranteed;
                    (
                        label,
                        Some(msg!(
                            "bar.properties_partly_hold.short",
                            count = count,
                            total = total
                        )),
                    )
                }
            };
            ("holds", Icon::Shield, label, short)
        }
    };
    let intent = Intent::Panel((!open).then_some(Panel::Properties));
    html! {
        <Button id="properties-open" class={classes!("chip", class)} {intent} pressed={open} hint={context.t(key!("properties.title"))}>
            { outline_icon(icon) }
            <span class={short.is_some().then_some("wide-label")}>{ render(&label, context.lang) }</span>
            { short.map(|short| html! { <span class="narrow-only">{ render(&short, context.lang) }</span> }) }
        </Button>
    }
}

fn menu(theme: Theme, open: bool, context: &AppContext) -> Html {
    let name = match theme {
        Theme::Auto => key!("header.theme_auto"),
        Theme::Light => key!("header.theme_light"),
        Theme::Dark => key!("header.theme_dark"),
    };
    let other = context.lang.other();
    html! {
        <div class="menu">
            <Button id="menu" class="quiet square" intent={Intent::Panel((!open).then_some(Panel::Menu))}
                label={context.t(key!("bar.more"))} pressed={open}>
                { outline_icon(Icon::More) }
            </Button>
            <div class="menu-list" hidden={!open} data-testid="menu-list">
                <Button id="menu-learn" class="narrow-only" intent={Intent::View(View::Learn)}>{ context.t(key!("bar.learn")) }</Button>
                <Button id="menu-explore" class="narrow-only" intent={Intent::View(View::Explore)}>{ context.t(key!("bar.explore")) }</Button>
                <Button id="menu-present" class="narrow-only" intent={Intent::View(View::Present)}>{ context.t(key!("bar.present")) }<kbd>{ "F" }</kbd></Button>
                <Button id="share" intent={Intent::OpenTool(Tool::Share)}>{ context.t(key!("header.share")) }<kbd>{ "Q" }</kbd></Button>
                <Button id="slides" intent={Intent::OpenTool(Tool::Slides)}>{ context.t(key!("slides.title")) }</Button>
                <Button id="files" intent={Intent::OpenTool(Tool::Files)}>{ context.t(key!("header.files_hint")) }<kbd>{ "E" }</kbd></Button>
                <Button id="lectures" intent={Intent::Lecture(LectureIntent::Open(true))}>{ context.t(key!("lecture.title")) }<kbd>{ "⇧ W" }</kbd></Button>
                <Button id="diagram-open" intent={Intent::OpenTool(Tool::Diagram)}>{ context.t(key!("playback.diagram")) }<kbd>{ "D" }</kbd></Button>
                <Button id="menu-experiments" intent={Intent::Panel(Some(Panel::Experiments(0)))}>{ context.t(key!("experiment.title")) }</Button>
                <Button id="menu-undo" intent={Intent::Undo}>{ context.t(key!("playback.undo")) }<kbd>{ "Z" }</kbd></Button>
                <hr />
                <Button id="language" intent={Intent::Language(other)}><span lang={other.tag()}>{ other.native_name() }</span><kbd>{ "L" }</kbd></Button>
                <Button id="theme" intent={Intent::Theme(theme.next())}>{ context.t(name) }<kbd>{ "T" }</kbd></Button>
                <hr />
                { open.then(single_file_url).flatten().map(|url| html! {
                    <a class="download" href={url} download="quorate.html" data-testid="one-file">{ context.t(key!("bar.download_offline")) }</a>
                }) }
                <Button id="help" intent={Intent::OpenTool(Tool::Help)}>{ context.t(key!("header.help")) }<kbd>{ "?" }</kbd></Button>
            </div>
        </div>
    }
}
