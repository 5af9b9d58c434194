//! Encodes a scenario for a URL as a format byte followed by postcard data, in URL-safe base64.
//!
//! Old links must keep working, so any change to the encoding needs a new format byte.

pub mod branches;
pub mod narration;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use quorate_core::ids::Micros;
use quorate_core::localized::Say;
use quorate_core::say;
use quorate_protocols::params::{ParamValue, Params};
use serde::{Deserialize, Serialize};

use super::validate::PLAN_MAX;
use super::{Clients, NetworkSettings, Scenario};
use crate::action::{Action, Intervention};
pub use branches::{decode_tree, encode_run, encode_tree};
pub use narration::{decode_story, decode_words, encode_story, encode_words};

/// Format 1: the scenario without a workload mix.
const FORM: u8 = 1;

/// Format 2: format 1 followed by the workload mix.
const FORM_WITH_MIX: u8 = 2;

/// Format 3: format 2 followed by the branches.
const FORM_WITH_BRANCHES: u8 = 3;

/// Format 4: format 3 followed by the undo groups.
const FORM_WITH_GROUPS: u8 = 4;

/// The maximum length of an encoded link, in bytes.
pub const LINK_MAX: usize = 64 * 1024;

/// The wire form of a scenario. Postcard is positional, so never reorder the fields.
#[derive(Serialize, Deserialize)]
struct Packed {
    version: u16,
    protocol: String,
    params: Vec<(String, PackedValue)>,
    broken_rules: Vec<String>,
    seed: u64,
    network: NetworkSettings,
    clients: PackedClients,
    /// Each action with the microseconds since the previous one.
    plan: Vec<(u64, Action)>,
}

#[derive(Serialize, Deserialize)]
struct PackedClients {
    count: u8,
    patience: Micros,
    busy_every: Option<Micros>,
}

/// The workload mix, added in format 2.
#[derive(Serialize, Deserialize, PartialEq)]
struct PackedMix {
    read_percent: u8,
    swap_percent: u8,
    append_percent: u8,
    keys: u8,
}

/// The workload mix implied by format 1.
const ONLY_WRITES: PackedMix = PackedMix {
    read_percent: 0,
    swap_percent: 0,
    append_percent: 0,
    keys: 1,
};

/// A tagged [`ParamValue`], since postcard is not self-describing.
#[derive(Serialize, Deserialize)]
enum PackedValue {
    Number(u32),
    Word(String),
}

const PACKS: &str = "postcard can serialize every scenario";

/// Encodes a scenario for use in a URL.
pub fn encode(scenario: &Scenario) -> String {
    let (packed, mix) = packed(scenario);
    // Prefer the older format, which is shorter and which older versions can read.
    let bytes = if mix == ONLY_WRITES {
        postcard::to_allocvec(&(FORM, &packed)).expect(PACKS)
    } else {
        postcard::to_allocvec(&(FORM_WITH_MIX, &packed, &mix)).expect(PACKS)
    };
    letters(bytes)
}

fn letters(bytes: Vec<u8>) -> String {
    URL_SAFE_NO_PAD.encode(bytes)
}

fn packed(scenario: &Scenario) -> (Packed, PackedMix) {
    let mut last = 0;
    let packed = Packed {
        version: scenario.version,
        protocol: scenario.protocol.clone(),
        params: scenario
            .params
            .iter()
            .map(|(id, value)| {
                let value = match value {
                    ParamValue::Number(number) => PackedValue::Number(*number),
                    ParamValue::Word(word) => PackedValue::Word(word.clone()),
                };
                (id.clone(), value)
            })
            .collect(),
        broken_rules: scenario.broken_rules.clone(),
        seed: scenario.seed,
        network: scenario.network,
        clients: PackedClients {
            count: scenario.clients.count,
            patience: scenario.clients.patience,
            busy_every: scenario.clients.busy_every,
        },
        plan: scenario
            .plan
            .iter()
            .map(|planned| {
                let gap = planned.at.0 - last;
                last = planned.at.0;
                (gap, planned.action)
            })
            .collect(),
    };
    let mix = PackedMix {
        read_percent: scenario.clients.read_percent,
        swap_percent: scenario.clients.swap_percent,
        append_percent: scenario.clients.append_percent,
        keys: scenario.clients.keys,
    };
    (packed, mix)
}

fn broken() -> Say {
    say!("error.link_broken")
}

/// Decodes base64 after checking the length limit.
fn unpacked_letters(text: &str) -> Result<Vec<u8>, Say> {
    if text.len() > LINK_MAX {
        return Err(say!("error.link_long"));
    }
    URL_SAFE_NO_PAD.decode(text.trim()).map_err(|_| broken())
}

/// Decodes and validates a link in format 1 or 2.
pub fn decode(text: &str) -> Result<Scenario, Say> {
    let bytes = unpacked_letters(text)?;
    let (form, rest) = bytes.split_first().ok_or_else(broken)?;
    if !matches!(*form, FORM | FORM_WITH_MIX) {
        return Err(say!("error.link_newer"));
    }
    let (packed, left): (Packed, _) = postcard::take_from_bytes(rest).map_err(|_| broken())?;
    let (mix, left) = match *form {
        FORM_WITH_MIX => postcard::take_from_bytes(left).map_err(|_| broken())?,
        _ => (ONLY_WRITES, left),
    };
    if !left.is_empty() {
        return Err(broken());
    }
    let scenario = scenario(packed, mix)?;
    scenario.check()?;
    Ok(scenario)
}

/// Converts the wire form to a scenario. Only the number of actions is validated.
fn scenario(packed: Packed, mix: PackedMix) -> Result<Scenario, Say> {
    if packed.plan.len() > PLAN_MAX {
        return Err(broken());
    }
    let mut at = 0u64;
    let mut plan = Vec::with_capacity(packed.plan.len());
    for (gap, action) in packed.plan {
        at = at.checked_add(gap).ok_or_else(broken)?;
        plan.push(Intervention {
            at: Micros(at),
            action,
        });
    }
    let unpack = |value| match value {
        PackedValue::Number(number) => ParamValue::Number(number),
        PackedValue::Word(word) => ParamValue::Word(word),
    };
    // `collect` would pull another instantiation of the sort routine into the wasm bundle.
    let mut params = Params::new();
    params.extend(packed.params.into_iter().map(|(id, v)| (id, unpack(v))));
    Ok(Scenario {
        version: packed.version,
        protocol: packed.protocol,
        params,
        broken_rules: packed.broken_rules,
        seed: packed.seed,
        network: packed.network,
        clients: Clients {
            count: packed.clients.count,
            patience: packed.clients.patience,
            busy_every: packed.clients.busy_every,
            read_percent: mix.read_percent,
            swap_percent: mix.swap_percent,
            append_percent: mix.append_percent,
            keys: mix.keys,
        },
        plan,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::catalog;

    #[test]
    fn what_is_encoded_is_decoded() {
        let scenario = catalog::opening();
        let link = encode(&scenario);
        assert_eq!(decode(&link), Ok(scenario));
        assert!(
            link.len() < 150,
            "the link is too long: {} characters",
            link.len()
        );
    }

    #[test]
    fn what_busy_clients_ask_for_is_kept() {
        let mut scenario = catalog::opening();
        scenario.clients.read_percent = 60;
        scenario.clients.keys = 3;
        assert_eq!(decode(&encode(&scenario)), Ok(scenario));
    }

    /// A published link in format 1, which must stay readable.
    #[test]
    fn old_links_still_open() {
        let mut opening = catalog::opening();
        opening.version = 1;
        assert_eq!(decode(OLD), Ok(opening));
    }

    const OLD: &str =
        "AQEEdm90ZQIEbW9kZQELY29vcmRpbmF0b3IFbm9kZXMABQAHAaCcAYDxBAAAAQHgxlsAAeDUAw8AAAEABw";

    #[test]
    fn broken_links_are_refused() {
        for text in ["", "!", "AA", "AQ", "AgAA", "AwAA"] {
            assert!(decode(text).is_err(), "{text:?}");
        }
        assert!(decode(&"A".repeat(LINK_MAX + 1)).is_err());
    }
}
