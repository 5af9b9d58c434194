//! Model checks the promises of the leaderless vote with a deadline: a failed write never takes
//! effect, and reads are linearizable.

use std::convert::identity;

use quorate_check::cluster::budgets::Budgets;
use quorate_check::cluster::scenario::build_model;
use quorate_check::model_checker::search::{Limits, ModelChecker, SearchCoverage, SearchStrategy};
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key, LogCommand, RequestId, Response};
use quorate_protocol_api::budget::BudgetKind;
use quorate_protocol_api::quorum::Threshold;
use quorate_protocol_api::rules::{Rule, RuleOverride};
use quorate_protocol_api::{
    Input, Outbox, Output, Property, PropertyId, Protocol, ProtocolEvent, Slot, SlotContent, State,
};
use quorate_protocols::common::LogLimits;
use quorate_protocols::vote::ballotless::{BallotlessVote, Durable, Message, Timer, Volatile};
use quorate_protocols::vote::coordinator::CoordinatorVote;
use quorate_protocols::vote::{Config, Defects, Mode, rules};
use quorate_run::catalog;
use quorate_sim::action::{Action, TimedAction};
use quorate_sim::scenario::Scenario;
use quorate_test_support::tier;

const UNBOUNDED: u32 = Limits::NONE.depth;

#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Modified(BallotlessVote, Modification);

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Modification {
    /// Reports the outcome of each request as a decision in a slot of its own: the write if any node
    /// commits it, and a no-op if any node answers "failed". Agreement then means that no request has
    /// both outcomes, in either order.
    ReportOutcomes,
    /// Treats the rule as holding in every step.
    Ignore(Rule),
}

fn outcome(id: RequestId, log_command: LogCommand) -> ProtocolEvent {
    let slot = id.number;
    ProtocolEvent::Decided { slot, log_command }
}

fn report_outcomes(inner: Outbox<BallotlessVote>, out: &mut Outbox<Modified>) {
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
        report_outcomes(inner, out);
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
            Input::Request { id, command } => Input::Request { id, command },
            Input::Timeout(timer) => Input::Timeout(timer),
            Input::Admin(command) => Input::Admin(command),
        };
        match self.1 {
            Modification::ReportOutcomes => {
                let mut inner = Outbox::default();
                self.0.step(me, state, input, &mut inner);
                report_outcomes(inner, out);
            }
            Modification::Ignore(rule) => {
                let mut inner = Outbox::recording(&self.0, &[RuleOverride { rule, holds: true }]);
                self.0.step(me, state, input, &mut inner);
                inner.recorder = None;
                out.absorb(inner, identity, identity);
            }
        }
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
}

fn leaderless(defects: Defects) -> BallotlessVote {
    let config = Config {
        mode: Mode::Leaderless,
        nodes: 3,
        threshold: Threshold::Majority,
        defects,
        timeout: Micros::from_millis(250),
        give_up_timeout: Some(Micros::from_millis(1_000)),
        limits: LogLimits::default(),
    };
    BallotlessVote(config)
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
        budgets,
        PropertyId::Agreement,
        UNBOUNDED,
    )
}

/// Searches until it finds a violation or has visited every state up to `depth`.
fn is_violated(
    protocol: impl Protocol,
    scenario: &Scenario,
    budgets: Budgets,
    property: PropertyId,
    depth: u32,
) -> bool {
    let model = build_model(protocol, scenario, budgets, &[property], None)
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
    assert!(can_failed_write_take_effect(Defects {
        forget_on_restart: true,
        ..Defects::default()
    }));
}

/// Client A writes at node 1 and then at node 2, while client B reads at node 3. Node 1 may begin to
/// vote no at any point, if the budgets allow an admin command.
fn two_writes_and_a_read() -> Scenario {
    let key = Key(0);
    let request = |client, node, command| Action::Request {
        client: ClientId(client),
        node: Some(NodeId(node)),
        command,
    };
    let actions = [
        request(0, 0, Command::Write { key, value: 1 }),
        request(0, 1, Command::Write { key, value: 2 }),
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

fn with_coordinator(vote: BallotlessVote) -> CoordinatorVote {
    CoordinatorVote(Config {
        mode: Mode::Coordinator,
        give_up_timeout: None,
        ..vote.0
    })
}

fn is_linearizable(protocol: impl Protocol, budgets: Budgets, depth: u32) -> bool {
    !is_violated(
        protocol,
        &two_writes_and_a_read(),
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

#[test]
fn two_writes_and_a_read_are_linearizable_despite_a_restart_and_a_timeout() {
    let faults = [
        BudgetKind::Kill,
        BudgetKind::Restart,
        BudgetKind::Timeout,
        BudgetKind::Admin,
    ];
    let budgets = faults
        .into_iter()
        .fold(Budgets::NONE, |budgets, kind| budgets.with(kind, 1));
    let (vote, depth) = (leaderless(Defects::default()), tier::quick_or_soak(11, 14));
    assert!(is_linearizable(vote, budgets, depth));
    assert!(is_linearizable(with_coordinator(vote), budgets, depth));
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
