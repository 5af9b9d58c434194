//! Describes the condition of a side: for its count, for the full status and for the sentence.

use quorate_core::i18n::TextKey;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::placement::PartialAccess;
use quorate_run::fault_history::ChangeKind;
use quorate_run::outlook::{Hindrance, Prospect};

use super::reach::explain_reach;
use super::votes::quorum_name;
use super::{Clause, Statement, Vocabulary, Wordings, sentence, sentences};
use crate::outcome::{Condition, Severity, Share, SideState, Spread, WriteRule};

impl Condition {
    /// Returns the text that a flowchart shows in place of a count's result: the `title` and the `verdict`.
    /// `role` is the protocol's word for its leader.
    pub fn wordings(&self, role: TextKey) -> Wordings {
        let title = self.title();
        let Some(verdict) = self.verdict(role) else {
            return vec![title];
        };
        // The number of cut links is no answer.
        if self.is_stranded() || self.is_about_reach() && self.share().is_none() {
            return [verdict].into_iter().chain(self.brief_verdict()).collect();
        }
        let full = msg!(
            "flow.result.titled",
            title = title.clone(),
            result = verdict.clone()
        );
        vec![full, verdict, title]
    }

    /// Says what has happened to the side, such as "2 of 5 up" or "healed".
    pub fn title(&self) -> LocalizedMsg {
        let count = self.count();
        match self.state {
            _ if let Some(share) = self.share() => share.describe(),
            SideState::Violated(_) => msg!("condition.violated"),
            SideState::Recovered(_) if !self.has_recovered() => {
                msg!("condition.up", count = count)
            }
            SideState::Recovered(_) if self.cause.kind == ChangeKind::Heal => {
                msg!("condition.healed")
            }
            SideState::Recovered(_) => msg!("condition.recovered"),
            _ if self.refusing > 0 => msg!("condition.refusing", up = count, count = self.refusing),
            _ if self.has_only_cuts() => msg!("condition.cut", count = self.cut_links),
            _ if self.has_only_non_voters() => {
                msg!("condition.alone", nodes = self.running_non_voters)
            }
            _ if self.is_partitioned && self.running.is_empty() => msg!("condition.all_down_here"),
            _ if self.is_partitioned && !self.has_non_voters => msg!(
                "condition.nodes_up_here",
                count = self.running.len(),
                total = self.voters
            ),
            _ if self.is_partitioned => msg!("condition.up_here", count = count),
            _ if self.cut_links > 0 && !self.has_too_few_nodes() => {
                msg!("condition.up_with_cuts", up = count, count = self.cut_links)
            }
            _ => msg!("condition.up", count = count),
        }
    }

    /// Describes the availability, such as "no majority". `role` is the protocol's word for its leader.
    pub fn verdict(&self, role: TextKey) -> Option<LocalizedMsg> {
        let verdict = match self.state {
            SideState::Violated(property) => return Some(property.into()),
            SideState::Recovered(spread) => self.describe_recovery(spread),
            SideState::Degraded if self.share().is_some() => self.brief_verdict()?,
            SideState::Degraded => self.describe_prospect(role)?,
        };
        Some(match self.key {
            None => verdict,
            Some(key) => msg!(
                "condition.for_key",
                verdict = verdict,
                key = key.letter().to_string()
            ),
        })
    }

    /// Returns the votes within reach, if the verdict is on them.
    fn share(&self) -> Option<Share> {
        self.share.filter(|_| self.is_about_reach())
    }

    fn is_stranded(&self) -> bool {
        matches!(
            self.prospect(),
            Prospect::Cannot(Hindrance::Stranded { .. })
        )
    }

    /// Returns the verdict on the collectors without naming them, or `None` if it is not the same for all requests.
    fn brief_verdict(&self) -> Option<LocalizedMsg> {
        match self.prospect() {
            Prospect::Can => Some(self.sufficiency()),
            Prospect::Cannot(Hindrance::CutLinks { short, .. }) => {
                (short == self.outlook.collectors).then(|| self.lack())
            }
            _ => None,
        }
    }

    fn sufficiency(&self) -> LocalizedMsg {
        let quorum = if self.needs_majority {
            msg!("condition.majority")
        } else {
            msg!("condition.quorum")
        };
        if self.cause.is_repair() {
            quorum
        } else {
            msg!("condition.still", quorum = quorum)
        }
    }

    fn lack(&self) -> LocalizedMsg {
        if self.needs_majority {
            msg!("stage.verdict.no_majority")
        } else {
            msg!("stage.verdict.no_quorum")
        }
    }

    fn has_only_non_voters(&self) -> bool {
        self.running.is_empty() && !self.running_non_voters.is_empty()
    }

    fn describe_prospect(&self, role: TextKey) -> Option<LocalizedMsg> {
        Some(match self.prospect() {
            Prospect::Can if self.is_about_reach() => msg!(
                "condition.reach_enough",
                nodes = self.outlook.collectors,
                quorum = quorum_name(self.needs_majority)
            ),
            Prospect::Can => self.sufficiency(),
            Prospect::Cannot(hindrance) => self.describe_hindrance(hindrance, role),
            Prospect::AwaitsLeader => msg!("condition.no_leader", role = role),
            Prospect::Unknown => {
                let node = self.outlook.leader.filter(|_| self.is_leader_new)?;
                msg!("condition.new_leader", node = node, role = role)
            }
        })
    }

    fn describe_hindrance(&self, hindrance: Hindrance, role: TextKey) -> LocalizedMsg {
        match hindrance {
            Hindrance::TooFewNodes if self.lacks_data => msg!("condition.no_data"),
            Hindrance::TooFewNodes => self.lack(),
            Hindrance::OneQuorum(access) => match access {
                PartialAccess::ReadsOnly => msg!("condition.reads_only"),
                PartialAccess::WritesOnly => msg!("condition.writes_only"),
                PartialAccess::BlockedByWriteBack => msg!("condition.no_write_back"),
            },
            Hindrance::CutLinks { short, .. } => msg!(
                "condition.partly_connected",
                nodes = short,
                lack = self.lack()
            ),
            Hindrance::Stranded { client, leader } => match leader {
                Some(node) => msg!(
                    "condition.stranded",
                    client = client,
                    role = role,
                    node = node
                ),
                None => msg!("condition.stranded.from_all", client = client),
            },
            Hindrance::NoElection => msg!("condition.no_election", role = role),
            Hindrance::Other => msg!("condition.blocked"),
        }
    }

    fn describe_recovery(&self, spread: Option<Spread>) -> LocalizedMsg {
        let Some(Spread {
            value,
            holders,
            replicas,
            ..
        }) = spread
        else {
            return msg!("condition.up", count = self.count());
        };
        if holders < replicas {
            msg!(
                "condition.some_have",
                count = holders,
                total = replicas,
                value = value
            )
        } else {
            msg!("condition.all_have", count = replicas, value = value)
        }
    }

    /// Counts the running voters, such as "2 of 5".
    fn count(&self) -> LocalizedMsg {
        let (count, total) = (self.running.len(), self.voters);
        if self.has_non_voters {
            msg!("condition.voters", count = count, total = total)
        } else {
            msg!("condition.nodes", count = count, total = total)
        }
    }
}

pub(crate) fn describe_condition(condition: &Condition, vocabulary: &Vocabulary) -> Statement {
    let role = vocabulary.leader;
    let Some(verdict) = condition.verdict(role) else {
        return (
            sentence(msg!("status.degraded")),
            describe_census(condition),
        );
    };
    if condition.state != SideState::Degraded {
        return (sentence(condition.title()), sentence(verdict));
    }
    if !condition.is_about_reach() {
        return (sentence(verdict), describe_census(condition));
    }
    // Unlike the count, the sentence has not named the collector yet.
    let is_general = condition.prospect() == Prospect::Can || condition.outlook.able.is_empty();
    let brief = condition.brief_verdict().filter(|_| is_general);
    let headline = brief.or_else(|| condition.describe_prospect(role));
    (
        sentence(headline.unwrap_or(verdict)),
        explain_reach(condition, role),
    )
}

/// Says how many of a side's nodes are up, as the start of a sentence.
pub(super) fn describe_running(condition: &Condition) -> LocalizedMsg {
    let nodes = condition.running;
    let count = nodes.len();
    let total = if condition.has_non_voters {
        msg!("status.reachable.voters", count = condition.voters)
    } else {
        msg!("status.reachable.nodes", count = condition.voters)
    };
    match (condition.is_partitioned, nodes.is_empty()) {
        _ if condition.has_only_non_voters() => msg!(
            "status.census.non_voters",
            nodes = condition.running_non_voters
        ),
        (true, true) => msg!("status.census.side_down"),
        (false, true) => msg!("status.census.all_down"),
        (true, false) => msg!(
            "status.census.side",
            nodes = nodes,
            count = count,
            total = total
        ),
        (false, false) => msg!("status.census", count = count, total = total),
    }
}

/// Says how many of a side's nodes are up and vote no, and how many of its links are cut.
pub(crate) fn describe_census(condition: &Condition) -> LocalizedMsg {
    let mut census = describe_running(condition);
    if condition.refusing > 0 {
        census = msg!(
            "status.census.refusing",
            census = census,
            count = condition.refusing
        );
    }
    if condition.cut_links > 0 {
        census = msg!(
            "status.census.cuts",
            census = census,
            count = condition.cut_links
        );
    }
    sentence(census)
}

/// Returns the clauses that report a `fault` or repair and the conditions in which it has left the sides. They open
/// with the verdict, if there is one. `has_told_cuts` is set if `fault` says that links are cut.
pub(crate) fn describe_sides(
    conditions: &[&Condition],
    fault: LocalizedMsg,
    has_told_cuts: bool,
    vocabulary: &Vocabulary,
) -> Vec<Clause> {
    let describe_side = |side: &Condition| {
        let is_repeated = has_told_cuts && !side.is_about_reach();
        let cut_links = if is_repeated { 0 } else { side.cut_links };
        describe_side(&Condition { cut_links, ..*side }, vocabulary)
    };
    let lacks_quorum = |it: &Condition| it.has_too_few_nodes() && !it.lacks_data;
    let has_quorum =
        |it: &Condition| matches!(it.prospect(), Prospect::Can | Prospect::AwaitsLeader);
    let verdict = |severity, lead| Clause {
        severity,
        lead: Some(lead),
        body: Some(fault.clone()),
    };
    match *conditions {
        [a, b] if lacks_quorum(a) && lacks_quorum(b) => {
            let lead = msg!(
                "sentence.neither_side",
                quorum = quorum_name(a.needs_majority)
            );
            vec![verdict(Severity::Failure, lead)]
        }
        [a, b]
            if let Some(side) = [(a, b), (b, a)].into_iter().find_map(|(own, other)| {
                (has_quorum(own) && lacks_quorum(other)).then_some(own)
            }) =>
        {
            let quorum = quorum_name(side.needs_majority);
            let lead = msg!("sentence.only_side", nodes = side.running, quorum = quorum);
            vec![verdict(Severity::Neutral, lead)]
        }
        [only]
            if let Clause {
                severity,
                lead: Some(lead),
                body: Some(body),
            } = describe_side(only) =>
        {
            vec![verdict(severity, lead), Clause::plain(body)]
        }
        _ => {
            let sides = conditions.iter().filter_map(|side| {
                let clause = describe_side(side);
                // The sizes of the sides would suggest that the larger one wins.
                if side.is_partitioned && ignores_majority(side) {
                    let body = None;
                    clause.lead.is_some().then_some(Clause { body, ..clause })
                } else {
                    Some(clause)
                }
            });
            let split = conditions.iter().filter(|it| it.is_partitioned);
            let rule = split.copied().find_map(describe_rule).map(Clause::plain);
            let clauses = [Clause::plain(fault)].into_iter().chain(sides);
            clauses.chain(rule).collect()
        }
    }
}

pub(crate) fn describe_side(condition: &Condition, vocabulary: &Vocabulary) -> Clause {
    let (lead, census) = describe_condition(condition, vocabulary);
    let (nodes, quorum) = (condition.running, quorum_name(condition.needs_majority));
    let is_plain = condition.key.is_none() && condition.refusing == 0 && !nodes.is_empty();
    let (lead, body) = match (condition.state, condition.prospect()) {
        _ if condition.is_about_reach() => (Some(lead), census),
        (SideState::Violated(_), _) => (Some(lead), census),
        (SideState::Recovered(spread), _) if !condition.has_recovered() => {
            (None, describe_spread(spread, condition))
        }
        (SideState::Recovered(Some(spread)), _) if spread.replicas != condition.voters => {
            (Some(lead), census)
        }
        (SideState::Recovered(spread), _) => (Some(lead), describe_spread(spread, condition)),
        (_, Prospect::Can) if is_plain && condition.is_partitioned => (
            None,
            msg!("sentence.nodes.quorum", nodes = nodes, quorum = quorum),
        ),
        (_, Prospect::Cannot(Hindrance::TooFewNodes)) if is_plain && condition.lacks_data => {
            (None, msg!("sentence.nodes.no_data", nodes = nodes))
        }
        (_, Prospect::Cannot(Hindrance::TooFewNodes)) if is_plain && condition.is_partitioned => (
            None,
            msg!("sentence.nodes.no_quorum", nodes = nodes, quorum = quorum),
        ),
        (_, Prospect::Unknown) => {
            // Several sides share one rule.
            let rule = describe_rule(condition).filter(|_| !condition.is_partitioned);
            let challenger = condition.outlook.challenger;
            let challenge = challenger
                .map(|node| msg!("sentence.challenger", node = node, role = vocabulary.leader));
            let body = rule.or(challenge).into_iter().fold(census, sentences);
            (condition.is_leader_new.then_some(lead), body)
        }
        _ => (Some(lead), census),
    };
    Clause {
        severity: condition.severity(),
        lead,
        body: Some(body),
    }
}

fn ignores_majority(condition: &Condition) -> bool {
    condition.prospect() == Prospect::Unknown
        && matches!(
            condition.rule,
            Some(WriteRule::Minority(_) | WriteRule::InSync(_))
        )
}

/// Says how a write is decided, if that stands in for a prediction.
fn describe_rule(condition: &Condition) -> Option<LocalizedMsg> {
    let rule = condition
        .rule
        .filter(|_| condition.prospect() == Prospect::Unknown);
    Some(match rule? {
        WriteRule::Minority(count) => {
            msg!(
                "sentence.needs.minority",
                count = count,
                total = condition.voters
            )
        }
        WriteRule::InSync(name) => msg!("sentence.needs.in_sync", name = name),
        WriteRule::EveryNodeCounts => msg!("sentence.needs.every_node"),
    })
}

fn describe_spread(spread: Option<Spread>, condition: &Condition) -> LocalizedMsg {
    match spread {
        None => msg!("status.phase", name = describe_running(condition)),
        Some(Spread {
            value,
            holders,
            replicas,
            ..
        }) if holders < replicas => msg!(
            "sentence.some_have",
            count = holders,
            total = replicas,
            value = value
        ),
        Some(Spread {
            value, replicas, ..
        }) => msg!("sentence.all_have", count = replicas, value = value),
    }
}

/// Says that a side on which a request has succeeded could not serve another.
pub(crate) fn describe_lost_quorum(condition: &Condition) -> LocalizedMsg {
    msg!(
        "status.quorum_lost",
        nodes = condition.running,
        quorum = quorum_name(condition.needs_majority)
    )
}
