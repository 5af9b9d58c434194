//! Single-step tests of PBFT.

use quorate_core::ids::{ClientId, NodeSet};
use quorate_core::op::{Command, Key, LogCommand, RequestId};
use quorate_protocol_api::Output;
use quorate_protocols::pbft::{Certificate, Defects, Message, Pbft, View, ViewChange};

use crate::single_node::TestNode;

const WRITE: LogCommand = LogCommand {
    request: Some(RequestId {
        client: ClientId(0),
        number: 1,
    }),
    command: Command::Write {
        key: Key(0),
        value: 7,
    },
};

impl TestNode<Pbft> {
    fn has_replied(&self) -> bool {
        let mut outputs = self.outputs.iter();
        outputs.any(|output| matches!(output, Output::Respond { .. }))
    }
}

fn backup() -> TestNode<Pbft> {
    let pbft = Pbft {
        f: 1,
        retained_slots: 8,
        defects: Defects::default(),
        replies_early: false,
    };
    TestNode::new(3, pbft)
}

fn pre_prepare(view: u32) -> Message {
    Message::PrePrepare {
        view: View(view),
        slot: 0,
        log_command: WRITE,
    }
}

fn prepare(view: u32) -> Message {
    Message::Prepare {
        view: View(view),
        slot: 0,
        log_command: WRITE,
    }
}

fn commit(view: u32) -> Message {
    Message::Commit {
        view: View(view),
        slot: 0,
        log_command: WRITE,
    }
}

/// Returns the NEW-VIEW for view 2, after the other replicas have prepared the write in view 1.
fn new_view() -> Message {
    let signers = NodeSet::all(3);
    let certificate = Certificate {
        view: View(1),
        log_command: WRITE,
        signers,
    };
    let view_change = ViewChange {
        view: View(2),
        checkpoint: 0,
        certificates: vec![(0, certificate)],
    };
    Message::NewView {
        view: View(2),
        view_change_quorum: signers
            .iter()
            .map(|node| (node, view_change.clone()))
            .collect(),
    }
}

/// *committed-local* in §4.2 of the paper.
#[test]
fn quorum_of_commits_executes_a_request_only_once_it_is_prepared() {
    let mut backup = backup();
    for from in 0..3 {
        assert!(!backup.receive(from, commit(1)).has_replied());
    }
    assert!(!backup.receive(0, pre_prepare(1)).has_replied());
    assert!(backup.receive(1, prepare(1)).has_replied());
}

/// §4.4 of the paper. The last COMMIT of the old view can arrive before or during the new one.
#[test]
fn new_view_repeats_both_phases_of_a_committed_request_but_not_its_execution() {
    let messages = [(1, commit(1)), (1, new_view()), (2, prepare(2))];
    for order in [[0, 1, 2], [0, 2, 1], [1, 0, 2], [2, 0, 1]] {
        let mut backup = backup();
        backup
            .receive(0, pre_prepare(1))
            .receive(1, prepare(1))
            .receive(0, commit(1));
        for (step, index) in order.into_iter().enumerate() {
            let (from, message) = &messages[index];
            backup.receive(*from, message.clone());
            assert_eq!(backup.has_replied(), *message == commit(1), "{order:?}");
            assert_eq!(
                backup.has_sent(&prepare(2)),
                *message == new_view(),
                "{order:?}"
            );
            assert_eq!(backup.has_sent(&commit(2)), step == 2, "{order:?}");
        }
        for (from, message) in [(0, prepare(2)), (1, commit(2)), (2, commit(2))] {
            assert!(backup.receive(from, message).outputs.is_empty());
        }
        // A state transfer needs the certificate that proves the commit.
        let certificate = backup.durable.slot_votes[&0].certificate;
        assert_eq!(
            certificate.map(|certificate| certificate.view),
            Some(View(1))
        );
    }
}
