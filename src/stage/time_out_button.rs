//! The button that offers the ending in which nothing is repaired, on a waiting client whose card has no
//! other buttons.

use quorate_core::key;
use quorate_render::geometry::Rect;
use quorate_render::text_metrics::text_width;
use quorate_session::Intent;
use quorate_session::suggestion::FilledButton;
use yew::prelude::*;

use super::hooks::use_placement;
use crate::context::{Button, use_app_context};
use crate::widgets::icons::{Icon, outline_icon};

/// In the stage's units.
const FONT_SIZE: f64 = 12.5;

#[derive(PartialEq, Properties)]
pub(super) struct TimeOutButtonProps {
    /// Position in the stage's units.
    pub bounds: Rect,
    /// The stage's pixels per unit.
    pub scale: f64,
    pub filled: Option<FilledButton>,
}

#[component]
pub(super) fn TimeOutButton(props: &TimeOutButtonProps) -> Html {
    let context = use_app_context();
    let TimeOutButtonProps {
        bounds,
        scale,
        filled,
    } = *props;
    let is_filled = matches!(
        filled,
        None | Some(FilledButton::FirstOfEachClient | FilledButton::TimeOut)
    );
    let label = context.t(key!("hold.time_out"));
    let has_room_for_label = text_width(label, FONT_SIZE) <= bounds.w;
    let bounds = Rect::from_center(bounds.center() * scale, bounds.w * scale, bounds.h * scale);
    let root = use_placement(bounds, FONT_SIZE * scale);
    html! {
        <div class="time-out" data-testid="hold" ref={root}>
            <Button id="hold-time-out" class={classes!(is_filled.then_some("primary"))}
                intent={Intent::Play(true)} {label}>
                if has_room_for_label { { label } } else { { outline_icon(Icon::Play) } }
            </Button>
        </div>
    }
}
