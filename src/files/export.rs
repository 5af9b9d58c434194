//! State of the export dialog.
//!
//! Yew keeps props alive between renders, so they cannot borrow the run. The root component therefore
//! renders the export here, while it has `&Run`, and hands the dialog plain data.

use std::rc::Rc;

use quorate_render::export::TimeSpan;
use quorate_render::export::options::{ExportContext, ExportKind, ExportOptions};
use quorate_session::Session;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::Caption;
use quorate_view::stage::ClusterView;

use super::preview::ExportContent;
use crate::app::late;

/// A rendered export, with everything needed to save it.
#[derive(PartialEq)]
pub(crate) struct Export {
    pub options: ExportOptions,
    pub export_context: ExportContext,
    /// The exported part of the run.
    pub span: TimeSpan,
    pub content: ExportContent,
    /// The scenario that an animation replays.
    pub scenario: Scenario,
    pub captions: Rc<[Caption]>,
    /// The file name up to and including the dot.
    name_prefix: String,
}

impl Export {
    fn render(session: &Session, options: ExportOptions, export_context: ExportContext) -> Export {
        let run = session.active_run().focused().run();
        let plugin = late::plugin().filter(|_| options.kind == ExportKind::Stage);
        let picture = plugin.and_then(|plugin| (plugin.stage_picture)(session));
        let picture = picture.or_else(|| options.picture(run, export_context));
        let content = match picture {
            Some(picture) => ExportContent::Picture(Rc::new(picture)),
            None => {
                let opened = session.active_run().focused_file().map(Rc::as_ref);
                ExportContent::Text(options.text(run, opened, export_context).into())
            }
        };
        Export {
            options,
            export_context,
            span: options.span(run, export_context.window, export_context.animation_end),
            content,
            scenario: run.scenario(),
            captions: session.focused_narrator().animation_captions(),
            name_prefix: options.file_name(run, ""),
        }
    }

    pub(crate) fn file_name(&self, extension: &str) -> String {
        format!("{}{extension}", self.name_prefix)
    }
}

/// The export that was rendered last.
#[derive(Default)]
pub(crate) struct Exporter {
    /// The export, and the view of the cluster that was current when it was rendered.
    cache: Option<(Rc<Export>, Rc<ClusterView>)>,
}

impl Exporter {
    /// Returns the export to preview, or `None` while the dialog is closed.
    pub(crate) fn current(&self) -> Option<Rc<Export>> {
        self.cache.as_ref().map(|(export, _)| export.clone())
    }

    /// Frees the rendered export.
    pub(crate) fn clear(&mut self) {
        self.cache = None;
    }

    /// Renders the export again if the run or the options have changed.
    pub(crate) fn refresh(&mut self, session: &Session, export_context: ExportContext) {
        let options = session.files().export_options;
        let cluster = &session.active_run().focused().panels().cluster;
        let is_current = self.cache.as_ref().is_some_and(|(export, rendered)| {
            export.options == options
                && export.export_context == export_context
                && Rc::ptr_eq(rendered, cluster)
        });
        if !is_current {
            let export = Export::render(session, options, export_context);
            self.cache = Some((Rc::new(export), cluster.clone()));
        }
    }
}
