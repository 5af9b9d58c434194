//! Cuts random links and kills random nodes, and compares what the count at rest then says with a calculation of
//! who reaches whom. The check reads the English words, and keeps its own list of the faults.

use std::collections::BTreeSet;

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, Endpoint, NodeId, NodeSet};
use quorate_core::op::{Command, Key, Response};
use quorate_protocol_api::Protocol as _;
use quorate_protocol_api::definition::parse_params;
use quorate_run::{Run, catalog, registry};
use quorate_sim::action::Action;
use quorate_sim::rng::{KeyedRng, RngPurpose};
use quorate_sim::scenario::Scenario;
use quorate_test_support::{millis, open_scenario, par_map, scenario_with, tier};
use quorate_view::spotlight::UserChoice;
use quorate_view::stage::count::SeatState;
use quorate_view::stage::flow::{Chart, Seats};
use quorate_view::stage::protocol_choices::protocol_choices;
use quorate_view::stage::{ClusterView, cluster_view, probed_cluster_view};

const CLIENT: ClientId = ClientId(0);
const FAULTS_PER_RUN: u32 = 7;

/// A cluster that has committed a write, and the faults that it has suffered since.
struct BrokenCluster {
    run: Run,
    rng: KeyedRng,
    running: NodeSet,
    /// The senders and receivers between which messages are dropped.
    cuts: BTreeSet<(Endpoint, Endpoint)>,
}

impl BrokenCluster {
    fn new(scenario: &Scenario) -> BrokenCluster {
        let mut run = open_scenario(scenario);
        run.advance_to(millis(2_000));
        write(&mut run, 1);
        BrokenCluster {
            running: NodeSet::all(run.protocol().size()),
            run,
            rng: KeyedRng::new(scenario.seed, RngPurpose::Command, 22, 0),
            cuts: BTreeSet::new(),
        }
    }

    /// Kills a node other than the last, or cuts a link in one direction or both.
    fn add_fault(&mut self, cuts_clients: bool) {
        let size = u64::from(self.run.protocol().size());
        let first = self.rng.between(0, size - 1);
        let second = (first + self.rng.between(1, size - 1)) % size;
        let [node, other] = [first, second].map(|index| NodeId(index as u8));
        let kind = self.rng.between(0, 9);
        let action =
            if kind < 2 && self.running.len() > 1 && !self.run.protocol().is_external_service(node)
            {
                self.running = self.running.without(node);
                Action::Kill(node)
            } else {
                let from = if kind == 2 && cuts_clients {
                    CLIENT.into()
                } else {
                    other.into()
                };
                let (to, both) = (node.into(), kind < 8);
                self.cuts.insert((from, to));
                self.cuts.extend(both.then_some((to, from)));
                Action::Cut { from, to, both }
            };
        // The run rejects a fault that it already has.
        self.run.act(action).ok();
    }

    fn are_linked(&self, a: Endpoint, b: Endpoint) -> bool {
        !self.cuts.contains(&(a, b)) && !self.cuts.contains(&(b, a))
    }

    fn reached_by(&self, node: NodeId) -> NodeSet {
        let others = self.running.iter();
        others
            .filter(|other| self.are_linked(node.into(), (*other).into()))
            .collect()
    }

    /// Checks the count of a side, and returns whether it says that a quorum can be reached.
    fn check(&self, cluster: &ClusterView, side: usize) -> Result<Option<bool>, String> {
        let Some(chart) = cluster.chart(side).filter(|chart| chart.is_at_rest) else {
            return Ok(None);
        };
        let words = chart
            .result
            .text
            .first()
            .map_or_default(|it| render(it, Lang::En));
        let (Some(has_quorum), named) = read(&words) else {
            return Ok(None);
        };
        let on_side = cluster.sides[side].nodes.intersection(self.running);
        let boxed = chart.collector.node.map(|node| NodeSet::EMPTY.with(node));
        let nodes = named.or(boxed).unwrap_or(on_side).intersection(on_side);
        for node in nodes.iter() {
            let reached = self.reached_by(node);
            if self.run.protocol().can_serve(reached) != has_quorum {
                return Err(format!("`{words}`, but {node:?} reaches {reached:?}"));
            }
            check_numbers(&chart, &words, reached)?;
        }
        Ok(Some(has_quorum))
    }
}

/// Returns whether the words of a count say that there is a quorum, and the nodes that they say it of.
fn read(words: &str) -> (Option<bool>, Option<NodeSet>) {
    let says = |phrases: [&str; 2]| phrases.iter().any(|phrase| words.contains(phrase));
    let has_quorum = match (
        says(["a majority", "a quorum"]),
        says(["no majority", "no quorum"]),
    ) {
        (false, false) => None,
        (has_quorum, _) => Some(has_quorum),
    };
    let named = words.split_once("node").map(|(_, rest)| {
        let list = rest.split("reach").next().unwrap_or(rest);
        numbers(list).map(|number| NodeId(number - 1)).collect()
    });
    (has_quorum, named)
}

fn numbers(text: &str) -> impl Iterator<Item = u8> {
    text.split(|it: char| !it.is_ascii_digit())
        .filter_map(|it| it.parse().ok())
}

/// Compares the seats, and the number in "reaches 3 of 5", with the nodes that the collector reaches.
fn check_numbers(chart: &Chart, words: &str, reached: NodeSet) -> Result<(), String> {
    let Seats::InReach(row) = &chart.count.seats else {
        return Ok(());
    };
    let is_wrong = row
        .seats
        .iter()
        .any(|it| (it.state == SeatState::InReach) != reached.contains(it.voter));
    let seated = row.seats.iter().filter(|seat| reached.contains(seat.voter));
    let votes: u8 = seated.map(|seat| seat.weight).sum();
    let stated = words
        .split_once("reaches")
        .and_then(|(_, rest)| numbers(rest).next());
    if is_wrong || stated.is_some_and(|count| count != votes) {
        return Err(format!(
            "`{words}` has {row:?}, but {reached:?} are reached"
        ));
    }
    Ok(())
}

/// Writes as the sandbox does, and returns whether that is acknowledged within two seconds.
fn write(run: &mut Run, value: u32) -> bool {
    let request = Action::RequestOnce {
        client: CLIENT,
        node: None,
        command: Command::Write { key: Key(0), value },
        replicas: None,
    };
    run.act(request).expect("the client exists");
    run.advance_to(run.position().at.saturating_add(millis(2_000)));
    let last = run.requests().next_back().expect("a request was made");
    matches!(last.answered, Some((_, Response::Done { .. })))
}

/// Returns the sandbox of each entry of the protocol menu, and some setups whose quorums are no majorities.
fn setups() -> Vec<Scenario> {
    let choices = protocol_choices(registry::protocols().map(|protocol| protocol.id));
    let sandboxes = choices.iter().map(|choice| {
        let mut scenario = catalog::default_for_protocol(choice.protocol.id);
        let preset = choice.preset.map_or(&[][..], |preset| preset.params);
        scenario
            .params
            .extend(parse_params(choice.protocol.sandbox_params));
        scenario.params.extend(parse_params(preset));
        scenario.schedule.clear();
        scenario
    });
    let others = [
        scenario_with(
            "paxos",
            &[("mode", "single"), ("quorums", "weighted"), ("weight", "3")],
        ),
        scenario_with(
            "paxos",
            &[("mode", "single"), ("quorums", "grid"), ("nodes", "6")],
        ),
    ];
    sandboxes.chain(others).collect()
}

#[test]
fn count_at_rest_agrees_with_who_reaches_whom() {
    let seeds = tier::seed_range(4, 200);
    let cases = setups().into_iter().flat_map(|scenario| {
        seeds.clone().map(move |seed| Scenario {
            seed,
            ..scenario.clone()
        })
    });
    let answers = par_map(cases, |scenario| {
        let mut broken = BrokenCluster::new(&scenario);
        let mut answers = BTreeSet::new();
        for _ in 0..FAULTS_PER_RUN {
            broken.add_fault(true);
            let probed = probed_cluster_view(&broken.run, UserChoice::default());
            for cluster in [cluster_view(&broken.run), probed] {
                for side in 0..cluster.sides.len() {
                    let answer = broken.check(&cluster, side);
                    let file = || serde_json::json!(broken.run.scenario());
                    answers.insert(answer.unwrap_or_else(|error| panic!("{error} in {}", file())));
                }
            }
        }
        answers
    });
    // Otherwise, a change of the words could leave nothing to compare.
    let answers: BTreeSet<bool> = answers.into_iter().flatten().flatten().collect();
    assert_eq!(answers, [false, true].into());
}

#[test]
fn count_of_the_default_vote_predicts_the_next_write() {
    let default = setups().into_iter().next().unwrap();
    let predictions = par_map(tier::seed_range(120, 5_000), |seed| {
        let mut broken = BrokenCluster::new(&Scenario {
            seed,
            ..default.clone()
        });
        for _ in 0..=seed % u64::from(FAULTS_PER_RUN) {
            broken.add_fault(false);
        }
        let file = serde_json::json!(broken.run.scenario());
        let cluster = probed_cluster_view(&broken.run, UserChoice::default());
        let contact = broken.run.cursor().world.next_contact(CLIENT);
        let side = cluster
            .sides
            .iter()
            .position(|it| it.nodes.contains(contact));
        let prediction = broken.check(&cluster, side.unwrap());
        let commits = write(&mut broken.run, 2);
        assert_eq!(prediction, Ok(Some(commits)), "in {file}");
        commits
    });
    assert!(predictions.contains(&true) && predictions.contains(&false));
}
