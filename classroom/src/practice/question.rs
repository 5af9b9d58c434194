//! Turns a decision into a multiple-choice question.

use quorate_core::i18n::TextKey;
use quorate_core::ids::{Endpoint, Micros, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::{key, msg};
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_protocol_api::inspect::Inspect;
use quorate_protocol_api::rules::{
    DecisionPoint, DecisionRecord, Operand, Refusal, Rule, RuleOverride, RuleStatus,
};
use quorate_protocol_api::{Input, Protocol};
use quorate_run::{Run, registry};
use quorate_sim::action::{MessageKey, TimedAction};
use quorate_sim::scenario::{Scenario, permalink};
use serde::{Deserialize, Serialize};

use super::simulation::{Delivery, MAX_QUESTION_LEAD, Simulation};
use super::value_question;

/// The index of the choice "yes".
pub(super) const YES: usize = 0;

/// How far [`next_question`] looks ahead.
const MAX_LOOKAHEAD: Micros = Micros::from_millis(20_000);

/// Locates a decision: a message that is about to reach a node, and one decision point of its
/// handler.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct DecisionSite {
    /// The scenario, encoded as a permalink.
    pub link: String,
    /// The time at which the question is asked. The message is then in flight.
    pub at: Micros,
    pub message: MessageKey,
    #[serde(deserialize_with = "registry::deserialize_decision_point")]
    pub point: DecisionPoint,
    /// The rules to leave out of the question. None of them fails.
    #[serde(deserialize_with = "registry::deserialize_rules")]
    pub untaught: Vec<Rule>,
}

/// A decision as the student sees it, with the answer key.
#[derive(Clone, PartialEq, Debug)]
pub struct Question {
    pub decision: DecisionSite,
    /// The node that the student plays.
    pub node: NodeId,
    /// The message's sequence number within the run.
    pub message_id: u32,
    pub arrives_at: Micros,
    /// The node's variables that the rules read.
    pub state: Vec<Operand>,
    /// The sender and the label of the message.
    pub message_title: LocalizedMsg,
    /// The message's fields that the rules read.
    pub message: Vec<Operand>,
    pub prompt: LocalizedMsg,
    /// "Yes", followed by one "no" for each rule. Several of those can be correct. A Paxos
    /// proposer chooses among values instead.
    pub choices: Vec<Choice>,
    /// The rules as the real step evaluates them.
    pub record: DecisionRecord,
}

/// A response together with its reason.
#[derive(Clone, PartialEq, Debug)]
pub struct Choice {
    pub text: LocalizedMsg,
    /// The node declines to act.
    pub(super) is_refusal: bool,
    pub verdict: AnswerVerdict,
    /// The feedback for a student who makes this choice.
    pub explanation: LocalizedMsg,
    /// The rules that such a student has applied correctly or, for any other verdict, misjudged.
    /// Empty for a correct "yes", which does not show that the student can tell when a rule fails.
    pub rules: Vec<Rule>,
    /// The actions that force the node to make this choice. Empty unless the verdict is
    /// [`AnswerVerdict::Wrong`].
    pub overrides: Vec<TimedAction>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AnswerVerdict {
    Correct,
    /// The node does say no, but because of another rule.
    WrongReason,
    Wrong,
}

impl AnswerVerdict {
    pub fn label(self) -> TextKey {
        match self {
            AnswerVerdict::Correct => key!("practice.verdict.correct"),
            AnswerVerdict::WrongReason => key!("practice.verdict.wrong_reason"),
            AnswerVerdict::Wrong => key!("practice.verdict.wrong"),
        }
    }
}

impl DecisionSite {
    pub(super) fn new(
        scenario: &Scenario,
        delivery: &Delivery,
        point: DecisionPoint,
    ) -> DecisionSite {
        DecisionSite {
            link: permalink::encode(scenario),
            at: delivery.ask_at,
            message: delivery.key,
            point,
            untaught: Vec::new(),
        }
    }

    pub fn scenario(&self) -> Result<Scenario, LocalizedMsg> {
        permalink::decode(&self.link)
    }

    /// Simulates the scenario up to the question.
    pub(super) fn replay(&self) -> Option<Simulation> {
        let mut simulation = Simulation::new(&self.scenario().ok()?)?;
        simulation.run_until(self.at);
        Some(simulation)
    }
}

impl Question {
    /// Replays a decision and presents it. Returns `None` if its run has no such decision.
    pub fn new(decision: &DecisionSite) -> Option<Question> {
        Question::from_simulation(decision, &decision.replay()?)
    }

    /// Like [`Question::new`], given the result of [`DecisionSite::replay`].
    pub(super) fn from_simulation(decision: &DecisionSite, start: &Simulation) -> Option<Question> {
        let mut simulation = start.clone();
        let until = decision.at.saturating_add(MAX_QUESTION_LEAD);
        let delivery = std::iter::from_fn(|| simulation.next_delivery(until))
            .find(|delivery| delivery.key == decision.message)?;
        let mut record = delivery.record(decision.point)?.clone();
        record
            .checks
            .retain(|check| !decision.untaught.contains(&check.rule));
        Question::from_record(decision.clone(), &delivery, &record, &start.world.protocol)
    }

    fn from_record(
        decision: DecisionSite,
        delivery: &Delivery,
        record: &DecisionRecord,
        protocol: &DynProtocol,
    ) -> Option<Question> {
        let label = match &delivery.step.input {
            Input::Message { message, .. } => protocol.describe_message(message).label.into(),
            Input::Request { command, .. } => command.to_spelled_out_arg(),
            Input::Timeout(_) | Input::Admin(_) => return None,
        };
        let sender = match delivery.key.from {
            Endpoint::Node(node) => msg!("endpoint.node", node = node),
            Endpoint::Client(client) => msg!("endpoint.client", client = client),
        };
        let prompt = (record.point.prompt?)(sender.clone());
        let question = Question {
            decision,
            node: delivery.step.node,
            message_id: delivery.id,
            arrives_at: delivery.step.at,
            state: record.state(),
            prompt,
            message_title: msg!("practice.message", sender = sender, label = label),
            message: record.message(),
            choices: choices(delivery, record)?,
            record: record.clone(),
        };
        if record.point == value_question::POINT && value_question::applies(delivery) {
            return value_question::convert(question, delivery);
        }
        Some(question)
    }
}

fn choices(delivery: &Delivery, record: &DecisionRecord) -> Option<Vec<Choice>> {
    let rules = record.checks.iter().map(|check| check.rule);
    let failed = record.failed_rules();
    let first_failed = failed.first().copied();
    let mut choices = vec![match first_failed {
        None => Choice {
            text: msg!("practice.yes"),
            is_refusal: false,
            verdict: AnswerVerdict::Correct,
            explanation: msg!("practice.explain.yes"),
            rules: Vec::new(),
            overrides: Vec::new(),
        },
        Some(rule) => Choice {
            text: msg!("practice.yes"),
            is_refusal: false,
            verdict: AnswerVerdict::Wrong,
            explanation: explain_refusal(rule)?,
            rules: failed.clone(),
            overrides: delivery.step.override_actions(&record.overrides_for_yes()),
        },
    }];
    for rule in rules {
        let text = msg!("practice.no", reason = rule.refusal?.reason);
        choices.push(match first_failed {
            Some(_) if failed.contains(&rule) => Choice {
                text,
                is_refusal: true,
                verdict: AnswerVerdict::Correct,
                explanation: rule.refusal?.purpose.into(),
                rules: vec![rule],
                overrides: Vec::new(),
            },
            Some(actual) => Choice {
                text,
                is_refusal: true,
                verdict: AnswerVerdict::WrongReason,
                explanation: explain_refusal(actual)?,
                rules: failed.clone(),
                overrides: Vec::new(),
            },
            None => Choice {
                text,
                is_refusal: true,
                verdict: AnswerVerdict::Wrong,
                explanation: msg!("practice.explain.rule_holds", rule = rule.statement),
                rules: vec![rule],
                overrides: delivery
                    .step
                    .override_actions(&[RuleOverride { rule, holds: false }]),
            },
        });
    }
    Some(choices)
}

fn explain_refusal(rule: Rule) -> Option<LocalizedMsg> {
    let Refusal { reason, purpose } = rule.refusal?;
    Some(msg!(
        "practice.explain.no",
        reason = reason,
        purpose = purpose
    ))
}

impl Delivery {
    /// Returns the decisions of this step that a student can make. A decision is left out if the
    /// scenario disables or overrides one of its rules, because the node then breaks the protocol,
    /// or if both answers have the same effect.
    fn records(&self) -> impl DoubleEndedIterator<Item = &DecisionRecord> {
        self.step.decisions.iter().filter(|record| {
            let mut statuses = record.checks.iter().map(|check| check.status);
            record.can_override
                && !value_question::is_moot(record)
                && statuses.all(|status| matches!(status, RuleStatus::Passed | RuleStatus::Failed))
        })
    }

    pub(super) fn record(&self, point: DecisionPoint) -> Option<&DecisionRecord> {
        self.records().find(|record| record.point == point)
    }

    /// Returns whether the message is a heartbeat or other background traffic.
    pub(super) fn is_background(&self, protocol: &DynProtocol) -> bool {
        matches!(&self.step.input, Input::Message { message, .. }
            if protocol.describe_message(message).phase.is_none())
    }

    /// Returns the decision of this step that is most worth asking about: the first refusal, or else
    /// the last decision that is not routine.
    fn main_record(&self, protocol: &DynProtocol) -> Option<&DecisionRecord> {
        let mut records = self.records();
        let refusal = records.find(|record| record.answer() == Some(false));
        if refusal.is_some() || self.is_background(protocol) {
            return refusal;
        }
        self.records().rfind(|record| !record.point.is_routine)
    }
}

/// Returns whether a student can play a node of this run's protocol.
pub fn is_playable(run: &Run) -> bool {
    let points = run.cursor().world.protocol.decision_points();
    points.iter().any(|point| point.can_override())
}

/// Returns the next decision of `node` after the cursor, skipping routine ones such as accepting a
/// heartbeat. It simulates a bounded number of events on a copy of the run.
pub fn next_question(run: &Run, node: NodeId) -> Option<Question> {
    let start = Simulation::at_cursor(run);
    let protocol = &*start.world.protocol;
    let mut simulation = start.trial(&start.schedule);
    let until = start.now().saturating_add(MAX_LOOKAHEAD);
    std::iter::from_fn(|| simulation.next_delivery(until))
        .filter(|delivery| delivery.step.node == node)
        .find_map(|delivery| {
            let record = delivery.main_record(protocol)?;
            let decision = DecisionSite::new(&run.scenario(), &delivery, record.point);
            Question::from_record(decision, &delivery, record, protocol)
        })
}
