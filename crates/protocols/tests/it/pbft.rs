//! Single-step tests of PBFT.

use quorate_core::ids::ClientId;
use quorate_core::op::{Command, Key, LogCommand, RequestId};
use quorate_protocol_api::Output;
use quorate_protocols::pbft::{Defects, Message, Pbft};

use crate::single_node::TestNode;

impl TestNode<Pbft> {
    fn has_replied(&self) -> bool {
        let mut outputs = self.outputs.iter();
        outputs.any(|output| matches!(output, Output::Respond { .. }))
    }
}

/// *committed-local* in §4.2 of the paper.
#[test]
fn quorum_of_commits_executes_a_request_only_once_it_is_prepared() {
    let pbft = Pbft {
        f: 1,
        retained_slots: 8,
        defects: Defects::default(),
        replies_early: false,
    };
    let mut backup = TestNode::new(3, pbft);
    let (view, slot) = (backup.durable.view, 0);
    let log_command = LogCommand {
        request: Some(RequestId {
            client: ClientId(0),
            number: 1,
        }),
        command: Command::Write {
            key: Key(0),
            value: 7,
        },
    };
    for from in 0..3 {
        let commit = Message::Commit {
            view,
            slot,
            log_command,
        };
        assert!(!backup.receive(from, commit).has_replied());
    }
    let pre_prepare = Message::PrePrepare {
        view,
        slot,
        log_command,
    };
    assert!(!backup.receive(0, pre_prepare).has_replied());
    let prepare = Message::Prepare {
        view,
        slot,
        log_command,
    };
    assert!(backup.receive(1, prepare).has_replied());
}
