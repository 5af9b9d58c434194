//! Compares symmetry reduction with the full search. Both must give the same results, and the
//! reduced search must visit one state per orbit. Orbits are counted by brute force, over all
//! permutations.
//!
//! An *orbit* is a set of states that differ only in how the resource managers are numbered.

use std::collections::BTreeSet;

use quorate_check::model_checker::fingerprint::Fingerprint;
use quorate_check::model_checker::search::{Limits, ModelChecker, SearchStrategy};
use quorate_check::model_checker::symmetry::SymmetryReduced;
use quorate_check::model_checker::{Model, SuccessorSink};
use quorate_check::models::two_phase::{TwoPhase, TwoPhaseAction};

struct SuccessorList(Vec<Vec<u8>>);

impl SuccessorSink<TwoPhaseAction> for SuccessorList {
    fn add(&mut self, _: TwoPhaseAction, _: Fingerprint, state: impl FnOnce(&mut Vec<u8>)) {
        let mut bytes = Vec::new();
        state(&mut bytes);
        self.0.push(bytes);
    }
}

/// Returns all reachable states, without reduction.
fn reachable_states(mut model: TwoPhase) -> BTreeSet<Vec<u8>> {
    let mut stack: Vec<Vec<u8>> = model
        .initial_states()
        .into_iter()
        .map(|start| start.1)
        .collect();
    let mut visited = BTreeSet::new();
    while let Some(state) = stack.pop() {
        if visited.insert(state.clone()) {
            let mut next = SuccessorList(Vec::new());
            model.load(&state);
            model.expand(&mut next);
            stack.extend(next.0);
        }
    }
    visited
}

/// Moves resource manager `i` to position `permutation[i]`. A state consists of two four-byte bit
/// sets indexed by manager, one byte for the coordinator, and one byte per manager.
fn permute(state: &[u8], permutation: &[usize]) -> Vec<u8> {
    let mut permuted = state.to_vec();
    permuted[..8].fill(0);
    for (from, &target) in permutation.iter().enumerate() {
        for word in [0, 4] {
            permuted[word + target / 8] |=
                (state[word + from / 8] >> (from % 8) & 1) << (target % 8);
        }
        permuted[9 + target] = state[9 + from];
    }
    permuted
}

/// Returns all permutations of `0..n`.
fn permutations_of(n: usize) -> Vec<Vec<usize>> {
    if n == 0 {
        return vec![Vec::new()];
    }
    let insert = |permutation: Vec<usize>| {
        (0..n).map(move |index| {
            let mut longer = permutation.clone();
            longer.insert(index, n - 1);
            longer
        })
    };
    permutations_of(n - 1)
        .into_iter()
        .flat_map(insert)
        .collect()
}

#[test]
fn reduced_search_visits_one_state_per_orbit() {
    // 314 is an independently known count for five resource managers.
    for (managers, known) in [(1, None), (2, None), (3, None), (4, None), (5, Some(314))] {
        let permutations = permutations_of(managers.into());
        let canonical = |state: &Vec<u8>| {
            permutations
                .iter()
                .map(|permutation| permute(state, permutation))
                .min()
        };
        let states = reachable_states(TwoPhase::new(managers));
        let orbits: BTreeSet<_> = states.iter().map(canonical).collect();
        let mut reduced = ModelChecker::new(
            SymmetryReduced(TwoPhase::new(managers)),
            SearchStrategy::BreadthFirst,
            Limits::NONE,
        );
        let mut full = ModelChecker::new(
            TwoPhase::new(managers),
            SearchStrategy::BreadthFirst,
            Limits::NONE,
        );
        let reduced_stats = reduced.run(u64::MAX);
        let full_stats = full.run(u64::MAX);
        assert_eq!(
            reduced_stats.unique as usize,
            orbits.len(),
            "{managers} managers"
        );
        assert_eq!(known.unwrap_or(reduced_stats.unique), reduced_stats.unique);
        assert_eq!(full_stats.unique as usize, states.len());
        assert_eq!(
            reduced_stats.depth, full_stats.depth,
            "reduction preserves the depth"
        );
        assert_eq!(reduced.violations(), full.violations());
        assert_eq!(reduced.unreached_properties(), full.unreached_properties());
    }
}
