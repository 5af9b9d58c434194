//! Tests of the views of a running program.

use quorate_python::value::{Packet, str_value};
use quorate_python::vm::{Caller, DurableState, Vm, VolatileState, WaitState};

use super::Cluster;

const NODES: u8 = 5;

/// The first node of a cluster, driven manually.
struct TestNode {
    cluster: Cluster,
    disk: DurableState,
    memory: VolatileState,
}

impl TestNode {
    fn step(&mut self, work: impl FnOnce(&mut Vm<'_>)) {
        let memory = std::mem::take(&mut self.memory);
        let program = &self.cluster.program;
        let mut vm = Vm::resume(program, 0, NODES, &mut self.disk, memory);
        work(&mut vm);
        let (memory, _) = vm.finish(&mut self.disk);
        self.memory = memory;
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
fn memory_from_before_a_disk_loss_is_not_shown() {
    let node = waiting_node(
        "log = self.disk.setdefault('log', [])\nnew = [key]\nsleep(100)\nprint(log, new)",
    );
    let program = &node.cluster.program;
    let empty_disk = DurableState::default();
    assert_eq!(node.memory.coroutine_views(program, &node.disk).len(), 1);
    assert!(node.memory.coroutine_views(program, &empty_disk).is_empty());
    assert!(node.memory.combined_heap(&empty_disk).is_none());
}

#[test]
fn printing_does_not_affect_state_equality() {
    let [silent, printing] = ["pass", "print(key)"].map(waiting_node);
    assert_ne!(silent.memory.last_printed, printing.memory.last_printed);
    assert_eq!(silent.memory, printing.memory);
}
