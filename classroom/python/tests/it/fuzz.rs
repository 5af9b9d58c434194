//! Fuzz tests: random, mutated and resource-hungry programs must not panic, hang or overflow the
//! stack.
//!
//! They run on a thread whose stack is as small as that of the WebAssembly build.

use std::fmt::Write as _;

use quorate_core::key;
use quorate_python::compiler::{compile, unsupported_features};
use quorate_python::value::{Val, str_value};
use quorate_test_support::tier;

use super::Cluster;

const STACK_BYTES: usize = 1 << 20;

/// A deterministic linear congruential generator.
struct Lcg(u64);

impl Lcg {
    fn below(&mut self, bound: usize) -> usize {
        self.0 = self
            .0
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) as usize % bound
    }

    fn fragment(&mut self) -> &'static str {
        let fragments: Vec<&str> = FRAGMENTS.split('·').collect();
        fragments[self.below(fragments.len())]
    }
}

/// Valid and invalid source fragments, separated by `·`.
const FRAGMENTS: &str = "self·.disk·[key]· = ·value·key·nodes·others·ask(·)·(·[·]·{·}·:·,·\n·\n    ·\n        \
    ·\n            ·for · in ·if ·else·while ·True·return ·not · and · or · + · * · - ·-· ** · // · % · == · < · is \
    ·lambda x: ·0·1·7.5·'text'·f'{x} {·\"·x·y·.append(·.get(·.store(·sleep(·max(·sorted(·range(·assert ·def f(self):\
    ·class Node:·break·print(·+=·|·&·len(·9223372036854775807·“·：·\\·#·é·多·\t·random(·within=·, ·decide(·lead(·str(\
    ·[::-1]·*2·set(·with · as ·yield ·await ·async ·~·**·@·match x:·case ·0x";

fn run_with_small_stack(work: impl FnOnce() + Send + 'static) {
    let thread = std::thread::Builder::new()
        .stack_size(STACK_BYTES)
        .spawn(work);
    thread
        .expect("the thread can be spawned")
        .join()
        .expect("no program causes a panic");
}

/// Compiles a program and runs it if that succeeds. Returns whether it compiled.
fn compile_and_run(program: &str) -> bool {
    if let Err(error) = compile(program) {
        assert!(!error.is_unsupported() || unsupported_features(program).contains(&error));
        return false;
    }
    let mut cluster = Cluster::start(program, 3);
    if cluster.program.method_named("write").is_some() {
        cluster.call(1, "write", vec![str_value("x"), Val::Int(4)]);
    }
    true
}

#[test]
fn random_programs_do_not_panic() {
    let mut rng = Lcg(tier::base_seed() + 1);
    let count = tier::quick_or_soak(8_000, 40_000);
    run_with_small_stack(move || {
        let mut compiled = 0;
        for _ in 0..count {
            let mut program =
                "class Node:\n    def write(self, key, value):\n        x = y = [1]\n        "
                    .to_owned();
            for _ in 0..1 + rng.below(12) {
                program.push_str(rng.fragment());
            }
            compiled += u32::from(compile_and_run(&program));
        }
        println!("{compiled} of {count} programs ran");
        assert!(compiled > count / 60, "only {compiled} programs compiled");
    });
}

#[test]
fn mutated_programs_do_not_panic() {
    let mut rng = Lcg(tier::base_seed() + 2);
    let count = tier::quick_or_soak(4_000, 20_000);
    run_with_small_stack(move || {
        let mut compiled = 0;
        for _ in 0..count {
            let mut chars: Vec<char> = super::language::MAJORITY_WRITE.chars().collect();
            for _ in 0..1 + rng.below(3) {
                let (from, to) = (rng.below(chars.len()), rng.below(chars.len()));
                let length = rng.below(12).min(chars.len() - from);
                let replacement: Vec<char> = match rng.below(3) {
                    0 => Vec::new(),
                    1 => chars[from..from + length].to_vec(),
                    _ => rng.fragment().chars().collect(),
                };
                let end = (to + rng.below(6)).min(chars.len());
                chars.splice(to..end, replacement);
            }
            compiled += u32::from(compile_and_run(&chars.iter().collect::<String>()));
        }
        println!("{compiled} of {count} programs ran");
        assert!(compiled > count / 40, "only {compiled} programs compiled");
    });
}

/// Replaces one line in programs that use exceptions, classes and closures, which yields far more
/// valid programs than changing characters does.
#[test]
fn programs_with_a_replaced_line_do_not_panic() {
    const SOURCES: [&str; 4] = [
        include_str!("../cpython/classes.py"),
        include_str!("../cpython/exceptions.py"),
        include_str!("../cpython/library.py"),
        include_str!("../cpython/scopes.py"),
    ];
    let mut rng = Lcg(tier::base_seed() + 3);
    let count = tier::quick_or_soak(400, 8_000);
    run_with_small_stack(move || {
        let all_lines: Vec<&str> = SOURCES.iter().flat_map(|source| source.lines()).collect();
        let mut compiled = 0;
        for _ in 0..count {
            let source = SOURCES[rng.below(SOURCES.len())];
            let mut lines: Vec<String> = source.lines().map(str::to_owned).collect();
            let index = rng.below(lines.len());
            let indent = lines[index].len() - lines[index].trim_start().len();
            lines[index].truncate(indent);
            lines[index].push_str(all_lines[rng.below(all_lines.len())].trim_start());
            lines.push("class Node:\n def start(self): pass".to_owned());
            compiled += u32::from(compile_and_run(&lines.join("\n")));
        }
        assert!(compiled > count / 20, "only {compiled} programs compiled");
    });
}

/// Each way of nesting is tried at every depth up to far beyond the limit, so the deepest program
/// that is accepted is compiled too.
#[test]
fn deep_nesting_is_refused_before_the_stack_overflows() {
    let nestings = [
        ("[1 for x in ", "]"),
        ("[1 for x in x if ", "]"),
        ("[1 for ", " in x]"),
        ("{**", "}"),
        ("", ".x"),
        ("", ".get()"),
        ("", "[0]"),
        ("", " for x in x"),
    ];
    run_with_small_stack(move || {
        let error = |expression: &str| {
            let program = format!("class Node:\n def write(self, x):\n  y = [{expression}]");
            compile(&program).err().map(|error| error.message.key)
        };
        let too_deep = Some(key!("python.nesting_too_deep"));
        for (open, close) in nestings {
            let nest = |depth| format!("{}x{}", open.repeat(depth), close.repeat(depth));
            let limit = (1..1_000).find(|depth| error(&nest(*depth)) == too_deep);
            assert!(limit.is_some(), "{open}x{close}");
            assert_eq!(error(&nest(1_000)), too_deep, "{open}x{close}");
        }
        for operator in ["~", "await ", "yield "] {
            let program = format!("y = {}x", operator.repeat(1_000));
            let features = unsupported_features(&program);
            assert_eq!(features.last().map(|error| error.message.key), too_deep);
        }
        let links = ".x".repeat(300);
        let f_strings = format!("f\"{{f'{{x{links}}}'{links}}}\"{links}");
        assert_eq!(error(&f_strings), too_deep);
    });
}

#[test]
fn resource_limits_stop_extreme_programs() {
    let repeat = |prefix: &str, fragment: &str, suffix: &str| {
        let times = (19_000 - prefix.len() - suffix.len()) / fragment.len();
        format!("{prefix}{}{suffix}", fragment.repeat(times))
    };
    let header = "class Node:\n def write(self, key, value):\n";
    let mut programs: Vec<String> = [
        "(",
        "[",
        "{",
        "-",
        "not ",
        "lambda: ",
        "x if x else ",
        "f(",
        "x[",
        "1+",
        "1**",
        "x.",
        "x<",
        "x and ",
    ]
    .map(|fragment| repeat(&format!("{header}  x = "), fragment, "1"))
    .to_vec();
    programs.push(repeat(&format!("{header}  x = x"), "()", ""));
    programs.push(repeat(&format!("{header}  x = 1\n"), "  if x: x = 2\n", ""));
    programs.push(repeat(
        &format!("{header}  if 0: pass\n"),
        "  elif 0: pass\n",
        "",
    ));
    let mut nested = header.to_owned();
    for depth in 2..100 {
        writeln!(nested, "{}if value:", " ".repeat(depth))
            .expect("writing to a string cannot fail");
    }
    programs.push(nested);
    // Nest an operator chain and attribute accesses inside every parenthesis.
    let chain = "+x".repeat(200);
    let attributes = ".x".repeat(9);
    programs.push(format!(
        "{header}  x = {}x{}",
        "(".repeat(38),
        format!("{chain}){attributes}").repeat(38)
    ));
    let expensive_bodies = [
        "x = ()\n  while 1: x = (x, x)",
        "x = []\n  while 1: x = [x, x]",
        "x = []\n  while 1: x.append(x)",
        "x = []\n  x.append(x)\n  print(x, x == [x], x < x, sorted([x, x]))",
        "x = 'x'\n  while 1: x += x",
        "x = 'x' * 9999\n  while 1: y = x.replace('', x)",
        "x = [0] * 9999\n  x = [x] * 9999\n  y = [x] * 9999\n  z = [list(x)] * 9999\n  while 1: y == z",
        "x = set()\n  for i in range(9999): x.add(i)",
        "x = lambda: 1\n  while 1:\n   y = x\n   x = lambda: y",
        "f = lambda f: f(f)\n  f(f)",
        "f = lambda f, x: max([x], key=lambda x: f(f, x))\n  f(f, 1)",
        "x = range(9223372036854775807)\n  print(len(x), x[5:], sum(x))",
        "while 1: sleep(random(0, 10))",
        "print(-9223372036854775807 - 1)\n  x = -(-9223372036854775807 - 1)",
        "print((-9223372036854775807 - 1) // -1)",
        "print(range(-9223372036854775807, 9223372036854775807, 4611686018427387904)[3])",
        "x = [list(range(99)) for i in range(99)]\n  while 1: ask(nodes).write(x, x)",
        "while 1: ask(self).write(1, 1)",
        "ask(nodes).write(key, value)\n  sleep(10)",
        "self.x = ask(others).write\n  self.x(1, 2)",
        "self.disk[1] = ask(others, within=10)\n  self.disk[2] = self.disk[1].write(1, 2)",
        "print(f'{1:99999999999}', f'{1:.99999999999f}', f'{1:é>3}')",
        "while 1: print('x' * 9999)",
        "while 1: decide('x' * 9999, 'y' * 9999)",
        "x = {i: i for i in range(9999)}",
        "while 1: sorted(range(9999))",
        "while 1:\n   try: raise ValueError\n   except: pass",
        "def f():\n   try: f()\n   finally: f()\n  f()",
        "x = []\n  while 1: x = iter([x])",
        "from collections import defaultdict\n  x = defaultdict(lambda: self.x[1])\n  self.x = x\n  x[1]",
        "x = ValueError()\n  x.args = (x, x)\n  raise x",
        "self.write = self.write\n  self.f = self.write\n  self.f(1, 2)",
        "x = 'x' * 9999\n  x = ('%s' * 999) % ((x,) * 999)",
    ];
    programs.extend(expensive_bodies.map(|body| format!("{header}  {body}")));
    run_with_small_stack(move || {
        for program in &programs {
            compile_and_run(program);
        }
    });
}
