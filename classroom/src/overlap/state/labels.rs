//! The text of the quorum intersection overlay.
//!
//! In the formulas, `n` is the number of nodes, `a` and `b` are the two quorum sizes, and `f` is the number
//! of faulty nodes.

use quorate_analysis::binomial;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, Key};
use quorate_protocol_api::intersection::NamedQuorum;
use quorate_protocol_api::quorum::{Orientation, Quorum, majority};

use super::example_run::ExampleOutcome;
use super::{QuorumPicker, TutorialStep};

/// With more nodes, the number of quorum pairs is too large to be meaningful.
const MAX_NODES_TO_COUNT_PAIRS: u8 = 9;

/// The heading and body of the explanation card, and the caption under the picture.
#[derive(Clone, PartialEq, Debug)]
pub struct CardText {
    pub heading: LocalizedMsg,
    pub body: Option<LocalizedMsg>,
    pub caption: LocalizedMsg,
    /// A secondary caption in smaller type.
    pub detail: Option<LocalizedMsg>,
    /// Whether the quorum rule is safe, or `None` if the text does not address safety.
    pub is_safe: Option<bool>,
}

impl QuorumPicker {
    pub fn card_text(&self) -> CardText {
        let [is_first_complete, _] = self.completeness();
        let heading = match (self.step, self.run_rule) {
            (TutorialStep::ThreeOfFive, _) if self.is_done() => msg!("intersection.three.none"),
            (TutorialStep::ThreeOfFive, _) => msg!("intersection.three.heading"),
            (TutorialStep::TwoOfFive, _) => msg!("intersection.two.heading"),
            (TutorialStep::CustomRule, None) => msg!("intersection.rules.heading"),
            (TutorialStep::CustomRule, Some(_)) => msg!("intersection.rules.run"),
            (TutorialStep::Read, _) => msg!("intersection.read"),
            (TutorialStep::Vote, _) => msg!("intersection.vote"),
        };
        let prompt = |body, caption| CardText {
            heading: heading.clone(),
            body: Some(body),
            caption,
            detail: None,
            is_safe: None,
        };
        if !self.is_revealed() {
            return match (self.step, is_first_complete) {
                (TutorialStep::ThreeOfFive, false) => prompt(
                    msg!("intersection.three.first"),
                    msg!("intersection.three.first.prompt"),
                ),
                (TutorialStep::ThreeOfFive, true) => prompt(
                    msg!("intersection.three.second"),
                    msg!("intersection.three.second.prompt"),
                ),
                (TutorialStep::TwoOfFive, false) => prompt(
                    msg!("intersection.two.first"),
                    msg!("intersection.two.first.prompt"),
                ),
                (TutorialStep::TwoOfFive, true) => prompt(
                    msg!("intersection.two.second"),
                    msg!("intersection.two.second.prompt"),
                ),
                (TutorialStep::CustomRule, false) => prompt(
                    msg!("intersection.rules.hint"),
                    msg!("intersection.rules.first"),
                ),
                (TutorialStep::CustomRule, true) => prompt(
                    msg!("intersection.rules.hint"),
                    msg!("intersection.rules.second"),
                ),
                (TutorialStep::Read, _) => prompt(
                    msg!("intersection.read.task"),
                    msg!("intersection.read.prompt"),
                ),
                (TutorialStep::Vote, _) => prompt(
                    msg!("intersection.vote.task"),
                    msg!("intersection.vote.prompt"),
                ),
            };
        }
        let shared = self.shared();
        let is_disjoint = shared.is_empty();
        let result = |body, caption, is_safe| CardText {
            is_safe,
            ..prompt(body, caption)
        };
        match self.step {
            TutorialStep::ThreeOfFive if self.is_done() => CardText {
                detail: Some(msg!("intersection.three.letters")),
                ..result(
                    msg!("intersection.three.explanation"),
                    msg!("intersection.three.always"),
                    Some(true),
                )
            },
            TutorialStep::ThreeOfFive => result(
                msg!("intersection.three.again"),
                self.describe_intersection(),
                None,
            ),
            TutorialStep::TwoOfFive if is_disjoint => result(
                msg!("intersection.two.split_brain"),
                msg!("intersection.two.disjoint"),
                Some(false),
            ),
            TutorialStep::TwoOfFive => result(
                msg!("intersection.two.again"),
                self.describe_intersection(),
                None,
            ),
            TutorialStep::Read | TutorialStep::Vote => {
                match self.example_run.as_ref().map(|example| example.outcome) {
                    Some(ExampleOutcome::Read(Some(value))) => {
                        let write = Command::Write { key: Key(0), value };
                        let read = msg!("intersection.read.result", value = write);
                        result(
                            msg!("intersection.read.explanation", nodes = shared),
                            read,
                            Some(true),
                        )
                    }
                    Some(ExampleOutcome::Votes { yes, quorum_size }) if yes.len() < quorum_size => {
                        let votes = msg!(
                            "intersection.vote.result",
                            yes = yes.len(),
                            need = quorum_size
                        );
                        result(
                            msg!("intersection.vote.explanation", nodes = shared),
                            votes,
                            None,
                        )
                    }
                    _ => result(
                        msg!("intersection.vote.again"),
                        msg!("intersection.vote.all"),
                        None,
                    ),
                }
            }
            TutorialStep::CustomRule => {
                let is_user_picked = !self.tried.is_empty();
                let (caption, detail) = if is_user_picked {
                    (self.describe_intersection(), Some(self.describe_rule()))
                } else {
                    (self.describe_rule(), self.consequence())
                };
                let is_stale = self.design.as_ref().is_some_and(|it| !it.is_valid());
                let is_safe = Some(self.rule.is_guaranteed());
                CardText {
                    detail: is_stale.then(|| msg!("design.stale")).or(detail),
                    ..result(msg!("intersection.rules.hint"), caption, is_safe)
                }
            }
        }
    }

    /// Returns `true` once all second quorums have been tried and the last result is revealed.
    pub fn is_done(&self) -> bool {
        self.is_exhausted() && !self.is_auto_trying() && self.is_revealed()
    }

    fn describe_intersection(&self) -> LocalizedMsg {
        let shared = self.shared();
        match shared {
            _ if shared.is_empty() => msg!("intersection.shares_none"),
            _ if self.first == self.second => msg!("intersection.same"),
            _ => msg!("intersection.shares", nodes = shared),
        }
    }

    /// Explains whether any two quorums must intersect, and why.
    fn describe_rule(&self) -> LocalizedMsg {
        let rule = &self.rule;
        let always_intersects = rule.is_guaranteed();
        let n = rule.nodes;
        let f = rule.max_byzantine;
        let min_shared = || rule.min_intersection().len();
        match self.quorum_sizes() {
            _ if f > 0 && always_intersects => {
                msg!("intersection.byzantine", count = min_shared(), f = f)
            }
            _ if f > 0 => msg!("intersection.byzantine.few", count = min_shared(), f = f),
            Some([a, b]) if always_intersects => {
                msg!("intersection.sum_greater", a = a, b = b, n = n)
            }
            Some([a, b]) if a + b == n => msg!("intersection.sum_equal", a = a, b = b, n = n),
            Some([a, b]) => msg!("intersection.sum_less", a = a, b = b, n = n),
            None if always_intersects && self.design.is_some() => msg!("design.must_overlap"),
            None if always_intersects => msg!("intersection.must_overlap"),
            None => msg!("intersection.may_be_disjoint"),
        }
    }

    /// Returns a consequence of the rule, such as the number of failures tolerated.
    fn consequence(&self) -> Option<LocalizedMsg> {
        let rule = &self.rule;
        let n = self.rule.nodes;
        let [f, g] = [&rule.first, &rule.second].map(|kind| kind.quorum.tolerated_failures(n));
        let tolerated = f.min(g);
        // With an even number of nodes, a majority tolerates what it does with one node fewer.
        let is_like_fewer = n > 2 && n.is_multiple_of(2) && tolerated == n - majority(n);
        let is_design = self.design.is_some();
        Some(match (rule.is_guaranteed(), self.quorum_sizes()) {
            _ if rule.max_byzantine > 0 => return None,
            (false, Some([a, b])) if n <= MAX_NODES_TO_COUNT_PAIRS => msg!(
                "intersection.pairs",
                disjoint = (binomial(n, a) * binomial(n - a, b)) as u64,
                total = (binomial(n, a) * binomial(n, b)) as u64
            ),
            (false, _) => return None,
            // The table has the tolerance of a design.
            (true, None) if is_design => return None,
            (true, Some([a, b])) if a + b > n + 1 && is_design => msg!("intersection.smaller"),
            (true, Some(_)) if is_like_fewer => msg!(
                "intersection.tolerates_same_as_fewer",
                n = n,
                f = tolerated,
                fewer = n - 1
            ),
            (true, _) if f != g => msg!("intersection.tolerates_each", f = f, g = g),
            (true, _) if is_design => msg!("intersection.one_more", n = n, f = tolerated),
            (true, _) => msg!("intersection.tolerates", n = n, f = tolerated),
        })
    }

    /// Describes what each of the two quorums requires.
    pub fn requirement_labels(&self) -> [LocalizedMsg; 2] {
        let rule = &self.rule;
        [&rule.first, &rule.second].map(|NamedQuorum { name, quorum }| {
            let name = LocalizedMsg::from(*name);
            match quorum {
                Quorum::Votes {
                    required,
                    weight: 1,
                } => {
                    msg!(
                        "intersection.need",
                        name = name,
                        need = *required,
                        total = rule.nodes
                    )
                }
                Quorum::Votes { required, weight } => {
                    msg!(
                        "intersection.need.votes",
                        name = name,
                        need = *required,
                        total = rule.nodes - 1 + weight
                    )
                }
                Quorum::Sets(sets) => match sets.orientation() {
                    Some(Orientation::Rows) => msg!("intersection.need.row", name = name),
                    Some(Orientation::Columns) => msg!("intersection.need.column", name = name),
                    None => name,
                },
            }
        })
    }
}
