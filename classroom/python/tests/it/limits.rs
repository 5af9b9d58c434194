//! Tests that work and memory are charged by the size of the data.

use quorate_core::key;
use quorate_python::error::ErrorCategory;

use super::Cluster;
use super::errors::first_error;

fn program(body: &str) -> String {
    let body = body.replace('\n', "\n  ");
    format!(
        "from collections import Counter, deque
class Box: pass
class Node:
 def take(self, data): pass
 def start(self):
  {body}"
    )
}

/// Returns the work units that `body` costs.
fn cost(body: &str) -> u32 {
    program_cost(&program(body))
}

fn program_cost(source: &str) -> u32 {
    let cluster = Cluster::start(source, 1);
    assert_eq!(cluster.disks[0].error, None, "{source}");
    cluster.memories[0].last_input_cost
}

/// Returns the work units that `statement` costs after `setup`.
fn added_cost(setup: &str, statement: &str) -> u32 {
    cost(&format!("{setup}\n{statement}")) - cost(setup)
}

#[test]
fn operation_costs_more_on_larger_data() {
    let strings = "a = 'x' * N\nb = 'x' * N";
    let list = "a = [0] * N";
    let counter = "a = Counter(range(N))";
    let boxes = "a = Box()\na.text = ['x' * N * 5]\nb = Box()";
    for (setup, statement) in [
        (strings, "c = a == b"),
        (strings, "c = a < b"),
        (strings, "c = 'y' in a"),
        (strings, "c = a[0]"),
        (strings, "len(a)"),
        (strings, "a.find('y')"),
        (strings, "a.split('y')"),
        (strings, "print(1, 2, sep=a)"),
        ("a = (0,) * N\nb = (1,) * N", "c = a is b"),
        ("a = (0,) * N\nb = lambda a=a: a", "c = b == b"),
        ("a = (str,) * N", "isinstance(1, a)"),
        (list, "a.insert(0, 1)"),
        (list, "a.pop(0)"),
        (list, "a.reverse()"),
        (list, "del a[0]"),
        (list, "ask([]).take(a)"),
        ("a = deque([0] * N)", "a.popleft()"),
        ("a = deque([0] * N)", "a.appendleft(1)"),
        ("a = set(range(N))", "a.pop()"),
        (counter, "a.pop(0)"),
        (counter, "a.total()"),
        ("a = dict(Counter(range(N)))", "c = a | {}"),
        (boxes, "c = {a, b}"),
    ] {
        let [small, large] = ["2", "400"].map(|size| {
            let setup = setup.replace('N', size);
            added_cost(&setup, statement)
        });
        assert!(large >= small + 20, "{statement}: {small} and {large}");
    }
}

/// Copying these values would unshare their tuples, which takes gigabytes.
#[test]
fn shared_tuples_count_once_for_each_place_that_holds_them() {
    let tuples = "a = [([],) * 990] * 10000\nb = [a.copy() for _ in range(15)]";
    for (statement, limit) in [
        ("self.b = b", key!("python.memory_limit")),
        ("self.disk[1] = b", key!("python.memory_limit")),
        ("ask(others).take(b)", key!("python.step_limit")),
        ("import copy\ncopy.deepcopy(b)", key!("python.step_limit")),
    ] {
        let error = first_error(&program(&format!("{tuples}\n{statement}")));
        let key = error.map(|(_, message, _)| message.key);
        assert_eq!(key, Some(limit), "{statement}");
    }
}

#[test]
fn error_messages_and_timers_count_as_memory() {
    for body in [
        "text = 'x' * 9999\nself.a = []\nfor _ in range(99):\n try: int(text)\n except ValueError as error: self.a.append(error)",
        "self.a = [ask(others, within=9000 + i).take(i) for i in range(300)]",
    ] {
        let key = first_error(&program(body)).map(|(_, message, _)| message.key);
        assert_eq!(key, Some(key!("python.memory_limit")), "{body}");
    }
}

#[test]
fn sorting_a_generator_that_a_callback_reads_is_refused() {
    for sort in [
        "g.sort(key=lambda x: iter(g) and x)",
        "g.sort(key=lambda x: [y for y in g])",
    ] {
        let error = first_error(&program(&format!("g = (x for x in [2, 1])\n{sort}")));
        let category = error.map(|(_, _, category)| category);
        assert_eq!(category, Some(ErrorCategory::Unsupported), "{sort}");
    }
}

#[test]
fn matches_characters_and_digits_are_charged() {
    for (setup, statement) in [
        ("a = 'x' * 2000", "a.replace('x', '')"),
        ("a = 'x' * 2000", "a.count('x')"),
        ("a = ' ' * 9900", "a.strip()"),
        ("a = ' ' * 9900", "a.split()"),
        ("a = '0' * 9900", "a.isdigit()"),
        ("a = '0' * 9900", "int(a)"),
        ("a = '0' * 9900", "float(a)"),
        ("a = 1.7e308", "round(a, 324)"),
        ("a = 1.7e308", "round(a, 0)"),
        ("a = 1e-300", "round(a, 324)"),
        ("a = 1.7e308", "f'{a:.1f}'"),
    ] {
        let cost = added_cost(setup, statement);
        assert!(cost >= 9_900, "{setup}; {statement}: {cost}");
    }
}

#[test]
fn short_loops_cost_no_more_than_their_instruction() {
    for (short, shortest) in [
        ("'a-b-c-d'.count('-')", "''.count('-')"),
        ("int('123456789')", "int('1')"),
        ("round(12345.678, 6)", "round(1, 0)"),
    ] {
        assert_eq!(cost(short), cost(shortest), "{short}");
    }
}

#[test]
fn base_classes_and_members_are_charged() {
    let bases = (1..=150).map(|n| format!("class C{n}(C{}): pass\n", n - 1));
    let members = (0..200).map(|n| format!(" m{n} = 0\n"));
    let classes = format!(
        "class C0: pass\n{}class Wide:\n{}",
        bases.collect::<String>(),
        members.collect::<String>()
    );
    for (large, statement) in [
        ("C150", "isinstance(a, Box)"),
        ("C150", "c = Box() == a"),
        ("Wide", "c = a == a"),
        ("Wide", "a.x = 1"),
        ("Wide", "hasattr(a, 'm0')"),
    ] {
        let [small, large] = ["C0", large].map(|class| {
            let cost = |statement| {
                let node = program(&format!("a = {class}()\n{statement}"));
                program_cost(&format!("{classes}{node}"))
            };
            cost(statement) - cost("")
        });
        assert!(large >= small + 150, "{statement}: {small} and {large}");
    }
}

#[test]
fn each_timer_is_charged_for_those_already_set() {
    let calls = |within| {
        cost(&format!(
            "for _ in range(500): a = ask([], within={within}).take(0)"
        ))
    };
    assert!(calls("10") >= calls("None") + 100_000);
}

#[test]
fn cancelled_timers_no_longer_delay_the_others() {
    let body = "for i in range(100): a = ask([], within=200 - i).take(0)\nsleep(1000)";
    let cluster = Cluster::start(&program(body), 1);
    let [sleep] = &cluster.memories[0].timers[..] else {
        panic!("only the sleep should remain");
    };
    assert_eq!(sleep.fires_after, []);
}
