//! The register under a million random interventions: an atomic one is never caught out, and each
//! broken rule, each missing step of the atomic register, is.

use quorate_check::consistency::Consistency;
use quorate_core::ids::Micros;
use quorate_protocols::PropertyId;
use quorate_protocols::inspect::Teach;
use quorate_protocols::params::ParamValue;
use quorate_protocols::register::{Broken, Choice, Register, Versions};
use quorate_run::spec_of;
use quorate_sim::scenario::catalog;
use quorate_test_support::chaos::{self, Chaos, setting};

/// What came of one run.
struct Outcome {
    linearizable: Consistency,
    sequential: Consistency,
    writes: u64,
    answers: u64,
    interventions: usize,
    /// The longest that a request took after healing; `None` when it took longer than promised.
    settled_in: Option<Micros>,
    /// Whether all replicas came to hold the same some time after healing, if that is promised.
    converged: bool,
}

fn run(register: Register, seed: u64, interventions: usize) -> Outcome {
    let mut chaos = Chaos::new(register, &chaos::scenario(seed));
    chaos.reads = true;
    while chaos.done.len() < interventions {
        chaos.one_intervention();
    }
    chaos.heal();
    let settled_in = chaos.answer_all(register.spec().answer_within);
    let converged = chaos.converges(&register.spec());
    Outcome {
        linearizable: chaos.judge.verdict(),
        sequential: chaos.judge.sequential().0,
        writes: chaos.monitor.writes,
        answers: chaos.judge.answers,
        interventions: chaos.done.len(),
        settled_in,
        converged,
    }
}

/// Atomic registers of many kinds: whatever else is set, R+W>N, asking first and writing back make
/// them so.
fn atomic(seed: u64) -> Register {
    let nodes = [1, 2, 3, 4, 5, 7][(seed % 6) as usize];
    let pick = |salt: u64, of: u64| {
        (seed / 6)
            .wrapping_mul(0x9e37_79b9)
            .wrapping_add(salt * 7919)
            / 31
            % of
    };
    let replicas = nodes - pick(1, 2).min(u64::from(nodes) - 1) as u8;
    let write = 1 + pick(2, replicas.into()) as u8;
    let least = replicas - write + 1;
    let read = least + pick(3, u64::from(replicas - least) + 1) as u8;
    Register {
        replicas,
        read,
        write,
        versions: [Versions::Counter, Versions::Clock][pick(4, 2) as usize],
        read_repair: pick(5, 2) == 1,
        anti_entropy: pick(6, 2) == 1,
        choice: [
            Choice::All,
            Choice::Random,
            Choice::LeastLoaded,
            Choice::Nearest,
        ][pick(7, 4) as usize],
        spare: pick(8, 2) as u8,
        speculate: pick(9, 2) == 1,
        patience: Micros::from_millis([100, 250][pick(10, 2) as usize]),
        ..Register::atomic(nodes)
    }
}

#[test]
fn a_million_interventions_do_not_catch_an_atomic_register_out() {
    let start = setting("QUORATE_SEED", 0);
    let runs = 2_000 * setting("QUORATE_TIMES", 1);
    let (mut interventions, mut writes, mut answers) = (0, 0, 0);
    let mut slowest = Micros::ZERO;
    for seed in start..start + runs {
        let config = atomic(seed);
        let outcome = run(config, seed, 500);
        let name = format!("seed {seed}, {config:?}");
        assert_eq!(outcome.linearizable, Consistency::Consistent, "{name}");
        let settled_in = outcome.settled_in;
        slowest = slowest.max(settled_in.unwrap_or_else(|| panic!("{name}: never settled")));
        assert!(outcome.converged, "{name}: never the same");
        interventions += outcome.interventions;
        writes += outcome.writes;
        answers += outcome.answers;
    }
    println!(
        "{interventions} interventions, {writes} writes, {answers} answers, slowest {slowest:?}"
    );
    assert!(interventions >= 1_000_000 * setting("QUORATE_TIMES", 1) as usize);
    assert!(
        writes > runs * 10 && answers > runs * 25,
        "{writes} writes, {answers} answers"
    );
}

/// How often a register was caught, over many seeds: not linearizable, not even sequential.
fn hunt(config: Register, seeds: u64) -> (u64, u64) {
    let (mut linearizable, mut sequential) = (0, 0);
    for seed in 0..seeds {
        let outcome = run(config, seed, 300);
        linearizable += u64::from(outcome.linearizable == Consistency::Violated);
        sequential += u64::from(outcome.sequential == Consistency::Violated);
        assert!(outcome.settled_in.is_some(), "seed {seed}: never settled");
    }
    (linearizable, sequential)
}

/// An atomic register of three whose coordinators give up before the clients do.
fn impatient() -> Register {
    Register {
        patience: Micros::from_millis(100),
        ..Register::atomic(3)
    }
}

/// A rule's name and the switch that breaks it.
type Switch = (&'static str, fn(&mut Broken));

fn broken(change: impl Fn(&mut Broken)) -> Register {
    let mut config = impatient();
    change(&mut config.broken);
    config
}

/// What a rule can break with these quorums, as the page says.
fn breaks(config: Register, id: &str) -> &'static [PropertyId] {
    let mut scenario = catalog::plain("register");
    for (name, value) in [("read", config.read), ("write", config.write)] {
        let value = ParamValue::Number(value.into());
        scenario.params.insert(name.to_owned(), value);
    }
    let rules = spec_of(&scenario).expect("it is sound").rules;
    let rule = rules.iter().find(|rule| rule.id == id);
    rule.expect("it is there").breaks
}

#[test]
fn each_broken_rule_is_caught_breaking_what_it_names() {
    let rules: [Switch; 5] = [
        ("short_write", |broken| broken.short_write = true),
        ("first_answer", |broken| broken.first_answer = true),
        ("no_choosing", |broken| broken.no_choosing = true),
        ("partial_failed", |broken| broken.partial_failed = true),
        ("no_check", |broken| broken.no_check = true),
    ];
    for (id, change) in rules {
        let config = broken(change);
        let (linearizable, sequential) = hunt(config, 100);
        println!("{id}: {linearizable} and {sequential} of 100");
        assert_eq!(
            breaks(config, id),
            [PropertyId::Linearizable, PropertyId::Sequential]
        );
        assert!(linearizable > 0 && sequential > 0, "{id}");
    }
}

/// Where the quorums that are left still meet, a rule's loss does no harm, and the spec says so.
#[test]
fn rules_that_break_nothing_with_these_settings_are_named_so() {
    let all = Register {
        read: 1,
        write: 3,
        ..Register::atomic(3)
    };
    let more = Register {
        read: 3,
        write: 2,
        ..Register::atomic(3)
    };
    let harmless: [(Register, Switch); 3] = [
        (more, ("short_write", |broken| broken.short_write = true)),
        (all, ("first_answer", |broken| broken.first_answer = true)),
        (all, ("no_choosing", |broken| broken.no_choosing = true)),
    ];
    for (mut config, (id, change)) in harmless {
        change(&mut config.broken);
        assert_eq!(breaks(config, id), [], "{id}");
        assert_eq!(hunt(config, 60).0, 0, "{id}");
    }
}

/// Each step of the atomic register is needed.
#[test]
fn without_any_one_step_the_register_is_caught_out() {
    let base = impatient();
    let lesser = [
        (
            "no meeting",
            Register {
                read: 1,
                write: 2,
                ..base
            },
        ),
        (
            "no write-back",
            Register {
                write_back: false,
                ..base
            },
        ),
        (
            "no write-back, W = N",
            Register {
                write_back: false,
                write: 3,
                ..base
            },
        ),
        (
            "no asking",
            Register {
                ask_first: false,
                ..base
            },
        ),
        (
            "no asking, read-ahead",
            Register {
                ask_first: false,
                read_ahead: true,
                ..base
            },
        ),
        (
            "clock",
            Register {
                versions: Versions::Clock,
                ask_first: false,
                ..base
            },
        ),
        (
            "sloppy",
            Register {
                nodes: 5,
                replicas: 3,
                sloppy: true,
                ..base
            },
        ),
    ];
    for (name, config) in lesser {
        let (linearizable, _) = hunt(config, 100);
        println!("{name}: {linearizable} of 100");
        assert!(linearizable > 0, "{name}");
    }
}
