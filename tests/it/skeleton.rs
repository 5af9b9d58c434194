//! What stands in `index.html` until the program is there is made by the page's own components. With
//! `FIRST_FRAME=write` in the environment this writes it anew.

use quorate_app::context::Page;
use quorate_app::shell::skeleton::FirstFrame;
use quorate_core::i18n::Lang;
use yew::prelude::*;

const BEGIN: &str = "<!-- The first frame, by tests/first_frame.rs. -->";
const END: &str = "<!-- Its end. -->";

#[component]
fn Root() -> Html {
    let page = Page {
        lang: Lang::En,
        on_intent: Callback::noop(),
    };
    html! { <ContextProvider<Page> context={page}><FirstFrame /></ContextProvider<Page>> }
}

/// Without what only the program or a reader of the screen needs, and without words: nothing in it can
/// be used.
fn bare(html: &str) -> String {
    let mut bare = String::new();
    for part in html.split('<').skip(1) {
        let (tag, text) = part.split_once('>').expect("a tag is closed");
        let (name, mut rest) = tag.split_once(' ').unwrap_or((tag, ""));
        bare.push_str(&format!("<{name}"));
        while let Some((key, after)) = rest.split_once("=\"") {
            let (value, next) = after.split_once('"').expect("a value is closed");
            let key = key.trim();
            let told = ["data-", "aria-"].iter().any(|part| key.starts_with(part));
            let seen = !told || ["data-view", "aria-hidden"].contains(&key);
            if seen && !["role", "tabindex"].contains(&key) {
                bare.push_str(&format!(" {key}=\"{value}\""));
            }
            rest = next;
        }
        let is_word = text.chars().any(char::is_alphabetic) && text != "Quorate";
        bare.push_str(&format!(">{}", if is_word { "" } else { text }));
    }
    bare
}

#[test]
fn the_first_frame_is_what_the_page_draws() {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .build()
        .expect("a runtime without any drivers can always be built");
    let renderer = yew::LocalServerRenderer::<Root>::new().hydratable(false);
    let html = tokio::task::LocalSet::new().block_on(&runtime, renderer.render());
    let frame = bare(&html);
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/index.html");
    let page = std::fs::read_to_string(path).expect("the page can be read");
    let (head, rest) = page.split_once(BEGIN).expect("it has a first frame");
    let (old, tail) = rest.split_once(END).expect("that has an end");
    if std::env::var("FIRST_FRAME").is_ok_and(|wish| wish == "write") {
        let page = format!("{head}{BEGIN}\n{frame}\n{END}{tail}");
        return std::fs::write(path, page).expect("the page can be written");
    }
    assert!(
        old.trim() == frame,
        "index.html shows an old first frame: FIRST_FRAME=write cargo test --features page-to-text --test first_frame"
    );
}
