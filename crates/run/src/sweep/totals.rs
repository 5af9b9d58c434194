//! Statistics over many runs.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use quorate_core::ids::Micros;
use serde::{Deserialize, Serialize};

use super::SeedResult;
use super::work::Work;

/// Running totals over a set of seeds.
///
/// Everything is an integer and latencies are kept as an exact histogram, so the totals do not
/// depend on the order in which seeds are recorded or on how they are grouped before merging.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Totals {
    runs: u64,
    /// The number of successful requests for each latency, in microseconds.
    latencies: BTreeMap<u64, u64>,
    unsuccessful_requests: u64,
    in_flight: u64,
    reads: u64,
    stale_reads: u64,
    fully_served_runs: u64,
    violating_runs: u64,
    reverting_runs: u64,
    split_vote_runs: u64,
    blocks: u64,
    attacker_blocks: u64,
    messages: u64,
    work: Work,
    highest_latency: Option<Maximum>,
    most_leaders: Option<Maximum>,
    first_violating_seed: Option<u64>,
    /// The lowest seed with a violation, a reverted commit, a split vote, a stale read or an
    /// unsuccessful request.
    first_anomalous_seed: Option<u64>,
}

/// The largest value of a metric and the seed that produced it. Ties go to the lowest seed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
struct Maximum {
    value: u64,
    seed: Reverse<u64>,
}

impl Totals {
    pub fn runs(&self) -> u64 {
        self.runs
    }

    /// Adds the result of one seed.
    pub fn record(&mut self, result: &SeedResult) {
        let requests = &result.requests;
        let chain = result.chain;
        let maximum = |value| Maximum {
            value,
            seed: Reverse(result.seed),
        };
        self.merge(Totals {
            runs: 1,
            highest_latency: requests.latencies.keys().next_back().copied().map(maximum),
            latencies: requests.latencies.clone(),
            unsuccessful_requests: requests.unsuccessful,
            in_flight: requests.in_flight,
            reads: requests.reads,
            stale_reads: requests.stale_reads,
            fully_served_runs: (requests.unsuccessful == 0).into(),
            violating_runs: result.safety_violated.into(),
            reverting_runs: chain.has_reverted.into(),
            split_vote_runs: result.split_vote.into(),
            blocks: chain.blocks,
            attacker_blocks: chain.attacker_blocks,
            messages: result.messages.into(),
            work: result.work.clone(),
            most_leaders: Some(maximum(result.leaders)),
            first_violating_seed: result.safety_violated.then_some(result.seed),
            first_anomalous_seed: result.is_anomalous().then_some(result.seed),
        });
    }

    /// Adds the totals of a disjoint set of seeds.
    pub fn merge(&mut self, other: Totals) {
        // Destructured, so that a new field cannot be forgotten here.
        let Totals {
            runs,
            latencies,
            unsuccessful_requests,
            in_flight,
            reads,
            stale_reads,
            fully_served_runs,
            violating_runs,
            reverting_runs,
            split_vote_runs,
            blocks,
            attacker_blocks,
            messages,
            work,
            highest_latency,
            most_leaders,
            first_violating_seed,
            first_anomalous_seed,
        } = other;
        self.runs += runs;
        for (latency, count) in latencies {
            *self.latencies.entry(latency).or_default() += count;
        }
        self.unsuccessful_requests += unsuccessful_requests;
        self.in_flight += in_flight;
        self.reads += reads;
        self.stale_reads += stale_reads;
        self.fully_served_runs += fully_served_runs;
        self.violating_runs += violating_runs;
        self.reverting_runs += reverting_runs;
        self.split_vote_runs += split_vote_runs;
        self.blocks += blocks;
        self.attacker_blocks += attacker_blocks;
        self.messages += messages;
        self.work.add(&work);
        self.highest_latency = self.highest_latency.max(highest_latency);
        self.most_leaders = self.most_leaders.max(most_leaders);
        self.first_violating_seed = lowest(self.first_violating_seed, first_violating_seed);
        self.first_anomalous_seed = lowest(self.first_anomalous_seed, first_anomalous_seed);
    }

    pub fn summary(&self) -> SweepSummary {
        let answered: u64 = self.latencies.values().sum();
        let histogram = || {
            self.latencies
                .iter()
                .map(|(&micros, &count)| (micros, count))
        };
        let sum: u128 = histogram()
            .map(|(micros, count)| u128::from(micros) * u128::from(count))
            .sum();
        let mean = (sum / u128::from(answered.max(1))) as u64;
        let squared_error: f64 = histogram()
            .map(|(micros, count)| {
                let error = micros.abs_diff(mean) as f64;
                error * error * count as f64
            })
            .sum();
        let variance = squared_error / answered.max(1) as f64;
        let most_leaders = self.most_leaders.filter(|leaders| leaders.value > 1);
        SweepSummary {
            runs: self.runs,
            requests: answered + self.unsuccessful_requests,
            answered,
            in_flight: self.in_flight,
            fully_served_runs: self.fully_served_runs,
            mean: Micros(mean),
            median: self.latency_at_rank(answered / 2),
            p99: self.latency_at_rank(answered * 99 / 100),
            std_dev: Micros(libm::sqrt(variance) as u64),
            reads: self.reads,
            stale_reads: self.stale_reads,
            violating_runs: self.violating_runs,
            reverting_runs: self.reverting_runs,
            split_vote_runs: self.split_vote_runs,
            blocks: self.blocks,
            attacker_blocks: self.attacker_blocks,
            messages: self.messages as f64 / self.runs.max(1) as f64,
            capacity: self.work.capacity(),
            slowest_seed: self.highest_latency.map(|maximum| maximum.seed.0),
            violating_seed: self.first_violating_seed,
            anomalous_seed: self.first_anomalous_seed,
            most_leaders_seed: most_leaders.map(|maximum| maximum.seed.0),
        }
    }

    /// Returns the latency at a zero-based position in sorted order, or zero if there is none.
    fn latency_at_rank(&self, rank: u64) -> Micros {
        let mut cumulative = 0;
        for (&latency, count) in &self.latencies {
            cumulative += count;
            if cumulative > rank {
                return Micros(latency);
            }
        }
        Micros::ZERO
    }
}

fn lowest(a: Option<u64>, b: Option<u64>) -> Option<u64> {
    a.into_iter().chain(b).min()
}

/// The statistics of a sweep. The serialized field names are part of the output of `quorate sweep
/// --json`.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct SweepSummary {
    pub runs: u64,
    /// Requests that were sent, except those in `in_flight`.
    pub requests: u64,
    /// Requests that succeeded, including swaps that found another value.
    pub answered: u64,
    /// Requests that were unanswered at the end of their run, but within the clients' timeout.
    pub in_flight: u64,
    /// Runs in which every one of `requests` succeeded.
    pub fully_served_runs: u64,
    /// Mean latency of successful requests.
    pub mean: Micros,
    pub median: Micros,
    /// 99th percentile of the latency.
    pub p99: Micros,
    /// Standard deviation of the latency.
    pub std_dev: Micros,
    /// Reads that succeeded.
    pub reads: u64,
    /// Reads that missed a write, swap or append which completed before they began.
    pub stale_reads: u64,
    /// Runs that violated a safety property.
    pub violating_runs: u64,
    /// Runs in which a blockchain reverted a confirmed payment.
    pub reverting_runs: u64,
    /// Runs in which the first election had no winner, and another one began.
    pub split_vote_runs: u64,
    /// The blocks of the longest honest chain except its last ten, summed over all runs.
    pub blocks: u64,
    /// How many of `blocks` were mined by an attacker.
    pub attacker_blocks: u64,
    /// Mean number of messages per run.
    pub messages: f64,
    /// The requests per second that would saturate the busiest node, if work takes time.
    pub capacity: Option<f64>,
    /// The seed with the highest latency.
    pub slowest_seed: Option<u64>,
    /// The lowest seed that violates a safety property.
    pub violating_seed: Option<u64>,
    /// The lowest seed with a violation, a reverted commit, a split vote, a stale read or an
    /// unsuccessful request.
    pub anomalous_seed: Option<u64>,
    /// The seed with the most leaders, if that is more than one.
    pub most_leaders_seed: Option<u64>,
}

impl SweepSummary {
    pub fn of<'a>(results: impl IntoIterator<Item = &'a SeedResult>) -> SweepSummary {
        let mut totals = Totals::default();
        for result in results {
            totals.record(result);
        }
        totals.summary()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn result(seed: u64, latencies: &[u64]) -> SeedResult {
        let mut result = SeedResult {
            seed,
            ..SeedResult::default()
        };
        for latency in latencies {
            *result.requests.latencies.entry(*latency).or_default() += 1;
        }
        result
    }

    #[test]
    fn latency_statistics_count_repeated_values() {
        let results = [result(1, &[40, 20, 40, 90]), result(2, &[50, 40, 70, 50])];
        let summary = SweepSummary::of(&results);
        assert_eq!(summary.answered, 8);
        assert_eq!(summary.mean, Micros(50));
        assert_eq!(summary.std_dev, Micros(20));
        assert_eq!(summary.median, Micros(50));
        assert_eq!(summary.p99, Micros(90));
    }

    #[test]
    fn ties_go_to_the_lowest_seed_in_any_order() {
        let results = [3, 5, 8].map(|seed| SeedResult {
            safety_violated: true,
            leaders: 2,
            ..result(seed, &[10])
        });
        let summary = SweepSummary::of(results.iter().rev());
        assert_eq!(summary, SweepSummary::of(&results));
        let seeds = [
            summary.slowest_seed,
            summary.violating_seed,
            summary.anomalous_seed,
            summary.most_leaders_seed,
        ];
        assert_eq!(seeds, [Some(3); 4]);
    }
}
