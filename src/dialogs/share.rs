//! The share dialog: a permalink to the current position, its options and its QR code.

use quorate_core::i18n::{Lang, TextKey, render, t};
use quorate_core::{key, say};
use quorate_render::export::options::What;
use quorate_render::qr::{self, Code};
use quorate_session::Intent;
use quorate_session::files::FilesIntent;
use quorate_session::share::{Copied, ShareIntent, Sharing, is_for_phones};
use yew::prelude::*;

use super::help::Dialog;
use crate::context::{Button, Page, use_page};
use crate::widgets::{Switch, rich};

#[derive(PartialEq, Properties)]
pub struct ShareSheetProps {
    /// `None` while the dialog is closed.
    pub sharing: Option<Sharing>,
}

/// The dialog. It is a component so that text being typed survives re-renders of the parent.
#[component]
pub fn ShareSheet(props: &ShareSheetProps) -> Html {
    let (page, sharing) = (&use_page(), props.sharing.as_ref());
    let (title, body) = match sharing {
        Some(sharing) if sharing.slides => (key!("slides.title"), slides(page, sharing)),
        Some(sharing) => (key!("share.title"), body(page, sharing)),
        None => (key!("share.title"), Html::default()),
    };
    html! {
        <Dialog id="share-sheet" open={sharing.is_some()} title={page.t(title)} closes={Intent::Share(ShareIntent::Close)}>
            { body }
        </Dialog>
    }
}

/// Renders the ways to put a run into web, office or printed slides.
fn slides(page: &Page, sharing: &Sharing) -> Html {
    let button = |id: &'static str, class: &'static str, words, wants| {
        html! { <Button {id} {class} {wants}>{ page.t(words) }</Button> }
    };
    let make = |id, words, what| button(id, "", words, Intent::Files(FilesIntent::Make(what)));
    let share = |id, class, words, intent| button(id, class, words, Intent::Share(intent));
    html! {
        <div class="slides">
            <p>{ rich(page.t(key!("slides.web"))) }</p>
            <div class="share-row">{ share("share-frame", "primary", key!("share.frame"), ShareIntent::CopyFrame) }</div>
            <p>{ rich(page.t(key!("slides.office"))) }</p>
            <div class="share-row">
                { make("slides-film", key!("slides.film"), What::Film) }
                { share("share-copy", "", key!("share.copy"), ShareIntent::Copy) }
            </div>
            <p>{ rich(page.t(key!("slides.paper"))) }</p>
            <div class="share-row">{ make("slides-picture", key!("slides.picture"), What::Stage) }</div>
            { one_file().map(|address| html! {
                <>
                    <p>{ rich(page.t(key!("slides.offline"))) }</p>
                    <a class="download" href={address} download="quorate.html">{ page.t(key!("bar.one_file")) }</a>
                </>
            }) }
            <p class="share-said" role="status" data-testid="share-said">{ said(sharing.copied).map(|key| page.t(key)) }</p>
        </div>
    }
}

/// Returns the URL of the single-file build, if the host provides one.
pub fn one_file() -> Option<String> {
    let link = gloo::utils::document().get_element_by_id("one-file")?;
    link.get_attribute("href")
}

fn said(copied: Copied) -> Option<TextKey> {
    match copied {
        Copied::NotYet => None,
        Copied::Done => Some(key!("share.copied")),
        Copied::Refused => Some(key!("share.copy_by_hand")),
    }
}

fn body(page: &Page, sharing: &Sharing) -> Html {
    let lang = page.lang;
    let link = sharing.link();
    let code = qr::code(&link);
    let (large, size) = match sharing.large {
        true => (Some("large"), key!("share.small")),
        false => (None, key!("share.large")),
    };
    let said = said(sharing.copied).unwrap_or(key!("share.what"));
    let choice = |id: &'static str, on: bool, intent: fn(bool) -> ShareIntent, words: String| {
        html! {
            <Switch {id} {on} onchange={page.wants(Intent::Share(intent(!on)))}>{ words }</Switch>
        }
    };
    let branches = say!("share.with_branches", n = sharing.branches as u32);
    let spoken = say!("share.with_lang", name = lang.name());
    html! {
        <div class={classes!("sharing", large)}>
            if let Some(code) = &code {
                { picture(code, &link, lang) }
            } else {
                { too_long(sharing, &link, lang) }
            }
            <div class="share-side">
                { link_field(&link, lang) }
                <div class="share-row">
                    <Button id="share-copy" wants={Intent::Share(ShareIntent::Copy)} class="primary">
                        { t(lang, key!("share.copy")) }
                    </Button>
                    <Button id="share-frame" wants={Intent::Share(ShareIntent::CopyFrame)} hint={page.t(key!("share.frame_hint"))}>
                        { t(lang, key!("share.frame")) }
                    </Button>
                    if code.is_some() {
                        <Button id="share-large" wants={Intent::Share(ShareIntent::Large(!sharing.large))}
                            pressed={sharing.large}>
                            { t(lang, size) }
                        </Button>
                    }
                </div>
                <p class="share-said" role="status" data-testid="share-said">{ t(lang, said) }</p>
                if !is_for_phones(&link) {
                    <p class="share-far" data-testid="share-far">{ rich(t(lang, key!("share.far"))) }</p>
                }
                if !is_for_phones(&sharing.own_page) {
                    { public_address(page, &link) }
                }
                <fieldset class="share-choices">
                    <legend>{ t(lang, key!("share.with")) }</legend>
                    if sharing.branches > 1 {
                        { choice(
                            "share-branches",
                            sharing.with_branches,
                            ShareIntent::Branches,
                            render(&branches, lang),
                        ) }
                    }
                    if sharing.has_words() {
                        { choice("share-words", sharing.with_words, ShareIntent::Words, page.t(key!("share.with_words")).to_owned()) }
                    }
                    { choice("share-lang", sharing.with_lang, ShareIntent::Lang, render(&spoken, lang)) }
                    { choice(
                        "share-layout",
                        sharing.with_layout,
                        ShareIntent::Layout,
                        page.t(key!("share.with_layout")).to_owned(),
                    ) }
                </fieldset>
            </div>
        </div>
    }
}

/// Renders a field for the app's public URL, for users whose own copy is unreachable from phones.
fn public_address(page: &Page, link: &str) -> Html {
    let known =
        is_for_phones(link).then(|| link.split(['?', '#']).next().unwrap_or_default().to_owned());
    let onchange = page.on_intent.reform(|event: Event| {
        let input: web_sys::HtmlInputElement = event.target_unchecked_into();
        Intent::Share(ShareIntent::Public(input.value()))
    });
    html! {
        <label class="desk-field">{ page.t(key!("share.public")) }
            <input type="url" class="share-link" data-testid="share-public" placeholder="https://" value={known} {onchange} />
        </label>
    }
}

/// Renders the link in a read-only field that selects its text on focus.
fn link_field(link: &str, lang: Lang) -> Html {
    let onfocus = |event: FocusEvent| {
        let input: web_sys::HtmlInputElement = event.target_unchecked_into();
        input.select();
    };
    html! {
        <input type="text" class="share-link" readonly=true data-testid="share-link"
            aria-label={t(lang, key!("share.title"))} {onfocus} value={link.to_owned()} />
    }
}

/// Renders a QR code, black on white in every theme, as scanners expect.
pub fn picture(code: &Code, link: &str, lang: Lang) -> Html {
    let side = code.side.to_string();
    html! {
        <svg class="share-code" viewBox={format!("0 0 {side} {side}")} role="img"
            aria-label={t(lang, key!("share.code"))} data-testid="share-code"
            data-letters={link.len().to_string()} shape-rendering="crispEdges">
            <rect width={side.clone()} height={side} fill="#fff" />
            <path d={code.dark.clone()} fill="#000" />
        </svg>
    }
}

/// Explains that the link is too long for a QR code, and offers to omit the branches.
fn too_long(sharing: &Sharing, link: &str, lang: Lang) -> Html {
    let (count, most) = (link.len() as u32, qr::LETTERS_MAX as u32);
    let why = if sharing.opens() {
        say!("share.no_code", n = count, most = most)
    } else {
        say!("share.no_link", n = count)
    };
    html! {
        <div class="share-none" role="note" data-testid="share-none">
            <p>{ render(&why, lang) }</p>
            if sharing.branches > 1 && sharing.with_branches {
                <Button id="share-lighter" wants={Intent::Share(ShareIntent::Branches(false))}>
                    { t(lang, key!("share.lighter")) }
                </Button>
            }
        </div>
    }
}
