//! Small handwritten histories with known results.

use std::assert_matches;

use quorate_linearizability::{CheckResult, Conflict, Model, check, jsonl};

/// Checks a history and asserts that it first fails at the 1-based line `failing_line`, or is
/// linearizable if that is `None`. Returns the reported conflict.
///
/// Each line has the form `client op argument call..return`. A return of `?` is an unknown outcome,
/// and a read of `_` has no result. A compare-and-set takes two values and then the word
/// "succeeded" or "failed".
fn assert_result(model: Model, lines: &str, failing_line: Option<usize>) -> Option<Conflict> {
    let text: String = lines
        .lines()
        .filter(|line| !line.trim().is_empty())
        .map(to_json)
        .collect();
    let file = jsonl::parse(text.as_bytes(), model).expect("the test history is valid");
    match (check(file.history, 1_000_000).1, failing_line) {
        (CheckResult::Linearizable { .. }, None) => None,
        (CheckResult::NotLinearizable(violation), Some(line)) => {
            assert_eq!(file.lines[violation.failed_op], line, "{lines}");
            Some(violation.conflict)
        }
        (verdict, _) => panic!("{verdict:?} in\n{lines}"),
    }
}

fn to_json(line: &str) -> String {
    let tokens: Vec<&str> = line.split_whitespace().collect();
    let client = tokens[0];
    let op = tokens[1];
    let time = tokens[tokens.len() - 1];
    let (call, returned) = time
        .split_once("..")
        .expect("the interval has the form call..return");
    let returned = if returned == "?" { "null" } else { returned };
    let fields = match (op, tokens[2]) {
        ("read", "_") => String::new(),
        ("read", observed) => format!(r#","result":{observed}"#),
        ("cas", from) => format!(
            r#","arg":[{from},{}],"result":{}"#,
            tokens[3],
            tokens[4] != "failed"
        ),
        (_, arg) => format!(r#","arg":{arg}"#),
    };
    format!(
        "{{\"client\":\"{client}\",\"op\":\"{op}\"{fields},\"call\":{call},\"return\":{returned}}}\n"
    )
}

#[test]
fn register_reads_need_a_preceding_or_concurrent_write() {
    let check = |lines, failing_line| assert_result(Model::Register, lines, failing_line);
    check("", None);
    check("A read null 1..2", None);
    check("A write 1 1..2\n B read 1 3..4", None);
    let unwritten = check("A read 1 1..2", Some(1));
    assert_matches!(unwritten, Some(Conflict::NeverWritten { .. }));
    let early = check("A read 1 1..2\n B write 1 3..4", Some(1));
    assert_matches!(early, Some(Conflict::NotYetWritten { write: 1, .. }));
    // A return and a call with the same timestamp are concurrent.
    check("A read 1 1..3\n B write 1 3..4", None);
    check(
        "A read 1 -9223372036854775808..-5\n B write 1 -6..9223372036854775807",
        None,
    );
}

#[test]
fn old_value_after_new_value_is_a_stale_read() {
    let check = |lines, failing_line| assert_result(Model::Register, lines, failing_line);
    let lines = "
        A write 4 0..1
        A write 7 2..30
        B read 7 10..15
        C read 4 16..20";
    let conflict = check(lines, Some(4));
    let Some(Conflict::StaleRead {
        newer_op,
        old_value_op,
        new_value_op,
        ..
    }) = conflict
    else {
        panic!("{conflict:?}");
    };
    assert_eq!(
        (newer_op, old_value_op, new_value_op),
        (2, 0, 2),
        "4 was written before 7 was read"
    );
    // If the reads overlap, either may come first.
    check(
        "A write 4 0..1\n A write 7 2..30\n B read 7 10..16\n C read 4 16..20",
        None,
    );
}

#[test]
fn concurrent_writes_can_take_effect_in_reverse_call_order() {
    let lines = "
        A write 1 0..100
        B write 2 1..101
        C write 3 2..102
        D read 3 10..11
        D read 2 12..13
        D read 1 14..15";
    assert_result(Model::Register, lines, None);
    assert_result(
        Model::Register,
        &format!("{lines}\n D read 3 16..17"),
        Some(7),
    );
}

#[test]
fn indeterminate_write_takes_effect_late_or_never() {
    let check = |lines, failing_line| assert_result(Model::Register, lines, failing_line);
    check("A write 1 0..?\n B read null 5..6\n B read 1 7..8", None);
    check("A write 1 0..?\n B read null 5..6\n B read null 7..8", None);
    check("A write 1 0..?\n B read 1 5..6\n B read null 7..8", Some(3));
    check("A read 9 0..?\n B read null 5..6", None); // A result without a return is ignored.
    check("A write 1 5..?\n B read 1 0..4", Some(2));
    check("A write 1 0..1\n B read _ 2..?\n C read 1 4..5", None);
}

#[test]
fn write_can_be_hidden_before_rewrite_of_current_value() {
    // The write of 1 can only be unobserved if it directly precedes the write of null.
    assert_result(
        Model::Register,
        "A write null 1..5\n B write 1 2..9\n C read null 5..11\n D read null 12..14",
        None,
    );
}

#[test]
fn compare_and_set_results_must_match_state() {
    let check = |lines, failing_line| assert_result(Model::Cas, lines, failing_line);
    check(
        "A cas null 1 succeeded 0..1\n B cas 1 2 succeeded 2..3\n C read 2 4..5",
        None,
    );
    let twice = check(
        "A write 0 0..1\n B cas 0 1 succeeded 2..9\n C cas 0 2 succeeded 3..10",
        Some(3),
    );
    assert_matches!(
        twice,
        Some(Conflict::SwappedTwice { other: 1, .. }),
        "{twice:?}"
    );
    check(
        "A write 0 0..1\n B cas 0 1 succeeded 2..9\n C cas 0 2 failed 3..10",
        None,
    );
    check("A write 0 0..1\n B cas 0 1 failed 2..9", Some(2));
    // The compare-and-set failed, so the indeterminate write must have preceded it.
    check(
        "A write 0 0..1\n B write 5 2..?\n C cas 0 1 failed 3..9\n C read 5 10..11",
        None,
    );
    check(
        "A write 0 0..1\n B write 5 2..?\n C cas 0 1 failed 3..9\n C read 0 10..11",
        Some(4),
    );
    check(
        "A write 0 0..1\n B cas 0 7 succeeded 2..?\n C read 7 3..9",
        None,
    );
}

#[test]
fn appends_must_respect_real_time_order() {
    let check = |lines, failing_line| assert_result(Model::Kv, lines, failing_line);
    check(
        "A read \"\" 0..1\n A append \"a\" 2..3\n B append \"b\" 4..5\n A read \"ab\" 6..7",
        None,
    );
    check(
        "A append \"a\" 2..5\n B append \"b\" 3..6\n A read \"ba\" 7..8",
        None,
    );
    check(
        "A append \"a\" 2..3\n B append \"b\" 4..5\n A read \"ba\" 7..8",
        Some(3),
    );
    check(
        "A append \"a\" 2..3\n B write \"b\" 4..5\n A read \"ab\" 7..8",
        Some(3),
    );
    check(
        "A append \"ab\" 2..3\n B append \"c\" 4..?\n A read \"abc\" 7..8",
        None,
    );
    check(
        "A append \"é\" 2..3\n B append \"ü\" 4..5\n A read \"éü\" 7..8",
        None,
    );
    check("A read null 0..1", None);
    check(
        "A append \"a\" 2..3\n B cas \"a\" \"c\" succeeded 4..5\n C append \"b\" 6..7\n A read \"cb\" 8..9",
        None,
    );
    check(
        "A append \"a\" 2..3\n B append \"b\" 4..9\n C cas \"a\" \"c\" failed 5..6",
        None,
    );
    check(
        "A append \"a\" 2..3\n C cas \"a\" \"c\" failed 5..6\n B append \"b\" 7..9",
        Some(2),
    );
    check(
        "A append \"a\" 0..1\n B cas \"a\" \"\" succeeded 2..9\n C cas \"a\" \"b\" succeeded 3..9",
        Some(3),
    );
}

#[test]
fn keys_are_independent_and_values_compare_structurally() {
    let lines = r#"
        {"client":1,"op":"write","key":"x","arg":{"a":1,"b":[2.0,null]},"call":0,"return":1}
        {"client":1,"op":"read","key":"x","result":{"b":[2,null],"a":1.0},"call":2,"return":3}
        {"client":1,"op":"read","key":"y","result":null,"call":2,"return":3}
        {"client":1,"op":"read","key":null,"result":null,"call":2,"return":3}
        {"client":1,"op":"read","result":null,"call":2,"return":3}"#;
    let file = jsonl::parse(lines.as_bytes(), Model::Register).expect("the test history is valid");
    assert_eq!(
        file.keys.len(),
        3,
        "a missing key and a null key are the same"
    );
    let verdict = check(file.history, 1_000).1;
    assert_matches!(verdict, CheckResult::Linearizable { .. }, "{verdict:?}");
}

#[test]
fn sequential_consistency_ignores_real_time() {
    use quorate_linearizability::sequential::{SequentialResult, check};
    let sequential = |lines: &str| {
        let text: String = lines.lines().map(to_json).collect();
        let file =
            jsonl::parse(text.as_bytes(), Model::Register).expect("the test history is valid");
        check(&file.history, 10_000)
    };
    // A stale read only violates real-time order.
    let stale = "A write 1 0..1\nA write 2 2..3\nB read 1 4..5\nB read 2 6..7";
    assert_result(Model::Register, stale, Some(3));
    assert_eq!(
        sequential(stale),
        SequentialResult::Consistent(vec![0, 2, 1, 3])
    );
    let reordered = "A write 1 0..1\nA write 2 2..3\nB read 2 4..5\nB read 1 6..7";
    assert_eq!(sequential(reordered), SequentialResult::Inconsistent);
    // A write that has timed out may take effect after its client's later ones, but not before
    // the earlier ones.
    let late = "A write 1 0..?\nA write 2 2..3\nB read 2 4..5\nB read 1 6..7";
    assert_eq!(
        sequential(late),
        SequentialResult::Consistent(vec![1, 2, 0, 3])
    );
    let early = "A write 1 0..1\nA write 2 2..?\nB read 2 4..5\nB read 1 6..7";
    assert_eq!(sequential(early), SequentialResult::Inconsistent);
    let separate_writers = "A write 1 0..?\nC write 2 2..3\nB read 2 4..5\nB read 1 6..7";
    assert_matches!(
        sequential(separate_writers),
        SequentialResult::Consistent(_)
    );
}
