//! Appends missing lines to the tables in `tests/fixtures/golden/links`.
//!
//! Existing lines never change, because users may have bookmarked such links.

use std::collections::BTreeMap;
use std::fs::OpenOptions;
use std::io::{self, Write as _};

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use quorate_core::ids::{Micros, NodeId};
use quorate_run::Run;
use quorate_run::view_model::BranchId;
use quorate_sim::action::Action;
use quorate_sim::rng::{KeyedRng, RngPurpose};
use quorate_sim::scenario::{Scenario, catalog, permalink};
use quorate_test_support::{golden_links, open_scenario, repo_path};

fn main() -> io::Result<()> {
    for ((version, table), samples) in (1..).zip(golden_links::LINKS_BY_FORMAT).zip(samples()) {
        for (name, link) in samples {
            let prefix = format!("{name} ");
            if !table.lines().any(|line| line.starts_with(&prefix)) {
                let tree = permalink::decode_tree(&link).expect("the link decodes");
                let ends = golden_links::branch_ends(&tree).join(" ");
                append(
                    &format!("form-{version}.txt"),
                    &format!("{name} {link} {ends}"),
                )?;
            }
        }
    }
    for (result, links) in corrupted_links() {
        let suffix = format!(" {result}");
        if !golden_links::MALFORMED_LINKS
            .lines()
            .any(|line| line.ends_with(&suffix))
        {
            for link in links {
                append("broken.txt", &format!("{link} {result}"))?;
            }
        }
    }
    Ok(())
}

fn append(table: &str, line: &str) -> io::Result<()> {
    let path = repo_path("tests/fixtures/golden/links").join(table);
    writeln!(OpenOptions::new().append(true).open(path)?, "{line}")
}

/// Returns named sample links for each format version.
fn samples() -> [Vec<(String, String)>; 4] {
    let named = |name: &str, link: String| (name.to_owned(), link);
    let mut basic: Vec<_> = catalog::BUILT_IN_SCENARIOS
        .iter()
        .map(|entry| named(entry.id, permalink::encode(&entry.scenario())))
        .filter(|(_, link)| link.starts_with("AQ"))
        .collect();
    basic.push(named(
        "opening",
        permalink::encode(&catalog::default_scenario()),
    ));
    let protocols = quorate_run::PROTOCOLS
        .iter()
        .map(|(protocol, ..)| *protocol);
    let with_workload = protocols.clone().map(|protocol| {
        let scenario = busy_scenario(protocol);
        named(protocol, permalink::encode(&scenario))
    });
    let trees = protocols.clone().flat_map(|protocol| {
        [
            catalog::default_for_protocol(protocol),
            busy_scenario(protocol),
        ]
        .map(|scenario| {
            let clients = scenario.clients.count;
            let name = format!("{protocol}-{clients}-branched");
            named(
                &name,
                permalink::encode_tree(&branched_run(&scenario).to_tree()),
            )
        })
    });
    let with_groups = protocols.map(|protocol| {
        let run = grouped_run(&busy_scenario(protocol));
        let name = format!("{protocol}-grouped");
        named(&name, permalink::encode_tree(&run.to_tree()))
    });
    [
        basic,
        with_workload.collect(),
        trees.collect(),
        with_groups.collect(),
    ]
}

/// Returns a scenario whose clients continuously read and write.
fn busy_scenario(protocol: &str) -> Scenario {
    let mut scenario = catalog::default_for_protocol(protocol);
    scenario.clients.count = 2;
    scenario.clients.request_interval = Some(Micros::from_millis(150));
    scenario.clients.read_percent = 40;
    scenario.clients.keys = 2;
    scenario.network.loss_permille = 20;
    scenario
}

/// Returns a run with several branches, an undone action and a named branch.
fn branched_run(scenario: &Scenario) -> Run {
    let ms = Micros::from_millis;
    let mut run = open_scenario(scenario);
    run.advance_to(ms(1_500));
    for (at, action) in [
        (400, Action::Kill(NodeId(1))),
        (700, Action::Isolate(NodeId(2))),
        (300, Action::Pause(NodeId(0))),
    ] {
        run.seek_to_time(ms(at));
        run.act(action).expect("the nodes are up");
        run.advance_to(ms(at + 900));
    }
    let _ = run.undo();
    run.advance_to(ms(2_000));
    run.rename_branch(BranchId(1), "第一个 one")
        .expect("the name is valid");
    run
}

/// Returns a run with grouped actions on two branches.
fn grouped_run(scenario: &Scenario) -> Run {
    let ms = Micros::from_millis;
    let cut = |to| Action::Cut {
        from: NodeId(0).into(),
        to: NodeId(to).into(),
        both: true,
    };
    let mut run = open_scenario(scenario);
    let kill = |node| Action::Kill(NodeId(node));
    let pause = |node| Action::Pause(NodeId(node));
    for (at, actions) in [
        (400, [1, 2].map(cut)),
        (900, [0, 1].map(pause)),
        (600, [1, 2].map(kill)),
    ] {
        run.seek_to_time(ms(at));
        run.advance_to(ms(at));
        run.act_as_group(&actions).expect("the nodes are up");
        run.advance_to(ms(at + 500));
    }
    run
}

/// Returns a few corrupted links for each distinct result of opening one.
fn corrupted_links() -> BTreeMap<String, Vec<String>> {
    const LINKS_PER_RESULT: usize = 4;
    let valid: Vec<Vec<u8>> = samples()
        .iter()
        .flatten()
        .map(|(_, link)| URL_SAFE_NO_PAD.decode(link).expect("the link is base64"))
        .collect();
    let mut found: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for number in 0..400_000 {
        let mut rng = KeyedRng::new(number, RngPurpose::Command, 11, 0);
        let mut bytes = valid[rng.between(0, valid.len() as u64 - 1) as usize].clone();
        for _ in 0..rng.between(1, 3) {
            let at = rng.between(0, bytes.len() as u64 - 1) as usize;
            match rng.between(0, 3) {
                0 => bytes[at] = rng.between(0, 255) as u8,
                1 => bytes[at] ^= 1 << rng.between(0, 7),
                2 => bytes.insert(at, [0, 1, 0x7f, 0x80, 0xff][rng.between(0, 4) as usize]),
                _ => bytes.truncate(at.max(1)),
            }
        }
        let link = URL_SAFE_NO_PAD.encode(&bytes);
        let links = found.entry(golden_links::open_result(&link)).or_default();
        if links.len() < LINKS_PER_RESULT {
            links.push(link);
        }
    }
    found
}
