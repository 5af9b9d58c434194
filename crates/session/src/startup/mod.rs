//! Coming to the page: by its address, by a link, or by a reload.

pub mod saved_state;

use std::collections::BTreeMap;
use std::rc::Rc;

use quorate_core::i18n::Lang;
use quorate_core::localized::Say;
use quorate_core::say;
use quorate_course::exercise::coding;
use quorate_course::lecture::Shows;
use quorate_course::lesson::{self, Place};
use quorate_run::{EVENTS_AT_ONCE, Grown};
use quorate_sim::scenario::{Scenario, catalog, permalink};

use crate::active_run::presets::Offers;
use crate::active_run::switch::Past;
use crate::course::lecture_store::Lectures;
use crate::course::lesson::ready_made;
use crate::course::position::Learning;
use crate::course::progress::{self, Progress};
use crate::files::Opened;
use crate::playback::speed::Pace;
use crate::search::Hunting;
use crate::share::embed::Frame;
use crate::share::public;
use crate::share::url::Address;
use crate::toast::{ToastKind, Toasts};
use crate::{Clock, Effect, Left, OnStage, Session, Sheets, Storage, Theme, View, storage};

/// With what somebody comes to the page.
pub struct Arrival {
    /// The page's own address, without a fragment.
    pub page: String,
    /// What the fragment asks for.
    pub link: Option<Address>,
    /// What the query asks for, by name.
    pub query: Query,
    /// The page is shown within another.
    pub embedded: Option<Frame>,
    /// What was on the screen when the page was reloaded.
    pub left: Option<Left>,
    pub lang: Lang,
    pub theme: Theme,
    pub reduced_motion: bool,
    /// So many searches can run side by side.
    pub cores: usize,
    pub storage: Rc<dyn Storage>,
    pub clock: Clock,
}

pub type Query = BTreeMap<String, String>;

/// What is to be said and asked about the run of a link.
#[derive(Default)]
struct Words {
    /// It was more than can be run at once.
    cut_short: bool,
    /// The question that goes with the run.
    asks: Option<Learning>,
    /// Somebody has changed the run, which may answer otherwise now.
    changed: bool,
}

impl Session {
    /// Begins with what the address asks for.
    pub fn begin(arrival: Arrival) -> (Session, Vec<Effect>) {
        let kept = place_kept(&*arrival.storage);
        let learning = Learning::at(kept.unwrap_or_default());
        let link = arrival.link;
        let mut toasts = Toasts::default();
        let linked = match link.as_ref().map(|link| open_link(link, learning.clone())) {
            Some(Err(why)) => {
                let why = say!("toast.bad_link", why = why);
                toasts.add(ToastKind::Refused, why, None);
                None
            }
            linked => linked.and_then(Result::ok),
        };
        let named = |view: &View| {
            arrival
                .query
                .get("view")
                .is_some_and(|it| it == view.word())
        };
        let view = match (&arrival.embedded, View::ALL.into_iter().find(named)) {
            // A page within another shows a run, and no lesson beside it.
            (Some(_), _) => View::Explore,
            (None, Some(view)) => view,
            // A link is to a run, and a run is looked into with the tools.
            (None, None) if linked.is_some() => View::Explore,
            (None, None) => View::Learn,
        };
        // Who comes for the first time, and for nothing else, is welcome.
        let asks = ["view", "lesson", "lecture", "open", "task"];
        let asks = asks.iter().any(|name| arrival.query.contains_key(*name));
        let is_new = kept.is_none() && arrival.left.is_none() && link.is_none();
        let first = || {
            let stage = match is_new && !asks && arrival.embedded.is_none() {
                true => OnStage::welcome(learning),
                false => {
                    let stands = view == View::Present || arrival.reduced_motion;
                    first_stage(learning, view, stands)
                }
            };
            (stage, Words::default())
        };
        let (mut stage, words) = linked.unwrap_or_else(first);
        // A number that counts is no motion that one would have to be spared.
        stage.playing = stage.welcome.is_some() || stage.playing && !arrival.reduced_motion;
        // On a slide nothing moves before the clicker wants it to.
        let is_on_slide = arrival.embedded.is_some_and(|frame| frame.takes_keys);
        stage.playing &= !is_on_slide || link.as_ref().is_some_and(|link| link.play);
        let asked = link.as_ref().and_then(|link| link.lang);
        let storage = arrival.storage;
        let mut session = Session {
            stage,
            past: Past::default(),
            view,
            panel: None,
            pulled: None,
            sheets: Sheets::default(),
            black: false,
            closing: false,
            wanted: None,
            toasts,
            pace: Pace::default(),
            lang: asked.unwrap_or(arrival.lang),
            own_lang: arrival.lang,
            theme: arrival.theme,
            reduced_motion: arrival.reduced_motion,
            cores: arrival.cores,
            progress: Progress::kept(progress::LESSONS, &*storage),
            solved: Progress::kept(progress::TASKS, &*storage),
            lectures: Lectures::kept(storage.clone()),
            offers: Rc::new(Offers::all()),
            hunting: Hunting::default(),
            embedded: arrival.embedded,
            page: arrival.page,
            public: public(storage.get(storage::PUBLIC)),
            storage,
            clock: arrival.clock,
            shown_at_ms: 0.0,
            effects: Vec::new(),
        };
        if let Some(link) = &link {
            session.open_beside(link);
            session.take_task(link, arrival.left.is_none());
        }
        // After a reload it goes on where it was, and asks nothing anew.
        let asks_anew = arrival.left.is_none();
        session.take_words(&words, asks_anew);
        match arrival.left {
            Some(left) => session.come_back(left, words.asks, &arrival.query),
            // A link to a question of somebody's own lesson brings all of the lesson.
            None if link.is_none() || !words.changed && names_a_file(&arrival.query) => {
                session.open_asked(&arrival.query);
            }
            None => {}
        }
        if let Some(layout) = link.and_then(|link| link.layout) {
            session.stage.layout = layout;
        }
        session.refresh();
        let effects = session.effects();
        (session, effects)
    }

    /// Puts on the stage what a link asks for. One that is refused changes nothing.
    pub fn follow_link(&mut self, address: &Address) -> Result<Vec<Effect>, Say> {
        let mut learning = self.stage.learning.clone();
        learning.task = None;
        let (stage, words) = open_link(address, learning)?;
        self.put_on(stage);
        // Whoever follows a link has left what was there before.
        self.past = Past::default();
        self.open_beside(address);
        self.take_task(address, true);
        if self.view == View::Learn {
            self.enter(View::Explore);
        }
        self.take_words(&words, true);
        if let Some(layout) = address.layout {
            self.stage.layout = layout;
        }
        if let Some(lang) = address.lang {
            self.speak_for_now(lang);
        }
        Ok(self.effects())
    }

    /// Where the visitor is in the course, from whatever else one comes back to it.
    pub(crate) fn own_place(&self) -> Place {
        place_kept(&*self.storage).unwrap_or_default()
    }

    fn take_words(&mut self, words: &Words, asks: bool) {
        if let Some(question) = words.asks.as_ref().filter(|_| asks && !words.changed) {
            let opened = self.stage.opened.take();
            self.go_to_beat(question.clone());
            self.stage.opened = opened;
            self.past = Past::default();
        }
        if words.cut_short {
            let told = say!("sheet.cut_short");
            self.toasts.add(ToastKind::Info, told, None);
        }
    }

    /// After a reload: only the question is kept of a lesson from a file, but the address may name all of it.
    fn come_back(&mut self, left: Left, question: Option<Learning>, query: &Query) {
        let loaded_beat = left.learning.loaded_beat_index();
        self.go_on(left, question);
        if let Some(beat) = loaded_beat.filter(|_| query.contains_key("lesson")) {
            let mut query = query.clone();
            query.insert("beat".to_owned(), (beat + 1).to_string());
            self.open_asked(&query);
        }
    }

    /// The page's address for a link. It names the file of somebody's own lesson, and the question, as long as one is
    /// there.
    pub(crate) fn page_here(&self, page: &str) -> String {
        let Some((page, query)) = page.split_once('?') else {
            return page.to_owned();
        };
        let learning = &self.stage.learning;
        let is_there = self.is_on_lesson() && learning.place().is_none();
        let mut parts: Vec<&str> = query.split('&').collect();
        parts.retain(|part| {
            !part.starts_with("beat=") && (is_there || !part.starts_with("lesson="))
        });
        let beat = format!("beat={}", learning.beat_index + 1);
        if is_there && parts.iter().any(|part| part.starts_with("lesson=")) {
            parts.push(&beat);
        }
        match parts.is_empty() {
            true => page.to_owned(),
            false => format!("{page}?{}", parts.join("&")),
        }
    }

    /// What the address asks for besides a run: `?open=FILE`, or `?lesson=`, `?lecture=` or `?task=` with a
    /// file or the name of one that is built in, and `&beat=` from 1 on. The ready-made lecture takes `&minutes=`.
    fn open_asked(&mut self, query: &Query) {
        let asked = |name: &str| query.get(name).map(String::as_str);
        let beat = asked("beat").and_then(|beat| beat.parse::<usize>().ok());
        let beat = beat.unwrap_or(1);
        let file = match (asked("lecture"), asked("lesson"), asked("open")) {
            (Some("quorums"), ..) => {
                let minutes = asked("minutes").and_then(|minutes| minutes.parse().ok());
                return self.begin_asked(ready_made(minutes), beat.saturating_sub(1));
            }
            (Some(file), ..) => {
                self.sheets.files.beat = Some(beat.saturating_sub(1));
                file
            }
            (_, Some(lesson), _) => {
                if let Some(first) = Place::named(&format!("{lesson}/1")) {
                    let asked = Learning::at(first).at_moment(beat.saturating_sub(1));
                    return self.go_to_beat(asked);
                }
                self.sheets.files.beat = beat.checked_sub(1);
                lesson
            }
            (.., Some(file)) => file,
            _ => match (
                asked("task").and_then(coding::built_in_named),
                asked("task"),
            ) {
                (Some(task), _) => return self.begin_exercise(task),
                (None, Some(file)) => file,
                (None, None) => return,
            },
        };
        self.sheets.files.beat.get_or_insert_default();
        let name = file.rfind('/').map_or(0, |slash| slash + 1);
        self.sheets.files.folder = file[..name].to_owned();
        self.effects.push(Effect::Fetch(file.to_owned()));
    }

    /// What a link to this moment says besides the run: the question that is open, by its name if the
    /// page has it, and else all the words of the file.
    pub(crate) fn words_for_link(&self) -> (Option<String>, Option<String>) {
        if let Some(opened) = &self.stage.opened {
            return (None, opened.story.clone());
        }
        let learning = &self.stage.learning;
        let shown = learning.of_lecture().map(|moment| &moment.beat);
        let is_lecturers_own = matches!(shown, Some(Shows::Own(_)));
        let asks = self.is_on_lesson() && learning.lesson_beat().is_some() && !is_lecturers_own;
        if self.view == View::Explore || !asks {
            return (None, None);
        }
        match learning.place().and_then(Place::name) {
            None => {
                let story = lesson::story_of(&learning.lesson, learning.beat_index);
                (None, story.as_ref().and_then(permalink::encode_story))
            }
            name => (name, None),
        }
    }

    /// What a run was opened from, as far as it shows: the lesson's, if it is that with more done to it.
    pub(crate) fn base_of(&self, scenario: &Scenario) -> Rc<Scenario> {
        let beat = self.stage.learning.beat();
        let same = |run: &Scenario| {
            Scenario {
                plan: run.plan.clone(),
                ..scenario.clone()
            } == *run
        };
        let lesson = beat.filter(|beat| same(&beat.run));
        Rc::new(lesson.map_or(scenario, |beat| &beat.run).clone())
    }
}

/// Whether the address asks for a lesson that does not come with the page.
fn names_a_file(query: &Query) -> bool {
    let lesson = query.get("lesson");
    lesson.is_some_and(|lesson| Place::named(&format!("{lesson}/1")).is_none())
}

fn place_kept(storage: &dyn Storage) -> Option<Place> {
    Place::named(&storage.get(storage::PLACE)?)
}

/// What is on the stage for whoever follows no link. It plays by itself, unless it is to stand.
fn first_stage(learning: Learning, view: View, stands: bool) -> OnStage {
    let mut stage = match learning.beat().filter(|_| view != View::Explore) {
        Some(beat) => OnStage::of_beat(beat, &learning, stands),
        None => {
            let scenario = catalog::opening();
            let run = quorate_run::open(&scenario).expect("what comes with the page is sound");
            OnStage::new(Rc::new(scenario), run, learning)
        }
    };
    stage.playing = !stands;
    stage
}

/// Opens what a link asks for, at the moment it names.
fn open_link(address: &Address, learning: Learning) -> Result<(OnStage, Words), Say> {
    let mut tree = permalink::decode_tree(&address.scenario)?;
    let Grown { mut run, cut_short } = quorate_run::open_tree(&tree, EVENTS_AT_ONCE)?;
    if let Some(moment) = address.moment {
        run.reach(moment);
    }
    let changed = !tree.is_plain();
    tree.branches[0].plan.retain(|deed| !deed.by_hand);
    let base = tree.scenario(0);
    let (asks, opened) = words_of(address, &base)?;
    let mut stage = OnStage::new(Rc::new(base), run, learning);
    stage.playing = address.play;
    stage.opened = opened;
    let words = Words {
        cut_short,
        asks,
        changed,
    };
    Ok((stage, words))
}

/// What a link says about its run: the question that goes with it, and the words of a file.
fn words_of(address: &Address, base: &Scenario) -> Result<(Option<Learning>, Option<Opened>), Say> {
    let Some(story) = &address.story else {
        let named = address.ask.as_deref().and_then(Place::named);
        let same = |place: &Place| place.beat().is_some_and(|beat| beat.run == *base);
        return Ok((named.filter(same).map(Learning::at), None));
    };
    let file = permalink::decode_story(story)?.about(base.clone())?;
    let asks = lesson::of_question(&file).map(lesson::open).transpose()?;
    Ok((asks.map(Learning::start), Some(Opened::by_link(file))))
}
