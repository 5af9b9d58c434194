//! Availability, latency, staleness and message cost of quorum systems.
//!
//! Throughout, each node is up with probability `up`, independently of the others.

/// Returns the binomial coefficient: the number of ways to choose `some` items out of `of`.
pub fn choose(of: u32, some: u32) -> f64 {
    match of.checked_sub(some) {
        None => 0.0,
        Some(rest) => (1..=some)
            .map(|i| f64::from(rest + i) / f64::from(i))
            .product(),
    }
}

/// Returns the probability that exactly `count` nodes are up.
pub fn exactly(nodes: u32, count: u32, up: f64) -> f64 {
    let rest = f64::from(nodes - count);
    choose(nodes, count) * libm::pow(up, count.into()) * libm::pow(1.0 - up, rest)
}

/// Returns the probability that at least `need` nodes are up.
pub fn availability(nodes: u32, need: u32, up: f64) -> f64 {
    (need..=nodes).map(|count| exactly(nodes, count, up)).sum()
}

/// Returns the availability under weighted voting, where one node has `heavy` votes, every other
/// node has one, and a quorum is a majority of the votes.
pub fn weighted(nodes: u32, heavy: u32, up: f64) -> f64 {
    let others = nodes - 1;
    let need = (others + heavy) / 2 + 1;
    let rest = |need: u32| availability(others, need, up);
    up * rest(need.saturating_sub(heavy)) + (1.0 - up) * rest(need)
}

/// Returns the availability of a grid quorum: one full column plus one node from every other
/// column. Any two such quorums intersect, because the full column of one contains a node of the
/// other.
///
/// The result is the probability that every column has a live node, minus the cases in which no
/// column is fully up.
pub fn grid(rows: u32, columns: u32, up: f64) -> f64 {
    let somebody = 1.0 - libm::pow(1.0 - up, rows.into());
    let whole = libm::pow(up, rows.into());
    libm::pow(somebody, columns.into()) - libm::pow(somebody - whole, columns.into())
}

/// Returns the expected time until `need` of `all` parallel round trips complete. One-way delays
/// are exponential with mean 1.
///
/// A round trip completes by time `t` with probability 1 − (1 + t)·e⁻ᵗ. The expectation is the
/// integral of the probability that too few have completed, computed with the midpoint rule.
pub fn wait_for_round_trips(all: u32, need: u32) -> f64 {
    const STEP: f64 = 0.005;
    if need == 0 {
        return 0.0;
    }
    let too_few = |t: f64| {
        let over = 1.0 - (1.0 + t) * libm::exp(-t);
        1.0 - availability(all, need, over)
    };
    let steps = (0..10_000).map(|step| too_few((f64::from(step) + 0.5) * STEP));
    steps.sum::<f64>() * STEP
}

/// Returns the expected time until `need` replies arrive, when reply times are exponential with
/// mean 1.
///
/// With `k` replies outstanding, the next takes `1 / k` on average.
pub fn wait(nodes: u32, need: u32) -> f64 {
    (0..need).map(|have| 1.0 / f64::from(nodes - have)).sum()
}

/// Returns the probability that a read sees one of the last `versions` writes, with random read and
/// write quorums and no read repair or anti-entropy (probabilistically bounded staleness).
pub fn staleness(nodes: u32, read: u32, write: u32, versions: u32) -> f64 {
    let misses_one = choose(nodes - write, read) / choose(nodes, read);
    1.0 - libm::pow(misses_one, versions.into())
}

/// Returns the probability of a split vote. Election timeouts are uniform over a range of `spread`
/// message delays.
///
/// A node that times out before the first candidate's request arrives becomes a candidate too and
/// withholds its vote. The first candidate loses if this leaves fewer than a majority. The
/// probability is a binomial tail with one trial per live node and success probability `1 /
/// spread`.
pub fn split_vote(nodes: u32, down: u32, spread: f64) -> f64 {
    let (up, majority) = (nodes - down, nodes / 2 + 1);
    match up.checked_sub(majority) {
        None => 1.0,
        // A single node always elects itself.
        Some(_) if nodes == 1 => 0.0,
        Some(spare) => availability(up, spare + 1, 1.0 / spread.max(1.0)),
    }
}

/// Returns the messages per decision with a leader: the client's request and response, plus a
/// proposal, a vote and a commit notice for each follower.
pub fn messages_with_leader(nodes: u32) -> u32 {
    2 + 3 * (nodes - 1)
}

/// Returns the messages per decision without a leader: the client's request and response, plus one
/// message from every node to every other. The forwarded request doubles as the first node's vote.
pub fn messages_among_peers(nodes: u32) -> u32 {
    2 + nodes * (nodes - 1)
}
