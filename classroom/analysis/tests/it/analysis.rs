//! Checks each result of the analysis against its definition.

use microlp::{ComparisonOp, OptimizationDirection, Problem};
use proptest::prelude::*;
use quorate_analysis::{Analysis, QuorumFacts};
use quorate_core::ids::NodeSet;
use quorate_core::key;
use quorate_protocol_api::intersection::{NamedQuorum, QuorumIntersection};
use quorate_protocol_api::quorum::{Quorum, QuorumSets};
use quorate_test_support::tier::{proptest_config, quick_or_soak};

use crate::system::{Mask, System, any_system};

fn quorum(system: &System) -> Quorum {
    let sets: QuorumSets = system.text().parse().expect("the expression is valid");
    sets.into()
}

fn mask(nodes: NodeSet) -> Mask {
    nodes.bits() as Mask
}

/// Returns the probability of no quorum, deciding the nodes `0..undecided` one at a time.
fn failure_probability(system: &System, undecided: u8, up: Mask, uptime: f64) -> f64 {
    let Some(node) = undecided.checked_sub(1) else {
        return f64::from(!system.is_met(up));
    };
    uptime * failure_probability(system, node, up | 1 << node, uptime)
        + (1.0 - uptime) * failure_probability(system, node, up, uptime)
}

fn check_facts(facts: &QuorumFacts, system: &System, nodes: u8, uptime: f64) {
    let quorums = system.quorums(nodes);
    let smallest = quorums.iter().map(|quorum| quorum.count_ones()).min();
    assert_eq!(Some(facts.smallest.into()), smallest);

    let contains_other = |a: Mask| quorums.iter().any(|&b| a != b && a & b == b);
    let minimal = quorums.iter().filter(|quorum| !contains_other(**quorum));
    assert_eq!(facts.minimal_quorums, minimal.count() as u128);

    let tolerated = u32::from(facts.tolerated_failures());
    let mut failures = (0..1 << nodes).filter(|failed: &Mask| failed.count_ones() <= tolerated);
    assert!(failures.all(|failed| system.is_met(!failed)));
    assert_eq!(mask(facts.blocking_set).count_ones(), tolerated + 1);
    assert!(!system.is_met(!mask(facts.blocking_set)));

    let expected = failure_probability(system, nodes, 0, uptime);
    let power = |base: f64, exponent: u8| (0..exponent).map(|_| base).product::<f64>();
    let terms = (0..).zip(&facts.outcomes).map(|(up, [without_quorum, _])| {
        *without_quorum as f64 * power(uptime, up) * power(1.0 - uptime, nodes - up)
    });
    assert!((terms.sum::<f64>() - expected).abs() <= 1e-9 * expected);
    let with_quorum = facts.outcomes.iter().map(|[_, with_quorum]| with_quorum);
    assert_eq!(with_quorum.sum::<u128>(), quorums.len() as u128);
}

fn fewest_shared(first: &[Mask], second: &[Mask]) -> Option<u32> {
    let shared = |a| second.iter().map(move |b| Mask::count_ones(a & b));
    first.iter().copied().flat_map(shared).min()
}

fn check_pair(pair: Option<(NodeSet, NodeSet)>, first: &[Mask], second: &[Mask]) {
    match pair.map(|(a, b)| (mask(a), mask(b))) {
        Some((a, b)) => assert!(first.contains(&a) && second.contains(&b) && a & b == 0),
        None => assert!(fewest_shared(first, second) > Some(0)),
    }
}

/// Solves the dual program. Under any weights of the nodes, no strategy makes their mean load lower
/// than always choosing the lightest quorum does. The best weights make this bound equal the load.
fn load_by_duality(kinds: [(&[Mask], f64); 2], nodes: u8) -> f64 {
    let mut problem = Problem::new(OptimizationDirection::Maximize);
    let weights: Vec<_> = (0..nodes)
        .map(|_| problem.add_var(0.0, (0.0, 1.0)))
        .collect();
    let members = |quorum: Mask| {
        let indices = (0..weights.len()).filter(move |node| quorum >> node & 1 == 1);
        indices.map(|node| weights[node])
    };
    let sum = |quorum| members(quorum).map(|weight| (weight, 1.0));
    problem.add_constraint(sum(Mask::MAX), ComparisonOp::Eq, 1.0);
    for (quorums, fraction) in kinds {
        let lightest = problem.add_var(fraction, (0.0, 1.0));
        for &quorum in quorums {
            problem.add_constraint(sum(quorum).chain([(lightest, -1.0)]), ComparisonOp::Ge, 0.0);
        }
    }
    let outcome = problem.solve().expect("any weights are feasible");
    let solution = outcome.solution().expect("there is no time limit");
    // Evaluate the bound here, so that it holds even if the solver is wrong.
    let weight = |quorum: &Mask| members(*quorum).map(|weight| solution[weight]).sum::<f64>();
    let lightest = |quorums: &[Mask]| quorums.iter().map(weight).fold(f64::INFINITY, f64::min);
    let bounds = kinds.map(|(quorums, fraction)| fraction * lightest(quorums));
    bounds.iter().sum::<f64>() / weight(&Mask::MAX)
}

proptest! {
    #![proptest_config(proptest_config(100, 5_000))]

    #[test]
    fn analysis_matches_brute_force(
        read in any_system(quick_or_soak(7, 10)),
        write in any_system(quick_or_soak(7, 10)),
        uptime in 0..=100u8,
        reads in 0..=100u8,
    ) {
        let nodes = read.highest_node().max(write.highest_node());
        let [uptime, reads] = [uptime, reads].map(|percent| f64::from(percent) / 100.0);
        let analysis = Analysis::new(&quorum(&read), &quorum(&write), nodes, reads).unwrap();
        check_facts(&analysis.read, &read, nodes, uptime);
        check_facts(&analysis.write, &write, nodes, uptime);
        let (read, write) = (read.quorums(nodes), write.quorums(nodes));
        check_pair(analysis.disjoint_read_and_write, &read, &write);
        check_pair(analysis.disjoint_writes, &write, &write);
        let load = load_by_duality([(&read, reads), (&write, 1.0 - reads)], nodes);
        assert!((analysis.load - load).abs() < 1e-7, "{} and {load}", analysis.load);
    }

    #[test]
    fn overlap_with_votes_or_sets_matches_brute_force(
        first in any_system(6),
        second in any_system(6),
        required in 1..=6u8,
        weight in 1..=4u8,
    ) {
        let voters = std::iter::repeat_n(1, weight.into()).chain(2..=6).map(System::Node);
        let votes = System::AtLeast(required.into(), voters.collect());
        let kinds = [
            (quorum(&first), first.quorums(6)),
            (quorum(&second), second.quorums(6)),
            (Quorum::Votes { required, weight }, votes.quorums(6)),
        ];
        for (first, first_masks) in &kinds {
            for (second, second_masks) in &kinds {
                check_pair(first.disjoint_pair(second, 6), first_masks, second_masks);
                let rule = QuorumIntersection {
                    first: NamedQuorum::new(key!("register.quorum.write"), first.clone()),
                    second: NamedQuorum::new(key!("register.quorum.read"), second.clone()),
                    nodes: 6,
                    max_byzantine: 0,
                };
                let shared = rule.min_intersection().len();
                assert_eq!(Some(shared.into()), fewest_shared(first_masks, second_masks));
            }
        }
    }
}

/// These are also the largest linear programs, and their symmetry makes them the most degenerate.
#[test]
fn closed_forms_of_thresholds_match_their_enumeration() {
    let listed = |size: u8| {
        quorum(&System::AtLeast(
            size.into(),
            (1..=12).map(System::Node).collect(),
        ))
    };
    let sizes = quick_or_soak(vec![1, 6, 7, 12], (1..=12).collect());
    for &read in &sizes {
        for &write in &sizes {
            let [closed, enumerated] = [
                [read, write].map(Quorum::of_size),
                [read, write].map(listed),
            ]
            .map(|[reads, writes]| Analysis::new(&reads, &writes, 12, 0.75).unwrap());
            assert_eq!(closed.read, enumerated.read);
            assert_eq!(closed.write, enumerated.write);
            assert!(
                (closed.load - enumerated.load).abs() < 1e-9,
                "{read} {write}"
            );
        }
    }
}
