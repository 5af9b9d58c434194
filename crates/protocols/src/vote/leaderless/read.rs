//! Reads in leaderless mode: one round of queries, without a write-back.
//!
//! The collector returns the newest decided value among the replies of a quorum, once no write is
//! [in doubt](quorate_protocol_api::doubt). No newer write can have been decided before the read
//! began. A reply from its proposer, or from a node that knows its slot to be closed, would have had
//! the value. Otherwise, each of its voters has either not replied or reported the vote, so the write
//! would be in doubt.

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Key, RequestId, Response};
use quorate_protocol_api::doubt::{KeyReport, KeyReports};
use quorate_protocol_api::tally::TallyOutcome;

use super::{LeaderlessVote, Message, PendingRead, Timer};
use crate::common::StepContext;
use crate::vote::rules;

impl StepContext<'_, LeaderlessVote> {
    pub(super) fn on_read(&mut self, id: RequestId, key: Key) {
        let reads = &self.volatile.reads;
        if let Some(index) = reads.iter().position(|read| read.id.client == id.client) {
            if reads[index].id.number >= id.number {
                return; // a retry, or a request that the client has moved on from
            }
            self.end_read(index, TallyOutcome::Abandoned);
        }
        self.start_give_up_timer(id);
        self.volatile.reads.push(PendingRead {
            id,
            key,
            replies: KeyReports::default(),
            retries: 0,
        });
        self.query(self.volatile.reads.len() - 1);
    }

    /// Asks the nodes that have not replied. While a write is in doubt, asks all nodes, since any of
    /// them may have learned more.
    fn query(&mut self, index: usize) {
        let read = &self.volatile.reads[index];
        let id = read.id;
        let key = read.key;
        let replied = read.replies.nodes();
        let mut targets = NodeSet::all(self.config.settings.nodes).without(self.me);
        if replied.len() < self.config.settings.quorum_size() {
            targets = targets.difference(replied);
        }
        for to in targets.iter() {
            self.out.send(to, Message::Query { id, key });
        }
        self.out
            .set_timer(Timer::Query(id), self.config.retransmit_delay(read.retries));
        self.on_query_reply(self.me, id, self.config.report(self.durable, key));
    }

    pub(super) fn on_query(&mut self, from: NodeId, id: RequestId, key: Key) {
        let report = Box::new(self.config.report(self.durable, key));
        self.out.send(from, Message::QueryReply { id, report });
    }

    pub(super) fn on_query_reply(&mut self, from: NodeId, id: RequestId, report: KeyReport) {
        let Some(index) = self.find_read(id) else {
            return;
        };
        let replies = &mut self.volatile.reads[index].replies;
        replies.0.insert(from, report);
        let has_quorum = rules::has_read_quorum(self.out, &self.config.settings, replies.nodes());
        let is_certain = rules::is_no_write_in_doubt(self.out, replies.write_in_doubt(self.config));
        if has_quorum && is_certain {
            let value = replies.newest().map(|newest| newest.value);
            self.end_read(index, TallyOutcome::Reached);
            self.out.respond(id, Response::Done { value });
        } else {
            self.report_replies(index, TallyOutcome::InDoubt.when(has_quorum));
        }
    }

    pub(super) fn on_query_timeout(&mut self, id: RequestId) {
        if let Some(index) = self.find_read(id) {
            let read = &mut self.volatile.reads[index];
            read.retries = read.retries.saturating_add(1);
            self.query(index);
        }
    }

    /// Answers "failed" to a read, if it is pending.
    pub(super) fn fail_read(&mut self, id: RequestId) {
        if let Some(index) = self.find_read(id) {
            self.end_read(index, TallyOutcome::Abandoned);
            self.out.respond(id, Response::Failed);
        }
    }

    fn end_read(&mut self, index: usize, outcome: TallyOutcome) {
        self.report_replies(index, outcome);
        let id = self.volatile.reads.remove(index).id;
        self.out.cancel_timer(Timer::Query(id));
        self.cancel_give_up_timer(id);
    }

    fn find_read(&self, id: RequestId) -> Option<usize> {
        self.volatile.reads.iter().position(|read| read.id == id)
    }
}
