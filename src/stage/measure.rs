//! Measures element sizes and font sizes.

use std::cell::Cell;
use std::rc::Rc;

use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::{Element, ResizeObserver};
use yew::prelude::*;

/// Returns an element's font size relative to the default. It is larger on a large screen.
pub fn font_scale(element: Option<&Element>) -> f64 {
    const BASE_FONT_PX: f64 = 15.0;
    // Used before mounting and in server-side rendering.
    const FALLBACK_FONT_PX: f64 = 16.0;
    let size = element.and_then(|element| {
        let style = gloo::utils::window().get_computed_style(element);
        let size = style.ok()??.get_property_value("font-size").ok()?;
        // A hidden iframe may have no computed font size.
        Some(js_sys::parse_float(&size)).filter(|size| size.is_finite())
    });
    (size.unwrap_or(FALLBACK_FONT_PX) / BASE_FONT_PX).clamp(0.8, 2.5)
}

/// Observes an element's size until dropped.
struct SizeObserver {
    observer: ResizeObserver,
    // Must live as long as the observer.
    _on_change: Closure<dyn FnMut()>,
}

impl Drop for SizeObserver {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}

fn size_of(element: &Element) -> (f64, f64) {
    (
        f64::from(element.client_width()),
        f64::from(element.client_height()),
    )
}

/// Returns the element's size in CSS pixels, or `None` before it is mounted.
#[hook]
pub fn use_size(node: NodeRef) -> Option<(f64, f64)> {
    let size = use_state(|| None);
    let set = size.setter();
    use_effect_with(node, move |node| {
        let size_observer = node.cast::<Element>().and_then(|element| {
            let last = Rc::new(Cell::new(size_of(&element)));
            set.set(Some(last.get()));
            let watched = element.clone();
            let on_change = Closure::<dyn FnMut()>::new(move || {
                let current = size_of(&watched);
                if last.replace(current) != current {
                    set.set(Some(current));
                }
            });
            let observer = ResizeObserver::new(on_change.as_ref().unchecked_ref()).ok()?;
            observer.observe(&element);
            Some(SizeObserver {
                observer,
                _on_change: on_change,
            })
        });
        move || drop(size_observer)
    });
    *size
}
