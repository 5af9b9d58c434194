//! The search dialog.

use std::rc::Rc;

use quorate_app::app::App;
use quorate_app::context::{Button, use_app_context};
use quorate_app::widgets::dialog::Dialog;
use quorate_app::widgets::field_value;
use quorate_app::widgets::icons::{Icon, outline_icon};
use quorate_core::i18n::Lang;
use quorate_core::key;
use quorate_session::Intent;
use quorate_session::active_run::presets::Presets;
use yew::prelude::*;

use super::search::{Entry, search};
use super::state::LibraryIntent;
use crate::articles::ui::verdict;
use crate::extension::dialogs;

/// Queries to try, shown while there are no results.
fn suggestions(lang: Lang) -> [&'static str; 5] {
    match lang {
        Lang::En => [
            "split brain",
            "stale read",
            "load balancing",
            "Figure 8",
            "article 3",
        ],
        Lang::Zh => ["脑裂", "负载均衡", "数据分区", "图 8", "文章 3"],
    }
}

pub(crate) fn dialog(app: &App) -> Html {
    let session = app.session();
    let open = *session.modal() == dialogs::LIBRARY;
    html! {
        <Dialog id="library-dialog" {open} title={app.context().t(key!("bar.search"))}
            close_intent={Intent::from(LibraryIntent::Close)}>
            if open { <Search presets={session.presets().clone()} /> }
        </Dialog>
    }
}

#[derive(Properties, PartialEq)]
struct SearchProps {
    presets: Rc<Presets>,
}

#[component]
fn Search(props: &SearchProps) -> Html {
    let context = use_app_context();
    let query = use_state(String::new);
    let results = search(&props.presets, &query);
    let oninput = {
        let query = query.setter();
        move |event: InputEvent| query.set(field_value(&event))
    };
    let first = results.first().map(Entry::intent);
    let on_intent = context.on_intent.clone();
    let onkeydown = move |event: KeyboardEvent| {
        // Enter also confirms an IME candidate. Safari signals that only with key code 229.
        let is_composing = event.is_composing() || event.key_code() == 229;
        if let Some(first) = first
            .clone()
            .filter(|_| event.key() == "Enter" && !is_composing)
        {
            event.prevent_default();
            on_intent.emit(first);
        }
    };
    let suggestion = |suggestion: &'static str| {
        let query = query.setter();
        let onclick = move |_: MouseEvent| query.set(suggestion.to_owned());
        html! { <button type="button" key={suggestion} {onclick}>{ suggestion }</button> }
    };
    let result = |entry: &Entry<'_>| {
        html! {
            <li key={entry.id()}>
                <Button id={format!("found-{}", entry.id())} class="preset" intent={entry.intent()}>
                    <span>
                        { entry.title(context.lang) }
                        if let Some(row) = entry.claim() {
                            <small class="library-verdict">{ " " }{ verdict(row, &context) }</small>
                        }
                    </span>
                    <small>{ entry.kind(context.lang) }</small>
                </Button>
            </li>
        }
    };
    html! {
        <div class="library">
            <div class="library-search">
                { outline_icon(Icon::Search) }
                <input type="search" autofocus={true} {onkeydown} value={(*query).clone()} {oninput}
                    data-testid="library-search" placeholder={context.t(key!("library.find"))}
                    aria-label={context.t(key!("library.find"))} />
            </div>
            <div class="library-body">
                <div role="status">
                    if results.is_empty() && !query.trim().is_empty() {
                        <p class="muted" data-testid="library-no-results">{ context.t(key!("library.no_results")) }</p>
                    }
                </div>
                if results.is_empty() {
                    <p class="library-suggestions">{ for suggestions(context.lang).map(suggestion) }</p>
                } else {
                    <ol data-testid="library-results" aria-label={context.t(key!("library.results"))}>
                        { for results.iter().map(result) }
                    </ol>
                }
            </div>
        </div>
    }
}
