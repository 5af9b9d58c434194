//! The tables of a graded class.

use std::rc::Rc;

use quorate_app::context::{AppContext, Button, use_app_context};
use quorate_core::i18n::{TextKey, render};
use quorate_core::{key, msg};
use quorate_grader::gradebook::{Cell, Format, Gradebook, Table};
use quorate_session::Intent;
use yew::prelude::*;

use crate::homework::state::grading::{GradeTable, GradingIntent};

#[derive(Properties, PartialEq)]
pub(super) struct GradingResultsProps {
    pub gradebook: Rc<Gradebook>,
    /// The number of submissions that were canceled or whose worker failed.
    pub ungraded: usize,
    /// The URL with which replay links start.
    pub page_url: AttrValue,
}

#[component]
pub(super) fn GradingResults(props: &GradingResultsProps) -> Html {
    let context = use_app_context();
    let gradebook = &props.gradebook;
    let lang = context.lang;
    let shown = use_state_eq(|| GradeTable::Submissions);
    let tab = |table: GradeTable, label: TextKey, id: &'static str| {
        let pressed = (*shown == table).to_string();
        let shown = shown.setter();
        let onclick = move |_: MouseEvent| shown.set(table);
        html! { <button type="button" data-testid={id} aria-pressed={pressed} {onclick}>{ context.t(label) }</button> }
    };
    let table = match *shown {
        GradeTable::Submissions => gradebook.table(&Format {
            lang,
            page_url: &props.page_url,
        }),
        GradeTable::Totals => gradebook.totals(lang),
    };
    let has_all_rows = gradebook.graded_count() == gradebook.submissions().len();
    html! {
        <>
            if props.ungraded > 0 {
                <div class="button-row files-error" role="alert" data-testid="grading-incomplete">
                    <span>{ render(&msg!("grading.incomplete", count = props.ungraded as u32), lang) }</span>
                    <Button id="grading-resume" intent={Intent::from(GradingIntent::Resume)}>
                        { context.t(key!("grading.resume")) }
                    </Button>
                </div>
            }
            <div class="button-row">
                <b id="grading-summary" role="status" data-testid="grading-summary">
                    { render(&gradebook.summary(), lang) }
                </b>
                <span class="spacer" />
                <div class="segmented-control" role="group">
                    { tab(GradeTable::Submissions, key!("grading.submissions"), "grading-submissions") }
                    { tab(GradeTable::Totals, key!("grading.totals"), "grading-totals") }
                </div>
                <Button id="grading-download" class="primary" disabled={!has_all_rows}
                    intent={Intent::from(GradingIntent::Download(*shown))}>
                    { context.t(key!("grading.download")) }
                </Button>
            </div>
            { render_table(&table, &context) }
            <p class="muted">{ render(&gradebook.settings(), lang) }</p>
        </>
    }
}

fn render_table(table: &Table, context: &AppContext) -> Html {
    let cell = |cell: &Cell| match cell {
        Cell::Text(text) => html! { <td dir="auto">{ text }</td> },
        Cell::Number(number) => html! { <td class="number">{ number }</td> },
        // A new tab, so that the results stay on screen.
        Cell::Link(url) => html! {
            <td><a href={url.clone()} target="_blank" rel="noopener">{ context.t(key!("gradebook.replay")) }</a></td>
        },
    };
    html! {
        <div class="grading-table" role="group" tabindex="0" aria-labelledby="grading-summary">
            <table data-testid="grading-table">
                <thead><tr>{ for table.header.iter().map(|name| html! { <th scope="col">{ name }</th> }) }</tr></thead>
                <tbody>{ for table.rows.iter().map(|row| html! { <tr>{ for row.iter().map(cell) }</tr> }) }</tbody>
            </table>
        </div>
    }
}
