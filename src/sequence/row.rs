//! The parts of the sequence diagram. Each is a component, so it renders only when it changes.

use std::rc::Rc;

use quorate_render::sequence::{Columns, HEADER_HEIGHT, ROW_HEIGHT, row_top};
use quorate_session::Intent;
use quorate_view::diagram::sequence::{ArrowState, Fold, NoteKind, RowContent, ShownRow};
use yew::prelude::*;

use super::SequenceHandle;
use crate::context::{AppContext, use_app_context};
use crate::stage::{draw_shape, format_coord};

#[derive(PartialEq, Properties)]
pub(super) struct HeaderProps {
    pub columns: Rc<Columns>,
    pub scale: f64,
}

/// The participants' names. Screen readers skip them, since every row names its participants.
#[component]
pub(super) fn Header(HeaderProps { columns, scale }: &HeaderProps) -> Html {
    html! {
        <svg aria-hidden="true" width={format_coord(columns.width * scale)}
            height={format_coord(HEADER_HEIGHT * scale)}>
            <g transform={format!("scale({scale})")}>{ for columns.header().iter().map(draw_shape) }</g>
        </svg>
    }
}

#[derive(PartialEq, Properties)]
pub(super) struct RowProps {
    pub index: usize,
    pub row: ShownRow,
    pub columns: Rc<Columns>,
    pub handle: SequenceHandle,
    pub is_focused: bool,
}

/// Returns the DOM id of the row at `index`.
pub(super) fn row_id(index: usize) -> String {
    format!("sequence-row-{index}")
}

/// Folds or unfolds a row that stands for a story. Seeks to the last event of any other row.
pub(super) fn activate(
    index: usize,
    row: &ShownRow,
    handle: &SequenceHandle,
    context: &AppContext,
) {
    if row.fold.is_some() {
        handle.update_viewport(|viewport| viewport.toggle_fold(index));
    } else {
        context.dispatch(Intent::GoToStep(row.row.position.step));
    }
}

#[component]
pub(super) fn Row(props: &RowProps) -> Html {
    let context = use_app_context();
    let index = props.index;
    let row = &props.row;
    let columns = &props.columns;
    let lost = row.arrow_states.iter();
    let lost = lost.filter(|state| **state == ArrowState::Lost).count();
    let fold = row.fold.map(|fold| match fold {
        Fold::Closed => "closed",
        Fold::Open => "open",
    });
    let onclick = {
        let row = row.clone();
        let handle = props.handle.clone();
        move |_: MouseEvent| activate(index, &row, &handle, &context)
    };
    html! {
        <g id={row_id(index)} class="sequence-row" role="option" aria-selected={props.is_focused.to_string()}
            aria-posinset={(index + 1).to_string()} aria-setsize="-1" data-testid="sequence-row"
            data-kind={kind_id(&row.row.content)} data-fold={fold} data-lost={lost.to_string()}
            transform={format!("translate(0 {})", row_top(index))} {onclick}>
            <title>{ columns.describe(row) }</title>
            { for columns.draw(row).iter().map(draw_shape) }
            <rect class="sequence-highlight" x="1" rx="5" width={format_coord((columns.width - 2.0).max(0.0))}
                height={format_coord(ROW_HEIGHT)} />
        </g>
    }
}

/// Returns the value of a row's `data-kind` attribute.
fn kind_id(content: &RowContent) -> &'static str {
    match content {
        RowContent::Messages(group) if group.is_reply => "reply",
        RowContent::Messages(_) => "message",
        RowContent::Note(note) => match note.kind {
            NoteKind::Decision => "decision",
            NoteKind::Shortfall => "shortfall",
            NoteKind::Network => "network",
            _ => "note",
        },
    }
}
