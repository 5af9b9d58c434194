//! What a first visitor meets: five nodes that keep one number, to be switched off and cut apart. It is a
//! run like any other, drawn as plainly as can be, with one sentence on what to try or what has happened.

use std::rc::Rc;

use quorate_core::ids::{Micros, NodeId};
use quorate_core::localized::Say;
use quorate_core::say;
use quorate_run::view_model::Stage;
use quorate_sim::action::Action;
use quorate_sim::scenario::catalog;

use crate::course::position::Learning;
use crate::input::keys;
use crate::intersection::OverlapIntent;
use crate::{Intent, LearnIntent, OnStage, Selection, Session, Tool, View};

/// From where on it is shown: the number is not so small any more.
const BEGINS: Micros = Micros::from_millis(2_500);
/// What to do is said only after what one sees.
const INVITES_MS: f64 = 1_900.0;
/// When nobody touches it, a node fails by itself, comes back, and all begins anew.
const FAILS_MS: f64 = 8_200.0;
const RETURNS_MS: f64 = 13_400.0;
const ANEW_MS: f64 = 19_000.0;

#[derive(Clone, PartialEq, Debug, Default)]
pub struct Welcome {
    /// Somebody has done something here.
    touched: bool,
    idle_ms: f64,
    /// What failed by itself, to show what happens then.
    failed: Option<NodeId>,
    /// There were too few, there were enough again, and the network was cut.
    has_waited: bool,
    came_back: bool,
    was_cut: bool,
}

/// How a sentence is meant.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Mood {
    Plain,
    Good,
    Waits,
}

/// The one sentence, and what follows it.
#[derive(Clone, PartialEq, Debug)]
pub struct Told {
    pub mood: Mood,
    pub what: Say,
    pub more: Option<Say>,
    /// There is something to explain by now.
    pub why: bool,
    /// Nobody has touched a node yet, and it is shown where.
    pub touch: bool,
    /// A line can be drawn through the network, and it is shown how.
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

    fn why(mut self) -> Told {
        self.why = true;
        self
    }
}

impl OnStage {
    /// At a number that is not so small any more.
    pub fn welcome(learning: Learning) -> OnStage {
        let offer = catalog::named("one-number").expect("it comes with the page");
        let mut run = quorate_run::open(&offer).expect("what comes with the page is sound");
        run.run_on(BEGINS);
        let mut stage = OnStage::new(Rc::new(offer), run, learning);
        stage.welcome = Some(Welcome::default());
        stage
    }

    /// What is to be said there.
    pub fn welcomes(&self) -> Option<Told> {
        Some(self.welcome.as_ref()?.told(&self.shown.stage, self.playing))
    }
}

impl Welcome {
    fn told(&self, stage: &Stage, playing: bool) -> Told {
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
            .why();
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
            _ if self.was_cut => Told::new(Mood::Good, say!("welcome.whole")).why(),
            5 if self.has_waited => Told {
                draw: true,
                ..Told::new(Mood::Plain, say!("welcome.all_on"))
                    .and(say!("welcome.draw"))
                    .why()
            },
            _ if self.has_waited => Told::new(Mood::Good, say!("welcome.kept"))
                .and(say!("welcome.others"))
                .why(),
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

    /// Remembers what has been seen already.
    fn notice(&mut self, stage: &Stage) {
        let enough = usize::from(stage.up().len()) * 2 > stage.nodes.len();
        self.came_back |= self.has_waited && enough;
        self.has_waited |= !enough;
        self.was_cut |= stage.is_split();
    }
}

impl Session {
    /// Begins anew with what a first visitor meets.
    pub(crate) fn open_welcome(&mut self) {
        self.enter(View::Learn);
        self.panel = None;
        self.put_on(OnStage::welcome(Learning::at(self.own_place())));
        self.stage.playing = true;
    }

    /// What an intent means here, where a touch switches a node off or on and there are no tools; `None`
    /// when it is done, or means nothing.
    pub(crate) fn in_welcome(&mut self, intent: Intent) -> Option<Intent> {
        // From all that is shown here one goes on to the first lesson.
        match intent {
            Intent::View(View::Learn) => {
                self.go_to_beat(Learning::at(self.own_place()));
                return None;
            }
            Intent::View(View::Present) => return Some(Intent::Learn(LearnIntent::Lecture(None))),
            intent if self.stage.overlap.is_some() => return Some(intent),
            _ => {}
        }
        let stage = &self.stage.shown.stage;
        let is_cut = stage.is_split();
        let deed = match intent {
            Intent::Select(Selection::Node(node)) if self.failed_by_itself() == Some(node) => None,
            Intent::Select(Selection::Node(node)) => keys::kill(stage, node),
            Intent::Act(Action::Split(nodes)) => Some(Action::Split(nodes)),
            // Touched where it is torn.
            Intent::Select(Selection::Link(..)) | Intent::Splitting(_) if is_cut => {
                Some(Action::HealAll)
            }
            Intent::Splitting(true) => {
                Some(Action::Split([3, 4].map(NodeId).into_iter().collect()))
            }
            // A line that parts nobody, and the ground.
            Intent::ActTogether(_) | Intent::Select(_) => return None,
            other => return Some(other),
        };
        self.touch();
        if let Some(deed) = deed {
            if matches!(deed, Action::Split(_)) && is_cut {
                self.act(&[Action::HealAll]);
            }
            self.act(&[deed]);
        }
        self.refresh();
        None
    }

    fn failed_by_itself(&self) -> Option<NodeId> {
        self.stage.welcome.as_ref()?.failed
    }

    /// The first touch ends what the page does by itself, and undoes it.
    fn touch(&mut self) {
        let Some(welcome) = &mut self.stage.welcome else {
            return;
        };
        welcome.touched = true;
        if let Some(node) = welcome.failed.take() {
            self.act(&[Action::Restart(node)]);
        }
        self.stage.playing = true;
    }

    /// Lets time pass for whoever only looks on; true when something else is to be said.
    pub(crate) fn pass_welcome(&mut self, ms: f64) -> bool {
        let before = self.stage.welcomes();
        let stage = &self.stage.shown.stage;
        let Some(welcome) = &mut self.stage.welcome else {
            return false;
        };
        welcome.notice(stage);
        if !welcome.touched && self.stage.playing {
            let was = welcome.idle_ms;
            welcome.idle_ms += ms.min(100.0);
            let now = welcome.idle_ms;
            let passes = |at: f64| was < at && at <= now && !self.reduced_motion;
            let mut deed = None;
            if passes(FAILS_MS) {
                let leads = |node: &NodeId| stage.scene.coordinator == Some(*node);
                welcome.failed = (0..5).rev().map(NodeId).find(|node| !leads(node));
                deed = welcome.failed.map(Action::Kill);
            } else if passes(RETURNS_MS) {
                deed = welcome.failed.take().map(Action::Restart);
            } else if passes(ANEW_MS) {
                welcome.idle_ms = 0.0;
            }
            if let Some(deed) = deed {
                self.act(&[deed]);
                self.refresh();
            }
        }
        self.stage.welcomes() != before
    }

    /// The keys that there are: those for the page as a whole, and one for each node.
    pub(crate) fn key_of_welcome(&self, key: &str) -> Option<Intent> {
        Some(match key {
            " " => Intent::TogglePlay,
            "s" => Intent::Splitting(true),
            "o" => Intent::Overlap(OverlapIntent::Why),
            "/" => Intent::Use(Tool::Library),
            "f" => Intent::View(View::Present),
            "l" => Intent::Language(self.lang.other()),
            "t" => Intent::Theme(self.theme.next()),
            "?" => Intent::Use(Tool::Help),
            "escape" if self.panel.is_some() => Intent::Panel(None),
            _ => {
                let label: u8 = key.parse().ok().filter(|label| (1..=5).contains(label))?;
                Intent::Select(Selection::Node(NodeId(label - 1)))
            }
        })
    }
}
