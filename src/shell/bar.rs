//! The top bar: library, property status, view switcher and menu.

use std::rc::Rc;

use quorate_core::i18n::{TextKey, render};
use quorate_core::{key, say};
use quorate_run::view_model::{PromiseState, Standing};
use quorate_session::course::lecture_store::LectureIntent;
use quorate_session::{Intent, Panel, Theme, Tool, View};
use yew::prelude::*;

use super::logo::mark;
use crate::context::{Button, Page, use_page};
use crate::dialogs::share::one_file;
use crate::widgets::icons::{Sign, sign};

#[derive(Properties, PartialEq)]
pub struct BarProps {
    pub view: View,
    pub theme: Theme,
    pub promises: Rc<Vec<PromiseState>>,
    /// Hide violations, which could give away the answer to a quiz question.
    pub secret: bool,
    pub panel: Option<Panel>,
    /// The name of the current run.
    pub run: AttrValue,
    /// Show the reduced bar of the first-visit intro.
    #[prop_or_default]
    pub plain: bool,
}

#[component]
pub fn Bar(props: &BarProps) -> Html {
    let page = use_page();
    let to = |view: View, key: TextKey| {
        html! {
            <Button id={view.word()} wants={Intent::View(view)} pressed={props.view == view && !props.plain}>
                { page.t(key) }
            </Button>
        }
    };
    html! {
        <header class="bar">
            <a class="skip" href="#stage-area">{ page.t(key!("header.skip")) }</a>
            <h1 class="brand">
                <Button id="home" class="quiet" wants={Intent::Welcome} hint={page.t(key!("bar.home"))}>{ mark() }<span>{ "Quorate" }</span></Button>
            </h1>
            <Button id="library" class="quiet" wants={Intent::Use(Tool::Library)} label={page.t(key!("bar.library"))}>
                { sign(Sign::Library) }<span class="words-only">{ page.t(key!("bar.library")) }</span>
                <kbd class="words-only">{ "/" }</kbd>
            </Button>
            if props.view == View::Explore {
                <Button id="about-open" class="quiet crumb words-only" pressed={props.panel == Some(Panel::About)}
                    wants={Intent::Panel((props.panel != Some(Panel::About)).then_some(Panel::About))}
                    hint={page.t(key!("bar.about"))}>{ &props.run }</Button>
            }
            <span class="push" />
            if !props.plain {
                { standings(&props.promises, props.secret, props.panel == Some(Panel::Promises), &page) }
            }
            <div class="views" role="group" aria-label={page.t(key!("bar.views"))}>
                { to(View::Learn, key!("bar.learn")) }
                { to(View::Explore, key!("bar.explore")) }
            </div>
            if props.view == View::Explore {
                <Button id="keep" class="quiet words-only" wants={Intent::Lecture(LectureIntent::Keep)} hint={page.t(key!("lecture.keep_hint"))}>
                    { sign(Sign::Keep) }{ page.t(key!("lecture.keep")) }
                </Button>
            }
            <Button id="present" class="quiet words-only" wants={Intent::View(View::Present)} hint={page.t(key!("bar.present_hint"))}>
                { sign(Sign::Present) }{ page.t(key!("bar.present")) }
            </Button>
            { menu(props.theme, props.panel == Some(Panel::Menu), &page) }
        </header>
    }
}

/// Renders the property badge: the first violated invariant, or else how many properties hold.
/// Pending properties count as holding, and those that the settings do not guarantee are counted
/// separately.
fn standings(promises: &[PromiseState], secret: bool, open: bool, page: &Page) -> Html {
    let mut broken = promises
        .iter()
        .filter(|state| state.standing == Standing::Broken && state.promise.is_invariant());
    let (class, shield, words, short) = match broken.next() {
        Some(_) if secret => return Html::default(),
        Some(state) => {
            let name = say!("bar.broken", promise = page.t(state.promise.name));
            ("broken", Sign::Break, name, Some(say!("bar.broken.short")))
        }
        None => {
            let all = promises.iter();
            let not = all
                .filter(|state| state.standing == Standing::NotMade)
                .count() as u32;
            let count = promises.len() as u32 - not;
            let (words, short) = match not {
                0 => (say!("bar.hold", count = count), None),
                _ => {
                    let words = say!("bar.hold_not", count = count, not = not);
                    let of = count + not;
                    (
                        words,
                        Some(say!("bar.hold_not.short", count = count, of = of)),
                    )
                }
            };
            ("holds", Sign::Shield, words, short)
        }
    };
    let wants = Intent::Panel((!open).then_some(Panel::Promises));
    html! {
        <Button id="promises-open" class={classes!("chip", class)} {wants} pressed={open} hint={page.t(key!("promises.title"))}>
            { sign(shield) }
            <span class={short.is_some().then_some("words-only")}>{ render(&words, page.lang) }</span>
            { short.map(|short| html! { <span class="narrow-only">{ render(&short, page.lang) }</span> }) }
        </Button>
    }
}

fn menu(theme: Theme, open: bool, page: &Page) -> Html {
    let name = match theme {
        Theme::Auto => key!("header.theme_auto"),
        Theme::Light => key!("header.theme_light"),
        Theme::Dark => key!("header.theme_dark"),
    };
    let other = page.lang.other();
    html! {
        <div class="menu">
            <Button id="menu" class="quiet square" wants={Intent::Panel((!open).then_some(Panel::Menu))}
                label={page.t(key!("bar.more"))} pressed={open}>
                { sign(Sign::More) }
            </Button>
            <div class="menu-list" hidden={!open} data-testid="menu-list">
                <Button id="menu-learn" class="narrow-only" wants={Intent::View(View::Learn)}>{ page.t(key!("bar.learn")) }</Button>
                <Button id="menu-explore" class="narrow-only" wants={Intent::View(View::Explore)}>{ page.t(key!("bar.explore")) }</Button>
                <Button id="menu-present" class="narrow-only" wants={Intent::View(View::Present)}>{ page.t(key!("bar.present")) }<kbd>{ "F" }</kbd></Button>
                <Button id="share" wants={Intent::Use(Tool::Share)}>{ page.t(key!("header.share")) }<kbd>{ "Q" }</kbd></Button>
                <Button id="slides" wants={Intent::Use(Tool::Slides)}>{ page.t(key!("slides.title")) }</Button>
                <Button id="files" wants={Intent::Use(Tool::Files)}>{ page.t(key!("header.files_hint")) }<kbd>{ "E" }</kbd></Button>
                <Button id="lectures" wants={Intent::Lecture(LectureIntent::Open(true))}>{ page.t(key!("lecture.title")) }<kbd>{ "⇧ W" }</kbd></Button>
                <Button id="diagram-open" wants={Intent::Use(Tool::Diagram)}>{ page.t(key!("transport.diagram")) }<kbd>{ "D" }</kbd></Button>
                <Button id="menu-numbers" wants={Intent::Panel(Some(Panel::Numbers(0)))}>{ page.t(key!("numbers.title")) }</Button>
                <Button id="menu-undo" wants={Intent::Undo}>{ page.t(key!("transport.undo")) }<kbd>{ "Z" }</kbd></Button>
                <hr />
                <Button id="language" wants={Intent::Language(other)}><span lang={other.tag()}>{ other.name() }</span><kbd>{ "L" }</kbd></Button>
                <Button id="theme" wants={Intent::Theme(theme.next())}>{ page.t(name) }<kbd>{ "T" }</kbd></Button>
                <hr />
                { open.then(one_file).flatten().map(|address| html! {
                    <a class="download" href={address} download="quorate.html" data-testid="one-file">{ page.t(key!("bar.one_file")) }</a>
                }) }
                <Button id="help" wants={Intent::Use(Tool::Help)}>{ page.t(key!("header.help")) }<kbd>{ "?" }</kbd></Button>
            </div>
        </div>
    }
}
