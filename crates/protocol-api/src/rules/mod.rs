//! Named rules in protocol handlers, which a run can show and override.
//!
//! - A [`Rule`] is a condition from a protocol's paper, such as "the candidate's log is up to date".
//! - A [`DecisionPoint`] is a yes-or-no question that a handler answers, such as "grant the vote?".
//!   The answer is yes if all its rules hold. Handlers check every rule of a point, even after one
//!   has failed, so that all reasons for a refusal are known.
//! - A [`RuleOverride`] forces the outcome of a rule in one step, to show the effect of a mistake.
//!
//! Each protocol defines its rules in its own `rules` module, and evaluates them with the `check!`
//! macro. In an ordinary step, that costs one branch. Only an outbox created by
//! [`Outbox::recording`] applies overrides and collects a [`DecisionRecord`] for each point.
//!
//! An override is an ordinary action of a run. Handlers must therefore not assert anything that holds
//! only if every node follows the rules.

mod decision_point;
mod record;
mod rule;

use crate::{Outbox, Protocol};
pub use decision_point::DecisionPoint;
pub use record::{DecisionRecord, Operand, RuleCheck, RuleStatus};
pub use record::{nodes_label, quorum_label};
pub use rule::{Refusal, Rule, RuleName};

/// Forces the outcome of a rule the first time that a step checks it.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct RuleOverride {
    pub rule: Rule,
    pub holds: bool,
}

/// Evaluates a rule, and returns whether the handler must treat it as holding.
///
/// `disabled` is set by a deliberate bug, and makes the rule always hold. `state` and `message`
/// list the values that the condition reads, as `"name" => value`. They are evaluated only if the
/// outbox is recording.
#[macro_export]
macro_rules! check {
    (
        $out:expr, $rule:ident, $holds:expr,
        $(disabled: $is_disabled:expr,)?
        state { $($state_name:literal => $state:expr),* $(,)? }
        $(, message { $($message_name:literal => $message:expr),* $(,)? })? $(,)?
    ) => {{
        let holds: bool = $holds;
        let status = match holds {
            true => $crate::rules::RuleStatus::Passed,
            $(false if $is_disabled => $crate::rules::RuleStatus::Disabled,)?
            false => $crate::rules::RuleStatus::Failed,
        };
        match &mut $out.recorder {
            None => status != $crate::rules::RuleStatus::Failed,
            Some(recorder) => recorder.record($crate::rules::RuleCheck {
                rule: $rule,
                holds,
                status,
                state: vec![$($crate::rules::Operand::new($state_name, $state)),*],
                message: vec![$($($crate::rules::Operand::new($message_name, $message)),*)?],
            }),
        }
    }};
}

/// Applies the overrides of one step and collects the rules that it checks.
#[derive(Clone, Debug)]
pub struct RuleRecorder {
    points: &'static [DecisionPoint],
    /// The overrides that have not been applied yet.
    overrides: Vec<RuleOverride>,
    decisions: Vec<DecisionRecord>,
}

impl RuleRecorder {
    /// Records a check, and returns whether the handler must treat the rule as holding.
    pub fn record(&mut self, mut check: RuleCheck) -> bool {
        let rule = check.rule;
        let forced = self.overrides.iter().rfind(|forced| forced.rule == rule);
        if let Some(forced) = forced {
            check.status = match (forced.holds, check.holds) {
                (true, true) => RuleStatus::Passed,
                (false, false) => RuleStatus::Failed,
                _ => RuleStatus::Overridden,
            };
        }
        self.overrides.retain(|forced| forced.rule != rule);
        let outcome = check.outcome() == Some(true);

        let point = *self
            .points
            .iter()
            .find(|point| point.rules.contains(&rule))
            .expect("a protocol lists the decision point of every rule that it checks");
        match self.decisions.last_mut() {
            Some(last) if last.point == point && !last.has_checked(rule) => last.checks.push(check),
            _ => {
                let is_first = self.decisions.iter().all(|earlier| earlier.point != point);
                self.decisions.push(DecisionRecord {
                    point,
                    checks: vec![check],
                    can_override: is_first && point.can_override(),
                });
            }
        }
        outcome
    }
}

impl<P: Protocol> Outbox<P> {
    /// Returns an outbox for one step that applies `overrides` and records the rules checked. Of
    /// several overrides of the same rule, the last one counts.
    pub fn recording(protocol: &P, overrides: &[RuleOverride]) -> Outbox<P> {
        let overrides = overrides.iter().filter(|forced| forced.rule.can_override());
        Outbox {
            recorder: Some(Box::new(RuleRecorder {
                points: protocol.decision_points(),
                overrides: overrides.copied().collect(),
                decisions: Vec::new(),
            })),
            ..Outbox::default()
        }
    }

    /// Ends the recording. Returns the decisions of the step in order, followed by the points that
    /// it did not reach because its last answer was no.
    pub fn take_decisions(&mut self) -> Vec<DecisionRecord> {
        let recorder = self.recorder.take();
        let mut decisions = recorder.map_or_default(|recorder| recorder.decisions);
        if let Some(last) = decisions.last()
            && last.answer() == Some(false)
        {
            let skipped = last.point.dependents.iter().copied();
            decisions.extend(skipped.map(DecisionRecord::not_reached));
        }
        decisions
    }
}
