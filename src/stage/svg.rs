//! Converts shapes to SVG elements, colored by the style sheet.

use std::rc::Rc;

use quorate_render::picture::{Ink, Shape};
use quorate_render::stage::{Group, Kind};
use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub struct DrawnProps {
    pub groups: Rc<Vec<Group>>,
}

/// Renders groups of shapes. As a component, it re-renders only when they change.
#[component]
pub fn Drawn(props: &DrawnProps) -> Html {
    html! { <g>{ for props.groups.iter().map(draw_group) }</g> }
}

pub fn draw_group(group: &Group) -> Html {
    // Hidden from screen readers, which get the same information as text elsewhere.
    let is_aside = matches!(group.kind, Kind::Trouble | Kind::Chart | Kind::Commit);
    html! {
        <g class={group.kind.name()} aria-hidden={is_aside.then_some("true")}>
            { for group.shapes.iter().map(draw) }
        </g>
    }
}

pub fn draw(shape: &Shape) -> Html {
    let faint = |opacity: f64| (opacity < 1.0).then(|| format!("{opacity:.2}"));
    match shape {
        Shape::Drawn(outline, paint) => {
            let is_lined = paint.stroke != Ink::None;
            html! {
                <path d={outline.path()} fill={paint.fill.css()} stroke={is_lined.then(|| paint.stroke.css())}
                    stroke-width={is_lined.then(|| num(paint.width))}
                    stroke-dasharray={(!paint.dashes.is_empty()).then(|| paint.dash_array())}
                    stroke-linecap={paint.round.then_some("round")} opacity={faint(paint.opacity)} />
            }
        }
        Shape::Text { at, text, style } => {
            let has_halo = style.halo > 0.0;
            html! {
                <text x={num(at.x)} y={num(at.y)} font-size={num(style.size)} text-anchor={style.anchor.name()}
                    fill={style.ink.css()} font-weight={style.bold.then_some("600")}
                    stroke={has_halo.then(|| Ink::Paper.css())} stroke-width={has_halo.then(|| num(style.halo))}
                    paint-order={has_halo.then_some("stroke")} opacity={faint(style.opacity)}>{ text }</text>
            }
        }
    }
}

/// Formats a coordinate with one decimal, which is finer than is visible.
pub fn num(value: f64) -> String {
    format!("{value:.1}")
}
