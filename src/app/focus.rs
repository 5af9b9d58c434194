//! Focus restoration. When a render removes the focused element, the focus moves to its replacement
//! instead of falling back to `<body>`.

use std::cell::RefCell;
use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions};
use gloo::utils::{document, window};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, HtmlElement, MouseEvent};

use crate::browser::dom;

/// The last focused element, with the test ids of itself and its ancestors, innermost first.
struct LastFocus {
    element: Element,
    test_ids: Vec<String>,
}

#[derive(Clone, Default)]
pub(super) struct FocusTracker(Rc<RefCell<Option<LastFocus>>>);

const TEST_ID_ATTRIBUTE: &str = "data-testid";

impl FocusTracker {
    pub(super) fn listen(&self) -> [EventListener; 3] {
        let last = self.0.clone();
        let focus = EventListener::new(&document(), "focusin", move |event| {
            *last.borrow_mut() = element(event).map(|element| LastFocus {
                test_ids: test_ids(&element),
                element,
            });
        });
        // Forget the element when the user presses elsewhere, even if nothing else takes the focus.
        let capture = EventListenerOptions::run_in_capture_phase();
        let last = self.0.clone();
        let press =
            EventListener::new_with_options(&document(), "pointerdown", capture, move |event| {
                let target = element(event);
                last.borrow_mut()
                    .take_if(|last| !last.element.contains(target.as_deref()));
            });
        // Blur a button after a mouse click, or Space would press it again instead of toggling
        // playback. Keyboard clicks have `detail == 0` and keep the focus. This runs in the capture
        // phase because the click handler may remove the button.
        let last = self.0.clone();
        let click = EventListener::new_with_options(&document(), "click", capture, move |event| {
            let by_mouse = event
                .dyn_ref::<MouseEvent>()
                .is_some_and(|event| event.detail() > 0);
            if !by_mouse {
                return;
            }
            let target = element(event);
            // Also blur a clicked node. Otherwise it would capture the arrow keys, which should
            // step through the run.
            let stage = target
                .as_ref()
                .filter(|element| element.tag_name() != "TEXTAREA")
                .and_then(|element| element.closest(".stage").ok().flatten());
            if let Some(stage) = stage.and_then(|stage| stage.dyn_into::<HtmlElement>().ok()) {
                stage.focus().unwrap_or_default();
            }
            let button =
                target.and_then(|element| element.closest("button, summary").ok().flatten());
            if let Some(button) = button.and_then(|button| button.dyn_into::<HtmlElement>().ok()) {
                last.take();
                button.blur().unwrap_or_default();
            }
        });
        [focus, press, click]
    }

    /// Restores the focus if the last render removed or hid the focused element.
    pub(super) fn restore(&self) {
        // An element that has just been hidden stays active until the browser's next frame.
        let is_unfocused = document().active_element().is_none_or(|active| {
            active.tag_name() == "BODY" || matches!(active.closest("[hidden]"), Ok(Some(_)))
        });
        let is_gone = |last: &LastFocus| !is_visible(&last.element);
        if !is_unfocused || !self.0.borrow().as_ref().is_some_and(is_gone) {
            return;
        }
        // Release the borrow first: `focus()` fires `focusin` synchronously.
        let last = self.0.take();
        let next = last.and_then(|last| {
            last.test_ids
                .iter()
                .find_map(|test_id| find_focusable(test_id))
        });
        if let Some(next) = next {
            next.focus().unwrap_or_default();
        }
    }
}

/// Blurs the focused element unless it is inside the stage, so that Enter reaches the global
/// handler, which confirms the node selection.
pub(super) fn blur_outside_stage() {
    let active = document().active_element();
    let active = active.and_then(|active| active.dyn_into::<HtmlElement>().ok());
    if let Some(active) = active
        && matches!(active.closest(".stage"), Ok(None))
    {
        active.blur().unwrap_or_default();
    }
}

fn element(event: &Event) -> Option<Element> {
    event.target()?.dyn_into().ok()
}

fn test_ids(element: &Element) -> Vec<String> {
    let closest_with_id = |element: &Element| {
        element
            .closest(&format!("[{TEST_ID_ATTRIBUTE}]"))
            .ok()
            .flatten()
    };
    let ancestors = std::iter::successors(closest_with_id(element), |inner| {
        closest_with_id(&inner.parent_element()?)
    });
    let names = ancestors.filter_map(|element| element.get_attribute(TEST_ID_ATTRIBUTE));
    // Exclude the app's root element, which is too broad to be a useful place for the focus.
    names.take_while(|test_id| test_id != "run").collect()
}

fn is_visible(element: &Element) -> bool {
    let style = window().get_computed_style(element).ok().flatten();
    let visibility = style.and_then(|style| style.get_property_value("visibility").ok());
    element.get_bounding_client_rect().width() > 0.0
        && visibility.is_some_and(|value| value == "visible")
}

/// Returns the first focusable element that has the given test id or is inside such an element.
fn find_focusable(test_id: &str) -> Option<HtmlElement> {
    let selector = ["", " button", " input", " select"]
        .map(|descendant| format!("[{TEST_ID_ATTRIBUTE}=\"{test_id}\"]{descendant}"))
        .join(",");
    let focusable = |element: &HtmlElement| {
        element.tab_index() >= 0
            && is_visible(element)
            && element.get_attribute("aria-disabled").is_none()
    };
    dom::query_all(&selector).find(focusable)
}
