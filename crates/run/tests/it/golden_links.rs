//! Links and the hashes of their runs. A refactoring must not change them. To accept an intended
//! change, run this test with `UPDATE_EXPECT=1` and give the reason in the commit message.

use expect_test::expect_file;
use quorate_test_support::{golden, repo_path};

#[test]
fn links_match_snapshot() {
    let path = repo_path("crates/test-support/fixtures/golden_links.txt");
    expect_file![path].assert_eq(&golden::snapshot());
}
