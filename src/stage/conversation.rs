//! The buttons that lie over the stage in manual mode.

use quorate_render::geometry::Rect;
use quorate_render::stage::conversation::{FONT_SIZE, Target};
use quorate_session::Intent;
use yew::prelude::*;

use super::hooks::use_placement;
use crate::context::Button;
use crate::waiting_list::action_id;
use crate::widgets::color_class;

#[derive(PartialEq, Properties)]
pub(super) struct ConversationProps {
    pub targets: Vec<Target>,
    /// The stage's pixels per unit.
    pub scale: f64,
}

#[component]
pub(super) fn Conversation(props: &ConversationProps) -> Html {
    html! {
        <div class="conversation" data-testid="conversation">
            for target in &props.targets {
                <TargetButton key={action_id(target.action)} target={target.clone()} scale={props.scale} />
            }
        </div>
    }
}

#[derive(PartialEq, Properties)]
struct TargetButtonProps {
    target: Target,
    scale: f64,
}

#[component]
fn TargetButton(props: &TargetButtonProps) -> Html {
    let target = &props.target;
    let scale = props.scale;
    let Rect { w, h, .. } = target.bounds;
    let bounds = Rect::from_center(target.bounds.center() * scale, w * scale, h * scale);
    let root = use_placement(bounds, FONT_SIZE * scale);
    let class = color_class(target.color);
    html! {
        <div ref={root}>
            <Button id={format!("target-{}", action_id(target.action))} {class}
                intent={Intent::ApplyAction(target.action)} hint={target.description.clone()}>
                if let Some(route) = &target.route { <b>{ route }</b> }
                <span>{ &target.label }</span>
            </Button>
        </div>
    }
}
