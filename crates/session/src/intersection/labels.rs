//! The text of the quorum intersection overlay.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::localized::{Arg, Say};
use quorate_core::op::{Command, Key};
use quorate_core::say;
use quorate_protocols::common::quorum::Quorum;

use super::trial::Outcome;
use super::{Groups, Kind, Step};

/// The heading and body of the explanation card, and the caption under the picture.
#[derive(Clone, PartialEq, Debug)]
pub struct Told {
    pub head: Say,
    pub text: Option<Say>,
    pub sentence: Say,
    /// A secondary caption in smaller type.
    pub more: Option<Say>,
    /// Whether the quorum rule is safe, or `None` if the text does not address safety.
    pub good: Option<bool>,
}

impl Groups {
    /// Formats nodes by number if the rule comes from the run, and by letter otherwise.
    pub fn names(&self, nodes: NodeSet) -> Arg {
        match self.of_run {
            Some(_) => Arg::Nodes(nodes),
            None => Arg::Letters(nodes),
        }
    }

    pub fn name(&self, node: NodeId) -> String {
        match self.of_run {
            Some(_) => node.label().to_string(),
            None => node.letter().to_string(),
        }
    }

    pub fn told(&self) -> Told {
        let [first, _] = self.closed();
        let head = match (self.step, self.of_run) {
            (Step::Three, _) if self.is_done() => say!("overlap.three.none"),
            (Step::Three, _) => say!("overlap.three.head"),
            (Step::Two, _) => say!("overlap.two.head"),
            (Step::Rules, None) => say!("overlap.rules.head"),
            (Step::Rules, Some(_)) => say!("overlap.rules.run"),
            (Step::Read, _) => say!("overlap.read"),
            (Step::Vote, _) => say!("overlap.vote"),
        };
        let asks = |text, sentence| Told {
            head: head.clone(),
            text: Some(text),
            sentence,
            more: None,
            good: None,
        };
        if !self.is_told() {
            return match (self.step, first) {
                (Step::Three, false) => {
                    asks(say!("overlap.three.first"), say!("overlap.three.first.say"))
                }
                (Step::Three, true) => asks(
                    say!("overlap.three.second"),
                    say!("overlap.three.second.say"),
                ),
                (Step::Two, false) => {
                    asks(say!("overlap.two.first"), say!("overlap.two.first.say"))
                }
                (Step::Two, true) => {
                    asks(say!("overlap.two.second"), say!("overlap.two.second.say"))
                }
                (Step::Rules, false) => {
                    asks(say!("overlap.rules.hint"), say!("overlap.rules.first"))
                }
                (Step::Rules, true) => {
                    asks(say!("overlap.rules.hint"), say!("overlap.rules.second"))
                }
                (Step::Read, _) => asks(say!("overlap.read.ask"), say!("overlap.read.ask.say")),
                (Step::Vote, _) => asks(say!("overlap.vote.ask"), say!("overlap.vote.ask.say")),
            };
        }
        let shared = self.shared();
        let apart = shared.is_empty();
        let told = |text, sentence, good| Told {
            good,
            ..asks(text, sentence)
        };
        match self.step {
            Step::Three if self.is_done() => Told {
                more: Some(say!("overlap.three.letters")),
                ..told(
                    say!("overlap.three.why"),
                    say!("overlap.three.always"),
                    Some(true),
                )
            },
            Step::Three => told(say!("overlap.three.again"), self.shares(), None),
            Step::Two if apart => told(
                say!("overlap.two.split"),
                say!("overlap.two.apart"),
                Some(false),
            ),
            Step::Two => told(say!("overlap.two.again"), self.shares(), None),
            Step::Read | Step::Vote => {
                let nodes = self.names(shared);
                match self.trial.as_ref().map(|trial| trial.outcome) {
                    Some(Outcome::Read(Some(value))) => {
                        let what = Command::Write { key: Key(0), value };
                        let read = say!("overlap.read.told", what = what);
                        told(say!("overlap.read.why", nodes = nodes), read, Some(true))
                    }
                    Some(Outcome::Votes { yes, need }) if yes.len() < need => {
                        let votes = say!("overlap.vote.told", yes = yes.len(), need = need);
                        told(say!("overlap.vote.why", nodes = nodes), votes, None)
                    }
                    _ => told(say!("overlap.vote.again"), say!("overlap.vote.all"), None),
                }
            }
            Step::Rules => {
                let text = say!("overlap.rules.hint");
                let good = Some(self.rule.is_given());
                let own = !self.tried.is_empty();
                match own {
                    true => Told {
                        more: Some(self.rule_in_words()),
                        ..told(text, self.shares(), good)
                    },
                    false => Told {
                        more: self.more(),
                        ..told(text, self.rule_in_words(), good)
                    },
                }
            }
        }
    }

    /// Returns `true` once all second quorums have been tried and the last result is revealed.
    pub fn is_done(&self) -> bool {
        self.is_exhausted() && !self.is_trying() && self.is_told()
    }

    fn shares(&self) -> Say {
        let shared = self.shared();
        match shared {
            _ if shared.is_empty() => say!("overlap.shares_none"),
            _ if self.one == self.other => say!("overlap.same"),
            _ => say!("overlap.shares", nodes = self.names(shared)),
        }
    }

    /// Explains whether any two quorums must intersect, and why.
    fn rule_in_words(&self) -> Say {
        let (rule, [a, b]) = (&self.rule, self.needs());
        let (given, n) = (rule.is_given(), rule.nodes);
        let (count, f) = (rule.least_shared().len(), rule.liars);
        match self.kind() {
            _ if f > 0 && given => say!("overlap.liars", count = count, f = f),
            _ if f > 0 => say!("overlap.liars.few", count = count, f = f),
            Kind::Sizes if given => say!("overlap.more", a = a, b = b, n = n),
            Kind::Sizes if a + b == n => say!("overlap.just", a = a, b = b, n = n),
            Kind::Sizes => say!("overlap.less", a = a, b = b, n = n),
            Kind::Weights | Kind::Grid if given => say!("overlap.must"),
            Kind::Weights | Kind::Grid => say!("overlap.need_not"),
        }
    }

    /// Returns a consequence of the quorum sizes, such as the number of failures tolerated.
    fn more(&self) -> Option<Say> {
        let (n, [a, b]) = (self.rule.nodes, self.needs());
        if self.kind() != Kind::Sizes || self.rule.liars > 0 {
            return None;
        }
        let spare = n - a.max(b);
        Some(match self.rule.is_given() {
            // The number of quorum pairs becomes too large to be meaningful.
            false if n > 9 => return None,
            false => {
                let apart = choose(n, a) * choose(n - a, b);
                say!(
                    "overlap.pairs",
                    apart = apart,
                    all = choose(n, a) * choose(n, b)
                )
            }
            true if a + b > n + 1 && self.of_run.is_none() => say!("overlap.smaller"),
            true if a.abs_diff(b) > 1 => say!("overlap.without_each", f = n - a, g = n - b),
            true if n > 2 && n.is_multiple_of(2) => {
                say!("overlap.without_too", n = n, f = spare, fewer = n - 1)
            }
            true if self.of_run.is_none() => say!("overlap.one_more", n = n, f = spare),
            true => say!("overlap.without", n = n, f = spare),
        })
    }

    /// Returns labels for the value and version that a node stores, in steps that have a trial run.
    pub fn has(&self, node: NodeId) -> Option<Vec<Say>> {
        let trial = self.trial.as_ref()?;
        let own = trial.have.get(node.index())?.as_ref();
        let arg = |name| own?.args.iter().find(|(known, _)| *known == name);
        let what = arg("what").map(|(_, arg)| say!("overlap.has", what = arg.clone()));
        let version = arg("version").map(|(_, arg)| say!("overlap.has", what = arg.clone()));
        let voted = match trial.outcome {
            Outcome::Votes { yes, .. } if self.is_told() && yes.contains(node) => Some(say!(
                "overlap.has",
                what = Command::Write {
                    key: Key(0),
                    value: 9
                }
            )),
            _ => None,
        };
        Some(voted.or(what).into_iter().chain(version).collect())
    }

    /// Returns a node's reply to the client: its vote or its stored value.
    pub fn reply(&self, node: NodeId) -> Option<Say> {
        let trial = self.trial.as_ref()?;
        Some(match trial.outcome {
            Outcome::Votes { yes, .. } if yes.contains(node) => say!("overlap.yes"),
            Outcome::Votes { .. } => say!("overlap.no"),
            Outcome::Read(_) => self.has(node)?.first()?.clone(),
        })
    }

    /// Returns the client's label: its request at first, and the result once that is revealed.
    pub fn client(&self) -> Option<Say> {
        let trial = self.trial.as_ref()?;
        let nine = Command::Write {
            key: Key(0),
            value: 9,
        };
        Some(match trial.outcome {
            Outcome::Read(Some(value)) if self.is_told() => {
                let read = Command::Write { key: Key(0), value };
                say!("overlap.has", what = read)
            }
            Outcome::Read(_) => say!("overlap.has", what = "x = ?"),
            Outcome::Votes { yes, need } if self.is_told() => {
                say!("overlap.votes_of", yes = yes.len(), need = need)
            }
            Outcome::Votes { .. } => say!("overlap.has", what = nine),
        })
    }

    /// Describes what each of the two quorums requires.
    pub fn needed(&self) -> [Say; 2] {
        let rule = &self.rule;
        let rows = |lines: &[NodeSet]| {
            lines[0]
                .iter()
                .zip(lines[0].iter().skip(1))
                .all(|(a, b)| a.0 + 1 == b.0)
        };
        [&rule.one, &rule.other].map(|(name, quorum)| {
            let name = Say::from(*name);
            match quorum {
                Quorum::Votes { need, weight: 1 } => {
                    say!("overlap.need", name = name, need = *need, of = rule.nodes)
                }
                Quorum::Votes { need, weight } => {
                    say!(
                        "overlap.need.votes",
                        name = name,
                        need = *need,
                        of = rule.nodes - 1 + weight
                    )
                }
                Quorum::Lines(lines) if rows(lines) => say!("overlap.need.row", name = name),
                Quorum::Lines(_) => say!("overlap.need.column", name = name),
            }
        })
    }
}

/// Returns the binomial coefficient "`of` choose `some`".
fn choose(of: u8, some: u8) -> u64 {
    match of.checked_sub(some) {
        None => 0,
        Some(rest) => (1..=u64::from(some)).fold(1, |all, n| all * (u64::from(rest) + n) / n),
    }
}
