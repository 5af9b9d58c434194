//! Tests of quorum inference and of the views of a running program.

use quorate_python::introspect::PendingRpc;
use quorate_python::value::{Packet, Val, str_value};
use quorate_python::vm::{Caller, DurableState, Vm, VmOutput, VolatileState, WaitState};

use super::Cluster;

const NODES: u8 = 5;

/// Method bodies that wait for replies, each with the number of replies needed before any remote
/// node has replied. `None` if that cannot be inferred.
const QUORUM_CASES: &[(&str, Option<u32>)] = &[
    (
        "
for count, reply in enumerate(ask(others).ok(), start=1):
    if count == majority:
        return True",
        Some(3),
    ),
    (
        "
acks = []
for index, reply in enumerate(ask(others).ok()):
    acks.append(reply)
    if index >= 1:
        return acks",
        Some(2),
    ),
    (
        "
acks = 0
for reply in ask(others).ok():
    acks += 1
    if acks > len(nodes) / 2:
        return True",
        Some(3),
    ),
    (
        "
votes = 1
for yes in ask(others, within=200).ok():
    if yes:
        votes += 1
    if votes >= majority and self.id == 1:
        return True",
        Some(2),
    ),
    (
        "
acks = []
for reply in ask(nodes).ok():
    if reply is not None:
        acks.append(reply)
        if len(acks) >= len(nodes) // 2 + 1:
            break",
        Some(2),
    ),
    (
        "
acks = 1
for reply in ask(others).ok():
    acks += 1
    if acks == len(nodes):
        return True",
        Some(4),
    ),
    (
        "
for reply in ask(others).ok():
    if not reply:
        return False
return True",
        Some(4),
    ),
    (
        "
acks = []
for reply in ask(others).ok():
    if reply is False:
        return False
    acks.append(reply)
    if len(acks) >= 2:
        return acks",
        Some(2),
    ),
    (
        "
for reply in ask(others).ok():
    if reply:
        return True",
        Some(1),
    ),
    ("return all(ask(others).ok())", Some(4)),
    ("return any(yes for yes in ask(others).ok())", Some(1)),
    ("return [reply for reply in ask(others).ok()]", Some(4)),
    (
        "
votes = ask(others).ok()
return max(votes)",
        Some(4),
    ),
    ("return ask(others).ok()", Some(4)),
    ("return others[0].ok()", Some(1)),
    (
        "
acks = 0
for reply in ask(others).ok():
    if acks >= 2:
        return True
    acks += 1",
        None,
    ),
    (
        "
acks = 0
for reply in ask(others).ok():
    acks += 2
    if acks > len(nodes) / 2:
        return True",
        None,
    ),
    (
        "
acks = []
for reply in ask(others).ok():
    acks.append(reply)
    acks.extend([1])
    if len(acks) > 3:
        return True",
        None,
    ),
    (
        "
acks = 0
for reply in ask(others).ok():
    acks += 1
    if acks > self.id:
        return True",
        None,
    ),
    (
        "
majority = 2
acks = 0
for reply in ask(others).ok():
    acks += 1
    if acks >= majority:
        return True",
        Some(2),
    ),
    (
        "
servers = list(others)
acks = 0
for reply in ask(servers).ok():
    acks += 1
    if acks > len(servers) // 2:
        return True",
        Some(3),
    ),
    (
        "
acks = 3
for reply in ask(others).ok():
    acks += 1
    if acks > 2 and reply == 'never':
        return True",
        None,
    ),
    (
        "
needed = 1
acks = 0
for reply in ask(others).ok():
    acks += 1
    needed += 1
    if acks > needed:
        return True",
        None,
    ),
];

/// The first node of a cluster, driven manually.
struct TestNode {
    cluster: Cluster,
    disk: DurableState,
    memory: VolatileState,
    /// The id of the last RPC that it sent.
    call_id: Option<u32>,
}

impl TestNode {
    fn step(&mut self, work: impl FnOnce(&mut Vm<'_>)) {
        let memory = std::mem::take(&mut self.memory);
        let program = &self.cluster.program;
        let mut vm = Vm::resume(program, 0, NODES, &mut self.disk, memory);
        work(&mut vm);
        let (memory, outputs) = vm.finish(&mut self.disk);
        self.memory = memory;
        for output in outputs {
            if let VmOutput::Call { call_id, .. } = output {
                self.call_id = Some(call_id);
            }
        }
    }

    fn pending_rpc(&self) -> Option<PendingRpc<'_>> {
        let pending = self
            .memory
            .pending_rpcs(&self.cluster.program, &self.disk, 0, NODES);
        pending.into_iter().next()
    }

    fn missing(&self) -> Option<u32> {
        self.pending_rpc()?.missing
    }
}

/// Returns a node that has just been called with `body` as its `write` method.
fn waiting_node(body: &str) -> TestNode {
    let body = body.trim().replace('\n', "\n        ");
    let program = format!(
        "class Node:\n    def write(self, key):\n        {body}\n    def ok(self): return True\n"
    );
    let cluster = Cluster::start(&program, NODES);
    let mut node = TestNode {
        disk: cluster.disks[0].clone(),
        memory: cluster.memories[0].clone(),
        cluster,
        call_id: None,
    };
    let method = node
        .cluster
        .program
        .symbol("write")
        .expect("the program defines write");
    let payload = Packet {
        heap: Vec::new(),
        vals: vec![str_value("x")],
    };
    node.step(|vm| vm.call(method, payload, Caller::Client(0, 0)));
    node
}

#[test]
fn inferred_quorum_matches_replies_needed() {
    for (body, expected) in QUORUM_CASES {
        let mut node = waiting_node(body);
        assert_eq!(node.missing(), *expected, "{body}");
        let call_id = node.call_id.expect("an RPC was sent");
        // Each reply reduces the count by one, and the method finishes when it reaches zero.
        for (sender, remaining) in (1..NODES).zip((0..expected.unwrap_or(0)).rev()) {
            let vals = vec![Val::Bool(true)];
            let heap = Vec::new();
            node.step(|vm| vm.on_reply(sender, call_id, Packet { heap, vals }));
            let is_waiting = !node.memory.coroutines.is_empty();
            assert_eq!(
                is_waiting,
                remaining > 0,
                "{body}: {remaining} replies remaining"
            );
            assert_eq!(
                node.missing(),
                (remaining > 0).then_some(remaining),
                "{body}"
            );
        }
        assert_eq!(node.disk.error, None, "{body}");
    }
}

#[test]
fn coroutine_view_shows_line_and_locals() {
    let node = waiting_node(
        "
votes = 1
for reply in ask(others).ok():
    votes += 1
sleep(100)
print(key, votes)",
    );
    let coroutines = node
        .memory
        .coroutine_views(&node.cluster.program, &node.disk);
    let [write] = &coroutines[..] else {
        panic!("expected one coroutine: {coroutines:?}");
    };
    assert_eq!(
        (write.method, write.line, write.wait),
        ("write", 4, WaitState::Replies)
    );
    let locals = [("key", "x"), ("votes", "1")].map(|(name, val)| (name, val.to_owned()));
    assert_eq!(write.locals, locals);
}

#[test]
fn printing_does_not_affect_state_equality() {
    let [silent, printing] = ["pass", "print(key)"].map(waiting_node);
    assert_ne!(silent.memory.last_printed, printing.memory.last_printed);
    assert_eq!(silent.memory, printing.memory);
}

/// The UI must show a reply as a vote exactly if the program counts it, including a reply of
/// `None`.
#[test]
fn reply_filter_matches_program_behavior() {
    for (body, expected) in QUORUM_CASES {
        for reply in [Val::None, Val::Bool(true)] {
            let mut node = waiting_node(body);
            let call_id = node.call_id.expect("an RPC was sent");
            let vals = vec![reply.clone()];
            let heap = Vec::new();
            node.step(|vm| vm.on_reply(1, call_id, Packet { heap, vals }));
            let (Some(before), Some(remaining)) = (expected, node.missing()) else {
                continue;
            };
            let filter = node.pending_rpc().expect("an RPC is pending").filter;
            let is_truthy = reply == Val::Bool(true);
            assert_eq!(
                filter.accepts(&reply, is_truthy),
                remaining < *before,
                "{body}: {reply:?}"
            );
        }
    }
}
