//! A code editor with line numbers and syntax highlighting. A native `<textarea>` provides editing,
//! undo, input methods and accessibility, and the highlighted text is drawn behind it.

use gloo::utils::document;
use quorate_app::context::use_app_context;
use quorate_core::ids::NodeId;
use quorate_core::key;
use wasm_bindgen::JsCast;
use web_sys::{HtmlDocument, HtmlTextAreaElement};
use yew::prelude::*;

use super::highlight::{self, TokenClass};
use super::indent::{Edit, edit_for_key, line_range};

#[derive(Properties, PartialEq)]
pub(crate) struct EditorProps {
    pub text: AttrValue,
    pub label: AttrValue,
    /// The 1-based line that has an error.
    pub error_line: Option<u32>,
    /// For each node, the line that it is executing and whether it is blocked there.
    pub active_lines: Vec<(NodeId, u32, bool)>,
    pub on_input: Callback<String>,
    /// Receives the word at the cursor.
    pub on_word: Callback<String>,
}

#[component]
pub(crate) fn Editor(props: &EditorProps) -> Html {
    let context = use_app_context();
    let area = use_node_ref();
    // Tab moves the focus on directly after Escape, so that the editor is not a keyboard trap. It also does if it
    // has just led here, so that passing through does not change the program.
    let tab_leaves = use_mut_ref(|| false);
    let onfocus = {
        let tab_leaves = tab_leaves.clone();
        Callback::from(move |event: FocusEvent| {
            *tab_leaves.borrow_mut() = event.related_target().is_some();
        })
    };
    let onkeydown = {
        let (area, tab_leaves) = (area.clone(), tab_leaves.clone());
        Callback::from(move |event: KeyboardEvent| {
            if event.key() == "Shift" {
                return;
            }
            let may_leave = tab_leaves.replace(event.key() == "Escape");
            let is_plain = !(event.ctrl_key() || event.alt_key() || event.meta_key());
            let Some(area) = area.cast::<HtmlTextAreaElement>() else {
                return;
            };
            if may_leave && event.key() == "Tab" || !is_plain || event.is_composing() {
                return;
            }
            let edit = edit_for_key(
                &event.key(),
                event.shift_key(),
                &area.value(),
                selection_range(&area),
            );
            if let Some(edit) = edit {
                event.prevent_default();
                apply_edit(&area, &edit);
            }
        })
    };
    let oninput = {
        let on_input = props.on_input.clone();
        Callback::from(move |event: InputEvent| {
            let area: HtmlTextAreaElement = event.target_unchecked_into();
            on_input.emit(area.value());
        })
    };
    let report_word = {
        let area = area.clone();
        let on_word = props.on_word.clone();
        move || {
            if let Some(area) = area.cast::<HtmlTextAreaElement>() {
                on_word.emit(word_at(&area.value(), selection_range(&area).0));
            }
        }
    };
    let onkeyup = {
        let report_word = report_word.clone();
        Callback::from(move |_: KeyboardEvent| report_word())
    };
    // A drag that ends outside the text is no click.
    let onselect = {
        let tab_leaves = tab_leaves.clone();
        Callback::from(move |_: Event| *tab_leaves.borrow_mut() = false)
    };
    let onclick = Callback::from(move |_: MouseEvent| {
        tab_leaves.replace(false);
        report_word();
    });
    // Scroll to the top when the text is replaced rather than typed.
    use_effect_with((area.clone(), props.text.clone()), |(area, _)| {
        let area = area.cast::<HtmlTextAreaElement>();
        let unfocused = area.filter(|area| document().active_element().as_ref() != Some(area));
        if let Some(Ok(Some(code))) = unfocused.map(|area| area.closest(".code")) {
            code.set_scroll_top(0);
        }
    });
    html! {
        <div class="code" data-testid="code">
            <div class="gutter" aria-hidden="true">
                for number in 1..=props.text.split('\n').count() as u32 {
                    { gutter_row(props, number) }
                }
            </div>
            <div class="code-content">
                <pre aria-hidden="true">{ for highlight::tokenize(&props.text).into_iter().map(line) }</pre>
                <textarea ref={area} data-testid="program" aria-label={&props.label} value={props.text.clone()}
                    spellcheck="false" autocapitalize="off" autocomplete="off" wrap="off"
                    aria-description={context.t(key!("keys.leave_editor"))}
                    aria-invalid={props.error_line.map(|_| "true")} {onfocus} {oninput} {onkeydown} {onkeyup} {onclick} {onselect} />
            </div>
        </div>
    }
}

fn gutter_row(props: &EditorProps, number: u32) -> Html {
    let nodes = props
        .active_lines
        .iter()
        .filter(|(_, line, _)| *line == number);
    let mut nodes: Vec<_> = nodes.collect();
    // List each node once, although a recursive method has several stack frames on the same line.
    nodes.dedup_by_key(|(node, ..)| *node);
    let badge = |(node, _, is_blocked): &(NodeId, u32, bool)| {
        let class = if *is_blocked { "pending" } else { "finished" };
        html! { <b key={node.0} {class}>{ node.0 + 1 }</b> }
    };
    let class = (props.error_line == Some(number)).then_some("error");
    html! {
        <div key={number} {class}><span>{ number }</span><i>{ for nodes.into_iter().map(badge) }</i></div>
    }
}

fn line(tokens: Vec<(TokenClass, &str)>) -> Html {
    let token = |(kind, text): (TokenClass, &str)| {
        let class = match kind {
            TokenClass::Plain => return html! { text },
            TokenClass::Keyword => "keyword",
            TokenClass::Definition => "definition",
            TokenClass::Builtin => "builtin",
            TokenClass::StringLiteral => "string",
            TokenClass::Comment => "comment",
        };
        html! { <span {class}>{ text }</span> }
    };
    html! { <>{ for tokens.into_iter().map(token) }{ "\n" }</> }
}

fn selection_range(area: &HtmlTextAreaElement) -> (usize, usize) {
    let offset = |value: Result<Option<u32>, _>| value.ok().flatten().unwrap_or_default() as usize;
    (offset(area.selection_start()), offset(area.selection_end()))
}

/// Focuses the editor, selects `line` and scrolls to it.
pub(crate) fn go_to_line(line: u32) {
    let area = document()
        .query_selector(".code-content textarea")
        .ok()
        .flatten();
    let Some(area) = area.and_then(|area| area.dyn_into::<HtmlTextAreaElement>().ok()) else {
        return;
    };
    let text = area.value();
    let (from, to) = line_range(line, &text);
    area.focus().unwrap_or_default();
    area.set_selection_range(from as u32, to as u32)
        .unwrap_or_default();
    if let Ok(Some(code)) = area.closest(".code") {
        // Keep a few preceding lines visible.
        let lines = text.split('\n').count() as i32;
        code.set_scroll_top(code.scroll_height() * (line as i32 - 4) / lines);
    }
}

/// Applies `edit` with `execCommand` where possible, which keeps the browser's undo history.
fn apply_edit(area: &HtmlTextAreaElement, edit: &Edit) {
    // Without a selection, `delete` would remove the character before the cursor.
    if edit.from == edit.to && edit.replacement.is_empty() {
        return;
    }
    let (from, to) = (edit.from as u32, edit.to as u32);
    area.set_selection_range(from, to).unwrap_or_default();
    let document = document().dyn_into::<HtmlDocument>();
    let command = if edit.replacement.is_empty() {
        "delete"
    } else {
        "insertText"
    };
    let applied = document.is_ok_and(|document| {
        let result =
            document.exec_command_with_show_ui_and_value(command, false, &edit.replacement);
        result == Ok(true)
    });
    if !applied {
        area.set_range_text(&edit.replacement).unwrap_or_default();
        let event = web_sys::Event::new_with_event_init_dict("input", &bubbling_event_init());
        if let Ok(event) = event {
            area.dispatch_event(&event).unwrap_or_default();
        }
    }
    if edit.select {
        let end = edit.from + edit.replacement.encode_utf16().count();
        area.set_selection_range(from, end as u32)
            .unwrap_or_default();
    }
}

fn bubbling_event_init() -> web_sys::EventInit {
    let init = web_sys::EventInit::new();
    init.set_bubbles(true);
    init
}

/// Returns the word around a UTF-16 offset.
fn word_at(text: &str, offset: usize) -> String {
    let is_word = |c: &char| c.is_alphanumeric() || *c == '_';
    let mut units = 0;
    let split = text.char_indices().find(|(_, c)| {
        units += c.len_utf16();
        units > offset
    });
    let (before, after) = text.split_at(split.map_or(text.len(), |(index, _)| index));
    let reversed_prefix: String = before.chars().rev().take_while(is_word).collect();
    let suffix = after.chars().take_while(is_word);
    reversed_prefix.chars().rev().chain(suffix).collect()
}
