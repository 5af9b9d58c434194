//! The parts of the sequence diagram. Each is a component, so it renders only when it changes.

use quorate_render::sequence::{Columns, HEADER_HEIGHT, PlacedRow};
use quorate_run::view_model::sequence::{ArrowState, NoteKind, RowContent};
use quorate_session::Intent;
use yew::prelude::*;

use crate::context::use_app_context;
use crate::stage::{draw_shape, format_coord};

#[derive(PartialEq, Properties)]
pub(super) struct HeaderProps {
    pub columns: Columns,
}

/// The participants' names. Screen readers skip them, since every row names its participants.
#[component]
pub(super) fn Header(props: &HeaderProps) -> Html {
    let shapes = props.columns.header(use_app_context().lang);
    html! {
        <svg class="sequence-header" data-testid="sequence-header" aria-hidden="true"
            width={format_coord(props.columns.width)} height={format_coord(HEADER_HEIGHT)}>
            { for shapes.iter().map(draw_shape) }
        </svg>
    }
}

#[derive(PartialEq, Properties)]
pub(super) struct RowProps {
    pub row: PlacedRow,
    pub columns: Columns,
    pub is_focused: bool,
}

/// Returns the DOM id of the row at `index`.
pub(super) fn row_id(index: usize) -> String {
    format!("sequence-row-{index}")
}

/// One row. Clicking it seeks to its last event.
#[component]
pub(super) fn Row(props: &RowProps) -> Html {
    let context = use_app_context();
    let RowProps { row, columns, .. } = props;
    let description = row.description(context.lang);
    let lost = row.arrow_states.iter();
    let lost = lost.filter(|state| **state == ArrowState::Lost).count();
    let onclick: Callback<MouseEvent> = context.callback(Intent::GoToStep(row.row.position.step));
    html! {
        <g id={row_id(row.index)} class="sequence-row" role="option"
            aria-selected={props.is_focused.to_string()} aria-posinset={(row.index + 1).to_string()} aria-setsize="-1"
            data-testid="sequence-row" data-kind={kind_id(&row.row.content)} data-lost={lost.to_string()}
            transform={format!("translate(0 {})", row.top)} {onclick}>
            <title>{ description }</title>
            { for row.shapes(*columns, context.lang).iter().map(draw_shape) }
            <rect class="sequence-highlight" x="1" rx="5" width={format_coord((columns.width - 2.0).max(0.0))}
                height={format_coord(row.height())} />
        </g>
    }
}

/// Returns the value of a row's `data-kind` attribute.
fn kind_id(content: &RowContent) -> &'static str {
    match content {
        RowContent::Messages(group) if group.is_reply => "reply",
        RowContent::Messages(_) => "message",
        RowContent::Note(note) if note.kind == NoteKind::Decision => "decision",
        RowContent::Note(_) => "note",
        RowContent::Folded(_) => "folded",
        RowContent::Omitted => "omitted",
    }
}
