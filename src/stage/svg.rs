//! Converts shapes to SVG elements, colored by the style sheet.

use std::rc::Rc;

use quorate_render::picture::{ColorToken, Shape};
use quorate_render::stage::{GroupKind, ShapeGroup};
use yew::prelude::*;

#[derive(PartialEq, Properties)]
pub(crate) struct ShapeGroupsProps {
    pub groups: Rc<Vec<ShapeGroup>>,
}

/// Renders groups of shapes. As a component, it re-renders only when they change.
#[component]
pub(crate) fn ShapeGroups(props: &ShapeGroupsProps) -> Html {
    html! { <g>{ for props.groups.iter().map(draw_group) }</g> }
}

pub(crate) fn draw_group(group: &ShapeGroup) -> Html {
    let class = group.kind.class_name();
    let shapes = group.shapes.iter().map(draw);
    let is_tally = matches!(group.kind, GroupKind::Tally | GroupKind::Quorum);
    html! { <g {class} data-testid={is_tally.then_some("tally")}>{ for shapes }</g> }
}

pub fn draw(shape: &Shape) -> Html {
    match shape {
        Shape::Path(outline, paint) => {
            let has_stroke = paint.stroke != ColorToken::None;
            html! {
                <path d={outline.svg_path()} fill={paint.fill.css()} stroke={has_stroke.then(|| paint.stroke.css())}
                    stroke-width={has_stroke.then(|| format_coord(paint.stroke_width))}
                    stroke-dasharray={(!paint.dashes.is_empty()).then(|| paint.dash_array())}
                    stroke-linecap={paint.round_caps.then_some("round")}
                    opacity={(paint.opacity < 1.0).then(|| format!("{:.2}", paint.opacity))} />
            }
        }
        Shape::Text {
            position,
            text,
            style,
        } => {
            let has_halo = style.halo > 0.0;
            html! {
                <text x={format_coord(position.x)} y={format_coord(position.y)} font-size={format_coord(style.size)}
                    text-anchor={style.anchor.svg_name()} fill={style.color.css()}
                    font-weight={style.bold.then_some("600")} stroke={has_halo.then(|| ColorToken::Background.css())}
                    stroke-width={has_halo.then(|| format_coord(style.halo))} paint-order={has_halo.then_some("stroke")}>
                    { text }
                </text>
            }
        }
    }
}

/// Formats a coordinate with one decimal, which is finer than is visible.
pub fn format_coord(value: f64) -> String {
    format!("{value:.1}")
}
