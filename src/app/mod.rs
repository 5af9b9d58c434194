//! The root component. It owns the session, renders it, performs its effects and drives the
//! animation loop.

pub mod announcements;
pub mod compare;
pub mod dialogs;
pub mod effects;
pub mod embedded;
pub mod files;
pub mod focus;
pub mod frame;
pub mod listen;
pub mod presentation;
pub mod reload;
pub mod view;

use gloo::events::EventListener;
use gloo::render::AnimationFrame;
use gloo::utils::document;
use quorate_core::i18n::t;
use quorate_core::key;
use quorate_render::export::options::Choice;
use quorate_session::share::url::Address;
use quorate_session::{Arrival, Effect, Intent, LearnIntent, Session};
use wasm_bindgen::JsValue;
use yew::html::Scope;
use yew::prelude::*;

use crate::browser::file_io::Chooser;
use crate::browser::{crash, prefs, url};
use crate::diagram::DiagramHandle;
use crate::files::export::Exporter;
use crate::search::worker_handle::Line;
use crate::shell;
use crate::speaker::Word;
use crate::stage::StageHandle;
use embedded::Around;
use focus::Focus;
pub use frame::web_now;
pub use listen::is_for_the_page;
use presentation::Wall;
pub use reload::forget;

pub enum Msg {
    Do(Intent),
    /// A key press, and whether Shift was held.
    Key(String, bool),
    /// An animation frame, with its timestamp in milliseconds.
    Frame(f64),
    Address,
    /// The system's color scheme or reduced-motion preference changed.
    System,
    /// A command from the parent window, when embedded.
    Wished(JsValue),
    Heard(Word),
    /// The options in the export dialog have changed.
    ExportChoice(Choice),
    /// A canvas needs repainting.
    Stale,
    Shrunk,
    /// `true` when the pointer moves, `false` once it has been idle for a while.
    Stirred(bool),
}

/// The rate-limited status text for screen readers.
#[derive(Default)]
struct Spoken {
    text: String,
    at_ms: f64,
    /// The current status, which replaces `text` when the rate limit allows.
    next: String,
}

pub struct App {
    session: Session,

    stage: StageHandle,
    /// The second stage, when two runs are compared.
    second: StageHandle,
    timeline: DiagramHandle,
    diagram: DiagramHandle,
    clock: NodeRef,
    clock_set_ms: f64,

    spoken: Spoken,
    /// Screen reader text for the latest selection or action.
    told: String,
    /// The recovery link for the crash dialog is out of date.
    link_is_old: bool,
    /// When an animation frame last refreshed the recovery link. Negative infinity bypasses the
    /// rate limit.
    link_kept_ms: f64,

    wall: Wall,
    around: Option<Around>,
    /// Search workers and their ids.
    workers: Vec<(usize, Line)>,
    /// Keeps the listener of the open file picker alive.
    chooser: Option<Chooser>,
    exporter: Exporter,
    on_export_choice: Callback<Choice>,

    /// The pending animation frame request. Dropping it cancels the request.
    frame: Option<AnimationFrame>,
    last_frame_ms: Option<f64>,
    scope: Scope<App>,
    /// Created once, because a new callback would compare unequal and re-render every child.
    on_intent: Callback<Intent>,
    focus: Focus,
    _listeners: Vec<EventListener>,
}

impl Component for App {
    type Message = Msg;
    type Properties = ();

    fn create(ctx: &Context<Self>) -> Self {
        let scope = ctx.link();
        // Must come before the fragment is read: this restores the link in the address bar.
        let left = reload::before_reload();
        let around = Around::here(scope);
        let began_ms = left.as_ref().map(|left| left.began_ms);
        let (session, effects) = Session::begin(Arrival {
            page: url::page(),
            link: Address::parse(&url::fragment()),
            query: url::query(),
            embedded: around.as_ref().map(Around::frame),
            left,
            lang: prefs::language(),
            theme: prefs::theme(),
            reduced_motion: prefs::is_asked(prefs::LESS_MOTION),
            cores: gloo::utils::window().navigator().hardware_concurrency() as usize,
            storage: prefs::storage(),
            clock: web_now,
        });
        let focus = Focus::default();
        let mut listeners = listen::all(scope, &focus);
        // An embedded app does not accept dropped files.
        if around.is_none() {
            listeners.extend(files::listeners(scope));
        }
        let mut app = App {
            wall: Wall::begin(session.view(), scope),
            session,
            stage: StageHandle::default(),
            second: StageHandle::default(),
            timeline: DiagramHandle::default(),
            diagram: DiagramHandle::default(),
            clock: NodeRef::default(),
            clock_set_ms: f64::NEG_INFINITY,
            spoken: Spoken::default(),
            told: String::new(),
            link_is_old: false,
            link_kept_ms: f64::NEG_INFINITY,
            around,
            workers: Vec::new(),
            chooser: None,
            exporter: Exporter::default(),
            on_export_choice: scope.callback(Msg::ExportChoice),
            frame: None,
            last_frame_ms: None,
            scope: scope.clone(),
            on_intent: scope.callback(Msg::Do),
            focus,
            _listeners: listeners,
        };
        app.connect();
        prefs::apply(app.session.lang(), app.session.theme());
        app.perform(effects);
        if let Some(began_ms) = began_ms {
            app.wall.began_ms = began_ms;
        }
        app.keep_link();
        app.wake();
        app
    }

    fn update(&mut self, _ctx: &Context<Self>, msg: Msg) -> bool {
        if crash::is_dead() {
            return false;
        }
        let changed = self.handle(msg);
        if changed {
            self.refresh_export();
        }
        changed
    }

    fn view(&self, _ctx: &Context<Self>) -> Html {
        self.draw()
    }

    fn rendered(&mut self, _ctx: &Context<Self>, _first: bool) {
        let (session, lang) = (&self.session, self.session.lang());
        self.spoken.next = match session.lesson().is_asking() {
            true => t(lang, key!("verdict.guess")).to_owned(),
            false => shell::spoken(&session.stage().shown.stage.scene, lang),
        };
        listen::settle_choices();
        self.focus.keep();
        let (differing, _) = session
            .stage()
            .comparison
            .differences(&session.stage().shown.stage);
        self.stage.mark(differing);
        self.second.mark(differing);
        self.paint();
    }
}

impl App {
    /// Handles a message. Returns `true` if the page must be rendered again.
    fn handle(&mut self, msg: Msg) -> bool {
        let changed = match msg {
            Msg::Do(intent) => self.want(intent),
            Msg::Key(key, shift) => {
                self.link_soon();
                let effects = self.session.press(&key, shift);
                self.done(effects)
            }
            Msg::Frame(now_ms) => return self.on_frame(now_ms),
            Msg::Address => self.follow_address(),
            Msg::Shrunk => {
                let shrunk = document().fullscreen_element().is_none();
                shrunk && self.want(Intent::Learn(LearnIntent::Stay))
            }
            Msg::Heard(word) => self.hear(word),
            Msg::ExportChoice(choice) => {
                self.exporter.choose(choice);
                true
            }
            Msg::Stale => false,
            Msg::Stirred(awake) => return self.stir(awake),
            Msg::Wished(wish) => self.wished(&wish),
            Msg::System => {
                self.session
                    .set_reduced_motion(prefs::is_asked(prefs::LESS_MOTION));
                self.recolour();
                true
            }
        };
        self.wake();
        changed
    }

    /// Registers the repaint callbacks and links stage hovering to the diagram's highlight.
    fn connect(&self) {
        let stale = self.scope.callback(|()| Msg::Stale);
        for stage in [&self.stage, &self.second] {
            stage.on_stale(stale.clone());
        }
        for diagram in [&self.timeline, &self.diagram] {
            diagram.on_stale(stale.clone());
        }
        let diagram = self.diagram.clone();
        let light = Callback::from(move |target| diagram.light(target));
        self.stage.on_point(light);
    }

    /// Applies `intent` to the session. Always returns `true`, to request a render.
    fn want(&mut self, intent: Intent) -> bool {
        // Scrubbing produces an intent per frame, so it is rate-limited like playback.
        if !matches!(intent, Intent::GoToTime(_)) {
            self.link_soon();
        }
        let effects = self.session.update(intent);
        self.done(effects)
    }

    /// Ensures that the next action reaches the recovery link on the next frame, or before the
    /// action after it if that comes first.
    fn link_soon(&mut self) {
        if self.link_is_old && self.link_kept_ms == f64::NEG_INFINITY {
            self.keep_link();
        }
        self.link_kept_ms = f64::NEG_INFINITY;
    }

    /// Performs the effects of a session update. Always returns `true`, to request a render.
    fn done(&mut self, effects: Vec<Effect>) -> bool {
        self.link_is_old = true;
        self.perform(effects);
        true
    }

    /// Loads the run in the URL fragment.
    fn follow_address(&mut self) -> bool {
        let Some(address) = Address::parse(&url::fragment()) else {
            return false;
        };
        match self.session.follow_link(&address) {
            Ok(effects) => {
                self.done(effects);
                // An embedded app displays this link immediately.
                self.keep_link();
                true
            }
            Err(why) => self.want(Intent::Refuse(quorate_core::say!(
                "toast.bad_link",
                why = why
            ))),
        }
    }

    /// Stores a link to the current state for the crash dialog.
    fn keep_link(&mut self) {
        crash::remember(self.session.link(), self.session.lang());
        self.link_is_old = false;
    }

    /// Makes the canvases reload their colors from the style sheet.
    fn recolour(&self) {
        self.stage.theme_changed();
        self.second.theme_changed();
        self.timeline.theme_changed();
        self.diagram.theme_changed();
    }
}
