//! The page's view of a counterexample search: its bounds, progress and results.

use std::rc::Rc;

use quorate_check::cluster::budgets::Cost;
use quorate_core::ids::Micros;
use quorate_core::localized::Say;
use quorate_core::say;
use quorate_protocols::view_model::Spec;
use quorate_run::search::{Coverage, Finding, Job, MEGABYTE, Progress};
use quorate_run::view_model::BranchId;
use quorate_run::worker_protocol::{FromWorker, ToWorker};
use quorate_run::{Run, spec_of};
use quorate_sim::scenario::Scenario;

use super::labels;
use crate::toast::ToastKind;

/// Retrying with lower limits divides the state and memory limits by this.
const LESS: u32 = 3;

#[derive(Clone, PartialEq, Debug)]
pub enum Status {
    /// The user is choosing the bounds.
    SetUp,
    /// The worker is loading.
    Starting,
    Searching,
    Paused,
    /// The worker found a counterexample and waits to be resumed.
    Found,
    Done,
    Failed(Failure),
    /// The page was closed during the search.
    Left,
}

/// Details of a worker that crashed or failed to load.
#[derive(Clone, PartialEq, Debug)]
pub struct Failure {
    /// The worker had loaded and begun searching.
    pub began: bool,
    pub said: String,
}

/// The run and bounds that a search applies to.
#[derive(Clone, PartialEq)]
pub struct Subject {
    pub job: Job,
    pub scenario: Rc<Scenario>,
    pub spec: Rc<Spec>,
    /// The branch that was current when the search was configured.
    pub lane: BranchId,
}

impl Subject {
    /// Finds a branch of `run` that matches the searched scenario up to the start of the search.
    pub(crate) fn find_branch(&self, run: &Run) -> Option<BranchId> {
        let tree = run.tree();
        let preferred = [self.lane.0 as usize, tree.shown];
        let mut candidates = preferred.into_iter().chain(0..tree.branches.len());
        let found = candidates.find(|branch| {
            *branch < tree.branches.len()
                && tree
                    .scenario(*branch)
                    .is_same_until(self.job.from, &self.scenario)
        });
        found.map(|branch| BranchId(branch as u32))
    }
}

/// The state of the current search, updated from worker messages.
#[derive(Clone, PartialEq)]
pub struct Desk {
    pub status: Status,
    pub subject: Option<Subject>,
    pub progress: Option<Progress>,
    /// The worker's memory use in bytes.
    pub memory: u64,
    /// A moving average of the states explored per second.
    pub speed: Option<u32>,
    /// The time in milliseconds and the state count of the last progress report.
    measured: Option<(f64, u64)>,
    pub findings: Rc<Vec<Finding>>,
    pub coverage: Option<Coverage>,
    /// The user has edited the bounds, so they carry over to the next search.
    chosen: bool,
}

impl Default for Desk {
    fn default() -> Desk {
        Desk {
            status: Status::SetUp,
            subject: None,
            progress: None,
            memory: 0,
            speed: None,
            measured: None,
            findings: Rc::default(),
            coverage: None,
            chosen: false,
        }
    }
}

impl Desk {
    /// Prepares a search that starts at time `from`. Bounds that the user edited are kept if the
    /// protocol is the same.
    pub fn set_up(&mut self, scenario: Scenario, from: Micros, lane: BranchId) -> Result<(), Say> {
        let spec = spec_of(&scenario).map_err(|bad| bad.say())?;
        let mut job = Job::about(&scenario, from)?;
        let before = self.subject.take().filter(|_| self.chosen);
        if let Some(before) = before.filter(|before| before.spec.id == spec.id) {
            job = Job {
                link: job.link,
                from,
                ..before.job
            };
        }
        *self = Desk {
            subject: Some(Subject {
                job,
                scenario: Rc::new(scenario),
                spec: Rc::new(spec),
                lane,
            }),
            chosen: self.chosen,
            ..Desk::default()
        };
        Ok(())
    }

    /// Restores a search from its job and results. Without `coverage`, it counts as interrupted.
    pub fn recall(&mut self, job: Job, findings: Vec<Finding>, coverage: Option<Coverage>) {
        let Ok(scenario) = job.scenario() else {
            return;
        };
        let Ok(spec) = spec_of(&scenario) else {
            return;
        };
        self.status = match coverage {
            Some(_) => Status::Done,
            None => Status::Left,
        };
        self.subject = Some(Subject {
            job,
            scenario: Rc::new(scenario),
            spec: Rc::new(spec),
            lane: BranchId::default(),
        });
        self.findings = Rc::new(findings);
        self.coverage = coverage;
    }

    /// Edits the bounds. Has no effect once the search has started.
    pub fn choose(&mut self, change: impl FnOnce(&mut Job)) {
        if let Some(subject) = self
            .subject
            .as_mut()
            .filter(|_| self.status == Status::SetUp)
        {
            change(&mut subject.job);
            self.chosen = true;
        }
    }

    /// Starts the search. Returns the message to send once the worker is ready.
    pub fn begin(&mut self, less: bool) -> Option<ToWorker> {
        let job = &mut self.subject.as_mut()?.job;
        if less {
            job.states = (job.states / LESS).max(1_000);
            job.bytes = (job.bytes / u64::from(LESS)).max(32 * MEGABYTE);
        }
        let job = job.clone();
        self.status = Status::Starting;
        (self.progress, self.speed, self.measured) = (None, None, None);
        self.findings = Rc::default();
        self.coverage = None;
        Some(ToWorker::Begin(job))
    }

    /// Handles a message from the worker. Returns `true` if the worker has finished or failed.
    pub fn hear(&mut self, message: FromWorker, now_ms: f64) -> bool {
        match message {
            FromWorker::Ready => self.status = Status::Searching,
            // Sweep results belong to experiments. A search never requests them.
            FromWorker::Swept(..) => {}
            FromWorker::Progress(progress, memory) => {
                self.measure(progress.all_states, now_ms);
                self.progress = Some(progress);
                self.memory = memory;
            }
            FromWorker::Found(finding) => {
                Rc::make_mut(&mut self.findings).push(finding);
                self.status = Status::Found;
            }
            FromWorker::Done(coverage) => {
                self.coverage = Some(coverage);
                self.status = Status::Done;
                return true;
            }
            FromWorker::Failed(said) => {
                self.fail(said);
                return true;
            }
        }
        false
    }

    /// Returns the toast to show for `message` while the dialog is closed, if any.
    pub fn news(&self, message: &FromWorker) -> Option<(ToastKind, Say)> {
        match message {
            FromWorker::Found(finding) => {
                let promise = labels::promise(&self.subject.as_ref()?.spec, finding.promise);
                Some((ToastKind::Broke, say!("hunt.found.said", promise = promise)))
            }
            FromWorker::Done(_) => Some((ToastKind::Info, say!("hunt.done.said"))),
            FromWorker::Failed(_) => Some((ToastKind::Refused, say!("hunt.failed"))),
            FromWorker::Ready | FromWorker::Progress(..) | FromWorker::Swept(..) => None,
        }
    }

    pub fn fail(&mut self, said: String) {
        let began = self.status != Status::Starting;
        self.status = Status::Failed(Failure { began, said });
    }

    fn measure(&mut self, states: u64, now_ms: f64) {
        if let Some((then_ms, before)) = self.measured
            && now_ms > then_ms
        {
            let lately = states.saturating_sub(before) as f64 * 1_000.0 / (now_ms - then_ms);
            let known = self.speed.map_or(lately, f64::from);
            self.speed = Some((0.6 * known + 0.4 * lately) as u32);
        }
        self.measured = Some((now_ms, states));
    }

    /// Resumes after a pause, which is excluded from the speed measurement.
    pub fn go_on(&mut self) {
        self.measured = None;
        self.status = Status::Searching;
    }

    /// Returns `true` if a worker is starting, searching or waiting to be resumed.
    pub fn is_under_way(&self) -> bool {
        matches!(
            self.status,
            Status::Starting | Status::Searching | Status::Paused | Status::Found
        )
    }

    /// Returns the fault budgets that apply to the scenario.
    pub fn offers(&self) -> Vec<Cost> {
        let Some(subject) = &self.subject else {
            return Vec::new();
        };
        let Ok(protocol) = quorate_run::protocol_of(&subject.scenario) else {
            return Vec::new();
        };
        let offered = |cost: &Cost| subject.job.offers(*cost, &subject.scenario, &protocol);
        Cost::ALL.into_iter().filter(offered).collect()
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::key;
    use quorate_run::search::{Topic, Way};
    use quorate_sim::scenario::catalog;

    use super::*;

    fn set_up() -> Desk {
        let mut desk = Desk::default();
        let scenario = catalog::opening();
        desk.set_up(scenario, Micros(400_000), BranchId(0))
            .expect("the default scenario is valid");
        desk
    }

    fn progress(all_states: u64) -> FromWorker {
        let progress = Progress {
            topic: Topic::Values,
            way: Way::Near,
            pass: 1,
            passes: 3,
            states: all_states as u32,
            most: 1_000_000,
            waiting: 5,
            depth: 3,
            all_states,
            bytes: 0,
        };
        FromWorker::Progress(progress, 64 * MEGABYTE)
    }

    #[test]
    fn what_was_chosen_is_kept_for_the_same_protocol() {
        let mut desk = set_up();
        desk.choose(|job| job.budgets = job.budgets.with(Cost::Kill, 3));
        let mut again = |scenario| {
            desk.set_up(scenario, Micros(500_000), BranchId(0))
                .expect("the scenario is valid");
            let job = &desk.subject.as_ref().expect("the search is configured").job;
            (job.from, job.budgets.of(Cost::Kill))
        };
        assert_eq!(again(catalog::opening()), (Micros(500_000), 3));
        assert_eq!(again(catalog::plain("raft")), (Micros(500_000), 1));
    }

    #[test]
    fn only_what_there_is_can_be_spent() {
        let desk = set_up();
        let offers = desk.offers();
        assert!(offers.contains(&Cost::Kill));
        assert!(!offers.contains(&Cost::Order) && !offers.contains(&Cost::Tick));
    }

    #[test]
    fn a_hunt_begins_is_measured_and_ends() {
        let mut desk = set_up();
        assert!(matches!(desk.begin(false), Some(ToWorker::Begin(_))));
        assert_eq!(desk.status, Status::Starting);
        assert!(!desk.hear(FromWorker::Ready, 0.0));
        desk.hear(progress(0), 100.0);
        desk.hear(progress(50_000), 350.0);
        assert_eq!(desk.speed, Some(200_000));
        // Time spent paused does not lower the measured speed.
        desk.go_on();
        desk.hear(progress(50_010), 60_000.0);
        assert_eq!(desk.speed, Some(200_000));
        assert_eq!(desk.status, Status::Searching);
        // The bounds cannot change during a search.
        let before = desk
            .subject
            .as_ref()
            .expect("the search is configured")
            .job
            .clone();
        desk.choose(|job| job.requests = 4);
        assert_eq!(
            desk.subject.as_ref().expect("the search is configured").job,
            before
        );
    }

    #[test]
    fn a_worker_that_dies_is_told_apart_from_one_that_never_came() {
        let mut desk = set_up();
        desk.begin(false);
        desk.fail("404".to_owned());
        let never = Failure {
            began: false,
            said: "404".to_owned(),
        };
        assert_eq!(desk.status, Status::Failed(never));
        let most = desk
            .subject
            .as_ref()
            .expect("the search is configured")
            .job
            .states;
        desk.begin(true);
        desk.hear(FromWorker::Ready, 0.0);
        assert!(desk.hear(FromWorker::Failed("no memory".to_owned()), 1.0));
        let died = Failure {
            began: true,
            said: "no memory".to_owned(),
        };
        assert_eq!(desk.status, Status::Failed(died));
        let failed = FromWorker::Failed("no memory".to_owned());
        let (kind, text) = desk
            .news(&failed)
            .expect("a worker failure produces a toast");
        assert_eq!((kind, text.key), (ToastKind::Refused, key!("hunt.failed")));
        assert_eq!(desk.news(&progress(5)), None);
        let less = desk
            .subject
            .as_ref()
            .expect("the search is configured")
            .job
            .states;
        assert_eq!(less, most / 3);
    }
}
