//! A code editor with line numbers and syntax highlighting. A native `<textarea>` provides editing,
//! undo, input methods and accessibility, and the highlighted text is drawn behind it.

use gloo::utils::document;
use quorate_core::ids::NodeId;
use wasm_bindgen::JsCast;
use web_sys::{HtmlDocument, HtmlTextAreaElement};
use yew::prelude::*;

use super::highlight::{self, Kind};
use super::indent::{Edit, place_of, typed};

#[derive(Properties, PartialEq)]
pub struct EditorProps {
    pub text: AttrValue,
    pub label: AttrValue,
    /// The 1-based line that has an error.
    pub wrong: Option<u32>,
    /// Each node's current line, and whether the node is blocked there.
    pub at: Vec<(NodeId, u32, bool)>,
    pub on_write: Callback<String>,
    /// Receives the word at the cursor.
    pub on_word: Callback<String>,
}

#[component]
pub fn Editor(props: &EditorProps) -> Html {
    let area = use_node_ref();
    // Tab directly after Escape moves the focus, so that the editor is not a keyboard trap.
    let leaves = use_mut_ref(|| false);
    let onkeydown = {
        let area = area.clone();
        Callback::from(move |event: KeyboardEvent| {
            let left = std::mem::replace(&mut *leaves.borrow_mut(), event.key() == "Escape");
            let is_plain = !(event.ctrl_key() || event.alt_key() || event.meta_key());
            let Some(area) = area.cast::<HtmlTextAreaElement>() else {
                return;
            };
            if left && event.key() == "Tab" || !is_plain || event.is_composing() {
                return;
            }
            let edit = typed(
                &event.key(),
                event.shift_key(),
                &area.value(),
                selected(&area),
            );
            if let Some(edit) = edit {
                event.prevent_default();
                carry_out(&area, &edit);
            }
        })
    };
    let oninput = {
        let on_write = props.on_write.clone();
        Callback::from(move |event: InputEvent| {
            let area: HtmlTextAreaElement = event.target_unchecked_into();
            on_write.emit(area.value());
        })
    };
    let look = {
        let (area, on_word) = (area.clone(), props.on_word.clone());
        move || {
            if let Some(area) = area.cast::<HtmlTextAreaElement>() {
                on_word.emit(word_at(&area.value(), selected(&area).0));
            }
        }
    };
    let onkeyup = {
        let look = look.clone();
        Callback::from(move |_: KeyboardEvent| look())
    };
    let onclick = Callback::from(move |_: MouseEvent| look());
    // Scroll to the top when the text is replaced rather than typed.
    use_effect_with((area.clone(), props.text.clone()), |(area, _)| {
        let area = area.cast::<HtmlTextAreaElement>();
        let others = area.filter(|area| document().active_element().as_ref() != Some(area));
        if let Some(Ok(Some(code))) = others.map(|area| area.closest(".code")) {
            code.set_scroll_top(0);
        }
    });
    html! {
        <div class="code" data-testid="code">
            <div class="gutter" aria-hidden="true">
                for number in 1..=props.text.split('\n').count() as u32 {
                    { line_number(props, number) }
                }
            </div>
            <div class="written">
                <pre aria-hidden="true">{ for highlight::lines(&props.text).into_iter().map(line) }</pre>
                <textarea ref={area} data-testid="program" aria-label={&props.label} value={props.text.clone()}
                    spellcheck="false" autocapitalize="off" autocomplete="off" wrap="off"
                    aria-invalid={props.wrong.map(|_| "true")} {oninput} {onkeydown} {onkeyup} {onclick} />
            </div>
        </div>
    }
}

fn line_number(props: &EditorProps, number: u32) -> Html {
    let here = props.at.iter().filter(|(_, line, _)| *line == number);
    let mut here: Vec<_> = here.collect();
    // A recursive method has several frames on the same line.
    here.dedup_by_key(|(node, ..)| *node);
    let badge = |(node, _, waits): &(NodeId, u32, bool)| {
        let class = if *waits { "waits" } else { "was" };
        html! { <b key={node.0} {class}>{ node.0 + 1 }</b> }
    };
    let class = (props.wrong == Some(number)).then_some("wrong");
    html! {
        <div key={number} {class}><span>{ number }</span><i>{ for here.into_iter().map(badge) }</i></div>
    }
}

fn line(parts: Vec<(Kind, &str)>) -> Html {
    let part = |(kind, text): (Kind, &str)| {
        let class = match kind {
            Kind::Plain => return html! { text },
            Kind::Keyword => "keyword",
            Kind::Name => "name",
            Kind::Ours => "ours",
            Kind::Text => "text",
            Kind::Comment => "comment",
        };
        html! { <span {class}>{ text }</span> }
    };
    html! { <>{ for parts.into_iter().map(part) }{ "\n" }</> }
}

fn selected(area: &HtmlTextAreaElement) -> (usize, usize) {
    let place = |at: Result<Option<u32>, _>| at.ok().flatten().unwrap_or_default() as usize;
    (place(area.selection_start()), place(area.selection_end()))
}

/// Focuses the editor, selects `line` and scrolls to it.
pub fn go_to_line(line: u32) {
    let area = document()
        .query_selector(".written textarea")
        .ok()
        .flatten();
    let Some(area) = area.and_then(|area| area.dyn_into::<HtmlTextAreaElement>().ok()) else {
        return;
    };
    let text = area.value();
    let (from, to) = place_of(line, &text);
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
fn carry_out(area: &HtmlTextAreaElement, edit: &Edit) {
    let (from, to) = (edit.from as u32, edit.to as u32);
    area.set_selection_range(from, to).unwrap_or_default();
    let document = document().dyn_into::<HtmlDocument>();
    let command = if edit.with.is_empty() {
        "delete"
    } else {
        "insertText"
    };
    let done = document.is_ok_and(|document| {
        let written = document.exec_command_with_show_ui_and_value(command, false, &edit.with);
        written == Ok(true)
    });
    if !done {
        area.set_range_text(&edit.with).unwrap_or_default();
        let event = web_sys::Event::new_with_event_init_dict("input", &bubbling());
        if let Ok(event) = event {
            area.dispatch_event(&event).unwrap_or_default();
        }
    }
    if edit.select {
        let end = edit.from + edit.with.encode_utf16().count();
        area.set_selection_range(from, end as u32)
            .unwrap_or_default();
    }
}

fn bubbling() -> web_sys::EventInit {
    let init = web_sys::EventInit::new();
    init.set_bubbles(true);
    init
}

/// Returns the word around a UTF-16 offset.
fn word_at(text: &str, place: usize) -> String {
    let is_word = |c: &char| c.is_alphanumeric() || *c == '_';
    let mut passed = 0;
    let split = text.char_indices().find(|(_, c)| {
        passed += c.len_utf16();
        passed > place
    });
    let (before, after) = text.split_at(split.map_or(text.len(), |(at, _)| at));
    let begin: String = before.chars().rev().take_while(is_word).collect();
    let end = after.chars().take_while(is_word);
    begin.chars().rev().chain(end).collect()
}
