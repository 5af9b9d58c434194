//! Generates every variant of [`Intent`] and of the enums nested in it.
//!
//! A new variant does not compile until it is listed here. Variants that open a new run have low
//! weights, so that state can build up between them.

use quorate_check::cluster::budgets::Cost;
use quorate_core::i18n::Lang;
use quorate_core::ids::NodeId;
use quorate_core::say;
use quorate_course::exercise::coding;
use quorate_course::experiments::QUESTIONS;
use quorate_course::real_systems::SYSTEMS;
use quorate_render::export::options::What;
use quorate_session::course::coding::ExerciseIntent;
use quorate_session::course::lecture_store::{Change, LectureIntent};
use quorate_session::files::FilesIntent;
use quorate_session::intersection::{Kind, OverlapIntent, Step};
use quorate_session::playback::speed::Speed;
use quorate_session::search::HuntIntent;
use quorate_session::share::ShareIntent;
use quorate_session::{
    Arm, Intent, LaneIntent, LearnIntent, Modal, Panel, Session, Side, Theme, Tool, View,
};
use quorate_sim::scenario::file::Layout;

use super::generator::{Generator, any_variant};

impl Generator<'_> {
    pub fn intent(&mut self, session: &Session) -> Intent {
        // Favor the open dialog. Its longer flows would otherwise almost never be completed.
        if session.stage().overlap.is_some() && self.one_in(3) {
            return Intent::Overlap(self.overlap_intent(session));
        }
        if *session.modal() == Modal::Search && self.one_in(4) {
            return Intent::Hunt(self.search_intent(session));
        }
        any_variant!(self, Intent {
            12 => Select(self.selection(session)),
            16 => Act(self.action(session)),
            2 => ActTogether((0..self.below(4)).map(|_| self.action(session)).collect()),
            3 => TogglePlay,
            4 => Play(self.bool()),
            6 => StepOn,
            4 => StepBack,
            2 => GoToStart,
            2 => GoToEnd,
            3 => GoToTime(self.time(session)),
            3 => GoToStep(self.step_number(session)),
            2 => ShowAnswer(self.client(session), self.below(3) as u32),
            3 => Lane(self.branch(session)),
            12 => Lanes(self.branch_intent(session)),
            6 => Undo,
            4 => Redo,
            2 => Layout(*self.pick(&Layout::ALL)),
            3 => Splitting(self.bool()),
            3 => Arm(any_variant!(self, Arm { 1 => Kill, 1 => Cut, })),
            2 => Disarm,
            2 => CutOff,
            3 => RequestNext,
            2 => NextLink { back: self.bool() },
            2 => NextMessage { back: self.bool() },
            2 => Speed(*self.pick(&Speed::ALL)),
            2 => AutoPace(self.bool()),
            2 => Language(*self.pick(&Lang::ALL)),
            2 => LanguageForNow(*self.pick(&Lang::ALL)),
            2 => Theme(*self.pick(&Theme::ALL)),
            8 => View(*self.pick(&View::ALL)),
            4 => Panel(self.bool().then(|| self.panel())),
            2 => PullUp(self.bool()),
            2 => Black(self.bool()),
            2 => CloseHelp,
            2 => CloseLibrary,
            12 => Use(self.tool()),
            12 => Files(self.files_intent()),
            12 => Share(self.share_intent(session)),
            1 => BeginProgram,
            2 => Write(self.program()),
            3 => Exercise(self.exercise_intent()),
            2 => Reopen(self.scenario(session)),
            1 => Example(&self.pick(&SYSTEMS).name, self.scenario(session)),
            1 => BreakRule(self.rule(session), self.bool()),
            1 => StartAfresh,
            2 => TakeBackReopen,
            3 => SelectOn(self.side(), self.selection(session)),
            2 => SetUp(self.side(), Box::new(self.settings_intent(session))),
            1 => TellOfUpdate,
            1 => TakeUpdate,
            3 => CloseToast(session.toasts().latest().map_or(0, |toast| toast.id)),
            1 => Refuse(say!("toast.choose_node")),
            24 => Learn(self.learn_intent(session)),
            14 => Lecture(self.lecture_intent(session)),
            12 => Hunt(self.search_intent(session)),
            8 => Overlap(self.overlap_intent(session)),
            1 => Welcome,
        })
    }

    fn side(&mut self) -> Side {
        any_variant!(self, Side { 1 => First, 1 => Second, })
    }

    fn panel(&mut self) -> Panel {
        any_variant!(self, Panel {
            1 => About,
            1 => Promises,
            1 => Settings,
            1 => Numbers(self.below(QUESTIONS.len())),
            1 => Menu,
        })
    }

    fn tool(&mut self) -> Tool {
        any_variant!(self, Tool {
            1 => Library,
            2 => Compare,
            1 => Share,
            1 => Slides,
            1 => Diagram,
            1 => Files,
            1 => Branches,
            1 => Hunt,
            1 => Help,
        })
    }

    fn settings_intent(&mut self, session: &Session) -> Intent {
        match self.below(3) {
            0 => Intent::Reopen(self.scenario(session)),
            1 => Intent::BreakRule(self.rule(session), self.bool()),
            _ => self.intent(session),
        }
    }

    fn branch_intent(&mut self, session: &Session) -> LaneIntent {
        any_variant!(self, LaneIntent {
            1 => Close,
            1 => Naming(self.bool().then(|| self.branch(session))),
            1 => Rename(self.branch(session), self.text()),
            2 => Remove(self.branch(session)),
            2 => BringBack,
            2 => Compare(self.branch(session)),
        })
    }

    fn files_intent(&mut self) -> FilesIntent {
        any_variant!(self, FilesIntent {
            8 => Close,
            2 => Make(*self.pick(&What::ALL)),
            1 => Choose,
            // Valid files are a step of their own, which prints the path instead of the bytes.
            1 => Read(self.truncated_file()),
            1 => Refused(say!("file.unsaved")),
            1 => HeldOver(self.bool()),
            1 => Save,
            1 => Saved(self.text(), self.bool()),
            2 => Copied(self.bool()),
        })
    }

    fn share_intent(&mut self, session: &Session) -> ShareIntent {
        let link = session.modal().sharing().map(|sharing| sharing.link());
        any_variant!(self, ShareIntent {
            1 => Copy,
            1 => CopyFrame,
            1 => Copied(link.unwrap_or_default(), self.bool()),
            2 => Close,
            1 => Branches(self.bool()),
            1 => Words(self.bool()),
            1 => Lang(self.bool()),
            1 => Layout(self.bool()),
            1 => Large(self.bool()),
            1 => Public(self.text()),
        })
    }

    fn exercise_intent(&mut self) -> ExerciseIntent {
        any_variant!(self, ExerciseIntent {
            1 => Begin(self.index(coding::all().len())),
            2 => Hint,
            1 => Leave,
        })
    }

    fn learn_intent(&mut self, session: &Session) -> LearnIntent {
        any_variant!(self, LearnIntent {
            6 => Guess(self.index(session.lesson().option_count())),
            4 => Tell,
            6 => Skip,
            2 => Caption,
            4 => Next,
            8 => Forward,
            2 => Back,
            1 => GoTo(self.place()),
            2 => Return,
            1 => Again,
            2 => Task(self.below(2)),
            2 => GiveUp,
            1 => Lecture(*self.pick(&[None, Some(10), Some(25)])),
            2 => Stay,
            1 => Moment(self.index(session.stage().learning.moments().len())),
            2 => List(self.bool()),
            2 => Digit(self.below(10)),
            1 => Speaker,
        })
    }

    fn lecture_intent(&mut self, session: &Session) -> LectureIntent {
        any_variant!(self, LectureIntent {
            3 => Keep,
            2 => Open(self.bool()),
            1 => Present(self.below(4)),
            1 => Save,
            10 => Change(self.lecture_change(session)),
        })
    }

    fn lecture_change(&mut self, session: &Session) -> Change {
        let lectures = session.lectures();
        let moment = self.index(lectures.first().map_or(0, |lecture| lecture.moments.len()));
        any_variant!(self, Change {
            2 => Choose(self.index(lectures.all().len())),
            2 => New,
            3 => Delete,
            1 => ReadyMade,
            2 => Title(*self.pick(&Lang::ALL), self.text()),
            2 => Closing(*self.pick(&Lang::ALL), self.text()),
            2 => Look(moment),
            2 => Moment(moment, self.lecture_moment(session)),
            2 => Up(moment),
            2 => Down(moment),
            2 => Remove(moment),
            2 => Undo,
        })
    }

    fn search_intent(&mut self, session: &Session) -> HuntIntent {
        let reply;
        any_variant!(self, HuntIntent {
            2 => Open,
            5 => Close,
            2 => Allow(*self.pick(&Cost::ALL), self.below(3) as u8),
            1 => Requests(self.below(3) as u8),
            1 => Ahead(self.bool()),
            1 => States(*self.pick(&[1_000, 20_000_000])),
            1 => Megabytes(*self.pick(&[32, 3_000])),
            2 => Begin,
            1 => Attack,
            1 => Pause,
            1 => GoOn,
            1 => Stop,
            1 => SetUp,
            1 => Again { less: self.bool() },
            4 => Watch(self.index(session.search().state().findings.len())),
            1 => GoThere,
            1 => Heard({ reply = self.worker_reply(); reply.0 }, reply.1),
        })
    }

    fn overlap_intent(&mut self, session: &Session) -> OverlapIntent {
        let overlap = session.stage().overlap.as_ref();
        let nodes = overlap.map_or(5, |overlap| usize::from(overlap.groups().rule.nodes));
        any_variant!(self, OverlapIntent {
            1 => Why,
            1 => OfRun(self.below(3)),
            4 => Close,
            6 => Forward,
            2 => Back,
            2 => GoTo(*self.pick(&Step::ALL)),
            6 => Pick(NodeId(self.below(nodes) as u8)),
            1 => Try(self.subset(nodes)),
            1 => Watch,
            1 => TryRest,
            1 => Afresh,
            1 => Part(self.bool()),
            1 => Nodes(3 + self.below(7) as u8),
            1 => Kind(any_variant!(self, Kind { 1 => Sizes, 1 => Weights, 1 => Grid, })),
            1 => First(self.index(nodes + 1) as u8),
            1 => Second(self.index(nodes + 1) as u8),
            1 => Weight(2 + self.below(6) as u8),
        })
    }
}
