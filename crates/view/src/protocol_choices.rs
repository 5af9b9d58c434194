//! The entries of the top bar's protocol picker.

use quorate_protocol_api::definition::{ParamList, ProtocolDefinition, ProtocolPreset};
use quorate_protocol_api::params::ParamValue;
use quorate_run::registry;

/// The id of the parameter that selects among a protocol's modes.
pub const MODE_PARAM: &str = "mode";

/// A protocol or, if its presets differ in their mode, one of those.
#[derive(Clone, Copy)]
pub struct ProtocolChoice {
    pub protocol: &'static ProtocolDefinition,
    pub preset: Option<&'static ProtocolPreset>,
}

/// Returns the choices for the protocols with these ids, in their order.
pub fn protocol_choices(ids: impl Iterator<Item = &'static str>) -> Vec<ProtocolChoice> {
    let mut choices = Vec::new();
    for protocol in ids.filter_map(registry::definition) {
        let presets = protocol.presets.iter();
        let modes = presets.filter(|preset| mode_in(preset.params).is_some());
        let mut presets: Vec<_> = modes.map(Some).collect();
        if presets.is_empty() {
            presets.push(None);
        }
        choices.extend(
            presets
                .into_iter()
                .map(|preset| ProtocolChoice { protocol, preset }),
        );
    }
    choices
}

fn mode_in(params: ParamList) -> Option<&'static str> {
    let (_, mode) = params.iter().find(|(id, _)| *id == MODE_PARAM)?;
    Some(mode)
}

impl ProtocolChoice {
    /// Returns the preset, unless it has the mode of the protocol's own sandbox.
    pub fn other_mode(self) -> Option<&'static ProtocolPreset> {
        let sandbox_mode = mode_in(self.protocol.sandbox_params);
        self.preset
            .filter(|preset| mode_in(preset.params) != sandbox_mode)
    }

    /// Returns a unique name. That of a protocol's own sandbox is the protocol's id.
    pub fn id(self) -> String {
        match self.other_mode() {
            Some(preset) => format!("{}-{}", self.protocol.id, preset.id),
            None => self.protocol.id.to_owned(),
        }
    }

    /// Returns whether this choice describes a run of `protocol` in `mode`.
    pub fn matches(self, protocol: &str, mode: Option<&ParamValue>) -> bool {
        let own_mode = self.preset.and_then(|preset| mode_in(preset.params));
        let is_running = |own: &str| matches!(mode, Some(ParamValue::Text(mode)) if mode == own);
        self.protocol.id == protocol && own_mode.is_none_or(is_running)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn built_in_ids() -> impl Iterator<Item = &'static str> {
        let ids = registry::protocols().map(|protocol| protocol.id);
        ids.filter(|id| registry::is_built_in(id))
    }

    #[test]
    fn every_protocol_is_offered_under_its_id_and_the_vote_in_each_mode() {
        let mut ids: Vec<String> = protocol_choices(built_in_ids())
            .into_iter()
            .map(ProtocolChoice::id)
            .collect();
        let other_modes: Vec<String> = ids.drain(..2).collect();
        assert_eq!(other_modes, ["vote-coordinator", "vote-peer"]);
        assert!(ids.iter().eq(built_in_ids()));
    }

    #[test]
    fn other_mode_matches_only_its_own_choice() {
        let choices = protocol_choices(built_in_ids());
        for choice in &choices[..2] {
            let preset = choice.other_mode().expect("the mode is not the sandbox's");
            let mode = mode_in(preset.params).map(ParamValue::from_input);
            let matching = choices
                .iter()
                .filter(|other| other.matches("vote", mode.as_ref()));
            assert!(matching.map(|other| other.id()).eq([choice.id()]));
        }
    }
}
