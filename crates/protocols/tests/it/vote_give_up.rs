//! Model checks that a write that the leaderless vote has answered with "failed" never takes effect.

use quorate_check::cluster::budgets::Budgets;
use quorate_check::cluster::scenario::build_model;
use quorate_check::model_checker::search::{Limits, ModelChecker, SearchCoverage, SearchStrategy};
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, LogCommand, RequestId, Response};
use quorate_protocol_api::budget::BudgetKind;
use quorate_protocol_api::quorum::Threshold;
use quorate_protocol_api::{
    Input, Outbox, Output, PropertyId, Protocol, ProtocolEvent, Slot, SlotContent, State,
};
use quorate_protocols::vote::ballotless::{BallotlessVote, Durable, Message, Timer, Volatile};
use quorate_protocols::vote::{Config, Defects, Mode};
use quorate_run::catalog;

/// The vote, with the outcome of each request reported as a decision in a slot of its own: the write
/// if any node commits it, and a no-op if any node answers "failed". Agreement then means that no
/// request has both outcomes, in either order.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
struct Outcomes(BallotlessVote);

fn outcome(id: RequestId, log_command: LogCommand) -> ProtocolEvent {
    let slot = id.number;
    ProtocolEvent::Decided { slot, log_command }
}

fn report_outcomes(inner: Outbox<BallotlessVote>, out: &mut Outbox<Outcomes>) {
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

impl Protocol for Outcomes {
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
        let mut inner = Outbox::default();
        self.0.step(me, state, input, &mut inner);
        report_outcomes(inner, out);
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

/// Searches all executions of one write with a duplicated message, a restart and a client timeout.
fn can_failed_write_take_effect(defects: Defects) -> bool {
    let config = Config {
        mode: Mode::Leaderless,
        nodes: 3,
        threshold: Threshold::Majority,
        defects,
        timeout: Micros::from_millis(250),
        give_up_timeout: Some(Micros::from_millis(1_000)),
    };
    let budgets = Budgets::NONE
        .with(BudgetKind::Timeout, 2)
        .with(BudgetKind::Duplicate, 1)
        .with(BudgetKind::Retry, 1)
        .with(BudgetKind::Kill, 1)
        .with(BudgetKind::Restart, 1);
    let model = build_model(
        Outcomes(BallotlessVote(config)),
        &catalog::default_for_protocol("vote"),
        budgets,
        &[PropertyId::Agreement],
        None,
    );
    let limits = Limits {
        stop_at_first: true,
        ..Limits::NONE
    };
    let mut checker = ModelChecker::new(model, SearchStrategy::BreadthFirst, limits);
    checker.run(u64::MAX);
    let is_violated = !checker.violations().is_empty();
    assert!(is_violated || checker.coverage() == Some(SearchCoverage::Exhaustive));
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
