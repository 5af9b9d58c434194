//! "Try to break it": one press, several searches side by side, and what is found first is played.

use quorate_core::ids::Micros;
use quorate_core::localized::Say;
use quorate_core::say;
use quorate_course::exercise::coding::Outcome;
use quorate_run::open;
use quorate_run::search::{Finding, Job, Seen, attacks};
use quorate_run::worker_protocol::{FromWorker, ToWorker};

use super::Session;
use super::state::{Desk, Status};
use crate::Effect;

/// How it stands with it.
#[derive(Clone, Debug, Default)]
pub struct Attack {
    /// The searches, and how many states each has had. A worker has the number of its search.
    searches: Vec<(Job, u64)>,
    begun: usize,
    ended: usize,
    /// Some worker died before its search was over.
    cut_short: bool,
    stand: Stand,
    /// What is wrong with the run of a task, without any search.
    outcome: Option<Outcome>,
    /// What comes of what was found.
    seen: Option<Seen>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
enum Stand {
    #[default]
    Idle,
    Searching,
    Found,
    Nothing,
}

impl Session {
    pub(super) fn begin_attack(&mut self) {
        // What was typed last is meant, too.
        if self.is_program_waiting() {
            self.run_draft();
        }
        let jobs = match self.stage.coding_task() {
            Some(task) => {
                let program = self.stage.program().unwrap_or_default().to_owned();
                if let Some(outcome) = task.judge_run(&program) {
                    return self.show_outcome(outcome);
                }
                task.jobs(&program)
            }
            None => match attacks(&self.stage.base) {
                Ok(jobs) => jobs,
                Err(why) => return self.tell_refusal(Err(why)),
            },
        };
        self.stage.playing = false;
        self.end_line();
        *self.hunting.desk_mut() = Desk::default();
        self.hunting.recalled = true;
        self.hunting.attack = Attack {
            searches: jobs.into_iter().map(|job| (job, 0)).collect(),
            stand: Stand::Searching,
            ..Attack::default()
        };
        self.attack_on();
    }

    /// The run of a task does not come out as it should, and is played to show it.
    fn show_outcome(&mut self, outcome: Outcome) {
        if let Some(delay) = outcome.delay() {
            self.show_slower(delay);
        }
        self.hunting.attack = Attack {
            outcome: Some(outcome),
            ..Attack::default()
        };
        self.travel(|run| run.go_to_step(run.beginning().step));
        self.stage.playing = true;
    }

    /// What is wrong shows only when messages take that long.
    fn show_slower(&mut self, delay: Micros) {
        let program = self.stage.program().unwrap_or_default();
        let task = self.stage.coding_task();
        let slowed = task.map(|task| task.slowed(program, delay));
        if let Some(scenario) = slowed
            && let Ok(run) = open(&scenario)
        {
            self.put_program_on(scenario, run);
        }
    }

    /// Begins as many searches as there is room for. After the last one it is over.
    fn attack_on(&mut self) {
        let attack = &mut self.hunting.attack;
        let all = attack.searches.len();
        while attack.begun < all.min(attack.ended + self.cores.max(1)) {
            self.effects.push(Effect::StartWorker(attack.begun));
            attack.begun += 1;
        }
        if attack.ended < all {
            return;
        }
        attack.stand = Stand::Nothing;
        if let (Some(exercise), false) = (&mut self.stage.exercise, attack.cut_short) {
            exercise.solved = true;
            self.solved.add(&exercise.task.id, &*self.storage);
        }
    }

    /// What the worker of a search says.
    pub(super) fn hear_attack(&mut self, number: usize, message: FromWorker) {
        let attack = &mut self.hunting.attack;
        let Some((job, states)) = attack.searches.get_mut(number) else {
            return;
        };
        match message {
            FromWorker::Ready => {
                let begin = ToWorker::Begin(job.clone());
                return self.effects.push(Effect::TellWorker(number, begin));
            }
            FromWorker::Progress(progress, _) => {
                *states = progress.all_states;
                return;
            }
            FromWorker::Found(finding) => {
                let job = job.clone();
                return self.play_what_was_found(job, finding);
            }
            FromWorker::Done(coverage) => *states = coverage.states(),
            // The others go on.
            FromWorker::Failed(_) => attack.cut_short = true,
            // No search says so.
            FromWorker::Swept(..) => return,
        }
        attack.ended += 1;
        self.effects.push(Effect::EndWorker(number));
        self.attack_on();
    }

    /// One is enough until the program is another.
    fn play_what_was_found(&mut self, job: Job, finding: Finding) {
        let seen = job.scenario().ok();
        let seen = seen.and_then(|scenario| finding.played(scenario));
        let desk = self.hunting.desk_mut();
        desk.recall(job, vec![finding], None);
        desk.status = Status::Done;
        // Steps that cannot be played can be read.
        desk.open = seen.is_none();
        self.watch(0);
        self.end_line();
        self.hunting.attack = Attack {
            stand: Stand::Found,
            seen,
            ..Attack::default()
        };
    }

    /// What came of what was found, once it has been played so far.
    fn seen(&self) -> Option<&Seen> {
        let seen = self.hunting.attack.seen.as_ref();
        seen.filter(|seen| seen.at <= self.stage.shown.moment.at)
    }

    /// The line of the program that led to what was found.
    pub fn line_to_mend(&self) -> Option<u32> {
        match &self.hunting.attack.outcome {
            Some(outcome) => outcome.line(),
            None => self.seen()?.line,
        }
    }

    /// Another program was written, or another run opened: what was found is about the old one.
    pub fn forget_attack(&mut self) {
        if self.is_attacking() {
            self.end_line();
        }
        self.hunting.attack = Attack::default();
    }

    /// Somebody does not want to wait. What was tried until then is told.
    pub(super) fn stop_attack(&mut self) {
        self.end_line();
        self.hunting.attack.stand = Stand::Nothing;
        self.hunting.attack.cut_short = true;
    }

    pub fn is_attacking(&self) -> bool {
        self.hunting.attack.stand == Stand::Searching
    }

    /// How far it has come, in a sentence.
    pub fn attack_says(&self) -> Option<Say> {
        let attack = &self.hunting.attack;
        let states = attack.searches.iter().map(|(_, states)| states).sum();
        let states = super::labels::grouped(states);
        match attack.stand {
            Stand::Idle => attack.outcome.as_ref()?.why(),
            Stand::Searching => Some(say!("own.searching", states = states.as_str())),
            Stand::Found => {
                let seen = self.seen().map(|seen| seen.why.clone());
                Some(seen.unwrap_or_else(|| say!("own.found")))
            }
            Stand::Nothing if attack.cut_short => {
                Some(say!("own.cut_short", states = states.as_str()))
            }
            Stand::Nothing if self.stage.exercise.is_some() => Some(say!("own.task.solved")),
            Stand::Nothing => Some(say!("own.nothing", states = states.as_str())),
        }
    }
}
