//! Single-step tests of Zab.

use quorate_core::op::LogCommand;
use quorate_protocol_api::Input;
use quorate_protocols::zab::{Defects, Entry, Message, MessageBody, ReadMode, Timer, Zab};

use crate::single_node::TestNode;

const ZAB: Zab = Zab {
    nodes: 3,
    observers: 0,
    read_mode: ReadMode::Local,
    sessions: true,
    defects: Defects {
        skip_sync: false,
        ignore_zxid: false,
    },
};
const LEADER: u8 = 2;

fn message(epoch: u32, body: MessageBody) -> Message {
    Message {
        epoch,
        epoch_start: 0,
        body,
    }
}

/// Returns the NEWLEADER message of the first epoch.
fn new_leader() -> MessageBody {
    let mut leader = TestNode::new(LEADER, ZAB);
    leader.receive(0, message(0, MessageBody::CurrentEpoch));
    leader.receive(0, message(1, MessageBody::AckEpoch((0, 0))));
    MessageBody::NewLeader(Box::new(leader.durable.log))
}

fn follower() -> TestNode<Zab> {
    let mut server = TestNode::new(0, ZAB);
    server.receive(LEADER, message(1, MessageBody::NewEpoch));
    server.receive(LEADER, message(1, new_leader()));
    server
}

/// The guards `IsFollower` and `IsMyLeader` in ZooKeeper's `Zab.tla`.
#[test]
fn only_a_follower_of_the_sender_acknowledges_or_commits() {
    let entry = Entry {
        term: 1,
        log_command: LogCommand::NOOP,
        extra: 0,
    };
    for body in [
        MessageBody::Propose(1, entry),
        new_leader(),
        MessageBody::Commit(1),
    ] {
        let reacts = |server: &mut TestNode<Zab>, from| {
            server.receive(from, message(1, body.clone()));
            !server.outputs.is_empty()
        };
        assert!(reacts(&mut follower(), LEADER), "{body:?}");
        assert!(!reacts(follower().restart(), LEADER), "{body:?}");
        let timeout = Input::Timeout(Timer::Liveness);
        assert!(!reacts(follower().step(timeout), LEADER), "{body:?}");
        assert!(!reacts(&mut follower(), 1), "{body:?}");
    }
}
