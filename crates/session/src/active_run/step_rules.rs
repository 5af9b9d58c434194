//! The rules that a node checked in the selected or latest step.
//!
//! Finding them replays part of the run, so they are computed only on request and then cached.

use std::cell::Cell;
use std::rc::Rc;

use quorate_view::rules::{StepRules, latest_step_rules, message_rules};

use crate::{ActiveRun, Selection};

#[derive(Default)]
pub(super) struct StepRulesCache(Cell<Option<CachedRules>>);

struct CachedRules {
    /// The run's change counter when the rules were computed.
    revision: u64,
    selection: Selection,
    rules: Option<Rc<StepRules>>,
}

impl ActiveRun {
    /// Returns the rules of the step that handles the selected message, of the selected node's
    /// latest step, or else of the latest step of any node.
    pub fn step_rules(&self) -> Option<Rc<StepRules>> {
        let (focused, selection) = (self.focused(), self.selection);
        let (run, cache) = (&focused.run, &focused.step_rules_cache.0);
        let revision = run.revision();
        let cached = cache.take();
        let cached =
            cached.filter(|cached| cached.revision == revision && cached.selection == selection);
        let rules = match (cached, selection) {
            (Some(cached), _) => cached.rules,
            (None, Selection::Message(id)) => message_rules(run, id).map(Rc::new),
            (None, Selection::Node(node)) => latest_step_rules(run, Some(node)).map(Rc::new),
            (None, _) => latest_step_rules(run, None).map(Rc::new),
        };
        cache.set(Some(CachedRules {
            revision,
            selection,
            rules: rules.clone(),
        }));
        rules
    }
}
