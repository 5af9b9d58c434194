//! A protocol of one's own: what is typed runs as soon as it can.

use std::rc::Rc;

use quorate_core::i18n::TextKey;
use quorate_core::key;
use quorate_core::localized::Say;
use quorate_protocols::params::{ParamKind, ParamValue};
use quorate_python::bytecode::place;
use quorate_python::compiler::compile;
use quorate_run::Run;
use quorate_sim::scenario::{Scenario, catalog};

use crate::course::coding::Exercise;
use crate::{Effect, OnStage, Session};

/// A program runs when nobody has typed for so long.
const PAUSE_MS: f64 = 400.0;

/// The name of the setting that has the program.
pub const PROGRAM: &str = "program";

/// What stands in the editor while it is not what runs.
#[derive(Clone, PartialEq, Debug)]
pub struct Draft {
    pub text: Rc<str>,
    /// What is wrong with it, and in which line.
    pub wrong: Option<(u32, Say)>,
    /// So long until it runs, unless somebody types on.
    left_ms: f64,
}

impl OnStage {
    /// The program that runs, where there is one.
    pub fn program(&self) -> Option<&str> {
        let params = &self.shown.spec.params;
        let program = params.iter().find(|param| param.kind == ParamKind::Program);
        match &program?.value {
            ParamValue::Word(text) => Some(text),
            ParamValue::Number(_) => None,
        }
    }
}

/// Kept on the device: the program that somebody wrote last, for no task.
const KEPT: &str = "quorate-program";

/// What clients would miss in a program: the key of a sentence.
pub fn lacks(text: &str) -> Option<TextKey> {
    let program = compile(text).ok()?;
    let has = |name| program.method_named(name).is_some();
    match program.method_named("write") {
        Some(write) if !program.may_say_yes(write) => Some(key!("own.unconfirmed")),
        // What is taken once is told by `decide`.
        Some(_) => (!has("read") && !text.contains("decide(")).then_some(key!("own.no_read")),
        // Some only elect a leader, or take a lock.
        None => (!has("start") && !has("swap")).then_some(key!("own.no_write")),
    }
}

impl Session {
    /// Opens the program that somebody wrote last, or else one to begin with.
    pub(crate) fn begin_program(&mut self) {
        let mut scenario = catalog::plain("own");
        if let Some(text) = self.storage.get(KEPT) {
            let params = &mut scenario.params;
            params.insert(PROGRAM.to_owned(), ParamValue::Word(text));
        }
        // What was kept may be of a time when the language was another.
        if quorate_run::open(&scenario).is_err() {
            scenario = catalog::plain("own");
        }
        self.reopen(Rc::new(scenario));
    }

    /// What was written is there the next time.
    fn keep_program(&self, program: &str) {
        let task = self.stage.coding_task();
        let name = task.map_or(KEPT.to_owned(), Exercise::kept_as);
        self.storage.set(&name, program);
    }

    pub(crate) fn write_program(&mut self, text: Rc<str>) {
        if self.stage.program() == Some(&text) {
            self.stage.draft = None;
            return;
        }
        let wrong = compile(&text).err().map(|wrong| {
            let (line, _) = place(&text, wrong.at.0);
            (line as u32, wrong.why)
        });
        self.forget_attack();
        self.stage.draft = Some(Draft {
            text,
            wrong,
            left_ms: PAUSE_MS,
        });
    }

    pub(crate) fn is_program_waiting(&self) -> bool {
        let draft = self.stage.draft.as_ref();
        draft.is_some_and(|draft| draft.wrong.is_none())
    }

    /// True when what was typed runs now.
    pub(crate) fn pass_program(&mut self, frame_ms: f64) -> bool {
        if !self.is_program_waiting() {
            return false;
        }
        let Some(draft) = &mut self.stage.draft else {
            return false;
        };
        draft.left_ms -= frame_ms;
        let is_due = draft.left_ms <= 0.0;
        if is_due {
            self.run_draft();
        }
        is_due
    }

    /// The same run with another program, from its beginning: one sees what the program changes.
    pub(crate) fn run_draft(&mut self) {
        let Some(draft) = self.stage.draft.take() else {
            return;
        };
        self.keep_program(&draft.text);
        let task = self.stage.coding_task();
        let mut scenario: Scenario = match (task, self.watched()) {
            (Some(task), _) => task.run.clone(),
            // What was found in the old program is no part of the run.
            (None, Some(_)) => (*self.stage.base).clone(),
            (None, None) => self.stage.run.scenario(),
        };
        let text = ParamValue::Word(draft.text.to_string());
        scenario.params.insert(PROGRAM.to_owned(), text);
        let run = match quorate_run::open(&scenario) {
            Ok(run) => run,
            Err(why) => {
                // It is kept, with the reason beside it.
                let wrong = Some((1, why));
                self.stage.draft = Some(Draft { wrong, ..draft });
                return;
            }
        };
        self.put_program_on(scenario, run);
    }

    /// Another run of what is written, with the stage as somebody has set it up.
    pub(crate) fn put_program_on(&mut self, scenario: Scenario, run: Run) {
        let next = OnStage::new(Rc::new(scenario), run, self.stage.learning.clone());
        let old = std::mem::replace(&mut self.stage, next);
        self.stage.layout = old.layout;
        self.stage.opened = old.opened;
        self.stage.exercise = old.exercise;
        let beside = old.beside.filter(|beside| beside.parted.is_none());
        if let Some(beside) = beside {
            self.set_beside(&beside.stage.base);
        }
        self.stage.playing = true;
        if self.stage.has(old.selection) {
            self.stage.selection = old.selection;
        }
        self.toasts.clear();
        self.effects.push(Effect::NewRun);
    }
}
