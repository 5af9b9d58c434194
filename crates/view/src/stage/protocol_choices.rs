//! The entries of the top bar's protocol picker.

use quorate_core::i18n::TextKey;
use quorate_protocol_api::definition::{
    MODE_PARAM, MenuPlace, ParamList, ProtocolDefinition, ProtocolPreset,
};
use quorate_protocol_api::params::ParamValue;
use quorate_protocol_api::view_model::ProtocolInfo;
use quorate_run::registry;

/// A protocol, or a preset that it offers in the menu.
#[derive(Clone, Copy)]
pub struct ProtocolChoice {
    pub protocol: &'static ProtocolDefinition,
    pub preset: Option<&'static ProtocolPreset>,
}

/// Returns the choices for the protocols with these ids, in the order of the menu.
pub fn protocol_choices(ids: impl Iterator<Item = &'static str>) -> Vec<ProtocolChoice> {
    let mut choices = Vec::new();
    for protocol in ids.filter_map(registry::definition) {
        let has_modes = offered_presets(protocol).any(|preset| mode_in(preset.params).is_some());
        let plain = (!has_modes).then_some(None);
        let presets = plain.into_iter().chain(offered_presets(protocol).map(Some));
        choices.extend(presets.map(|preset| ProtocolChoice { protocol, preset }));
    }
    choices.sort_by_key(|choice| (choice.place() != MenuPlace::First, choice.protocol.family));
    choices
}

/// Returns the id of the menu preset that matches a run's parameters. If a preset sets the protocol's mode
/// parameter, only the mode is compared.
pub(crate) fn running_preset(info: &ProtocolInfo) -> Option<&'static str> {
    let is_set = |id: &str, value: &str| {
        let mut params = info.params.iter();
        params.any(|param| param.id == id && param.value == ParamValue::from_input(value))
    };
    let is_running = |preset: &&ProtocolPreset| match mode_in(preset.params) {
        Some(mode) => is_set(MODE_PARAM, mode),
        None => preset.params.iter().all(|(id, value)| is_set(id, value)),
    };
    Some(
        offered_presets(registry::definition(info.id)?)
            .find(is_running)?
            .id,
    )
}

fn offered_presets(
    protocol: &'static ProtocolDefinition,
) -> impl Iterator<Item = &'static ProtocolPreset> {
    let ids = protocol.menu_presets.iter();
    ids.filter_map(|(id, ..)| protocol.presets.iter().find(|preset| preset.id == *id))
}

fn mode_in(params: ParamList) -> Option<&'static str> {
    let (_, mode) = params.iter().find(|(id, _)| *id == MODE_PARAM)?;
    Some(mode)
}

impl ProtocolChoice {
    pub fn name(self) -> TextKey {
        self.entry().0
    }

    pub fn place(self) -> MenuPlace {
        self.entry().1
    }

    fn entry(self) -> (TextKey, MenuPlace) {
        let mut entries = self.protocol.menu_presets.iter();
        match entries.find(|(id, ..)| self.preset.is_some_and(|preset| preset.id == *id)) {
            Some(&(_, name, place)) => (name, place),
            None => (self.protocol.name, self.protocol.menu_place),
        }
    }

    /// Returns the preset, or `None` if there is none or it selects the same mode as the protocol's default
    /// sandbox.
    pub fn other_preset(self) -> Option<&'static ProtocolPreset> {
        let sandbox_mode = mode_in(self.protocol.sandbox_params);
        self.preset
            .filter(|preset| sandbox_mode.is_none() || mode_in(preset.params) != sandbox_mode)
    }

    /// Returns a unique name. For a protocol's default sandbox, the name is the protocol's id.
    pub fn id(self) -> String {
        match self.other_preset() {
            Some(preset) => format!("{}-{}", self.protocol.id, preset.id),
            None => self.protocol.id.to_owned(),
        }
    }

    /// Returns whether this is the menu entry for the protocol and the preset with these ids.
    pub fn matches(self, protocol: &str, preset: Option<&str>) -> bool {
        self.protocol.id == protocol && self.preset.map(|own| own.id) == preset
    }
}

#[cfg(test)]
mod tests {
    use quorate_protocol_api::definition::parse_params;
    use quorate_sim::scenario::Scenario;

    use super::*;

    fn built_in_ids() -> impl Iterator<Item = &'static str> {
        let ids = registry::protocols().map(|protocol| protocol.id);
        ids.filter(|id| quorate_test_support::is_built_in(id))
    }

    #[test]
    fn every_protocol_is_offered_in_the_order_of_the_course() {
        let choices = protocol_choices(built_in_ids());
        let ids: Vec<String> = choices.into_iter().map(ProtocolChoice::id).collect();
        assert_eq!(
            ids.join(" "),
            "vote vote-coordinator vote-peer register register-textbook paxos paxos-single-decree raft zab \
             kafka_isr primary_backup lock queue pbft broadcast blockchain",
            "add a new protocol to this list, at the end of its family"
        );
        assert!(built_in_ids().all(|id| ids.iter().any(|offered| offered == id)));
    }

    #[test]
    fn menu_opens_with_five_protocols() {
        let choices = protocol_choices(built_in_ids()).into_iter();
        let main = choices.filter(|choice| !matches!(choice.place(), MenuPlace::More(_)));
        assert!(
            main.map(ProtocolChoice::id)
                .eq(["vote", "register", "paxos", "raft", "pbft"])
        );
    }

    #[test]
    fn other_preset_matches_only_its_own_choice() {
        let choices = protocol_choices(built_in_ids());
        for choice in &choices {
            let Some(preset) = choice.other_preset() else {
                continue;
            };
            let scenario = Scenario {
                params: parse_params(preset.params),
                ..Scenario::new(choice.protocol.id)
            };
            let info = quorate_run::protocol_info(&scenario).expect("the preset is valid");
            let running = running_preset(&info);
            let matching = choices
                .iter()
                .filter(|other| other.matches(info.id, running));
            assert!(matching.map(|other| other.id()).eq([choice.id()]));
        }
    }
}
