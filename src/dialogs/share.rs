//! The share dialog: a permalink to the current position, its options and its QR code.

use quorate_core::i18n::{Lang, TextKey, render, t};
use quorate_core::{key, msg};
use quorate_render::export::options::ExportKind;
use quorate_render::qr::{self, QrPath};
use quorate_session::Intent;
use quorate_session::files::FilesIntent;
use quorate_session::share::{CopyStatus, ShareIntent, ShareState, is_reachable_url};
use yew::prelude::*;

use super::help::Dialog;
use crate::context::{AppContext, Button, use_app_context};
use crate::widgets::{Switch, inline_markup};

#[derive(PartialEq, Properties)]
pub(crate) struct ShareDialogProps {
    /// `None` while the dialog is closed.
    pub sharing: Option<ShareState>,
}

/// The dialog. It is a component so that text being typed survives re-renders of the parent.
#[component]
pub(crate) fn ShareDialog(props: &ShareDialogProps) -> Html {
    let (page, sharing) = (&use_app_context(), props.sharing.as_ref());
    let (title, body) = match sharing {
        Some(sharing) if sharing.for_slides => (key!("slides.title"), slide_options(page, sharing)),
        Some(sharing) => (key!("share.title"), body(page, sharing)),
        None => (key!("share.title"), Html::default()),
    };
    html! {
        <Dialog id="share-dialog" open={sharing.is_some()} title={page.t(title)} close_intent={Intent::Share(ShareIntent::Close)}>
            { body }
        </Dialog>
    }
}

/// Renders the ways to put a run into web, office or printed slides.
fn slide_options(page: &AppContext, sharing: &ShareState) -> Html {
    let button = |id: &'static str, class: &'static str, label, wants| {
        html! { <Button {id} {class} intent={wants}>{ page.t(label) }</Button> }
    };
    let export = |id, label, kind| button(id, "", label, Intent::Files(FilesIntent::Export(kind)));
    let share = |id, class, label, intent| button(id, class, label, Intent::Share(intent));
    html! {
        <div class="slides">
            <p>{ inline_markup(page.t(key!("slides.web"))) }</p>
            <div class="share-row">{ share("share-embed", "primary", key!("share.embed"), ShareIntent::CopyEmbedCode) }</div>
            <p>{ inline_markup(page.t(key!("slides.office"))) }</p>
            <div class="share-row">
                { export("slides-gif", key!("slides.animation"), ExportKind::Gif) }
                { share("share-copy", "", key!("share.copy"), ShareIntent::Copy) }
            </div>
            <p>{ inline_markup(page.t(key!("slides.still"))) }</p>
            <div class="share-row">{ export("slides-picture", key!("slides.picture"), ExportKind::Stage) }</div>
            { single_file_url().map(|url| html! {
                <>
                    <p>{ inline_markup(page.t(key!("slides.offline"))) }</p>
                    <a class="download" href={url} download="quorate.html">{ page.t(key!("bar.download_offline")) }</a>
                </>
            }) }
            <p class="share-status" role="status" data-testid="share-status">{ copy_status(sharing.copy_status).map(|key| page.t(key)) }</p>
        </div>
    }
}

/// Returns the URL of the single-file build, if the host provides one.
pub(crate) fn single_file_url() -> Option<String> {
    let link = gloo::utils::document().get_element_by_id("one-file")?;
    link.get_attribute("href")
}

fn copy_status(copied: CopyStatus) -> Option<TextKey> {
    match copied {
        CopyStatus::NotCopied => None,
        CopyStatus::Copied => Some(key!("share.copied")),
        CopyStatus::Failed => Some(key!("share.copy_by_hand")),
    }
}

fn body(page: &AppContext, sharing: &ShareState) -> Html {
    let lang = page.lang;
    let link = sharing.link();
    let code = qr::encode(&link);
    let (large, size) = if sharing.qr_enlarged {
        (Some("large"), key!("share.shrink"))
    } else {
        (None, key!("share.enlarge"))
    };
    let status = copy_status(sharing.copy_status).unwrap_or(key!("share.description"));
    let option = |id: &'static str, on: bool, intent: fn(bool) -> ShareIntent, label: String| {
        html! {
            <Switch {id} {on} onchange={page.callback(Intent::Share(intent(!on)))}>{ label }</Switch>
        }
    };
    let branches = msg!("share.with_branches", n = sharing.branch_count as u32);
    let language = msg!("share.with_lang", name = lang.native_name());
    html! {
        <div class={classes!("sharing", large)}>
            if let Some(code) = &code {
                { qr_code(code, &link, lang) }
            } else {
                { too_long(sharing, &link, lang) }
            }
            <div class="share-side">
                { link_field(&link, lang) }
                <div class="share-row">
                    <Button id="share-copy" intent={Intent::Share(ShareIntent::Copy)} class="primary">
                        { t(lang, key!("share.copy")) }
                    </Button>
                    <Button id="share-embed" intent={Intent::Share(ShareIntent::CopyEmbedCode)} hint={page.t(key!("share.embed_hint"))}>
                        { t(lang, key!("share.embed")) }
                    </Button>
                    if code.is_some() {
                        <Button id="share-large" intent={Intent::Share(ShareIntent::EnlargeQrCode(!sharing.qr_enlarged))}
                            pressed={sharing.qr_enlarged}>
                            { t(lang, size) }
                        </Button>
                    }
                </div>
                <p class="share-status" role="status" data-testid="share-status">{ t(lang, status) }</p>
                if !is_reachable_url(&link) {
                    <p class="share-unreachable" data-testid="share-unreachable">{ inline_markup(t(lang, key!("share.local_only"))) }</p>
                }
                if !is_reachable_url(&sharing.own_page) {
                    { public_url_field(page, &link) }
                }
                <fieldset class="share-choices">
                    <legend>{ t(lang, key!("share.include")) }</legend>
                    if sharing.branch_count > 1 {
                        { option(
                            "share-branches",
                            sharing.with_branches,
                            ShareIntent::IncludeBranches,
                            render(&branches, lang),
                        ) }
                    }
                    if sharing.has_narration() {
                        { option("share-narration", sharing.with_narration, ShareIntent::IncludeNarration, page.t(key!("share.with_narration")).to_owned()) }
                    }
                    { option("share-lang", sharing.with_lang, ShareIntent::IncludeLang, render(&language, lang)) }
                    { option(
                        "share-layout",
                        sharing.with_layout,
                        ShareIntent::IncludeLayout,
                        page.t(key!("share.with_layout")).to_owned(),
                    ) }
                </fieldset>
            </div>
        </div>
    }
}

/// Renders a field for the app's public URL, for users whose own copy is unreachable from phones.
fn public_url_field(page: &AppContext, link: &str) -> Html {
    let current = is_reachable_url(link)
        .then(|| link.split(['?', '#']).next().unwrap_or_default().to_owned());
    let onchange = page.on_intent.reform(|event: Event| {
        let input: web_sys::HtmlInputElement = event.target_unchecked_into();
        Intent::Share(ShareIntent::SetPublicUrl(input.value()))
    });
    html! {
        <label class="form-field">{ page.t(key!("share.public_url")) }
            <input type="url" class="share-link" data-testid="share-public" placeholder="https://" value={current} {onchange} />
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
pub(crate) fn qr_code(code: &QrPath, link: &str, lang: Lang) -> Html {
    let side = code.side.to_string();
    html! {
        <svg class="share-code" viewBox={format!("0 0 {side} {side}")} role="img"
            aria-label={t(lang, key!("share.qr_code"))} data-testid="share-code"
            data-length={link.len().to_string()} shape-rendering="crispEdges">
            <rect width={side.clone()} height={side} fill="#fff" />
            <path d={code.path.clone()} fill="#000" />
        </svg>
    }
}

/// Explains that the link is too long for a QR code, and offers to omit the branches.
fn too_long(sharing: &ShareState, link: &str, lang: Lang) -> Html {
    let (count, max) = (link.len() as u32, qr::MAX_BYTES as u32);
    let reason = if sharing.is_within_limit() {
        msg!("share.too_long_for_qr", n = count, max = max)
    } else {
        msg!("share.too_long", n = count)
    };
    html! {
        <div class="share-too-long" role="note" data-testid="share-too-long">
            <p>{ render(&reason, lang) }</p>
            if sharing.branch_count > 1 && sharing.with_branches {
                <Button id="share-omit-branches" intent={Intent::Share(ShareIntent::IncludeBranches(false))}>
                    { t(lang, key!("share.omit_branches")) }
                </Button>
            }
        </div>
    }
}
