//! Golden permalinks in every format version, shared by native and browser tests.
//!
//! Published links must keep opening with the same hashes, so existing fixture lines must never
//! change.

use quorate_core::localized::MsgArg;
use quorate_run::{MAX_BLOCKING_EVENTS, restore_run};
use quorate_sim::scenario::permalink;
use quorate_sim::scenario::tree::BranchTree;

/// One fixture per format version. Each line has a name, a link, and the end of each branch as
/// `microseconds:hash`.
pub const LINKS_BY_FORMAT: [&str; 4] = [
    include_str!("../../../tests/fixtures/golden/links/form-1.txt"),
    include_str!("../../../tests/fixtures/golden/links/form-2.txt"),
    include_str!("../../../tests/fixtures/golden/links/form-3.txt"),
    include_str!("../../../tests/fixtures/golden/links/form-4.txt"),
];

/// Malformed links, each followed by its expected result (see `open_result`).
pub const MALFORMED_LINKS: &str = include_str!("../../../tests/fixtures/golden/links/broken.txt");

/// Returns the end of each branch as `microseconds:hash`. Older formats store no end, so those
/// branches run for 12 seconds.
pub fn branch_ends(tree: &BranchTree) -> Vec<String> {
    const DEFAULT_END_MICROS: u64 = 12_000_000;
    let mut tree = tree.clone();
    for branch in &mut tree.branches {
        if branch.end.step == 0 {
            branch.end.at.0 = DEFAULT_END_MICROS;
        }
    }
    let opened = restore_run(&tree, MAX_BLOCKING_EVENTS).expect("the tree is valid");
    assert!(!opened.truncated);
    let mut run = opened.run;
    let ends = run.branch_summaries().into_iter().map(|branch| {
        run.switch_branch(branch.id);
        run.seek_to_time(branch.end.at);
        format!("{}:{:016x}", branch.end.at.0, run.hash())
    });
    ends.collect()
}

/// Tries to open a link. Returns `opens`, or the error's message key and the field that it refers
/// to, if any.
pub fn open_result(link: &str) -> String {
    // Errors occur before the replay, so a short one is enough.
    const MAX_EVENTS: u64 = 2_000;
    let opened = permalink::decode_tree(link).and_then(|tree| restore_run(&tree, MAX_EVENTS));
    let Err(error) = opened.map(|_| ()) else {
        return "opens".to_owned();
    };
    let field_path = error.args.iter().find_map(|(name, arg)| match arg {
        MsgArg::Verbatim(path) if *name == "field" && path.starts_with('/') => Some(path),
        _ => None,
    });
    // Omit parameter paths, because an unknown parameter can have any name.
    let field_path = field_path.filter(|field| !field.starts_with("/params/"));
    field_path.map_or(error.key.to_string(), |field| {
        format!("{}:{field}", error.key)
    })
}

/// Asserts that every fixture line still gives its recorded result.
pub fn assert_all() {
    for line in LINKS_BY_FORMAT.iter().flat_map(|fixture| fixture.lines()) {
        let mut parts = line.split(' ');
        let (Some(name), Some(link)) = (parts.next(), parts.next()) else {
            panic!("malformed fixture line: {line}");
        };
        let tree = permalink::decode_tree(link).unwrap_or_else(|error| panic!("{name}: {error:?}"));
        assert_eq!(branch_ends(&tree), parts.collect::<Vec<_>>(), "{name}");
    }
    for line in MALFORMED_LINKS.lines() {
        let (link, expected) = line.split_once(' ').unwrap_or((line, ""));
        assert_eq!(open_result(link), expected, "{link}");
    }
}
