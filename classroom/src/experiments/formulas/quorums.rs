//! Availability, latency, staleness, message cost and capacity of quorum systems.
//!
//! Throughout, each node is up with probability `uptime`, independently of the others.

use quorate_core::op::Key;
use quorate_run::probability::{Probability, Weight};

/// Returns the binomial coefficient: the number of ways to choose `k` items out of `n`.
pub(crate) fn binomial(n: u32, k: u32) -> f64 {
    match n.checked_sub(k) {
        None => 0.0,
        Some(rest) => (1..=k)
            .map(|i| f64::from(rest + i) / f64::from(i))
            .product(),
    }
}

/// Returns the probability that at least `quorum` nodes are up.
pub(crate) fn availability(nodes: u32, quorum: u32, uptime: f64) -> Probability {
    Probability::new(uptime).at_least(quorum, nodes)
}

/// Returns the availability under weighted voting, where one node has `heavy_weight` votes, every other
/// node has one, and a quorum is a majority of the votes.
pub(crate) fn weighted_availability(nodes: u32, heavy_weight: u32, uptime: f64) -> Probability {
    let is_up = Probability::new(uptime);
    let others = nodes - 1;
    let quorum = (others + heavy_weight) / 2 + 1;
    let with_heavy = is_up.at_least(quorum.saturating_sub(heavy_weight), others);
    let without_heavy = is_up.at_least(quorum, others);
    Probability {
        yes: is_up.yes * with_heavy.yes + is_up.no * without_heavy.yes,
        no: is_up.yes * with_heavy.no + is_up.no * without_heavy.no,
    }
}

/// Returns the availability of a grid quorum: one full column plus one node from every other
/// column. Any two such quorums intersect, because the full column of one contains a node of the
/// other.
///
/// There is a quorum if some columns are fully up and the others partly. There is none if a column
/// is fully down, or if all are only partly up.
pub(crate) fn grid_availability(rows: u32, columns: u32, uptime: f64) -> Probability {
    let is_up = Probability::new(uptime);
    let fully_up = is_up.exactly(rows, rows);
    let partly_up: Weight = (1..rows).map(|count| is_up.exactly(count, rows)).sum();
    let with_full_columns = |count| {
        Weight::binomial(columns, count) * fully_up.pow(count) * partly_up.pow(columns - count)
    };
    let none_fully_down = is_up.at_least(1, rows).at_least(columns, columns);
    Probability {
        yes: (1..=columns).map(with_full_columns).sum(),
        no: none_fully_down.no + with_full_columns(0),
    }
}

/// Returns the expected time until `quorum` of `round_trips` parallel round trips complete. One-way delays
/// are exponential with mean 1.
///
/// A round trip completes by time `t` with probability 1 − (1 + t)·e⁻ᵗ. The expectation is the
/// integral of the probability that too few have completed, computed with the midpoint rule.
pub(crate) fn expected_round_trip_wait(round_trips: u32, quorum: u32) -> f64 {
    const STEP: f64 = 0.005;
    const STEP_COUNT: u32 = 10_000;
    if quorum == 0 {
        return 0.0;
    }
    let too_few = |t: f64| {
        let completed = 1.0 - (1.0 + t) * libm::exp(-t);
        let exactly = |count: u32| {
            let pending = libm::pow(1.0 - completed, (round_trips - count).into());
            binomial(round_trips, count) * libm::pow(completed, count.into()) * pending
        };
        (0..quorum).map(exactly).sum::<f64>()
    };
    let steps = (0..STEP_COUNT).map(|step| too_few((f64::from(step) + 0.5) * STEP));
    steps.sum::<f64>() * STEP
}

/// Returns the expected time until `quorum` replies arrive, when reply times are exponential with
/// mean 1.
///
/// With `k` replies outstanding, the next takes `1 / k` on average.
pub(crate) fn expected_wait(nodes: u32, quorum: u32) -> f64 {
    (0..quorum)
        .map(|received| 1.0 / f64::from(nodes - received))
        .sum()
}

/// Returns the probability that a read sees one of the last `versions` writes, with random read and
/// write quorums and no read repair or anti-entropy (probabilistically bounded staleness).
pub(crate) fn probability_within_versions(
    nodes: u32,
    read: u32,
    write: u32,
    versions: u32,
) -> Probability {
    let misses_one = binomial(nodes - write, read) / binomial(nodes, read);
    let no = Weight::new(misses_one).pow(versions);
    let yes = no.one_minus();
    Probability { yes, no }
}

/// Returns the probability of a split vote. Election timeouts are uniform over a range of `spread`
/// message delays.
///
/// A node that times out before the first candidate's request arrives becomes a candidate too and
/// withholds its vote. The first candidate loses if this leaves fewer than a majority. The
/// probability is a binomial tail with one trial per live node and success probability `1 /
/// spread`.
pub(crate) fn split_vote(nodes: u32, down: u32, spread: f64) -> Probability {
    let live = nodes - down;
    let majority = nodes / 2 + 1;
    match live.checked_sub(majority) {
        None => Probability::CERTAIN,
        // A single node always elects itself.
        Some(_) if nodes == 1 => Probability::CERTAIN.complement(),
        Some(spare) => availability(live, spare + 1, 1.0 / spread.max(1.0)),
    }
}

/// Returns the messages per decision with a leader: the client's request and response, plus a
/// proposal, a vote and a commit notice for each follower.
pub(crate) fn messages_with_leader(nodes: u32) -> u32 {
    2 + 3 * (nodes - 1)
}

/// Returns the messages per decision without a leader: the client's request and response, plus one
/// message from every node to every other. The forwarded request doubles as the first node's vote.
pub(crate) fn messages_among_peers(nodes: u32) -> u32 {
    2 + nodes * (nodes - 1)
}

/// Returns the *load*: the share of all reads in which the busiest node takes part.
///
/// The keys are equally popular and evenly spaced around a ring. Each is stored on `replicas`
/// consecutive nodes, and a read asks a random majority of those.
pub(crate) fn load(nodes: u32, replicas: u32) -> f64 {
    let keys = u32::from(Key::COUNT);
    let keys_on = |node: u32| {
        let first_replicas = (0..keys).map(|key| (key * nodes).div_ceil(keys) % nodes);
        first_replicas
            .filter(|first| (node + nodes - first) % nodes < replicas)
            .count()
    };
    let most_keys = (0..nodes).map(keys_on).max().unwrap_or(0);
    most_keys as f64 / f64::from(keys) * f64::from(replicas / 2 + 1) / f64::from(replicas)
}

/// Returns the reads per second that saturate the busiest node, under the assumptions of [`load`].
pub(crate) fn capacity(nodes: u32, replicas: u32, service_ms: u32) -> f64 {
    1_000.0 / f64::from(service_ms) / load(nodes, replicas)
}
