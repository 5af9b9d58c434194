//! Encodes a run for a URL as a format byte followed by postcard data, in URL-safe base64.
//!
//! Postcard is positional, so any change to the fields or variants of an encoded type, including
//! [`Action`](crate::action::Action), changes the format. An initial state follows the rest, so that
//! it costs other links nothing.

mod branches;
mod narration;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::initial_state::InitialState;
use quorate_protocol_api::params::{ParamValue, Params};
use serde::{Deserialize, Serialize};

use super::tree::{BranchTree, invalid_link_error};
use super::{ClientSettings, NetworkSettings, Scenario, VERSION};
use branches::{PackedBranch, pack_branches, unpack_branches};
pub use narration::{decode_json, decode_narration, encode_json, encode_narration};

/// The first byte of a link. Pre-release versions used 1 to 4.
const FORMAT: u8 = 5;

/// The maximum length of an encoded link, in bytes.
pub const MAX_LINK_BYTES: usize = 64 * 1024;

/// The wire form of a [`BranchTree`].
#[derive(Serialize, Deserialize)]
struct PackedTree {
    setup: PackedSetup,
    branches: Vec<PackedBranch>,
    active: u8,
}

/// The wire form of a scenario without its schedule and initial state.
#[derive(Serialize, Deserialize)]
struct PackedSetup {
    protocol: String,
    params: Vec<(String, PackedValue)>,
    disabled_rules: Vec<String>,
    seed: u64,
    network: NetworkSettings,
    #[serde(with = "PackedClients")]
    clients: ClientSettings,
}

/// Writes every field. Files omit those that have their defaults, which postcard cannot represent.
#[derive(Serialize, Deserialize)]
#[serde(remote = "ClientSettings")]
struct PackedClients {
    count: u8,
    timeout: Micros,
    request_interval: Option<Micros>,
    read_percent: u8,
    swap_percent: u8,
    append_percent: u8,
    keys: u8,
}

/// A tagged [`ParamValue`], since postcard is not self-describing.
#[derive(Serialize, Deserialize)]
enum PackedValue {
    Number(u32),
    Text(String),
}

/// Encodes a scenario as a run with one branch.
pub fn encode(scenario: &Scenario) -> String {
    encode_tree(&BranchTree::from_scenario(scenario.clone()))
}

/// Encodes a run. If a scenario can represent it, the result is that scenario's link, however far
/// the run has been simulated.
pub fn encode_run(tree: &BranchTree) -> String {
    if tree.is_plain() {
        encode(&tree.scenario(0))
    } else {
        encode_tree(tree)
    }
}

/// Encodes a run with its branches and their ends.
pub fn encode_tree(tree: &BranchTree) -> String {
    let packed = PackedTree {
        setup: pack_setup(&tree.setup),
        branches: pack_branches(tree),
        active: tree.active as u8,
    };
    let bytes = match &tree.setup.initial_state {
        Some(initial_state) => postcard::to_vec(&(FORMAT, packed, initial_state)),
        None => postcard::to_vec(&(FORMAT, packed)),
    };
    encode_base64(bytes.expect("postcard can serialize every run"))
}

/// Decodes and validates a link, and returns the scenario of its active branch.
pub fn decode(text: &str) -> Result<Scenario, LocalizedMsg> {
    decode_tree(text).map(|tree| tree.scenario(tree.active))
}

/// Decodes and validates a link.
pub fn decode_tree(text: &str) -> Result<BranchTree, LocalizedMsg> {
    let bytes = decode_base64(text)?;
    let data = match &bytes[..] {
        [FORMAT, data @ ..] => data,
        [] | [0, ..] => return Err(invalid_link_error()),
        [1..FORMAT, ..] => return Err(msg!("error.link_pre_release")),
        _ => return Err(msg!("error.link_newer")),
    };
    let Ok((packed, rest)) = postcard::take_from_bytes::<PackedTree>(data) else {
        return Err(invalid_link_error());
    };
    let initial_state = match postcard::take_from_bytes(rest) {
        Ok((initial_state, [])) => Some(initial_state),
        _ if rest.is_empty() => None,
        _ => return Err(invalid_link_error()),
    };
    let tree = BranchTree {
        setup: unpack_setup(packed.setup, initial_state),
        branches: unpack_branches(packed.branches)?,
        active: packed.active.into(),
    };
    tree.validate()?;
    Ok(tree)
}

fn encode_base64(bytes: Vec<u8>) -> String {
    URL_SAFE_NO_PAD.encode(bytes)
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

fn pack_setup(setup: &Scenario) -> PackedSetup {
    let params = setup.params.iter().map(|(id, value)| {
        let value = match value {
            ParamValue::Number(number) => PackedValue::Number(*number),
            ParamValue::Text(text) => PackedValue::Text(text.clone()),
        };
        (id.clone(), value)
    });
    PackedSetup {
        protocol: setup.protocol.clone(),
        params: params.collect(),
        disabled_rules: setup.disabled_rules.clone(),
        seed: setup.seed,
        network: setup.network,
        clients: setup.clients,
    }
}

fn unpack_setup(packed: PackedSetup, initial_state: Option<InitialState>) -> Scenario {
    // `collect` would pull another instantiation of the sort routine into the wasm bundle.
    let mut params = Params::new();
    for (id, value) in packed.params {
        let value = match value {
            PackedValue::Number(number) => ParamValue::Number(number),
            PackedValue::Text(text) => ParamValue::Text(text),
        };
        params.insert(id, value);
    }
    Scenario {
        version: VERSION,
        protocol: packed.protocol,
        params,
        disabled_rules: packed.disabled_rules,
        initial_state,
        seed: packed.seed,
        network: packed.network,
        clients: packed.clients,
        schedule: Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn example() -> Scenario {
        let json = r#"{"protocol": "vote", "params": {"mode": "peer", "nodes": 5}, "seed": 7,
            "clients": {"read_percent": 60, "keys": 3},
            "plan": [{"at": "60ms", "action": {"kill": 2}}, {"at": "1s", "action": "heal_all"}]}"#;
        serde_json::from_str(json).expect("the scenario is valid")
    }

    #[test]
    fn scenario_round_trips() {
        let link = encode(&example());
        assert_eq!(decode(&link), Ok(example()));
        assert!(link.len() < 100, "the link is too long: {link}");
    }

    #[test]
    fn initial_state_round_trips() {
        for json in [
            r#"{"logs": [[1, 2], [], null]}"#,
            r#"{"acceptors": [{}, {"promised": 3, "accepted": {"number": 2, "value": 7}}]}"#,
        ] {
            let scenario = Scenario {
                initial_state: Some(serde_json::from_str(json).expect("the state is valid")),
                ..example()
            };
            assert_eq!(decode(&encode(&scenario)), Ok(scenario));
        }
    }

    #[test]
    fn other_formats_are_recognized_whatever_their_data() {
        let mut bytes = decode_base64(&encode(&example())).expect("the link is base64");
        for format in (1..=u8::MAX).filter(|format| *format != FORMAT) {
            bytes[0] = format;
            let expected = match format {
                1..=4 => msg!("error.link_pre_release"),
                _ => msg!("error.link_newer"),
            };
            assert_eq!(decode(&encode_base64(bytes.clone())), Err(expected));
        }
    }

    #[test]
    fn malformed_links_are_rejected() {
        let bytes = decode_base64(&encode(&example())).expect("the link is base64");
        let truncated = (0..bytes.len()).map(|len| encode_base64(bytes[..len].to_vec()));
        let extended = encode_base64([&bytes[..], &[0]].concat());
        for text in truncated.chain([extended, "!".to_owned(), "AA".to_owned()]) {
            assert_eq!(decode(&text), Err(invalid_link_error()), "{text:?}");
        }
        let too_long = "A".repeat(MAX_LINK_BYTES + 1);
        assert_eq!(decode(&too_long), Err(msg!("error.link_too_long")));
    }
}
