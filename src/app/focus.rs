//! Focus restoration. When a render removes the focused element, the focus moves to its replacement
//! instead of falling back to `<body>`.

use std::cell::RefCell;
use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::{document, window};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, HtmlElement, MouseEvent};

/// The last focused element, with the test ids of itself and its ancestors, innermost first.
struct Kept {
    element: Element,
    names: Vec<String>,
}

#[derive(Clone, Default)]
pub(super) struct Focus(Rc<RefCell<Option<Kept>>>);

const NAME: &str = "data-testid";

impl Focus {
    pub(super) fn listen(&self) -> [EventListener; 3] {
        let kept = self.0.clone();
        let focus = EventListener::new(&document(), "focusin", move |event| {
            *kept.borrow_mut() = element(event).map(|element| Kept {
                names: names(&element),
                element,
            });
        });
        // A press elsewhere abandons the element, even if nothing else takes the focus.
        let early = EventListenerOptions::run_in_capture_phase();
        let kept = self.0.clone();
        let press =
            EventListener::new_with_options(&document(), "pointerdown", early, move |event| {
                let at = element(event);
                kept.borrow_mut()
                    .take_if(|kept| !kept.element.contains(at.as_deref()));
            });
        // Blur a button after a mouse click, or Space would press it again instead of toggling
        // playback. Keyboard clicks have `detail == 0` and keep the focus. This runs in the capture
        // phase because the click handler may remove the button.
        let kept = self.0.clone();
        let click = EventListener::new_with_options(&document(), "click", early, move |event| {
            let by_mouse = event
                .dyn_ref::<MouseEvent>()
                .is_some_and(|event| event.detail() > 0);
            if !by_mouse {
                return;
            }
            let target = element(event);
            // A clicked node would capture the arrow keys, which should step through the run.
            let stage = target
                .as_ref()
                .and_then(|el| el.closest(".stage").ok().flatten());
            if let Some(stage) = stage.and_then(|stage| stage.dyn_into::<HtmlElement>().ok()) {
                stage.focus().unwrap_or_default();
            }
            let button = target.and_then(|el| el.closest("button, summary").ok().flatten());
            if let Some(button) = button.and_then(|button| button.dyn_into::<HtmlElement>().ok()) {
                kept.take();
                button.blur().unwrap_or_default();
            }
        });
        [focus, press, click]
    }

    /// Restores the focus if the last render removed or hid the focused element.
    pub(super) fn keep(&self) {
        let nowhere = document()
            .active_element()
            .is_none_or(|active| active.tag_name() == "BODY");
        if !nowhere || !self.0.borrow().as_ref().is_some_and(Kept::is_gone) {
            return;
        }
        // Release the borrow first: `focus()` fires `focusin` synchronously.
        let kept = self.0.take();
        let next = kept.and_then(|kept| kept.names.iter().find_map(|name| heir(name)));
        if let Some(next) = next {
            next.focus().unwrap_or_default();
        }
    }
}

/// Blurs the focused element unless it is inside the stage, so that Enter reaches the global
/// handler, which confirms the node selection.
pub(super) fn leave_for_the_page() {
    let active = document().active_element();
    let active = active.and_then(|active| active.dyn_into::<HtmlElement>().ok());
    if let Some(active) = active
        && matches!(active.closest(".stage"), Ok(None))
    {
        active.blur().unwrap_or_default();
    }
}

impl Kept {
    fn is_gone(&self) -> bool {
        !is_seen(&self.element)
    }
}

fn element(event: &Event) -> Option<Element> {
    event.target()?.dyn_into().ok()
}

fn names(element: &Element) -> Vec<String> {
    let named = |element: &Element| element.closest(&format!("[{NAME}]")).ok().flatten();
    let outwards = std::iter::successors(named(element), |inner| named(&inner.parent_element()?));
    let names = outwards.filter_map(|el| el.get_attribute(NAME));
    // The root is too broad to be a useful fallback.
    names.take_while(|name| name != "run").collect()
}

fn is_seen(element: &Element) -> bool {
    let style = window().get_computed_style(element).ok().flatten();
    let visibility = style.and_then(|style| style.get_property_value("visibility").ok());
    element.get_bounding_client_rect().width() > 0.0 && visibility.is_some_and(|it| it == "visible")
}

/// Returns the first focusable element that has the given test id or is inside such an element.
fn heir(name: &str) -> Option<HtmlElement> {
    let selector = ["", " button", " input", " select"]
        .map(|within| format!("[{NAME}=\"{name}\"]{within}"))
        .join(",");
    let found = document().query_selector_all(&selector).ok()?;
    let found = (0..found.length()).filter_map(|at| found.get(at)?.dyn_into::<HtmlElement>().ok());
    let able = |el: &HtmlElement| {
        el.tab_index() >= 0 && is_seen(el) && el.get_attribute("aria-disabled").is_none()
    };
    let mut able = found.filter(able);
    able.next()
}
