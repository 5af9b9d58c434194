//! An option that would have no effect is rejected with a reason.

use crate::support::{quorate, scenario};

/// Runs a command line in which `FILE` stands for a coordinator vote with a plan. Returns the exit
/// status and the standard error.
fn run(line: &str) -> (Option<i32>, String) {
    let file = scenario("vote-partition");
    let args = line.split(' ');
    let args: Vec<&str> = args
        .map(|it| if it == "FILE" { &file } else { it })
        .collect();
    let mut command = quorate(&args);
    command.write_stdin(r#"{"version": 2, "protocol": "register"}"#);
    let output = command.output().expect("the binary starts");
    let errors = String::from_utf8_lossy(&output.stderr).into_owned();
    (output.status.code(), errors)
}

#[test]
fn options_without_effect_are_rejected() {
    let cases = [
        ("run FILE --check --until 5", "cannot be used with"),
        ("sweep FILE --seeds 1 --availability 99.99", "one decimal"),
        ("sweep FILE --seeds 1 --availability 0.01", "one decimal"),
        (
            "sweep FILE --seeds 1 --vary nodes=5..6 --vary nodes=7..8",
            "only once",
        ),
        ("sweep FILE --seeds 1 --vary votes=3..4", "has no effect"),
        ("explore broadcast --states 9 --budget drops=3", "are fixed"),
        ("explore 2pc --budget kills=1", "are fixed"),
        ("explore abd --states 9 --budget ticks=1", "on clocks"),
        ("explore FILE --states 9 --budget skews=1", "on clocks"),
        ("explore FILE --states 9 --budget admin=1", "admin commands"),
        ("explore - --states 9 --budget admin=1", "admin commands"),
        ("explore FILE --states 9 --set votes=4", "has no effect"),
        (
            "explore FILE --states 9 --livelocks --property agreement",
            "a liveness property",
        ),
        ("explore FILE --states 9 --save -", "needs a file"),
        ("explore 2pc --width 5", "--strategy beam"),
        ("explore 2pc --seed 5", "--strategy beam"),
        ("export FILE --format csv --from 5", "--from needs"),
        ("export FILE --format stage --from 5", "--from needs"),
        ("export FILE --format mermaid --theme dark", "--theme needs"),
        ("export FILE --format svg --layout ring", "--layout needs"),
        ("export - --format stage --layout logs", "no 'logs' layout"),
        ("export FILE --format json --all-messages", "mermaid or svg"),
        ("link FILE --page https://a.example/#top", "a fragment"),
        (
            "grade . --totals --page https://a.example/",
            "cannot be used with",
        ),
        ("formula --set nodes=3", "<NAME>"),
        (
            "formula double-spend --set poisson=true --set lead=0",
            "`lead` of 1",
        ),
    ];
    let accepted = cases.iter().filter(|(line, reason)| {
        let (status, errors) = run(line);
        status != Some(2) || !errors.contains(reason)
    });
    let accepted: Vec<_> = accepted.collect();
    assert!(accepted.is_empty(), "{accepted:#?}");
}

#[test]
fn the_same_options_are_accepted_where_they_apply() {
    for line in [
        "sweep FILE --seeds 1 --availability 99.9",
        "sweep FILE --seeds 1 --availability 0.3",
        "sweep - --seeds 1 --until 86400000",
        "explore abd --states 9 --budget drops=3 --budget ticks=0",
        "explore 2pc --states 9 --strategy beam --width 5 --seed 5",
        "explore FILE --states 9 --livelocks",
        "export FILE --format svg --from 5 --theme dark --all-messages",
        "export FILE --format stage --theme dark --layout chart",
    ] {
        assert_eq!(run(line), (Some(0), String::new()), "{line}");
    }
}
