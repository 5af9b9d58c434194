//! Model checker regression tests for known bugs of quorum protocols.
//!
//! A typical test disables one rule and asserts the length of the shortest counterexample. It then
//! checks that the same search finds nothing with all rules enabled.

mod bracha;
mod correct_protocols;
mod fenced_lock;
mod harness;
mod kafka_isr;
mod nakamoto;
mod paxos;
mod pbft;
mod primary_backup;
mod queue;
mod raft;
mod register;
mod scripted;
mod vote;
mod zab;

use quorate_core::i18n::TextKey;
use quorate_run::catalog::BUILT_IN_SCENARIOS;

/// Every rule must be covered by a test in its protocol's file, which either disables the rule by
/// name or starts from a bundled scenario that disables it.
#[test]
fn every_rule_has_a_counterexample_test() {
    let files = [
        ("broadcast", include_str!("bracha.rs")),
        ("blockchain", include_str!("nakamoto.rs")),
        ("kafka_isr", include_str!("kafka_isr.rs")),
        ("lock", include_str!("fenced_lock.rs")),
        ("paxos", include_str!("paxos.rs")),
        ("primary_backup", include_str!("primary_backup.rs")),
        ("pbft", include_str!("pbft.rs")),
        ("queue", include_str!("queue.rs")),
        ("raft", include_str!("raft.rs")),
        ("register", include_str!("register.rs")),
        ("vote", include_str!("vote.rs")),
        ("zab", include_str!("zab.rs")),
    ];
    let keys = TextKey::all()
        .map(TextKey::name)
        .filter(|key| !key.ends_with(".hint"));
    let rules: Vec<_> = keys.filter_map(|key| key.split_once(".rule.")).collect();
    assert!(
        rules.len() > files.len(),
        "no rules found among the message keys"
    );
    for (protocol, rule) in rules {
        let file = files.iter().find(|(name, _)| *name == protocol);
        let (_, source) = file.unwrap_or_else(|| panic!("{protocol} has no file"));
        let by_scenario = BUILT_IN_SCENARIOS.iter().any(|entry| {
            let disables_rule = || entry.scenario().disabled_rules.iter().any(|id| id == rule);
            source.contains(&format!("\"{}\"", entry.id)) && disables_rule()
        });
        let by_name = source.contains(&format!("(\"{rule}\")"));
        assert!(
            by_name || by_scenario,
            "no test disables {protocol}: {rule}"
        );
    }
}
