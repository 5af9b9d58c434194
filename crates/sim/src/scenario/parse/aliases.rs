//! Keeps former names of fields and variants out of error messages.
//!
//! Serde passes aliases to a deserializer along with the current names, without marking them.

/// Each `#[serde(alias)]` in the file formats, with the name that replaced it.
const ALIASES: &[(&str, &str)] = &[
    ("about", "description"),
    ("about", "properties"),
    ("ask", "prompt"),
    ("beat", "content"),
    ("beats", "steps"),
    ("begin", "starter"),
    ("beside", "compare_with"),
    ("broken", "violated"),
    ("broken_rules", "disabled_rules"),
    ("busy_every", "request_interval"),
    ("choose", "parameter_exercise"),
    ("coming", "planned"),
    ("far", "beam"),
    ("hand_over", "transfer_leadership"),
    ("happened", "outcome"),
    ("holds", "asserts"),
    ("leads", "elected"),
    ("lie", "equivocate"),
    ("lies", "byzantine"),
    ("mark", "config_tag"),
    ("mend", "heal"),
    ("moments", "assertions"),
    ("moments", "slides"),
    ("near", "breadth_first"),
    ("not_made", "not_guaranteed"),
    ("numbers", "experiment"),
    ("order", "admin"),
    ("order", "command"),
    ("orders", "admin"),
    ("overwritten", "truncated"),
    ("patience", "timeout"),
    ("promise", "property"),
    ("promises", "properties"),
    ("right", "correct"),
    ("ring", "fire_timer"),
    ("short", "shortest_version"),
    ("slower", "tolerates_slow_network"),
    ("sort", "classify_exercise"),
    ("split", "partition"),
    ("step", "start_event"),
    ("taken_back", "revoked"),
    ("task", "challenge"),
    ("things", "items"),
    ("told", "response"),
    ("trouble", "degrade"),
    ("trouble", "settings"),
    ("truth", "assertions"),
    ("up", "availability"),
    ("verdict", "status"),
    ("voters", "set_voters"),
    ("waits", "blocked"),
    ("way", "strategy"),
    ("why", "explanation"),
];

/// Formats the field or variant names of one type as a list, omitting aliases.
pub(super) fn join_names(known: &[&str]) -> String {
    // A name can be an alias in one type and current in another, such as `happened`.
    let is_alias = |name: &str| {
        ALIASES
            .iter()
            .any(|(alias, current)| *alias == name && known.contains(current))
    };
    let names: Vec<&str> = known
        .iter()
        .copied()
        .filter(|name| !is_alias(name))
        .collect();
    names.join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::ClientSettings;
    use crate::scenario::assertions::PropertyStatus;
    use crate::scenario::parse::{deserialize, struct_fields};

    #[test]
    fn alias_is_accepted_but_not_listed() {
        let fields = struct_fields::<ClientSettings>();
        assert!(fields.contains(&"patience"));
        let list = join_names(fields);
        assert!(
            list.contains("timeout") && !list.contains("patience"),
            "{list}"
        );
    }

    #[test]
    fn former_status_names_are_accepted() {
        let json = br#"["broken", "waits", "not_made"]"#;
        let statuses = vec![
            PropertyStatus::Violated,
            PropertyStatus::Blocked,
            PropertyStatus::NotGuaranteed,
        ];
        assert_eq!(deserialize(json), Ok(statuses));
    }

    #[test]
    fn alias_from_another_type_is_listed() {
        assert_eq!(join_names(&["happened", "never"]), "happened, never");
    }
}
