//! What every part of the page needs: the language, and a way to say what a person wants.

use quorate_core::i18n::{Lang, TextKey, t};
use quorate_session::Intent;
use yew::prelude::*;

use crate::widgets::icon;

/// Given by the root to everything below it.
#[derive(Clone, PartialEq)]
pub struct Page {
    pub lang: Lang,
    pub on_intent: Callback<Intent>,
}

impl Page {
    /// A text of the page in its language.
    pub fn t(&self, key: TextKey) -> &'static str {
        t(self.lang, key)
    }

    pub fn want(&self, intent: Intent) {
        self.on_intent.emit(intent);
    }

    /// Wants something at every event of a kind, always the same.
    pub fn wants<E: 'static>(&self, intent: Intent) -> Callback<E> {
        self.on_intent.reform(move |_| intent.clone())
    }
}

#[hook]
pub fn use_page() -> Page {
    use_context().expect("the root gives it")
}

#[derive(Properties, PartialEq)]
pub struct ButtonProps {
    /// For tests: the same whatever the language.
    pub id: AttrValue,
    /// What a click wants.
    pub wants: Intent,
    #[prop_or_default]
    pub icon: Option<&'static str>,
    /// Its name where it shows an icon alone, and its tip.
    #[prop_or_default]
    pub label: Option<AttrValue>,
    /// A tip for one that has words.
    #[prop_or_default]
    pub hint: Option<AttrValue>,
    #[prop_or_default]
    pub class: Classes,
    #[prop_or_default]
    pub pressed: Option<bool>,
    /// One that cannot be used now stays focusable, so that the focus is not lost when it is switched
    /// off under the finger.
    #[prop_or_default]
    pub disabled: bool,
    #[prop_or_default]
    pub children: Html,
}

#[component]
pub fn Button(props: &ButtonProps) -> Html {
    let page = use_page();
    let onclick: Option<Callback<MouseEvent>> =
        (!props.disabled).then(|| page.wants(props.wants.clone()));
    html! {
        <button type="button" class={props.class.clone()} data-testid={&props.id}
            title={props.hint.clone().or_else(|| props.label.clone())} aria-label={props.label.clone()}
            aria-pressed={props.pressed.map(|pressed| pressed.to_string())}
            aria-disabled={props.disabled.then_some("true")} {onclick}>
            { props.icon.map(icon) }
            { props.children.clone() }
        </button>
    }
}
