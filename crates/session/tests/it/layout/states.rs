//! Takes a sandbox through the states of the partition demo and its variations.

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Key};
use quorate_protocol_api::definition::parse_params;
use quorate_protocol_api::params::ParamValue;
use quorate_run::{Run, catalog, registry};
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;
use quorate_view::stage::cluster_view;

/// Long enough for an election and a write.
const SETTLE_MS: u64 = 2_000;

pub struct Demo {
    pub run: Run,
    /// The nodes other than external services.
    members: NodeSet,
    next_value: u32,
}

impl Demo {
    /// Opens a sandbox that has committed one write, or returns `None` if the protocol does not
    /// allow this many nodes.
    pub fn open(protocol: &str, nodes: u8) -> Option<Demo> {
        Demo::open_like(&Demo::sandbox(protocol), nodes)
    }

    pub fn sandbox(protocol: &str) -> Scenario {
        let definition = registry::definition(protocol).expect("the protocol exists");
        let mut scenario = catalog::default_for_protocol(protocol);
        scenario
            .params
            .extend(parse_params(definition.sandbox_params));
        if let Some(timeout) = definition.sandbox_client_timeout {
            scenario.clients.timeout = timeout;
        }
        scenario
    }

    /// Like [`Demo::open`], with the protocol, parameters and network of a scenario.
    pub fn open_like(scenario: &Scenario, nodes: u8) -> Option<Demo> {
        let mut scenario = Scenario {
            schedule: Vec::new(),
            ..scenario.clone()
        };
        // Byzantine protocols have 3f + 1 nodes.
        let (name, value) = match scenario.protocol.as_str() {
            "pbft" | "broadcast" if nodes % 3 == 1 => ("f", nodes / 3),
            _ => ("nodes", nodes),
        };
        scenario
            .params
            .insert(name.to_owned(), ParamValue::Number(value.into()));
        let run = quorate_run::open(&scenario).ok()?;
        let members = cluster_view(&run).nodes.into_iter();
        let members = members.filter(|node| !node.is_service);
        let mut demo = Demo {
            members: members.map(|node| node.id).collect(),
            run,
            next_value: 1,
        };
        demo.wait(SETTLE_MS);
        demo.write(0);
        demo.wait(500);
        Some(demo)
    }

    pub fn wait(&mut self, ms: u64) {
        let now = self.run.position().at;
        self.run
            .advance_to(now.saturating_add(Micros::from_millis(ms)));
    }

    pub fn act(&mut self, action: Action) {
        self.run.act(action).expect("the action applies");
    }

    /// Writes the next value through the leader that the client can reach, if there is one.
    pub fn write(&mut self, client: u8) {
        let cluster = cluster_view(&self.run);
        let reachable = cluster.clients[usize::from(client)].reachable;
        let is_leader = |node: &NodeId| cluster.nodes[node.index()].view.kind.drives_requests();
        let key = Key(0);
        let value = self.next_value;
        self.next_value += 1;
        self.act(Action::RequestOnce {
            client: ClientId(client),
            node: reachable.iter().find(is_leader),
            command: Command::Write { key, value },
            replicas: None,
        });
    }

    /// Puts each member on the side that `side_of` returns for its index, with one client per side.
    pub fn partition(&mut self, sides: u8, side_of: impl Fn(u8) -> u8) {
        for side in 0..sides {
            let members = self.members.iter();
            let group: NodeSet = members.filter(|node| side_of(node.0) == side).collect();
            let Some(node) = group.iter().next() else {
                continue;
            };
            let client = ClientId(side);
            self.act(Action::PlaceClient { client, node });
            let world = &self.run.cursor().world;
            let partition = Action::Partition(group);
            if side > 0 && world.check_changes_links(&partition).is_ok() {
                self.act(partition);
            }
        }
    }

    /// Leaves a bare majority on the first side, and writes on both.
    pub fn write_on_both_sides(&mut self) {
        let majority = self.members.len() / 2 + 1;
        self.partition(2, |node| (node >= majority).into());
        self.write(0);
        self.write(1);
    }

    /// Calls `visit` with the name of each state.
    pub fn visit_states(mut self, visit: &mut dyn FnMut(&str, &Run)) {
        let start = self.run.position().step;
        let size = self.members.len();
        let mut state = |demo: &mut Demo, name: &str, wait_ms| {
            demo.wait(wait_ms);
            visit(name, &demo.run);
        };
        let rewind = |demo: &mut Demo| {
            demo.run.seek_to_step(start);
            demo.next_value = 2;
        };
        state(&mut self, "committed", 0);
        self.write_on_both_sides();
        state(&mut self, "voting", 95);
        state(&mut self, "partitioned", SETTLE_MS);
        self.act(Action::HealAll);
        state(&mut self, "healed", SETTLE_MS);

        rewind(&mut self);
        let leader = cluster_view(&self.run).coordinator.unwrap_or(NodeId(0));
        let followers: Vec<NodeId> = self.members.without(leader).iter().collect();
        for node in followers
            .iter()
            .rev()
            .take(usize::from(size / 2 + size % 2))
        {
            self.act(Action::Kill(*node));
        }
        self.write(0);
        state(&mut self, "blocked", 1_000);

        rewind(&mut self);
        self.partition(2, |node| node % 2);
        self.write(0);
        self.write(1);
        state(&mut self, "interleaved", SETTLE_MS);

        for (name, sides) in [("three sides", 3), ("five sides", 5)] {
            rewind(&mut self);
            self.partition(sides, |node| node % sides);
            self.write(0);
            state(&mut self, name, 1_000);
        }
        self.act(Action::HealAll);
        state(&mut self, "many clients", 0);

        rewind(&mut self);
        for node in &followers {
            let (from, to) = ((*node).into(), leader.into());
            self.act(Action::Cut {
                from,
                to,
                both: false,
            });
        }
        self.write(0);
        state(&mut self, "one-way", 300);

        rewind(&mut self);
        self.act(Action::Partition(
            followers.iter().copied().take(1).collect(),
        ));
        self.write(0);
        state(&mut self, "shared client", 500);
    }
}
