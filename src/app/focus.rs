//! The keyboard focus.
//!
//! A control that is used with the pointer gives up the focus, so that the next key is a shortcut. Only
//! a text field keeps it. A control that is used with the keyboard keeps the focus, and if a render
//! removes it, the focus moves to its replacement instead of falling back to `<body>`. An element that
//! nothing replaces names the control that opened it in `data-opener`.
//!
//! A new [passage](crate::widgets::passage) comes before any replacement, so that the user reads it before
//! pressing anything. When the passage is removed, the focus goes back to where it came from.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use gloo::events::{EventListener, EventListenerOptions};
use gloo::timers::callback::Timeout;
use gloo::utils::{document, window};
use js_sys::{Function, Object, Reflect};
use wasm_bindgen::JsCast;
use web_sys::{Element, Event, HtmlElement, KeyboardEvent, PointerEvent};

use super::announcements::LiveRegion;
use super::listen;
use super::passages::{self, Passages};
use crate::browser::{crash, dom, prefs, url};

/// The last focused element, with the test ids of itself and its ancestors and their openers,
/// innermost first. A passage has those of the element that had the focus before it.
struct LastFocus {
    element: Element,
    test_ids: Vec<String>,
}

#[derive(Clone, Default)]
pub(super) struct FocusTracker {
    last: Rc<RefCell<Option<LastFocus>>>,
    /// The pointer has been pressed more recently than a key.
    is_pointer_in_use: Rc<Cell<bool>>,
    /// The last press of the pointer, or move of the focus, was within the side panel.
    is_in_panel: Rc<Cell<bool>>,
    passages: Rc<RefCell<Passages>>,
    announcer: LiveRegion,
}

const TEST_ID_ATTRIBUTE: &str = "data-testid";
/// Lists test ids, of which the first that can take the focus gets it.
const OPENER_ATTRIBUTE: &str = "data-opener";

/// Marks `<html>` while the side panel would cover the focused control.
const COVERED_FLAG: &str = "data-focus-under-panel";

/// Selects the elements that take the focus on a click, other than text fields and drop-down lists.
const CLICKABLE_CONTROLS: &str =
    "a, button, summary, [type=checkbox], [type=radio], [type=range], [tabindex='0']:not(textarea)";

/// Selects the elements that give the focus to a field when they are tapped.
const FIELDS: &str = "input, textarea, label";

impl FocusTracker {
    pub(super) fn new(announcer: LiveRegion) -> FocusTracker {
        FocusTracker {
            announcer,
            ..FocusTracker::default()
        }
    }

    pub(super) fn listen(&self) -> [EventListener; 6] {
        let tracker = self.clone();
        let focus = EventListener::new(&document(), "focusin", move |event| {
            tracker.note_place(event);
            let previous = tracker.last.take();
            *tracker.last.borrow_mut() = element(event).map(|element| LastFocus {
                test_ids: if is_passage(&element) {
                    previous.map(|last| last.test_ids).unwrap_or_default()
                } else {
                    test_ids(&element)
                },
                element,
            });
        });
        // Forget the element when the user presses elsewhere, even if nothing else takes the focus.
        let capture = EventListenerOptions::run_in_capture_phase();
        let tracker = self.clone();
        let press =
            EventListener::new_with_options(&document(), "pointerdown", capture, move |event| {
                tracker.is_pointer_in_use.set(true);
                dom::set_document_flag(COVERED_FLAG, false);
                tracker.note_place(event);
                let target = element(event);
                let mut last = tracker.last.borrow_mut();
                last.take_if(|last| !last.element.contains(target.as_deref()));
            });
        // Unlike a mouse, a finger need not move the focus. The field must apply its text before the tap
        // changes what that text refers to.
        let tap = EventListener::new_with_options(&document(), "pointerup", capture, |event| {
            let pointer = event.dyn_ref::<PointerEvent>();
            let is_on_field = element(event).is_some_and(|target| is_within(&target, FIELDS));
            if pointer.is_some_and(|pointer| pointer.pointer_type() != "mouse")
                && !is_on_field
                && let Some(field) = dom::query::<HtmlElement>("input:focus, textarea:focus")
            {
                field.blur().unwrap_or_default();
            }
        });
        // The capture phase precedes the control's handler, which may remove it or move the focus.
        let tracker = self.clone();
        let click = EventListener::new_with_options(&document(), "click", capture, move |event| {
            if let Some(target) = element(event).filter(|_| tracker.is_pointer_in_use.get()) {
                focus_enclosing_stage(&target);
                tracker.release(&target, CLICKABLE_CONTROLS);
            }
        });
        // Blurring a drop-down list on a click would close it, and no event says that it has closed.
        // The page gets no keys while the list is open, so the next key does.
        let tracker = self.clone();
        let key = EventListener::new_with_options(&document(), "keydown", capture, move |event| {
            let key = event.dyn_ref::<KeyboardEvent>().map(KeyboardEvent::key);
            let key = key.unwrap_or_default();
            if key != "Shift"
                && tracker.is_pointer_in_use.replace(false)
                && !matches!(key.as_str(), "Tab" | "ArrowUp" | "ArrowDown")
                && let Some(target) = element(event)
            {
                tracker.release(&target, "select");
            }
        });
        // A key can make a component render without the app. Space presses a button after this event.
        let tracker = self.clone();
        let key_up = EventListener::new(&document(), "keyup", move |_| {
            if crash::has_panicked() {
                return;
            }
            let tracker = tracker.clone();
            let after_render = move || {
                listen::handle_queued_messages();
                tracker.settle();
                uncover_focus();
            };
            Timeout::new(0, after_render).forget();
        });
        [focus, press, tap, click, key, key_up]
    }

    fn note_place(&self, event: &Event) {
        let is_in_panel = element(event).is_some_and(|target| is_within(&target, ".side-panel"));
        self.is_in_panel.set(is_in_panel);
    }

    /// Directs Page Up and Page Down to the side panel if the user is working in it, so that the browser
    /// scrolls it. Returns `false` if the key is left to the run, which the sequence diagram follows.
    pub(super) fn scroll_panel(&self, key: &str) -> bool {
        if !matches!(key, "PageUp" | "PageDown") || !self.is_in_panel.get() {
            return false;
        }
        let selector = ".side-panel:not([data-panel=sequence]) .side-panel-body";
        let Some(body) = dom::query::<HtmlElement>(selector).filter(|body| is_visible(body)) else {
            return false;
        };
        if !body.contains(document().active_element().as_deref()) {
            body.focus().unwrap_or_default();
        }
        true
    }

    /// Takes the focus from the control around `target`, if there is one that matches `selector`.
    fn release(&self, target: &Element, selector: &str) {
        if let Ok(Some(control)) = target.closest(selector) {
            self.last
                .borrow_mut()
                .take_if(|last| last.element == control);
            // Also for an SVG element, which has the same method.
            let control: HtmlElement = control.unchecked_into();
            control.blur().unwrap_or_default();
        }
    }

    /// Gives the focus a place after a render, and announces the passages that do not get it.
    pub(super) fn settle(&self) {
        let changes = self.passages.borrow_mut().take_changes();
        let mut changes = changes.iter().peekable();
        match changes.next_if(|change| can_take_focus(&change.element)) {
            Some(change) => focus(&change.element),
            None => self.restore(),
        }
        let news: String = changes.map(|change| change.news.as_str()).collect();
        self.announcer.say(&news);
    }

    /// Restores the focus if the last render removed or hid the focused element.
    fn restore(&self) {
        // An element that has just been hidden stays active until the browser's next frame.
        let is_unfocused = document()
            .active_element()
            .is_none_or(|active| active.tag_name() == "BODY" || is_within(&active, "[hidden]"));
        // Release the borrow first: `focus()` fires `focusin` synchronously.
        let test_ids = match &*self.last.borrow() {
            Some(last) if is_unfocused && !is_visible(&last.element) => last.test_ids.clone(),
            _ => return,
        };
        let next = test_ids.iter().find_map(|test_id| find_focusable(test_id));
        let next = next.or_else(|| find_visible(passages::SELECTOR));
        // Without test ids, the focus came from nowhere.
        match next.or_else(|| find_visible("main").filter(|_| !test_ids.is_empty())) {
            Some(next) => focus(&next),
            None => *self.last.borrow_mut() = None,
        }
    }
}

/// Returns whether `passage` may take the focus from where it is.
fn can_take_focus(passage: &Element) -> bool {
    // A frame must not take the keys of the page around it.
    if !passage.has_attribute("tabindex") || url::is_framed() && document().has_focus() != Ok(true)
    {
        return false;
    }
    document().active_element().is_none_or(|active| {
        let is_control = !is_passage(&active) && active.matches("body, main") != Ok(true);
        active != *passage && !(is_control && is_visible(&active))
    })
}

fn is_passage(element: &Element) -> bool {
    element.matches(passages::SELECTOR) == Ok(true)
}

/// Focuses `element`, and scrolls to it if it is a control. Scrolling to text could push the picture
/// that it describes off a small screen, but the lowest has room for only one of them.
fn focus(element: &HtmlElement) {
    let options = Object::new();
    let stays = element.tab_index() < 0 && !prefs::media_matches(prefs::LOW_SCREEN_QUERY);
    let focused = Reflect::set(&options, &"preventScroll".into(), &stays.into())
        .and_then(|_| Reflect::get(element, &"focus".into()))
        .and_then(|method| method.unchecked_into::<Function>().call1(element, &options));
    focused.unwrap_or_default();
}

/// Makes the side panel give way if it lies over the focused control, as it can on a small screen.
fn uncover_focus() {
    let is_covered = || {
        let control =
            dom::query::<Element>(".workspace :focus-visible:not([tabindex='-1'], .side-panel *)")?;
        let control = control.get_bounding_client_rect();
        let panel = dom::query::<Element>(".side-panel")?.get_bounding_client_rect();
        let (x, y) = (
            control.x() + control.width() / 2.0,
            control.y() + control.height() / 2.0,
        );
        Some(
            (panel.left()..panel.right()).contains(&x)
                && (panel.top()..panel.bottom()).contains(&y),
        )
    };
    dom::set_document_flag(COVERED_FLAG, is_covered() == Some(true));
}

/// Blurs the focused control, so that Enter and a clicker's keys reach the global handler. Within the
/// stage, only a button, a node or a client loses the focus.
pub(super) fn blur_control() {
    if let Some(active) = document().active_element()
        && (is_within(&active, "button, [role=button]") || !is_within(&active, ".stage"))
    {
        // Also for an SVG element, which has the same method.
        active
            .unchecked_into::<HtmlElement>()
            .blur()
            .unwrap_or_default();
    }
}

/// Blurs a control of the presenter's bar that was focused by a click. Only the keyboard's focus should keep
/// the bar on screen.
pub(super) fn blur_clicked_presenter_control() {
    let clicked = document().query_selector(".presenter-bar :focus:not(:focus-visible)");
    if let Ok(Some(_)) = clicked {
        blur_control();
    }
}

/// Focuses the stage if `target` is part of its drawing. A press there does not move the focus by itself.
fn focus_enclosing_stage(target: &Element) {
    if target.tag_name() != "TEXTAREA"
        && let Ok(Some(stage)) = target.closest(".stage")
        && let Ok(stage) = stage.dyn_into::<HtmlElement>()
    {
        focus(&stage);
    }
}

fn element(event: &Event) -> Option<Element> {
    event.target()?.dyn_into().ok()
}

fn is_within(element: &Element, selector: &str) -> bool {
    matches!(element.closest(selector), Ok(Some(_)))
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
    let lists = ancestors.flat_map(|element| {
        [TEST_ID_ATTRIBUTE, OPENER_ATTRIBUTE].map(|name| element.get_attribute(name))
    });
    let lists: Vec<String> = lists.flatten().collect();
    let names = lists.iter().flat_map(|list| list.split(' '));
    // Exclude the app's root element, which is too broad to be a useful place for the focus.
    names
        .take_while(|test_id| *test_id != "run")
        .map(str::to_owned)
        .collect()
}

pub(super) fn is_visible(element: &Element) -> bool {
    let style = window().get_computed_style(element).ok().flatten();
    let visibility = style.and_then(|style| style.get_property_value("visibility").ok());
    element.get_bounding_client_rect().width() > 0.0
        && visibility.is_some_and(|value| value == "visible")
}

/// Returns the first passage, or else the first focusable element, that has the given test id or is inside
/// such an element.
fn find_focusable(test_id: &str) -> Option<HtmlElement> {
    let passage = format!("[{TEST_ID_ATTRIBUTE}=\"{test_id}\"] {}", passages::SELECTOR);
    let selector = ["", " button", " input", " select"]
        .map(|descendant| format!("[{TEST_ID_ATTRIBUTE}=\"{test_id}\"]{descendant}"))
        .join(",");
    let focusable = |element: &HtmlElement| {
        element.tab_index() >= 0
            && is_visible(element)
            && element.get_attribute("aria-disabled").is_none()
    };
    // A node of the stage is an SVG element, which has the same methods.
    let mut controls = dom::query_all::<Element>(&selector).map(JsCast::unchecked_into);
    find_visible(&passage).or_else(|| controls.find(focusable))
}

fn find_visible(selector: &str) -> Option<HtmlElement> {
    dom::query_all::<HtmlElement>(selector).find(|element| is_visible(element))
}
