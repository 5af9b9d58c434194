//! The properties that the monitor and the model checker evaluate.

use std::error::Error;
use std::fmt;
use std::str::FromStr;
use std::sync::Mutex;

use quorate_core::localized::LocalizedMsg;
use quorate_core::op::Command;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

/// When a property has to hold.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum PropertyKind {
    /// Safety: in every state.
    Always,
    /// Liveness: at some point after faults stop.
    Eventually,
    /// Reachability: in at least one state. Guards against vacuous safety.
    Sometimes,
}

/// A violation of a property that can be checked in the durable state of a single node.
#[derive(Clone, PartialEq, Debug)]
pub enum InvariantViolation {
    /// This payment spends a coin that was already spent.
    DoubleSpend(Command),
    /// This write was accepted although its fencing token was stale.
    StaleTokenWrite(Command),
    /// This job took effect a second time.
    AppliedTwice(Command),
    /// This request took effect a second time, as another job.
    EnqueuedTwice(Command),
    /// A user's program stopped with an error.
    ProgramFailure {
        /// The one-based line of the source.
        line: u32,
        is_assertion: bool,
        /// The message of the exception that the program raised.
        reason: LocalizedMsg,
    },
}

impl InvariantViolation {
    pub fn property(&self) -> PropertyId {
        match self {
            InvariantViolation::DoubleSpend(_) => PropertyId::NoDoubleSpend,
            InvariantViolation::StaleTokenWrite(_) => PropertyId::NoStaleTokenWrite,
            InvariantViolation::AppliedTwice(_) | InvariantViolation::EnqueuedTwice(_) => {
                PropertyId::AtMostOnceEffect
            }
            InvariantViolation::ProgramFailure { .. } => PropertyId::NoProgramFailure,
        }
    }
}

/// A property that a protocol is checked against.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Property {
    pub id: PropertyId,
    /// Whether the protocol is meant to provide the property in its current mode. If not, a
    /// violation is shown but does not count as a failure. A disabled rule or an
    /// [`UnsafeSetting`](crate::view_model::UnsafeSetting) leaves this set, because breaking the
    /// property is then a failure to be found.
    pub guaranteed: bool,
}

macro_rules! properties {
    ($($(#[$doc:meta])* $variant:ident = $name:literal, $kind:ident;)*) => {
        /// A checkable property. It is serialized by name in all formats, including binary ones.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        pub enum PropertyId {
            $($(#[$doc])* $variant,)*
            /// One of the protocol's own [invariants](crate::Invariant), with the name that assertions in
            /// scenario files use for it.
            Own(&'static str),
        }

        impl PropertyId {
            const ALL: &[PropertyId] = &[$(Self::$variant),*];

            /// Returns the name used in files, browser storage and on the command line.
            pub const fn as_str(self) -> &'static str {
                match self {
                    $(Self::$variant => $name,)*
                    Self::Own(name) => name,
                }
            }

            pub const fn kind(self) -> PropertyKind {
                match self {
                    $(Self::$variant => PropertyKind::$kind,)*
                    Self::Own(_) => PropertyKind::Always,
                }
            }
        }
    };
}

properties! {
    /// At most one value is chosen or decided for each slot. Needs `Decided` events.
    Agreement = "agreement", Always;
    /// Every quorum contains a copy of every decided value, and a leader that reports its log has
    /// every entry that was committed in an earlier term. Needs `Stored` and `Decided` events, and
    /// [`slot_content`](crate::Protocol::slot_content).
    DecisionDurability = "durability", Always;
    /// Every request is answered while some nodes [can serve](crate::Protocol::can_serve).
    RequestsAnswered = "termination", Eventually;
    /// Some value is committed. Needs `Decided` or `WriteCommitted` events.
    SomeValueCommitted = "some_value_committed", Sometimes;
    /// Each term has at most one leader. Needs `BecameLeader` events.
    ElectionSafety = "election_safety", Always;
    /// No chain spends a coin twice.
    NoDoubleSpend = "no_double_spend", Always;
    /// No write with a stale fencing token is accepted.
    NoStaleTokenWrite = "fencing", Always;
    /// No request takes effect twice.
    AtMostOnceEffect = "at_most_once", Always;
    /// A user's program neither fails an assertion nor stops with an error.
    NoProgramFailure = "no_program_failure", Always;
    /// No confirmed payment is reverted. Monitor only.
    PaymentFinality = "finality", Always;
    /// The client history is linearizable. Needs only the responses.
    Linearizable = "linearizable", Always;
    /// The client history is sequentially consistent. Monitor only.
    SequentiallyConsistent = "sequentially_consistent", Always;
    /// All running replicas store the same values, or have delivered the same broadcasts.
    ReplicasConverge = "convergence", Eventually;
    /// Some client is sent a value. Model checker only.
    SomeValueReturned = "some_value_returned", Sometimes;
    /// A leader takes office, and elections stop. Needs [`Leadership`](crate::extensions::Leadership).
    /// Model checker only.
    StableLeader = "stable_leader", Eventually;
    /// A working leader that can reach a quorum is not deposed. Model checker only.
    NoLeaderDisruption = "no_leader_disruption", Eventually;
    /// No participant commits while another aborts. Two-phase commit model only.
    AtomicCommitment = "atomic_commitment", Always;
    /// All participants abort. Two-phase commit model only.
    AllAbort = "all_abort", Sometimes;
    /// All participants commit. Two-phase commit model only.
    AllCommit = "all_commit", Sometimes;
}

impl PropertyId {
    /// Returns the property as one that the protocol promises.
    pub const fn guaranteed(self) -> Property {
        self.guaranteed_if(true)
    }

    /// Returns the property as one that is shown in any case, but promised only if `guaranteed`.
    pub const fn guaranteed_if(self, guaranteed: bool) -> Property {
        Property {
            id: self,
            guaranteed,
        }
    }
}

impl fmt::Display for PropertyId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

/// The error returned when parsing a name that is not a [`PropertyId`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct UnknownPropertyError(String);

impl fmt::Display for UnknownPropertyError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "unknown property `{}`", self.0)
    }
}

impl Error for UnknownPropertyError {}

impl FromStr for PropertyId {
    type Err = UnknownPropertyError;

    fn from_str(name: &str) -> Result<Self, Self::Err> {
        let found = Self::ALL.iter().copied().find(|id| id.as_str() == name);
        found.ok_or_else(|| UnknownPropertyError(name.to_owned()))
    }
}

/// Marks a serialized [`PropertyId::Own`], so that a misspelled name is not taken for one.
const OWN_PREFIX: &str = "own:";

// Not derived: postcard would write the variant index, but stored search results contain names.
impl Serialize for PropertyId {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            PropertyId::Own(name) => serializer.serialize_str(&format!("{OWN_PREFIX}{name}")),
            _ => serializer.serialize_str(self.as_str()),
        }
    }
}

impl<'de> Deserialize<'de> for PropertyId {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let name = String::deserialize(deserializer)?;
        match name.strip_prefix(OWN_PREFIX) {
            Some(name) => Ok(PropertyId::Own(intern(name))),
            None => name.parse().map_err(de::Error::custom),
        }
    }
}

/// Returns a copy of `name` that is never freed. Each name is copied once.
fn intern(name: &str) -> &'static str {
    static NAMES: Mutex<Vec<&str>> = Mutex::new(Vec::new());
    let mut names = NAMES
        .lock()
        .expect("nothing panics while it holds the lock");
    if let Some(&known) = names.iter().find(|known| **known == name) {
        return known;
    }
    let name: &str = name.to_owned().leak();
    names.push(name);
    name
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_property_is_encoded_as_its_name() {
        for &id in PropertyId::ALL {
            let bytes = postcard::to_vec(&id).expect("a property can be encoded");
            assert_eq!(postcard::from_bytes(&bytes), Ok(id.as_str()));
            assert_eq!(postcard::from_bytes(&bytes), Ok(id));
        }
    }

    #[test]
    fn own_property_survives_encoding_but_a_misspelled_one_does_not() {
        let id = PropertyId::Own("one_owner");
        let bytes = postcard::to_vec(&id).expect("a property can be encoded");
        assert_eq!(postcard::from_bytes(&bytes), Ok(id));
        let bytes = postcard::to_vec("agrement").expect("a string can be encoded");
        assert!(postcard::from_bytes::<PropertyId>(&bytes).is_err());
    }

    #[test]
    fn unknown_name_is_rejected() {
        let error = "agrement"
            .parse::<PropertyId>()
            .expect_err("the name is misspelled");
        assert_eq!(error.to_string(), "unknown property `agrement`");
    }
}
