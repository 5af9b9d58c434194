//! The interactive introduction shown on a first visit.
//!
//! Five nodes replicate a counter, and the user can crash nodes and partition the network. It is an
//! ordinary run, rendered in a simplified style with a one-sentence prompt that suggests what to
//! try or describes what happened.

use std::rc::Rc;

use quorate_core::ids::{Micros, NodeId};
use quorate_core::localized::Say;
use quorate_core::say;
use quorate_run::view_model::Stage;
use quorate_sim::action::Action;
use quorate_sim::scenario::catalog;

use crate::course::position::Learning;
use crate::input::commands;
use crate::intersection::OverlapIntent;
use crate::{ActiveRun, Intent, LearnIntent, RunMode, Selection, Tool, View};

/// Simulated time at which the intro starts, so that the counter is already well above zero.
const BEGINS: Micros = Micros::from_millis(2_500);
/// Real time before the first call to action, which lets the user read the description first.
const INVITES_MS: f64 = 1_900.0;
/// Schedule of the idle demonstration, in real time: a node crashes, it restarts, and the cycle
/// repeats.
const FAILS_MS: f64 = 8_200.0;
const RETURNS_MS: f64 = 13_400.0;
const ANEW_MS: f64 = 19_000.0;

/// The user's progress through the intro.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Intro {
    /// The user has interacted with the cluster, which ends the idle demonstration.
    touched: bool,
    /// Real time since the start of the current demonstration cycle.
    idle_ms: f64,
    /// The node that the idle demonstration has crashed.
    failed: Option<NodeId>,
    /// A majority of nodes has been down at some point.
    has_waited: bool,
    /// A majority has been up again since then.
    came_back: bool,
    was_cut: bool,
}

/// The tone in which a prompt is styled.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Mood {
    Plain,
    Good,
    Waits,
}

/// The sentence shown under the intro, with the hints that accompany it.
#[derive(Clone, PartialEq, Debug)]
pub struct Told {
    pub mood: Mood,
    pub what: Say,
    /// A follow-up sentence.
    pub more: Option<Say>,
    /// Offer a link to the explanation of quorum intersection.
    pub why: bool,
    /// Show where to click, because the user has not clicked a node yet.
    pub touch: bool,
    /// Show how to draw a partition line through the network.
    pub draw: bool,
}

impl Told {
    fn new(mood: Mood, what: Say) -> Told {
        Told {
            mood,
            what,
            more: None,
            why: false,
            touch: false,
            draw: false,
        }
    }

    fn and(mut self, more: Say) -> Told {
        self.more = Some(more);
        self
    }

    fn with_explanation(mut self) -> Told {
        self.why = true;
        self
    }
}

/// Opens the intro's run.
pub fn open(learning: Learning) -> ActiveRun {
    let scenario = catalog::named("one-number").expect("the intro scenario is built in");
    let mut run = quorate_run::open(&scenario).expect("built-in scenarios are valid");
    run.run_on(BEGINS);
    let mut stage = ActiveRun::new(Rc::new(scenario), run, learning);
    stage.mode = RunMode::Intro(Intro::default());
    stage
}

/// How the intro handles an intent.
pub(crate) enum Response {
    /// Handle this intent as usual.
    Forward(Intent),
    Ignore,
    StartCourse,
    /// Resume playback and apply these actions one by one.
    Act(Vec<Action>),
}

impl Intro {
    /// Returns the sentence to show.
    pub(crate) fn prompt(&self, stage: &Stage, playing: bool) -> Told {
        let on = stage.up();
        let need = stage.nodes.len() / 2 + 1;
        let is_cut = stage.is_split();
        if !playing {
            return Told::new(Mood::Plain, say!("welcome.paused")).and(say!("welcome.space"));
        }
        if is_cut {
            let sizes = stage.islands.iter().map(|side| side.intersection(on).len());
            let most = sizes.max().unwrap_or_default();
            let rest = on.len() - most;
            return match usize::from(most) >= need {
                true => {
                    let told = Told::new(
                        Mood::Good,
                        say!("welcome.side_goes_on", n = u32::from(most)),
                    );
                    match rest {
                        0 => told,
                        rest => told.and(say!("welcome.side_waits", n = u32::from(rest))),
                    }
                }
                false => {
                    Told::new(Mood::Waits, say!("welcome.both_wait")).and(say!("welcome.neither"))
                }
            }
            .with_explanation();
        }
        match usize::from(on.len()) {
            0 => Told::new(Mood::Waits, say!("welcome.all_off")).and(say!("welcome.disks")),
            on if on < need => {
                let told = Told::new(Mood::Waits, say!("welcome.waits"));
                let more = match self.came_back {
                    false => say!("welcome.too_few_on", n = on as u32),
                    true => say!("welcome.too_few", n = on as u32),
                };
                told.and(more)
            }
            _ if self.failed.is_some() => Told::new(Mood::Plain, say!("welcome.failed"))
                .and(say!("welcome.goes_on_by_itself")),
            _ if self.was_cut => Told::new(Mood::Good, say!("welcome.whole")).with_explanation(),
            5 if self.has_waited => Told {
                draw: true,
                ..Told::new(Mood::Plain, say!("welcome.all_on"))
                    .and(say!("welcome.draw"))
                    .with_explanation()
            },
            _ if self.has_waited => Told::new(Mood::Good, say!("welcome.kept"))
                .and(say!("welcome.others"))
                .with_explanation(),
            3 => Told::new(Mood::Plain, say!("welcome.still")).and(say!("welcome.one_more")),
            4 => Told::new(Mood::Plain, say!("welcome.goes_on")).and(say!("welcome.another")),
            _ if self.touched => Told::new(Mood::Plain, say!("welcome.how_many")),
            _ => {
                let told = Told::new(Mood::Plain, say!("welcome.five"));
                match self.idle_ms > INVITES_MS {
                    true => Told {
                        touch: true,
                        ..told.and(say!("welcome.try"))
                    },
                    false => told,
                }
            }
        }
    }

    /// Reinterprets an intent: the intro has no tools, and a click switches a node off or on.
    pub(crate) fn respond(&mut self, intent: Intent, stage: &Stage, has_overlay: bool) -> Response {
        let is_split = stage.is_split();
        let action = match intent {
            Intent::View(View::Learn) => return Response::StartCourse,
            Intent::View(View::Present) => {
                return Response::Forward(Intent::Learn(LearnIntent::Lecture(None)));
            }
            intent if has_overlay => return Response::Forward(intent),
            Intent::Select(Selection::Node(node)) if self.failed == Some(node) => None,
            Intent::Select(Selection::Node(node)) => commands::kill(stage, node),
            Intent::Act(Action::Split(nodes)) => Some(Action::Split(nodes)),
            Intent::Select(Selection::Link(..)) | Intent::Splitting(_) if is_split => {
                Some(Action::HealAll)
            }
            Intent::Splitting(true) => {
                Some(Action::Split([3, 4].map(NodeId).into_iter().collect()))
            }
            // A line that separates no nodes, or a click on the background.
            Intent::ActTogether(_) | Intent::Select(_) => return Response::Ignore,
            intent => return Response::Forward(intent),
        };
        // The first interaction ends the demonstration and reverts its failure.
        self.touched = true;
        let restart = self.failed.take().map(Action::Restart);
        let replaces_split = is_split && matches!(action, Some(Action::Split(_)));
        let heal = replaces_split.then_some(Action::HealAll);
        Response::Act([restart, heal, action].into_iter().flatten().collect())
    }

    /// Advances the demonstration that runs until the user interacts. Returns its next action when due.
    pub(crate) fn tick(
        &mut self,
        frame_ms: f64,
        stage: &Stage,
        playing: bool,
        reduced_motion: bool,
    ) -> Option<Action> {
        let has_quorum = usize::from(stage.up().len()) * 2 > stage.nodes.len();
        self.came_back |= self.has_waited && has_quorum;
        self.has_waited |= !has_quorum;
        self.was_cut |= stage.is_split();
        if self.touched || !playing {
            return None;
        }
        let before = self.idle_ms;
        let now = before + frame_ms.min(100.0);
        self.idle_ms = now;
        let passes = |at: f64| before < at && at <= now && !reduced_motion;
        if passes(FAILS_MS) {
            let is_follower = |node: &NodeId| stage.scene.coordinator != Some(*node);
            self.failed = (0..5).rev().map(NodeId).find(is_follower);
            return self.failed.map(Action::Kill);
        }
        if passes(RETURNS_MS) {
            return self.failed.take().map(Action::Restart);
        }
        if passes(ANEW_MS) {
            self.idle_ms = 0.0;
        }
        None
    }
}

/// Maps a lower-case key to an intent during the intro.
pub(crate) fn key_binding(key: &str, has_panel: bool) -> Option<Intent> {
    Some(match key {
        " " => Intent::TogglePlay,
        "s" => Intent::Splitting(true),
        "o" => Intent::Overlap(OverlapIntent::Why),
        "/" => Intent::Use(Tool::Library),
        "f" => Intent::View(View::Present),
        "escape" if has_panel => Intent::Panel(None),
        _ => {
            let digit: u8 = key.parse().ok().filter(|digit| (1..=5).contains(digit))?;
            Intent::Select(Selection::Node(NodeId(digit - 1)))
        }
    })
}
