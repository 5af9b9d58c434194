//! The branches dialog: switch to, compare, rename or delete a branch of the run.
//!
//! A branch is an alternative history. Applying an action after rewinding starts a new branch, and
//! the events that were rewound stay in the old one.

use quorate_core::i18n::{Lang, render, render_capitalized, t};
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_run::{BranchId, BranchSummary, Retention, Run};
use quorate_session::search::labels::format_thousands;
use quorate_session::{BranchIntent, Intent};
use quorate_sim::scenario::tree::MAX_BRANCH_NAME_CHARS;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::context::{AppContext, Button, use_app_context};
use crate::widgets::dialog::Dialog;
use crate::widgets::select_text;

/// Deeper branches are not indented further.
const MAX_INDENT_DEPTH: usize = 8;

/// The data shown in the open dialog.
#[derive(PartialEq)]
pub(crate) struct BranchTree {
    /// The branch whose name is being edited.
    renaming: Option<BranchId>,
    /// A branch has just been deleted.
    can_restore: bool,
    branches: Vec<BranchSummary>,
    current: BranchId,
    retention: Retention,
}

impl BranchTree {
    pub(crate) fn new(run: &Run, renaming: Option<BranchId>, can_restore: bool) -> BranchTree {
        BranchTree {
            renaming,
            can_restore,
            branches: run.branch_summaries(),
            current: run.current_branch_id(),
            retention: run.retention(),
        }
    }
}

#[derive(PartialEq, Properties)]
pub(crate) struct BranchesDialogProps {
    /// `None` while the dialog is closed.
    pub tree: Option<BranchTree>,
}

#[component]
pub(crate) fn BranchesDialog(props: &BranchesDialogProps) -> Html {
    let context = &use_app_context();
    let tree = props.tree.as_ref();
    let lang = context.lang;
    html! {
        <Dialog id="branches-dialog" open={tree.is_some()} title={t(lang, key!("branches.title"))}
            close_intent={Intent::Branches(BranchIntent::Close)}>
            if let Some(tree) = tree {
                <>
                    <p>{ t(lang, key!("branches.about")) }</p>
                    <ul class="branch-list">
                        { for depth_first(&tree.branches).map(|(depth, branch)| row(context, tree, depth, branch)) }
                    </ul>
                    if tree.can_restore {
                        <p class="branch-deleted" role="status">
                            <span>{ t(lang, key!("branches.deleted")) }</span>
                            <Button id="branch-restore" intent={Intent::Undo} class="small">
                                { t(lang, key!("branches.restore")) }
                            </Button>
                        </p>
                    }
                    if let Some(text) = retention_warning(tree.retention) {
                        <p class="branch-retention" data-testid="branches-retention">{ render(&text, lang) }</p>
                    }
                </>
            }
        </Dialog>
    }
}

/// Returns the branches in depth-first order, each with its depth.
fn depth_first(branches: &[BranchSummary]) -> impl Iterator<Item = (usize, &BranchSummary)> {
    let mut ordered: Vec<(usize, &BranchSummary)> = Vec::new();
    for branch in branches {
        let parent = branch.parent.map(|(parent, _)| parent);
        let parent_index = ordered
            .iter()
            .position(|(_, other)| Some(other.id) == parent);
        let Some(parent_index) = parent_index else {
            ordered.push((0, branch));
            continue;
        };
        let depth = ordered[parent_index].0 + 1;
        // Insert after the parent's existing descendants.
        let following = ordered[parent_index + 1..].iter();
        let descendants = following.take_while(|(level, _)| *level >= depth).count();
        ordered.insert(parent_index + 1 + descendants, (depth, branch));
    }
    ordered.into_iter()
}

pub(crate) fn branch_name(branch: &BranchSummary, lang: Lang) -> String {
    match &branch.name {
        Some(name) => render_capitalized(name, lang),
        None => t(lang, key!("playback.main_branch")).to_owned(),
    }
}

fn row(context: &AppContext, tree: &BranchTree, depth: usize, branch: &BranchSummary) -> Html {
    let lang = context.lang;
    let id = branch.id;
    let is_current = id == tree.current;
    let name = branch_name(branch, lang);
    let number = id.0;
    let mut details = Vec::new();
    if let Some((_, fork)) = branch.parent {
        details.push(render(&msg!("branches.forked", time = fork.at), lang));
    }
    details.push(render(&msg!("branches.until", time = branch.end.at), lang));
    let has_children = tree
        .branches
        .iter()
        .any(|other| other.parent.is_some_and(|(parent, _)| parent == id));
    let undeletable_reason = match branch.parent {
        None => Some(key!("branches.cannot_delete_root")),
        Some(_) if has_children => Some(key!("branches.has_children")),
        Some(_) => None,
    };
    let header = if tree.renaming == Some(id) {
        html! { <RenameForm {id} name={name.clone()} /> }
    } else {
        html! {
            <div class="branch-name">
                <b>{ name.clone() }</b>
                if is_current {
                    <span class="branch-current">{ t(lang, key!("branches.current")) }</span>
                }
            </div>
        }
    };
    html! {
        <li key={number} class={classes!("branch", is_current.then_some("current"))}
            data-depth={depth.min(MAX_INDENT_DEPTH).to_string()} data-testid={format!("branch-{number}")}>
            { header }
            <div class="branch-details">{ details.join(" · ") }</div>
            <div class="branch-tools" role="group" aria-label={name}>
                <Button id="branch-switch" intent={Intent::SwitchBranch(id)} class="small" disabled={is_current}>
                    { t(lang, key!("branches.go")) }
                </Button>
                <Button id="branch-compare" intent={Intent::Branches(BranchIntent::Compare(id))} class="small"
                    disabled={is_current}>
                    { t(lang, key!("branches.compare")) }
                </Button>
                <Button id="branch-rename" intent={Intent::Branches(BranchIntent::EditName(Some(id)))} class="small">
                    { t(lang, key!("branches.rename")) }
                </Button>
                <Button id="branch-delete" intent={Intent::Branches(BranchIntent::Remove(id))} class="small"
                    hint={t(lang, undeletable_reason.unwrap_or(key!("branches.delete")))}
                    disabled={undeletable_reason.is_some()}>
                    { t(lang, key!("branches.delete")) }
                </Button>
            </div>
        </li>
    }
}

#[derive(PartialEq, Properties)]
struct RenameFormProps {
    id: BranchId,
    name: String,
}

/// The form for a branch's name, which also applies when its field loses the focus. An empty name restores
/// the default.
///
/// Rendering the field resets its text. As a component, it is not rendered again when the rest of the
/// dialog changes during playback.
#[component]
fn RenameForm(props: &RenameFormProps) -> Html {
    let context = use_app_context();
    let lang = context.lang;
    let id = props.id;
    let field = use_node_ref();
    // Browsers ignore `autofocus` on an element that is added to an open dialog.
    use_effect_with(field.clone(), |field| {
        if let Some(field) = field.cast::<HtmlInputElement>() {
            field.focus().unwrap_or_default();
        }
    });
    let rename = {
        let field = field.clone();
        Callback::from(move |()| {
            if let Some(field) = field.cast::<HtmlInputElement>() {
                context.dispatch(Intent::Branches(BranchIntent::Rename(id, field.value())));
            }
        })
    };
    // This is not a `<form>`: Enter fires `change` first, which would remove it before it is submitted.
    let onkeydown = {
        let rename = rename.clone();
        move |event: KeyboardEvent| {
            if event.key() == "Enter" && !event.is_composing() {
                // The key must not also press the button that gets the focus next.
                event.prevent_default();
                rename.emit(());
            }
        }
    };
    let onclick = rename.reform(|_: MouseEvent| ());
    let onchange = rename.reform(|_: Event| ());
    html! {
        <div class="branch-rename-form">
            <input type="text" ref={field} maxlength={MAX_BRANCH_NAME_CHARS.to_string()}
                aria-label={t(lang, key!("branches.name"))} data-testid="branch-name-field" onfocus={select_text}
                value={props.name.clone()} {onchange} {onkeydown} />
            <button type="button" class="small primary" data-testid="branch-save-name" {onclick}>
                { t(lang, key!("branches.save_name")) }
            </button>
        </div>
    }
}

/// Says that the run has discarded its oldest events, or soon will.
fn retention_warning(retention: Retention) -> Option<LocalizedMsg> {
    if retention.discarded > 0 {
        let count = format_thousands(retention.discarded);
        return Some(msg!("branches.evicted", count = &*count));
    }
    let is_nearly_full = retention.events >= retention.max_events / 10 * 9;
    is_nearly_full.then(|| msg!("branches.nearly_full"))
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::Micros;
    use quorate_run::RunPosition;

    use super::*;

    #[test]
    fn branches_are_listed_depth_first() {
        let position = RunPosition {
            step: 3,
            at: Micros(5),
        };
        let branch = |id, parent: Option<u32>| BranchSummary {
            id: BranchId(id),
            parent: parent.map(|parent| (BranchId(parent), position)),
            name: None,
            end: position,
        };
        let branches = [
            branch(0, None),
            branch(1, Some(0)),
            branch(2, Some(0)),
            branch(3, Some(1)),
            branch(4, Some(3)),
            branch(5, Some(0)),
        ];
        let order: Vec<_> = depth_first(&branches)
            .map(|(level, branch)| (level, branch.id.0))
            .collect();
        assert_eq!(order, [(0, 0), (1, 1), (2, 3), (3, 4), (1, 2), (1, 5)]);
    }
}
