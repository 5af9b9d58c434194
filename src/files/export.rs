//! State of the export dialog.
//!
//! Yew keeps props alive between renders, so they cannot borrow the run. The root component therefore
//! renders the export here, while it has `&Run`, and hands the dialog plain data.

use std::rc::Rc;

use quorate_render::export::Span;
use quorate_render::export::options::{Choice, Setting};
use quorate_run::view_model::Stage;
use quorate_session::Session;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::Caption;

use super::preview::Made;

/// A rendered export, with everything needed to save it.
#[derive(PartialEq)]
pub struct Export {
    pub choice: Choice,
    pub setting: Setting,
    /// The exported part of the run.
    pub span: Span,
    pub content: Made,
    /// The scenario that an animation replays.
    pub scenario: Scenario,
    pub captions: Rc<[Caption]>,
    /// The file name up to and including the dot.
    name_prefix: String,
}

impl Export {
    fn render(session: &Session, choice: Choice, setting: Setting) -> Export {
        let run = session.stage().focused().run();
        let content = match choice.picture(run, setting) {
            Some(picture) => Made::Picture(Rc::new(picture)),
            None => {
                let opened = session.stage().file().map(Rc::as_ref);
                Made::Text(choice.text(run, opened, setting).into())
            }
        };
        Export {
            choice,
            setting,
            span: choice.span(run, setting.window),
            content,
            scenario: run.scenario(),
            captions: session.narration().film_captions(),
            name_prefix: choice.file_name(run, ""),
        }
    }

    pub fn file_name(&self, extension: &str) -> String {
        format!("{}{extension}", self.name_prefix)
    }
}

/// The user's export options, and the export last rendered from them.
#[derive(Default)]
pub struct Exporter {
    choice: Choice,
    /// Serial number of the last format request applied to `choice`.
    request: u32,
    /// The export, and the view of the cluster that was current when it was rendered.
    cache: Option<(Rc<Export>, Rc<Stage>)>,
}

impl Exporter {
    /// Returns the export to preview, or `None` while the dialog is closed.
    pub fn current(&self) -> Option<Rc<Export>> {
        self.cache.as_ref().map(|(export, _)| export.clone())
    }

    pub fn choose(&mut self, choice: Choice) {
        self.choice = choice;
    }

    /// Frees the rendered export. The options are kept for the next time the dialog opens.
    pub fn clear(&mut self) {
        self.cache = None;
    }

    /// Renders the export again if the run or the options have changed.
    pub fn refresh(&mut self, session: &Session, setting: Setting) {
        let (format, request) = session.files().export_request();
        if self.request != request {
            self.request = request;
            let end = session
                .narration()
                .film_captions()
                .last()
                .map(|last| last.at);
            self.choice = Choice::of(format, end);
        }
        let stage = &session.stage().focused().shown.stage;
        let is_current = self.cache.as_ref().is_some_and(|(export, rendered)| {
            export.choice == self.choice && export.setting == setting && Rc::ptr_eq(rendered, stage)
        });
        if !is_current {
            let export = Export::render(session, self.choice, setting);
            self.cache = Some((Rc::new(export), stage.clone()));
        }
    }
}
