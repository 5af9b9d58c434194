//! `quorate link`.

use quorate_run::catalog;
use quorate_sim::scenario::quiz::Narration;
use quorate_sim::scenario::{parse, permalink};
use serde_json::json;

use crate::support::{AssertExt, install_protocols, quorate, read, scenario};

#[test]
fn link_contains_the_scenario_and_its_narration() {
    let path = scenario("vote-partition");
    let file = parse::scenario_file(read(&path).as_bytes()).unwrap();
    let command = ["link", &path, "--page", "https://quorate.example/"];
    let link = quorate(&command).assert().success().text();
    let fragment = link.strip_prefix("https://quorate.example/#s=").unwrap();
    let (run, narration) = fragment.trim_end().split_once("&narration=").unwrap();
    let narration = narration.split('&').next().unwrap();
    assert_eq!(permalink::decode(run), Ok(file.scenario()));
    assert_eq!(
        permalink::decode_narration(narration),
        Ok(Narration::from_file(&file))
    );
}

#[test]
fn link_contains_the_comparison_and_the_layout() {
    install_protocols();
    let path = scenario("vote-in-doubt");
    let link = quorate(&["link", &path]).assert().success().text();
    let part = |name| {
        link.trim_end()
            .split('&')
            .find_map(|part| part.strip_prefix(name))
    };
    let second = permalink::decode(part("compare=").unwrap()).unwrap();
    let expected = catalog::by_id("vote-in-doubt-recovered").unwrap();
    assert_eq!(second.params, expected.params);
    assert_eq!(part("layout="), Some("chart"));
}

#[test]
fn link_that_the_app_would_reject_is_an_error() {
    let write = |index: u32| {
        let command = json!({ "write": { "key": "x", "value": u32::MAX - index } });
        json!({ "at": format!("{index}s"), "action": { "request": { "client": "A", "command": command } } })
    };
    let plan: Vec<_> = (0..5_000).map(write).collect();
    for file in [
        json!({ "version": 2, "protocol": "raft", "params": { "nodes": 999 } }),
        json!({ "version": 2, "protocol": "raft", "plan": plan }),
    ] {
        let mut command = quorate(&["link", "-"]);
        command
            .write_stdin(file.to_string())
            .assert()
            .code(2)
            .stdout("");
    }
}
