//! The root component. It owns the session, renders it, performs its effects and drives the
//! animation loop.

mod announcements;
mod bars;
mod compare;
mod control_bar;
mod dialogs;
mod double_click;
mod effects;
mod embedded;
pub mod files;
mod focus;
mod frame;
pub mod late;
mod layout;
mod listen;
mod manual;
mod passages;
mod presentation;
mod reload;
mod sentence;
mod side_panel;
mod touch_clicker;
mod view;

use std::collections::BTreeMap;

use gloo::events::EventListener;
use gloo::render::AnimationFrame;
use gloo::utils::document;
use quorate_core::key;
use quorate_session::download::{DownloadIntent, Part};
use quorate_session::jobs::{JobId, JobOutput, JobResult};
use quorate_session::navigation::{HistoryEntry, parse_query};
use quorate_session::share::url::UrlFragment;
use quorate_session::{BrowserEffect, Intent, MainButton, PresentIntent, Session, StartupParams};
use wasm_bindgen::JsValue;
use yew::html::Scope;
use yew::prelude::*;

use crate::browser::file_io::{self, FilePicker};
use crate::browser::{crash, download, prefs, url};
use crate::files::export::Exporter;
use crate::plugin::Links;
use crate::sequence::{CopyCallback, MermaidDiagram, SequenceHandle};
use crate::stage::StageHandle;
use crate::timeline::TimelineHandle;
use crate::worker::pool::{JobHandle, WorkerPool};
use announcements::{LiveRegion, LiveStatus};
use embedded::ParentWindow;
use focus::FocusTracker;
use presentation::PresentationMode;

pub use frame::performance_now;
pub use listen::is_app_shortcut;
pub(crate) use reload::clear_saved_state;

pub enum Msg {
    Intent(Intent),
    /// A key press, and whether Shift was held.
    Key(String, bool),
    /// An animation frame, with its timestamp in milliseconds.
    Frame(f64),
    DownloadEnded(Part, Result<(), JsValue>),
    JobEnded(JobId, Box<JobResult>),
    /// The browser has moved to another history entry.
    HistoryChanged(HistoryEntry),
    /// The system's color scheme, the reduced-motion preference or the screen size changed.
    MediaQueryChanged,
    /// Another tab has changed `localStorage`.
    StorageChanged,
    /// A command from the parent window, when embedded.
    EmbedCommand(JsValue),
    /// The deck that embeds the page has left its slide.
    SlideHidden,
    /// Copies a diagram as Mermaid text, and reports whether that succeeded.
    CopyMermaid(MermaidDiagram, Callback<bool>),
    /// Whether the stage shows rings in place of the chosen layout.
    LayoutFallback(bool),
    /// A canvas needs repainting.
    Repaint,
    FullscreenChanged,
    /// `true` when the pointer moves or is pressed, `false` once it has been idle for a while.
    PointerActivity(bool),
}

#[derive(Default, PartialEq, Properties)]
pub struct AppProps {
    pub links: Links,
}

pub struct App {
    session: Session,
    links: Links,

    stage: StageHandle,
    /// The second stage, when two runs are compared.
    second_stage: StageHandle,
    timeline: TimelineHandle,
    sequence: SequenceHandle,
    on_copy_mermaid: CopyCallback,
    /// The element that shows the simulated time.
    clock: NodeRef,
    clock_updated_ms: f64,
    /// What the main button said at the last render. It can change in a frame that has no event.
    main_button: MainButton,

    /// There is room for the side panel beside the stage.
    is_wide_screen: bool,
    /// The stage shows rings in place of the chosen layout.
    is_layout_fallback: bool,
    on_layout_fallback: Callback<bool>,

    live_status: LiveStatus,
    /// Announces the latest selection, action or passage.
    announcer: LiveRegion,
    /// The link that the crash dialog offers for restoring the run (the recovery link) is out of
    /// date.
    link_is_stale: bool,
    /// When an animation frame last refreshed the recovery link. Negative infinity bypasses the
    /// rate limit.
    link_saved_ms: f64,

    /// The URL has changed to one that needs content which is still being downloaded.
    is_url_change_waiting: bool,
    presentation: PresentationMode,
    parent: Option<ParentWindow>,
    workers: WorkerPool,
    /// The session's unfinished jobs.
    jobs: BTreeMap<JobId, JobHandle>,
    /// Keeps the listener of the open file picker alive.
    file_picker: Option<FilePicker>,
    exporter: Exporter,

    /// The pending animation frame request. Dropping it cancels the request.
    frame: Option<AnimationFrame>,
    last_frame_ms: Option<f64>,
    scope: Scope<App>,
    /// Created once, because a new callback would compare unequal and re-render every child.
    on_intent: Callback<Intent>,
    focus: FocusTracker,
    _listeners: Vec<EventListener>,
}

impl Component for App {
    type Message = Msg;
    type Properties = AppProps;

    fn create(ctx: &Context<Self>) -> Self {
        let scope = ctx.link();
        // Do this before reading the URL fragment, because it restores the link in the address bar.
        let saved = late::tools().and_then(|tools| (tools.take_saved_state)());
        let parent = ParentWindow::connect(scope);
        let start_ms = saved.as_ref().map(|saved| saved.presentation_start_ms);
        let (mut session, effects) = Session::start(StartupParams {
            page: url::page(),
            has_plain_pages: document().get_element_by_id("plain-pages").is_some(),
            link: UrlFragment::parse(&url::fragment()),
            query: parse_query(&url::page()),
            history_entry: (!url::is_framed()).then(url::current_entry),
            embedded: parent.as_ref().map(ParentWindow::config),
            saved_state: saved,
            lang: prefs::language(),
            theme: prefs::theme(),
            reduced_motion: prefs::media_matches(prefs::REDUCED_MOTION_QUERY),
            storage: prefs::storage(),
            decode_gbk: file_io::decode_gbk,
            clock: performance_now,
            late: late::for_session(),
        });
        if parent
            .as_ref()
            .is_some_and(ParentWindow::has_invalid_origin)
        {
            session.report_ignored("embed=…", key!("url.embed"));
        }
        let announcer = LiveRegion::default();
        let focus = FocusTracker::new(announcer.clone());
        let mut listeners = listen::global_listeners(scope, &focus);
        // An embedded app does not accept dropped files.
        if parent.is_none() {
            listeners.extend(files::listeners(scope));
        }
        let mut app = App {
            presentation: PresentationMode::new(),
            main_button: session.main_button(),
            session,
            links: ctx.props().links.clone(),
            stage: StageHandle::default(),
            second_stage: StageHandle::default(),
            timeline: TimelineHandle::default(),
            sequence: SequenceHandle::default(),
            on_copy_mermaid: scope
                .callback(|(diagram, on_done)| Msg::CopyMermaid(diagram, on_done)),
            clock: NodeRef::default(),
            clock_updated_ms: f64::NEG_INFINITY,
            is_wide_screen: prefs::media_matches(prefs::WIDE_SCREEN_QUERY),
            is_layout_fallback: false,
            on_layout_fallback: scope.callback(Msg::LayoutFallback),
            live_status: LiveStatus::default(),
            announcer,
            link_is_stale: false,
            link_saved_ms: f64::NEG_INFINITY,
            parent,
            is_url_change_waiting: false,
            workers: WorkerPool::new(),
            jobs: BTreeMap::new(),
            file_picker: None,
            exporter: Exporter::default(),
            frame: None,
            last_frame_ms: None,
            scope: scope.clone(),
            on_intent: scope.callback(Msg::Intent),
            focus,
            _listeners: listeners,
        };
        app.connect_handles();
        prefs::apply(app.session.lang(), app.session.theme());
        app.mark_document();
        app.perform(effects);
        if let Some(start_ms) = start_ms {
            app.presentation.start_ms = start_ms;
        }
        app.save_recovery_link();
        app.request_frame();
        for part in download::missing_parts() {
            app.dispatch(Intent::Download(DownloadIntent::Start(part)));
        }
        app
    }

    fn update(&mut self, _ctx: &Context<Self>, msg: Msg) -> bool {
        if crash::has_panicked() {
            return false;
        }
        let changed = self.handle(msg);
        if changed {
            self.mark_document();
        }
        if changed && let Some(tools) = late::tools() {
            (tools.refresh_export)(self);
        }
        changed
    }

    fn view(&self, _ctx: &Context<Self>) -> Html {
        self.render_root()
    }

    fn rendered(&mut self, _ctx: &Context<Self>, _first: bool) {
        let session = &self.session;
        let active = session.active_run();
        self.live_status.current = self.spoken_status();
        self.main_button = session.main_button();
        let title = session.document_title();
        if document().title() != title {
            document().set_title(&title);
        }
        listen::sync_form_controls();
        self.focus.settle();
        let (differing, _) = active.differences();
        self.stage.mark_differing(differing);
        self.second_stage.mark_differing(differing);
        self.paint();
        self.request_frame();
    }
}

impl App {
    pub fn session(&self) -> &Session {
        &self.session
    }

    pub fn workers(&self) -> &WorkerPool {
        &self.workers
    }

    /// Handles a message. Returns `true` if the page must be rendered again.
    fn handle(&mut self, msg: Msg) -> bool {
        let changed = match msg {
            Msg::Intent(intent) => self.dispatch(intent),
            Msg::Key(key, _) if self.parent.as_ref().is_some_and(|it| it.unblank_deck(&key)) => {
                false
            }
            Msg::Key(key, shift) => {
                self.expedite_recovery_link();
                let effects = self.session.on_key(&key, shift);
                self.finish_update(effects)
            }
            Msg::Frame(now_ms) => return self.on_frame(now_ms),
            Msg::DownloadEnded(part, result) => {
                let changed = self.on_download_ended(part, result);
                if part == Part::Late {
                    self.finish_waiting_commands();
                }
                changed
            }
            Msg::HistoryChanged(entry) => match download::missing_for_new_url() {
                Some(part) => {
                    self.is_url_change_waiting = true;
                    self.dispatch(Intent::Download(DownloadIntent::Start(part)))
                }
                None => self.on_history_change(&entry),
            },
            Msg::FullscreenChanged => {
                let left_fullscreen = document().fullscreen_element().is_none();
                left_fullscreen && self.dispatch(Intent::Present(PresentIntent::ShowExitHint))
            }
            Msg::CopyMermaid(diagram, on_done) => {
                if let Some(tools) = late::tools() {
                    (tools.copy_mermaid)(self, diagram, on_done);
                }
                false
            }
            Msg::JobEnded(id, result) => {
                if !(*result).as_ref().is_ok_and(JobOutput::is_partial) {
                    self.jobs.remove(&id);
                }
                self.dispatch(Intent::JobEnded(id, result))
            }
            Msg::StorageChanged => {
                self.session.on_storage_change();
                true
            }
            Msg::LayoutFallback(is_fallback) => {
                std::mem::replace(&mut self.is_layout_fallback, is_fallback) != is_fallback
            }
            Msg::Repaint => false,
            Msg::PointerActivity(active) => return self.on_pointer_activity(active),
            Msg::EmbedCommand(command) => self.on_embed_command(&command),
            Msg::SlideHidden => self.on_slide_hidden(),
            Msg::MediaQueryChanged => {
                self.session
                    .set_reduced_motion(prefs::media_matches(prefs::REDUCED_MOTION_QUERY));
                self.is_wide_screen = prefs::media_matches(prefs::WIDE_SCREEN_QUERY);
                self.reload_colors();
                true
            }
        };
        self.request_frame();
        changed
    }

    fn on_download_ended(&mut self, part: Part, result: Result<(), JsValue>) -> bool {
        if let Err(cause) = result {
            web_sys::console::error_1(&cause);
            return self.dispatch(Intent::Download(DownloadIntent::Failed(part)));
        }
        if let Some(late) = late::for_session().filter(|_| part == Part::Late) {
            self.session.install(late);
        }
        if std::mem::take(&mut self.is_url_change_waiting) {
            self.scope
                .send_message(Msg::HistoryChanged(url::current_entry()));
        }
        self.dispatch(Intent::Download(DownloadIntent::Finished(part)))
    }

    /// Registers the repaint callbacks.
    fn connect_handles(&self) {
        let repaint = self.scope.callback(|()| Msg::Repaint);
        for stage in [&self.stage, &self.second_stage] {
            stage.on_repaint(repaint.clone());
        }
        self.timeline.on_repaint(repaint.clone());
        self.sequence.on_repaint(repaint);
    }

    /// Applies `intent` to the session. Always returns `true`, to request a render.
    fn dispatch(&mut self, intent: Intent) -> bool {
        // Dragging the timeline produces an intent per frame, so it does not bypass the rate limit
        // on link updates.
        if !matches!(intent, Intent::GoToTime(_)) {
            self.expedite_recovery_link();
        }
        let effects = self.session.update(intent);
        self.finish_update(effects)
    }

    /// Makes the next frame update the recovery link regardless of the rate limit. If such an
    /// update is already pending, performs it now, so that the link is at most one action behind.
    fn expedite_recovery_link(&mut self) {
        if self.link_is_stale && self.link_saved_ms == f64::NEG_INFINITY {
            self.save_recovery_link();
        }
        self.link_saved_ms = f64::NEG_INFINITY;
    }

    /// Performs the effects of a session update. Always returns `true`, to request a render.
    fn finish_update(&mut self, effects: Vec<BrowserEffect>) -> bool {
        self.link_is_stale = true;
        self.perform(effects);
        true
    }

    /// Shows the location or link of a history entry. Always returns `true`, to request a render.
    fn on_history_change(&mut self, entry: &HistoryEntry) -> bool {
        let effects = self.session.on_history_change(entry);
        self.finish_update(effects);
        // An embedded app displays this link immediately.
        self.save_recovery_link();
        true
    }

    /// Stores a link to the current state for the crash dialog.
    fn save_recovery_link(&mut self) {
        crash::set_recovery_link(self.session.link(), self.session.lang());
        self.link_is_stale = false;
    }

    /// Makes the canvases reload their colors from the style sheet.
    fn reload_colors(&self) {
        self.stage.theme_changed();
        self.second_stage.theme_changed();
        self.timeline.theme_changed();
    }
}
