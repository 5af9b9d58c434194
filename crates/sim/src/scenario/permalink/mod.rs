//! Encodes a scenario for a URL as a format byte followed by postcard data, in URL-safe base64.
//!
//! Old links must keep working, so any change to the encoding needs a new format byte.

mod branches;
mod narration;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::aliases::IdForm;
use quorate_protocol_api::params::{ParamValue, Params};
use serde::{Deserialize, Serialize};

use super::validate::MAX_ACTIONS;
use super::{ClientSettings, NetworkSettings, Scenario};
use crate::action::{Action, TimedAction};
pub use branches::{decode_tree, encode_run, encode_tree};
pub use narration::{decode_json, decode_narration, encode_json, encode_narration};

/// Format 1: the scenario without a workload mix.
const FORMAT_BASIC: u8 = 1;

/// Format 2: format 1 followed by the workload mix.
const FORMAT_WITH_WORKLOAD: u8 = 2;

/// Format 3: format 2 followed by the branches.
const FORMAT_WITH_BRANCHES: u8 = 3;

/// Format 4: format 3 followed by the undo groups.
const FORMAT_WITH_GROUPS: u8 = 4;

/// The maximum length of an encoded link, in bytes.
pub const MAX_LINK_BYTES: usize = 64 * 1024;

/// The wire form of a scenario. Postcard is positional, so never reorder the fields.
#[derive(Serialize, Deserialize)]
struct PackedScenario {
    version: u16,
    protocol: String,
    params: Vec<(String, PackedValue)>,
    disabled_rules: Vec<String>,
    seed: u64,
    network: NetworkSettings,
    clients: PackedClients,
    /// Each action with the microseconds since the previous one.
    schedule: Vec<(u64, Action)>,
}

#[derive(Serialize, Deserialize)]
struct PackedClients {
    count: u8,
    timeout: Micros,
    request_interval: Option<Micros>,
}

/// The workload mix (the shares of reads, swaps and appends, and the number of keys), added in
/// format 2.
#[derive(Serialize, Deserialize, PartialEq)]
struct PackedWorkload {
    read_percent: u8,
    swap_percent: u8,
    append_percent: u8,
    keys: u8,
}

/// The workload mix implied by format 1.
const ONLY_WRITES: PackedWorkload = PackedWorkload {
    read_percent: 0,
    swap_percent: 0,
    append_percent: 0,
    keys: 1,
};

/// A tagged [`ParamValue`], since postcard is not self-describing.
#[derive(Serialize, Deserialize)]
enum PackedValue {
    Number(u32),
    Text(String),
}

const SERIALIZATION_IS_INFALLIBLE: &str = "postcard can serialize every scenario";

/// Encodes a scenario for use in a URL.
pub fn encode(scenario: &Scenario) -> String {
    let (packed, workload) = pack_scenario(scenario);
    // Prefer the older format, which is shorter and which older versions can read.
    let bytes = if workload == ONLY_WRITES {
        postcard::to_allocvec(&(FORMAT_BASIC, &packed)).expect(SERIALIZATION_IS_INFALLIBLE)
    } else {
        postcard::to_allocvec(&(FORMAT_WITH_WORKLOAD, &packed, &workload))
            .expect(SERIALIZATION_IS_INFALLIBLE)
    };
    encode_base64(bytes)
}

fn encode_base64(bytes: Vec<u8>) -> String {
    URL_SAFE_NO_PAD.encode(bytes)
}

fn pack_scenario(scenario: &Scenario) -> (PackedScenario, PackedWorkload) {
    let mut scenario = scenario.clone();
    scenario.convert_ids(IdForm::Former);
    let mut last = 0;
    let packed = PackedScenario {
        version: scenario.version,
        protocol: scenario.protocol,
        params: scenario
            .params
            .iter()
            .map(|(id, value)| {
                let value = match value {
                    ParamValue::Number(number) => PackedValue::Number(*number),
                    ParamValue::Text(text) => PackedValue::Text(text.clone()),
                };
                (id.clone(), value)
            })
            .collect(),
        disabled_rules: scenario.disabled_rules,
        seed: scenario.seed,
        network: scenario.network,
        clients: PackedClients {
            count: scenario.clients.count,
            timeout: scenario.clients.timeout,
            request_interval: scenario.clients.request_interval,
        },
        schedule: scenario
            .schedule
            .iter()
            .map(|timed_action| {
                let delta = timed_action.at.0 - last;
                last = timed_action.at.0;
                (delta, timed_action.action)
            })
            .collect(),
    };
    let workload = PackedWorkload {
        read_percent: scenario.clients.read_percent,
        swap_percent: scenario.clients.swap_percent,
        append_percent: scenario.clients.append_percent,
        keys: scenario.clients.keys,
    };
    (packed, workload)
}

fn invalid_link_error() -> LocalizedMsg {
    msg!("error.link_broken")
}

/// Decodes base64 after checking the length limit.
fn decode_base64(text: &str) -> Result<Vec<u8>, LocalizedMsg> {
    if text.len() > MAX_LINK_BYTES {
        return Err(msg!("error.link_too_long"));
    }
    URL_SAFE_NO_PAD
        .decode(text.trim())
        .map_err(|_| invalid_link_error())
}

/// Decodes and validates a link in format 1 or 2.
pub fn decode(text: &str) -> Result<Scenario, LocalizedMsg> {
    let bytes = decode_base64(text)?;
    let (format_byte, rest) = bytes.split_first().ok_or_else(invalid_link_error)?;
    if !matches!(*format_byte, FORMAT_BASIC | FORMAT_WITH_WORKLOAD) {
        return Err(msg!("error.link_newer"));
    }
    let (packed, trailing): (PackedScenario, _) =
        postcard::take_from_bytes(rest).map_err(|_| invalid_link_error())?;
    let (workload, trailing) = match *format_byte {
        FORMAT_WITH_WORKLOAD => {
            postcard::take_from_bytes(trailing).map_err(|_| invalid_link_error())?
        }
        _ => (ONLY_WRITES, trailing),
    };
    if !trailing.is_empty() {
        return Err(invalid_link_error());
    }
    let scenario = unpack_scenario(packed, workload)?;
    scenario.validate()?;
    Ok(scenario)
}

/// Converts the wire form to a scenario. Only the number of actions is validated.
fn unpack_scenario(
    packed: PackedScenario,
    workload: PackedWorkload,
) -> Result<Scenario, LocalizedMsg> {
    if packed.schedule.len() > MAX_ACTIONS {
        return Err(invalid_link_error());
    }
    let mut at = 0u64;
    let mut schedule = Vec::with_capacity(packed.schedule.len());
    for (delta, action) in packed.schedule {
        at = at.checked_add(delta).ok_or_else(invalid_link_error)?;
        schedule.push(TimedAction {
            at: Micros(at),
            action,
        });
    }
    let unpack = |value| match value {
        PackedValue::Number(number) => ParamValue::Number(number),
        PackedValue::Text(text) => ParamValue::Text(text),
    };
    // `collect` would pull another instantiation of the sort routine into the wasm bundle.
    let mut params = Params::new();
    params.extend(
        packed
            .params
            .into_iter()
            .map(|(id, value)| (id, unpack(value))),
    );
    let mut scenario = Scenario {
        version: packed.version,
        protocol: packed.protocol,
        params,
        disabled_rules: packed.disabled_rules,
        seed: packed.seed,
        network: packed.network,
        clients: ClientSettings {
            count: packed.clients.count,
            timeout: packed.clients.timeout,
            request_interval: packed.clients.request_interval,
            read_percent: workload.read_percent,
            swap_percent: workload.swap_percent,
            append_percent: workload.append_percent,
            keys: workload.keys,
        },
        schedule,
    };
    scenario.convert_ids(IdForm::Current);
    Ok(scenario)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::catalog;

    #[test]
    fn scenario_round_trips() {
        let scenario = catalog::default_scenario();
        let link = encode(&scenario);
        assert_eq!(decode(&link), Ok(scenario));
        assert!(
            link.len() < 150,
            "the link is too long: {} characters",
            link.len()
        );
    }

    #[test]
    fn workload_mix_round_trips() {
        let mut scenario = catalog::default_scenario();
        scenario.clients.read_percent = 60;
        scenario.clients.keys = 3;
        assert_eq!(decode(&encode(&scenario)), Ok(scenario));
    }

    /// A published link in format 1, which must stay readable.
    #[test]
    fn format_1_link_decodes() {
        let mut expected = catalog::default_scenario();
        expected.version = 1;
        assert_eq!(decode(FORMAT_1_LINK), Ok(expected));
    }

    const FORMAT_1_LINK: &str =
        "AQEEdm90ZQIEbW9kZQELY29vcmRpbmF0b3IFbm9kZXMABQAHAaCcAYDxBAAAAQHgxlsAAeDUAw8AAAEABw";

    #[test]
    fn malformed_links_are_rejected() {
        for text in ["", "!", "AA", "AQ", "AgAA", "AwAA"] {
            assert!(decode(text).is_err(), "{text:?}");
        }
        assert!(decode(&"A".repeat(MAX_LINK_BYTES + 1)).is_err());
    }
}
