//! The branches dialog: switch to, compare, rename or delete a branch of the run.

use quorate_core::i18n::{Lang, headline, render, t};
use quorate_core::{key, say};
use quorate_run::Run;
use quorate_run::view_model::{BranchId, Kept, Lane};
use quorate_session::search::labels::grouped;
use quorate_session::{BranchSheet, Intent, LaneIntent};
use quorate_sim::scenario::tree::NAME_MAX;
use wasm_bindgen::JsCast;
use yew::prelude::*;

use super::help::Dialog;
use crate::context::{Button, Page, use_page};

/// The data shown in the open dialog.
#[derive(PartialEq)]
pub struct Tree {
    sheet: BranchSheet,
    lanes: Vec<Lane>,
    shown: BranchId,
    kept: Kept,
}

impl Tree {
    pub fn of(player: &Run, sheet: BranchSheet) -> Tree {
        Tree {
            sheet,
            lanes: player.lanes(),
            shown: player.lane(),
            kept: player.kept(),
        }
    }
}

#[derive(PartialEq, Properties)]
pub struct BranchesProps {
    /// `None` while the dialog is closed.
    pub tree: Option<Tree>,
}

/// The dialog. It is a component so that text being typed survives re-renders of the parent.
#[component]
pub fn Branches(props: &BranchesProps) -> Html {
    let (page, tree) = (&use_page(), props.tree.as_ref());
    let lang = page.lang;
    html! {
        <Dialog id="branches-sheet" open={tree.is_some()} title={t(lang, key!("branches.title"))}
            closes={Intent::Lanes(LaneIntent::Close)}>
            if let Some(tree) = tree {
                <>
                    <p>{ t(lang, key!("branches.about")) }</p>
                    <ul class="branch-list">
                        { for in_order(&tree.lanes).map(|(depth, lane)| row(page, tree, depth, lane)) }
                    </ul>
                    if tree.sheet.can_restore() {
                        <p class="branch-deleted" role="status">
                            <span>{ t(lang, key!("branches.deleted")) }</span>
                            <Button id="branch-back" wants={Intent::Lanes(LaneIntent::BringBack)}
                                class="small">
                                { t(lang, key!("branches.bring_back")) }
                            </Button>
                        </p>
                    }
                    <p class="branch-kept" data-testid="branches-kept">{ kept(tree.kept, lang) }</p>
                </>
            }
        </Dialog>
    }
}

/// Returns the branches in depth-first order, each with its depth.
fn in_order(lanes: &[Lane]) -> impl Iterator<Item = (usize, &Lane)> {
    let mut ordered: Vec<(usize, &Lane)> = Vec::new();
    for lane in lanes {
        let parent = lane.parent.map(|(parent, _)| parent);
        let above = ordered
            .iter()
            .position(|(_, other)| Some(other.id) == parent);
        let Some(above) = above else {
            ordered.push((0, lane));
            continue;
        };
        let depth = ordered[above].0 + 1;
        // Insert after the parent's existing descendants.
        let below = ordered[above + 1..].iter();
        let family = below.take_while(|(deep, _)| *deep >= depth).count();
        ordered.insert(above + 1 + family, (depth, lane));
    }
    ordered.into_iter()
}

pub fn name_of(lane: &Lane, lang: Lang) -> String {
    match &lane.name {
        Some(name) => headline(name, lang),
        None => t(lang, key!("transport.main_lane")).to_owned(),
    }
}

fn row(page: &Page, tree: &Tree, depth: usize, lane: &Lane) -> Html {
    let (lang, id) = (page.lang, lane.id);
    let here = id == tree.shown;
    let (name, number) = (name_of(lane, lang), id.0);
    let mut facts = Vec::new();
    if let Some((_, parted)) = lane.parent {
        facts.push(render(&say!("branches.parted", at = parted.at), lang));
    }
    facts.push(render(&say!("branches.until", at = lane.end.at), lang));
    let left = tree
        .lanes
        .iter()
        .any(|other| other.parent.is_some_and(|(parent, _)| parent == id));
    let reason = match lane.parent {
        None => Some(key!("branches.first_stays")),
        Some(_) if left => Some(key!("branches.others_left")),
        Some(_) => None,
    };
    let head = if tree.sheet.renaming() == Some(id) {
        naming(page, lane)
    } else {
        html! {
            <div class="branch-name">
                <b>{ name.clone() }</b>
                if here {
                    <span class="branch-here">{ t(lang, key!("branches.here")) }</span>
                }
            </div>
        }
    };
    html! {
        <li key={number} class={classes!("branch", here.then_some("here"))}
            data-depth={depth.min(8).to_string()} data-testid={format!("branch-{number}")}>
            { head }
            <div class="branch-facts">{ facts.join(" · ") }</div>
            <div class="branch-tools" role="group" aria-label={name}>
                <Button id="branch-go" wants={Intent::Lane(id)} class="small" disabled={here}>
                    { t(lang, key!("branches.go")) }
                </Button>
                <Button id="branch-compare" wants={Intent::Lanes(LaneIntent::Compare(id))} class="small"
                    disabled={here}>
                    { t(lang, key!("branches.compare")) }
                </Button>
                <Button id="branch-rename" wants={Intent::Lanes(LaneIntent::Naming(Some(id)))} class="small">
                    { t(lang, key!("branches.rename")) }
                </Button>
                <Button id="branch-delete" wants={Intent::Lanes(LaneIntent::Remove(id))} class="small"
                    hint={t(lang, reason.unwrap_or(key!("branches.delete")))} disabled={reason.is_some()}>
                    { t(lang, key!("branches.delete")) }
                </Button>
            </div>
        </li>
    }
}

/// Renders the rename form. Submitting an empty name restores the default.
fn naming(page: &Page, lane: &Lane) -> Html {
    let (lang, id) = (page.lang, lane.id);
    let keep = page.on_intent.clone();
    let onsubmit = Callback::from(move |event: SubmitEvent| {
        event.prevent_default();
        let form: Option<web_sys::Element> = event.target().and_then(|it| it.dyn_into().ok());
        let field = form.and_then(|form| form.query_selector("input").ok().flatten());
        let field: Option<web_sys::HtmlInputElement> = field.and_then(|it| it.dyn_into().ok());
        if let Some(field) = field {
            keep.emit(Intent::Lanes(LaneIntent::Rename(id, field.value())));
        }
    });
    let onfocus = |event: FocusEvent| {
        let input: web_sys::HtmlInputElement = event.target_unchecked_into();
        input.select();
    };
    html! {
        <form class="branch-naming" {onsubmit}>
            <input type="text" autofocus={true} maxlength={NAME_MAX.to_string()}
                aria-label={t(lang, key!("branches.name"))} data-testid="branch-field" {onfocus}
                value={name_of(lane, lang)} />
            <button type="submit" class="small primary" data-testid="branch-keep">
                { t(lang, key!("branches.keep_name")) }
            </button>
        </form>
    }
}

/// Describes how many events the run retains and how many it has discarded.
fn kept(kept: Kept, lang: Lang) -> String {
    let size = (kept.bytes / 1_000_000).max(1) as u32;
    let count = |events: usize| grouped(events as u64);
    let say = say!(
        "branches.kept",
        events = &*count(kept.events),
        most = &*count(kept.most),
        size = size
    );
    let mut words = render(&say, lang);
    if kept.gone > 0 {
        words.push(' ');
        words += &render(&say!("branches.gone", gone = &*grouped(kept.gone)), lang);
    }
    words
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::Micros;
    use quorate_run::view_model::Moment;

    use super::*;

    #[test]
    fn each_branch_stands_under_the_one_that_it_left() {
        let moment = Moment {
            step: 3,
            at: Micros(5),
        };
        let lane = |id, parent: Option<u32>| Lane {
            id: BranchId(id),
            parent: parent.map(|parent| (BranchId(parent), moment)),
            name: None,
            end: moment,
        };
        let lanes = [
            lane(0, None),
            lane(1, Some(0)),
            lane(2, Some(0)),
            lane(3, Some(1)),
            lane(4, Some(3)),
            lane(5, Some(0)),
        ];
        let order: Vec<_> = in_order(&lanes)
            .map(|(deep, lane)| (deep, lane.id.0))
            .collect();
        assert_eq!(order, [(0, 0), (1, 1), (2, 3), (3, 4), (1, 2), (1, 5)]);
    }
}
