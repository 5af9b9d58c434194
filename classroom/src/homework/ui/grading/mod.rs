//! The dialog for grading a class: its settings, the choice of files and the progress.

mod results;

use quorate_app::context::{AppContext, Button, use_app_context};
use quorate_app::widgets::dialog::Dialog;
use quorate_app::widgets::selected_index;
use quorate_content::Content;
use quorate_core::i18n::{TextKey, render};
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_grader::task::Task;
use quorate_session::Intent;
use quorate_session::files::FilesIntent;
use web_sys::{HtmlElement, HtmlInputElement};
use yew::prelude::*;

use crate::homework::state::grading::{GradingIntent, GradingStatus};
use crate::homework::ui::folders;
use results::GradingResults;

#[derive(PartialEq)]
pub(crate) struct GradingForm {
    pub tasks: Vec<Content<Task>>,
    pub selected_task: Option<usize>,
    pub seed: String,
    pub is_seed_valid: bool,
    pub status: GradingStatus,
    /// The URL with which replay links start.
    pub page_url: String,
    /// Why the last files were rejected.
    pub error: Option<LocalizedMsg>,
    /// Files are being dragged over the page.
    pub is_dragging: bool,
}

#[derive(Properties, PartialEq)]
pub(crate) struct GradingDialogProps {
    /// `None` while the dialog is closed.
    pub form: Option<GradingForm>,
}

#[component]
pub(crate) fn GradingDialog(props: &GradingDialogProps) -> Html {
    let context = use_app_context();
    html! {
        <Dialog id="grading-dialog" open={props.form.is_some()} title={context.t(key!("grading.title"))}
            close_intent={Intent::from(GradingIntent::Close)}>
            if let Some(form) = &props.form {
                <div class="homework-form grading">
                    <Settings tasks={form.tasks.clone()} selected_task={form.selected_task} seed={form.seed.clone()}
                        is_seed_valid={form.is_seed_valid} />
                    <div class={classes!("drop-zone", "button-row", form.is_dragging.then_some("active"))}>
                        <p>{ context.t(key!("grading.drop")) }</p>
                        <Chooser id="grading-choose-files" label={key!("grading.choose_files")} is_folder=false />
                        <Chooser id="grading-choose-folder" label={key!("grading.choose_folder")} is_folder=true />
                    </div>
                    if let Some(reason) = &form.error {
                        <p class="files-error" role="alert" data-testid="grading-error">
                            { render(reason, context.lang) }
                        </p>
                    }
                    { status(form, &context) }
                </div>
            }
        </Dialog>
    }
}

#[derive(Properties, PartialEq)]
struct SettingsProps {
    tasks: Vec<Content<Task>>,
    selected_task: Option<usize>,
    seed: AttrValue,
    is_seed_valid: bool,
}

/// The task and the seed. It is a component so that text being typed survives progress updates.
#[component]
fn Settings(props: &SettingsProps) -> Html {
    let context = use_app_context();
    let on_grading = context.on_intent.reform(Intent::from);
    let on_task = on_grading
        .reform(|event: Event| GradingIntent::SelectTask(selected_index(&event).checked_sub(1)));
    let on_seed = on_grading.reform(|event: Event| {
        GradingIntent::SetSeed(event.target_unchecked_into::<HtmlInputElement>().value())
    });
    let selected = props.selected_task.map_or(0, |index| index + 1);
    html! {
        <div class="grading-settings">
            <label class="form-field">{ context.t(key!("gradebook.task")) }
                <select data-testid="grading-task" data-selected-index={selected.to_string()} onchange={on_task}>
                    <option selected={selected == 0}>{ context.t(key!("grading.any_task")) }</option>
                    for (index, task) in props.tasks.iter().enumerate() {
                        <option key={index} selected={props.selected_task == Some(index)}>
                            { format!("{} ({})", task.title.in_lang(context.lang), task.id) }
                        </option>
                    }
                </select>
            </label>
            <Button id="grading-open-task" intent={Intent::Files(FilesIntent::Browse)}>
                { context.t(key!("grading.open_task")) }
            </Button>
            <label class="form-field" title={context.t(key!("grading.seed_hint"))}>{ context.t(key!("grading.seed")) }
                <input type="text" inputmode="numeric" data-testid="grading-seed"
                    aria-invalid={(!props.is_seed_valid).then_some("true")} value={props.seed.clone()}
                    onchange={on_seed} />
            </label>
            if !props.is_seed_valid {
                <p class="files-error" role="alert">{ context.t(key!("grading.invalid_seed")) }</p>
            }
        </div>
    }
}

#[derive(Properties, PartialEq)]
struct ChooserProps {
    id: &'static str,
    label: TextKey,
    /// Whether a folder is chosen instead of files.
    is_folder: bool,
}

/// A button that opens the browser's file picker.
#[component]
fn Chooser(props: &ChooserProps) -> Html {
    let context = use_app_context();
    let input = use_node_ref();
    let onclick = {
        let input = input.clone();
        move |_: MouseEvent| {
            if let Some(input) = input.cast::<HtmlElement>() {
                input.click();
            }
        }
    };
    let on_grading = context.on_intent.reform(Intent::from);
    let onchange = move |event: Event| {
        let input: HtmlInputElement = event.target_unchecked_into();
        if let Some(files) = input.files() {
            folders::read_submissions(folders::chosen_items(&files), on_grading.clone());
        }
        // Otherwise, choosing the same files again would fire no event.
        input.set_value("");
    };
    html! {
        <>
            <button type="button" data-testid={props.id} {onclick}>{ context.t(props.label) }</button>
            <input ref={input} type="file" hidden=true multiple=true webkitdirectory={props.is_folder} {onchange} />
        </>
    }
}

fn status(form: &GradingForm, context: &AppContext) -> Html {
    match &form.status {
        GradingStatus::Idle => {
            html! { <p class="muted">{ context.t(key!("grading.explanation")) }</p> }
        }
        GradingStatus::Reading => {
            html! { <p role="status">{ context.t(key!("grading.reading")) }</p> }
        }
        GradingStatus::Running { done, total } => html! {
            <div class="button-row" data-testid="grading-progress">
                <span id="grading-label">
                    { render(&msg!("grading.running", done = *done as u32, total = *total as u32), context.lang) }
                </span>
                <progress max={total.to_string()} value={done.to_string()} aria-labelledby="grading-label" />
                <Button id="grading-cancel" intent={Intent::from(GradingIntent::Cancel)}>
                    { context.t(key!("tools.cancel")) }
                </Button>
            </div>
        },
        GradingStatus::Ended {
            gradebook,
            ungraded,
        } => html! {
            <GradingResults gradebook={gradebook.clone()} ungraded={*ungraded} page_url={form.page_url.clone()} />
        },
    }
}
