//! `index.html` shows `static/skeleton.html` until the app has loaded. It is rendered from the app's
//! own components. To update it, run `UPDATE_EXPECT=1 cargo test -p quorate-app skeleton`.

use quorate_app::context::AppContext;
use quorate_app::shell::skeleton::Skeleton;
use quorate_core::i18n::Lang;
use yew::prelude::*;

#[component]
fn Root() -> Html {
    let context = AppContext {
        lang: Lang::En,
        on_intent: Callback::noop(),
    };
    html! { <ContextProvider<AppContext> {context}><Skeleton /></ContextProvider<AppContext>> }
}

/// Removes text and the attributes used for scripting or accessibility, since the skeleton is not
/// interactive.
fn strip_to_skeleton(html: &str) -> String {
    let mut stripped = String::new();
    for part in html.split('<').skip(1) {
        let (tag, text) = part.split_once('>').expect("a tag is closed");
        let (name, mut rest) = tag.split_once(' ').unwrap_or((tag, ""));
        stripped.push_str(&format!("<{name}"));
        while let Some((key, after)) = rest.split_once("=\"") {
            let (value, next) = after.split_once('"').expect("a value is closed");
            let key = key.trim();
            let is_metadata = ["data-", "aria-"].iter().any(|part| key.starts_with(part));
            let affects_rendering = !is_metadata || ["data-view", "aria-hidden"].contains(&key);
            if affects_rendering && !["role", "tabindex"].contains(&key) {
                stripped.push_str(&format!(" {key}=\"{value}\""));
            }
            rest = next;
        }
        let is_text = text.chars().any(char::is_alphabetic) && text != "Quorate";
        stripped.push_str(&format!(">{}", if is_text { "" } else { text }));
    }
    stripped
}

#[test]
fn skeleton_file_matches_the_components() {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .build()
        .expect("a runtime without any drivers can always be built");
    let renderer = yew::LocalServerRenderer::<Root>::new().hydratable(false);
    let html = tokio::task::LocalSet::new().block_on(&runtime, renderer.render());
    let skeleton = strip_to_skeleton(&html);
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/static/skeleton.html");
    expect_test::expect_file![path].assert_eq(&format!("{skeleton}\n"));
}
