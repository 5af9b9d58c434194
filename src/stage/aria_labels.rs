//! Accessible names for nodes and clients.

use quorate_core::i18n::{Lang, render, t};
use quorate_core::{key, say};
use quorate_protocols::view_model::Condition;
use quorate_render::layout::caption::down;
use quorate_render::picture::Shape;
use quorate_render::stage::{Group, tally_words};
use quorate_run::view_model::{ClientDetail, NodeDetail, Stage};

/// Describes everything that a node's position, shape and badges convey visually.
pub fn node_name(node: &NodeDetail, stage: &Stage, chosen: bool, lang: Lang) -> String {
    parts(node, stage, chosen, lang).join(", ")
}

/// Like [`node_name`], but with the visible text first, so that voice control users can say what
/// they see.
pub fn drawn_name(
    groups: &[Group],
    node: &NodeDetail,
    stage: &Stage,
    chosen: bool,
    lang: Lang,
) -> String {
    let number = node.id.label().to_string();
    let shapes = groups.iter().flat_map(|group| &group.shapes);
    let words = shapes.filter_map(|shape| match shape {
        Shape::Text { text, .. } if *text != number => Some(text.clone()),
        _ => None,
    });
    let mut all = parts(node, stage, chosen, lang);
    let others = all.split_off(1);
    all.extend(words);
    let others = others.into_iter().filter(|part| !all.contains(part));
    let others: Vec<String> = others.collect();
    all.extend(others);
    all.join(", ")
}

fn parts(node: &NodeDetail, stage: &Stage, chosen: bool, lang: Lang) -> Vec<String> {
    let mut parts = vec![
        render(&say!("stage.node", node = node.id), lang),
        render(&node.face.role, lang),
    ];
    match node.condition {
        Condition::Up => {}
        Condition::Paused => parts.push(t(lang, key!("stage.paused")).to_owned()),
        Condition::Down => parts.push(t(lang, down(node)).to_owned()),
    }
    // The role may repeat the status.
    parts.dedup();
    let marks = [
        (stage.is_cut_off(node.id), key!("stage.cut_off")),
        (node.skew_permille != 0, key!("stage.skewed")),
        (!node.stories.is_empty(), key!("stage.lies")),
    ];
    let marks = marks.into_iter().filter(|(shows, _)| *shows);
    parts.extend(marks.map(|(_, key)| t(lang, key).to_owned()));
    parts.extend(node.face.caption.as_ref().map(|say| render(say, lang)));
    if let Some(tally) = &node.face.tally {
        parts.push(tally_words(tally, lang));
    }
    if chosen {
        parts.push(t(lang, key!("stage.chosen")).to_owned());
    }
    parts
}

pub fn client_name(client: &ClientDetail, lang: Lang) -> String {
    let mut parts = vec![render(&say!("stage.client", client = client.id), lang)];
    match client.waiting {
        Some((command, node, _)) => {
            parts.push(render(
                &say!("stage.asks", what = command, node = node),
                lang,
            ));
        }
        None => parts.push(t(lang, key!("stage.idle")).to_owned()),
    }
    if client.queued > 0 {
        let queued = client.queued.min(1_000) as u32;
        parts.push(render(&say!("stage.queued", count = queued), lang));
    }
    parts.join(", ")
}
