//! Cross-fades the stage when a partition or a heal gives everything a new place.

use std::rc::Rc;

use quorate_render::stage::ShapeGroup;
use quorate_render::viewport::Viewport;
use yew::prelude::*;

use super::svg::draw;

/// The groups of the links, and those of the cluster.
type Layers = [Rc<Vec<ShapeGroup>>; 2];

/// Remembers the picture on the stage. While there is a `progress`, returns the last one from before,
/// which covers the stage less and less.
#[hook]
pub(super) fn use_fade(progress: Option<f64>, viewport: Viewport, layers: Layers) -> Html {
    let former = use_mut_ref(|| (viewport, layers.clone()));
    let Some(progress) = progress else {
        former.replace((viewport, layers));
        return Html::default();
    };
    let (viewport, layers) = former.borrow().clone();
    let opacity = format!("{:.2}", 1.0 - progress * progress * (3.0 - 2.0 * progress));
    html! {
        <svg class="picture former" viewBox={viewport.view_box()} {opacity} aria-hidden="true">
            <FormerPicture {layers} />
        </svg>
    }
}

#[derive(PartialEq, Properties)]
struct FormerPictureProps {
    layers: Layers,
}

#[component]
fn FormerPicture(props: &FormerPictureProps) -> Html {
    let groups = props.layers.iter().flat_map(|groups| groups.iter());
    groups.flat_map(|group| &group.shapes).map(draw).collect()
}
