//! A builder for model checker test cases.

use quorate_check::cluster::budgets::{Budgets, Cost};
use quorate_check::cluster::schedule::lay_out_so_that;
use quorate_check::cluster::scripted_clients::Planned;
use quorate_check::cluster::{Cluster, scenario};
use quorate_check::model_checker::search::{Covered, Explorer, Finding, Limits, Order};
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key};
use quorate_protocols::PropertyId;
use quorate_protocols::any::AnyProtocol;
use quorate_protocols::params::ParamValue;
use quorate_run::view_model::Standing;
use quorate_run::{open, protocol_of};
use quorate_sim::action::{Action, Intervention};
use quorate_sim::scenario::{Scenario, catalog};
use quorate_test_support::tier;

/// The quick tier cuts off searches that are expected to find nothing after this many states.
const QUICK_MAX_STATES: u32 = 20_000;

/// A scenario to model check, with the properties, fault budgets and search limits.
#[derive(Clone)]
pub struct Line {
    pub scenario: Scenario,
    /// The properties to check. If empty, the model's defaults are checked.
    about: Vec<PropertyId>,
    budgets: Budgets,
    /// The time in the scenario's run at which the search starts, or `None` for the initial state.
    from: Option<Micros>,
    ahead: bool,
    order: Order,
    limits: Limits,
}

/// A finished search.
pub struct Found {
    explorer: Explorer<Cluster<AnyProtocol, Planned>>,
    pub covered: Option<Covered>,
}

/// Returns a case with no requests, no disabled rules and empty fault budgets.
pub fn small(protocol: &str, nodes: u32, params: &[(&str, &str)]) -> Line {
    let mut scenario = catalog::plain(protocol);
    scenario.plan.clear();
    scenario
        .params
        .insert("nodes".to_owned(), ParamValue::Number(nodes));
    let line = Line {
        scenario,
        about: Vec::new(),
        budgets: Budgets::NONE,
        from: None,
        ahead: false,
        order: Order::Breadth,
        limits: Limits {
            states: 1_500_000,
            ..Limits::NONE
        },
    };
    params
        .iter()
        .fold(line, |line, (key, value)| line.set(key, value))
}

impl Line {
    /// Starts from the state of a bundled scenario at `from_ms`.
    pub fn of_catalogue(id: &str, from_ms: u64) -> Line {
        let mut entries = catalog::ENTRIES.iter();
        let entry = entries.find(|entry| entry.id == id);
        Line {
            scenario: entry.expect("the scenario exists").scenario(),
            from: Some(Micros::from_millis(from_ms)),
            ..small("vote", 3, &[])
        }
    }

    pub fn set(mut self, key: &str, value: &str) -> Line {
        let value = match value.parse() {
            Ok(number) => ParamValue::Number(number),
            Err(_) => ParamValue::Word(value.to_owned()),
        };
        self.scenario.params.insert(key.to_owned(), value);
        self
    }

    pub fn breaking(mut self, rule: &str) -> Line {
        self.scenario.broken_rules = vec![rule.to_owned()];
        self
    }

    pub fn keeping_all_rules(mut self) -> Line {
        self.scenario.broken_rules.clear();
        self
    }

    pub fn writes(self, client: u8, node: u8, value: u32) -> Line {
        let key = Key(0);
        self.asks(client, node, Command::Write { key, value })
    }

    pub fn reads(self, client: u8, node: u8) -> Line {
        self.asks(client, node, Command::Read { key: Key(0) })
    }

    fn asks(mut self, client: u8, node: u8, command: Command) -> Line {
        let clients = &mut self.scenario.clients.count;
        *clients = (*clients).max(client + 1);
        self.scenario.plan.push(Intervention {
            at: Micros::from_millis(100),
            action: Action::Request {
                client: ClientId(client),
                node: Some(NodeId(node)),
                command,
            },
        });
        self
    }

    pub fn about(mut self, names: &[&str]) -> Line {
        let ids = names.iter().map(|name| name.parse());
        self.about = ids.collect::<Result<_, _>>().expect("the properties exist");
        self
    }

    pub fn spending(mut self, cost: Cost, most: u8) -> Line {
        self.budgets = self.budgets.with(cost, most);
        self
    }

    /// Also checks liveness, by simulating a fair execution from every state.
    pub fn ahead(mut self) -> Line {
        self.ahead = true;
        self
    }

    /// Starts from the state of the scenario's run at the given time.
    pub fn from(mut self, millis: u64) -> Line {
        self.from = Some(Micros::from_millis(millis));
        self
    }

    pub fn at_most(mut self, states: u32) -> Line {
        self.limits.states = states;
        self
    }

    fn down_to(mut self, depth: u32) -> Line {
        self.limits.depth = depth;
        self
    }

    pub fn search(&self) -> Found {
        let protocol = protocol_of(&self.scenario).expect("the scenario is valid");
        let model = match (self.from, &self.about[..]) {
            (Some(from), about) => {
                let about = (!about.is_empty()).then_some(about);
                scenario::model_from(protocol, &self.scenario, from, self.budgets, about)
            }
            (None, []) => scenario::model(protocol, &self.scenario, self.budgets),
            (None, about) => scenario::model_about(protocol, &self.scenario, self.budgets, about),
        };
        let model = match self.ahead {
            true => model.looking_ahead(),
            false => model,
        };
        let mut explorer = Explorer::new(model, self.order, self.limits);
        explorer.run(u64::MAX);
        Found {
            covered: explorer.covered(),
            explorer,
        }
    }

    /// Searches until the first counterexample.
    fn search_for_one(&self) -> Found {
        let mut line = self.clone();
        line.limits.first = true;
        line.search()
    }

    /// Returns whether the counterexample can be turned into a timed run that violates the same
    /// property.
    fn replays(&self, found: &mut Found, finding: Finding) -> bool {
        let explorer = &mut found.explorer;
        let way = explorer
            .way_of(finding)
            .expect("the counterexample has a trace");
        let model = explorer.model();
        let steps: Vec<_> = way.into_iter().map(|choice| model.step(choice)).collect();
        let breaks = |laid_out: &Scenario| {
            let last = laid_out.plan.last().map_or(Micros::ZERO, |last| last.at);
            let mut player = open(laid_out).expect("the schedule is valid");
            player.advance_to(last.plus(Micros(1)));
            let mut states = player.promises().into_iter();
            states.find(|s| s.promise.id == finding.promise && s.standing == Standing::Broken)
        };
        let (protocol, clients) = (model.protocol(), model.clients());
        lay_out_so_that(protocol, clients, &self.scenario, self.from, &steps, breaks).is_some()
    }

    /// Asserts that the shortest counterexample to the property has `steps` steps and replays in
    /// the simulator, and that `right` has no counterexample up to a slightly greater depth.
    pub fn is_found(&self, promise: &str, steps: usize, right: &Line) {
        let mut found = self.search_for_one();
        assert_eq!(found.names(), [(promise.to_owned(), steps)]);
        let finding = found.explorer.findings()[0];
        assert!(
            self.replays(&mut found, finding),
            "the counterexample replays in the simulator"
        );
        right.holds(steps as u32 + 2);
    }

    /// Like [`Self::is_found`] for a liveness property, but without the replay. Returns the period
    /// of the livelock, if the execution cycles.
    pub fn goes_on_for_ever(&self, promise: &str, steps: usize, right: &Line) -> Option<Micros> {
        let mut found = self.search_for_one();
        assert_eq!(found.names(), [(promise.to_owned(), steps)]);
        let lap = found.explorer.model().lap();
        right.holds(steps as u32 + 2);
        lap
    }

    /// Asserts that no property is violated within `depth` steps.
    pub fn holds(&self, depth: u32) {
        let max_states = self.limits.states;
        let max_states = tier::scaled(max_states.min(QUICK_MAX_STATES), max_states);
        let line = self.clone().down_to(depth).at_most(max_states);
        let mut found = line.search_for_one();
        let violations: Vec<String> = found
            .names()
            .iter()
            .map(|(id, steps)| format!("{id} after {steps} steps"))
            .collect();
        assert!(violations.is_empty(), "found: {}", violations.join(", "));
        let covered = found.covered.expect("the search has finished");
        let is_exhaustive = matches!(covered, Covered::All | Covered::Depth);
        assert!(is_exhaustive || !tier::is_soak(), "{covered:?}");
    }
}

impl Found {
    /// Returns each violated property with the length of its counterexample.
    pub fn names(&mut self) -> Vec<(String, usize)> {
        let findings = self.explorer.findings().to_vec();
        let named = findings.into_iter().map(|finding| {
            let way = finding.state.map(|state| self.explorer.way_to(state));
            (finding.promise.to_string(), way.map_or(0, |way| way.len()))
        });
        named.collect()
    }

    /// Returns the budgets that limited the search.
    pub fn ran_out(&self) -> Vec<Cost> {
        self.explorer.model().ran_out().collect()
    }
}
