//! Single-step tests of coordinator voting.

use quorate_core::ids::{ClientId, Micros};
use quorate_core::op::{Command, Key, RequestId};
use quorate_protocols::common::quorum::Threshold;
use quorate_protocols::vote::coordinator::{Message, PrimaryVote, Timer, Volatile};
use quorate_protocols::vote::{Broken, Config, Mode};
use quorate_protocols::{Input, Note, Output};

use crate::single_node::Node;

/// Creates one node of a five-node cluster.
fn node(me: u8) -> Node<PrimaryVote> {
    let config = Config {
        mode: Mode::Coordinator,
        nodes: 5,
        threshold: Threshold::Majority,
        broken: Broken::default(),
        patience: Micros::from_millis(250),
    };
    Node::new(me, PrimaryVote(config))
}

impl Node<PrimaryVote> {
    fn request(&mut self, number: u32) -> &mut Node<PrimaryVote> {
        let id = RequestId {
            client: ClientId(0),
            number,
        };
        let command = Command::Write {
            key: Key(0),
            value: number * 10,
        };
        self.input(Input::Request { id, command })
    }

    fn has_decided(&self) -> bool {
        self.said
            .iter()
            .any(|output| matches!(output, Output::Note(Note::Decided { .. })))
    }

    /// Returns whether the most recent step persisted its state before sending its first message.
    fn wrote_before_it_spoke(&self) -> bool {
        let wrote = self
            .said
            .iter()
            .position(|o| matches!(o, Output::Persisted));
        let spoke = self
            .said
            .iter()
            .position(|o| matches!(o, Output::Send { .. }));
        matches!((wrote, spoke), (Some(wrote), Some(spoke)) if wrote < spoke)
    }

    fn leads(&self) -> bool {
        matches!(self.volatile, Volatile::Primary { .. })
    }
}

fn support(term: u32) -> Message {
    Message::Support {
        term,
        snapshot: None,
        entries: Vec::new(),
    }
}

#[test]
fn three_votes_of_five_commit_and_each_counts_once() {
    let mut primary = node(0);
    assert!(primary.request(1).wrote_before_it_spoke());
    let yes = Message::Yes { term: 1, slot: 0 };
    assert!(!primary.hear(1, yes.clone()).has_decided());
    assert!(
        !primary.hear(1, yes.clone()).has_decided(),
        "a duplicate vote does not count"
    );
    assert!(primary.hear(2, yes).has_decided());
}

#[test]
fn a_vote_of_an_earlier_term_does_not_count() {
    let mut node = node(0);
    node.request(1);
    // Node 1 starts term 2. Node 0 then wins term 3 and proposes the same slot again.
    node.hear(1, Message::Elect { term: 2, from: 0 });
    assert!(!node.leads());
    node.input(Input::Timeout(Timer::Election));
    node.hear(1, support(3));
    assert!(node.hear(2, support(3)).leads());
    // Delayed votes from term 1 belong to the earlier proposal.
    node.hear(3, Message::Yes { term: 1, slot: 0 });
    assert!(
        !node
            .hear(4, Message::Yes { term: 1, slot: 0 })
            .has_decided()
    );
    node.hear(3, Message::Yes { term: 3, slot: 0 });
    assert!(
        node.hear(4, Message::Yes { term: 3, slot: 0 })
            .has_decided()
    );
}

#[test]
fn one_candidate_a_term_is_supported() {
    let mut voter = node(4);
    let elect = Message::Elect { term: 2, from: 0 };
    assert!(voter.hear(1, elect.clone()).wrote_before_it_spoke());
    assert!(voter.says(&support(2)));
    assert!(
        voter
            .hear(2, elect.clone())
            .says(&Message::Refuse { term: 2 })
    );
    assert!(
        voter.hear(1, elect).says(&support(2)),
        "a repeated request is granted again"
    );
    assert!(
        voter
            .hear(2, Message::Elect { term: 1, from: 0 })
            .says(&Message::Refuse { term: 2 })
    );
}

#[test]
fn a_primary_of_a_past_term_is_told_so_and_gets_no_vote() {
    let mut voter = node(4);
    voter.hear(1, Message::Elect { term: 2, from: 0 });
    let decree = quorate_core::op::Decree::GAP;
    let ask = Message::Ask {
        term: 1,
        slot: 0,
        decree,
    };
    assert!(voter.hear(0, ask).says(&Message::Refuse { term: 2 }));
    assert!(voter.durable.log.get(0).is_none());
    let mut primary = node(0);
    assert!(!primary.hear(4, Message::Refuse { term: 2 }).leads());
}

#[test]
fn a_new_primary_proposes_the_latest_vote_it_was_told_of() {
    let mut old = node(0);
    old.request(1);
    let early = *old.durable.log.get(0).expect("the primary has voted");
    let mut late = early;
    late.ballot = 2;
    late.decree.command = Command::Write {
        key: Key(0),
        value: 99,
    };
    let mut node = node(1);
    node.durable.term = 2;
    node.input(Input::Timeout(Timer::Election));
    node.hear(
        2,
        Message::Support {
            term: 3,
            snapshot: None,
            entries: vec![(0, early)],
        },
    );
    node.hear(
        3,
        Message::Support {
            term: 3,
            snapshot: None,
            entries: vec![(0, late)],
        },
    );
    assert!(node.leads());
    assert!(node.says(&Message::Ask {
        term: 3,
        slot: 0,
        decree: late.decree
    }));
}
