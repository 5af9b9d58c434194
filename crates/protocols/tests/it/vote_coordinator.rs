//! Single-step tests of coordinator voting.

use quorate_core::ids::{ClientId, Micros};
use quorate_core::op::{Command, Key, RequestId};
use quorate_protocol_api::quorum::Threshold;
use quorate_protocol_api::{Input, Output, ProtocolEvent};
use quorate_protocols::common::LogLimits;
use quorate_protocols::vote::coordinator::{CoordinatorVote, Message, Timer, Volatile};
use quorate_protocols::vote::{Config, Defects, Mode};

use crate::single_node::TestNode;

/// Creates one node of a five-node cluster.
fn node(me: u8) -> TestNode<CoordinatorVote> {
    let config = Config {
        mode: Mode::Coordinator,
        nodes: 5,
        threshold: Threshold::Majority,
        defects: Defects::default(),
        timeout: Micros::from_millis(250),
        give_up_timeout: None,
        limits: LogLimits::default(),
    };
    TestNode::new(me, CoordinatorVote { settings: config })
}

impl TestNode<CoordinatorVote> {
    fn request(&mut self, number: u32) -> &mut TestNode<CoordinatorVote> {
        let id = RequestId {
            client: ClientId(0),
            number,
        };
        let command = Command::Write {
            key: Key(0),
            value: number * 10,
        };
        self.step(Input::Request {
            id,
            command,
            replicas: None,
        })
    }

    fn has_decided(&self) -> bool {
        self.outputs
            .iter()
            .any(|output| matches!(output, Output::Event(ProtocolEvent::Decided { .. })))
    }

    fn is_coordinator(&self) -> bool {
        matches!(self.volatile, Volatile::Coordinator { .. })
    }
}

fn vote_granted(term: u32) -> Message {
    Message::VoteGranted {
        term,
        snapshot: None,
        entries: Vec::new(),
    }
}

#[test]
fn three_distinct_votes_of_five_commit() {
    let mut coordinator = node(0);
    let before = coordinator.durable.clone();
    assert_ne!(
        coordinator.request(1).durable,
        before,
        "its vote is durable"
    );
    let vote = Message::Vote { term: 1, slot: 0 };
    assert!(!coordinator.receive(1, vote.clone()).has_decided());
    assert!(
        !coordinator.receive(1, vote.clone()).has_decided(),
        "a duplicate vote does not count"
    );
    assert!(coordinator.receive(2, vote).has_decided());
}

#[test]
fn vote_from_earlier_term_is_ignored() {
    let mut node = node(0);
    node.request(1);
    // Node 1 starts term 2. Node 0 then wins term 3 and proposes the same slot again.
    node.receive(
        1,
        Message::RequestVote {
            term: 2,
            from_slot: 0,
        },
    );
    assert!(!node.is_coordinator());
    node.step(Input::Timeout(Timer::Election));
    node.receive(1, vote_granted(3));
    assert!(node.receive(2, vote_granted(3)).is_coordinator());
    // Delayed votes from term 1 belong to the earlier proposal.
    node.receive(3, Message::Vote { term: 1, slot: 0 });
    assert!(
        !node
            .receive(4, Message::Vote { term: 1, slot: 0 })
            .has_decided()
    );
    node.receive(3, Message::Vote { term: 3, slot: 0 });
    assert!(
        node.receive(4, Message::Vote { term: 3, slot: 0 })
            .has_decided()
    );
}

#[test]
fn rejection_from_earlier_term_is_not_counted() {
    let mut node = node(1);
    node.step(Input::Timeout(Timer::Election));
    node.step(Input::Timeout(Timer::Election));
    node.receive(2, Message::Reject { term: 2 });
    node.receive(3, Message::Reject { term: 3 });
    let Volatile::Candidate { rejected_by, .. } = node.volatile else {
        panic!("the election is still open");
    };
    assert_eq!(rejected_by.len(), 1);
}

#[test]
fn node_votes_for_one_candidate_per_term() {
    let mut voter = node(4);
    let request = Message::RequestVote {
        term: 2,
        from_slot: 0,
    };
    let before = voter.durable.clone();
    voter.receive(1, request.clone());
    assert_ne!(voter.durable, before, "its vote is durable");
    assert!(voter.has_sent(&vote_granted(2)));
    assert!(
        voter
            .receive(2, request.clone())
            .has_sent(&Message::Reject { term: 2 })
    );
    assert!(
        voter.receive(1, request).has_sent(&vote_granted(2)),
        "a repeated request is granted again"
    );
    assert!(
        voter
            .receive(
                2,
                Message::RequestVote {
                    term: 1,
                    from_slot: 0
                }
            )
            .has_sent(&Message::Reject { term: 2 })
    );
}

#[test]
fn stale_coordinator_is_rejected_and_steps_down() {
    let mut voter = node(4);
    voter.receive(
        1,
        Message::RequestVote {
            term: 2,
            from_slot: 0,
        },
    );
    let log_command = quorate_core::op::LogCommand::NOOP;
    let proposal = Message::Propose {
        term: 1,
        slot: 0,
        log_command,
    };
    assert!(
        voter
            .receive(0, proposal)
            .has_sent(&Message::Reject { term: 2 })
    );
    assert!(voter.durable.log.get(0).is_none());
    let mut coordinator = node(0);
    assert!(
        !coordinator
            .receive(4, Message::Reject { term: 2 })
            .is_coordinator()
    );
}

#[test]
fn new_coordinator_proposes_value_with_latest_term() {
    let mut old_coordinator = node(0);
    old_coordinator.request(1);
    let older = *old_coordinator
        .durable
        .log
        .get(0)
        .expect("the primary has voted");
    let mut newer = older;
    newer.ballot = 2;
    newer.log_command.command = Command::Write {
        key: Key(0),
        value: 99,
    };
    let mut node = node(1);
    node.durable.current_term = 2;
    node.step(Input::Timeout(Timer::Election));
    node.receive(
        2,
        Message::VoteGranted {
            term: 3,
            snapshot: None,
            entries: vec![(0, older)],
        },
    );
    node.receive(
        3,
        Message::VoteGranted {
            term: 3,
            snapshot: None,
            entries: vec![(0, newer)],
        },
    );
    assert!(node.is_coordinator());
    assert!(node.has_sent(&Message::Propose {
        term: 3,
        slot: 0,
        log_command: newer.log_command
    }));
}
