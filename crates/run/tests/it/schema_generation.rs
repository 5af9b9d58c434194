//! Generates `docs/scenario.schema.json` from the scenario types. To update it, run
//! `UPDATE_EXPECT=1 cargo test -p quorate-run schema_generation`.

use quorate_run::PROTOCOLS;
use quorate_sim::scenario::schema;
use quorate_test_support::repo_path;

#[test]
fn published_schema_is_up_to_date() {
    let protocols: Vec<&str> = PROTOCOLS.iter().map(|(id, ..)| *id).collect();
    expect_test::expect_file![repo_path("docs/scenario.schema.json")]
        .assert_eq(&schema::generate(&protocols));
}
