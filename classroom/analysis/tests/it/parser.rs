//! Feeds the parser valid, damaged and random text.

use proptest::prelude::*;
use quorate_core::ids::NodeSet;
use quorate_protocol_api::quorum::QuorumSets;
use quorate_test_support::tier::proptest_config;

use crate::system::{Mask, any_system};

/// Checks that `text` is a system with a quorum, or has an error within it or at its end.
fn check(text: &str) {
    match text.parse::<QuorumSets>() {
        Ok(sets) => assert!(sets.is_met(NodeSet::all(12)) && !sets.is_met(NodeSet::EMPTY)),
        Err(error) => assert!((1..=text.chars().count() + 1).contains(&error.column)),
    }
}

fn any_tokens() -> impl Strategy<Value = String> {
    let tokens = &[
        "0", "1", "2", "12", "13", " ", " and ", " or ", " of ", "(", ")", ",", "（", "é",
    ];
    let token = prop::sample::select(&tokens[..]);
    prop::collection::vec(token, 0..12).prop_map(|tokens| tokens.concat())
}

proptest! {
    #![proptest_config(proptest_config(200, 20_000))]

    #[test]
    fn expression_has_the_quorums_of_its_tree(system in any_system(8)) {
        let sets: QuorumSets = system.text().parse().unwrap();
        assert_eq!(sets.nodes(), system.highest_node());
        for up in NodeSet::all(8).subsets() {
            assert_eq!(sets.is_met(up), system.is_met(up.bits() as Mask), "{up:?}");
        }
    }

    #[test]
    fn random_text_is_parsed_or_rejected(text in any::<String>(), tokens in any_tokens()) {
        check(&text);
        check(&tokens);
    }

    #[test]
    fn damaged_expression_is_parsed_or_rejected(
        system in any_system(6),
        place in any::<prop::sample::Index>(),
        tokens in any_tokens(),
    ) {
        let text = system.text();
        let (before, after) = text.split_at(place.index(text.len()));
        check(before);
        check(&format!("{before}{tokens}{}", &after[1..]));
    }
}

#[test]
fn huge_input_is_rejected() {
    for piece in ["(", "1 of (", "1 or ", "9"] {
        for count in [150, 1_000_000] {
            assert!(piece.repeat(count).parse::<QuorumSets>().is_err());
        }
    }
}
