//! The messages, fields, variables and properties of the Raft, Paxos and PBFT papers appear in a
//! run under their own names, or are listed as simplifications.

use std::collections::{BTreeMap, BTreeSet};

use quorate_core::i18n::{Lang, render, t};
use quorate_core::ids::{Micros, NodeId};
use quorate_protocol_api::fields::InspectorField;
use quorate_run::{Run, catalog};
use quorate_sim::action::{Action, TimedAction};
use quorate_test_support::{all_protocols, open_scenario, read_repo_file, scenario_with};
use quorate_view::diagram::{arrows, message_detail};
use quorate_view::facts::details::{message_contents, node_state};
use quorate_view::stage::cluster_view;

const END_MILLIS: u64 = 8_000;
const SAMPLE_INTERVAL_MILLIS: usize = 50;

/// The names that the inspector shows during a run.
#[derive(Default)]
struct ShownNames {
    /// The names of the variables that survive a restart.
    durable: BTreeSet<String>,
    /// The names of the variables that are lost on a restart.
    volatile: BTreeSet<String>,
    /// The field names of each message, by the first word of its label.
    messages: BTreeMap<String, BTreeSet<String>>,
}

fn names(fields: &[InspectorField]) -> impl Iterator<Item = String> {
    fields.iter().map(|field| field.name.clone())
}

fn first_word(label: &str) -> String {
    let mut words = label.split([' ', ',', '，', '（']);
    words.next().unwrap_or_default().to_owned()
}

/// Opens a run with two writes. Node 1 crashes in between, which forces a change of leader if it
/// was leading.
fn two_write_run(protocol: &str, params: &[(&str, &str)]) -> Run {
    let mut scenario = scenario_with(protocol, params);
    let crash = TimedAction {
        at: Micros::from_millis(3_000),
        action: Action::Kill(NodeId(0)),
    };
    scenario.clients.request_interval = None;
    scenario.schedule = vec![
        catalog::write_at(1_500, 7),
        crash,
        catalog::write_at(3_100, 8),
    ];
    open_scenario(&scenario)
}

fn shown_names(run: &mut Run) -> ShownNames {
    let mut shown = ShownNames::default();
    let node_count = cluster_view(run).nodes.len() as u8;
    for millis in (0..=END_MILLIS).step_by(SAMPLE_INTERVAL_MILLIS) {
        run.advance_to(Micros::from_millis(millis));
        for node in (0..node_count).map(NodeId) {
            let state = node_state(run, node).expect("the node exists");
            shown.durable.extend(names(&state.durable));
            shown
                .volatile
                .extend(names(&state.volatile.unwrap_or_default()));
        }
    }
    for arrow in arrows(run, Micros::ZERO, Micros::from_millis(END_MILLIS)) {
        let message = message_detail(run, arrow.message).expect("the message is retained");
        let contents = message_contents(run, arrow.message).expect("the message is retained");
        // A name counts only if both languages use it.
        let [english, chinese] =
            Lang::ALL.map(|lang| first_word(&render(&message.view.label, lang)));
        if english == chinese {
            shown
                .messages
                .entry(english)
                .or_default()
                .extend(names(&contents.fields));
        }
    }
    shown
}

#[track_caller]
fn assert_includes(shown: &BTreeSet<String>, expected: &[&str]) {
    for name in expected {
        assert!(shown.contains(*name), "`{name}` is not among {shown:?}");
    }
}

#[track_caller]
fn assert_messages(shown: &ShownNames, expected: &[(&str, &[&str])]) {
    for (name, fields) in expected {
        let shown_fields = shown.messages.get(*name);
        let shown_fields = shown_fields
            .unwrap_or_else(|| panic!("`{name}` is not among {:?}", shown.messages.keys()));
        assert_includes(shown_fields, fields);
    }
}

/// Asserts that each name in `omitted` is listed as a simplification, both in the app's description
/// of the protocol (in both languages) and in the user guide's section under `heading`.
#[track_caller]
fn assert_simplifications(run: &Run, heading: &str, omitted: &[&str]) {
    let guide = read_repo_file("docs/protocols.md");
    let section = guide
        .split("\n## ")
        .find(|section| section.starts_with(heading));
    let (_, listed) = section
        .and_then(|section| section.split_once("Simplifications:"))
        .expect("the guide lists simplifications");
    let about = Lang::ALL.map(|lang| {
        let keys = run.protocol_info().simplifications.iter();
        keys.map(|key| t(lang, *key)).collect::<String>()
    });
    for text in [listed, &about[0], &about[1]] {
        let words: Vec<&str> = text
            .split(|c: char| !c.is_ascii_alphanumeric() && c != 'α')
            .collect();
        for name in omitted {
            assert!(words.contains(name), "`{name}` is not in: {text}");
        }
    }
}

#[test]
fn raft_shows_every_name_in_figure_2() {
    let mut run = two_write_run("raft", &[("timers", "staggered")]);
    let shown = shown_names(&mut run);
    assert_includes(&shown.durable, &["currentTerm", "votedFor", "log[]"]);
    assert_includes(
        &shown.volatile,
        &["commitIndex", "lastApplied", "nextIndex[]", "matchIndex[]"],
    );
    #[rustfmt::skip]
    assert_messages(&shown, &[
        ("RequestVote", &["term", "candidateId", "lastLogIndex", "lastLogTerm"]),
        ("voteGranted", &["term", "voteGranted"]),
        ("AppendEntries", &["term", "leaderId", "prevLogIndex", "prevLogTerm", "entries[]", "leaderCommit"]),
        ("success", &["term", "success"]),
    ]);
    let properties = run.properties();
    for name in [
        "Election Safety",
        "State Machine Safety",
        "Leader Completeness",
    ] {
        let mut properties = properties.iter().map(|state| &state.property);
        let property = properties.find(|property| t(Lang::En, property.name) == name);
        let property = property.unwrap_or_else(|| panic!("`{name}` is not checked"));
        // Its Chinese name is translated, so the explanation gives the paper's.
        assert!(t(Lang::Zh, property.hint).starts_with(name), "{name}");
    }
    assert_simplifications(
        &run,
        "Raft",
        &["lastApplied", "offset", "done", "Matching", "Append"],
    );
}

#[test]
fn paxos_shows_every_name_in_paxos_made_simple() {
    for (mode, accepted) in [("single", "accepted"), ("multi", "accepted[]")] {
        let mut run = two_write_run("paxos", &[("mode", mode)]);
        let shown = shown_names(&mut run);
        assert_includes(&shown.durable, &["promised", accepted, "maxRound"]);
        assert_includes(&shown.volatile, &["n", "promises", "acceptedBy"]);
        #[rustfmt::skip]
        assert_messages(&shown, &[
            ("Prepare", &["n"]),
            ("Promise", &["n", accepted]),
            ("Accept", &["n", "v"]),
            ("Accepted", &["n"]),
            ("Chosen", &[]),
        ]);
        assert_simplifications(&run, "Paxos", &["distinguished", "learner"]);
        if mode == "multi" {
            assert_simplifications(&run, "Paxos", &["proposer", "α"]);
        }
    }
}

#[test]
fn pbft_shows_every_name_in_section_4() {
    let mut run = two_write_run("pbft", &[]);
    let shown = shown_names(&mut run);
    assert_includes(
        &shown.durable,
        &[
            "v",
            "p",
            "message log",
            "prepared",
            "committed-local",
            "h",
            "H",
        ],
    );
    #[rustfmt::skip]
    assert_messages(&shown, &[
        ("REQUEST", &["o", "t", "c"]),
        ("PRE-PREPARE", &["v", "n", "m"]),
        ("PREPARE", &["v", "n", "i"]),
        ("COMMIT", &["v", "n", "i"]),
        ("REPLY", &["t", "c", "i", "r"]),
        ("VIEW-CHANGE", &["v + 1", "n", "P", "i"]),
        ("NEW-VIEW", &["v + 1", "V", "O"]),
    ]);
    assert_simplifications(&run, "PBFT", &["CHECKPOINT", "C", "d", "v"]);
}

/// Returns a field's name and values in English, as "name: value; value".
fn rendered(field: &InspectorField) -> String {
    let values = field.values.iter().map(|value| render(value, Lang::En));
    format!("{}: {}", field.name, values.collect::<Vec<_>>().join("; "))
}

#[test]
fn raft_leader_state_uses_the_indices_of_the_paper() {
    let mut run = two_write_run("raft", &[("timers", "staggered"), ("nodes", "3")]);
    run.advance_to(Micros::from_millis(2_900));
    let running = node_state(&run, NodeId(0)).expect("the node exists");
    let volatile = running.volatile.as_deref().expect("the node is running");
    let lines: Vec<String> = running
        .durable
        .iter()
        .chain(volatile)
        .map(rendered)
        .collect();
    assert_eq!(
        lines,
        [
            "currentTerm: 1",
            "votedFor: node 1",
            "log[]: 1: no-op (term 1); 2: x = 7 (term 1)",
            "configuration: voters 1, 2 and 3",
            "commitIndex: 2",
            "lastApplied: 2",
            "nextIndex[]: nodes 2 and 3: 3",
            "matchIndex[]: nodes 2 and 3: 2",
            "stateMachine: x = 7",
        ]
    );
}

#[test]
fn crashed_node_shows_only_its_durable_state() {
    for protocol in all_protocols().iter().map(|protocol| protocol.id) {
        let mut run = two_write_run(protocol, &[]);
        run.advance_to(Micros(Micros::from_millis(3_000).0 - 1));
        let running = node_state(&run, NodeId(0)).expect("the node exists");
        run.advance_to(Micros::from_millis(3_050));
        let crashed = node_state(&run, NodeId(0)).expect("the node exists");
        assert!(running.volatile.is_some(), "{protocol}");
        assert_eq!(
            (crashed.durable, crashed.volatile),
            (running.durable, None),
            "{protocol}"
        );
        assert!(!shown_names(&mut run).durable.is_empty(), "{protocol}");
    }
}
