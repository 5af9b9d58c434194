//! The safety properties as their papers define them, written as naive predicates over a whole
//! [`History`].

use std::collections::BTreeSet;

use quorate_core::ids::NodeSet;
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_protocol_api::{PropertyId, Protocol as _};
use quorate_protocols::nakamoto::Nakamoto;
use quorate_protocols::paxos::multi::MultiPaxos;
use quorate_protocols::paxos::quorums::Quorums;
use quorate_protocols::paxos::single::SinglePaxos;
use quorate_protocols::raft::Raft;

use super::consistency::{
    MAX_OPERATIONS, is_linearizable, is_register_history, is_sequentially_consistent,
};
use super::history::History;

/// The longest history that the app checks for sequential consistency, by docs/protocols.md.
const MAX_SEQUENTIAL_OPERATIONS: usize = 80;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Definition {
    /// What the protocol's paper requires of decisions.
    Agreement,
    /// Paxos's other case of `agreement`.
    LearnersAgree,
    ElectionSafety,
    LeaderCompleteness,
    NoDoubleSpend,
    Finality,
    Fencing,
    Linearizability,
    SequentialConsistency,
}

impl Definition {
    /// Returns the definitions behind a property of `protocol`, starting with the paper's.
    pub fn behind(property: PropertyId, protocol: &DynProtocol) -> &'static [Definition] {
        match property {
            PropertyId::Agreement if paxos_quorums(protocol).is_some() => {
                &[Definition::Agreement, Definition::LearnersAgree]
            }
            PropertyId::Agreement => &[Definition::Agreement],
            PropertyId::DecisionDurability if protocol.is::<Raft>() => {
                &[Definition::LeaderCompleteness]
            }
            PropertyId::ElectionSafety => &[Definition::ElectionSafety],
            PropertyId::NoDoubleSpend => &[Definition::NoDoubleSpend],
            PropertyId::PaymentFinality => &[Definition::Finality],
            PropertyId::NoStaleTokenWrite => &[Definition::Fencing],
            PropertyId::Linearizable => &[Definition::Linearizability],
            PropertyId::SequentiallyConsistent => &[Definition::SequentialConsistency],
            _ => &[],
        }
    }

    /// Returns the definitions behind all properties of `protocol`.
    pub fn all_of(protocol: &DynProtocol) -> Vec<Definition> {
        let properties = protocol.properties().into_iter();
        let definitions = properties.flat_map(|property| Definition::behind(property.id, protocol));
        definitions.copied().collect()
    }

    /// Returns a number that grows whenever a fact is added that could violate the definition.
    pub fn fact_count(self, history: &History) -> usize {
        match self {
            Definition::Linearizability | Definition::SequentialConsistency => history.responses,
            _ => history.fact_count(),
        }
    }

    /// Returns whether the history is within the limits of [`Definition::holds`] and of the monitors.
    pub fn can_judge(self, history: &History) -> bool {
        let max_operations = match self {
            Definition::Linearizability => MAX_OPERATIONS,
            Definition::SequentialConsistency => MAX_SEQUENTIAL_OPERATIONS,
            _ => return true,
        };
        history.operations.len() <= max_operations && is_register_history(&history.operations)
    }

    pub fn holds(self, protocol: &DynProtocol, history: &History) -> bool {
        match self {
            Definition::Agreement if let Some(quorums) = paxos_quorums(protocol) => {
                one_value_is_chosen(quorums, history)
            }
            Definition::Agreement if protocol.is::<Nakamoto>() => no_checkpoints_conflict(history),
            Definition::Agreement | Definition::LearnersAgree => decisions_agree(history),
            Definition::ElectionSafety => one_leader_per_term(history),
            Definition::LeaderCompleteness => leaders_are_complete(history),
            Definition::NoDoubleSpend => no_coin_is_spent_twice(history),
            Definition::Finality => confirmed_payments_stay(history),
            Definition::Fencing => tokens_never_decrease(history),
            Definition::Linearizability => is_linearizable(&history.operations),
            Definition::SequentialConsistency => is_sequentially_consistent(&history.operations),
        }
    }
}

fn paxos_quorums(protocol: &DynProtocol) -> Option<Quorums> {
    let single = protocol
        .downcast_ref()
        .map(|it: &SinglePaxos| it.settings.quorums);
    single.or(protocol
        .downcast_ref()
        .map(|it: &MultiPaxos| it.settings.quorums))
}

/// Returns whether `holds` is true of every ordered pair of items.
fn all_pairs<T>(items: &BTreeSet<T>, holds: impl Fn(&T, &T) -> bool) -> bool {
    items.iter().all(|a| items.iter().all(|b| holds(a, b)))
}

/// Lamport, "Paxos Made Simple", §2.1 and §2.2: a value is chosen when a quorum has accepted one
/// proposal with it, and all chosen proposals have the same value. By §3, this holds per slot.
fn one_value_is_chosen(quorums: Quorums, history: &History) -> bool {
    let quorum = quorums.phase2();
    let mut chosen = BTreeSet::new();
    for &(slot, ballot, value, _) in &history.accepted {
        let acceptances = history.accepted.iter();
        let of_proposal = acceptances.filter(|it| (it.0, it.1, it.2) == (slot, ballot, value));
        if quorum.is_met(of_proposal.map(|it| it.3).collect::<NodeSet>()) {
            chosen.insert((slot, value));
        }
    }
    all_pairs(&chosen, |a, b| a.0 != b.0 || a.1 == b.1)
}

/// No two decisions for one position differ. This is:
///
/// - State Machine Safety (Ongaro and Ousterhout, Figure 3 and §5.4.3), where an entry has a term.
/// - Agreement and total order in Zab (Junqueira, Reed and Serafini, §III), where a transaction has
///   an epoch.
/// - PBFT's safety for requests that commit locally (Castro and Liskov, §4.2 and §4.5.1).
/// - The consistency of each Byzantine reliable broadcast (Cachin, Guerraoui and Rodrigues,
///   "Introduction to Reliable and Secure Distributed Programming").
fn decisions_agree(history: &History) -> bool {
    all_pairs(&history.decided, |a, b| a.0 != b.0 || a.1 == b.1)
}

/// Election Safety (Ongaro and Ousterhout, Figure 3 and §5.2).
fn one_leader_per_term(history: &History) -> bool {
    all_pairs(&history.leaders, |a, b| a.0 != b.0 || a.1 == b.1)
}

/// Leader Completeness (Ongaro and Ousterhout, Figure 3 and §5.4): an entry that is committed in
/// some term is in the log of the leader of each higher term. A snapshot stands for its entries.
fn leaders_are_complete(history: &History) -> bool {
    history
        .committed
        .iter()
        .all(|&(slot, entry, committed_in)| {
            let logs = history.leader_logs.iter();
            let mut later = logs.filter(|(term, ..)| *term > committed_in);
            later.all(|(_, first_slot, log)| {
                slot < *first_slot || log.get((slot - first_slot) as usize) == Some(&entry)
            })
        })
}

/// Buterin and Griffith, "Casper the Friendly Finality Gadget", §2 and Theorem 1: of any two
/// finalized checkpoints, one is an ancestor of the other.
fn no_checkpoints_conflict(history: &History) -> bool {
    all_pairs(&history.finalized, |a, b| {
        a.starts_with(b) || b.starts_with(a)
    })
}

/// Nakamoto, "Bitcoin: A Peer-to-Peer Electronic Cash System", §2 and §5: no two payments of a chain
/// have the same input.
fn no_coin_is_spent_twice(history: &History) -> bool {
    history.chains.iter().all(|payments| {
        let inputs: BTreeSet<_> = payments.iter().map(|it| (it.key, it.spends)).collect();
        inputs.len() == payments.len()
    })
}

/// Nakamoto, §11: a payment is reverted if a node that has confirmed it adopts a chain without it.
fn confirmed_payments_stay(history: &History) -> bool {
    let mut adoptions = history.confirmed_before.iter().zip(&history.chains);
    adoptions.all(|(confirmed, chain)| {
        let mut confirmed = confirmed.iter();
        confirmed.all(|payment| chain.iter().any(|kept| kept.id == payment.id))
    })
}

/// Kleppmann, "How to do distributed locking" (2016), under "Making the lock safe with fencing": the
/// store accepts no write whose token is lower than that of an earlier write.
fn tokens_never_decrease(history: &History) -> bool {
    history.tokens.is_sorted()
}
