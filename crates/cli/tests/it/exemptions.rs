//! An exemption excuses only what it applies to, and the result names it.

use serde_json::{Value, json};

use crate::support::{AssertExt, parse_json, quorate, read, repo_path};

/// Checks liveness in every state, without further faults or early timeouts.
const WITHOUT_FAULTS: &str = "--livelocks --budget timeouts=0 --budget kills=0 --budget restarts=0";

fn case(name: &str) -> Value {
    let path = format!("crates/run/tests/fixtures/limits/{name}.json");
    parse_json(&read(repo_path(&path)))
}

/// Adds an action to the plan, after the others that have the same time.
fn insert(scenario: &mut Value, at_ms: u64, action: Value) {
    let plan = scenario["plan"].as_array_mut().expect("it has a plan");
    plan.push(Value::from_iter([
        ("at", json!(at_ms * 1_000)),
        ("action", action),
    ]));
    plan.sort_by_key(|entry| entry["at"].as_u64());
}

/// Passes the scenario to a command line, and returns the JSON report.
fn report(command_line: &str, scenario: &Value) -> Value {
    let args: Vec<&str> = command_line.split(' ').collect();
    let mut command = quorate(&args);
    command.args(["-", "--json"]);
    command.write_stdin(scenario.to_string()).assert().json()
}

fn run(scenario: &Value, until_ms: u64) -> Value {
    report(&format!("run --until {until_ms}"), scenario)
}

fn explore(scenario: &Value, property: &str, from_ms: u64) -> Value {
    let options = format!("--property {property} --from {from_ms} --states 20");
    report(&format!("explore {WITHOUT_FAULTS} {options}"), scenario)
}

fn is_violated(search: &Value) -> bool {
    search["findings"] != json!([])
}

fn property(run: &Value, id: &str) -> Value {
    let properties = run["properties"].as_array().expect("it has properties");
    let property = properties.iter().find(|property| property["id"] == id);
    property.expect("the protocol has the property").clone()
}

fn termination(scenario: &Value, until_ms: u64) -> Value {
    property(&run(scenario, until_ms), "termination")
}

/// Nodes 3 and 4 are the only voters and split the vote forever. Node 5 has never been a member.
#[test]
fn node_with_an_old_configuration_does_not_excuse_a_quorum() {
    let spare_up = case("raft-bystander");
    let mut spare_down = spare_up.clone();
    insert(&mut spare_down, 9_000, json!({"kill": 5}));
    let mut two_spares = spare_up.clone();
    two_spares["params"]["nodes"] = json!(6);
    for scenario in [spare_up, spare_down, two_spares] {
        assert!(is_violated(&explore(&scenario, "termination", 9_550)));
        // Identical timeouts give up the guarantee, so the run only reports the missed deadline.
        assert!(termination(&scenario, 50_000)["violated_at_us"].is_u64());
    }
}

fn write(client: &str, value: u32) -> Value {
    json!({"request": {"client": client, "command": {"write": {"key": "x", "value": value}}}})
}

/// Returns a cluster of three nodes with the default network and an empty plan.
fn cluster(protocol: &str) -> Value {
    json!({"version": 2, "protocol": protocol, "params": {"nodes": 3}, "plan": []})
}

#[test]
fn search_names_every_exemption_that_excuses_a_state() {
    let vote_no = |node| json!({"admin": {"node": node, "command": "vote_no"}});
    let kill = |node| json!({"kill": node});
    for (id, faults, omission) in [
        ("termination", vec![kill(2), kill(3)], "no_quorum"),
        ("stable_leader", vec![kill(2), kill(3)], "no_quorum"),
        ("termination", vec![vote_no(2), vote_no(3)], "refusals"),
        ("convergence", vec![kill(3)], "unrepaired_faults"),
    ] {
        let mut scenario = cluster("vote");
        scenario["params"]["mode"] = json!("coordinator");
        for fault in faults {
            insert(&mut scenario, 10, fault);
        }
        insert(&mut scenario, 100, write("A", 1));
        let search = explore(&scenario, id, 110);
        assert!(!is_violated(&search), "{search}");
        assert_eq!(search["omitted"], json!([omission]), "{id}");
    }
}

#[test]
fn search_says_that_it_passes_a_write_that_gives_up() {
    let omits_unknown_outcomes = |scenario: &Value| {
        let options = "--property termination --budget timeouts=0 --states 200";
        let search = report(&format!("explore {options}"), scenario);
        assert!(!is_violated(&search), "{search}");
        let omitted = search["omitted"].as_array().unwrap();
        omitted.contains(&json!("unknown_outcomes"))
    };
    let mut scenario = case("py-gives-up");
    assert!(omits_unknown_outcomes(&scenario));

    // Without timeouts, only a fair execution gets as far as this reply.
    scenario["params"]["program"][2] = json!("        sleep(100)");
    assert!(omits_unknown_outcomes(&scenario));

    scenario["params"]["program"][2] = json!("        return True");
    scenario["params"]["program"][4] = json!("        return None");
    assert!(!omits_unknown_outcomes(&scenario));
}

#[test]
fn stable_leader_is_violated_if_nobody_is_elected() {
    let never_elects = case("raft-never-elects");
    assert!(is_violated(&explore(&never_elects, "stable_leader", 0)));

    let mut elects_once = never_elects;
    let early_timeout = json!({"fire_timer": {"node": 1, "timer": 0}});
    insert(&mut elects_once, 10, early_timeout);
    assert!(!is_violated(&explore(&elects_once, "stable_leader", 2_000)));

    // The nodes split the vote forever, whatever has become of the first leader.
    for faults in [
        vec![json!({"kill": 1})],
        vec![json!({"isolate": 1})],
        ["kill", "restart"]
            .into_iter()
            .flat_map(|action| [1, 2, 3].map(|node| json!({action: node})))
            .collect(),
    ] {
        let mut scenario = elects_once.clone();
        for fault in faults {
            insert(&mut scenario, 1_000, fault);
        }
        let search = explore(&scenario, "stable_leader", 2_400);
        assert!(is_violated(&search), "{scenario}");
    }
}

#[test]
fn stable_leader_holds_for_correct_protocols_before_and_after_a_crash() {
    for (protocol, params) in [
        ("vote", json!({"mode": "coordinator"})),
        ("paxos", json!({"mode": "multi"})),
        ("raft", json!({})),
        ("kafka_isr", json!({})),
        ("primary_backup", json!({})),
        ("zab", json!({})),
        ("pbft", json!({})),
    ] {
        let mut scenario = cluster(protocol);
        scenario["params"] = params;
        insert(&mut scenario, 3_000, write("A", 1));
        insert(&mut scenario, 8_000, json!({"kill": 1}));
        for from_ms in [0, 8_000] {
            let search = explore(&scenario, "stable_leader", from_ms);
            assert!(!is_violated(&search), "{protocol} from {from_ms} ms");
        }
    }
}

#[test]
fn election_after_the_leader_has_left_office_is_no_disruption() {
    let restarts = case("disruption-restart");
    let options = "--property no_leader_disruption --from 4000 --budget timeouts=0 --states 300";
    let search = report(&format!("explore --livelocks {options}"), &restarts);
    assert!(!is_violated(&search), "{search}");

    // CheckQuorum makes the leader step down, and PreVote keeps the terms as they are.
    let mut steps_down = restarts;
    insert(&mut steps_down, 4_000, json!({"isolate": 1}));
    insert(&mut steps_down, 4_000, json!({"isolate": 2}));
    insert(&mut steps_down, 9_000, json!("heal_all"));
    let search = explore(&steps_down, "no_leader_disruption", 9_000);
    assert!(!is_violated(&search), "{search}");
}

#[test]
fn election_after_a_program_has_restarted_its_leader_is_no_disruption() {
    let mut scenario = cluster("python");
    scenario["params"]["program"] = json!([
        "class Node:",
        "    def start(self):",
        "        if self.id == 1:",
        "            sleep(100)",
        "            self.disk['term'] = self.disk.get('term', 0) + 1",
        "            lead(self.disk['term'])",
        "            decide('x', 1)",
    ]);
    let budgets = "--budget kills=1 --budget restarts=1 --budget timeouts=2";
    let command = format!("explore --livelocks --property no_leader_disruption {budgets}");
    let search = report(&command, &scenario);
    assert!(!is_violated(&search), "{search}");
}

#[test]
fn stable_leader_of_a_program_is_the_node_that_was_elected_last() {
    for (statement, is_expected) in [("pass", true), ("lead(1)", false)] {
        let mut scenario = cluster("python");
        scenario["params"]["program"] = json!([
            "class Node:",
            "    def write(self, key, value):",
            format!("        {statement}"),
            "        return True",
        ]);
        insert(&mut scenario, 100, write("A", 1));
        let search = explore(&scenario, "stable_leader", 1_000);
        assert_eq!(is_violated(&search), is_expected, "{statement}");
    }
}

#[test]
fn stable_leader_is_rejected_for_a_protocol_without_a_leader() {
    let mut scenario = cluster("register");
    insert(&mut scenario, 100, write("A", 1));
    let mut command = quorate(&["explore", "-", "--property", "stable_leader"]);
    let result = command.write_stdin(scenario.to_string()).assert().code(2);
    result.stderr(predicates::str::contains("cannot check 'stable_leader'"));
}

/// Asserts the status of a property, and that its JSON and its explanation name the same exemptions.
#[track_caller]
fn assert_verdict(property: &Value, status: &str, exemptions: &[(&str, &str)]) {
    assert_eq!(property["status"], status, "{property}");
    let names: Vec<&str> = exemptions.iter().map(|(name, _)| *name).collect();
    assert_eq!(property["exemptions"], json!(names), "{property}");
    let explanation = property["explanation"].as_str().expect("it is text");
    for (_, words) in exemptions {
        assert!(explanation.contains(words), "{property}");
    }
}

const NO_QUORUM: (&str, &str) = ("no_quorum", "quorum");
const UNRETRIED: (&str, &str) = ("unretried_requests", "It was not retried");

/// Returns a cluster that guarantees liveness and violates it. A slow clock makes the election timeouts of
/// nodes 1 and 2 equal, so they split the vote forever. Node 3 is no member.
fn split_vote() -> Value {
    let mut scenario = cluster("raft");
    scenario["params"] = json!({"nodes": 3, "voters": 2, "timers": "staggered"});
    scenario["network"] = json!({"delay": {"fixed": "200ms"}});
    insert(
        &mut scenario,
        0,
        json!({"skew": {"node": 1, "permille": 100}}),
    );
    insert(&mut scenario, 100, write("A", 1));
    scenario
}

/// Client B is cut off. Client A reaches a majority, but the program waits for every node.
#[test]
fn blocked_request_does_not_hide_a_violation() {
    let blocked_first = case("blocked-before-hanging");
    let mut hanging_first = blocked_first.clone();
    hanging_first["plan"][3]["action"] = write("A", 1);
    hanging_first["plan"][4]["action"] = write("B", 2);

    let mut raft = split_vote();
    raft["params"]["voters"] = json!(3);
    raft["clients"] = json!({"count": 2});
    insert(
        &mut raft,
        0,
        json!({"place_client": {"client": "A", "node": 3}}),
    );
    insert(&mut raft, 10, json!({"isolate": 3}));
    insert(&mut raft, 200, write("B", 2));
    assert_eq!(termination(&raft, 20_000)["status"], "blocked");

    for scenario in [blocked_first, hanging_first, raft] {
        assert_verdict(&termination(&scenario, 100_000), "violated", &[]);
    }
}

#[test]
fn run_names_the_exemption_of_each_request() {
    let write_once = json!({"request_once": write("A", 1)["request"]});
    let mut scenario = cluster("paxos");
    insert(&mut scenario, 10, json!({"kill": 2}));
    insert(&mut scenario, 10, json!({"kill": 3}));
    insert(&mut scenario, 100, write_once.clone());
    assert_verdict(&termination(&scenario, 500), "blocked", &[NO_QUORUM]);
    assert_verdict(&termination(&scenario, 60_000), "holds", &[NO_QUORUM]);

    // Client A waits for the coordinator, and client B reaches only a minority.
    let mut two_reasons = cluster("vote");
    two_reasons["params"]["mode"] = json!("coordinator");
    two_reasons["clients"] = json!({"count": 2});
    let link = json!({"from": {"client": "A"}, "to": {"node": 1}, "both": true});
    insert(
        &mut two_reasons,
        0,
        json!({"place_client": {"client": "B", "node": 3}}),
    );
    insert(&mut two_reasons, 0, json!({"isolate": 3}));
    insert(&mut two_reasons, 0, json!({"cut": link}));
    insert(&mut two_reasons, 100, write("A", 1));
    insert(&mut two_reasons, 200, write("B", 2));
    let exemptions = [
        ("unreachable_node", "can't reach node 1"),
        ("client_cut_off", "is cut off"),
    ];
    assert_verdict(&termination(&two_reasons, 60_000), "blocked", &exemptions);

    let mut lossy = split_vote();
    let link = json!({"a": {"client": "A"}, "b": {"node": 1}, "settings": {"loss_permille": 100}});
    insert(&mut lossy, 0, json!({"degrade": link}));
    let losses = ("random_losses", "loses messages at random");
    assert_verdict(&termination(&lossy, 40_000), "pending", &[losses]);

    let mut slow = cluster("raft");
    slow["network"] = json!({"delay": {"fixed": "2s"}});
    insert(&mut slow, 100, write_once);
    assert_verdict(&termination(&slow, 5_000), "not_guaranteed", &[UNRETRIED]);
}

#[test]
fn no_votes_excuse_a_read_only_if_it_is_put_to_a_vote() {
    let leaderless = case("read-refusals");
    let mut unanimous = leaderless.clone();
    unanimous["params"]["threshold"] = json!("all");
    insert(&mut unanimous, 500, json!({"restart": 1}));
    for scenario in [&leaderless, &unanimous] {
        let verdict = termination(scenario, 20_000);
        assert_verdict(&verdict, "not_guaranteed", &[UNRETRIED]);
    }

    let mut coordinator = leaderless;
    coordinator["params"] = json!({"mode": "coordinator"});
    let verdict = termination(&coordinator, 20_000);
    assert_verdict(&verdict, "holds", &[("refusals", "vote yes")]);
}

#[test]
fn run_names_the_exemption_of_convergence() {
    let mut scenario = cluster("raft");
    insert(&mut scenario, 0, json!({"isolate": 3}));
    insert(&mut scenario, 100, write("A", 1));
    let convergence = property(&run(&scenario, 60_000), "convergence");
    let unrepaired = ("unrepaired_faults", "until the faults are repaired");
    assert_verdict(&convergence, "pending", &[unrepaired]);
}

fn cut_client(scenario: &mut Value, at_ms: u64, node: u8) {
    let link = json!({"from": {"client": "A"}, "to": {"node": node}, "both": true});
    insert(scenario, at_ms, json!({"cut": link}));
}

#[test]
fn unreachable_node_does_not_excuse_a_program_that_never_answers() {
    let mut scenario = case("hang-client-cut");
    let verdict = termination(&scenario, 100_000);
    assert_verdict(&verdict, "not_guaranteed", &[UNRETRIED]);

    scenario["params"]["retry_writes"] = json!(true);
    assert_verdict(&termination(&scenario, 40_000), "violated", &[]);
    cut_client(&mut scenario, 0, 1);
    assert_verdict(&termination(&scenario, 40_000), "violated", &[]);

    // Now the run says nothing about the program, which no request reaches.
    cut_client(&mut scenario, 0, 2);
    let verdict = termination(&scenario, 40_000);
    assert_ne!(verdict["status"], "violated");
    assert_eq!(verdict["exemptions"], json!(["client_cut_off"]));
}

#[test]
fn unreachable_leader_excuses_a_request() {
    let unreachable = ("unreachable_node", "can't reach node 1");
    for (action, status) in [("request", "blocked"), ("request_once", "holds")] {
        let mut scenario = cluster("vote");
        scenario["params"]["mode"] = json!("coordinator");
        cut_client(&mut scenario, 0, 1);
        let mut request = write("A", 1)["request"].take();
        request["node"] = json!(2);
        insert(&mut scenario, 100, json!({action: request}));
        assert_verdict(&termination(&scenario, 60_000), status, &[unreachable]);
    }
}

/// A no vote is lost on a cut link. The proposer then crashes, so nobody asks for that vote again.
#[test]
fn vote_without_a_quorum_is_blocked_although_a_refusal_was_lost() {
    let mut three_nodes = cluster("vote");
    three_nodes["params"]["mode"] = json!("peer");
    three_nodes["params"]["threshold"] = json!("all");
    let link = json!({"from": {"node": 3}, "to": {"node": 2}, "both": false});
    insert(&mut three_nodes, 0, json!({"cut": link}));
    insert(
        &mut three_nodes,
        0,
        json!({"admin": {"node": 3, "command": "vote_no"}}),
    );
    insert(&mut three_nodes, 100, write("A", 1));
    insert(&mut three_nodes, 1_000, json!({"kill": 1}));
    insert(&mut three_nodes, 1_100, json!("heal_all"));
    for scenario in [case("peer-lost-refusal"), three_nodes] {
        for until_ms in [20_000, 100_000] {
            let report = run(&scenario, until_ms);
            assert_eq!(report["verdict"]["kind"], "blocked", "{scenario}");
            assert_verdict(&property(&report, "termination"), "blocked", &[NO_QUORUM]);
        }
    }
}

const SLOW_NETWORK: (&str, &str) = ("slow_network", "timeouts are too short");

#[test]
fn missed_deadline_on_a_slow_network_is_not_a_violation() {
    let paxos = case("slow-paxos");
    let verdict = termination(&paxos, 31_000);
    assert_verdict(&verdict, "not_guaranteed", &[SLOW_NETWORK]);
    assert_verdict(&termination(&paxos, 300_000), "holds", &[]);

    for (protocol, params, delay) in [
        ("vote", json!({"mode": "coordinator"}), "1200ms"),
        ("paxos", json!({"mode": "multi"}), "1200ms"),
        ("raft", json!({}), "1200ms"),
        ("zab", json!({}), "400ms"),
        ("pbft", json!({}), "5s"),
    ] {
        let mut scenario = cluster(protocol);
        scenario["params"] = params;
        scenario["network"] = json!({"delay": {"fixed": delay}});
        insert(&mut scenario, 50, json!({"kill": 1}));
        insert(&mut scenario, 100, write("A", 1));
        let verdict = termination(&scenario, 110_000);
        assert_verdict(&verdict, "not_guaranteed", &[SLOW_NETWORK]);
    }
}

/// A coordinator gives up on a read after one second.
#[test]
fn read_of_a_register_is_excused_if_its_round_trip_is_too_slow() {
    for (delay, status, exemptions) in [
        ("490ms", "holds", &[][..]),
        ("510ms", "not_guaranteed", &[SLOW_NETWORK]),
    ] {
        let mut scenario = cluster("register");
        scenario["network"] = json!({"delay": {"fixed": delay}});
        insert(
            &mut scenario,
            30,
            json!({"request": {"client": "A", "command": {"read": {"key": "x"}}}}),
        );
        assert_verdict(&termination(&scenario, 100_000), status, exemptions);
    }
}

fn slow_link(a: u8, b: u8, percent: u32) -> Value {
    json!({"degrade": {"a": {"node": a}, "b": {"node": b}, "settings": {"slow_percent": percent}}})
}

#[test]
fn slow_network_does_not_excuse_a_request_that_would_hang_on_a_fast_one() {
    let waits_for_dead_node = case("py-waitall-slow-link");
    let mut slow_everywhere = waits_for_dead_node.clone();
    slow_everywhere["plan"].as_array_mut().unwrap().remove(1);
    slow_everywhere["network"] = json!({"delay": {"fixed": "600ms"}});
    for scenario in [waits_for_dead_node, slow_everywhere] {
        assert_verdict(&termination(&scenario, 200_000), "violated", &[]);
    }
}

#[test]
fn slow_link_excuses_a_bare_quorum_although_a_restart_would_help() {
    let mut scenario = cluster("raft");
    insert(&mut scenario, 0, json!({"kill": 3}));
    insert(&mut scenario, 0, slow_link(1, 2, 4_000));
    insert(&mut scenario, 100, write("A", 1));
    let verdict = termination(&scenario, 1_300_000);
    assert_verdict(&verdict, "not_guaranteed", &[SLOW_NETWORK]);
}

/// The shortest election timeout is one second.
#[test]
fn only_a_delay_that_outlasts_the_timeout_is_an_excuse() {
    let mut scenario = split_vote();
    scenario["network"]["delay"] = json!({"fixed": "450ms"});
    assert_verdict(&termination(&scenario, 80_000), "violated", &[]);

    let mut fast_clock = scenario.clone();
    insert(
        &mut fast_clock,
        0,
        json!({"skew": {"node": 3, "permille": -200}}),
    );
    let verdict = termination(&fast_clock, 80_000);
    assert_verdict(&verdict, "not_guaranteed", &[SLOW_NETWORK]);

    insert(&mut scenario, 0, slow_link(1, 3, 200));
    let verdict = termination(&scenario, 80_000);
    assert_verdict(&verdict, "not_guaranteed", &[SLOW_NETWORK]);

    insert(&mut scenario, 0, json!({"kill": 3}));
    assert_verdict(&termination(&scenario, 80_000), "violated", &[]);
}

#[test]
fn slow_network_makes_no_node_critical() {
    let raft = case("slow-raft-advice");
    let mut multi_paxos = raft.clone();
    multi_paxos["protocol"] = json!("paxos");
    multi_paxos["params"] = json!({"mode": "multi"});
    for scenario in [raft, multi_paxos] {
        for until_ms in [241_650, 251_700] {
            let report = run(&scenario, until_ms);
            // Four of five nodes are up, so the advice may only say that one more can fail.
            let is_silent = report["verdict"]["detail"].is_null();
            assert!(
                is_silent || report["advice"]["tolerated_failures"] == 1,
                "{scenario}"
            );
            assert_eq!(report["advice"]["critical"], json!([]));
            assert_eq!(report["advice"]["slow_network"], true);
        }
    }
}

#[test]
fn slow_network_keeps_the_advice_that_does_not_depend_on_it() {
    let advice = |scenario: &Value| {
        let advice = run(scenario, 5_000)["advice"].take();
        assert_eq!(advice["slow_network"], true, "{scenario}");
        advice
    };
    let slow_links = parse_json(&read(repo_path("static/scenarios/vote-slow-links.json")));
    assert_eq!(advice(&slow_links)["tolerated_failures"], 1);

    let mut log_normal = case("peer-lognormal");
    assert_eq!(advice(&log_normal)["tolerated_failures"], 2);
    insert(&mut log_normal, 2_000, json!({"kill": 4}));
    insert(&mut log_normal, 2_000, json!({"kill": 5}));
    assert_eq!(advice(&log_normal)["critical"], json!([1, 2, 3]));
}

#[test]
fn file_that_expects_termination_to_hold_fails_while_a_request_is_overdue() {
    let partial_partition = "crates/run/tests/fixtures/scenarios/zab-deaf-node.json";
    let partial_partition = parse_json(&read(repo_path(partial_partition)));
    for (mut scenario, until) in [(case("slow-paxos"), "31s"), (partial_partition, "120s")] {
        scenario["expect"] = json!({"until": until, "properties": {"termination": "holds"}});
        let mut command = quorate(&["run", "-", "--check"]);
        command.write_stdin(scenario.to_string()).assert().code(1);
    }
}

#[test]
fn answer_without_an_outcome_is_not_explained_as_a_timeout() {
    let returns_none = case("write-returns-none");
    let mut returns_nothing_later = returns_none.clone();
    returns_nothing_later["params"]["program"][2] = json!("        sleep(500)");
    returns_nothing_later["params"]["retry_writes"] = json!(false);
    for scenario in [returns_none, returns_nothing_later] {
        let report = run(&scenario, 5_000);
        let verdict = property(&report, "termination");
        assert_verdict(&verdict, "not_guaranteed", &[]);
        for text in [&verdict["explanation"], &report["verdict"]["text"]] {
            let text = text.as_str().expect("it is text");
            assert!(
                text.contains("whether") && text.contains("succeeded"),
                "{text}"
            );
            assert!(
                !text.contains("timed out") && !text.contains("gave up"),
                "{text}"
            );
        }
    }
}
