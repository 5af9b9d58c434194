//! Closed-form results on quorum systems and proof-of-work chains, with their assumptions and
//! sources.
//!
//! The formulas are pure functions that do not depend on any protocol implementation; tests compare
//! them with simulations. [`FORMULAS`] lists them by id for user interfaces.

use quorate_core::i18n::TextKey;
use quorate_core::key;

pub mod chains;
pub(crate) mod quorums;

/// A formula with its description, source and parameters.
pub struct Formula {
    pub id: &'static str,
    /// Describes the quantity computed.
    pub description: TextKey,
    /// Describes the assumptions and where they stop holding.
    pub assumptions: TextKey,
    pub source: &'static str,
    pub params: &'static [FormulaParam],
    /// Computes the result from values in the order of `params`.
    compute: fn(&[f64]) -> f64,
}

/// A formula parameter. The bounds are inclusive.
pub struct FormulaParam {
    pub id: &'static str,
    pub min: f64,
    pub max: f64,
    pub default: f64,
    pub is_integer: bool,
    /// For an enumerated parameter, the names of the values 0, 1, and so on. Otherwise empty.
    pub choices: &'static [&'static str],
}

/// An invalid argument to a formula.
#[derive(Clone, PartialEq, Debug)]
pub enum FormulaError {
    /// The formula has no parameter with this id.
    UnknownParam(String),
    /// The parameter is out of range, or is not an integer where one is required.
    OutOfRange(&'static str),
    /// The parameter exceeds the number of nodes.
    ExceedsNodeCount(&'static str),
}

const fn integer(id: &'static str, min: u32, max: u32, default: u32) -> FormulaParam {
    FormulaParam {
        id,
        min: min as f64,
        max: max as f64,
        default: default as f64,
        is_integer: true,
        choices: &[],
    }
}

/// Defines an enumerated parameter that defaults to its first choice.
const fn choice(id: &'static str, choices: &'static [&'static str]) -> FormulaParam {
    FormulaParam {
        choices,
        ..integer(id, 0, choices.len() as u32 - 1, 0)
    }
}

const fn fraction(id: &'static str, default: f64) -> FormulaParam {
    FormulaParam {
        id,
        min: 0.0,
        max: 1.0,
        default,
        is_integer: false,
        choices: &[],
    }
}

const MAX_NODES: u32 = quorate_core::ids::MAX_NODES as u32;
const NODES: FormulaParam = integer("nodes", 1, MAX_NODES, 5);
/// The quorum size, where 0 means a majority.
const QUORUM: FormulaParam = integer("need", 0, MAX_NODES, 0);

pub const FORMULAS: [Formula; 9] = [
    Formula {
        id: "availability",
        description: key!("formula.availability"),
        assumptions: key!("formula.availability.assumes"),
        source: "Barbara and Garcia-Molina, The reliability of voting mechanisms, 1987",
        params: &[NODES, QUORUM, fraction("up", 0.9)],
        compute: |args| {
            quorums::availability(as_u32(args[0]), quorum_size(args[0], args[1]), args[2])
        },
    },
    Formula {
        id: "weighted",
        description: key!("formula.weighted"),
        assumptions: key!("formula.weighted.assumes"),
        source: "Gifford, Weighted voting for replicated data, 1979",
        params: &[NODES, integer("heavy", 1, 100, 2), fraction("up", 0.9)],
        compute: |args| quorums::weighted_availability(as_u32(args[0]), as_u32(args[1]), args[2]),
    },
    Formula {
        id: "grid",
        description: key!("formula.grid"),
        assumptions: key!("formula.grid.assumes"),
        source: "Cheung and others, The grid protocol, 1992",
        params: &[
            integer("rows", 1, 30, 3),
            integer("columns", 1, 30, 3),
            fraction("up", 0.9),
        ],
        compute: |args| quorums::grid_availability(as_u32(args[0]), as_u32(args[1]), args[2]),
    },
    Formula {
        id: "wait",
        description: key!("formula.wait"),
        assumptions: key!("formula.wait.assumes"),
        source: "Rényi, On the theory of order statistics, 1953",
        params: &[NODES, QUORUM],
        compute: |args| quorums::expected_wait(as_u32(args[0]), quorum_size(args[0], args[1])),
    },
    Formula {
        id: "staleness",
        description: key!("formula.staleness"),
        assumptions: key!("formula.staleness.assumes"),
        source: "Bailis and others, Probabilistically bounded staleness, 2012",
        params: &[
            integer("nodes", 1, MAX_NODES, 3),
            integer("read", 1, MAX_NODES, 1),
            integer("write", 1, MAX_NODES, 1),
            integer("versions", 1, 1_000, 1),
        ],
        compute: |args| {
            quorums::probability_within_versions(
                as_u32(args[0]),
                as_u32(args[1]),
                as_u32(args[2]),
                as_u32(args[3]),
            )
        },
    },
    Formula {
        id: "double-spend",
        description: key!("formula.double_spend"),
        assumptions: key!("formula.double_spend.assumes"),
        source: "Rosenfeld, Analysis of hashrate-based double-spending, 2014; poisson: Nakamoto, 2008",
        params: &[
            fraction("share", 0.1),
            integer("depth", 1, 1_000, 6),
            integer("lead", 0, 1, 1),
            choice("poisson", &["false", "true"]),
        ],
        compute: |args| {
            if args[3] > 0.0 {
                chains::double_spend_poisson(args[0], as_u32(args[1]))
            } else {
                chains::double_spend(args[0], as_u32(args[1]), as_u32(args[2]))
            }
        },
    },
    Formula {
        id: "selfish-mining",
        description: key!("formula.selfish_mining"),
        assumptions: key!("formula.selfish_mining.assumes"),
        source: "Eyal and Sirer, Majority is not enough, 2014",
        params: &[fraction("share", 0.3), fraction("connected", 0.0)],
        compute: |args| chains::selfish_mining(args[0], args[1]),
    },
    Formula {
        id: "split-vote",
        description: key!("formula.split_vote"),
        assumptions: key!("formula.split_vote.assumes"),
        source: "worked out from the rules of Ongaro and Ousterhout, In search of an understandable consensus algorithm, 2014",
        params: &[
            NODES,
            integer("down", 0, MAX_NODES, 1),
            FormulaParam {
                min: 0.0,
                max: 1_000_000.0,
                ..fraction("spread", 15.0)
            },
        ],
        compute: |args| quorums::split_vote(as_u32(args[0]), as_u32(args[1]), args[2]),
    },
    Formula {
        id: "messages",
        description: key!("formula.messages"),
        assumptions: key!("formula.messages.assumes"),
        source: "counted",
        params: &[choice("protocol", &["leader", "peers"]), NODES],
        compute: |args| {
            if args[0] > 0.0 {
                quorums::messages_among_peers(as_u32(args[1]))
            } else {
                quorums::messages_with_leader(as_u32(args[1]))
            }
            .into()
        },
    },
];

/// Converts an argument that has been validated as an integer.
fn as_u32(value: f64) -> u32 {
    value as u32
}

fn quorum_size(nodes: f64, quorum: f64) -> u32 {
    match as_u32(quorum) {
        0 => as_u32(nodes) / 2 + 1,
        quorum => quorum,
    }
}

impl Formula {
    pub fn find(id: &str) -> Option<&'static Formula> {
        FORMULAS.iter().find(|formula| formula.id == id)
    }

    /// Evaluates the formula. Parameters missing from `overrides` take their defaults.
    pub fn evaluate(&self, overrides: &[(String, f64)]) -> Result<f64, FormulaError> {
        let mut values: Vec<f64> = self.params.iter().map(|param| param.default).collect();
        for (id, value) in overrides {
            let index = self.params.iter().position(|param| param.id == id);
            let index = index.ok_or_else(|| FormulaError::UnknownParam(id.clone()))?;
            let param = &self.params[index];
            let in_range = (param.min..=param.max).contains(value);
            if !in_range || param.is_integer && value.fract() != 0.0 {
                return Err(FormulaError::OutOfRange(param.id));
            }
            values[index] = *value;
        }
        // Quorum sizes and failure counts cannot exceed the cluster size.
        let nodes = self.params.iter().position(|param| param.id == "nodes");
        let bounded_by_nodes = ["need", "read", "write", "down"];
        for (param, value) in self.params.iter().zip(&values) {
            if bounded_by_nodes.contains(&param.id)
                && nodes.is_some_and(|nodes| *value > values[nodes])
            {
                return Err(FormulaError::ExceedsNodeCount(param.id));
            }
        }
        Ok((self.compute)(&values))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Asserts that the result equals `expected` when rounded to the same number of decimals.
    fn assert_value(id: &str, overrides: &[(&str, f64)], expected: &str) {
        let formula = Formula::find(id).expect("the formula exists");
        let overrides: Vec<_> = overrides
            .iter()
            .map(|(id, value)| (id.to_string(), *value))
            .collect();
        let value = formula
            .evaluate(&overrides)
            .expect("the arguments are valid");
        let digits = expected
            .split_once('.')
            .map_or(0, |(_, digits)| digits.len());
        assert_eq!(format!("{value:.digits$}"), expected, "{id} {overrides:?}");
    }

    #[test]
    fn formulas_match_known_values() {
        assert_value("availability", &[("nodes", 5.0), ("up", 0.9)], "0.99144");
        assert_value("availability", &[("nodes", 4.0), ("up", 0.9)], "0.9477");
        assert_value(
            "availability",
            &[("nodes", 5.0), ("need", 5.0), ("up", 0.9)],
            "0.59049",
        );
        assert_value("wait", &[("nodes", 3.0), ("need", 2.0)], "0.8333");
        assert_value("staleness", &[], "0.3333");
        assert_value("staleness", &[("read", 2.0), ("write", 2.0)], "1.0000");
        assert_value("staleness", &[("versions", 10.0)], "0.9827");
        assert_value("messages", &[("nodes", 5.0)], "14");
        assert_value("messages", &[("nodes", 9.0), ("protocol", 1.0)], "74");
        // The timeouts of two nodes are less than one message delay apart with probability 1 - (1 -
        // 1/4)².
        let two_nodes = [("nodes", 2.0), ("down", 0.0), ("spread", 4.0)];
        assert_value("split-vote", &two_nodes, "0.4375");
        assert_value("split-vote", &[("nodes", 1.0), ("down", 0.0)], "0");
        assert_value("split-vote", &[("down", 3.0)], "1");
        assert_value("selfish-mining", &[("share", 0.4)], "0.48372");
        // Selfish mining breaks even at a share of 1/3 for γ = 0, and at 1/4 for γ = 1/2.
        assert_value("selfish-mining", &[("share", 1.0 / 3.0)], "0.333333333");
        assert_value(
            "selfish-mining",
            &[("share", 0.25), ("connected", 0.5)],
            "0.250000000",
        );
    }

    /// Values from the tables in Rosenfeld (2014) and Nakamoto (2008), and the depths at which the
    /// risk falls below 0.1 %.
    #[test]
    fn double_spend_matches_published_tables() {
        let exact = |share, depth, value| {
            assert_value("double-spend", &[("share", share), ("depth", depth)], value);
        };
        exact(0.1, 6.0, "0.0005914");
        exact(0.1, 1.0, "0.20");
        exact(0.3, 6.0, "0.15645");
        exact(0.5, 6.0, "1.0");
        let poisson = |share, depth, value| {
            assert_value(
                "double-spend",
                &[("share", share), ("depth", depth), ("poisson", 1.0)],
                value,
            );
        };
        poisson(0.1, 6.0, "0.0002428");
        poisson(0.3, 5.0, "0.1773523");
        let min_safe_depth = |risk: &dyn Fn(u32) -> f64| (1..).find(|depth| risk(*depth) < 0.001);
        assert_eq!(
            min_safe_depth(&|depth| chains::double_spend(0.1, depth, 1)),
            Some(6)
        );
        assert_eq!(
            min_safe_depth(&|depth| chains::double_spend(0.3, depth, 1)),
            Some(32)
        );
        assert_eq!(
            min_safe_depth(&|depth| chains::double_spend_poisson(0.1, depth)),
            Some(5)
        );
        assert_eq!(
            min_safe_depth(&|depth| chains::double_spend_poisson(0.3, depth)),
            Some(24)
        );
    }

    /// Computes availability by brute force, summing over every bit mask of live nodes.
    fn brute_force_availability(nodes: u32, up: f64, has_quorum: impl Fn(u32) -> bool) -> f64 {
        let probability = |live: u32| {
            let live_count = live.count_ones();
            libm::pow(up, live_count.into()) * libm::pow(1.0 - up, (nodes - live_count).into())
        };
        (0..1 << nodes)
            .filter(|live| has_quorum(*live))
            .map(probability)
            .sum()
    }

    #[test]
    fn weighted_and_grid_availability_match_brute_force() {
        for heavy in 1..=4 {
            let has_quorum = |live: u32| {
                let votes = live.count_ones() + (live & 1) * (heavy - 1);
                2 * votes > 4 + heavy
            };
            let expected = brute_force_availability(5, 0.8, has_quorum);
            assert!((quorums::weighted_availability(5, heavy, 0.8) - expected).abs() < 1e-12);
        }
        let column = |index: u32| 0b_001_001_001 << index;
        let has_full_column = |live: u32| (0..3).any(|index| live & column(index) == column(index));
        let covers_all_columns = |live: u32| (0..3).all(|index| live & column(index) != 0);
        let expected = brute_force_availability(9, 0.8, |live| {
            has_full_column(live) && covers_all_columns(live)
        });
        assert!((quorums::grid_availability(3, 3, 0.8) - expected).abs() < 1e-12);
    }

    #[test]
    fn invalid_arguments_are_rejected() {
        let wait = Formula::find("wait").expect("the formula exists");
        let value = |id: &str, value| wait.evaluate(&[(id.to_owned(), value)]);
        assert_eq!(
            value("need", 6.0),
            Err(FormulaError::ExceedsNodeCount("need"))
        );
        assert_eq!(value("nodes", 2.5), Err(FormulaError::OutOfRange("nodes")));
        assert_eq!(
            value("nodes", f64::NAN),
            Err(FormulaError::OutOfRange("nodes"))
        );
        assert_eq!(
            value("up", 1.0),
            Err(FormulaError::UnknownParam("up".to_owned()))
        );
    }
}
