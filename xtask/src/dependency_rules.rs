//! Checks the boundaries between crates and modules that ARCHITECTURE.md describes.

use xshell::cmd;

use crate::paths::files_below;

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

#[test]
fn example_is_tested_without_the_app() {
    let sh = crate::shell().unwrap();
    let tree = cmd!(
        sh,
        "cargo tree --locked --package majority-vote --prefix none"
    );
    let tree = tree.read().unwrap();
    assert!(tree.contains("quorate-check "), "unexpected output: {tree}");
    for name in ["quorate-app ", "quorate-protocols ", "yew "] {
        assert!(!tree.contains(name), "the example's tests build {name}");
    }
}

/// With `--workspace`, one crate's tests enable the feature for all, and so hide its absence.
#[test]
fn each_crate_has_protocols_when_tested_alone() {
    /// These bring their protocols themselves.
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

/// Returns the code of a file without its unit tests and its comments.
fn product_code(source: &str) -> String {
    // Product code can follow any other item that only tests use.
    let product = source.split("#[cfg(test)]\nmod tests {").next().unwrap();
    let lines = product
        .lines()
        .filter(|line| !line.trim_start().starts_with("//"));
    lines.collect::<Vec<_>>().join("\n")
}

/// Returns the first segment of each path in `code` that starts at the crate's root. `depth` is the number of
/// `super`s that lead there. A group such as `crate::{a, b}` gives an empty name.
fn top_level_names(code: &str, depth: usize) -> Vec<String> {
    let code = code.replace(&"super::".repeat(depth), "crate::");
    let name = |path: &str| {
        let characters = path.chars();
        characters
            .take_while(|it| it.is_alphanumeric() || *it == '_')
            .collect()
    };
    code.split("crate::").skip(1).map(name).collect()
}

#[test]
fn modules_of_view_import_only_earlier_ones() {
    let sh = crate::shell().unwrap();
    let root = sh.current_dir().join("crates/view/src");
    let declarations = product_code(&sh.read_file(root.join("lib.rs")).unwrap());
    let order: Vec<&str> = declarations
        .lines()
        .filter(|line| !line.is_empty())
        .map(|line| line.strip_circumfix("pub mod ", ";"))
        .collect::<Option<_>>()
        .expect("lib.rs only declares modules");

    let mut imports = Vec::new();
    for path in files_below(&root, &[]).unwrap() {
        let module = path.strip_prefix(&root).unwrap().with_extension("");
        let segments: Vec<_> = module.iter().filter(|segment| *segment != "mod").collect();
        let Some(own) = order.iter().position(|name| segments[0] == *name) else {
            continue;
        };
        let code = product_code(&sh.read_file(&path).unwrap());
        let names = top_level_names(&code, segments.len()).into_iter();
        let later = names.filter(|name| !order[..=own].contains(&name.as_str()));
        imports.extend(later.map(|name| format!("{} uses `crate::{name}`", path.display())));
    }
    assert!(
        imports.is_empty(),
        "a module may only import those before it in lib.rs:\n{}",
        imports.join("\n")
    );
}

/// The code that presents outcomes.
const PRESENTERS: &[&str] = &[
    "crates/render/src",
    "crates/session/src/player/sentence.rs",
    "crates/session/src/suggestion.rs",
    "crates/view/src",
    "src",
];

/// The parts of it that come before the wording: they choose what to show, judge it, give advice or
/// time the playback.
const JUDGES: &[&str] = &[
    "crates/view/src/status/advice/mod.rs",
    "crates/view/src/outcome",
    "crates/view/src/playback/pace/decision.rs",
    "crates/view/src/spotlight/choice.rs",
    "crates/view/src/spotlight/mod.rs",
    "crates/view/src/spotlight/pair.rs",
    "crates/view/src/spotlight/pairing.rs",
    "crates/view/src/spotlight/quorum.rs",
    "crates/view/src/spotlight/scene.rs",
];

/// What reads the fate of a write, the outcome that a collector has reported, the reason why a request has
/// ended, or the probe's result. Handing a `Diagnosis` on is allowed.
const RAW_FACTS: &[&str] = &[
    "WriteFate",
    ".fate",
    "write_fate(",
    "TallyOutcome",
    "tally.outcome",
    "outcome.is_open(",
    "outcome.is_success(",
    "is_decision(",
    "QuorumState",
    "is_reachable(",
    "request_outlook",
    "diagnosis.blocked",
    "diagnosis.stranded",
    "probed_request(",
    ".remedy()",
    "spotlight.diagnosis",
    "newly_lost_write(",
    "write_in_doubt(",
    "doubt_about(",
    ".shortage",
    "is_outvoted(",
    "timed_out_write",
];

#[test]
fn presenters_do_not_judge_outcomes() {
    let sh = crate::shell().unwrap();
    let root = sh.current_dir();
    let files = PRESENTERS
        .iter()
        .flat_map(|path| files_below(&root.join(path), &[]).unwrap());
    let mut uses = Vec::new();
    for path in files {
        let is_judge = JUDGES
            .iter()
            .any(|judge| path.starts_with(root.join(judge)));
        if is_judge || path.extension().is_none_or(|extension| extension != "rs") {
            continue;
        }
        let source = sh.read_file(&path).unwrap();
        // rustfmt may break a chain of fields across lines.
        let code: String = product_code(&source).split_whitespace().collect();
        let found = RAW_FACTS.iter().filter(|fact| code.contains(*fact));
        uses.extend(found.map(|fact| format!("{} has `{fact}`", path.display())));
    }
    assert!(
        uses.is_empty(),
        "ask `view::outcome` instead:\n{}",
        uses.join("\n")
    );
}
