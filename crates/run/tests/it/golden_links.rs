//! Old links still open, and malformed ones still produce the same errors.
//!
//! The tables in `tests/fixtures/golden/links` are append-only. To add lines for a new protocol or
//! scenario, run `cargo run -p quorate-run --example append_golden_links`.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use quorate_sim::scenario::permalink;
use quorate_test_support::golden_links;

#[test]
fn golden_links_open_unchanged() {
    golden_links::assert_all();
}

#[test]
fn every_format_version_covers_every_protocol() {
    for (version, table) in (1u8..).zip(golden_links::LINKS_BY_FORMAT) {
        let mut protocols: Vec<String> = Vec::new();
        for line in table.lines() {
            let link = line.split(' ').nth(1).expect("each line has a link");
            let bytes = URL_SAFE_NO_PAD.decode(link).expect("the link is base64");
            assert_eq!(bytes[0], version, "{line}");
            let tree = permalink::decode_tree(link).expect("the link decodes");
            protocols.push(tree.setup.protocol);
        }
        for (protocol, ..) in quorate_run::PROTOCOLS {
            assert!(
                protocols.iter().any(|known| known == protocol),
                "format version {version} has no {protocol}"
            );
        }
    }
}
