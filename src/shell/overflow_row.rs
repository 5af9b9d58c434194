//! A row of controls that moves the least important ones into a menu when it is too short.

use quorate_core::key;
use quorate_session::{Intent, MenuId};
use web_sys::Element;
use yew::prelude::*;

use crate::context::{Button, use_app_context};
use crate::stage::measure::use_size;
use crate::widgets::icons::{Icon, outline_icon};

/// Items move into the menu from the lowest priority up, and within a priority from right to left.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Priority {
    Low,
    Medium,
    High,
    Highest,
    /// Always stays in the row.
    Pinned,
}

#[derive(Clone, PartialEq)]
pub(crate) struct RowItem {
    /// Unique within the row.
    id: &'static str,
    priority: Priority,
    content: Html,
    /// The menu that the item itself opens.
    menu: Option<MenuId>,
}

impl RowItem {
    pub(crate) fn new(id: &'static str, priority: Priority, content: Html) -> RowItem {
        RowItem {
            id,
            priority,
            content,
            menu: None,
        }
    }

    /// Keeps the row's menu open around the item's own `menu`.
    pub(crate) fn with_menu(self, menu: MenuId) -> RowItem {
        let menu = Some(menu);
        RowItem { menu, ..self }
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct OverflowRowProps {
    pub items: Vec<RowItem>,
    pub open_menu: Option<MenuId>,
}

const MENU_ID: &str = "menu";

#[component]
pub(crate) fn OverflowRow(props: &OverflowRowProps) -> Html {
    let context = use_app_context();
    let row = use_node_ref();
    let moved = use_overflow(row.clone(), &props.items);
    let in_menu = props.items.iter().filter(|item| moved.contains(&item.id));
    let is_menu_open = props.open_menu.is_some_and(|open| {
        open == MenuId::Toolbar || in_menu.clone().any(|item| item.menu == Some(open))
    });
    let toggle_menu = Intent::Menu((!is_menu_open).then_some(MenuId::Toolbar));
    let has_open_menu = props.open_menu.is_some_and(|menu| menu != MenuId::Main);
    let class = classes!("tools", has_open_menu.then_some("menu-open"));
    html! {
        <nav {class} aria-label={context.t(key!("tools.label"))} data-testid="tools" ref={row}>
            for item in &props.items {
                <div key={item.id} class="row-item" data-item={item.id}>{ item.content.clone() }</div>
            }
            <div class="menu" data-item={MENU_ID} data-testid="tools-menu">
                <Button id="more-tools" class="quiet more-tools" intent={toggle_menu} label={context.t(key!("tools.more"))}
                    expanded={is_menu_open}>
                    { outline_icon(Icon::More) }
                </Button>
                if is_menu_open {
                    <div class="menu-list">{ for in_menu.map(|item| item.content.clone()) }</div>
                }
            </div>
        </nav>
    }
}

/// Keeps `row` fitted to its width, and returns the ids of the items that belong in the menu.
#[hook]
fn use_overflow(row: NodeRef, items: &[RowItem]) -> UseStateHandle<Vec<&'static str>> {
    let size = use_size(row.clone());
    let moved = use_state_eq(Vec::new);
    let last_fitted = use_mut_ref(|| None);
    let mut order: Vec<_> = items
        .iter()
        .rev()
        .map(|item| (item.id, item.priority))
        .collect();
    order.sort_by_key(|&(_, priority)| priority);
    let set_moved = moved.setter();
    use_effect(move || {
        let Some(row) = row.cast::<Element>() else {
            return;
        };
        // Measuring forces a layout, which is too slow for every render.
        let inputs = Some((size, row.text_content()));
        if last_fitted.replace(inputs.clone()) != inputs {
            set_moved.set(fit(&row, &order));
        }
    });
    moved
}

/// Hides items in the given order until the others fit, and returns their ids. It changes the DOM
/// directly, so that the browser paints none of the attempts.
fn fit(row: &Element, order: &[(&'static str, Priority)]) -> Vec<&'static str> {
    let set_hidden = |id: &str, hidden: bool| {
        if let Ok(Some(item)) = row.query_selector(&format!("[data-item={id}]")) {
            item.toggle_attribute_with_force("hidden", hidden)
                .expect("the attribute's name is valid");
        }
    };
    set_hidden(MENU_ID, true);
    for (id, _) in order {
        set_hidden(id, false);
    }
    let mut moved = Vec::new();
    for &(id, priority) in order {
        if priority == Priority::Pinned || row.scroll_width() <= row.client_width() {
            break;
        }
        set_hidden(MENU_ID, false);
        set_hidden(id, true);
        moved.push(id);
    }
    moved
}
