//! The editor for protocols that the user writes in Python. The edited program starts running once
//! it compiles and the user stops typing.

use std::rc::Rc;

use quorate_core::i18n::TextKey;
use quorate_core::key;
use quorate_core::localized::LocalizedMsg;
use quorate_protocols::params::ParamValue;
use quorate_python::bytecode::line_column;
use quorate_python::compiler::compile;
use quorate_run::Run;
use quorate_sim::scenario::{Scenario, catalog};

use crate::Storage;
use crate::course::task::TaskAttempt;

/// The name of the parameter that holds the source code.
pub(crate) const PROGRAM_PARAM: &str = "program";

/// Storage key of the last program written outside a task.
const STORAGE_KEY: &str = "quorate-program";

/// How long typing must pause before the edited program runs.
const DEBOUNCE_MS: f64 = 400.0;

/// Editor contents that differ from the running program.
pub struct Draft {
    pub text: Rc<str>,
    /// The line number and the reason why the draft cannot run.
    pub error: Option<(u32, LocalizedMsg)>,
    /// The time left until the draft runs, unless the user types again.
    remaining_ms: f64,
}

#[derive(Default)]
pub struct ProgramEditor {
    draft: Option<Draft>,
}

impl ProgramEditor {
    pub fn draft(&self) -> Option<&Draft> {
        self.draft.as_ref()
    }

    pub(crate) fn edit(&mut self, text: Rc<str>) {
        let error = compile(&text).err().map(|error| {
            let (line, _) = line_column(&text, error.offset.0);
            (line as u32, error.message)
        });
        self.draft = Some(Draft {
            text,
            error,
            remaining_ms: DEBOUNCE_MS,
        });
    }

    pub(crate) fn discard(&mut self) {
        self.draft = None;
    }

    /// Returns `true` if a draft is waiting to run.
    pub(crate) fn is_pending(&self) -> bool {
        self.draft().is_some_and(|draft| draft.error.is_none())
    }

    /// Advances the debounce timer. Returns `true` if the draft should run now.
    pub(crate) fn tick(&mut self, frame_ms: f64) -> bool {
        let Some(draft) = self.draft.as_mut().filter(|draft| draft.error.is_none()) else {
            return false;
        };
        draft.remaining_ms -= frame_ms;
        draft.remaining_ms <= 0.0
    }

    /// Saves the draft and opens `scenario` with the draft as its program. If the run cannot be
    /// opened, the draft stays in the editor and the error is shown.
    pub(crate) fn commit(
        &mut self,
        mut scenario: Scenario,
        attempt: Option<&TaskAttempt>,
        storage: &dyn Storage,
    ) -> Option<(Scenario, Run)> {
        let draft = self.draft.take()?;
        let key = attempt.map_or(STORAGE_KEY.to_owned(), TaskAttempt::storage_key);
        storage.set(&key, &draft.text);
        let text = ParamValue::Text(draft.text.to_string());
        scenario.params.insert(PROGRAM_PARAM.to_owned(), text);
        match quorate_run::open(&scenario) {
            Ok(run) => Some((scenario, run)),
            Err(error) => {
                // The error concerns the whole program, so it is shown on the first line.
                let error = Some((1, error));
                self.draft = Some(Draft { error, ..draft });
                None
            }
        }
    }
}

/// Returns a scenario with the user's last program, or with the default program.
pub(crate) fn saved_scenario(storage: &dyn Storage) -> Scenario {
    let mut scenario = catalog::default_for_protocol("python");
    if let Some(text) = storage.get(STORAGE_KEY) {
        let text = ParamValue::Text(text);
        scenario.params.insert(PROGRAM_PARAM.to_owned(), text);
    }
    // A program saved by an older version may no longer compile.
    if quorate_run::open(&scenario).is_ok() {
        scenario
    } else {
        catalog::default_for_protocol("python")
    }
}

/// Returns a warning if the program lacks a method that client requests need.
pub fn missing_handler_warning(text: &str) -> Option<TextKey> {
    let program = compile(text).ok()?;
    let has_method = |name| program.method_named(name).is_some();
    match program.method_named("write") {
        Some(write) if !program.may_return_true(write) => Some(key!("editor.never_acknowledged")),
        // Single-value consensus reports its result through `decide`.
        Some(_) => {
            (!has_method("read") && !text.contains("decide(")).then_some(key!("editor.no_read"))
        }
        // Some programs only elect a leader or take a lock.
        None => (!has_method("start") && !has_method("swap")).then_some(key!("editor.no_write")),
    }
}
