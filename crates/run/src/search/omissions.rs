//! What a search leaves out, whatever its budgets and however many states it visits.

use quorate_check::cluster::LivenessGap;
use quorate_check::cluster::budgets::Budgets;
use quorate_check::progress::Exemption;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::budget::BudgetKind;
use quorate_protocol_api::{PropertyId, PropertyKind, Protocol};
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;
use serde::{Deserialize, Serialize};

/// Behavior of the simulated cluster that a search has not explored.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Omission {
    /// Nodes read their clocks, which stand still during the search.
    FrozenClocks,
    /// Nodes make pseudo-random choices, and the search keeps those of the scenario's seed.
    SeededChoices,
    /// A Byzantine node splits its peers in only some of the possible ways.
    ByzantineSplits,
    /// A fair execution reached its limit of events, so liveness is undecided for its state.
    LongExecutions,
    /// The scenario's links keep messages in order, and those of the search do not.
    OrderedLinks,
    /// A message for a crashed node waits for its restart, since no budget allows its loss.
    CrashLosses,
    /// A client gave up on a request that it may not retry, which does not count against liveness.
    UnretriedRequests,
    /// Liveness was not checked in a state with more faulty nodes than the protocol tolerates.
    TooManyFaulty,
    /// A request went unanswered in a partial partition, which the protocol does not tolerate.
    PartialPartitions,
    /// A read went unanswered because a write was in doubt.
    ReadsInDoubt,
    /// Liveness was not owed in a state without a quorum.
    NoQuorum,
    /// Liveness was not owed in a state in which too many nodes vote no.
    Refusals,
    /// A request went unanswered because too few of its chosen replicas could answer.
    TooFewChosen,
    /// Convergence was not checked in a state with a fault that was not repaired.
    UnrepairedFaults,
    /// A reply left the outcome of a request unknown, which does not count against liveness.
    UnknownOutcomes,
}

impl From<LivenessGap> for Omission {
    fn from(gap: LivenessGap) -> Omission {
        match gap {
            LivenessGap::LongExecution => Omission::LongExecutions,
            LivenessGap::UnknownOutcome => Omission::UnknownOutcomes,
            LivenessGap::Exempt(exemption) => exemption.into(),
        }
    }
}

impl From<Exemption> for Omission {
    fn from(exemption: Exemption) -> Omission {
        match exemption {
            Exemption::NoQuorum => Omission::NoQuorum,
            Exemption::Refusals => Omission::Refusals,
            Exemption::TooFewChosen => Omission::TooFewChosen,
            Exemption::TooManyFaulty => Omission::TooManyFaulty,
            Exemption::PartialPartition(_) => Omission::PartialPartitions,
            Exemption::InDoubt => Omission::ReadsInDoubt,
            Exemption::Unrepaired => Omission::UnrepairedFaults,
            Exemption::Unretried => Omission::UnretriedRequests,
            Exemption::ClientCutOff
            | Exemption::Unreachable(_)
            | Exemption::RandomLoss
            | Exemption::ManualMode
            | Exemption::SlowNetwork { .. } => {
                unreachable!("{exemption:?} applies only to a run")
            }
        }
    }
}

impl Omission {
    /// Returns the omissions that are known before a search for the `checked` properties starts.
    pub fn of(
        scenario: &Scenario,
        protocol: &impl Protocol,
        budgets: Budgets,
        checked: &[PropertyId],
    ) -> Vec<Omission> {
        let capabilities = protocol.capabilities();
        let allows = |kind| budgets.get(kind) > 0;
        let mut actions = scenario.schedule.iter().map(|entry| entry.action);
        let has_crash = allows(BudgetKind::Kill) || actions.any(|it| matches!(it, Action::Kill(_)));
        let keeps_messages = has_crash && allows(BudgetKind::Restart) && !allows(BudgetKind::Drop);
        // For safety, a message that is never delivered is as good as lost.
        let checks_liveness = checked
            .iter()
            .any(|id| id.kind() == PropertyKind::Eventually);
        let candidates = [
            (capabilities.reads_clocks, Omission::FrozenClocks),
            (capabilities.has_seeded_choices, Omission::SeededChoices),
            (allows(BudgetKind::Byzantine), Omission::ByzantineSplits),
            (!scenario.network.reorder, Omission::OrderedLinks),
            (keeps_messages && checks_liveness, Omission::CrashLosses),
        ];
        let omissions = candidates.into_iter().filter(|(applies, _)| *applies);
        omissions.map(|(_, omission)| omission).collect()
    }

    pub fn to_message(self) -> LocalizedMsg {
        match self {
            Omission::FrozenClocks => msg!("search.gap.frozen_clocks"),
            Omission::SeededChoices => msg!("search.gap.seeded_choices"),
            Omission::ByzantineSplits => msg!("search.gap.byzantine_splits"),
            Omission::LongExecutions => msg!("search.gap.long_executions"),
            Omission::OrderedLinks => msg!("search.gap.ordered_links"),
            Omission::CrashLosses => msg!("search.gap.crash_losses"),
            Omission::UnretriedRequests => msg!("search.gap.unretried_requests"),
            Omission::UnknownOutcomes => msg!("search.gap.unknown_outcomes"),
            Omission::TooManyFaulty => msg!("search.gap.too_many_faulty"),
            Omission::PartialPartitions => msg!("search.gap.partial_partitions"),
            Omission::ReadsInDoubt => msg!("search.gap.reads_in_doubt"),
            Omission::NoQuorum => msg!("search.gap.no_quorum"),
            Omission::Refusals => msg!("search.gap.refusals"),
            Omission::TooFewChosen => msg!("search.gap.too_few_chosen"),
            Omission::UnrepairedFaults => msg!("search.gap.unrepaired_faults"),
        }
    }
}
