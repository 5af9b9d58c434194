//! Picks the requests that the status reports.

use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::op::{Command, RequestId, Response};
use quorate_protocol_api::MessageBody;
use quorate_sim::action::Action;

use crate::{Fate, RequestState, Run};

/// How many of the most recent requests are considered.
const MAX_CANDIDATES: usize = 32;

impl Run {
    /// Returns the latest request and at most one more: the latest on another side of a partition,
    /// or else one that overlaps it. A read that has succeeded is reported only if there is no
    /// write to report, or if it has missed that write.
    pub fn reported_requests(&self) -> Vec<RequestState> {
        let newest_first = self.requests().rev().take(MAX_CANDIDATES).enumerate();
        let mut candidates = newest_first
            // A loss is news only until the next request; see `newly_lost_write`.
            .take_while(|(age, request)| *age == 0 || request.write_fate() != Some(Fate::Lost))
            .filter(|(age, request)| match request.answered {
                _ if request.command.is_write() => true,
                Some((_, response)) => *age == 0 && !matches!(response, Response::Done { .. }),
                None => true,
            })
            .map(|(_, request)| request);
        let Some(latest) = candidates.next() else {
            return self.requests().next_back().into_iter().collect();
        };
        let newest = self.requests().next_back();
        if let Some(read) = newest.filter(|read| has_missed(read, &latest)) {
            return vec![read, latest];
        }
        let earlier: Vec<RequestState> = candidates.collect();
        let overlapping = || earlier.iter().find(|request| overlaps(request, &latest));
        let other = self
            .across_partition(&latest, &earlier)
            .or_else(overlapping);
        [latest].into_iter().chain(other.copied()).collect()
    }

    /// Returns the write that was lost last, unless a request has been made since.
    pub fn newly_lost_write(&self) -> Option<RequestState> {
        let last_invocation = self.requests().next_back()?.invoke_step;
        let id = self.last_lost_write()?;
        let is_new = self.fate(id)?.since_step > last_invocation;
        is_new.then(|| self.request(id))?
    }

    /// If `request` was made during a partition that has healed since, returns the last write that
    /// another client made during that partition.
    pub fn rival_before_heal(&self, request: &RequestState) -> Option<RequestState> {
        let since = self.partition_start(request.invoked_at)?;
        if self.partition_start(self.position().at).is_some() {
            return None;
        }
        let newest_first = self.requests().rev().take(MAX_CANDIDATES);
        newest_first
            .skip_while(|other| other.id != request.id)
            .take_while(|other| other.invoked_at >= since)
            .take_while(|other| other.write_fate() != Some(Fate::Lost))
            .find(|other| other.id.client != request.id.client && other.command.is_write())
    }

    /// If `latest` was made during a partition, returns the first of `earlier` that was made on
    /// another side. Once the partition has healed, a different fate tells the sides apart.
    fn across_partition<'a>(
        &self,
        latest: &RequestState,
        earlier: &'a [RequestState],
    ) -> Option<&'a RequestState> {
        let since = self.partition_start(latest.invoked_at)?;
        let mut during = earlier
            .iter()
            .take_while(|request| request.invoked_at >= since);
        let components = self.components();
        if components.len() > 1 {
            let side = self.side_of(latest, &components);
            during.find(|request| self.side_of(request, &components) != side)
        } else {
            during.find(|request| request.write_fate() != latest.write_fate())
        }
    }

    /// Returns when links were last cut at or before `at`, unless they were healed in between.
    fn partition_start(&self, at: Micros) -> Option<Micros> {
        let executed = self.schedule()[..self.cursor.next_action_index].iter();
        let mut earlier = executed.rev().skip_while(|entry| entry.at > at);
        let last_change = earlier.find_map(|entry| match entry.action {
            Action::Partition(_) | Action::Isolate(_) | Action::Cut { .. } => Some(Some(entry.at)),
            Action::HealAll => Some(None),
            _ => None,
        });
        last_change.flatten()
    }

    /// Returns the index of the network component in which a request is or was handled.
    pub fn side_of(&self, request: &RequestState, components: &[NodeSet]) -> usize {
        let side = self.handling_node(request).and_then(|node| {
            let mut components = components.iter();
            components.position(|component| component.contains(node))
        });
        side.unwrap_or_default()
    }

    /// Returns whether a copy of a request is on its way from its client to a node.
    pub fn is_request_in_flight(&self, id: RequestId) -> bool {
        let mut bodies = self.cursor.world.in_flight().map(|message| &message.body);
        bodies.any(|body| matches!(body, MessageBody::Request { id: sent, .. } if *sent == id))
    }

    /// Returns the node at which a request is or was handled.
    pub fn handling_node(&self, request: &RequestState) -> Option<NodeId> {
        let (world, id) = (&self.cursor.world, request.id);
        let pending = world.clients[id.client.index()].client.pending;
        let contacted = pending
            .filter(|pending| pending.id == id)
            .map(|pending| pending.node);
        let collector = || Some(self.tally_for(id)?.tally.collector);
        let responder = || {
            let response = self.trace().message(self.response_message_for(id)?.0)?;
            response.key.from.node()
        };
        let position = world.network.client_position(id.client);
        position.or(contacted).or_else(responder).or_else(collector)
    }
}

/// Returns whether `earlier` had not ended when `latest` was made, or has met its fate since.
fn overlaps(earlier: &RequestState, latest: &RequestState) -> bool {
    let was_open = earlier
        .answered
        .is_none_or(|(at, _)| at > latest.invoked_at);
    was_open
        || earlier
            .fate
            .is_some_and(|write| write.since > latest.invoked_at)
}

/// Returns whether `read` began after `write` was acknowledged, but returned another value.
fn has_missed(read: &RequestState, write: &RequestState) -> bool {
    let (Command::Write { key, value }, Some((acknowledged_at, Response::Done { .. }))) =
        (write.command, write.answered)
    else {
        return false;
    };
    read.command == Command::Read { key }
        && read.invoked_at >= acknowledged_at
        && matches!(read.answered, Some((_, Response::Done { value: seen })) if seen != Some(value))
}
