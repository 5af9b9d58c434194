//! Closed-form results on quorum systems and proof-of-work chains, with their assumptions and
//! sources.
//!
//! The formulas are pure functions that do not depend on any protocol implementation; tests compare
//! them with simulations. [`FORMULAS`] lists them by id for user interfaces.

use quorate_core::i18n::TextKey;
use quorate_core::key;

pub mod chains;
pub mod quorums;

/// A formula with its description, source and parameters.
pub struct Formula {
    pub id: &'static str,
    /// Describes the quantity computed.
    pub says: TextKey,
    /// Describes the assumptions and where they stop holding.
    pub assumes: TextKey,
    pub source: &'static str,
    pub settings: &'static [Setting],
    /// Computes the result from values in the order of `settings`.
    of: fn(&[f64]) -> f64,
}

/// A formula parameter. The bounds are inclusive.
pub struct Setting {
    pub id: &'static str,
    pub from: f64,
    pub to: f64,
    pub usual: f64,
    pub whole: bool,
    /// For an enumerated parameter, the names of the values 0, 1, and so on. Otherwise empty.
    pub choices: &'static [&'static str],
}

/// An invalid argument to a formula.
#[derive(Clone, PartialEq, Debug)]
pub enum Wrong {
    /// The formula has no parameter with this id.
    Unknown(String),
    /// The parameter is out of range, or is not an integer where one is required.
    Range(&'static str),
    /// The parameter exceeds the number of nodes.
    TooMany(&'static str),
}

const fn whole(id: &'static str, from: u32, to: u32, usual: u32) -> Setting {
    Setting {
        id,
        from: from as f64,
        to: to as f64,
        usual: usual as f64,
        whole: true,
        choices: &[],
    }
}

/// Defines an enumerated parameter that defaults to its first choice.
const fn choice(id: &'static str, choices: &'static [&'static str]) -> Setting {
    Setting {
        choices,
        ..whole(id, 0, choices.len() as u32 - 1, 0)
    }
}

const fn part(id: &'static str, usual: f64) -> Setting {
    Setting {
        id,
        from: 0.0,
        to: 1.0,
        usual,
        whole: false,
        choices: &[],
    }
}

const NODES_MAX: u32 = quorate_core::ids::NODES_MAX as u32;
const NODES: Setting = whole("nodes", 1, NODES_MAX, 5);
/// The quorum size, where 0 means a majority.
const NEED: Setting = whole("need", 0, NODES_MAX, 0);

pub const FORMULAS: [Formula; 9] = [
    Formula {
        id: "availability",
        says: key!("formula.availability"),
        assumes: key!("formula.availability.assumes"),
        source: "Barbara and Garcia-Molina, The reliability of voting mechanisms, 1987",
        settings: &[NODES, NEED, part("up", 0.9)],
        of: |of| quorums::availability(number(of[0]), needed(of[0], of[1]), of[2]),
    },
    Formula {
        id: "weighted",
        says: key!("formula.weighted"),
        assumes: key!("formula.weighted.assumes"),
        source: "Gifford, Weighted voting for replicated data, 1979",
        settings: &[NODES, whole("heavy", 1, 100, 2), part("up", 0.9)],
        of: |of| quorums::weighted(number(of[0]), number(of[1]), of[2]),
    },
    Formula {
        id: "grid",
        says: key!("formula.grid"),
        assumes: key!("formula.grid.assumes"),
        source: "Cheung and others, The grid protocol, 1992",
        settings: &[
            whole("rows", 1, 30, 3),
            whole("columns", 1, 30, 3),
            part("up", 0.9),
        ],
        of: |of| quorums::grid(number(of[0]), number(of[1]), of[2]),
    },
    Formula {
        id: "wait",
        says: key!("formula.wait"),
        assumes: key!("formula.wait.assumes"),
        source: "Rényi, On the theory of order statistics, 1953",
        settings: &[NODES, NEED],
        of: |of| quorums::wait(number(of[0]), needed(of[0], of[1])),
    },
    Formula {
        id: "staleness",
        says: key!("formula.staleness"),
        assumes: key!("formula.staleness.assumes"),
        source: "Bailis and others, Probabilistically bounded staleness, 2012",
        settings: &[
            whole("nodes", 1, NODES_MAX, 3),
            whole("read", 1, NODES_MAX, 1),
            whole("write", 1, NODES_MAX, 1),
            whole("versions", 1, 1_000, 1),
        ],
        of: |of| quorums::staleness(number(of[0]), number(of[1]), number(of[2]), number(of[3])),
    },
    Formula {
        id: "double-spend",
        says: key!("formula.double_spend"),
        assumes: key!("formula.double_spend.assumes"),
        source: "Rosenfeld, Analysis of hashrate-based double-spending, 2014; poisson: Nakamoto, 2008",
        settings: &[
            part("share", 0.1),
            whole("depth", 1, 1_000, 6),
            whole("lead", 0, 1, 1),
            choice("poisson", &["false", "true"]),
        ],
        of: |of| match of[3] > 0.0 {
            true => chains::double_spend_by_poisson(of[0], number(of[1])),
            false => chains::double_spend(of[0], number(of[1]), number(of[2])),
        },
    },
    Formula {
        id: "selfish-mining",
        says: key!("formula.selfish_mining"),
        assumes: key!("formula.selfish_mining.assumes"),
        source: "Eyal and Sirer, Majority is not enough, 2014",
        settings: &[part("share", 0.3), part("connected", 0.0)],
        of: |of| chains::selfish_mining(of[0], of[1]),
    },
    Formula {
        id: "split-vote",
        says: key!("formula.split_vote"),
        assumes: key!("formula.split_vote.assumes"),
        source: "worked out from the rules of Ongaro and Ousterhout, In search of an understandable consensus algorithm, 2014",
        settings: &[
            NODES,
            whole("down", 0, NODES_MAX, 1),
            Setting {
                from: 0.0,
                to: 1_000_000.0,
                ..part("spread", 15.0)
            },
        ],
        of: |of| quorums::split_vote(number(of[0]), number(of[1]), of[2]),
    },
    Formula {
        id: "messages",
        says: key!("formula.messages"),
        assumes: key!("formula.messages.assumes"),
        source: "counted",
        settings: &[choice("protocol", &["leader", "peers"]), NODES],
        of: |of| {
            match of[0] > 0.0 {
                true => quorums::messages_among_peers(number(of[1])),
                false => quorums::messages_with_leader(number(of[1])),
            }
            .into()
        },
    },
];

/// Converts an argument that has been validated as an integer.
fn number(value: f64) -> u32 {
    value as u32
}

fn needed(nodes: f64, need: f64) -> u32 {
    match number(need) {
        0 => number(nodes) / 2 + 1,
        need => need,
    }
}

impl Formula {
    pub fn find(id: &str) -> Option<&'static Formula> {
        FORMULAS.iter().find(|formula| formula.id == id)
    }

    /// Evaluates the formula. Parameters missing from `set` take their defaults.
    pub fn value(&self, set: &[(String, f64)]) -> Result<f64, Wrong> {
        let mut values: Vec<f64> = self.settings.iter().map(|setting| setting.usual).collect();
        for (id, value) in set {
            let place = self.settings.iter().position(|setting| setting.id == id);
            let place = place.ok_or_else(|| Wrong::Unknown(id.clone()))?;
            let setting = &self.settings[place];
            let fits = (setting.from..=setting.to).contains(value);
            if !fits || setting.whole && value.fract() != 0.0 {
                return Err(Wrong::Range(setting.id));
            }
            values[place] = *value;
        }
        // Quorum sizes and failure counts cannot exceed the cluster size.
        let nodes = self
            .settings
            .iter()
            .position(|setting| setting.id == "nodes");
        let of_nodes = ["need", "read", "write", "down"];
        for (setting, value) in self.settings.iter().zip(&values) {
            if of_nodes.contains(&setting.id) && nodes.is_some_and(|nodes| *value > values[nodes]) {
                return Err(Wrong::TooMany(setting.id));
            }
        }
        Ok((self.of)(&values))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Asserts that the result equals `expected` when rounded to the same number of decimals.
    fn check(formula: &str, set: &[(&str, f64)], expected: &str) {
        let known = Formula::find(formula).expect("the formula exists");
        let set: Vec<_> = set
            .iter()
            .map(|(id, value)| (id.to_string(), *value))
            .collect();
        let value = known.value(&set).expect("the arguments are valid");
        let digits = expected
            .split_once('.')
            .map_or(0, |(_, digits)| digits.len());
        assert_eq!(format!("{value:.digits$}"), expected, "{formula} {set:?}");
    }

    #[test]
    fn known_values() {
        check("availability", &[("nodes", 5.0), ("up", 0.9)], "0.99144");
        check("availability", &[("nodes", 4.0), ("up", 0.9)], "0.9477");
        check(
            "availability",
            &[("nodes", 5.0), ("need", 5.0), ("up", 0.9)],
            "0.59049",
        );
        check("wait", &[("nodes", 3.0), ("need", 2.0)], "0.8333");
        check("staleness", &[], "0.3333");
        check("staleness", &[("read", 2.0), ("write", 2.0)], "1.0000");
        check("staleness", &[("versions", 10.0)], "0.9827");
        check("messages", &[("nodes", 5.0)], "14");
        check("messages", &[("nodes", 9.0), ("protocol", 1.0)], "74");
        // The timeouts of two nodes are less than one message delay apart with probability 1 - (1 -
        // 1/4)².
        let two = [("nodes", 2.0), ("down", 0.0), ("spread", 4.0)];
        check("split-vote", &two, "0.4375");
        check("split-vote", &[("nodes", 1.0), ("down", 0.0)], "0");
        check("split-vote", &[("down", 3.0)], "1");
        check("selfish-mining", &[("share", 0.4)], "0.48372");
        // Selfish mining breaks even at a share of 1/3 for γ = 0, and at 1/4 for γ = 1/2.
        check("selfish-mining", &[("share", 1.0 / 3.0)], "0.333333333");
        check(
            "selfish-mining",
            &[("share", 0.25), ("connected", 0.5)],
            "0.250000000",
        );
    }

    /// Values from the tables in Rosenfeld (2014) and Nakamoto (2008), and the depths at which the
    /// risk falls below 0.1 %.
    #[test]
    fn known_risks_of_a_double_spend() {
        let exact = |share, depth, value| {
            check("double-spend", &[("share", share), ("depth", depth)], value);
        };
        exact(0.1, 6.0, "0.0005914");
        exact(0.1, 1.0, "0.20");
        exact(0.3, 6.0, "0.15645");
        exact(0.5, 6.0, "1.0");
        let poisson = |share, depth, value| {
            check(
                "double-spend",
                &[("share", share), ("depth", depth), ("poisson", 1.0)],
                value,
            );
        };
        poisson(0.1, 6.0, "0.0002428");
        poisson(0.3, 5.0, "0.1773523");
        let safe = |risk: &dyn Fn(u32) -> f64| (1..).find(|depth| risk(*depth) < 0.001);
        assert_eq!(safe(&|depth| chains::double_spend(0.1, depth, 1)), Some(6));
        assert_eq!(safe(&|depth| chains::double_spend(0.3, depth, 1)), Some(32));
        assert_eq!(
            safe(&|depth| chains::double_spend_by_poisson(0.1, depth)),
            Some(5)
        );
        assert_eq!(
            safe(&|depth| chains::double_spend_by_poisson(0.3, depth)),
            Some(24)
        );
    }

    /// Computes availability by brute force, summing over every bit mask of live nodes.
    fn counted(nodes: u32, up: f64, serves: impl Fn(u32) -> bool) -> f64 {
        let chance = |set: u32| {
            let there = set.count_ones();
            libm::pow(up, there.into()) * libm::pow(1.0 - up, (nodes - there).into())
        };
        (0..1 << nodes).filter(|set| serves(*set)).map(chance).sum()
    }

    #[test]
    fn weights_and_grids_are_what_counting_says() {
        for heavy in 1..=4 {
            let serves = |set: u32| {
                let votes = set.count_ones() + (set & 1) * (heavy - 1);
                2 * votes > 4 + heavy
            };
            let wanted = counted(5, 0.8, serves);
            assert!((quorums::weighted(5, heavy, 0.8) - wanted).abs() < 1e-12);
        }
        let column = |at: u32| 0b_001_001_001 << at;
        let whole = |set: u32| (0..3).any(|at| set & column(at) == column(at));
        let all = |set: u32| (0..3).all(|at| set & column(at) != 0);
        let wanted = counted(9, 0.8, |set| whole(set) && all(set));
        assert!((quorums::grid(3, 3, 0.8) - wanted).abs() < 1e-12);
    }

    #[test]
    fn what_makes_no_sense_is_refused() {
        let wait = Formula::find("wait").expect("the formula exists");
        let value = |id: &str, value| wait.value(&[(id.to_owned(), value)]);
        assert_eq!(value("need", 6.0), Err(Wrong::TooMany("need")));
        assert_eq!(value("nodes", 2.5), Err(Wrong::Range("nodes")));
        assert_eq!(value("nodes", f64::NAN), Err(Wrong::Range("nodes")));
        assert_eq!(value("up", 1.0), Err(Wrong::Unknown("up".to_owned())));
    }
}
