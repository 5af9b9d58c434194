//! The root component: draws the session, does for it what only a browser can, and owns the one animation
//! loop.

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
    /// A key was pressed, with shift or without.
    Key(String, bool),
    /// The browser is about to draw; its clock in milliseconds.
    Frame(f64),
    /// The address changed under the page: a link was followed.
    Address,
    /// The system went dark or light, or wants less motion or no longer.
    System,
    /// The page around this one asks for something.
    Wished(JsValue),
    /// The speaker's window says something.
    Heard(Word),
    /// The options in the export dialog have changed.
    ExportChoice(Choice),
    /// A canvas wants to be painted.
    Stale,
    /// The page fills the screen, or no longer does.
    Shrunk,
    /// The pointer moved, or has not for a while.
    Stirred(bool),
}

/// What a screen reader was told last, and when.
#[derive(Default)]
struct Spoken {
    text: String,
    at_ms: f64,
    /// What is on the screen now, and to be told.
    next: String,
}

pub struct App {
    session: Session,

    stage: StageHandle,
    /// The stage beside it, when two runs are compared.
    second: StageHandle,
    timeline: DiagramHandle,
    diagram: DiagramHandle,
    clock: NodeRef,
    /// When its text was set last.
    clock_set_ms: f64,

    spoken: Spoken,
    /// What was chosen or done last, in words for a screen reader.
    told: String,
    /// The crash card's link is to an earlier moment, and when that was packed.
    link_is_old: bool,
    link_kept_ms: f64,

    wall: Wall,
    around: Option<Around>,
    /// The workers that search, each with its number.
    workers: Vec<(usize, Line)>,
    /// The browser's list of files, kept as long as somebody may choose from it.
    chooser: Option<Chooser>,
    exporter: Exporter,
    on_export_choice: Callback<Choice>,

    /// The frame asked for; dropping it cancels it.
    frame: Option<AnimationFrame>,
    last_frame_ms: Option<f64>,
    scope: Scope<App>,
    /// Made once: what is drawn from an equal callback is not drawn again.
    on_intent: Callback<Intent>,
    focus: Focus,
    _listeners: Vec<EventListener>,
}

impl Component for App {
    type Message = Msg;
    type Properties = ();

    fn create(ctx: &Context<Self>) -> Self {
        let scope = ctx.link();
        // It puts a link into the address bar.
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
        // A file dropped on a frame is not for the run in it.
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

    /// Has the parts of the page hear of what concerns them.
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

    /// Does what somebody wants; there is something to draw anew then.
    fn want(&mut self, intent: Intent) -> bool {
        // A scrubber that is dragged is as quick as time.
        if !matches!(intent, Intent::GoToTime(_)) {
            self.link_soon();
        }
        let effects = self.session.update(intent);
        self.done(effects)
    }

    /// What is done now goes into the link with the next frame, or before the next thing that somebody wants.
    fn link_soon(&mut self) {
        if self.link_is_old && self.link_kept_ms == f64::NEG_INFINITY {
            self.keep_link();
        }
        self.link_kept_ms = f64::NEG_INFINITY;
    }

    /// Something was done, and this is left for the browser to do.
    fn done(&mut self, effects: Vec<Effect>) -> bool {
        self.link_is_old = true;
        self.perform(effects);
        true
    }

    /// The address changed: a link was put into the address bar or followed.
    fn follow_address(&mut self) -> bool {
        let Some(address) = Address::parse(&url::fragment()) else {
            return false;
        };
        match self.session.follow_link(&address) {
            Ok(effects) => {
                self.done(effects);
                // A frame shows it at once.
                self.keep_link();
                true
            }
            Err(why) => self.want(Intent::Refuse(quorate_core::say!(
                "toast.bad_link",
                why = why
            ))),
        }
    }

    /// Keeps a link to what is shown, for the crash card.
    fn keep_link(&mut self) {
        crash::remember(self.session.link(), self.session.lang());
        self.link_is_old = false;
    }

    /// The canvases must read the style sheet's colours again.
    fn recolour(&self) {
        self.stage.theme_changed();
        self.second.theme_changed();
        self.timeline.theme_changed();
        self.diagram.theme_changed();
    }
}
