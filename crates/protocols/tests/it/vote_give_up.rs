//! Model checks the promises of the leaderless vote with a deadline: a failed write never takes
//! effect, and reads are linearizable.
//!
//! A search with a depth limit must also catch a planted defect within that limit.

use std::convert::identity;

use quorate_check::cluster::budgets::Budgets;
use quorate_check::cluster::scenario::build_model;
use quorate_check::model_checker::search::{Limits, ModelChecker, SearchCoverage, SearchStrategy};
use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::op::{Command, Key, LogCommand, RequestId, Response};
use quorate_protocol_api::budget::BudgetKind;
use quorate_protocol_api::quorum::Threshold;
use quorate_protocol_api::rules::{Rule, RuleOverride};
use quorate_protocol_api::{
    Input, Outbox, Output, Property, PropertyId, Protocol, ProtocolEvent, Slot, SlotContent, State,
};
use quorate_protocols::common::LogLimits;
use quorate_protocols::vote::coordinator::CoordinatorVote;
use quorate_protocols::vote::leaderless::{Durable, LeaderlessVote, Message, Timer, Volatile};
use quorate_protocols::vote::{Config, Defects, Mode, rules};
use quorate_run::catalog;
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::delay::Delay;
use quorate_sim::scenario::Scenario;
use quorate_test_support::{millis, tier};

const UNBOUNDED: u32 = Limits::NONE.depth;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Modified(LeaderlessVote, Modification);

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Modification {
    /// Reports the outcome of each request as a decision in a slot of its own: the write if any node
    /// commits it, and a no-op if any node answers "failed". Agreement then means that no request has
    /// both outcomes, in either order.
    ReportOutcomes,
    /// Treats the rule as holding in every step.
    Ignore(Rule),
    /// Removes the decided value from each reply that reports closed slots.
    CloseWithoutValue,
}

fn outcome(id: RequestId, log_command: LogCommand) -> ProtocolEvent {
    let slot = id.number;
    ProtocolEvent::Decided { slot, log_command }
}

fn report_outcomes(inner: Outbox<LeaderlessVote>, out: &mut Outbox<Modified>) {
    for output in inner.outputs {
        match output {
            Output::Send { to, message } => out.send(to, message),
            Output::SetTimer { timer, duration } => out.set_timer(timer, duration),
            Output::CancelTimer(timer) => out.cancel_timer(timer),
            Output::Respond { id, response } => {
                if response == Response::Failed {
                    out.emit(outcome(id, LogCommand::NOOP));
                }
                out.respond(id, response);
            }
            Output::Event(ProtocolEvent::Decided { log_command, .. }) => {
                let id = log_command.request.expect("only requests are proposed");
                out.emit(outcome(id, log_command));
            }
            _ => {}
        }
    }
}

impl Modified {
    fn forward(&self, mut inner: Outbox<LeaderlessVote>, out: &mut Outbox<Self>) {
        match self.1 {
            Modification::ReportOutcomes => return report_outcomes(inner, out),
            Modification::Ignore(_) => inner.recorder = None,
            Modification::CloseWithoutValue => {
                for output in &mut inner.outputs {
                    if let Output::Send {
                        message: Message::QueryReply { report, .. },
                        ..
                    } = output
                        && !report.closed_below.is_empty()
                    {
                        report.newest = None;
                    }
                }
            }
        }
        out.absorb(inner, identity, identity);
    }
}

impl Protocol for Modified {
    type Durable = Durable;
    type Volatile = Volatile;
    type Message = Message;
    type Timer = Timer;

    fn size(&self) -> u8 {
        self.0.size()
    }

    fn initial_durable(&self) -> Durable {
        self.0.initial_durable()
    }

    fn start(
        &self,
        me: NodeId,
        durable: &mut Durable,
        is_restart: bool,
        out: &mut Outbox<Self>,
    ) -> Volatile {
        let mut inner = Outbox::default();
        let volatile = self.0.start(me, durable, is_restart, &mut inner);
        self.forward(inner, out);
        volatile
    }

    fn step(&self, me: NodeId, state: State<'_, Self>, input: Input<Self>, out: &mut Outbox<Self>) {
        let state = State {
            durable: state.durable,
            volatile: state.volatile,
            clock: state.clock,
        };
        let input = match input {
            Input::Message { from, message } => Input::Message { from, message },
            Input::Request {
                id,
                command,
                replicas,
            } => Input::Request {
                id,
                command,
                replicas,
            },
            Input::Timeout(timer) => Input::Timeout(timer),
            Input::Admin(command) => Input::Admin(command),
        };
        let mut inner = match self.1 {
            Modification::Ignore(rule) => {
                Outbox::recording(&self.0, &[RuleOverride { rule, holds: true }])
            }
            _ => Outbox::default(),
        };
        self.0.step(me, state, input, &mut inner);
        self.forward(inner, out);
    }

    fn properties(&self) -> Vec<Property> {
        self.0.properties()
    }

    fn default_node(&self, client: ClientId) -> NodeId {
        self.0.default_node(client)
    }

    fn slot_content(&self, _: &Durable, _: Slot) -> SlotContent {
        SlotContent::Empty
    }

    fn is_retryable(&self, command: Command) -> bool {
        self.0.is_retryable(command)
    }

    fn can_serve(&self, group: NodeSet) -> bool {
        self.0.can_serve(group)
    }

    fn local_value(&self, durable: &Durable, volatile: &Volatile, key: Key) -> Option<u32> {
        self.0.local_value(durable, volatile, key)
    }
}

fn leaderless(defects: Defects) -> LeaderlessVote {
    let config = Config {
        mode: Mode::Leaderless,
        nodes: 3,
        threshold: Threshold::Majority,
        defects,
        timeout: Micros::from_millis(250),
        give_up_timeout: Some(Micros::from_millis(1_000)),
        limits: LogLimits::default(),
    };
    LeaderlessVote { settings: config }
}

fn forget_on_restart() -> Defects {
    Defects {
        forget_on_restart: true,
        ..Defects::default()
    }
}

/// Searches all executions of one write with a duplicated message, a restart and a client timeout.
fn can_failed_write_take_effect(defects: Defects) -> bool {
    let budgets = Budgets::NONE
        .with(BudgetKind::Timeout, 2)
        .with(BudgetKind::Duplicate, 1)
        .with(BudgetKind::Retry, 1)
        .with(BudgetKind::Kill, 1)
        .with(BudgetKind::Restart, 1);
    let protocol = Modified(leaderless(defects), Modification::ReportOutcomes);
    is_violated(
        protocol,
        &catalog::default_for_protocol("vote"),
        None,
        budgets,
        PropertyId::Agreement,
        UNBOUNDED,
    )
}

/// Searches until it finds a violation or has visited every state up to `depth`.
fn is_violated(
    protocol: impl Protocol,
    scenario: &Scenario,
    from: Option<Micros>,
    budgets: Budgets,
    property: PropertyId,
    depth: u32,
) -> bool {
    let model = build_model(protocol, scenario, budgets, &[property], from)
        .expect("the vote guarantees the property");
    let limits = Limits {
        stop_at_first: true,
        depth,
        ..Limits::NONE
    };
    let mut checker = ModelChecker::new(model, SearchStrategy::BreadthFirst, limits);
    let stats = checker.run(u64::MAX);
    println!("{budgets:?}: {stats:?}");
    let is_violated = !checker.violations().is_empty();
    assert!(
        is_violated
            || matches!(
                checker.coverage(),
                Some(SearchCoverage::Exhaustive | SearchCoverage::DepthLimit)
            )
    );
    is_violated
}

#[test]
fn failed_write_never_takes_effect() {
    assert!(!can_failed_write_take_effect(Defects::default()));
}

/// With one write there are no conflicting votes, so only the forgotten failure can do harm.
#[test]
fn failed_write_takes_effect_if_a_restart_forgets_the_failure() {
    assert!(can_failed_write_take_effect(forget_on_restart()));
}

/// Client A writes at node 1 and then at `second_proposer`, while client B reads at node 3. Node 1
/// may begin to vote no at any point, if the budgets allow an admin command.
fn two_writes_and_a_read(second_proposer: NodeId) -> Scenario {
    let key = Key(0);
    let request = |client, node, command| Action::Request {
        client: ClientId(client),
        node: Some(NodeId(node)),
        command,
        replicas: None,
    };
    let actions = [
        request(0, 0, Command::Write { key, value: 1 }),
        request(0, second_proposer.0, Command::Write { key, value: 2 }),
        request(1, 2, Command::Read { key }),
        Action::vote_no(NodeId(0)),
    ];
    let mut scenario = catalog::vote("leaderless", 3);
    scenario.clients.count = 2;
    scenario.schedule = actions
        .map(|action| TimedAction {
            at: Micros(1),
            action,
        })
        .into();
    scenario
}

fn with_coordinator(vote: LeaderlessVote) -> CoordinatorVote {
    CoordinatorVote {
        settings: Config {
            mode: Mode::Coordinator,
            give_up_timeout: None,
            ..vote.settings
        },
    }
}

fn is_linearizable(protocol: impl Protocol, budgets: Budgets, depth: u32) -> bool {
    !is_violated(
        protocol,
        &two_writes_and_a_read(NodeId(1)),
        None,
        budgets,
        PropertyId::Linearizable,
        depth,
    )
}

#[test]
fn two_writes_and_a_read_are_linearizable() {
    assert!(is_linearizable(
        leaderless(Defects::default()),
        Budgets::NONE,
        UNBOUNDED
    ));
}

#[test]
#[ignore = "soak"]
fn two_writes_and_a_read_are_linearizable_despite_a_refusal() {
    let budgets = Budgets::NONE.with(BudgetKind::Admin, 1);
    let vote = leaderless(Defects::default());
    assert!(is_linearizable(vote, budgets, UNBOUNDED));
    assert!(is_linearizable(with_coordinator(vote), budgets, UNBOUNDED));
}

/// Allows one crash, one restart, one timeout and one refusal.
fn one_of_each_fault() -> Budgets {
    Budgets::NONE
        .with(BudgetKind::Kill, 1)
        .with(BudgetKind::Restart, 1)
        .with(BudgetKind::Timeout, 1)
        .with(BudgetKind::Admin, 1)
}

/// Searches from the state in which the first write is acknowledged and easiest to lose: node 2 has
/// missed its commit, and node 3 its proposal too.
fn stays_linearizable(protocol: impl Protocol, second_proposer: NodeId) -> bool {
    let start = millis(50);
    let mut scenario = two_writes_and_a_read(second_proposer);
    scenario.network.delay = Delay::Fixed(millis(10));
    for later in &mut scenario.schedule[1..] {
        later.at = start.saturating_add(Micros(1));
    }
    let cut_link_to = |node| Action::Cut {
        from: NodeId(0).into(),
        to: NodeId(node).into(),
        both: false,
    };
    let faults = [
        (millis(5), cut_link_to(2)),
        (millis(25), cut_link_to(1)),
        (millis(45), Action::HealAll),
    ];
    scenario
        .schedule
        .extend(faults.map(|(at, action)| TimedAction { at, action }));
    scenario.schedule.sort_by_key(|timed| timed.at);
    let depth = tier::quick_or_soak(11, 14);
    !is_violated(
        protocol,
        &scenario,
        Some(start),
        one_of_each_fault(),
        PropertyId::Linearizable,
        depth,
    )
}

#[test]
fn leaderless_read_is_linearizable_despite_a_restart_or_a_timeout() {
    let holds = |defects| stays_linearizable(leaderless(defects), NodeId(1));
    assert!(holds(Defects::default()));
    assert!(!holds(forget_on_restart()));
    // This defect takes effect only at a timeout.
    assert!(!holds(Defects {
        count_replies_only: true,
        ..Defects::default()
    }));
}

/// A forgotten vote does harm only after an election, which takes a timeout.
#[test]
fn coordinator_read_is_linearizable_despite_a_restart_and_a_timeout() {
    let holds = |defects| stays_linearizable(with_coordinator(leaderless(defects)), NodeId(1));
    assert!(holds(Defects::default()));
    assert!(!holds(forget_on_restart()));
}

/// By aborting the second write, node 1 also closes the slot of the first.
#[test]
fn read_is_linearizable_despite_an_abort() {
    let vote = leaderless(Defects::default());
    assert!(stays_linearizable(vote, NodeId(0)));
    let defective = Modified(vote, Modification::CloseWithoutValue);
    assert!(!stays_linearizable(defective, NodeId(0)));
}

/// Without a timeout or a refusal, only the restart can cause an abort.
#[test]
#[ignore = "soak"]
fn two_writes_and_a_read_are_linearizable_despite_an_abort_on_restart() {
    fn has_stale_read(protocol: impl Protocol) -> bool {
        let budgets = Budgets::NONE
            .with(BudgetKind::Kill, 1)
            .with(BudgetKind::Restart, 1);
        let scenario = two_writes_and_a_read(NodeId(0));
        is_violated(
            protocol,
            &scenario,
            None,
            budgets,
            PropertyId::Linearizable,
            UNBOUNDED,
        )
    }

    let vote = leaderless(Defects::default());
    assert!(!has_stale_read(vote));
    assert!(has_stale_read(Modified(
        vote,
        Modification::CloseWithoutValue
    )));
}

#[test]
#[ignore = "soak"]
fn first_write_and_a_read_are_linearizable_despite_a_restart() {
    let holds = |defects| is_linearizable(leaderless(defects), one_of_each_fault(), 14);
    assert!(holds(Defects::default()));
    assert!(!holds(forget_on_restart()));
}

#[test]
fn read_is_stale_without_either_of_its_rules() {
    for rule in [rules::NO_WRITE_IN_DOUBT, rules::READ_QUORUM] {
        let protocol = Modified(leaderless(Defects::default()), Modification::Ignore(rule));
        assert!(
            !is_linearizable(protocol, Budgets::NONE, UNBOUNDED),
            "{rule:?}"
        );
    }
}
