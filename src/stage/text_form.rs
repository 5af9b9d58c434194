//! The stage's [`TextForm`] as HTML that only screen readers get. It also names the nodes' and clients' buttons.

use std::rc::Rc;

use quorate_render::stage::{LogTable, TextForm};
use quorate_view::stage::ClusterView;
use yew::prelude::*;

use super::view::StageViewProps;
use crate::context::use_app_context;

/// A view that equals only itself, so that a frame without a new one compares no nodes.
struct ByIdentity(Rc<ClusterView>);

impl PartialEq for ByIdentity {
    fn eq(&self, other: &ByIdentity) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

/// Returns the text form of the stage, and its HTML.
#[hook]
pub(super) fn use_text_form(props: &StageViewProps) -> Rc<(TextForm, Html)> {
    let lang = use_app_context().lang;
    let cluster = ByIdentity(props.cluster.clone());
    use_memo(
        (
            cluster,
            props.layout,
            props.paused,
            props.messages.clone(),
            lang,
        ),
        |(cluster, layout, is_paused, messages, lang)| {
            let mut text = TextForm::new(&cluster.0, *layout, *is_paused, *lang);
            text.statements.extend_from_slice(messages);
            let html = text_form_html(&text);
            (text, html)
        },
    )
}

/// Renders the statements and the logs.
pub fn text_form_html(text: &TextForm) -> Html {
    let item = |statement: &String| html! { <li>{ statement }</li> };
    html! {
        <div class="sr-only" data-testid="stage-text">
            if !text.statements.is_empty() {
                <ul>{ for text.statements.iter().map(item) }</ul>
            }
            <>{ text.logs.as_ref().map(log_table) }</>
        </div>
    }
}

fn log_table(table: &LogTable) -> Html {
    let heading = |text: &String| html! { <th scope="col">{ text }</th> };
    let cell = |(column, text): (usize, &String)| match column {
        0 => html! { <th scope="row">{ text }</th> },
        _ => html! { <td>{ text }</td> },
    };
    let row = |cells: &Vec<String>| html! { <tr>{ for cells.iter().enumerate().map(cell) }</tr> };
    html! {
        <table>
            <caption>{ &table.caption }</caption>
            <thead><tr>{ for table.header.iter().map(heading) }</tr></thead>
            <tbody>{ for table.rows.iter().map(row) }</tbody>
        </table>
    }
}
