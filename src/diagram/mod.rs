//! The space-time diagram. It appears twice: small, as the timeline under the stage, and full size,
//! where selecting an event highlights its causal past and future (the happens-before relation).

pub mod axis;
pub mod glide;
pub mod handle;
pub mod handlers;
pub mod lanes;
pub mod painter;
pub mod recorded_history;
pub mod timeline;

use quorate_core::i18n::{Lang, TextKey, render, span, t};
use quorate_core::{key, say};
use quorate_render::diagram::spacetime::Size;
use quorate_session::{Intent, Tool};
use yew::prelude::*;

use crate::context::{Button, use_page};
use crate::stage::StageHandle;
use crate::widgets::{filled_icons, icon};
use axis::{Axis, TimeAxis, use_axis};
pub use handle::DiagramHandle;
use handlers::{Grip, Handlers};
use painter::{Chosen, Told};
use recorded_history::RealLanes;
pub use timeline::TimelineView;

#[derive(Clone, PartialEq, Properties)]
pub struct DiagramProps {
    pub handle: DiagramHandle,
    pub stage: StageHandle,
    pub nodes: usize,
    pub clients: usize,
}

#[component]
pub fn DiagramView(props: &DiagramProps) -> Html {
    let page = use_page();
    let lang = page.lang;
    let grip = use_mut_ref(Grip::default);
    let handle = &props.handle;
    let Axis { root, inside, told } = use_axis(handle, Size::Large, props.nodes, props.clients);

    let handlers = Handlers {
        handle: handle.clone(),
        stage: props.stage.clone(),
        grip,
        on_intent: page.on_intent,
    };
    let pointer = |act: fn(&Handlers, &PointerEvent)| {
        let handlers = handlers.clone();
        Callback::from(move |event: PointerEvent| act(&handlers, &event))
    };
    let onkeydown = {
        let handlers = handlers.clone();
        Callback::from(move |event: KeyboardEvent| handlers.key(&event))
    };
    let ondblclick = {
        let handlers = handlers.clone();
        Callback::from(move |event: MouseEvent| handlers.double(&event))
    };
    html! {
        <section class="diagram" data-testid="diagram" aria-label={t(lang, key!("diagram.title"))}>
            { head(handle, &told, lang) }
            <div key="axis" class="timeline-axis diagram-axis" role="application" tabindex="0" data-testid="diagram-axis"
                aria-label={t(lang, key!("diagram.title"))} aria-describedby="diagram-words" ref={root}
                {onkeydown} onpointerdown={pointer(Handlers::press)} onpointermove={pointer(Handlers::move_to)}
                onpointerup={pointer(Handlers::release)} onpointercancel={pointer(Handlers::cancel)}
                onpointerleave={pointer(Handlers::leave)} {ondblclick}>
                { inside }
            </div>
            <RealLanes key="real" shown={told.real.clone()} />
            { words(&told, lang, &handlers) }
        </section>
    }
}

/// Renders the title and the filter and zoom controls.
fn head(handle: &DiagramHandle, told: &Told, lang: Lang) -> Html {
    let zoom = |id: &'static str, path, label, act: fn(&mut TimeAxis)| {
        let (label, handle) = (t(lang, label), handle.clone());
        html! {
            <button type="button" class="square" data-testid={id} title={label} aria-label={label}
                onclick={move |_| handle.turn(act)}>
                { icon(path) }
            </button>
        }
    };
    let fold = {
        let handle = handle.clone();
        move |_| handle.tell(|painter| painter.told.unfolded = !painter.told.unfolded)
    };
    html! {
        <div key="head" class="diagram-head">
            <h2 class="eyebrow">{ t(lang, key!("diagram.title")) }</h2>
            <div class="diagram-tools" role="toolbar" aria-label={t(lang, key!("diagram.tools"))}>
                if told.any_background {
                    <button type="button" class="small" data-testid="diagram-fold"
                        title={t(lang, key!("diagram.fold_hint"))} aria-pressed={(!told.unfolded).to_string()}
                        onclick={fold}>
                        { t(lang, key!("diagram.fold")) }
                    </button>
                }
                { kinds(handle, told, lang) }
                { zoom("diagram-out", filled_icons::MINUS, key!("stage.zoom_out"), |axis| axis.zoom(None, 2.0)) }
                { zoom("diagram-in", filled_icons::PLUS, key!("stage.zoom_in"), |axis| axis.zoom(None, 0.5)) }
                { zoom("diagram-fit", filled_icons::WIDE, key!("stage.zoom_fit"), TimeAxis::fit) }
                <Button id="diagram-close" wants={Intent::Use(Tool::Diagram)} icon={filled_icons::CLOSE}
                    label={t(lang, key!("diagram.close"))} class="square quiet" />
            </div>
        </div>
    }
}

/// Renders the message kind filter.
fn kinds(handle: &DiagramHandle, told: &Told, lang: Lang) -> Html {
    let hidden = &told.hidden;
    let label = match hidden.len() as u32 {
        0 => t(lang, key!("diagram.kinds")).to_owned(),
        count => render(&say!("diagram.kinds_hidden", count = count), lang),
    };
    let choice = |kind: TextKey| {
        let handle = handle.clone();
        let hide_or_show = move |_| {
            handle.tell(|painter| {
                let hidden = &mut painter.told.hidden;
                match hidden.iter().position(|known| *known == kind) {
                    Some(place) => drop(hidden.remove(place)),
                    None => hidden.push(kind),
                }
            });
        };
        html! {
            <label key={kind.name()} class="check">
                <input type="checkbox" data-testid={format!("kind-{kind}")}
                    checked={!hidden.contains(&kind)} onchange={hide_or_show} />
                <span>{ outline_of(t(lang, kind)) }</span>
            </label>
        }
    };
    html! {
        <details class="diagram-kinds" data-testid="diagram-kinds">
            <summary>{ label }</summary>
            <div class="diagram-kind-list">{ for told.kinds.iter().copied().map(choice) }</div>
        </details>
    }
}

/// Replaces each placeholder in a message template with an ellipsis.
fn outline_of(text: &str) -> String {
    let mut outline = String::new();
    let mut rest = text;
    while let Some((before, gap)) = rest.split_once('{') {
        outline.push_str(before);
        outline.push('…');
        rest = gap.split_once('}').map_or("", |(_, after)| after);
    }
    outline.push_str(rest);
    outline
}

/// Describes the selected event and its causal past and future, or shows a usage hint.
fn words(told: &Told, lang: Lang, handlers: &Handlers) -> Html {
    let handlers = handlers.clone();
    html! {
        <p key="words" class="diagram-words" id="diagram-words" aria-live="polite"
            data-testid="diagram-words">
            if let Some(Chosen { event, led, followed }) = &told.chosen {
                <>
                    <span class="diagram-event">
                        { span(event.at, lang) }
                        { " · " }
                        { render(&event.what, lang) }
                    </span>
                    <span class="diagram-led">
                        { render(&say!("diagram.led", count = *led as u32), lang) }
                    </span>
                    <span class="diagram-followed">
                        { render(&say!("diagram.followed", count = *followed as u32), lang) }
                    </span>
                    <button type="button" class="small" data-testid="diagram-go"
                        onclick={move |_| handlers.go_to_chosen()}>
                        { t(lang, key!("diagram.go")) }
                    </button>
                </>
            } else {
                <span class="soft">{ t(lang, key!("diagram.hint")) }</span>
            }
        </p>
    }
}

#[cfg(test)]
mod tests {
    use super::outline_of;

    #[test]
    fn the_gaps_of_a_text_stay_open() {
        assert_eq!(
            outline_of("vote for me, term {term}"),
            "vote for me, term …"
        );
        assert_eq!(outline_of("{ballot}: {what}?"), "…: …?");
        assert_eq!(outline_of("yes"), "yes");
    }
}
