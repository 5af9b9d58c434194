//! "Can this break?": a search in a worker, what the page knows of it, and its findings as branches.

pub mod labels;
pub mod persist;
pub mod playback;
pub mod state;
pub mod verify_program;

use std::rc::Rc;

use quorate_check::cluster::budgets::Cost;
use quorate_core::i18n::render;
use quorate_core::ids::Micros;
use quorate_core::localized::Say;
use quorate_core::{key, say};
use quorate_run::search::{Finding, MEGABYTE, Schedule};
use quorate_run::view_model::BranchId;
use quorate_run::worker_protocol::{FromWorker, ToWorker};

use crate::{Effect, Intent, OnStage, Selection, Session, ToastKind};
pub use playback::Watching;
use state::{Desk, Status, Subject};
use verify_program::Attack;

/// What a person or the worker wants of the hunt.
#[derive(Clone, PartialEq, Debug)]
pub enum HuntIntent {
    Open,
    Close,
    /// A change of the bounds.
    Allow(Cost, u8),
    Requests(u8),
    Ahead(bool),
    States(u32),
    Megabytes(u32),
    /// Begins within the bounds shown.
    Begin,
    /// Tries several searches on a program of one's own, and plays what is found.
    Attack,
    Pause,
    GoOn,
    Stop,
    /// Back to the bounds, from the moment shown now.
    SetUp,
    /// Begins again, from where it did; with less to take if so wanted.
    Again {
        less: bool,
    },
    /// Plays a finding as a branch.
    Watch(usize),
    /// Goes to the run that the hunt was about.
    GoThere,
    /// What the worker of this number says.
    Heard(usize, FromWorker),
}

/// The search, and what its worker is to be told.
#[derive(Default)]
pub struct Hunting {
    /// Shared with the sheet, which draws from it.
    pub desk: Rc<Desk>,
    attack: Attack,
    /// What the worker is to be told when it listens.
    wanted: Option<ToWorker>,
    /// What was kept from an earlier visit has been looked for.
    recalled: bool,
}

impl Hunting {
    fn desk_mut(&mut self) -> &mut Desk {
        Rc::make_mut(&mut self.desk)
    }
}

impl Session {
    pub(crate) fn hunt(&mut self, intent: HuntIntent) {
        let desk = self.hunting.desk_mut();
        match intent {
            HuntIntent::Open => self.open_hunt(),
            HuntIntent::Close => desk.open = false,
            HuntIntent::Allow(cost, most) => {
                desk.choose(|job| job.budgets = job.budgets.with(cost, most));
            }
            HuntIntent::Requests(requests) => desk.choose(|job| job.requests = requests),
            HuntIntent::Ahead(ahead) => desk.choose(|job| job.ahead = ahead),
            HuntIntent::States(states) => desk.choose(|job| job.states = states),
            HuntIntent::Megabytes(most) => {
                desk.choose(|job| job.bytes = u64::from(most) * MEGABYTE);
            }
            HuntIntent::Begin => self.begin_hunt(false),
            HuntIntent::Attack => self.begin_attack(),
            HuntIntent::Again { less } => self.begin_hunt(less),
            HuntIntent::Pause => {
                desk.status = Status::Paused;
                self.tell_worker(ToWorker::Pause);
            }
            HuntIntent::GoOn => {
                desk.go_on();
                self.tell_worker(ToWorker::GoOn);
            }
            HuntIntent::Stop if self.is_attacking() => self.stop_attack(),
            HuntIntent::Stop => self.stop_hunt(),
            HuntIntent::SetUp => self.set_up_hunt(),
            HuntIntent::Watch(at) => self.watch(at),
            HuntIntent::GoThere => {
                if let Some(subject) = self.hunting.desk.subject.clone() {
                    self.hunting.desk_mut().open = false;
                    self.go_to_hunted(&subject);
                }
            }
            HuntIntent::Heard(worker, message) if self.is_attacking() => {
                self.hear_attack(worker, message);
            }
            HuntIntent::Heard(_, message) => self.hear_worker(message),
        }
    }

    fn open_hunt(&mut self) {
        if !std::mem::replace(&mut self.hunting.recalled, true) {
            persist::recall(self.hunting.desk_mut(), &*self.storage);
        }
        // What was found in another run says nothing about this one.
        let is_over = matches!(
            self.hunting.desk.status,
            Status::Done | Status::Left | Status::Failed(_)
        );
        if self.hunting.desk.status == Status::SetUp || is_over && !self.is_hunted() {
            self.set_up_hunt();
        }
        self.stage.playing = false;
        let desk = self.hunting.desk_mut();
        desk.open = desk.subject.is_some();
    }

    /// From the moment shown.
    fn set_up_hunt(&mut self) {
        self.end_line();
        let (scenario, from, lane) = {
            let run = &self.stage.run;
            (run.scenario(), run.moment().at, run.lane())
        };
        let done = self.hunting.desk_mut().set_up(scenario, from, lane);
        self.tell_refusal(done);
    }

    fn begin_hunt(&mut self, less: bool) {
        self.end_line();
        self.hunting.wanted = self.hunting.desk_mut().begin(less);
        self.effects.push(Effect::StartWorker(0));
    }

    fn stop_hunt(&mut self) {
        if self.hunting.desk.status == Status::Starting {
            // Nothing was covered yet.
            self.hunting.desk_mut().status = Status::SetUp;
            return self.end_line();
        }
        self.tell_worker(ToWorker::Stop);
    }

    fn tell_worker(&mut self, message: ToWorker) {
        self.effects.push(Effect::TellWorker(0, message));
    }

    /// Lets all workers go, with all their memory.
    fn end_line(&mut self) {
        self.hunting.wanted = None;
        if self.is_attacking() {
            self.hunting.attack = Attack::default();
        }
        self.effects.push(Effect::EndWorkers);
    }

    fn hear_worker(&mut self, message: FromWorker) {
        if message == FromWorker::Ready
            && let Some(wanted) = self.hunting.wanted.take()
        {
            self.tell_worker(wanted);
        }
        let passing = matches!(message, FromWorker::Progress(..));
        let news = self.hunting.desk.news(&message);
        if self.hunting.desk_mut().hear(message, (self.clock)()) {
            self.end_line();
        }
        let desk = &self.hunting.desk;
        if !passing {
            persist::store(desk, &*self.storage);
        }
        // Whoever has gone on with something else is told.
        let desk = &self.hunting.desk;
        if let (Some((kind, text)), false) = (news, desk.open) {
            let look = Some((key!("hunt.look"), Intent::Hunt(HuntIntent::Open)));
            self.toasts.add(kind, text, look);
        }
    }

    /// Plays a finding as a branch of the run that it was found in.
    fn watch(&mut self, at: usize) {
        let desk = &self.hunting.desk;
        let found = desk.findings.get(at).cloned();
        let (Some(finding), Some(subject)) = (found, desk.subject.clone()) else {
            return;
        };
        let Some(schedule) = &finding.schedule else {
            return;
        };
        if !self.go_to_hunted(&subject) {
            return;
        }
        let promise = labels::promise(&subject.spec, finding.promise);
        let words = render(&say!("hunt.branch", promise = promise), self.lang);
        match self.graft(subject.job.from, &finding, schedule, words) {
            Ok(()) => {
                self.hunting.desk_mut().open = false;
                self.stage.selection = Selection::Nothing;
                self.stage.playing = true;
            }
            Err(why) => self.toasts.add(ToastKind::Refused, why, None),
        }
    }

    fn graft(
        &mut self,
        from: Micros,
        finding: &Finding,
        schedule: &Schedule,
        words: String,
    ) -> Result<(), Say> {
        let run = &mut self.stage.run;
        run.graft((from, schedule.until), &schedule.plan, words)?;
        self.stage.watching = Some(Watching::read(run, finding, schedule));
        // Nobody needs to be told of this branch.
        self.toasts.clear();
        self.stage.show_anew(None);
        Ok(())
    }

    /// Puts the run that was hunted on the stage, at the moment where that began. Where it is there
    /// already, on whichever branch, nothing is lost; otherwise there is a way back.
    fn go_to_hunted(&mut self, subject: &Subject) -> bool {
        let from = subject.job.from;
        if let Some(lane) = self.lane_of_hunted(subject) {
            self.travel(|run| {
                run.switch_lane(lane);
                run.come_to(from);
            });
            return true;
        }
        let mut run = match quorate_run::open(&subject.scenario) {
            Ok(run) => run,
            Err(why) => {
                self.toasts.add(ToastKind::Refused, why, None);
                return false;
            }
        };
        run.run_on(from);
        let mut learning = self.stage.learning.clone();
        learning.task = None;
        let base = self.base_of(&subject.scenario);
        // What was found in a program is watched beside its task.
        let exercise = self.stage.exercise.clone().filter(|_| self.is_attacking());
        self.put_on(OnStage::new(base, run, learning));
        self.stage.exercise = exercise;
        let back = Some((key!("toast.take_back"), Intent::TakeBackReopen));
        let told = say!("hunt.went_there");
        self.toasts.add(ToastKind::Info, told, back);
        true
    }

    /// A branch that was, until the hunt began, what the hunt is about.
    fn lane_of_hunted(&self, subject: &Subject) -> Option<BranchId> {
        let tree = self.stage.run.tree();
        let first = [subject.lane.0 as usize, tree.shown];
        let mut all = first.into_iter().chain(0..tree.branches.len());
        let found = all.find(|branch| {
            *branch < tree.branches.len()
                && tree
                    .scenario(*branch)
                    .is_same_until(subject.job.from, &subject.scenario)
        });
        found.map(|branch| BranchId(branch as u32))
    }

    /// Whether the run on the stage, on the branch shown, is the one that the hunt is about.
    pub fn is_hunted(&self) -> bool {
        let subject = self.hunting.desk.subject.as_ref();
        subject.is_some_and(|subject| {
            let scenario = self.stage.run.scenario();
            scenario.is_same_until(subject.job.from, &subject.scenario)
        })
    }

    /// A search of the run on the stage has ended, and found no way to break it.
    pub fn found_nothing_here(&self) -> bool {
        let desk = &self.hunting.desk;
        desk.status == Status::Done && desk.findings.is_empty() && self.is_hunted()
    }

    /// How much of the usual pace it plays with.
    pub(crate) fn hunt_pace(&self, at: Micros) -> f64 {
        self.watched().map_or(1.0, |watching| watching.pace(at))
    }

    /// The finding whose branch is on the stage.
    pub fn watched(&self) -> Option<&Watching> {
        let shown = &self.stage.shown;
        let lane = shown.lanes.iter().find(|lane| lane.id == shown.lane)?;
        let watching = self.stage.watching.as_ref();
        watching.filter(|watching| watching.is_on(lane))
    }
}
