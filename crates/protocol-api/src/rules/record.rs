//! Records a step's decision points, their rules and the values that the rules read.

use quorate_core::i18n::TextKey;
use quorate_core::ids::NodeSet;
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};

use super::{DecisionPoint, Rule, RuleOverride};
use crate::fields::FieldValue;

/// The answer that a step gave at a decision point, and the rules that led to it.
#[derive(Clone, PartialEq, Debug)]
pub struct DecisionRecord {
    pub point: DecisionPoint,
    /// The point's rules in order, except those that do not apply to the configuration or message.
    pub checks: Vec<RuleCheck>,
    /// Whether an override can change this answer. If a step passes the same point several times,
    /// overrides affect only the first.
    pub can_override: bool,
}

/// One evaluation of a rule.
#[derive(Clone, PartialEq, Debug)]
pub struct RuleCheck {
    pub rule: Rule,
    /// The real value of the condition, regardless of overrides and disabled rules.
    pub holds: bool,
    pub status: RuleStatus,
    /// The node's values that the condition read.
    pub state: Vec<Operand>,
    /// The message's values that the condition read.
    pub message: Vec<Operand>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RuleStatus {
    Passed,
    Failed,
    /// An override made the node act on the opposite of the real value.
    Overridden,
    /// The condition is false, but the scenario disables the rule, so the node went ahead.
    Disabled,
    /// The handler stopped at an earlier decision point.
    NotReached,
}

/// A value that a rule read.
#[derive(Clone, PartialEq, Debug)]
pub struct Operand {
    /// The untranslated name, such as `prevLogTerm`.
    pub name: &'static str,
    /// The value, or the items of a list. It is never empty.
    pub values: Vec<LocalizedMsg>,
}

impl DecisionRecord {
    pub(super) fn not_reached(point: DecisionPoint) -> DecisionRecord {
        let checks = point.rules.iter().map(|&rule| RuleCheck {
            rule,
            holds: false,
            status: RuleStatus::NotReached,
            state: Vec::new(),
            message: Vec::new(),
        });
        DecisionRecord {
            point,
            checks: checks.collect(),
            can_override: false,
        }
    }

    /// Returns the answer that the node acted on, or `None` if it did not reach the point.
    pub fn answer(&self) -> Option<bool> {
        let mut checks = self.checks.iter();
        checks.try_fold(true, |answer, check| Some(check.outcome()? && answer))
    }

    /// Returns every reason why a correct node answers no. It is empty if a correct node answers yes.
    pub fn failed_rules(&self) -> Vec<Rule> {
        let checks = self.checks.iter();
        let failed = checks.filter(|check| !check.holds && check.status != RuleStatus::NotReached);
        failed.map(|check| check.rule).collect()
    }

    /// Returns the overrides that make the node answer yes.
    pub fn overrides_for_yes(&self) -> Vec<RuleOverride> {
        let failed = self.failed_rules().into_iter();
        failed
            .map(|rule| RuleOverride { rule, holds: true })
            .collect()
    }

    /// Returns the node's values that any of the rules read.
    pub fn state(&self) -> Vec<Operand> {
        distinct(self.checks.iter().flat_map(|check| &check.state))
    }

    /// Returns the message's values that any of the rules read.
    pub fn message(&self) -> Vec<Operand> {
        distinct(self.checks.iter().flat_map(|check| &check.message))
    }

    /// Returns whether the step evaluated `rule` at this point.
    pub fn has_checked(&self, rule: Rule) -> bool {
        let mut checks = self.checks.iter();
        checks.any(|check| check.rule == rule && check.status != RuleStatus::NotReached)
    }
}

fn distinct<'a>(operands: impl Iterator<Item = &'a Operand>) -> Vec<Operand> {
    let mut distinct = Vec::new();
    for operand in operands {
        if !distinct.contains(operand) {
            distinct.push(operand.clone());
        }
    }
    distinct
}

impl RuleCheck {
    /// Returns the text key of what was really the case, regardless of how the node acted.
    pub fn fact(&self) -> TextKey {
        if self.holds {
            self.rule.statement
        } else {
            self.rule.negation
        }
    }

    /// Returns whether the node treated the rule as holding, or `None` if it did not reach it.
    pub fn outcome(&self) -> Option<bool> {
        match self.status {
            RuleStatus::Passed | RuleStatus::Disabled => Some(true),
            RuleStatus::Failed => Some(false),
            RuleStatus::Overridden => Some(!self.holds),
            RuleStatus::NotReached => None,
        }
    }
}

impl RuleStatus {
    pub fn label(self) -> TextKey {
        match self {
            RuleStatus::Passed => key!("rule_status.passed"),
            RuleStatus::Failed => key!("rule_status.failed"),
            RuleStatus::Overridden => key!("rule_status.overridden"),
            RuleStatus::Disabled => key!("rule_status.disabled"),
            RuleStatus::NotReached => key!("rule_status.not_reached"),
        }
    }
}

impl Operand {
    pub fn new(name: &'static str, value: impl FieldValue) -> Operand {
        let values = value.into_items();
        Operand { name, values }
    }
}

/// Formats a set as "nodes 1 and 3", which cannot be mistaken for a count.
pub fn nodes_label(nodes: NodeSet) -> Option<LocalizedMsg> {
    (!nodes.is_empty()).then(|| msg!("operand.nodes", nodes = nodes))
}

/// Formats the size of a quorum, such as "2 of 3 nodes".
pub fn quorum_label(required: u8, total: u8) -> LocalizedMsg {
    msg!("operand.quorum", required = required, total = total)
}
