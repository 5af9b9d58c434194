//! Fuzz tests: random, mutated and resource-hungry programs must not panic, hang or overflow the
//! stack.
//!
//! They run on a thread whose stack is as small as that of the WebAssembly build.

use std::fmt::Write as _;

use quorate_python::compiler::compile;
use quorate_python::value::{Val, text};
use quorate_test_support::tier;

use super::Cluster;

const STACK: usize = 1 << 20;

/// A deterministic linear congruential generator.
struct Chance(u64);

impl Chance {
    fn below(&mut self, most: usize) -> usize {
        self.0 = self
            .0
            .wrapping_mul(6_364_136_223_846_793_005)
            .wrapping_add(1_442_695_040_888_963_407);
        (self.0 >> 33) as usize % most
    }

    fn piece(&mut self) -> &'static str {
        let pieces: Vec<&str> = PIECES.split('·').collect();
        pieces[self.below(pieces.len())]
    }
}

/// Valid and invalid source fragments, separated by `·`.
const PIECES: &str = "self·.disk·[key]· = ·value·key·nodes·others·ask(·)·(·[·]·{·}·:·,·\n·\n    ·\n        \
    ·\n            ·for · in ·if ·else·while ·True·return ·not · and · or · + · * · - ·-· ** · // · % · == · < · is \
    ·lambda x: ·0·1·7.5·'text'·f'{x} {·\"·x·y·.append(·.get(·.store(·sleep(·max(·sorted(·range(·assert ·def f(self):\
    ·class Node:·break·print(·+=·|·&·len(·9223372036854775807·“·：·\\·#·é·多·\t·random(·within=·, ·decide(·lead(·str(\
    ·[::-1]·*2·set(";

fn on_a_small_stack(work: impl FnOnce() + Send + 'static) {
    let thread = std::thread::Builder::new().stack_size(STACK).spawn(work);
    thread
        .expect("the thread can be spawned")
        .join()
        .expect("no program causes a panic");
}

/// Compiles a program and runs it if that succeeds. Returns whether it compiled.
fn try_out(program: &str) -> bool {
    if compile(program).is_err() {
        return false;
    }
    let mut cluster = Cluster::start(program, 3);
    if cluster.program.method_named("write").is_some() {
        cluster.call(1, "write", vec![text("x"), Val::Int(4)]);
    }
    true
}

#[test]
fn random_programs_do_no_harm() {
    let mut chance = Chance(tier::base_seed() + 1);
    let count = tier::scaled(8_000, 40_000);
    on_a_small_stack(move || {
        let mut running = 0;
        for _ in 0..count {
            let mut program =
                "class Node:\n    def write(self, key, value):\n        x = y = [1]\n        "
                    .to_owned();
            for _ in 0..1 + chance.below(12) {
                program.push_str(chance.piece());
            }
            running += u32::from(try_out(&program));
        }
        println!("{running} of {count} programs ran");
        assert!(running > count / 60, "only {running} programs compiled");
    });
}

#[test]
fn damaged_programs_do_no_harm() {
    let mut chance = Chance(tier::base_seed() + 2);
    let count = tier::scaled(4_000, 20_000);
    on_a_small_stack(move || {
        let mut running = 0;
        for _ in 0..count {
            let mut letters: Vec<char> = super::language::WRITE.chars().collect();
            for _ in 0..1 + chance.below(3) {
                let (from, to) = (chance.below(letters.len()), chance.below(letters.len()));
                let length = chance.below(12).min(letters.len() - from);
                let piece: Vec<char> = match chance.below(3) {
                    0 => Vec::new(),
                    1 => letters[from..from + length].to_vec(),
                    _ => chance.piece().chars().collect(),
                };
                let end = (to + chance.below(6)).min(letters.len());
                letters.splice(to..end, piece);
            }
            running += u32::from(try_out(&letters.iter().collect::<String>()));
        }
        println!("{running} of {count} programs ran");
        assert!(running > count / 40, "only {running} programs compiled");
    });
}

#[test]
fn greedy_programs_are_stopped() {
    let repeat = |begin: &str, piece: &str, end: &str| {
        let times = (19_000 - begin.len() - end.len()) / piece.len();
        format!("{begin}{}{end}", piece.repeat(times))
    };
    let write = "class Node:\n def write(self, key, value):\n";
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
    .map(|piece| repeat(&format!("{write}  x = "), piece, "1"))
    .to_vec();
    programs.push(repeat(&format!("{write}  x = x"), "()", ""));
    programs.push(repeat(&format!("{write}  x = 1\n"), "  if x: x = 2\n", ""));
    programs.push(repeat(
        &format!("{write}  if 0: pass\n"),
        "  elif 0: pass\n",
        "",
    ));
    let mut nested = write.to_owned();
    for depth in 2..100 {
        writeln!(nested, "{}if value:", " ".repeat(depth))
            .expect("writing to a string cannot fail");
    }
    programs.push(nested);
    // Nest an operator chain and attribute accesses inside every parenthesis.
    let chain = "+x".repeat(200);
    let links = ".x".repeat(9);
    programs.push(format!(
        "{write}  x = {}x{}",
        "(".repeat(38),
        format!("{chain}){links}").repeat(38)
    ));
    let greedy = [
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
    ];
    programs.extend(greedy.map(|body| format!("{write}  {body}")));
    on_a_small_stack(move || {
        for program in &programs {
            try_out(program);
        }
    });
}
