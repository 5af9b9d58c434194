//! Golden permalinks in every format version, shared by native and browser tests.
//!
//! Published links must keep opening with the same hashes, so existing fixture lines must never
//! change.

use quorate_core::localized::Arg;
use quorate_run::{EVENTS_AT_ONCE, open_tree};
use quorate_sim::scenario::permalink;
use quorate_sim::scenario::tree::Tree;

/// One fixture per format version. Each line has a name, a link, and the end of each branch as
/// `microseconds:hash`.
pub const FORMS: [&str; 4] = [
    include_str!("../../../tests/fixtures/golden/links/form-1.txt"),
    include_str!("../../../tests/fixtures/golden/links/form-2.txt"),
    include_str!("../../../tests/fixtures/golden/links/form-3.txt"),
    include_str!("../../../tests/fixtures/golden/links/form-4.txt"),
];

/// Malformed links, each followed by its expected result (see `answer`).
pub const BROKEN: &str = include_str!("../../../tests/fixtures/golden/links/broken.txt");

/// Returns the end of each branch as `microseconds:hash`. Older formats store no end, so those
/// branches run for 12 seconds.
pub fn ends(tree: &Tree) -> Vec<String> {
    const LONG_ENOUGH: u64 = 12_000_000;
    let mut tree = tree.clone();
    for branch in &mut tree.branches {
        if branch.end.step == 0 {
            branch.end.at.0 = LONG_ENOUGH;
        }
    }
    let grown = open_tree(&tree, EVENTS_AT_ONCE).expect("the tree is valid");
    assert!(!grown.cut_short);
    let mut player = grown.run;
    let lanes = player.lanes().into_iter().map(|lane| {
        player.switch_lane(lane.id);
        player.go_to_time(lane.end.at);
        format!("{}:{:016x}", lane.end.at.0, player.hash())
    });
    lanes.collect()
}

/// Tries to open a link. Returns `opens`, or the error's message key and the field that it refers
/// to, if any.
pub fn answer(link: &str) -> String {
    let opened = permalink::decode_tree(link).and_then(|tree| open_tree(&tree, 2_000));
    let Err(why) = opened.map(|_| ()) else {
        return "opens".to_owned();
    };
    let named = why.args.iter().find_map(|(name, arg)| match arg {
        Arg::Word(word) if *name == "field" && word.starts_with('/') => Some(word),
        _ => None,
    });
    // Omit parameter paths, because an unknown parameter can have any name.
    let named = named.filter(|field| !field.starts_with("/params/"));
    named.map_or(why.key.to_string(), |field| format!("{}:{field}", why.key))
}

/// Asserts that every fixture line still gives its recorded result.
pub fn hold_all() {
    for line in FORMS.iter().flat_map(|form| form.lines()) {
        let mut parts = line.split(' ');
        let (Some(name), Some(link)) = (parts.next(), parts.next()) else {
            panic!("malformed fixture line: {line}");
        };
        let tree = permalink::decode_tree(link).unwrap_or_else(|why| panic!("{name}: {why:?}"));
        assert_eq!(ends(&tree), parts.collect::<Vec<_>>(), "{name}");
    }
    for line in BROKEN.lines() {
        let (link, said) = line.split_once(' ').unwrap_or((line, ""));
        assert_eq!(answer(link), said, "{link}");
    }
}
