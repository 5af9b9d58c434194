//! What it takes and what it is worth to have enough nodes.

/// In how many ways so many can be chosen.
pub fn choose(of: u32, some: u32) -> f64 {
    match of.checked_sub(some) {
        None => 0.0,
        Some(rest) => (1..=some)
            .map(|i| f64::from(rest + i) / f64::from(i))
            .product(),
    }
}

/// The chance that just so many of the nodes are up, when each is with the same chance whatever the others do.
pub fn exactly(nodes: u32, count: u32, up: f64) -> f64 {
    let rest = f64::from(nodes - count);
    choose(nodes, count) * libm::pow(up, count.into()) * libm::pow(1.0 - up, rest)
}

/// The chance that enough of them are up.
pub fn availability(nodes: u32, need: u32, up: f64) -> f64 {
    (need..=nodes).map(|count| exactly(nodes, count, up)).sum()
}

/// The chance that a majority of all votes is up, when one node has several and each other has one.
pub fn weighted(nodes: u32, heavy: u32, up: f64) -> f64 {
    let others = nodes - 1;
    let need = (others + heavy) / 2 + 1;
    let rest = |need: u32| availability(others, need, up);
    up * rest(need.saturating_sub(heavy)) + (1.0 - up) * rest(need)
}

/// The chance that a column of a grid is up as a whole, and a node of every other. Two such groups always
/// meet: the whole column of one has a node in the other.
///
/// Every column needs somebody; of these cases, those go in which none is whole.
pub fn grid(rows: u32, columns: u32, up: f64) -> f64 {
    let somebody = 1.0 - libm::pow(1.0 - up, rows.into());
    let whole = libm::pow(up, rows.into());
    libm::pow(somebody, columns.into()) - libm::pow(somebody - whole, columns.into())
}

/// How long it takes on average until so many round trips out of all are over, when each way takes 1 on average.
///
/// A round trip is over by `t` with a chance of 1 − (1 + t)·e⁻ᵗ. The mean is the sum over all times of the
/// chance that too few are over, here in small steps.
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

/// How long it takes on average until as many replies as needed are in, when each takes 1 on average and is as
/// likely at any moment as at any other. While so many are still to come, the next takes one part of that.
pub fn wait(nodes: u32, need: u32) -> f64 {
    (0..need).map(|have| 1.0 / f64::from(nodes - have)).sum()
}

/// The chance that a read is no older than so many versions, when reads and writes choose their nodes by
/// lot and nobody brings the others up to date. Each of these versions would have to be missed.
pub fn staleness(nodes: u32, read: u32, write: u32, versions: u32) -> f64 {
    let misses_one = choose(nodes - write, read) / choose(nodes, read);
    1.0 - libm::pow(misses_one, versions.into())
}

/// The chance that an election has no winner. Time-outs run down anywhere within a range that is `spread`
/// times as long as a message takes.
///
/// Whoever runs out before the first candidate's request arrives stands for election, too, and does not vote
/// for it. The first candidate fails when so many do that fewer than a majority are left to vote for it. That
/// is as likely as so many successes among as many tries as nodes are up, each with a chance of 1 / spread.
pub fn split_vote(nodes: u32, down: u32, spread: f64) -> f64 {
    let (up, majority) = (nodes - down, nodes / 2 + 1);
    match up.checked_sub(majority) {
        None => 1.0,
        // Alone, one has nobody to share votes with.
        Some(_) if nodes == 1 => 0.0,
        Some(spare) => availability(up, spare + 1, 1.0 / spread.max(1.0)),
    }
}

/// Messages for one decision, the client's request and its answer among them: a leader asks everybody, hears
/// from everybody and tells everybody.
pub fn messages_with_leader(nodes: u32) -> u32 {
    2 + 3 * (nodes - 1)
}

/// One node passes the request on, and each tells every other how it votes. Who has passed it on needs no
/// vote sent back.
pub fn messages_among_peers(nodes: u32) -> u32 {
    2 + nodes * (nodes - 1)
}
