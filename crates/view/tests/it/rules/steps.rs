//! The rules of single steps, and overrides in runs, links and files.
//!
//! Most tests use a bundled scenario with all rules enabled, in which node 3 has missed a committed
//! write and asks node 2 for its vote. Comments number nodes from 1, as the app does.

use quorate_core::i18n::{Lang, render};
use quorate_core::ids::{ClientId, Micros, NodeId};
use quorate_core::op::{Command, Key};
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::rules::{
    DecisionPoint, DecisionRecord, Operand, Rule, RuleOverride, RuleStatus,
};
use quorate_protocols::paxos::rules as paxos;
use quorate_protocols::pbft;
use quorate_protocols::raft::rules as raft;
use quorate_run::{
    BranchId, Deadline, MessageId, PropertyStatus, Run, build_protocol, catalog, find_no_ops,
};
use quorate_sim::action::{Action, MessageKey};
use quorate_sim::scenario::{Scenario, parse, permalink};
use quorate_test_support::Undo as _;
use quorate_test_support::{millis, open_link, open_scenario, scenario_with};
use quorate_view::facts::rules::{StepRules, latest_step_rules, message_rules, step_rules};

const VOTER: NodeId = NodeId(1);

fn bundled(id: &str) -> Scenario {
    catalog::by_id(id).expect("the scenario exists")
}

/// A step that has yet to happen, and the message that it handles.
struct Upcoming {
    id: MessageId,
    key: MessageKey,
    step: StepRules,
}

/// Advances until a message is in flight to `node` whose step satisfies `accept`.
fn find_upcoming(run: &mut Run, node: NodeId, accept: impl Fn(&StepRules) -> bool) -> Upcoming {
    loop {
        let in_flight = run.cursor().world.in_flight();
        let upcoming = in_flight.filter_map(|message| {
            let id = MessageId(message.id);
            let key = message.key;
            let step = message_rules(run, id)?;
            (step.node == node && accept(&step)).then_some(Upcoming { id, key, step })
        });
        if let Some(first) = upcoming.min_by_key(|upcoming| upcoming.step.step) {
            return first;
        }
        let next = run.next_event_at().filter(|at| *at < millis(20_000));
        run.advance_to(next.expect("the message is sent"));
    }
}

/// Executes the step with one rule forced to hold.
fn override_rule(run: &mut Run, upcoming: &Upcoming, rule: Rule) {
    run.seek_or_simulate(upcoming.step.at.saturating_sub(Micros(1)));
    let action = Action::OverrideRule {
        message: upcoming.key,
        rule: rule.into(),
        holds: true,
    };
    run.act(action).expect("the rule can be overridden");
    run.advance_to(upcoming.step.at);
}

/// Returns the run just after node 3 has become a candidate, and node 2's upcoming step.
fn before_vote() -> (Run, Upcoming) {
    let mut scenario = bundled("raft-no-election-restriction");
    scenario.disabled_rules.clear();
    let mut run = open_scenario(&scenario);
    run.advance_to(millis(700));
    let vote = find_upcoming(&mut run, VOTER, |step| {
        step.decisions.iter().any(|decision| decision.can_override)
    });
    (run, vote)
}

fn decision(step: &StepRules, point: DecisionPoint) -> &DecisionRecord {
    let mut decisions = step.decisions.iter();
    decisions
        .find(|decision| decision.point == point)
        .expect("the step has the decision point")
}

fn statuses(decision: &DecisionRecord) -> Vec<RuleStatus> {
    decision.checks.iter().map(|check| check.status).collect()
}

fn rendered(operands: &[Operand]) -> Vec<String> {
    let line =
        |operand: &Operand| format!("{} {}", operand.name, render(&operand.values[0], Lang::En));
    operands.iter().map(line).collect()
}

fn has_lost_write(run: &mut Run) -> bool {
    run.advance_to(millis(3_000));
    let mut states = run.properties().into_iter();
    states.any(|state| {
        state.property.id == PropertyId::Linearizable && state.status == PropertyStatus::Violated
    })
}

#[test]
fn step_lists_rules_with_values_from_before_the_step() {
    let (_, Upcoming { step, .. }) = before_vote();
    assert_eq!(
        render(&step.handler, Lang::En),
        "Node 2 handles “RequestVote, term 2” from node 3"
    );
    let vote = decision(&step, raft::GRANT_VOTE);
    assert_eq!(
        statuses(vote),
        [RuleStatus::Passed, RuleStatus::Passed, RuleStatus::Failed]
    );
    let facts: Vec<_> = vote.checks.iter().map(|check| check.fact()).collect();
    assert_eq!(
        facts[1..],
        [raft::NOT_VOTED_YET.statement, raft::LOG_UP_TO_DATE.negation]
    );
    assert_eq!(
        (vote.answer(), vote.failed_rules()),
        (Some(false), vec![raft::LOG_UP_TO_DATE])
    );
    assert_eq!(
        rendered(&vote.state()),
        [
            "currentTerm 1",
            "votedFor node 1",
            "lastLogTerm 1",
            "lastLogIndex 2"
        ]
    );
    assert_eq!(
        rendered(&vote.message()),
        [
            "term 2",
            "candidateId node 3",
            "lastLogTerm 0",
            "lastLogIndex 0"
        ]
    );
}

#[test]
fn preview_equals_recorded_step() {
    let (mut run, vote) = before_vote();
    let message = vote.id;
    let preview = vote.step;
    assert_eq!(message_rules(&run, message).as_ref(), Some(&preview));
    run.advance_to(preview.at);
    assert_eq!(
        latest_step_rules(&run, Some(VOTER)).as_ref(),
        Some(&preview)
    );
    run.advance_to(millis(3_000));
    assert_eq!(step_rules(&run, preview.step).as_ref(), Some(&preview));
    assert_eq!(message_rules(&run, message), Some(preview));
}

#[test]
fn timer_step_is_shown_but_cannot_be_overridden() {
    let (run, _) = before_vote();
    let step = latest_step_rules(&run, None).expect("a timer has fired");
    assert!(!decision(&step, raft::BECOME_LEADER).can_override);
}

#[test]
fn override_of_past_step_forks_replays_from_link_and_can_be_undone() {
    let (mut run, upcoming) = before_vote();
    assert!(!has_lost_write(&mut run));
    let overrides = decision(&upcoming.step, raft::GRANT_VOTE).overrides_for_yes();
    let rule = raft::LOG_UP_TO_DATE;
    assert_eq!(overrides, [RuleOverride { rule, holds: true }]);
    override_rule(&mut run, &upcoming, rule);
    assert_eq!(run.current_branch_id(), BranchId(1));
    let taken = latest_step_rules(&run, None).expect("the step was executed");
    let vote = decision(&taken, raft::GRANT_VOTE);
    assert_eq!(
        (vote.answer(), vote.checks[2].status),
        (Some(true), RuleStatus::Overridden)
    );
    assert!(has_lost_write(&mut run));

    let mut reopened = open_link(&permalink::encode(&run.scenario()));
    assert!(has_lost_write(&mut reopened));
    assert_eq!(reopened.hash(), run.hash());

    run.undo().expect("the override is a user action");
    assert!(!has_lost_write(&mut run));
}

/// After a wrong truncation, the leader's match index for the follower is too high.
#[test]
fn leader_repairs_follower_that_deleted_acknowledged_entries() {
    let mut scenario = bundled("raft-stale-append");
    scenario.disabled_rules.clear();
    scenario.schedule.retain(|entry| entry.at < millis(400));
    let mut run = open_scenario(&scenario);
    let keeps_entries = |step: &StepRules| {
        step.decisions
            .iter()
            .any(|decision| decision.failed_rules() == [raft::ENTRY_CONFLICTS])
    };
    let heartbeat = find_upcoming(&mut run, NodeId(1), keeps_entries);
    override_rule(&mut run, &heartbeat, raft::ENTRY_CONFLICTS);
    let command = Command::Write {
        key: Key(0),
        value: 5,
    };
    run.act(Action::Request {
        client: ClientId(1),
        node: None,
        command,
        replicas: None,
    })
    .expect("the client exists");
    run.advance_to(millis(3_000));
    assert!(run.history(2).iter().all(|op| op.answered.is_some()));
}

#[test]
fn disabled_rule_is_shown_as_disabled() {
    let correct = before_vote().1.step;
    let mut run = open_scenario(&bundled("raft-no-election-restriction"));
    run.advance_to(correct.at);
    let step = step_rules(&run, correct.step).expect("the step is recorded");
    let vote = decision(&step, raft::GRANT_VOTE);
    assert_eq!(
        (vote.answer(), vote.checks[2].status),
        (Some(true), RuleStatus::Disabled)
    );
}

#[test]
fn refusal_leaves_later_decision_points_unreached() {
    let mut scenario = bundled("raft-no-prev-log-check");
    scenario.disabled_rules.clear();
    let is_refusal = |step: &StepRules| {
        step.decisions
            .iter()
            .any(|decision| decision.failed_rules() == [raft::PREV_LOG_MATCHES])
    };
    let step = find_upcoming(&mut open_scenario(&scenario), NodeId(2), is_refusal).step;
    let truncation = decision(&step, raft::TRUNCATE_LOG);
    assert_eq!(statuses(truncation), [RuleStatus::NotReached]);
    assert_eq!(
        (truncation.answer(), truncation.can_override),
        (None, false)
    );
}

#[test]
fn pbft_checks_all_its_rules_and_allows_no_override() {
    let mut run = open_scenario(&bundled("pbft-view-change"));
    // A replica with a slow clock joins the view change before its own timer fires.
    let slow_clock = Action::Skew {
        node: NodeId(3),
        permille: 1_000,
    };
    run.act(slow_clock).expect("the node is up");
    run.advance_to(millis(5_000));
    let steps = (0..run.end().step).filter_map(|step| step_rules(&run, step));
    let decisions: Vec<DecisionRecord> = steps.flat_map(|step| step.decisions).collect();
    assert!(decisions.iter().all(|decision| !decision.can_override));
    for &rule in pbft::DEFINITION
        .all_decision_points()
        .flat_map(|point| point.rules)
    {
        assert!(
            decisions.iter().any(|decision| decision.has_checked(rule)),
            "{rule:?}"
        );
    }
    assert!(!open_scenario(&scenario_with("zab", &[])).has_rules());
}

#[test]
fn rule_of_another_protocol_is_rejected_in_run_and_scenario() {
    let (mut run, upcoming) = before_vote();
    let message = upcoming.key;
    let rule = paxos::ACCEPT_QUORUM.into();
    assert!(
        run.act(Action::OverrideRule {
            message,
            rule,
            holds: true
        })
        .is_err()
    );

    override_rule(&mut run, &upcoming, raft::LOG_UP_TO_DATE);
    let mut scenario = run.scenario();
    scenario.protocol = "paxos".to_owned();
    let error = build_protocol(&scenario).expect_err("the rule is Raft's");
    assert!(
        render(&error, Lang::En).contains("belongs to the protocol “raft”"),
        "{error:?}"
    );
}

#[test]
fn file_is_warned_about_override_of_unchecked_rule() {
    let warnings = |rule: &str| {
        let file = format!(
            r#"{{"version": 2, "protocol": "raft", "plan": [
                {{"at": "100ms", "action": {{"fire_timer": {{"node": 1, "timer": 0}}}}}},
                {{"at": "101ms", "action": {{"override_rule": {{"rule": "{rule}", "holds": false,
                    "message": {{"from": {{"node": 1}}, "to": {{"node": 2}}, "number": 0}}}}}}}}]}}"#
        );
        let file = parse::scenario_file(file.as_bytes()).expect("the file is valid");
        find_no_ops(&file, Deadline::NEVER)
    };
    assert_eq!(warnings("raft_log_up_to_date"), []);
    let warning = render(&warnings("raft_prev_log_matches")[0], Lang::En);
    assert!(
        warning.contains("/plan/1") && warning.contains("does not check"),
        "{warning}"
    );
}
