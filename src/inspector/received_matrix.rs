//! The matrix of values that each node has received from each other node in a Byzantine run. A cell
//! fills when its message arrives.

use quorate_core::i18n::t;
use quorate_core::key;
use quorate_run::view_model::Heard;
use yew::prelude::*;

use crate::context::use_page;

#[derive(Properties, PartialEq)]
pub struct HeardTableProps {
    pub heard: Vec<Heard>,
}

#[component]
pub fn HeardTable(props: &HeardTableProps) -> Html {
    let (heard, lang) = (&props.heard, use_page().lang);
    let values = heard.iter().flat_map(|row| row.said.iter().flatten());
    let first = values.min().copied();
    let cell = |value: &Option<u32>| match value {
        None => html! { <td class="pending">{ "·" }</td> },
        Some(value) => {
            let class = if Some(*value) == first {
                "one"
            } else {
                "other"
            };
            html! { <td {class}>{ value }</td> }
        }
    };
    let row = |row: &Heard| {
        html! {
            <tr key={row.node.0}>
                <th scope="row">{ row.node.label() }</th>
                { for row.said.iter().map(cell) }
                <td class={classes!("sum", row.enough.then_some("yes"))}>{ row.most }</td>
            </tr>
        }
    };
    let nodes = heard.first().map_or(0, |row| row.said.len());
    html! {
        <section class="heard" data-testid="heard">
            <h2>{ t(lang, key!("heard.title")) }</h2>
            <p>{ t(lang, key!("heard.how")) }</p>
            <table>
                <thead><tr>
                    <th scope="col">{ t(lang, key!("heard.from")) }</th>
                    { for (1..=nodes).map(|node| html! { <th scope="col">{ node }</th> }) }
                    <th scope="col">{ t(lang, key!("heard.same")) }</th>
                </tr></thead>
                <tbody>{ for heard.iter().map(row) }</tbody>
            </table>
        </section>
    }
}
