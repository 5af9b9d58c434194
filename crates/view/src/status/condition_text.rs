//! Words the condition of a side as a line of the status.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;

use super::Vocabulary;
use super::text::Wording;
use crate::spotlight::{Condition, SideAvailability};

pub(super) fn describe_condition(condition: &Condition, vocabulary: &Vocabulary) -> Wording {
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
pub(super) fn describe_census(condition: &Condition) -> LocalizedMsg {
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

fn sentence(text: LocalizedMsg) -> LocalizedMsg {
    msg!("status.phase", name = text)
}
