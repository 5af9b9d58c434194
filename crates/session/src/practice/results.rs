//! The results of all rounds, in browser storage. They are read before each change, so that two
//! tabs do not overwrite each other's results.

use quorate_course::practice::Topic;
use quorate_course::progress::{Answer, PracticeResults};
use quorate_protocols::rules::Rule;

use super::DecisionResult;
use crate::Storage;
use crate::storage::PRACTICE_KEY;

fn load(storage: &dyn Storage) -> PracticeResults {
    let json = storage.get(PRACTICE_KEY).unwrap_or_default();
    serde_json::from_str(&json).unwrap_or_default()
}

/// Returns the name of a rule in stored results, which is the one it has in scenario files.
fn rule_id(rule: Rule) -> String {
    let json = serde_json::to_value(rule).and_then(serde_json::from_value);
    json.expect("a rule is serialized as a string")
}

/// Adds an answer to the stored results. A revealed answer is not recorded.
pub(crate) fn record(round_seed: u32, result: &DecisionResult, storage: &dyn Storage) {
    let answer = match result.is_correct {
        Some(true) => Answer::Right,
        Some(false) => Answer::Wrong,
        None => return,
    };
    let mut results = load(storage);
    for rule in &result.rules {
        results.record(round_seed.into(), &rule_id(*rule), answer);
    }
    let json = serde_json::to_string(&results).expect("practice results are serializable");
    storage.set(PRACTICE_KEY, &json);
}

/// Returns the topic's rules that the user got wrong in the latest round that asked about them.
pub(crate) fn missed_rules(topic: Topic, storage: &dyn Storage) -> Vec<Rule> {
    let results = load(storage);
    let records = results.by_rule();
    let needs_review = |rule: &Rule| {
        let record = records.get(rule_id(*rule).as_str());
        record.is_some_and(|record| record.needs_review)
    };
    topic.rules().into_iter().filter(needs_review).collect()
}
