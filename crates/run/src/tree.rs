//! The [`Run`] type: stepping, seeking, forking, undo and redo.
//!
//! A run is a tree of branches. An action at the tip extends the current branch; an action in the
//! past forks a new branch and preserves the original continuation.

use std::cell::{Cell, OnceCell, RefCell};
use std::rc::Rc;

use quorate_check::monitor::Fact;
use quorate_core::ids::Micros;
use quorate_core::localized::Say;
use quorate_core::say;
use quorate_protocols::any::AnyProtocol;
use quorate_protocols::view_model::Spec;
use quorate_sim::action::{Action, Intervention};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::tree::{Made, Parting};

use crate::branch::Branch;
use crate::branch::retention::EVENTS_OF_ALL;
use crate::branch::serialize::EVENTS_AT_ONCE;
use crate::cursor::Cursor;
use crate::probe::{Expected, Occasion};
use crate::view_model::Moment;

/// Whether branches on the redo stack are protected from eviction. They are not when a new action
/// is about to clear the stack.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Redo {
    Kept,
    Dropped,
}

/// A recorded execution with branches and a movable cursor.
#[derive(Debug)]
pub struct Run {
    pub(crate) protocol: Rc<AnyProtocol>,
    pub(crate) scenario: Scenario,
    pub(crate) branches: Vec<Branch>,
    pub(crate) current: usize,
    pub(crate) here: Cursor,
    pub(crate) revision: u64,
    /// The branch index and position from which each undo started.
    pub(crate) undone: Vec<(usize, Moment)>,
    /// The most recently deleted branch and its former index.
    pub(crate) removed: Option<(usize, Branch)>,
    /// Scratch buffer for the monitor's input, reused between steps.
    facts: Vec<Fact>,
    /// Lazily computed protocol metadata.
    pub(crate) spec: OnceCell<Spec>,
    /// Cached prognosis for the oldest pending request.
    pub(crate) expected: Cell<Option<(Occasion, Expected)>>,
    /// The generation and contents of the message label table. Each message caches its index and
    /// the generation it is valid for.
    pub(crate) labels: RefCell<(u16, Vec<Say>)>,
}

impl Run {
    pub fn new(protocol: AnyProtocol, scenario: Scenario) -> Run {
        let protocol = Rc::new(protocol);
        let trunk = Branch::begin(&protocol, &scenario);
        Run {
            here: trunk.end.clone(),
            protocol,
            scenario,
            branches: vec![trunk],
            current: 0,
            revision: 1,
            undone: Vec::new(),
            removed: None,
            facts: Vec::new(),
            spec: OnceCell::new(),
            expected: Cell::new(None),
            labels: RefCell::new((1, Vec::new())),
        }
    }

    pub(crate) fn branch(&self) -> &Branch {
        &self.branches[self.current]
    }

    pub fn here(&self) -> &Cursor {
        &self.here
    }

    /// Executes or replays one event or plan entry. Returns `false` if there is none.
    pub(crate) fn one_step(&mut self) -> bool {
        let branch = &mut self.branches[self.current];
        let moved = self
            .here
            .step(&branch.plan, &mut branch.record, &mut self.facts);
        if moved {
            self.revision += 1;
            if branch.take_snapshot(&self.here) {
                self.keep_within(EVENTS_OF_ALL);
            }
        }
        moved
    }

    /// Returns `true` if the cursor is past every recorded event of the branch.
    pub(crate) fn at_the_tip(&self) -> bool {
        self.here.moment().step >= self.branch().record.steps()
    }

    fn note_end(&mut self) {
        if self.at_the_tip() && self.here.at >= self.branch().end.at {
            self.branches[self.current].end = self.here.clone();
        }
    }

    /// Executes everything due up to and including `at`. Never moves backwards.
    pub fn advance_to(&mut self, at: Micros) {
        while self
            .here
            .next_at(&self.branch().plan)
            .is_some_and(|next| next <= at)
        {
            self.one_step();
        }
        self.here.at = self.here.at.max(at);
        self.note_end();
    }

    /// Like [`Run::advance_to`], but stops after `EVENTS_AT_ONCE` events to keep the UI responsive.
    /// Returns `true` if `until` was reached.
    pub fn run_on(&mut self, until: Micros) -> bool {
        let due = |run: &Self| {
            let next = run.here.next_at(&run.branch().plan);
            next.is_some_and(|next| next <= until)
        };
        for _ in 0..EVENTS_AT_ONCE {
            if !due(self) {
                self.advance_to(until);
                return true;
            }
            self.one_step();
        }
        self.note_end();
        false
    }

    /// Advances by one event, passing over plan entries that have no effect.
    pub fn step_on(&mut self) {
        let steps = self.here.world.steps();
        while self.here.world.steps() == steps {
            if !self.one_step() {
                return;
            }
        }
        self.note_end();
    }

    /// Restores the latest snapshot that satisfies `before`, unless the cursor also satisfies it
    /// and is closer. The caller replays from there.
    fn seek(&mut self, before: &dyn Fn(&Cursor) -> bool) {
        let snapshots = &self.branch().snapshots;
        let found = snapshots.partition_point(before).saturating_sub(1);
        let nearer =
            before(&self.here) && self.here.moment().step >= snapshots[found].moment().step;
        if !nearer {
            self.here = snapshots[found].clone();
        }
        self.revision += 1;
    }

    /// Seeks to the position after `step` events, clamped to the retained history.
    pub fn go_to_step(&mut self, step: u64) {
        let last = self.branch().record.steps();
        let step = step.clamp(self.branch().snapshots[0].world.steps(), last);
        self.seek(&|cursor| cursor.world.steps() <= step && cursor.at == cursor.world.now());
        while self.here.world.steps() < step && self.one_step() {}
        self.here.at = self.here.world.now();
    }

    /// Seeks to a time, clamped to the retained history.
    pub fn go_to_time(&mut self, at: Micros) {
        let at = at
            .min(self.branch().end.at)
            .max(self.branch().snapshots[0].at);
        self.seek(&|cursor| cursor.at <= at);
        self.advance_to(at);
    }

    /// Seeks to an exact position, which may lie between events with the same timestamp.
    fn seek_moment(&mut self, moment: Moment) {
        self.here = self.branch().snapshots[0].clone();
        self.go_to_step(moment.step);
        let at = moment.at.min(self.branch().end.at);
        let next = self.here.next_at(&self.branch().plan);
        if next.is_some_and(|next| next < at) {
            // The branch has not been simulated that far yet.
            self.advance_to(at);
        }
        self.here.at = self.here.at.max(at);
    }

    /// Seeks to just before plan entry `index`, which must have been executed and still be
    /// retained.
    fn seek_before(&mut self, index: usize) {
        let at = self.branch().plan[index].at;
        self.seek(&|cursor| cursor.planned <= index);
        let due_first = |here: &Cursor| here.world.next_at().is_some_and(|due| due <= at);
        while (self.here.planned < index || due_first(&self.here)) && self.one_step() {}
        self.here.at = at;
    }

    /// Returns `true` if the branch has a user action, a child's fork point or its own fork point
    /// after the cursor.
    fn goes_on(&self) -> bool {
        let here = &self.here;
        let begins = self.branch().parting.map(|parting| parting.moment.at);
        let mut partings = self.branches.iter().filter_map(|branch| branch.parting);
        let left_later = partings.any(|parting| {
            let shared = parting.shared + usize::from(parting.made == Made::Without);
            parting.parent == self.current && (shared > here.planned || parting.moment.at > here.at)
        });
        let done_later = self.branch().by_hand.last() >= Some(&here.planned);
        left_later || done_later || begins > Some(here.at)
    }

    /// Performs a user action at the cursor, forking a new branch if the cursor is in the past.
    ///
    /// An inapplicable action, such as killing a node that is down, returns an error and changes
    /// nothing.
    pub fn act(&mut self, action: Action) -> Result<(), Say> {
        self.act_together(&[action])
    }

    fn do_now(&mut self, action: Action) -> Result<(), Say> {
        // Simulator events due at this instant run first; later user actions stay on the old
        // branch. Validate on a clone so that a rejection leaves the run unchanged.
        let mut then = self.here.clone();
        then.settle(&mut self.facts);
        then.world.may(&action)?;
        then.world.finds_links(&action)?;
        let in_the_past = then.world.steps() < self.branch().record.steps();
        // A deserialized branch may have actions beyond the point simulated so far.
        let forks = in_the_past || self.goes_on();
        if forks {
            self.room_for_a_branch(Redo::Dropped)?;
        }
        while self.here.settles() {
            self.one_step();
        }
        if forks {
            self.fork(Made::Did);
        }
        let planned = self.here.planned;
        let intervention = Intervention {
            at: self.here.at,
            action,
        };
        let branch = &mut self.branches[self.current];
        branch.plan.insert(planned, intervention);
        branch.by_hand.push(planned);
        self.undone.clear();
        self.one_step();
        self.branches[self.current].end = self.here.clone();
        Ok(())
    }

    /// Performs several actions as one undo step, stopping at the first that is rejected.
    pub fn act_together(&mut self, actions: &[Action]) -> Result<(), Say> {
        let begun = self.here.planned;
        let done = actions.iter().try_for_each(|action| self.do_now(*action));
        let together = begun..self.here.planned;
        if together.len() > 1 {
            self.branches[self.current].together.push(together);
        }
        done
    }

    /// Forks at the cursor and switches to the new branch. The caller must have made room for it.
    pub(crate) fn fork(&mut self, made: Made) {
        let parting = Parting {
            parent: self.current,
            moment: self.here.moment(),
            shared: self.here.planned,
            made,
        };
        let branch = self.branch().part(parting, &self.here);
        self.branches.push(branch);
        self.current = self.branches.len() - 1;
        self.revision += 1;
        self.keep_within(EVENTS_OF_ALL);
    }

    /// Switches to the branch with this index, keeping the time where possible.
    pub fn switch_to(&mut self, branch: usize) {
        if branch < self.branches.len() && branch != self.current {
            let at = self.here.at;
            self.go_back_to(branch);
            self.here = self.branch().snapshots[0].clone();
            self.go_to_time(at);
        }
    }

    /// Makes a branch current and protects it from eviction. Does not move the cursor.
    fn go_back_to(&mut self, branch: usize) {
        self.current = branch;
        self.branches[branch].left_behind = false;
    }

    /// Returns `true` if the current branch has executed a user action, which [`Run::undo`] would revert.
    pub fn has_action_to_undo(&self) -> bool {
        self.last_user_action().is_some()
    }

    fn last_user_action(&self) -> Option<usize> {
        let branch = self.branch();
        let mut actions = branch.by_hand.iter().copied();
        actions.rfind(|index| *index < branch.end.planned)
    }

    /// Switches to a branch without the last user action or action group, just before it happened.
    ///
    /// On error the cursor does not move.
    pub fn undo(&mut self) -> Result<(), Say> {
        let nothing = || say!("toast.nothing_to_undo");
        let branch = self.branch();
        let last = self.last_user_action().ok_or_else(nothing)?;
        // A branch with user actions that have not yet executed must not be evicted.
        let is_spent = branch.by_hand.last() == Some(&last);
        let mut together = branch.together.iter();
        let index = together
            .find(|them| them.contains(&last))
            .map_or(last, |them| them.start);
        let from;
        match branch.parting {
            // The action created this branch, so the parent already lacks it.
            Some(parting) if (parting.made, parting.shared) == (Made::Did, index) => {
                from = (self.current, self.here.moment());
                self.go_back_to(parting.parent);
                self.seek_moment(parting.moment);
            }
            _ => {
                if branch.snapshots[0].planned > index {
                    return Err(say!("refused.let_go"));
                }
                self.room_for_a_branch(Redo::Kept)?;
                from = (self.current, self.here.moment());
                self.seek_before(index);
                self.fork(Made::Without);
            }
        }
        self.branches[from.0].left_behind = is_spent;
        self.undone.push(from);
        Ok(())
    }

    /// Returns to where the last undo started. Returns `false` if there is nothing to redo.
    pub fn redo(&mut self) -> bool {
        let Some((branch, moment)) = self.undone.pop() else {
            return false;
        };
        let here = self.branch();
        let is_without = |it: &Parting| it.made == Made::Without;
        if let Some(parting) = here.parting.filter(is_without) {
            // A branch created by undo is disposable until the user acts on it.
            let untouched = here.by_hand.last() < Some(&parting.shared);
            self.branches[self.current].left_behind = untouched;
        }
        self.go_back_to(branch);
        self.seek_moment(moment);
        true
    }
}
