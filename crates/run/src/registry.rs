//! The protocols that a scenario can name. A new protocol is added to the two lists in this file.

use quorate_protocol_api::definition::ProtocolDefinition;
use quorate_protocol_api::param_reader::ParamReader;
use quorate_protocol_api::params::{PROTOCOL, ParamError};
use quorate_protocol_api::rules::{DecisionPoint, Rule};
use quorate_protocols::{
    bracha, fenced_lock, kafka_isr, nakamoto, paxos, pbft, primary_backup, queue, raft, register,
    vote, zab,
};
use quorate_python::protocol as python;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer};

use crate::any::AnyProtocol;

type Constructor = fn(&mut ParamReader<'_>) -> Result<AnyProtocol, ParamError>;

/// Registers modules that have a `DEFINITION` and a `build` function. If `build` chooses among
/// several types, it takes the enum that holds them as a type argument.
macro_rules! register_modules {
    ($($module:ident $(<$any:ty>)?,)*) => {
        /// All protocols, in the order in which menus list them.
        pub const PROTOCOLS: &[ProtocolDefinition] = &[$($module::DEFINITION),*];

        /// The constructor of each of [`PROTOCOLS`].
        const CONSTRUCTORS: &[Constructor] =
            &[$(|reader| $module::build$(::<$any>)?(reader).map(AnyProtocol::from)),*];
    };
}

register_modules! {
    vote<AnyProtocol>,
    register,
    paxos<AnyProtocol>,
    raft,
    kafka_isr,
    primary_backup,
    zab,
    pbft,
    bracha,
    nakamoto,
    fenced_lock,
    queue,
    python,
}

/// Calls a macro with the variants of [`AnyProtocol`].
macro_rules! with_protocol_types {
    ($callback:ident) => {
        $callback! {
            CoordinatorVote(quorate_protocols::vote::coordinator::CoordinatorVote),
            BallotlessVote(quorate_protocols::vote::ballotless::BallotlessVote),
            SinglePaxos(quorate_protocols::paxos::single::SinglePaxos),
            MultiPaxos(quorate_protocols::paxos::multi::MultiPaxos),
            Register(quorate_protocols::register::Register),
            Raft(quorate_protocols::raft::Raft),
            KafkaIsr(quorate_protocols::kafka_isr::KafkaIsr),
            PrimaryBackup(quorate_protocols::primary_backup::PrimaryBackup),
            Zab(quorate_protocols::zab::Zab),
            Pbft(quorate_protocols::pbft::Pbft),
            Bracha(quorate_protocols::bracha::Bracha),
            Nakamoto(quorate_protocols::nakamoto::Nakamoto),
            FencedLock(quorate_protocols::fenced_lock::FencedLock),
            WorkQueue(quorate_protocols::queue::WorkQueue),
            Scripted(quorate_python::protocol::ScriptedProtocol),
        }
    };
}
pub(crate) use with_protocol_types;

/// Returns the protocol with the given id.
pub fn definition(id: &str) -> Option<&'static ProtocolDefinition> {
    PROTOCOLS.iter().find(|protocol| protocol.id == id)
}

/// Constructs the protocol with the given id. Fails on an unknown id or invalid parameters.
pub fn build(id: &str, reader: &mut ParamReader<'_>) -> Result<AnyProtocol, ParamError> {
    let Some(index) = PROTOCOLS.iter().position(|protocol| protocol.id == id) else {
        let known = PROTOCOLS.iter().map(|protocol| protocol.id);
        return Err(ParamError::not_one_of(PROTOCOL, known));
    };
    let protocol = CONSTRUCTORS[index](reader)?;
    reader.finish()?;
    Ok(protocol)
}

/// Returns the decision points of all protocols.
pub fn decision_points() -> impl Iterator<Item = DecisionPoint> {
    PROTOCOLS
        .iter()
        .flat_map(ProtocolDefinition::all_decision_points)
}

/// Returns the decision point that has a rule with the given name.
pub fn decision_point_of(rule_name: &str) -> Option<DecisionPoint> {
    decision_points().find(|point| point.rule(rule_name).is_some())
}

/// Deserializes a decision point from its name.
pub fn deserialize_decision_point<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<DecisionPoint, D::Error> {
    let name = String::deserialize(deserializer)?;
    let point = decision_points().find(|point| point.name == name);
    point.ok_or_else(|| D::Error::custom(format!("unknown decision point `{name}`")))
}

/// Deserializes a list of rules from their names.
pub fn deserialize_rules<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Vec<Rule>, D::Error> {
    let find_rule = |name: String| {
        let rule = decision_points().find_map(|point| point.rule(&name));
        rule.ok_or_else(|| D::Error::custom(format!("unknown rule `{name}`")))
    };
    Vec::deserialize(deserializer)?
        .into_iter()
        .map(find_rule)
        .collect()
}

#[cfg(test)]
mod tests {
    use quorate_protocol_api::rules::RuleName;

    use super::*;

    #[test]
    fn every_rule_has_its_own_name_and_one_decision_point() {
        for point in decision_points() {
            for &rule in point.rules {
                let name = RuleName::from(rule);
                assert_eq!(decision_point_of(name.as_str()), Some(point), "{rule:?}");
            }
        }
    }

    #[test]
    fn decision_point_has_a_prompt_if_and_only_if_each_rule_can_be_overridden() {
        for point in decision_points() {
            for rule in point.rules {
                assert_eq!(rule.can_override(), point.prompt.is_some(), "{rule:?}");
            }
        }
    }
}
