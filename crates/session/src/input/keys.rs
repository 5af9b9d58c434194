//! The keyboard: every command has a key.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{NodeId, Peer};
use quorate_core::{key, say};
use quorate_protocols::view_model::Condition;
use quorate_run::view_model::Stage;
use quorate_sim::action::Action;

use crate::course::lecture_store::LectureIntent;
use crate::intersection::OverlapIntent;
use crate::share::embed;
use crate::{Arm, Effect, Intent, LearnIntent, Selection, Session, Tool, View};

/// The keys and what they do, for the help sheet: (keys, text key).
pub const SHEET: &[(&[&str], TextKey)] = &[
    (&["Space"], key!("keys.play")),
    (&["←", "→"], key!("keys.step")),
    (&["Home", "End"], key!("keys.ends")),
    (&["[", "]"], key!("keys.speed")),
    (&["A"], key!("keys.pace")),
    (&["Z", "⇧ Z"], key!("keys.undo")),
    (&["1", "…", "9"], key!("keys.select")),
    (&["K"], key!("keys.kill")),
    (&["P"], key!("keys.pause")),
    (&["I"], key!("keys.isolate")),
    (&["S"], key!("keys.split")),
    (&["N", "⇧ N"], key!("keys.link")),
    (&["X"], key!("keys.cut")),
    (&["M", "⇧ M"], key!("keys.message")),
    (&["H"], key!("keys.heal")),
    (&["R"], key!("keys.request")),
    (&["G"], key!("keys.layout")),
    (&["C"], key!("keys.compare")),
    (&["D"], key!("keys.diagram")),
    (&["E"], key!("keys.files")),
    (&["O"], key!("keys.overlap")),
    (&["V"], key!("keys.branches")),
    (&["Q"], key!("header.share")),
    (&["F"], key!("bar.present")),
    (&["W"], key!("lecture.keep_hint")),
    (&["⇧ W"], key!("lecture.title")),
    (&["/"], key!("bar.library")),
    (&["B"], key!("tools.hunt")),
    (&["L"], key!("keys.language")),
    (&["T"], key!("keys.theme")),
    (&["PgUp", "PgDn"], key!("keys.clicker")),
    (&["3", "Enter"], key!("keys.moment")),
    (&["G"], key!("keys.moments")),
    (&["N"], key!("keys.speaker")),
    (&["Backspace"], key!("keys.prepared")),
    (&["B"], key!("keys.black")),
    (&["⇧ Esc"], key!("keys.end")),
    (&["?"], key!("keys.help")),
    (&["Esc"], key!("keys.escape")),
];

impl Session {
    /// Does what a key means. On a wall it also fills the screen, which browsers allow only then.
    pub fn press(&mut self, key: &str, shift: bool) -> Vec<Effect> {
        let intent = self.meaning(key, shift);
        // For one key they open one thing. On Escape, which clickers send, too, they leave the full screen.
        let opens = intent == Some(Intent::Learn(LearnIntent::Speaker));
        let fills = self.view == View::Present && !opens && key != "Escape";
        let mut effects = match intent {
            Some(intent) => self.update(intent),
            None => vec![Effect::PassOn(key.to_owned())],
        };
        if fills && self.view == View::Present {
            effects.push(Effect::FullScreen(true));
        }
        effects
    }

    /// What a key means now, if this page, which may be within another, does it.
    pub fn meaning(&self, key: &str, shift: bool) -> Option<Intent> {
        let intent = self.command(key, shift);
        let Some(frame) = self.embedded else {
            return intent;
        };
        match embed::clicked(key) {
            // After its end, and before its beginning, they are for the slides around.
            Some(clicked) => {
                let takes = match clicked {
                    LearnIntent::Back => self.has_less(),
                    _ => self.has_more(),
                };
                (frame.takes_keys && takes).then_some(Intent::Learn(clicked))
            }
            None => intent.filter(embed::is_for_a_frame),
        }
    }

    fn command(&self, key: &str, shift: bool) -> Option<Intent> {
        let lower = key.to_ascii_lowercase();
        if self.view == View::Present
            && let Some(intent) = self.on_a_wall(&lower, shift)
        {
            return Some(intent);
        }
        if self.stage.overlap.is_some() {
            return self.in_overlap(&lower);
        }
        if self.stage.welcome.is_some() {
            return self.key_of_welcome(&lower);
        }
        Some(match lower.as_str() {
            " " => Intent::TogglePlay,
            "arrowright" | "pagedown" => Intent::StepOn,
            "arrowleft" | "pageup" => Intent::StepBack,
            "home" => Intent::GoToStart,
            "end" => Intent::GoToEnd,
            "[" => Intent::Speed(self.pace.speed.slower()),
            "]" => Intent::Speed(self.pace.speed.faster()),
            "a" => Intent::AutoPace(!self.pace.automatic),
            "z" if shift => Intent::Redo,
            "z" => Intent::Undo,
            "k" => Intent::Arm(Arm::Kill),
            "p" => act(self.pause()),
            "i" => act(self.node().map(Action::Isolate)),
            "s" => Intent::Splitting(!self.stage.splitting),
            "enter" if self.stage.splitting => Intent::CutOff,
            "x" if self.stage.splitting => Intent::CutOff,
            "x" => Intent::Arm(Arm::Cut),
            "n" => Intent::NextLink { back: shift },
            "m" => Intent::NextMessage { back: shift },
            "h" => Intent::ActTogether(mending(&self.stage.shown.stage)),
            "/" => Intent::Use(Tool::Library),
            "r" => Intent::RequestNext,
            "g" => Intent::Layout(self.stage.shown.stage.layout_after(self.stage.layout)),
            "b" => Intent::Use(Tool::Hunt),
            "c" => Intent::Use(Tool::Compare),
            "v" => Intent::Use(Tool::Branches),
            "d" => Intent::Use(Tool::Diagram),
            "e" => Intent::Use(Tool::Files),
            "o" => Intent::Overlap(OverlapIntent::OfRun(0)),
            "f" if self.view == View::Present => Intent::View(View::Learn),
            "f" => Intent::View(View::Present),
            "q" => Intent::Use(Tool::Share),
            "w" if shift => Intent::Lecture(LectureIntent::Open(true)),
            "w" => Intent::Lecture(LectureIntent::Keep),
            "l" => Intent::Language(self.lang.other()),
            "t" => Intent::Theme(self.theme.next()),
            "?" => Intent::Use(Tool::Help),
            "escape" => self.escape()?,
            _ => return self.digit(&lower),
        })
    }

    /// What a lecturer's keys and clicker mean. Clickers send Escape and F5 too, which end nothing.
    fn on_a_wall(&self, key: &str, shift: bool) -> Option<Intent> {
        Some(match key {
            // Whoever goes on wants to be seen.
            "pagedown" | "arrowright" | "pageup" | "arrowleft" if self.black => {
                Intent::Black(false)
            }
            "pagedown" | "arrowright" => Intent::Learn(LearnIntent::Forward),
            "pageup" | "arrowleft" => Intent::Learn(LearnIntent::Back),
            "home" if self.is_own_run() => Intent::GoToStart,
            "home" => Intent::Learn(LearnIntent::Moment(0)),
            "backspace" => Intent::Learn(LearnIntent::Return),
            "g" if self.is_own_run() => return None,
            "g" => Intent::Learn(LearnIntent::List(true)),
            "n" => Intent::Learn(LearnIntent::Speaker),
            "enter" => Intent::Learn(LearnIntent::Moment(self.wanted?.checked_sub(1)?)),
            "b" | "." => Intent::Black(!self.black),
            "escape" if shift => Intent::View(View::Learn),
            "escape" if self.stage.detour.is_some() => Intent::Learn(LearnIntent::Return),
            "escape" => Intent::Learn(LearnIntent::Stay),
            "f5" => Intent::Black(false),
            // A number names the node that a tool waits for, and else a moment of the lecture.
            _ if self.stage.arm.is_some() || self.is_own_run() => return None,
            _ => Intent::Learn(LearnIntent::Digit(key.parse().ok()?)),
        })
    }

    /// While two groups are looked at, all keys are for them but those for the page as a whole.
    fn in_overlap(&self, key: &str) -> Option<Intent> {
        match key {
            "l" => Some(Intent::Language(self.lang.other())),
            "t" => Some(Intent::Theme(self.theme.next())),
            "?" => Some(Intent::Use(Tool::Help)),
            _ => self.key_of_overlap(key).map(Intent::Overlap),
        }
    }

    fn digit(&self, key: &str) -> Option<Intent> {
        let label: u8 = key.parse().ok().filter(|label| (1..=9).contains(label))?;
        if self.stage.arm.is_none() && usize::from(label) <= self.options() {
            return Some(Intent::Learn(LearnIntent::Guess(usize::from(label) - 1)));
        }
        let id = NodeId(label - 1);
        if id.index() >= self.stage.shown.stage.nodes.len() {
            return None;
        }
        let selection = match self.stage.selection {
            Selection::Nodes(nodes) if self.stage.splitting && nodes.contains(id) => {
                Selection::Nodes(nodes.without(id))
            }
            _ if self.stage.splitting => Selection::Nodes(self.stage.selection.nodes().with(id)),
            _ => Selection::Node(id),
        };
        Some(Intent::Select(selection))
    }

    fn node(&self) -> Option<NodeId> {
        match self.stage.selection {
            Selection::Node(node) => Some(node),
            _ => None,
        }
    }

    fn pause(&self) -> Option<Action> {
        let node = self.node()?;
        Some(
            match self.stage.shown.stage.nodes.get(node.index())?.condition {
                Condition::Paused => Action::Resume(node),
                Condition::Up | Condition::Down => Action::Pause(node),
            },
        )
    }

    /// Out of whatever one is deepest in.
    fn escape(&self) -> Option<Intent> {
        if self.stage.splitting {
            Some(Intent::Splitting(false))
        } else if self.stage.arm.is_some() {
            Some(Intent::Disarm)
        } else if self.sheets.diagram {
            Some(Intent::Use(Tool::Diagram))
        } else if self.panel.is_some() {
            Some(Intent::Panel(None))
        } else if self.stage.selection != Selection::Nothing {
            Some(Intent::Select(Selection::Nothing))
        } else {
            None
        }
    }
}

/// An action on the chosen node, or a word on what is missing.
fn act(action: Option<Action>) -> Intent {
    match action {
        Some(action) => Intent::Act(action),
        None => Intent::Refuse(say!("toast.choose_node")),
    }
}

/// What a press on "Kill" does to a node: one that is down comes back.
pub fn kill(stage: &Stage, node: NodeId) -> Option<Action> {
    Some(match stage.nodes.get(node.index())?.condition {
        Condition::Down => Action::Restart(node),
        Condition::Up | Condition::Paused => Action::Kill(node),
    })
}

/// Cuts a link, or mends one that is cut.
pub fn cut(stage: &Stage, from: Peer, to: Peer) -> Action {
    let is_cut = |a, b| {
        let mut faults = stage.faults.iter();
        faults.any(|fault| fault.from == a && fault.to == b && fault.cut)
    };
    let both = true;
    if is_cut(from, to) && is_cut(to, from) {
        Action::Mend { from, to, both }
    } else {
        Action::Cut { from, to, both }
    }
}

/// Everything that makes the cluster whole again, in one go.
pub fn mending(stage: &Stage) -> Vec<Action> {
    let nodes = stage.nodes.iter().filter_map(|node| match node.condition {
        Condition::Up => None,
        Condition::Paused => Some(Action::Resume(node.id)),
        Condition::Down => Some(Action::Restart(node.id)),
    });
    let links = (!stage.faults.is_empty()).then_some(Action::HealAll);
    nodes.chain(links).collect()
}
