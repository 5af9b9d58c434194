//! Connects session state to the dialogs, panels and captions.

use quorate_core::i18n::{render, render_capitalized, t};
use quorate_core::{key, msg};
use quorate_session::Intent;
use quorate_session::Modal;
use quorate_session::search::state::SearchStatus;
use quorate_session::search::{SearchIntent, labels};
use yew::prelude::*;

use super::App;
use super::files::lint_warnings;
use crate::context::Button;
use crate::course::{LectureEditor, LessonCard, SlideList, challenge_banner};
use crate::dialogs::branches::{BranchTree, BranchesDialog};
use crate::dialogs::help::HelpDialog;
use crate::dialogs::progress::ProgressDialog;
use crate::dialogs::share::ShareDialog;
use crate::editor::counterexample_caption;
use crate::grading::{GradingDialog, GradingForm};
use crate::intersection::IntersectionView;
use crate::library::Library;
use crate::search::dialog::SearchDialog;

impl App {
    /// Renders the quorum intersection view, which replaces the stage while open.
    pub(super) fn intersection(&self) -> Html {
        let session = &self.session;
        let open = session.active_run().intersection.as_ref();
        open.map_or_else(Html::default, |intersection| {
            let run_rules = session.active_run().focused().panels.protocol.intersections.clone();
            html! { <IntersectionView picker={intersection.picker().clone()} {run_rules} reduced_motion={session.reduced_motion()}
                from_intro={session.activity().is_intro()} /> }
        })
    }

    pub(super) fn dialogs(&self) -> Html {
        let session = &self.session;
        let tree = session.modal().branches();
        let tree = tree.map(|dialog| BranchTree::new(session.active_run().run(), dialog));
        let lectures = session.lectures();
        let is_editing = *session.modal() == Modal::LectureEditor;
        let user_lectures = if *session.modal() == Modal::Library {
            lectures.lectures().to_vec()
        } else {
            Vec::new()
        };
        html! {
            <>
                <HelpDialog open={*session.modal() == Modal::Help} />
                <ShareDialog state={session.modal().share_state().cloned()} files_tab={self.files_tab()} />
                <BranchesDialog {tree} />
                <ProgressDialog progress={(*session.modal() == Modal::Progress).then(|| session.progress())} error={session.files().error().cloned()} />
                { self.drop_overlay() }
                { self.grading_dialog() }
                { self.search_dialog() }
                <SlideList open={*session.modal() == Modal::SlideList} position={session.active_run().position.clone()} />
                <LectureEditor open={is_editing} lecture={lectures.selected().filter(|_| is_editing).cloned()} slide={lectures.selected_slide()}
                    can_undo={lectures.can_undo()} unsaved={lectures.is_unsaved()} conflict={lectures.conflict_notice()}
                    error={session.files().error().cloned().filter(|_| is_editing)} />
                <Library open={*session.modal() == Modal::Library} {user_lectures} progress={session.completed_lessons().clone()} solved_tasks={session.solved_tasks().clone()}
                    current_lesson={session.active_run().position.lesson.built_in_index()} presets={session.presets().clone()} />
            </>
        }
    }

    /// Renders the captions above the stage.
    pub(super) fn caption(&self) -> Html {
        html! { <>{ self.check_caption() }{ self.challenge_caption() }{ self.file_caption() }{ self.search_caption() }</> }
    }

    pub(super) fn lesson_card(&self) -> Html {
        let session = &self.session;
        html! {
            <>
                <LessonCard position={session.active_run().position.clone()} is_run_unchanged={session.active_run().is_step_unchanged()} awaiting_answer={session.active_run().is_asking()} />
                { lint_warnings(key!("lesson.has_errors"), &session.active_run().position.failed_assertions, session.lang()) }
            </>
        }
    }

    fn check_caption(&self) -> Option<Html> {
        let attempt = self.session.activity().task()?;
        counterexample_caption(attempt, &self.context())
    }

    fn grading_dialog(&self) -> Html {
        let (session, grading) = (&self.session, self.session.grading());
        let form = (*session.modal() == Modal::Grading).then(|| GradingForm {
            tasks: grading.tasks(),
            selected_task: grading.selected_task(),
            seed: grading.seed_text().to_owned(),
            is_seed_valid: grading.seed().is_some(),
            status: grading.status(),
            page_url: session.public_page().to_owned(),
            error: session.files().error().cloned(),
            is_dragging: session.files().is_dragging,
        });
        html! { <GradingDialog {form} /> }
    }

    fn challenge_caption(&self) -> Option<Html> {
        let attempt = self.session.activity().challenge()?;
        Some(challenge_banner(&self.session, attempt, &self.context()))
    }

    fn search_dialog(&self) -> Html {
        let session = &self.session;
        let state = session.search().state();
        let open = *session.modal() == Modal::Search;
        let is_current_run = !open || session.search().targets(session.active_run().run());
        html! { <SearchDialog state={state.clone()} {open} {is_current_run} /> }
    }

    /// Describes the current step of the counterexample being replayed.
    fn search_caption(&self) -> Html {
        let session = &self.session;
        let Some(playback) = session.active_run().counterexample() else {
            return self.background_search_caption();
        };
        let (heading, detail) = playback.caption(session.active_run().panels.position.at);
        html! {
            <p class="stage-caption search-caption" data-testid="search-caption">
                <b>{ render(&heading, session.lang()) }</b>
                <span>{ detail.map(|detail| render_capitalized(&detail, session.lang())) }</span>
            </p>
        }
    }

    /// Shows the status of a search whose dialog is closed.
    fn background_search_caption(&self) -> Html {
        let session = &self.session;
        let (lang, state) = (session.lang(), session.search().state());
        let states = state
            .coverage
            .as_ref()
            .map_or(0, |coverage| coverage.states());
        let states = labels::format_thousands(states);
        let text = match state.status {
            SearchStatus::Starting | SearchStatus::Searching => {
                msg!("search.running", states = &*states)
            }
            SearchStatus::Paused => msg!("search.running.paused", states = &*states),
            // Show the notice only for the run that was searched. Otherwise the counterexample
            // would appear to belong to the wrong run.
            SearchStatus::Found if session.search().targets(session.active_run().run()) => {
                msg!("search.running.found")
            }
            _ => return html! { <p hidden={true} /> },
        };
        html! {
            <p class="stage-caption search-caption" data-testid="search-running" hidden={*session.modal() == Modal::Search || session.search().is_verifying_program()}>
                <span>{ render(&text, lang) }</span>
                <Button id="search-show" class="small" intent={Intent::Search(SearchIntent::Open)}>{ t(lang, key!("search.show")) }</Button>
            </p>
        }
    }
}
