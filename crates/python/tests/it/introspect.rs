//! Tests of quorum inference and of the views of a running program.

use quorate_python::introspect::Asking;
use quorate_python::value::{Packet, Val, text};
use quorate_python::vm::{Disk, Effect, From, Machine, Memory, Wait};

use super::Cluster;

const NODES: u8 = 5;

/// Method bodies that wait for replies, each with the number of replies needed before any remote
/// node has replied. `None` if that cannot be inferred.
const LOOPS: &[(&str, Option<u32>)] = &[
    (
        "
for count, answer in enumerate(ask(others).ok(), start=1):
    if count == majority:
        return True",
        Some(3),
    ),
    (
        "
have = []
for place, answer in enumerate(ask(others).ok()):
    have.append(answer)
    if place >= 1:
        return have",
        Some(2),
    ),
    (
        "
have = 0
for answer in ask(others).ok():
    have += 1
    if have > len(nodes) / 2:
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
have = []
for answer in ask(nodes).ok():
    if answer is not None:
        have.append(answer)
        if len(have) >= len(nodes) // 2 + 1:
            break",
        Some(2),
    ),
    (
        "
have = 1
for answer in ask(others).ok():
    have += 1
    if have == len(nodes):
        return True",
        Some(4),
    ),
    (
        "
for answer in ask(others).ok():
    if not answer:
        return False
return True",
        Some(4),
    ),
    (
        "
have = []
for answer in ask(others).ok():
    if answer is False:
        return False
    have.append(answer)
    if len(have) >= 2:
        return have",
        Some(2),
    ),
    (
        "
for answer in ask(others).ok():
    if answer:
        return True",
        Some(1),
    ),
    ("return all(ask(others).ok())", Some(4)),
    ("return any(yes for yes in ask(others).ok())", Some(1)),
    ("return [answer for answer in ask(others).ok()]", Some(4)),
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
have = 0
for answer in ask(others).ok():
    if have >= 2:
        return True
    have += 1",
        None,
    ),
    (
        "
have = 0
for answer in ask(others).ok():
    have += 2
    if have > len(nodes) / 2:
        return True",
        None,
    ),
    (
        "
have = []
for answer in ask(others).ok():
    have.append(answer)
    have.extend([1])
    if len(have) > 3:
        return True",
        None,
    ),
    (
        "
have = 0
for answer in ask(others).ok():
    have += 1
    if have > self.id:
        return True",
        None,
    ),
    (
        "
majority = 2
have = 0
for answer in ask(others).ok():
    have += 1
    if have >= majority:
        return True",
        Some(2),
    ),
    (
        "
servers = list(others)
have = 0
for answer in ask(servers).ok():
    have += 1
    if have > len(servers) // 2:
        return True",
        Some(3),
    ),
    (
        "
have = 3
for answer in ask(others).ok():
    have += 1
    if have > 2 and answer == 'never':
        return True",
        None,
    ),
    (
        "
need = 1
have = 0
for answer in ask(others).ok():
    have += 1
    need += 1
    if have > need:
        return True",
        None,
    ),
];

/// The first node of a cluster, driven manually.
struct Node {
    cluster: Cluster,
    disk: Disk,
    memory: Memory,
    /// The id of the last RPC that it sent.
    call: Option<u32>,
}

impl Node {
    fn does(&mut self, work: impl FnOnce(&mut Machine<'_>)) {
        let memory = std::mem::take(&mut self.memory);
        let program = &self.cluster.program;
        let mut machine = Machine::resume(program, 0, NODES, &mut self.disk, memory);
        work(&mut machine);
        let (memory, effects) = machine.finish(&mut self.disk);
        self.memory = memory;
        for effect in effects {
            if let Effect::Call { call, .. } = effect {
                self.call = Some(call);
            }
        }
    }

    fn asking(&self) -> Option<Asking<'_>> {
        let asking = self
            .memory
            .asking(&self.cluster.program, &self.disk, 0, NODES);
        asking.into_iter().next()
    }

    fn missing(&self) -> Option<u32> {
        self.asking()?.missing
    }
}

/// Returns a node that has just been called with `body` as its `write` method.
fn waiting(body: &str) -> Node {
    let body = body.trim().replace('\n', "\n        ");
    let program = format!(
        "class Node:\n    def write(self, key):\n        {body}\n    def ok(self): return True\n"
    );
    let cluster = Cluster::start(&program, NODES);
    let mut node = Node {
        disk: cluster.disks[0].clone(),
        memory: cluster.memories[0].clone(),
        cluster,
        call: None,
    };
    let method = node
        .cluster
        .program
        .named("write")
        .expect("the program defines write");
    let with = Packet {
        heap: Vec::new(),
        vals: vec![text("x")],
    };
    node.does(|machine| machine.call(method, with, From::Client(0, 0)));
    node
}

#[test]
fn it_takes_as_many_answers_as_is_said() {
    for (body, expected) in LOOPS {
        let mut node = waiting(body);
        assert_eq!(node.missing(), *expected, "{body}");
        let call = node.call.expect("an RPC was sent");
        // Each reply reduces the count by one, and the method finishes when it reaches zero.
        for (from, left) in (1..NODES).zip((0..expected.unwrap_or(0)).rev()) {
            let vals = vec![Val::Bool(true)];
            let heap = Vec::new();
            node.does(|machine| machine.answer(from, call, Packet { heap, vals }));
            let waits = !node.memory.tasks.is_empty();
            assert_eq!(waits, left > 0, "{body}: {left} replies remaining");
            assert_eq!(node.missing(), (left > 0).then_some(left), "{body}");
        }
        assert_eq!(node.disk.fault, None, "{body}");
    }
}

#[test]
fn methods_under_way_are_told() {
    let node = waiting(
        "
votes = 1
for answer in ask(others).ok():
    votes += 1
sleep(100)
print(key, votes)",
    );
    let under_way = node.memory.under_way(&node.cluster.program, &node.disk);
    let [write] = &under_way[..] else {
        panic!("expected one coroutine: {under_way:?}");
    };
    assert_eq!(
        (write.method, write.line, write.wait),
        ("write", 4, Wait::Answers)
    );
    let names = [("key", "x"), ("votes", "1")].map(|(name, val)| (name, val.to_owned()));
    assert_eq!(write.names, names);
}

#[test]
fn printing_makes_no_other_state() {
    let [silent, loud] = ["pass", "print(key)"].map(waiting);
    assert_ne!(silent.memory.said, loud.memory.said);
    assert_eq!(silent.memory, loud.memory);
}

/// The UI must show a reply as a vote exactly if the program counts it, including a reply of
/// `None`.
#[test]
fn the_answers_that_count_are_shown_as_such() {
    for (body, expected) in LOOPS {
        for answer in [Val::None, Val::Bool(true)] {
            let mut node = waiting(body);
            let call = node.call.expect("an RPC was sent");
            let vals = vec![answer.clone()];
            let heap = Vec::new();
            node.does(|machine| machine.answer(1, call, Packet { heap, vals }));
            let (Some(before), Some(left)) = (expected, node.missing()) else {
                continue;
            };
            let counts = node.asking().expect("an RPC is pending").counts;
            let is_true = answer == Val::Bool(true);
            assert_eq!(
                counts.has(&answer, is_true),
                left < *before,
                "{body}: {answer:?}"
            );
        }
    }
}
