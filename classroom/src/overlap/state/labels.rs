//! The text of the quorum intersection overlay.
//!
//! In the formulas, `n` is the number of nodes, `a` and `b` are the two quorum sizes, and `f` is the number
//! of faulty nodes.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, Key};
use quorate_protocol_api::intersection::NamedQuorum;
use quorate_protocol_api::quorum::{Orientation, Quorum};

use super::example_run::ExampleOutcome;
use super::{QuorumPicker, QuorumSystemKind, TutorialStep};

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
                let body = msg!("intersection.rules.hint");
                let is_safe = Some(self.rule.is_guaranteed());
                let is_user_picked = !self.tried.is_empty();
                if is_user_picked {
                    CardText {
                        detail: Some(self.describe_rule()),
                        ..result(body, self.describe_intersection(), is_safe)
                    }
                } else {
                    CardText {
                        detail: self.size_consequence(),
                        ..result(body, self.describe_rule(), is_safe)
                    }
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
        let (rule, [a, b]) = (&self.rule, self.quorum_sizes());
        let (always_intersects, n) = (rule.is_guaranteed(), rule.nodes);
        let (min_shared, f) = (rule.min_intersection().len(), rule.max_byzantine);
        match self.kind() {
            _ if f > 0 && always_intersects => {
                msg!("intersection.byzantine", count = min_shared, f = f)
            }
            _ if f > 0 => msg!("intersection.byzantine.few", count = min_shared, f = f),
            QuorumSystemKind::Sizes if always_intersects => {
                msg!("intersection.sum_greater", a = a, b = b, n = n)
            }
            QuorumSystemKind::Sizes if a + b == n => {
                msg!("intersection.sum_equal", a = a, b = b, n = n)
            }
            QuorumSystemKind::Sizes => msg!("intersection.sum_less", a = a, b = b, n = n),
            QuorumSystemKind::Weights | QuorumSystemKind::Grid if always_intersects => {
                msg!("intersection.must_overlap")
            }
            QuorumSystemKind::Weights | QuorumSystemKind::Grid => {
                msg!("intersection.may_be_disjoint")
            }
        }
    }

    /// Returns a consequence of the quorum sizes, such as the number of failures tolerated.
    fn size_consequence(&self) -> Option<LocalizedMsg> {
        let (n, [a, b]) = (self.rule.nodes, self.quorum_sizes());
        if self.kind() != QuorumSystemKind::Sizes || self.rule.max_byzantine > 0 {
            return None;
        }
        let [f, g] =
            [&self.rule.first, &self.rule.second].map(|kind| kind.quorum.tolerated_failures(n));
        let tolerated_failures = f.min(g);
        Some(match self.rule.is_guaranteed() {
            false if n > MAX_NODES_TO_COUNT_PAIRS => return None,
            false => {
                let disjoint_pairs = binomial(n, a) * binomial(n - a, b);
                msg!(
                    "intersection.pairs",
                    disjoint = disjoint_pairs,
                    total = binomial(n, a) * binomial(n, b)
                )
            }
            true if a + b > n + 1 && self.run_rule.is_none() => msg!("intersection.smaller"),
            true if a.abs_diff(b) > 1 => msg!("intersection.tolerates_each", f = f, g = g),
            true if n > 2 && n.is_multiple_of(2) && a + b == n + 1 => {
                msg!(
                    "intersection.tolerates_same_as_fewer",
                    n = n,
                    f = tolerated_failures,
                    fewer = n - 1
                )
            }
            true if self.run_rule.is_none() => {
                msg!("intersection.one_more", n = n, f = tolerated_failures)
            }
            true => msg!("intersection.tolerates", n = n, f = tolerated_failures),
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
                Quorum::Sets(sets) if sets.orientation() == Some(Orientation::Rows) => {
                    msg!("intersection.need.row", name = name)
                }
                Quorum::Sets(_) => msg!("intersection.need.column", name = name),
            }
        })
    }
}

/// Returns the binomial coefficient "`total` choose `chosen`".
fn binomial(total: u8, chosen: u8) -> u64 {
    match total.checked_sub(chosen) {
        None => 0,
        Some(rest) => {
            (1..=u64::from(chosen)).fold(1, |product, n| product * (u64::from(rest) + n) / n)
        }
    }
}
