//! Decides what to show first, from the URL, a link or the state saved before a reload.

pub mod saved_state;

use std::collections::BTreeMap;
use std::rc::Rc;

use quorate_core::i18n::Lang;
use quorate_core::localized::Say;
use quorate_course::Content;
use quorate_course::exercise::coding::{self, ProgramTask};
use quorate_course::lecture::Lecture;
use quorate_course::lesson::{self, Place};
use quorate_run::{EVENTS_AT_ONCE, Grown};
use quorate_sim::scenario::{catalog, permalink};

use crate::course::lesson::open_step;
use crate::course::position::Learning;
use crate::course::{lecture, progress};
use crate::files::Opened;
use crate::share::embed::Frame;
use crate::share::url::Address;
use crate::{ActiveRun, Clock, Left, Storage, Theme, View, intro};

/// The environment in which a session starts.
pub struct Arrival {
    /// The page's URL without its fragment.
    pub page: String,
    /// The parsed fragment.
    pub link: Option<Address>,
    pub query: Query,
    /// Set if the page is embedded in another.
    pub embedded: Option<Frame>,
    /// The state saved before a reload.
    pub left: Option<Left>,
    pub lang: Lang,
    pub theme: Theme,
    pub reduced_motion: bool,
    /// The number of searches that may run in parallel.
    pub cores: usize,
    pub storage: Rc<dyn Storage>,
    pub clock: Clock,
}

pub type Query = BTreeMap<String, String>;

/// The first view and run.
pub(crate) struct Start {
    pub view: View,
    pub stage: ActiveRun,
    /// An error means that the link was invalid and `stage` is the default run.
    pub link: Result<LinkInfo, Say>,
}

impl Arrival {
    pub(crate) fn start(&self) -> Start {
        let saved_place = progress::saved_place(&*self.storage);
        let learning = Learning::at(saved_place.unwrap_or_default());
        let link = self.link.as_ref();
        let linked = link.map(|link| open_link(link, learning.clone()));
        let view = self.view(matches!(linked, Some(Ok(_))));
        let default_run = || self.default_run(learning, view, saved_place.is_some());
        let (mut stage, info) = match linked {
            Some(Ok((stage, info))) => (stage, Ok(info)),
            Some(Err(why)) => (default_run(), Err(why)),
            None => (default_run(), Ok(LinkInfo::default())),
        };
        // The intro only counts upwards, which is acceptable with reduced motion.
        stage.playing = stage.mode.intro().is_some() || (stage.playing && !self.reduced_motion);
        // On a slide, nothing moves until the presenter clicks.
        let is_on_slide = self.embedded.is_some_and(|frame| frame.takes_keys);
        stage.playing &= !is_on_slide || link.is_some_and(|link| link.play);
        Start {
            view,
            stage,
            link: info,
        }
    }

    fn view(&self, has_linked_run: bool) -> View {
        let name = self.query.get("view").map(String::as_str);
        match View::ALL.into_iter().find(|view| name == Some(view.word())) {
            _ if self.embedded.is_some() => View::Explore,
            Some(view) => view,
            None if has_linked_run => View::Explore,
            None => View::Learn,
        }
    }

    fn default_run(&self, learning: Learning, view: View, has_progress: bool) -> ActiveRun {
        let parameters = ["view", "lesson", "lecture", "open", "task"];
        let has_request = parameters.iter().any(|name| self.query.contains_key(*name));
        let is_first_visit = !has_progress && self.left.is_none() && self.link.is_none();
        if is_first_visit && !has_request && self.embedded.is_none() {
            return intro::open(learning);
        }
        let paused = view == View::Present || self.reduced_motion;
        if view != View::Explore
            && let Some(stage) = open_step(&learning, paused)
        {
            return stage;
        }
        let scenario = catalog::opening();
        let run = quorate_run::open(&scenario).expect("the default scenario is valid");
        let mut stage = ActiveRun::new(Rc::new(scenario), run, learning);
        stage.playing = !paused;
        stage
    }
}

/// What a link contains besides its run.
#[derive(Default)]
pub(crate) struct LinkInfo {
    /// The run was too long to replay in full.
    pub truncated: bool,
    pub question: Option<Learning>,
    /// The run has user actions or branches, so the question's answer may no longer hold.
    pub modified: bool,
}

/// Opens the run of a link at the position that the link names.
pub(crate) fn open_link(
    address: &Address,
    learning: Learning,
) -> Result<(ActiveRun, LinkInfo), Say> {
    let mut tree = permalink::decode_tree(&address.scenario)?;
    let Grown { mut run, cut_short } = quorate_run::open_tree(&tree, EVENTS_AT_ONCE)?;
    if let Some(moment) = address.moment {
        run.reach(moment);
    }
    let modified = !tree.is_plain();
    tree.branches[0].plan.retain(|action| !action.by_hand);
    let base = tree.scenario(0);
    let (question, opened) = match &address.story {
        Some(story) => {
            let file = permalink::decode_story(story)?.into_file(base.clone())?;
            let lesson = lesson::of_question(&file).map(lesson::open).transpose()?;
            (lesson.map(Learning::start), Some(Opened::unchecked(file)))
        }
        None => {
            let place = address.ask.as_deref().and_then(Place::named);
            let place = place.filter(|place| place.beat().is_some_and(|beat| beat.run == base));
            (place.map(Learning::at), None)
        }
    };
    let mut stage = ActiveRun::new(Rc::new(base), run, learning);
    stage.playing = address.play;
    stage.opened = opened;
    let info = LinkInfo {
        truncated: cut_short,
        question,
        modified,
    };
    Ok((stage, info))
}

/// Content that the URL's query asks for.
pub(crate) enum Request<'a> {
    Lecture(Lecture, usize),
    Lesson(Learning),
    Exercise(Content<ProgramTask>),
    /// A file to fetch, and the step to start at.
    File(&'a str, usize),
}

impl Request<'_> {
    /// Parses `open=FILE`, or `lesson=`, `lecture=` or `task=` with a file or a built-in name. `beat=`
    /// counts from 1, and `minutes=` shortens the built-in lecture. `step` overrides `beat=` and counts
    /// from 0.
    pub fn parse(query: &Query, step: Option<usize>) -> Option<Request<'_>> {
        let get = |name: &str| query.get(name).map(String::as_str);
        let beat = get("beat").and_then(|beat| beat.parse::<usize>().ok());
        let step = step.unwrap_or(beat.unwrap_or(1).saturating_sub(1));
        Some(match (get("lecture"), get("lesson"), get("open")) {
            (Some("quorums"), ..) => {
                let minutes = get("minutes").and_then(|minutes| minutes.parse().ok());
                Request::Lecture(lecture::built_in(minutes), step)
            }
            (Some(file), ..) => Request::File(file, step),
            (_, Some(name), _) => match built_in_lesson(name) {
                Some(first) => Request::Lesson(Learning::at(first).at_moment(step)),
                None => Request::File(name, step),
            },
            (.., Some(file)) => Request::File(file, 0),
            _ => {
                let name = get("task")?;
                coding::built_in_named(name).map_or(Request::File(name, 0), Request::Exercise)
            }
        })
    }
}

fn built_in_lesson(name: &str) -> Option<Place> {
    Place::named(&format!("{name}/1"))
}

/// Returns `true` if the query asks for a lesson that is not built in.
pub(crate) fn names_lesson_file(query: &Query) -> bool {
    let lesson = query.get("lesson");
    lesson.is_some_and(|name| built_in_lesson(name).is_none())
}
