//! The cluster size and quorum sizes that the top bar shows for a protocol.

use quorate_core::i18n::TextKey;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::params::{ParamKind, ParamValue};
use quorate_protocol_api::view_model::ProtocolInfo;

use crate::spotlight::QuorumSize;
use crate::stage::ClusterView;
use crate::stage::protocol_choices::running_preset;

/// The id of the parameter for the number of nodes.
pub const NODES_PARAM: &str = "nodes";
/// The id of the parameter for the replication factor.
const REPLICAS_PARAM: &str = "replicas";

/// The parameters that get − and + buttons in the top bar: the parameter's id, its conventional
/// symbol, and which of the protocol's two intersecting quorums it sizes.
const SYMBOLS: [(&str, &str, Option<SizedQuorum>); 8] = [
    (NODES_PARAM, "N", None),
    ("f", "f", None),
    (REPLICAS_PARAM, "RF", None),
    ("read", "R", Some(SizedQuorum::Second)),
    ("write", "W", Some(SizedQuorum::First)),
    ("q1", "Q1", Some(SizedQuorum::First)),
    ("q2", "Q2", Some(SizedQuorum::Second)),
    ("votes", "Q", Some(SizedQuorum::Second)),
];

#[derive(Clone, Copy)]
enum SizedQuorum {
    First,
    Second,
}

/// A numeric parameter with − and + buttons in the top bar.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct SizeStepper {
    /// The id of the parameter.
    pub param: &'static str,
    /// The parameter's conventional symbol, such as `N` or `W`.
    pub symbol: &'static str,
    pub name: TextKey,
    pub min: u32,
    pub max: u32,
    pub value: u32,
    /// The size that nodes really use, if a disabled rule makes it differ from `value`.
    pub effective: Option<u32>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ClusterSizes {
    pub steppers: Vec<SizeStepper>,
    /// The number of nodes, if it follows from another parameter, as in N = 3f + 1.
    pub derived_nodes: Option<usize>,
    /// The current quorum sizes, if the protocol has quorums but no stepper sets them. Empty if there are
    /// data centers, since the sizes then differ between reads and writes.
    pub derived_quorums: Vec<QuorumSize>,
    /// The id of the preset that is running, if the protocol menu offers it.
    pub preset: Option<&'static str>,
}

impl ClusterSizes {
    pub fn new(protocol: &ProtocolInfo, cluster: &ClusterView) -> ClusterSizes {
        let size_of = |sized: SizedQuorum| {
            let quorums = protocol.intersections.first()?;
            let named = match sized {
                SizedQuorum::First => &quorums.first,
                SizedQuorum::Second => &quorums.second,
            };
            QuorumSize::votes_of(&named.quorum).map(u32::from)
        };
        let stepper = |(id, symbol, sized): (_, _, Option<SizedQuorum>)| {
            let mut params = protocol.params.iter();
            let param = params.find(|param| param.id == id && !param.hidden)?;
            match (&param.kind, &param.value) {
                // With full replication, N already says what R and W are out of.
                (ParamKind::Number { max, .. }, ParamValue::Number(value))
                    if id == REPLICAS_PARAM && value == max =>
                {
                    None
                }
                (&ParamKind::Number { min, max }, &ParamValue::Number(value)) => {
                    Some(SizeStepper {
                        param: id,
                        symbol,
                        name: param.name,
                        min,
                        max,
                        value,
                        effective: sized.and_then(size_of).filter(|size| *size != value),
                    })
                }
                _ => None,
            }
        };
        let steppers: Vec<SizeStepper> = SYMBOLS.into_iter().filter_map(stepper).collect();
        let sets_nodes = steppers.iter().any(|stepper| stepper.param == NODES_PARAM);
        // The first stepper sets the size of the cluster, and all others set quorums.
        let sets_quorum = steppers.len() > 1;
        let quorums = cluster
            .spotlight
            .quorum_sizes
            .iter()
            .filter(|_| !sets_quorum && protocol.datacenters.is_empty());
        ClusterSizes {
            preset: running_preset(protocol),
            steppers,
            derived_nodes: (!sets_nodes).then_some(cluster.nodes.len()),
            derived_quorums: quorums.copied().collect(),
        }
    }

    /// Returns a text such as "quorum: 3", if there are derived quorums.
    pub fn quorum_label(&self) -> Option<LocalizedMsg> {
        let number = |votes: u8| msg!("value.text", text = votes.to_string());
        let sizes = self.derived_quorums.iter().map(|size| match *size {
            QuorumSize::Votes(votes) => number(votes),
            QuorumSize::Joint(votes, kind) => {
                let [first, second] = kind.label(votes.map(number));
                msg!("tally.both", first = first, second = second)
            }
        });
        let size = sizes
            .reduce(|first, second| msg!("bar.quorum.either", first = first, second = second))?;
        Some(msg!("bar.quorum", size = size))
    }
}

#[cfg(test)]
mod tests {
    use quorate_run::catalog;

    use super::*;
    use crate::stage::cluster_view;

    fn default_sizes(protocol: &str) -> ClusterSizes {
        let mut scenario = catalog::default_scenario();
        scenario.change_protocol(protocol);
        scenario.params.clear();
        let run = quorate_run::open(&scenario).expect("the default parameters are valid");
        ClusterSizes::new(&run.protocol_info(), &cluster_view(&run))
    }

    fn steppers(sizes: &ClusterSizes) -> Vec<(&str, u32)> {
        let steppers = sizes.steppers.iter();
        steppers
            .map(|stepper| (stepper.symbol, stepper.value))
            .collect()
    }

    #[test]
    fn majority_protocols_derive_their_quorum() {
        for protocol in ["vote", "raft", "paxos"] {
            let sizes = default_sizes(protocol);
            assert_eq!(steppers(&sizes), [("N", 5)], "{protocol}");
            assert_eq!(sizes.derived_quorums, [QuorumSize::Votes(3)], "{protocol}");
        }
    }

    #[test]
    fn register_has_read_and_write_steppers() {
        let sizes = default_sizes("register");
        assert_eq!(steppers(&sizes), [("N", 3), ("R", 2), ("W", 2)]);
        assert_eq!(sizes.derived_quorums, []);
    }

    #[test]
    fn pbft_derives_nodes_and_quorum_from_f() {
        let sizes = default_sizes("pbft");
        assert_eq!(steppers(&sizes), [("f", 1)]);
        assert_eq!(sizes.derived_nodes, Some(4));
        assert_eq!(sizes.derived_quorums, [QuorumSize::Votes(3)]);
    }
}
