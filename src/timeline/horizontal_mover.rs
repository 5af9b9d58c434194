//! Moves an element horizontally on every frame, cheaply.
//!
//! Setting `transform` makes the browser recompute all compositing layers. Seeking in a paused Web
//! Animation leaves the layers intact and costs about a quarter as much.

use js_sys::{Array, Function, Object, Reflect};
use wasm_bindgen::JsCast;
use web_sys::{Animation, HtmlElement};

/// Wider than any screen. One millisecond of the animation is one pixel.
const MAX_OFFSET_PX: u32 = 32_768;

pub(crate) struct HorizontalMover {
    animation: Animation,
}

impl HorizontalMover {
    /// Returns `None` if the browser lacks the Web Animations API.
    pub(crate) fn new(element: HtmlElement) -> Option<HorizontalMover> {
        let transforms = Array::of2(
            &"translateX(0)".into(),
            &format!("translateX({MAX_OFFSET_PX}px)").into(),
        );
        let keyframes = Object::new();
        Reflect::set(&keyframes, &"transform".into(), &transforms).ok()?;
        // web-sys exposes `Element.animate` only as an unstable API.
        let animate: Function = Reflect::get(&element, &"animate".into())
            .ok()?
            .dyn_into()
            .ok()?;
        let animation: Animation = animate
            .call2(&element, &keyframes, &MAX_OFFSET_PX.into())
            .ok()?
            .dyn_into()
            .ok()?;
        animation.pause().ok()?;
        Some(HorizontalMover { animation })
    }

    /// Offsets the element `x` pixels to the right of its layout position.
    pub(crate) fn move_to(&self, x: f64) {
        self.animation.set_current_time(Some(x));
    }
}

impl Drop for HorizontalMover {
    fn drop(&mut self) {
        self.animation.cancel();
    }
}
