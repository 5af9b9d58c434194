//! The top bar's warning that a run has gone wrong, or could.

use quorate_core::i18n::TextKey;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::PropertyKind;
use quorate_run::{PropertyState, PropertyStatus};
use quorate_view::stage::Layer;

use crate::PanelData;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Badge {
    /// A property is violated. The payload is its name.
    Violated(TextKey),
    /// An acknowledged write was lost, although no guarantee is violated.
    WriteLost,
    /// Nothing has gone wrong so far, but a setting is unsafe. The payload is its name.
    UnsafeSetting(TextKey),
    /// Nothing has gone wrong so far, but the protocol is weaker on purpose. The payload is the label that says so.
    WeakerByDesign(TextKey),
    /// No guarantee is violated, but the safety property with this name is not guaranteed.
    NotGuaranteed(TextKey),
}

impl Badge {
    /// Returns the most serious warning, or `None` if there is none or the extension hides the run's outcome
    /// or properties.
    pub fn new(panels: &PanelData) -> Option<Badge> {
        if panels.hidden.includes_outcome() || !panels.cluster.shows(Layer::Properties) {
            return None;
        }
        let with_status = |status| {
            let properties = panels.properties.iter();
            properties.filter(move |state| state.status == status)
        };
        let is_safety = |state: &&PropertyState| state.property.id.kind() == PropertyKind::Always;
        let violated = with_status(PropertyStatus::Violated).min_by_key(|state| !is_safety(state));
        if let Some(state) = violated {
            Some(Badge::Violated(state.property.name))
        } else if panels.has_lost_write {
            Some(Badge::WriteLost)
        } else if let Some(setting) = panels.protocol.unsafe_settings.first() {
            Some(if setting.is_by_design {
                Badge::WeakerByDesign(setting.name)
            } else {
                Badge::UnsafeSetting(setting.name)
            })
        } else {
            let best_effort = panels.protocol.best_effort_property;
            let state = with_status(PropertyStatus::NotGuaranteed)
                .filter(is_safety)
                .find(|state| {
                    Some(state.property.id) != best_effort || state.violated_at.is_some()
                })?;
            Some(Badge::NotGuaranteed(state.property.name))
        }
    }

    /// Returns the label, and a shorter one for narrow screens.
    pub fn labels(self) -> (LocalizedMsg, LocalizedMsg) {
        match self {
            Badge::Violated(name) => (
                msg!("bar.violated", property = LocalizedMsg::from(name)),
                msg!("bar.violated.short"),
            ),
            Badge::WriteLost => (msg!("bar.write_lost"), msg!("bar.write_lost.short")),
            Badge::UnsafeSetting(name) => (
                msg!("bar.unsafe", setting = LocalizedMsg::from(name)),
                name.into(),
            ),
            Badge::WeakerByDesign(name) => (name.into(), name.into()),
            Badge::NotGuaranteed(name) => (
                msg!("bar.not_guaranteed", property = LocalizedMsg::from(name)),
                msg!("bar.not_guaranteed.short"),
            ),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use quorate_core::i18n::{Lang, render};
    use quorate_core::ids::Micros;
    use quorate_protocol_api::params::ParamValue;
    use quorate_run::catalog;
    use quorate_sim::scenario::Scenario;
    use quorate_test_support::fixture_scenario;

    use super::*;

    fn badge_at(scenario: &Scenario, millis: u64) -> Option<Badge> {
        let mut run = quorate_run::open(scenario).expect("the scenario is valid");
        run.advance_to(Micros::from_millis(millis));
        Badge::new(&PanelData::capture(&run, None))
    }

    fn built_in(id: &str) -> Scenario {
        catalog::by_id(id).expect("the scenario is built in")
    }

    #[test]
    fn register_has_a_badge_only_if_its_quorums_can_be_disjoint() {
        let mut scenario = catalog::default_for_protocol("register");
        scenario.set_param("anti_entropy", ParamValue::switch(true));
        scenario.set_param("nodes", ParamValue::Number(5));
        assert_eq!(badge_at(&scenario, 1_000), None);
        scenario.set_param("read", ParamValue::Number(2));
        let badge = badge_at(&scenario, 1_000);
        assert_matches!(badge, Some(Badge::UnsafeSetting(_)), "{badge:?}");
    }

    #[test]
    fn textbook_quorums_are_unsafe_only_if_they_can_be_disjoint() {
        let label = |scenario: &Scenario| {
            let (label, _) = badge_at(scenario, 0).expect("there is a badge").labels();
            render(&label, Lang::En)
        };
        let mut scenario = built_in("register-textbook-new-then-old");
        assert_eq!(label(&scenario), "Not linearizable");
        scenario.set_param("read", ParamValue::Number(1));
        assert_eq!(label(&scenario), "Unsafe: R + W ≤ N");
    }

    #[test]
    fn vote_without_a_deadline_is_unsafe_only_once_its_history_is_not_linearizable() {
        let scenario = fixture_scenario("vote-retry-not-linearizable");
        assert_eq!(badge_at(&scenario, 1_000), None);
        let badge = badge_at(&scenario, 40_000);
        assert_matches!(badge, Some(Badge::NotGuaranteed(_)), "{badge:?}");
    }

    #[test]
    fn broken_rule_is_unsafe_before_anything_is_violated() {
        let badge = badge_at(&built_in("raft-figure-8"), 0);
        assert_matches!(badge, Some(Badge::NotGuaranteed(_)), "{badge:?}");
    }

    #[test]
    fn violated_liveness_property_does_not_hold() {
        let badge = badge_at(&built_in("broadcast-skip-ready"), 35_000);
        assert_matches!(badge, Some(Badge::Violated(_)), "{badge:?}");
    }

    #[test]
    fn lost_write_is_shown_although_durability_was_never_guaranteed() {
        assert_eq!(
            badge_at(&built_in("mongodb-w1"), 9_000),
            Some(Badge::WriteLost)
        );
    }
}
