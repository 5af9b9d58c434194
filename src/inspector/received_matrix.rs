//! The matrix of values that each node has received from each other node in a Byzantine run. A cell
//! fills when its message arrives.

use quorate_core::i18n::t;
use quorate_core::key;
use quorate_view::stage::ReceivedValues;
use yew::prelude::*;

use crate::context::use_app_context;

#[derive(Properties, PartialEq)]
pub(crate) struct ReceivedMatrixProps {
    pub rows: Vec<ReceivedValues>,
}

#[component]
pub(crate) fn ReceivedMatrix(props: &ReceivedMatrixProps) -> Html {
    let rows = &props.rows;
    let lang = use_app_context().lang;
    let values = rows.iter().flat_map(|row| row.values.iter().flatten());
    let smallest = values.min().copied();
    let cell = |value: &Option<u32>| match value {
        None => html! { <td class="pending">{ "·" }</td> },
        Some(value) => {
            let class = if Some(*value) == smallest {
                "first-value"
            } else {
                "second-value"
            };
            html! { <td {class}>{ value }</td> }
        }
    };
    let row = |row: &ReceivedValues| {
        html! {
            <tr key={row.node.0}>
                <th scope="row">{ row.node.display_number() }</th>
                { for row.values.iter().map(cell) }
                <td class={classes!("sum", row.is_quorum.then_some("success"))}>{ row.max_matching }</td>
            </tr>
        }
    };
    let nodes = rows.first().map_or(0, |row| row.values.len());
    html! {
        <section class="received-matrix" data-testid="received-values">
            <h2>{ t(lang, key!("received.title")) }</h2>
            <p>{ t(lang, key!("received.how")) }</p>
            <table>
                <thead><tr>
                    <th scope="col">{ t(lang, key!("received.from")) }</th>
                    { for (1..=nodes).map(|node| html! { <th scope="col">{ node }</th> }) }
                    <th scope="col">{ t(lang, key!("received.same")) }</th>
                </tr></thead>
                <tbody>{ for rows.iter().map(row) }</tbody>
            </table>
        </section>
    }
}
