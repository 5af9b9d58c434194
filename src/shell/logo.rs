//! A small semicircular quorum gauge, which is also the logo.

use std::f64::consts::PI;

use quorate_render::geometry::{Point, at};
use yew::prelude::*;

/// Renders the logo: three of five segments filled.
pub fn mark() -> Html {
    seats(3, 5, "mark")
}

/// Renders a gauge with `filled` out of `of` segments filled.
pub fn seats(filled: u8, of: u8, class: &'static str) -> Html {
    const R: f64 = 10.0;
    const GAP: f64 = 0.12;
    let gap = if of > 1 { GAP } else { 0.0 };
    let seat = |number: u8| {
        let turn = |part: f64| PI * (1.0 + part / f64::from(of));
        let end = |turn: f64| Point::polar(at(13.0, 15.0), turn, R);
        let from = end(turn(number.into()) + gap / 2.0);
        let to = end(turn(f64::from(number) + 1.0) - gap / 2.0);
        let path = format!(
            "M{:.2} {:.2}A{R} {R} 0 0 1 {:.2} {:.2}",
            from.x, from.y, to.x, to.y
        );
        html! { <path key={number} d={path} class={classes!("seat", (number < filled).then_some("filled"))} /> }
    };
    html! { <svg {class} viewBox="0 0 26 18" aria-hidden="true">{ for (0..of).map(seat) }</svg> }
}
