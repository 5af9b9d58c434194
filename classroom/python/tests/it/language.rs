//! Tests of the extensions to standard Python.

use quorate_core::key;
use quorate_python::compiler::compile;
use quorate_python::value::{Val, str_value};
use quorate_python::vm::{DurableState, Timer, Vm, VmOutput};

use super::Cluster;

pub const MAJORITY_WRITE: &str = "
class Node:
    def write(self, key, value):
        acks = 0
        for reply in ask(nodes).store(key, value):
            acks += 1
            if acks >= majority:
                return True

    def read(self, key):
        return self.disk.get(key)

    def store(self, key, value):
        self.disk[key] = value
        return True
";

fn write_args() -> Vec<Val> {
    vec![str_value("x"), Val::Int(4)]
}

#[test]
fn write_completes_only_with_a_majority() {
    let mut cluster = Cluster::start(MAJORITY_WRITE, 3);
    cluster.down = vec![1];
    cluster
        .call(1, "write", write_args())
        .call(3, "read", vec![str_value("x")]);
    assert_eq!(cluster.log, ["True", "4"]);
    cluster.down = vec![1, 2];
    cluster.call(1, "write", write_args());
    assert_eq!(cluster.log.len(), 2, "node 1 alone is not a majority");
}

/// Covers idioms that new users tried after reading only a short introduction.
#[test]
fn replies_can_be_used_as_a_list() {
    let program = "
class Node:
    def start(self):
        self.wishes = {1: 'tea', 2: 'coffee', 3: 'tea'}
    def wish(self):
        return self.wishes[self.id]
    def write(self, key, value):
        votes = ask(nodes, within=500).wish()
        print(max(votes), len(votes), votes.count('tea'), votes[0], 'coffee' in votes)
        decide('drink', max(votes, key=votes.count))
        lead(3)
        ask(others).wish()
        return len(votes) >= majority
";
    let mut cluster = Cluster::start(program, 3);
    cluster.call(1, "write", write_args());
    let expected = ["tea 3 2 tea True", "drink: tea", "1 leads 3", "True"];
    assert_eq!(cluster.log, expected);
    cluster.log.clear();
    cluster.down = vec![2];
    cluster.call(2, "write", write_args());
    assert_eq!(
        cluster.log[0], "tea 2 1 coffee True",
        "the call continues after the 500 ms timeout"
    );
}

#[test]
fn full_width_punctuation_is_accepted() {
    let program = "
class Node：
　　def write（self，键，value）：
　　　　票数 ＝ 0
　　　　if value ＞＝ 4 and 键 ！＝ “y”：
　　　　　　票数 += 1
　　　　print（“好的，“， f‘{票数}：{键}’）
　　　　return 【票数】[0] == 1
";
    let mut cluster = Cluster::start(program, 1);
    cluster.call(1, "write", write_args());
    assert_eq!(cluster.log, ["好的， 1：x", "True"]);
}

/// Runs `write` on node 1 of three while node 3 is down, and returns the log.
fn log_of_write(program: &str) -> Vec<String> {
    let mut cluster = Cluster::start(program, 3);
    cluster.down = vec![2];
    cluster.call(1, "write", write_args());
    assert_eq!(cluster.disks[0].error, None);
    cluster.log
}

#[test]
fn handlers_and_cells_survive_a_suspension() {
    let program = "
class Node:
    def write(self, key, value):
        only_used_by_handler = [key]
        acks = 0
        def count():
            nonlocal acks
            acks += 1
            if acks >= majority:
                raise StopIteration
        try:
            for reply in ask(nodes).ping():
                count()
        except StopIteration:
            print(only_used_by_handler, acks)
            return True
        finally:
            sleep(100)
            print(value)
    def ping(self): pass
";
    assert_eq!(log_of_write(program), ["['x'] 2", "4", "True"]);
}

#[test]
fn next_and_helpers_do_not_wait_for_crashed_nodes() {
    let program = "
class Quorum:
    def take(self, replies):
        it = iter(replies)
        return [next(it) for _ in range(Node.NEEDED)]
class Node:
    NEEDED = majority
    def write(self, key, value):
        print(next(id for id in ask(nodes).number() if id > 1))
        print(Quorum().take(ask(nodes).number()))
        replies = ask(nodes).number()
        print(next(replies), next(replies))
    def number(self): return self.id
";
    assert_eq!(log_of_write(program), ["2", "[1, 2]", "1 2", "None"]);
}

#[test]
fn slice_of_replies_waits_only_for_those_that_it_includes() {
    let program = "
from itertools import islice
class Node:
    def write(self, key, value):
        print(max(islice(ask(nodes).number(), majority)))
        for number in islice(ask(nodes).number(), 1, majority):
            print(number)
        replies = iter(ask(nodes).number())
        print(list(islice(replies, 1)), list(islice(replies, 1)))
        print(list(islice(ask(nodes, within=500).number(), 3)))
        print(list(islice(ask(nodes).number(), 3)))
    def number(self): return self.id
";
    assert_eq!(log_of_write(program), ["2", "2", "[1] [2]", "[1, 2]"]);
}

#[test]
fn incomplete_replies_are_never_sent_in_a_result() {
    let run = |replies: &str| {
        let program = format!(
            "
class Node:
    def write(self, key, value): print(others[0].gather())
    def gather(self): return self.id, {replies}
    def number(self): return self.id
"
        );
        let mut cluster = Cluster::start(&program, 3);
        cluster.call(1, "write", write_args());
        cluster
    };
    let refused = run("ask(others).number()");
    assert!(refused.log.is_empty(), "{:?}", refused.log);
    assert_eq!(
        refused.first_error(2),
        Some((4, key!("python.nested_replies")))
    );
    assert_eq!(
        run("list(ask(others).number())").log,
        ["(2, [1, 3])", "None"]
    );
}

#[test]
fn unknown_values_can_be_stored_and_printed() {
    let program = "
class Node:
    def write(self, key, value):
        calls = {node: ask(node, within=500).number() for node in others}
        pauses = [random(10, 20)]
        print(len(calls), pauses[0])
        sleep(pauses[0])
        print([len(replies) for node, replies in calls.items()])
    def number(self): return self.id
";
    assert_eq!(
        log_of_write(program),
        ["2 random(10, 20)", "[1, 0]", "None"]
    );
}

#[test]
fn text_for_a_log_neither_waits_nor_fails() {
    for (arguments, expected) in [
        ("'got', replies", "got [1]"),
        ("f'got {replies}'", "got [1]"),
        ("'got ' + str(replies)", "got [1]"),
        ("'got %s' % replies", "got [1]"),
        ("'got {}'.format(replies)", "got [1]"),
        ("f'{delay:.1f} ms'", "random(10, 20) ms"),
        ("'%d ms' % delay", "random(10, 20) ms"),
        ("repr(delay) + ' ms'", "random(10, 20) ms"),
    ] {
        let program = format!(
            "
class Node:
    def write(self, key, value):
        replies, delay = ask(nodes).number(), random(10, 20)
        next(iter(replies))
        print({arguments})
    def number(self): return self.id
"
        );
        assert_eq!(log_of_write(&program), [expected, "None"], "{arguments}");
    }
}

#[test]
fn storing_replies_in_a_collection_does_not_wait_for_them() {
    // One of the others is down, so a statement that waits never ends.
    for (statement, waits) in [
        ("a = [CALL]", false),
        ("a = [CALL for _ in range(2)]", false),
        ("{}[1] = CALL", false),
        ("[].append(CALL)", false),
        ("[].insert(0, CALL)", false),
        ("deque().appendleft(CALL)", false),
        ("{}.setdefault(1, CALL)", false),
        ("a = {}.get(1, CALL)", false),
        ("a = {}.pop(1, CALL)", false),
        ("[].append(list(CALL))", true),
        ("[].extend(CALL)", true),
        ("others[0].append(CALL)", true),
    ] {
        let statement = statement.replace("CALL", "ask(others).append(1)");
        let program = format!(
            "
from collections import deque
class Node:
    def write(self, key, value):
        {statement}
        return True
    def append(self, entry): return True
"
        );
        assert_eq!(log_of_write(&program).is_empty(), waits, "{statement}");
    }
}

#[test]
fn method_waits_for_replies_even_if_an_attribute_has_its_name() {
    let program = "
class Node:
    def write(self, key, value):
        self.count = 0
        return ask(nodes, within=500).ping().count(True)
    def ping(self): return True
";
    assert_eq!(log_of_write(program), ["2"]);
}

#[test]
fn node_class_inherits_and_runs_init_before_start() {
    let program = "
class Base:
    def __init__(self):
        self.log = ['base']
    def write(self, key, value):
        return str(self.log + [self.size, self.twice(2), others[0].twice(3)])
class Replica(Base):
    def __init__(self):
        super().__init__()
        self.log.append('init')
    def start(self):
        self.log.append('start')
    @property
    def size(self): return len(nodes)
    @staticmethod
    def twice(n): return 2 * n
if __name__ == '__main__':
    unittest.main()
";
    assert_eq!(
        log_of_write(program),
        ["['base', 'init', 'start', 3, 4, 6]"]
    );
}

#[test]
fn instances_are_copied_in_messages_and_persist_on_disk() {
    let program = "
class State:
    def __init__(self):
        self.promised = 0
class Node:
    def start(self):
        self.state = self.disk.setdefault('state', State())
    def write(self, key, value):
        self.state.promised += value
        return others[0].bump(self.state).promised, self.state.promised
    def bump(self, state):
        state.promised += 1
        return state
";
    let mut cluster = Cluster::start(program, 2);
    cluster.call(1, "write", write_args());
    let disk = &mut cluster.disks[0];
    (cluster.memories[0], _) = Vm::start(&cluster.program, 0, 2, disk).finish(disk);
    cluster.call(1, "write", write_args());
    assert_eq!(cluster.log, ["(5, 4)", "(9, 8)"]);
}

#[test]
fn remote_call_uses_the_defaults_of_the_called_node() {
    let program = "
class Node:
    def write(self, key, value):
        return others[0].note(1), others[0].note(2, step=5)
    def note(self, item, seen=[], *, step=1):
        seen.append(item)
        return len(seen) * step
";
    assert_eq!(log_of_write(program), ["(1, 10)"]);
}

#[test]
fn variadic_method_gets_the_arguments_of_clients_and_nodes() {
    let program = "
import logging
logging.basicConfig(level=logging.INFO)
class Node:
    def write(self, *args):
        replies = getattr(ask(others), 'echo')(0, *args, last=5)
        logging.getLogger().info('%s', replies)
        logging.debug('%s', replies)
        return next(replies), others[0].echo(1), others[0].echo(1, ())
    def echo(self, first, *rest, last=None): return rest, last
";
    assert_eq!(
        log_of_write(program),
        ["((('x', 4), 5), ((), None), (((),), None))"]
    );
}

#[test]
fn random_durations_can_be_scaled_shifted_rounded_and_capped() {
    let cases = [
        ("random.randint(100, 200)", (100, 200)),
        ("random.uniform(0.5, 1.5) * 100", (50, 150)),
        ("int(100 + random.random() * 50)", (100, 150)),
        ("1000 - random.randrange(101) / 2", (950, 1000)),
        ("100 + int(random.random()) * 500", (100, 100)),
        ("100 + random.randint(0, 9) // 10 * 500", (100, 100)),
        ("100 + round(random.uniform(0, 0.5)) * 500", (100, 100)),
        ("math.ceil(random.random()) * 500", (500, 500)),
        ("100 + int(random.randint(0, 1)) * 500", (100, 600)),
        ("100 + int(random.random() * 3) * 100", (100, 300)),
        ("300 * int(min(random.uniform(1, 3), 2))", (300, 600)),
        ("300 * int(4 - max(random.uniform(1, 3), 2))", (300, 600)),
        ("min(random(10, 3000), 2000)", (10, 2000)),
        ("min(2000, random(10, 100))", (10, 100)),
        ("min(random(2000, 3000), 2000)", (2000, 2000)),
        ("max(50, random(10, 100), 20)", (50, 100)),
    ];
    for (duration, (min_ms, max_ms)) in cases {
        let source =
            format!("import math, random\nclass Node:\n def start(self): sleep({duration})");
        let program = compile(&source).expect("the program is valid");
        let disk = &mut DurableState::default();
        let (_, outputs) = Vm::start(&program, 0, 1, disk).finish(disk);
        let expected = VmOutput::SetTimer(Timer::Sleep(0), min_ms, max_ms);
        assert!(outputs.contains(&expected), "{duration}: {outputs:?}");
    }
}

#[test]
fn sleep_of_the_time_module_takes_seconds() {
    for (import, call, millis) in [
        ("import time", "time.sleep(0.25)", 250),
        ("import time", "time.sleep(2)", 2_000),
        ("import time", "time.sleep(random.uniform(0.1, 0.3))", 100),
        ("from time import sleep", "sleep(20)", 20_000),
        ("from time import *", "sleep(20)", 20_000),
        ("import time", "sleep(20)", 20),
    ] {
        let program =
            format!("{import}\nclass Node:\n def start(self):\n  {call}\n  print('awake')");
        let mut cluster = Cluster::start(&program, 1);
        assert!(cluster.run_until(millis - 1).log.is_empty(), "{call}");
        assert_eq!(cluster.run_until(millis).log, ["awake"], "{call}");
    }
}
