//! Generates `docs/scenario.schema.json` from the scenario types. To update it, run
//! `UPDATE_EXPECT=1 cargo test -p quorate-classroom schema_generation`.

use std::collections::BTreeSet;

use quorate_run::registry;
use quorate_sim::scenario::schema;
use quorate_test_support::{all_protocols, repo_path};

#[test]
fn published_schema_is_up_to_date() {
    let protocols: Vec<&str> = all_protocols().iter().map(|protocol| protocol.id).collect();
    let rules = registry::decision_points().flat_map(|point| point.rules);
    let rules: BTreeSet<&str> = rules
        .filter(|rule| rule.can_override())
        .map(|rule| rule.name)
        .collect();
    expect_test::expect_file![repo_path("docs/scenario.schema.json")]
        .assert_eq(&schema::generate(&protocols, &Vec::from_iter(rules)));
}
