//! Checks the boundaries between crates that ARCHITECTURE.md describes.

use xshell::cmd;

const CLASSROOM: &[&str] = &["analysis", "classroom", "content", "grader", "python"];

/// Each crate, with the crates that it must not depend on, even indirectly. Its tests may.
const FORBIDDEN: &[(&str, &[&str])] = &[
    ("sim", &["protocols"]),
    ("check", &["protocols"]),
    ("protocols", &["sim"]),
    ("run", &["protocols", "view"]),
    ("app", &["protocols"]),
    ("app", CLASSROOM),
    ("grader", &["classroom", "protocols", "render"]),
    ("cli", &["app", "session"]),
];

#[test]
fn crates_do_not_cross_their_boundaries() {
    let sh = crate::shell().unwrap();
    for (name, forbidden) in FORBIDDEN {
        let tree = cmd!(
            sh,
            "cargo tree --locked --edges normal --prefix none --package quorate-{name}"
        );
        let tree = tree.read().unwrap();
        assert!(tree.contains("quorate-core "), "unexpected output: {tree}");
        for other in *forbidden {
            assert!(
                !tree.contains(&format!("quorate-{other} ")),
                "{name} depends on {other}"
            );
        }
    }
}

#[test]
fn visualizer_is_tested_without_the_classroom() {
    let sh = crate::shell().unwrap();
    // Like a plain `cargo test`, this selects the default members.
    let tree = cmd!(sh, "cargo tree --locked --target all --prefix none");
    let tree = tree.read().unwrap();
    assert!(
        tree.contains("quorate-test-support "),
        "unexpected output: {tree}"
    );
    for name in CLASSROOM {
        assert!(
            !tree.contains(&format!("quorate-{name} ")),
            "the visualizer's tests depend on {name}"
        );
    }
}

/// With `--workspace`, one crate's tests enable the feature for all, and so hide its absence.
#[test]
fn each_crate_has_protocols_when_tested_alone() {
    /// These install their protocols themselves.
    const PROGRAMS: &[&str] = &["majority-vote", "quorate-cli", "quorate-page"];

    let sh = crate::shell().unwrap();
    let dependents = cmd!(
        sh,
        "cargo tree --locked --workspace --invert quorate-run --prefix none --depth 1"
    );
    let dependents = dependents.read().unwrap();
    assert!(
        dependents.contains("quorate-app "),
        "unexpected output: {dependents}"
    );
    let names = dependents.lines().filter_map(|line| line.split(' ').next());
    for name in names.filter(|name| !PROGRAMS.contains(name)) {
        let features = cmd!(sh, "cargo tree --locked --package {name}").args(["--format", "{f}"]);
        assert!(
            features.read().unwrap().contains("preinstalled"),
            "{name} needs quorate-test-support as a dev-dependency"
        );
    }
}
