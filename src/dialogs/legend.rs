//! The dialog that explains the marks of the stage, the sequence diagram, the timeline, the row of
//! requests and the top bar.

use quorate_core::i18n::{Lang, render, t};
use quorate_core::key;
use quorate_render::legend::{LegendEntry, legend};
use quorate_session::{Intent, Modal, Session};
use quorate_sim::scenario::file::LayoutName;
use quorate_view::cluster_sizes::{ClusterSizes, NODES_PARAM};
use quorate_view::request_row::EntryTone;
use yew::prelude::*;

use crate::shell::request_row::tone_class;
use crate::stage::draw_shape;
use crate::widgets::dialog::Dialog;
use crate::widgets::inline_markup;

/// `layout` is the one that the stage shows, and `sizes` are those in the top bar.
pub(crate) fn legend_dialog(
    session: &Session,
    layout: LayoutName,
    sizes: Option<ClusterSizes>,
) -> Html {
    let lang = session.lang();
    let open = *session.modal() == Modal::Legend;
    let shown = session.active_run().focused();
    let sections = open.then(|| legend(shown.run(), &shown.panels().cluster, layout));
    let entry = |LegendEntry { picture, meaning }: &LegendEntry| {
        html! {
            <li>
                <svg viewBox={format!("0 0 {} {}", picture.width, picture.height)} aria-hidden="true">
                    { for picture.shapes.iter().map(draw_shape) }
                </svg>
                <span>{ inline_markup(t(lang, *meaning)) }</span>
            </li>
        }
    };
    html! {
        <Dialog id="legend-dialog" {open} title={t(lang, key!("legend.title"))} close_intent={Intent::CloseHelp}>
            <div class="legend" tabindex="0">
                for section in sections.iter().flatten() {
                    <section>
                        <h3 class="eyebrow">{ t(lang, section.title) }</h3>
                        <ul>{ for section.entries.iter().map(entry) }</ul>
                    </section>
                }
                if open {
                    { requests_section(lang) }
                    { for sizes.map(|sizes| sizes_section(&sizes, lang)) }
                }
            </div>
        </Dialog>
    }
}

/// The row of requests is no picture, so its samples are elements with the same style.
fn requests_section(lang: Lang) -> Html {
    let tones = [
        (EntryTone::Current, key!("legend.request.current")),
        (EntryTone::Done, key!("legend.request.done")),
        (EntryTone::Pending, key!("legend.request.pending")),
        (EntryTone::Failed, key!("legend.request.failed")),
    ];
    html! {
        <section>
            <h3 class="eyebrow">{ t(lang, key!("legend.requests")) }</h3>
            <ul>
                for (tone, meaning) in tones {
                    <li>
                        <b class={classes!("request-sample", tone_class(tone))} aria-hidden="true">
                            { "A: x = 7" }
                        </b>
                        <span>{ t(lang, meaning) }</span>
                    </li>
                }
            </ul>
        </section>
    }
}

fn sizes_section(sizes: &ClusterSizes, lang: Lang) -> Html {
    let others = sizes.steppers.iter().filter(|it| it.param != NODES_PARAM);
    let quorum = sizes.quorum_label();
    let entries = [("N".to_owned(), key!("legend.size.nodes"))]
        .into_iter()
        .chain(others.map(|stepper| (stepper.symbol.to_owned(), stepper.name)))
        .chain(quorum.map(|label| (render(&label, lang), key!("legend.size.quorum"))));
    html! {
        <section>
            <h3 class="eyebrow">{ t(lang, key!("legend.sizes")) }</h3>
            <ul>
                for (symbol, meaning) in entries {
                    <li><b class="size-sample">{ symbol }</b><span>{ t(lang, meaning) }</span></li>
                }
            </ul>
        </section>
    }
}
