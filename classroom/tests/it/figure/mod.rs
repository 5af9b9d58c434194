//! Tests of the answers about Raft logs and Paxos acceptors.

mod brute_force;
mod evidence;
mod exercises;
mod grid;
mod paxos;

use quorate_classroom::figure::{Grid, GridKind, MAX_EDITED_ENTRIES, Question, Solution};
use quorate_core::i18n::{Lang, render};
use quorate_test_support::read_repo_file;

fn solve(kind: GridKind, text: &str) -> Solution {
    Solution::new(Grid::parse(kind, text, MAX_EDITED_ENTRIES).expect("the grid parses"))
}

/// Returns the fields of each labelled case.
fn labelled_cases() -> Vec<Vec<String>> {
    let text = read_repo_file("classroom/tests/fixtures/raft_logs.txt");
    let lines = text.lines().filter(|line| !line.starts_with('#'));
    lines
        .map(|line| line.split(' ').map(str::to_owned).collect())
        .collect()
}

/// Returns the reason why a grid cannot occur, and its cells as `node.column`.
fn flaw(kind: GridKind, text: &str) -> (String, String) {
    let flaw = solve(kind, text).flaw.expect("the grid cannot occur");
    let cells = flaw.cells.iter();
    let cells = cells.map(|cell| format!("{}.{}", cell.node.display_number(), cell.index()));
    (
        render(&flaw.reason, Lang::En),
        cells.collect::<Vec<_>>().join(" "),
    )
}

#[test]
fn labelled_cases_agree() {
    let cases = labelled_cases();
    assert!(cases.len() > 60);
    for case in cases {
        let solution = solve(GridKind::Logs, &case[0]);
        let electable = solution.electable().expect("all logs are known").iter();
        let electable: String = electable
            .map(|node| node.display_number().to_string())
            .collect();
        let safe = solution.safe_prefix();
        let safe = safe.map_or("impossible".to_owned(), |prefix| prefix.len().to_string());
        assert_eq!([electable, safe], case[1..3], "{}", case[0]);
    }
}

#[test]
fn entry_on_all_electable_nodes_can_be_unsafe() {
    let solution = solve(GridKind::Logs, "1,2,13,13,114");
    assert_eq!(solution.safe_prefix(), Some(&[][..]));
    let reason = render(&solution.answer(Question::Safe).reasons[0], Lang::En);
    assert!(
        reason.contains("and then node 2 can be elected"),
        "{reason}"
    );
}

#[test]
fn safe_answer_names_the_nodes_if_logs_disagree_at_a_safe_index() {
    let answer = |grid| {
        let answer = solve(GridKind::Logs, grid).answer(Question::Safe);
        let sentences = [&answer.verdict].into_iter().chain(&answer.reasons);
        let sentences: Vec<String> = sentences.map(|text| render(text, Lang::En)).collect();
        sentences.join(" ")
    };
    for (grid, expected) in [
        (
            "124,124,124,1,13",
            "Indexes 1 to 3 are safe to apply, on nodes 1, 2 and 3.",
        ),
        ("124,124,124,1,13", "term 3 entry at index 2 is on node 5."),
        ("124,124,124,1,13", "only for entries of its own term"),
        ("124,12,12,1,13", "Only index 1 is safe to apply."),
        ("1,2,2", "Only index 1 is safe to apply, on nodes 2 and 3."),
        ("11,11,1", "Indexes 1 to 2 are safe to apply."),
    ] {
        assert!(answer(grid).contains(expected), "{}", answer(grid));
    }
}

#[test]
fn only_figure_7_has_the_row_names_of_the_paper() {
    let names = |id| {
        let scenario = quorate_run::catalog::by_id(id).expect("the scenario is built in");
        let run = quorate_run::open(&scenario).expect("the scenario is valid");
        let nodes = quorate_view::stage::cluster_view(&run).nodes.len();
        let state = scenario.initial_state.expect("the scenario has logs");
        let grid = Grid::from_state(&state, nodes).expect("the logs form a grid");
        let names =
            (0..nodes as u8).filter_map(|node| grid.row_name(quorate_core::ids::NodeId(node)));
        names
            .map(|name| render(&name, Lang::En))
            .collect::<Vec<_>>()
            .join(" ")
    };
    assert_eq!(
        names("raft-logs-figure-7"),
        "leader (a) (b) (c) (d) (e) (f)"
    );
    assert_eq!(names("raft-logs-figure-8c"), "");
}

#[test]
fn flaws_name_their_rule_and_mark_their_cells() {
    for (grid, rule, cells) in [
        ("1132,1,1", "never decrease", "1.3 1.4"),
        ("113,123,-", "Log Matching", "1.2 1.3 2.2 2.3"),
        ("-,124,14", "two leaders", "2.3 3.2"),
        ("1,2,3", "term 3 needed 2 votes", "1.1 2.1 3.1"),
    ] {
        let (reason, marked) = flaw(GridKind::Logs, grid);
        assert!(reason.contains(rule), "{grid}: {reason}");
        assert_eq!(marked, cells, "{grid}");
    }
}

/// Which election is lost depends on whether the entry of term 3 was copied after term 4.
#[test]
fn case_split_is_not_blamed_on_one_election() {
    let (reason, _) = flaw(GridKind::Logs, "1,3,3,24");
    assert!(reason.starts_with("A search of all"), "{reason}");
}

#[test]
fn unknown_rows_answer_only_whether_the_logs_can_occur() {
    let solution = solve(GridKind::Logs, "1,2,3,?,?");
    assert!(solution.history.is_some());
    assert_eq!((solution.electable(), solution.safe_prefix()), (None, None));
}
