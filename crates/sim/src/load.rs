//! How much work a cluster has done: throughput, latency and the load on each node.

use std::collections::VecDeque;
use std::ops::Range;

use quorate_core::ids::{Micros, NodeId};
use quorate_protocol_api::Protocol;

use crate::world::World;

/// The recent figures cover this many complete intervals, or one second.
const RECENT_INTERVALS: u64 = 20;
const INTERVAL: Micros = Micros::from_millis(50);

/// The work of a cluster since the start of its run.
#[derive(Clone, PartialEq, Debug)]
pub struct Load {
    pub elapsed: Micros,
    /// The number of requests that were answered `done`.
    pub done: u64,
    /// The sum of their times from call to return.
    pub total_latency: Micros,
    /// Requests per second during the last simulated second.
    pub recent_throughput: Option<f64>,
    pub nodes: Vec<NodeLoad>,
}

/// The work of one node. Only messages with a service time count.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct NodeLoad {
    pub served: u64,
    /// The number of messages that found the queue full.
    pub dropped: u64,
    /// The length of the queue, including the message in service.
    pub queued: usize,
    /// The sum of the service times of the messages served.
    pub busy_time: Micros,
    /// The fraction of the last simulated second in which the node was working.
    pub recent_utilization: Option<f64>,
    /// When a message was last dropped.
    pub last_overflow: Option<Micros>,
}

impl Load {
    /// Returns the requests done per second.
    pub fn throughput(&self) -> Option<f64> {
        per_second(self.done, self.elapsed)
    }

    /// Returns the throughput at which the busiest node would have no idle time left.
    pub fn capacity(&self) -> Option<f64> {
        capacity(self.done, self.nodes.iter().map(|node| node.busy_time))
    }

    pub fn mean_latency_us(&self) -> Option<f64> {
        ratio(self.total_latency.0, self.done)
    }

    /// Returns the fraction of the run that a node has spent on the messages that it has served.
    pub fn utilization(&self, node: NodeId) -> Option<f64> {
        ratio(self.nodes[node.index()].busy_time.0, self.elapsed.0)
    }
}

/// Returns the requests per second that would saturate the busiest node, if `done` requests have kept
/// the nodes busy for these times.
pub fn capacity(done: u64, busy_times: impl Iterator<Item = Micros>) -> Option<f64> {
    per_second(done, busy_times.max()?)
}

fn ratio(numerator: u64, denominator: u64) -> Option<f64> {
    (denominator > 0).then(|| numerator as f64 / denominator as f64)
}

fn per_second(count: u64, time: Micros) -> Option<f64> {
    ratio(count * 1_000_000, time.0)
}

/// Counts the requests that were answered `done`.
#[derive(Clone, Debug, Default)]
pub(crate) struct DoneRequests {
    count: u64,
    total_latency: Micros,
    /// The start and the count of each recent interval in which a request was done, oldest first.
    recent: VecDeque<(Micros, u64)>,
}

impl DoneRequests {
    pub(crate) fn record(&mut self, invoked_at: Micros, now: Micros) {
        self.count += 1;
        self.total_latency = self
            .total_latency
            .saturating_add(now.saturating_sub(invoked_at));
        let interval = interval_start(now);
        match self.recent.back_mut() {
            Some((last, count)) if *last == interval => *count += 1,
            _ => self.recent.push_back((interval, 1)),
        }
        if self.recent.len() as u64 > RECENT_INTERVALS + 1 {
            self.recent.pop_front();
        }
    }

    fn recent_throughput(&self, now: Micros) -> Option<f64> {
        let window = recent_window(now);
        let counts = self.recent.iter().filter(|(at, _)| window.contains(at));
        let time = window.end.saturating_sub(window.start);
        per_second(counts.map(|(_, count)| count).sum(), time)
    }
}

/// The recent periods in which a node has been working, oldest first. The last may still go on.
#[derive(Clone, Debug, Default)]
pub(crate) struct BusyPeriods(VecDeque<Range<Micros>>);

impl BusyPeriods {
    /// Records that the node works from `now` to `until`, instead of what was planned after `now`.
    pub(crate) fn plan(&mut self, now: Micros, until: Micros) {
        match self.0.back_mut() {
            Some(last) if last.end >= now => last.end = until,
            _ if until > now => self.0.push_back(now..until),
            _ => {}
        }
        let start = recent_window(now).start;
        let expired = self.0.partition_point(|period| period.end < start);
        self.0.drain(..expired);
    }

    pub(crate) fn recent_utilization(&self, now: Micros) -> Option<f64> {
        let Range { start, end } = recent_window(now);
        let overlap = |period: &Range<Micros>| {
            period
                .end
                .min(end)
                .saturating_sub(period.start.max(start))
                .0
        };
        ratio(self.0.iter().map(overlap).sum(), end.0 - start.0)
    }
}

/// Returns the time that the recent figures cover. It moves in whole intervals, so that a figure
/// stays on screen long enough to be read.
fn recent_window(now: Micros) -> Range<Micros> {
    let end = interval_start(now);
    end.saturating_sub(Micros(RECENT_INTERVALS * INTERVAL.0))..end
}

fn interval_start(at: Micros) -> Micros {
    Micros(at.0 - at.0 % INTERVAL.0)
}

impl<P: Protocol> World<P> {
    /// Returns the work done so far.
    pub fn load(&self) -> Load {
        self.load_at(self.now)
    }

    /// Returns the work done by `now`, which lies between the last event and the next.
    pub fn load_at(&self, now: Micros) -> Load {
        Load {
            elapsed: now,
            done: self.done.count,
            total_latency: self.done.total_latency,
            recent_throughput: self.done.recent_throughput(now),
            nodes: self
                .nodes
                .iter()
                .map(|node| node.service.load_at(now))
                .collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recent_throughput_covers_the_last_second() {
        let mut done = DoneRequests::default();
        assert_eq!(done.recent_throughput(Micros::ZERO), None);
        for millis in (0..3_000).step_by(10) {
            done.record(Micros::ZERO, Micros::from_millis(millis));
        }
        let rate_at = |millis| done.recent_throughput(Micros::from_millis(millis));
        assert_eq!(rate_at(2_999), Some(100.0));
        assert_eq!(rate_at(3_500), Some(50.0));
        assert_eq!(rate_at(4_000), Some(0.0));
    }

    #[test]
    fn recent_utilization_leaves_out_interrupted_work() {
        let mut periods = BusyPeriods::default();
        let ms = Micros::from_millis;
        periods.plan(ms(0), ms(200));
        periods.plan(ms(500), ms(5_000));
        assert_eq!(periods.recent_utilization(ms(1_000)), Some(0.7));
        periods.plan(ms(1_000), ms(1_000));
        assert_eq!(periods.recent_utilization(ms(1_750)), Some(0.25));
    }
}
