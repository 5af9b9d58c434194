//! Another run on the stage, and the ways back to the one before.

use std::rc::Rc;

use quorate_core::{key, say};
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::Layout;

use crate::course::challenge::Judged;
use crate::files::Opened;
use crate::{Effect, Intent, News, OnStage, Panel, Selection, Session, ToastKind, View};

/// The ways back to other runs than the one on the stage.
#[derive(Default)]
pub(crate) struct Past {
    before: Option<OnStage>,
    /// The run that was left to go back to the one before it, until something is done there.
    pub after: Option<OnStage>,
    /// How many things were undone in the run on the stage since it was put there.
    undone: u32,
}

impl Session {
    /// Puts another run on the stage. The one there is kept, to come back to.
    pub(crate) fn put_on(&mut self, next: OnStage) {
        let mut old = std::mem::replace(&mut self.stage, next);
        old.rest();
        self.forget_attack();
        self.past = Past {
            before: Some(old),
            ..Past::default()
        };
        self.toasts.clear();
        self.effects.push(Effect::NewRun);
    }

    /// Starts anew from another scenario, if its parts fit together.
    pub(crate) fn reopen(&mut self, scenario: Rc<Scenario>) {
        if let Err(bad) = quorate_run::spec_of(&scenario) {
            let before = &self.stage.base.params;
            self.stage.bad = Some(bad.after_change(before, &scenario.params));
            return;
        }
        let run = match quorate_run::open(&scenario) {
            Ok(run) => run,
            Err(why) => return self.toasts.add(ToastKind::Refused, why, None),
        };
        // Settings can lead to a run of the library, too; then they stay open.
        let offer = self.offers.of(&scenario).cloned();
        let chosen = self.sheets.library && offer.is_some();
        let mut learning = self.stage.learning.clone();
        learning.task = None;
        let next = OnStage::new(scenario, run, learning);
        match chosen {
            true => {
                self.put_on(next);
                self.tell_what_it_is_about();
            }
            false => self.go_on_with(next),
        }
        if let Some(file) = offer.and_then(|offer| offer.compares) {
            self.show_beside(&file);
            self.stage.opened = Some(Opened::by_link((*file).clone()));
        }
        self.stage.playing = true;
        self.sheets.library = false;
        if self.view == View::Learn {
            self.enter(View::Explore);
        }
        let back = Some((key!("toast.take_back"), Intent::TakeBackReopen));
        let what = match chosen {
            true => say!("toast.other_run"),
            false => say!("toast.restarted"),
        };
        self.toasts.add(ToastKind::Info, what, back);
    }

    /// Puts on the same run with other settings: what is looked at stays in view, and so does the setup
    /// that it is compared with.
    fn go_on_with(&mut self, mut next: OnStage) {
        let old = &self.stage;
        let fits = old.layout != Layout::Logs || next.shown.stage.has_logs();
        if fits {
            next.layout = old.layout;
        }
        if next.has(old.selection) {
            next.selection = old.selection;
        }
        if next.base == old.base {
            next.opened = old.opened.clone();
        }
        let side = old.side;
        // What another example was shown beside says nothing of this one.
        let was_offered = self
            .stage
            .opened
            .as_ref()
            .is_some_and(|it| it.file.beside.is_some());
        let is_other = was_offered && self.offers.of(&next.base).is_some();
        let beside = old
            .beside
            .as_ref()
            .filter(|beside| beside.parted.is_none() && !is_other);
        let setup = beside.map(|beside| beside.stage.base.clone());
        self.put_on(next);
        if let Some(setup) = setup {
            self.set_beside(&setup);
            self.stage.side = side;
        }
    }

    /// Whoever has chosen a run wants to read what it is about, and not of a node that was chosen before.
    pub(crate) fn tell_what_it_is_about(&mut self) {
        // Beside a program it stands under that.
        let writes = self.stage.program().is_some();
        self.panel = (!writes).then_some(Panel::About);
        self.stage.selection = Selection::Nothing;
    }

    /// Goes back to the run before the one on the stage.
    pub(crate) fn take_back_reopen(&mut self) {
        if let Some(before) = self.past.before.take() {
            self.put_on(before);
            self.past.after = self.past.before.take();
        }
    }

    /// Takes back what was done last in the run, or, when that was to begin it, the whole of it.
    pub(crate) fn undo(&mut self) {
        let done = self.stage.run.undo();
        let nothing = done == Err(say!("toast.nothing_to_undo"));
        if nothing && self.past.before.is_some() {
            return self.take_back_reopen();
        }
        if done.is_ok() {
            self.past.undone += 1;
            self.toasts.undone();
            // What was undone counts for nothing.
            self.stage.judged = Judged::default();
            self.announce(News::Words(key!("transport.undo")));
            // It may have made a branch, which is no news to whoever takes something back.
            self.stage.shown.lanes = Rc::new(self.stage.run.lanes());
        }
        self.tell_refusal(done);
    }

    pub(crate) fn redo(&mut self) {
        // What was undone last comes first: here that is the run that was begun, unless something was
        // undone in this one since.
        let run_first = self.past.undone == 0 && self.past.after.is_some();
        if !run_first && self.stage.run.redo() {
            self.past.undone = self.past.undone.saturating_sub(1);
            return self.announce(News::Words(key!("transport.redo")));
        }
        match self.past.after.take() {
            Some(after) => self.put_on(after),
            None => self.tell_refusal(Err(say!("toast.nothing_to_redo"))),
        }
    }
}
