//! What all pages have in common: the head, the bar at the top, the style sheet and the icon.

use quorate_core::i18n::Lang;
use quorate_render::picture::{ColorToken, Theme};
use yew::prelude::*;

use crate::links;

const STYLE_SHEET: &str = "pages/plain.css";
const ICON: &str = "pages/icon.svg";

/// The app's content security policy, but without any script.
const POLICY: &str = "default-src 'self'; script-src 'none'; object-src 'none'; base-uri 'self'";

/// One page.
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Document {
    /// The name from which its path is derived.
    pub name: String,
    pub lang: Lang,
    pub title: String,
    /// The class of the body, which tells the style sheet the kind of page.
    pub class: &'static str,
    /// Stands in the bar, beside the link to the other language.
    pub header: Html,
    pub main: Html,
}

impl Document {
    pub(crate) fn render(self) -> String {
        format!("<!DOCTYPE html>\n{}\n", render::<Root>(self))
    }
}

/// Renders a component to HTML.
pub(crate) fn render<C: BaseComponent>(props: C::Properties) -> String {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .build()
        .expect("a runtime without any drivers can always be built");
    let renderer = yew::LocalServerRenderer::<C>::with_props(props).hydratable(false);
    tokio::task::LocalSet::new().block_on(&runtime, renderer.render())
}

#[component]
fn Root(document: &Document) -> Html {
    let other = document.lang.other();
    html! {
        <html lang={document.lang.tag()}>
            <head>
                <meta charset="utf-8" />
                <meta http-equiv="Content-Security-Policy" content={POLICY} />
                <meta name="viewport" content="width=device-width, initial-scale=1" />
                <title>{ format!("{} · Quorate", document.title) }</title>
                <link rel="stylesheet" href={links::file(STYLE_SHEET)} />
                <link rel="icon" href={links::file(ICON)} type="image/svg+xml" />
            </head>
            <body class={document.class}>
                <header>
                    { document.header.clone() }
                    <a href={links::page(&document.name, other)} lang={other.tag()} hreflang={other.tag()}>
                        { other.native_name() }
                    </a>
                </header>
                <main>{ document.main.clone() }</main>
            </body>
        </html>
    }
}

/// Returns the paths and contents of the files that every page refers to.
pub(crate) fn shared_files() -> [(String, String); 2] {
    // Paper is white, whatever the screen's theme.
    let (light, dark) = (palette(Theme::Light), palette(Theme::Dark));
    let rules = include_str!("plain.css");
    let style_sheet =
        format!("{light}\n@media screen and (prefers-color-scheme: dark) {{ {dark} }}\n{rules}");
    let icon = include_str!("../../../static/icons/quorate.svg");
    [
        (STYLE_SHEET.to_owned(), style_sheet),
        (ICON.to_owned(), icon.to_owned()),
    ]
}

/// Returns a rule that defines the CSS variable of each of the renderer's colors.
fn palette(theme: Theme) -> String {
    let declarations = ColorToken::ALL.map(|(color, expression, _)| {
        let variable = expression.trim_start_matches("var(").trim_end_matches(')');
        format!("{variable}: {};", color.hex(theme))
    });
    format!(":root {{ {} }}", declarations.join(" "))
}
