//! Connects session state to the dialogs, panels and captions.

use quorate_core::i18n::{headline, render, t};
use quorate_core::{key, say};
use quorate_session::Intent;
use quorate_session::Modal;
use quorate_session::search::state::Status;
use quorate_session::search::{HuntIntent, labels};
use yew::prelude::*;

use super::App;
use super::files::slips;
use crate::context::Button;
use crate::course::{Card, Desk, MomentList, task_line};
use crate::diagram::DiagramView;
use crate::dialogs::branches::{Branches, Tree};
use crate::dialogs::help::HelpSheet;
use crate::dialogs::share::ShareSheet;
use crate::intersection::OverlapView;
use crate::library::Library;
use crate::search::dialog::SearchDialog;
use crate::settings::Settings;
use crate::stage::compare::OnSide;

impl App {
    pub(super) fn has_diagram(&self) -> bool {
        let session = &self.session;
        session.has_diagram()
    }

    /// Renders the full-size space-time diagram.
    pub(super) fn diagram(&self) -> Html {
        let session = &self.session;
        let stage = &session.stage().shown.stage;
        html! {
            <DiagramView handle={self.diagram.clone()} stage={self.stage.clone()}
                nodes={stage.nodes.len()} clients={stage.clients.len()} />
        }
    }

    /// Renders the quorum intersection view, which replaces the stage while open.
    pub(super) fn overlap(&self) -> Html {
        let session = &self.session;
        let open = session.stage().overlap.as_ref();
        open.map_or_else(Html::default, |overlap| {
            let of_run = session.stage().focused().shown.spec.overlaps.clone();
            html! { <OverlapView groups={overlap.groups().clone()} {of_run} reduced_motion={session.reduced_motion()}
                is_first={session.stage().mode.intro().is_some()} /> }
        })
    }

    /// Renders the settings of the focused run.
    pub(super) fn settings(&self) -> Html {
        let session = &self.session;
        let side = session
            .stage()
            .comparison
            .second()
            .map(|_| session.stage().comparison.side());
        let spec = session.stage().focused().shown.spec.clone();
        html! {
            <OnSide {side}>
                <Settings scenario={session.stage().focused().base.clone()} {spec} bad={session.stage().bad.clone()} touched={session.stage().is_touched()} />
            </OnSide>
        }
    }

    pub(super) fn sheets(&self) -> Html {
        let session = &self.session;
        let tree = session.modal().branches();
        let tree = tree.map(|sheet| Tree::of(session.stage().run(), sheet));
        let lectures = session.lectures();
        let is_editing = *session.modal() == Modal::LectureEditor;
        let own = match *session.modal() == Modal::Library {
            true => lectures.all().to_vec(),
            false => Vec::new(),
        };
        html! {
            <>
                <HelpSheet open={*session.modal() == Modal::Help} />
                <ShareSheet sharing={session.modal().sharing().cloned()} />
                <Branches {tree} />
                { self.files_sheet() }
                { self.hunt_sheet() }
                <MomentList open={*session.modal() == Modal::SlideList} learning={session.stage().learning.clone()} />
                <Desk open={is_editing} lecture={lectures.first().filter(|_| is_editing).cloned()} moment={lectures.slide()}
                    can_undo={lectures.can_undo()} only_here={lectures.is_unsaved()}
                    refused={session.files().error().cloned().filter(|_| is_editing)} />
                <Library open={*session.modal() == Modal::Library} {own} progress={session.completed_lessons().clone()}
                    here={session.stage().learning.lesson.built_in_index()} offers={session.offers().clone()} />
            </>
        }
    }

    /// Renders the captions above the stage.
    pub(super) fn caption(&self) -> Html {
        html! { <>{ self.task_caption() }{ self.file_caption() }{ self.hunt_caption() }</> }
    }

    pub(super) fn card(&self) -> Html {
        let session = &self.session;
        html! {
            <>
                <Card learning={session.stage().learning.clone()} on_lesson={session.lesson().is_on_lesson()} asking={session.lesson().is_asking()} />
                { slips(key!("lesson.untrue"), session.stage().learning.unproven(), session.lang()) }
            </>
        }
    }

    fn task_caption(&self) -> Html {
        let session = &self.session;
        let learning = &session.stage().learning;
        let (Some(task), Some(number)) = (learning.task(), learning.task) else {
            return Html::default();
        };
        task_line(session, task, number, &self.page())
    }

    fn hunt_sheet(&self) -> Html {
        let session = &self.session;
        let desk = session.search().state();
        let open = *session.modal() == Modal::Search;
        let here = !open || session.search().is_about(session.stage().run());
        html! { <SearchDialog desk={desk.clone()} {open} {here} /> }
    }

    /// Describes the current step of the counterexample being replayed.
    fn hunt_caption(&self) -> Html {
        let session = &self.session;
        let Some(watching) = session.stage().counterexample() else {
            return self.hunt_going_on();
        };
        let (head, what) = watching.caption(session.stage().shown.moment.at);
        html! {
            <p class="files-caption hunt-caption" data-testid="hunt-caption">
                <b>{ render(&head, session.lang()) }</b>
                <span>{ what.map(|what| headline(&what, session.lang())) }</span>
            </p>
        }
    }

    /// Shows the status of a search whose dialog is closed.
    fn hunt_going_on(&self) -> Html {
        let session = &self.session;
        let (lang, desk) = (session.lang(), session.search().state());
        let states = desk.progress.map_or(0, |progress| progress.all_states);
        let states = labels::grouped(states);
        let text = match desk.status {
            Status::Starting | Status::Searching => say!("hunt.running", states = &*states),
            Status::Paused => say!("hunt.running.paused", states = &*states),
            // Hidden for other runs, which the counterexample would appear to refer to.
            Status::Found if session.search().is_about(session.stage().run()) => {
                say!("hunt.running.found")
            }
            _ => return html! { <p hidden={true} /> },
        };
        html! {
            <p class="files-caption hunt-caption" data-testid="hunt-going-on" hidden={*session.modal() == Modal::Search || session.search().verification().is_running()}>
                <span>{ render(&text, lang) }</span>
                <Button id="hunt-look" class="small" wants={Intent::Hunt(HuntIntent::Open)}>{ t(lang, key!("hunt.look")) }</Button>
            </p>
        }
    }
}
