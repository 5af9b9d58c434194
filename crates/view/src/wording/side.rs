//! Describes the condition of a side: for its count, for the full status and for the sentence.

use quorate_core::i18n::TextKey;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::placement::PartialAccess;
use quorate_run::fault_history::ChangeKind;

use super::votes::quorum_name;
use super::{Clause, Statement, Vocabulary, Wordings, sentence};
use crate::outcome::{Condition, Severity, SideAvailability, Spread};

impl Condition {
    /// Returns the text that a flowchart shows in place of a count's result: the `title` and the `verdict`.
    /// `role` is the protocol's word for its leader.
    pub fn wordings(&self, role: TextKey) -> Wordings {
        let title = self.title();
        let Some(verdict) = self.verdict(role) else {
            return vec![title];
        };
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
            _ if self.is_partitioned && self.running.is_empty() => msg!("condition.all_down_here"),
            _ if self.is_partitioned => msg!("condition.up_here", count = count),
            _ => msg!("condition.up", count = count),
        }
    }

    /// Describes the availability, such as "no majority". `role` is the protocol's word for its leader.
    pub fn verdict(&self, role: TextKey) -> Option<LocalizedMsg> {
        let verdict = self.describe_availability(role)?;
        Some(match (self.key, self.availability) {
            (None, _) | (_, SideAvailability::Violated(_)) => verdict,
            (Some(key), _) => msg!(
                "condition.for_key",
                verdict = verdict,
                key = key.letter().to_string()
            ),
        })
    }

    fn describe_availability(&self, role: TextKey) -> Option<LocalizedMsg> {
        let (quorum, lack) = if self.needs_majority {
            (
                msg!("condition.majority"),
                msg!("stage.verdict.no_majority"),
            )
        } else {
            (msg!("condition.quorum"), msg!("stage.verdict.no_quorum"))
        };
        Some(match self.availability {
            SideAvailability::Violated(property) => property.into(),
            SideAvailability::NoQuorum if self.lacks_data => msg!("condition.no_data"),
            SideAvailability::NoQuorum => lack,
            SideAvailability::Partial(access) => match access {
                PartialAccess::ReadsOnly => msg!("condition.reads_only"),
                PartialAccess::WritesOnly => msg!("condition.writes_only"),
                PartialAccess::BlockedByWriteBack => msg!("condition.no_write_back"),
            },
            SideAvailability::Blocked => msg!("condition.blocked"),
            SideAvailability::NoElection => msg!("condition.no_election", role = role),
            SideAvailability::NoLeader => msg!("condition.no_leader", role = role),
            SideAvailability::PartlyConnected(nodes) => {
                msg!("condition.partly_connected", nodes = nodes, lack = lack)
            }
            // Whether a request succeeds also depends on the link of its client.
            SideAvailability::Quorum if self.has_only_cuts() => return None,
            SideAvailability::Quorum if self.cause.is_repair() => quorum,
            SideAvailability::Quorum => msg!("condition.still", quorum = quorum),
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
            SideAvailability::Unknown => return None,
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
        (true, true) if condition.has_non_voters => msg!("status.census.side_no_voter"),
        (true, true) => msg!("status.census.side_down"),
        (false, true) if condition.has_non_voters => msg!("status.census.no_voter"),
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

/// Returns the clauses that say which sides can still serve requests. In the sentence, they follow the clause
/// that names the fault or repair.
pub(crate) fn describe_sides(conditions: &[&Condition], vocabulary: &Vocabulary) -> Vec<Clause> {
    let lacks_quorum =
        |it: &Condition| it.availability == SideAvailability::NoQuorum && !it.lacks_data;
    let has_quorum = |it: &Condition| {
        matches!(
            it.availability,
            SideAvailability::Quorum | SideAvailability::NoLeader
        )
    };
    let (severity, body) = match *conditions {
        // Counting the nodes would promise that requests succeed, but that depends on their way.
        [only] if only.availability == SideAvailability::Quorum && only.has_only_cuts() => {
            return Vec::new();
        }
        [a, b] if lacks_quorum(a) && lacks_quorum(b) => (
            Severity::Failure,
            msg!(
                "sentence.neither_side",
                quorum = quorum_name(a.needs_majority)
            ),
        ),
        [a, b]
            if let Some(side) = [(a, b), (b, a)].into_iter().find_map(|(own, other)| {
                (has_quorum(own) && lacks_quorum(other)).then_some(own)
            }) =>
        {
            let body = msg!(
                "sentence.only_side",
                nodes = side.running,
                quorum = quorum_name(side.needs_majority)
            );
            (Severity::Neutral, body)
        }
        _ => {
            let sides = conditions.iter();
            return sides.map(|side| describe_side(side, vocabulary)).collect();
        }
    };
    vec![Clause {
        severity,
        lead: None,
        body: Some(body),
    }]
}

pub(crate) fn describe_side(condition: &Condition, vocabulary: &Vocabulary) -> Clause {
    let (lead, census) = describe_condition(condition, vocabulary);
    let (running, quorum) = (
        describe_running(condition),
        quorum_name(condition.needs_majority),
    );
    let is_plain =
        condition.key.is_none() && condition.refusing == 0 && !condition.running.is_empty();
    let (lead, body) = match condition.availability {
        SideAvailability::Recovered(spread) if !condition.has_recovered() => {
            (None, describe_spread(spread, condition))
        }
        SideAvailability::Recovered(Some(spread)) if spread.replicas != condition.voters => {
            (Some(lead), census)
        }
        SideAvailability::Recovered(spread) => (Some(lead), describe_spread(spread, condition)),
        SideAvailability::Quorum if is_plain && condition.is_partitioned => (
            None,
            msg!(
                "sentence.nodes.quorum",
                nodes = condition.running,
                quorum = quorum
            ),
        ),
        SideAvailability::NoQuorum if is_plain && condition.lacks_data => (
            None,
            msg!("sentence.nodes.no_data", nodes = condition.running),
        ),
        SideAvailability::NoQuorum if is_plain && condition.is_partitioned => (
            None,
            msg!(
                "sentence.nodes.no_quorum",
                nodes = condition.running,
                quorum = quorum
            ),
        ),
        SideAvailability::Quorum if is_plain && !condition.has_only_cuts() => (
            None,
            msg!("sentence.side.quorum", running = running, quorum = quorum),
        ),
        SideAvailability::NoQuorum if is_plain => (
            None,
            msg!(
                "sentence.side.no_quorum",
                running = running,
                quorum = quorum
            ),
        ),
        SideAvailability::NoLeader if is_plain => (
            None,
            msg!(
                "sentence.side.no_leader",
                running = running,
                role = vocabulary.leader
            ),
        ),
        SideAvailability::PartlyConnected(nodes) if is_plain => (
            None,
            msg!(
                "sentence.side.partly_connected",
                nodes = nodes,
                quorum = quorum
            ),
        ),
        SideAvailability::Quorum | SideAvailability::Unknown => (None, census),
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
