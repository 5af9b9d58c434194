//! The top bar's summary of a run's guarantees.

use quorate_core::i18n::TextKey;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::PropertyKind;
use quorate_run::view_model::{PropertyState, PropertyStatus};

use crate::{Hidden, PanelData};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Badge {
    /// The property with this name is violated.
    Violated(TextKey),
    /// An acknowledged write was lost, although no guarantee is violated.
    WriteLost,
    /// Nothing has gone wrong so far. Pending properties count as holding.
    Holds {
        count: u32,
        not_guaranteed: u32,
        /// One of the properties that are not guaranteed is a safety property.
        is_unsafe: bool,
    },
}

impl Badge {
    /// Returns the badge, or `None` if it would reveal what the activity hides.
    pub fn new(panels: &PanelData) -> Option<Badge> {
        let badge = Badge::summarize(&panels.properties, panels.has_lost_write);
        let is_hidden = match badge {
            Badge::Violated(_) | Badge::WriteLost => panels.hidden.includes_outcome(),
            Badge::Holds { .. } => panels.hidden == Hidden::Success,
        };
        (!is_hidden).then_some(badge)
    }

    fn summarize(properties: &[PropertyState], has_lost_write: bool) -> Badge {
        let with_status = |status| {
            properties
                .iter()
                .filter(move |state| state.status == status)
        };
        let is_safety = |state: &PropertyState| state.property.id.kind() == PropertyKind::Always;
        let violated = with_status(PropertyStatus::Violated).min_by_key(|state| !is_safety(state));
        if let Some(state) = violated {
            return Badge::Violated(state.property.name);
        }
        if has_lost_write {
            return Badge::WriteLost;
        }
        let not_guaranteed = with_status(PropertyStatus::NotGuaranteed).count() as u32;
        Badge::Holds {
            count: properties.len() as u32 - not_guaranteed,
            not_guaranteed,
            is_unsafe: with_status(PropertyStatus::NotGuaranteed).any(is_safety),
        }
    }

    /// Returns the label, and a shorter one for narrow screens if it needs one.
    pub fn labels(self) -> (LocalizedMsg, Option<LocalizedMsg>) {
        match self {
            Badge::Violated(name) => (
                msg!("bar.violated", property = LocalizedMsg::from(name)),
                Some(msg!("bar.violated.short")),
            ),
            Badge::WriteLost => (msg!("bar.write_lost"), Some(msg!("bar.write_lost.short"))),
            Badge::Holds {
                count,
                not_guaranteed: 0,
                ..
            } => (msg!("bar.properties_hold", count = count), None),
            Badge::Holds {
                count,
                not_guaranteed,
                ..
            } => (
                msg!(
                    "bar.properties_partly_hold",
                    count = count,
                    not_guaranteed = not_guaranteed
                ),
                Some(msg!(
                    "bar.properties_partly_hold.short",
                    count = count,
                    total = count + not_guaranteed
                )),
            ),
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::ids::Micros;
    use quorate_protocol_api::params::ParamValue;
    use quorate_run::catalog;
    use quorate_sim::scenario::Scenario;

    use super::*;

    fn badge_at(scenario: &Scenario, millis: u64) -> Badge {
        let mut run = quorate_run::open(scenario).expect("the scenario is valid");
        run.advance_to(Micros::from_millis(millis));
        Badge::new(&PanelData::capture(&run, None)).expect("nothing is hidden")
    }

    fn built_in(id: &str) -> Scenario {
        catalog::by_id(id).expect("the scenario is built in")
    }

    #[test]
    fn register_guarantees_consistency_only_if_its_quorums_intersect() {
        let mut scenario = catalog::default_for_protocol("register");
        scenario.set_param("anti_entropy", ParamValue::switch(true));
        scenario.set_param("nodes", ParamValue::Number(5));
        let holds = |count, not_guaranteed, is_unsafe| Badge::Holds {
            count,
            not_guaranteed,
            is_unsafe,
        };
        assert_eq!(badge_at(&scenario, 1_000), holds(5, 0, false));
        scenario.set_param("read", ParamValue::Number(2));
        assert_eq!(badge_at(&scenario, 1_000), holds(3, 2, true));
    }

    #[test]
    fn broken_rule_is_unsafe_before_anything_is_violated() {
        let badge = badge_at(&built_in("raft-figure-8"), 0);
        assert!(
            matches!(
                badge,
                Badge::Holds {
                    is_unsafe: true,
                    ..
                }
            ),
            "{badge:?}"
        );
    }

    #[test]
    fn violated_liveness_property_does_not_hold() {
        let badge = badge_at(&built_in("broadcast-skip-ready"), 35_000);
        assert!(matches!(badge, Badge::Violated(_)), "{badge:?}");
    }

    #[test]
    fn lost_write_is_shown_although_durability_was_never_guaranteed() {
        assert_eq!(badge_at(&built_in("mongodb-w1"), 9_000), Badge::WriteLost);
    }
}
