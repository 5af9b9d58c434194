//! Describes the condition of a side: for its count, for the full status and for the sentence.

use quorate_core::i18n::TextKey;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::placement::PartialAccess;
use quorate_run::fault_history::ChangeKind;

use super::reach::explain_reach;
use super::votes::quorum_name;
use super::{Clause, Statement, Vocabulary, Wordings, sentence};
use crate::outcome::{Condition, Reach, Severity, Share, SideAvailability, Spread};

impl Condition {
    /// Returns the text that a flowchart shows in place of a count's result: the `title` and the `verdict`.
    /// `role` is the protocol's word for its leader.
    pub fn wordings(&self, role: TextKey) -> Wordings {
        let title = self.title();
        let Some(verdict) = self.verdict(role) else {
            return vec![title];
        };
        // The number of cut links is no answer.
        if self.reach.is_some() && self.share().is_none() {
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
        match self.availability {
            _ if let Some(share) = self.share() => share.describe(),
            SideAvailability::Violated(_) => msg!("condition.violated"),
            SideAvailability::Recovered(_) if !self.has_recovered() => {
                msg!("condition.up", count = count)
            }
            SideAvailability::Recovered(_) if self.cause.kind == ChangeKind::Heal => {
                msg!("condition.healed")
            }
            SideAvailability::Recovered(_) => msg!("condition.recovered"),
            _ if self.refusing > 0 => msg!("condition.refusing", up = count, count = self.refusing),
            _ if self.has_only_cuts() => msg!("condition.cut", count = self.cut_links),
            _ if self.has_only_non_voters() => {
                msg!("condition.alone", nodes = self.running_non_voters)
            }
            _ if self.is_partitioned && self.running.is_empty() => msg!("condition.all_down_here"),
            _ if self.is_partitioned => msg!("condition.up_here", count = count),
            _ => msg!("condition.up", count = count),
        }
    }

    /// Describes the availability, such as "no majority". `role` is the protocol's word for its leader.
    pub fn verdict(&self, role: TextKey) -> Option<LocalizedMsg> {
        let verdict = match self.reach {
            Some(reach) if self.share().is_none() => self.describe_collectors(reach),
            Some(_) => self.brief_verdict()?,
            None => self.describe_availability(role)?,
        };
        Some(match (self.key, self.availability) {
            (None, _) | (_, SideAvailability::Violated(_)) => verdict,
            (Some(key), _) => msg!(
                "condition.for_key",
                verdict = verdict,
                key = key.letter().to_string()
            ),
        })
    }

    /// Returns the votes within reach, unless a client's link matters more.
    fn share(&self) -> Option<Share> {
        self.reach.filter(|it| it.stranded.is_none())?.share
    }

    /// Returns the verdict on the collectors without naming them, or `None` if it is not the same for all requests.
    fn brief_verdict(&self) -> Option<LocalizedMsg> {
        match self.severity() {
            Severity::Neutral => Some(self.sufficiency()),
            Severity::Failure => Some(self.lack()),
            _ => None,
        }
    }

    fn describe_collectors(&self, reach: Reach) -> LocalizedMsg {
        match (reach.stranded, reach.short()) {
            (Some(client), _) => client.describe(),
            (None, nodes) if !nodes.is_empty() => msg!(
                "condition.partly_connected",
                nodes = nodes,
                lack = self.lack()
            ),
            (None, _) => msg!(
                "condition.reach_enough",
                nodes = reach.collectors,
                quorum = quorum_name(self.needs_majority)
            ),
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

    fn describe_availability(&self, role: TextKey) -> Option<LocalizedMsg> {
        Some(match self.availability {
            SideAvailability::Violated(property) => property.into(),
            SideAvailability::NoQuorum if self.lacks_data => msg!("condition.no_data"),
            SideAvailability::NoQuorum => self.lack(),
            SideAvailability::Partial(access) => match access {
                PartialAccess::ReadsOnly => msg!("condition.reads_only"),
                PartialAccess::WritesOnly => msg!("condition.writes_only"),
                PartialAccess::BlockedByWriteBack => msg!("condition.no_write_back"),
            },
            SideAvailability::Blocked => msg!("condition.blocked"),
            SideAvailability::NoElection => msg!("condition.no_election", role = role),
            SideAvailability::NoLeader => msg!("condition.no_leader", role = role),
            SideAvailability::Quorum => self.sufficiency(),
            SideAvailability::Recovered(None) => msg!("condition.up", count = self.count()),
            SideAvailability::Recovered(Some(Spread {
                value,
                holders,
                replicas,
                ..
            })) if holders < replicas => {
                msg!(
                    "condition.some_have",
                    count = holders,
                    total = replicas,
                    value = value
                )
            }
            SideAvailability::Recovered(Some(Spread {
                value, replicas, ..
            })) => {
                msg!("condition.all_have", count = replicas, value = value)
            }
            SideAvailability::Unknown => {
                let node = self.leader.filter(|_| self.is_leader_new)?;
                msg!("condition.new_leader", node = node, role = role)
            }
        })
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
    let headline = match (condition.availability, condition.verdict(role)) {
        (SideAvailability::Recovered(_) | SideAvailability::Violated(_), Some(verdict)) => {
            return (sentence(condition.title()), sentence(verdict));
        }
        (_, Some(_)) if let Some(reach) = condition.reach => {
            // Unlike the count, the sentence has not named the collector yet.
            let is_general =
                reach.stranded.is_none() && (reach.short().is_empty() || reach.able.is_empty());
            let brief = condition.brief_verdict().filter(|_| is_general);
            let headline = brief.unwrap_or_else(|| condition.describe_collectors(reach));
            return (sentence(headline), explain_reach(&reach, condition));
        }
        (_, verdict) => verdict.unwrap_or_else(|| msg!("status.degraded")),
    };
    (sentence(headline), describe_census(condition))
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
/// with the verdict, if there is one.
pub(crate) fn describe_sides(
    conditions: &[&Condition],
    fault: LocalizedMsg,
    vocabulary: &Vocabulary,
) -> Vec<Clause> {
    let lacks_quorum =
        |it: &Condition| it.availability == SideAvailability::NoQuorum && !it.lacks_data;
    let has_quorum = |it: &Condition| {
        matches!(
            it.availability,
            SideAvailability::Quorum | SideAvailability::NoLeader
        ) && it.reach.is_none_or(|reach| reach.short().is_empty())
    };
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
            } = describe_side(only, vocabulary) =>
        {
            vec![verdict(severity, lead), Clause::plain(body)]
        }
        _ => {
            let sides = conditions
                .iter()
                .map(|side| describe_side(side, vocabulary));
            [Clause::plain(fault)].into_iter().chain(sides).collect()
        }
    }
}

pub(crate) fn describe_side(condition: &Condition, vocabulary: &Vocabulary) -> Clause {
    let (lead, census) = describe_condition(condition, vocabulary);
    let (nodes, quorum) = (condition.running, quorum_name(condition.needs_majority));
    let is_plain = condition.key.is_none() && condition.refusing == 0 && !nodes.is_empty();
    let (lead, body) = match condition.availability {
        _ if condition.reach.is_some() => (Some(lead), census),
        SideAvailability::Recovered(spread) if !condition.has_recovered() => {
            (None, describe_spread(spread, condition))
        }
        SideAvailability::Recovered(Some(spread)) if spread.replicas != condition.voters => {
            (Some(lead), census)
        }
        SideAvailability::Recovered(spread) => (Some(lead), describe_spread(spread, condition)),
        SideAvailability::Quorum if is_plain && condition.is_partitioned => (
            None,
            msg!("sentence.nodes.quorum", nodes = nodes, quorum = quorum),
        ),
        SideAvailability::NoQuorum if is_plain && condition.lacks_data => {
            (None, msg!("sentence.nodes.no_data", nodes = nodes))
        }
        SideAvailability::NoQuorum if is_plain && condition.is_partitioned => (
            None,
            msg!("sentence.nodes.no_quorum", nodes = nodes, quorum = quorum),
        ),
        SideAvailability::Unknown if !condition.is_leader_new => (None, census),
        _ => (Some(lead), census),
    };
    Clause {
        severity: condition.severity(),
        lead,
        body: Some(body),
    }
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
