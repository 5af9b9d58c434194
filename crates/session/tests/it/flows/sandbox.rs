//! Opening, resizing and resetting sandboxes, and their direct controls.

use std::assert_matches;

use quorate_core::ids::{ClientId, Micros, NodeId, NodeSet};
use quorate_core::key;
use quorate_core::op::{Command, Key, Response};
use quorate_protocol_api::host::NodeStatus;
use quorate_protocol_api::params::ParamValue;
use quorate_run::search::{CounterexampleSearch, SearchJob};
use quorate_session::suggestion::Suggestion;
use quorate_session::{Intent, PendingTool, PointerMode, Selection, Tool, View};
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;
use quorate_sim::scenario::file::LayoutName;
use quorate_test_support::all_protocols;
use quorate_view::stage::ClusterView;
use quorate_view::status::StatusKind;

use super::user::{TestUser, open_with_query};

const CLIENT_A: ClientId = ClientId(0);

fn open_explore() -> TestUser {
    open_with_query(&[("view", "explore")])
}

fn cluster(user: &TestUser) -> &ClusterView {
    &user.session.active_run().panels().cluster
}

/// Dispatches a request of client A and returns its response.
fn await_response(user: &mut TestUser, request: Intent) -> Option<Response> {
    user.dispatch(request);
    user.wait_for("the response", |session| {
        session.active_run().panels().cluster.clients[0]
            .pending
            .is_none()
    });
    Some(cluster(user).clients[0].last_result?.1)
}

fn assert_ready(user: &TestUser, name: &str) {
    let cluster = cluster(user);
    let status = user.session.active_run().status();
    assert_eq!(status.kind(), StatusKind::Idle, "{name}: {status:?}");
    assert_eq!(cluster.coordinator.is_some(), cluster.has_leader, "{name}");
    assert!(
        user.session.active_run().run().schedule().is_empty(),
        "{name}"
    );
}

#[test]
fn explore_opens_idle_majority_vote() {
    let user = open_explore();
    assert_eq!(user.session.view(), View::Explore);
    assert_eq!(user.session.active_run().panels().protocol.id, "vote");
    assert_eq!(cluster(&user).nodes.len(), 5);
    assert!(!cluster(&user).has_leader);
    assert_ready(&user, "vote");
    assert_eq!(
        user.session.suggestion(),
        Some(Suggestion::Write(ClientId(0)))
    );
}

#[test]
fn sandbox_settings_apply_only_to_the_preset_of_the_same_mode() {
    let user = open_explore();
    let mut groups = user.session.presets().groups.iter();
    let vote = groups.find(|group| group.protocol == "vote");
    for preset in &vote.expect("the vote is registered").defaults {
        let Scenario {
            params, clients, ..
        } = &*preset.scenario;
        let is_leaderless = preset.id == "leaderless";
        assert_eq!(params["mode"], ParamValue::from_input(preset.id));
        assert_eq!(params.contains_key("give_up_ms"), is_leaderless);
        assert_eq!(*clients != Scenario::new("vote").clients, is_leaderless);
    }
}

#[test]
fn every_sandbox_is_ready_and_accepts_a_write_at_two_sizes() {
    for protocol in all_protocols().iter().map(|protocol| protocol.id) {
        let mut user = open_explore();
        user.dispatch(Intent::OpenSandbox(protocol));
        assert_eq!(user.session.active_run().panels().protocol.id, protocol);
        let has_fault_bound = ["pbft", "broadcast"].contains(&protocol);
        let resize = if has_fault_bound {
            Intent::SetParam("f", 2)
        } else {
            Intent::SetParam("nodes", 7)
        };
        for intent in [Intent::ResetRun, resize] {
            user.dispatch(intent);
            assert_ready(&user, protocol);
            let response = await_response(&mut user, Intent::Write(CLIENT_A));
            assert_matches!(
                response,
                Some(Response::Done { .. }),
                "{protocol}: {response:?}"
            );
        }
        assert!(cluster(&user).nodes.len() >= 7, "{protocol}");
    }
}

#[test]
fn first_election_plays_only_when_the_protocol_is_chosen() {
    let mut user = open_explore();
    user.dispatch(Intent::OpenSandbox("raft"));
    assert!(user.now() == Micros::ZERO && user.session.active_run().is_playing());
    user.dispatch(Intent::SetParam("nodes", 3));
    assert!(user.now() > Micros::ZERO);
    user.dispatch(Intent::GoToStart);
    assert_eq!(cluster(&user).coordinator, None);
}

#[test]
fn shrinking_the_cluster_resets_only_quorum_sizes_that_no_longer_fit() {
    let mut user = open_explore();
    user.dispatch(Intent::OpenSandbox("register"));
    for (param, value) in [("read", 1), ("write", 5), ("nodes", 3)] {
        user.dispatch(Intent::SetParam(param, value));
    }
    let params = &user.session.active_run().initial_scenario().params;
    assert_eq!(cluster(&user).nodes.len(), 3);
    assert!(params.contains_key("read") && !params.contains_key("write"));
}

#[test]
fn kill_stays_armed_and_toggles_each_clicked_node() {
    let mut user = open_explore();
    user.dispatch(Intent::Select(Selection::Node(NodeId(4))));
    user.dispatch(Intent::ArmTool(PendingTool::Kill));
    for node in [0, 1, 3, 1] {
        user.dispatch(Intent::Select(Selection::Node(NodeId(node))));
    }
    let down: Vec<u8> = (0..5)
        .filter(|node| user.node_status(*node) == NodeStatus::Down)
        .collect();
    assert_eq!(down, [0, 3]);
    user.dispatch(Intent::ArmTool(PendingTool::Kill));
    assert_eq!(user.session.active_run().pointer(), PointerMode::Select);
}

#[test]
fn cut_stays_armed_and_its_button_changes_no_link() {
    let mut user = open_explore();
    let link = |node| Intent::Select(Selection::Link(NodeId(0).into(), NodeId(node).into()));
    user.dispatch(link(4));
    user.dispatch(Intent::ArmTool(PendingTool::Cut));
    for node in [1, 2, 3, 2] {
        user.dispatch(link(node));
    }
    user.dispatch(Intent::ArmTool(PendingTool::Cut));
    assert_eq!(user.session.active_run().pointer(), PointerMode::Select);
    let faults = cluster(&user)
        .faults
        .iter()
        .filter(|fault| fault.from == NodeId(0).into());
    let cut: Vec<NodeId> = faults.filter_map(|fault| fault.to.node()).collect();
    assert_eq!(cut, [NodeId(1), NodeId(3)]);
}

#[test]
fn request_resumes_playback_and_goes_to_chosen_node() {
    let mut user = open_explore();
    user.dispatch(Intent::OpenSandbox("register"));
    user.dispatch(Intent::Play(false));
    await_response(&mut user, Intent::Write(CLIENT_A));
    user.dispatch(Intent::ChooseRecipient(Some(NodeId(3))));
    user.dispatch(Intent::Read(CLIENT_A));
    let read = Command::Read { key: Key(0) };
    assert_eq!(
        cluster(&user).clients[0].pending,
        Some((read, NodeId(3), 1))
    );
}

#[test]
fn second_partition_reuses_the_added_client() {
    let mut user = open_explore();
    for node in [NodeId(3), NodeId(1)] {
        user.dispatch(Intent::ApplyAction(Action::Isolate(node)));
        let clients = cluster(&user).clients.iter();
        let mut side_sizes: Vec<u8> = clients.map(|client| client.reachable.len()).collect();
        side_sizes.sort_unstable();
        assert_eq!(side_sizes, [1, 4]);
        user.dispatch(Intent::ApplyAction(Action::HealAll));
    }
}

#[test]
fn model_checker_starts_from_a_run_with_an_added_client() {
    let mut user = open_explore();
    user.dispatch(Intent::ApplyAction(Action::Isolate(NodeId(3))));
    user.dispatch(Intent::Write(ClientId(1)));
    let scenario = user.session.active_run().run().scenario();
    let job = SearchJob::for_scenario(&scenario, user.now()).expect("the scenario is valid");
    let mut search = CounterexampleSearch::new(job).expect("the job is valid");
    assert_eq!(search.run_for(100), []);
    assert!(
        search
            .progress()
            .is_some_and(|progress| progress.states > 100)
    );
}

#[test]
fn time_stands_still_while_the_stage_fades() {
    let mut user = open_explore();
    user.dispatch(Intent::Write(CLIENT_A));
    for action in [Action::Isolate(NodeId(4)), Action::HealAll] {
        user.dispatch(Intent::ApplyAction(action));
        let start = user.now();
        let duration_ms = user.wait_for("the fade", |session| session.stage_fade().is_none());
        assert!(duration_ms > 0.0, "{action:?} starts a fade");
        assert_eq!(user.now(), start);
        user.wait_for("playback", |session| {
            session.active_run().run().position().at > start
        });
    }
    user.dispatch(Intent::ApplyAction(Action::Kill(NodeId(4))));
    assert_eq!(user.session.stage_fade(), None, "a crash moves nothing");
    user.session.set_reduced_motion(true);
    user.dispatch(Intent::ApplyAction(Action::Isolate(NodeId(3))));
    assert_eq!(user.session.stage_fade(), None, "the nodes jump");
}

#[test]
fn offer_of_the_previous_run_ends_with_the_next_action() {
    let mut user = open_explore();
    await_response(&mut user, Intent::Write(CLIENT_A));
    user.dispatch(Intent::ResetRun);
    assert_eq!(user.toast_key(), Some(key!("toast.restarted")));
    user.dispatch(Intent::Write(CLIENT_A));
    assert_eq!(user.toast_key(), None);
}

#[test]
fn top_bar_resizes_the_selected_pane_of_a_comparison() {
    let mut user = open_explore();
    user.dispatch(Intent::OpenTool(Tool::Compare));
    user.dispatch(Intent::SetParam("nodes", 9));
    let focused = &user.session.active_run().focused().panels().cluster;
    assert_eq!((cluster(&user).nodes.len(), focused.nodes.len()), (5, 9));
}

#[test]
fn sandbox_opens_in_flow_until_the_user_chooses_the_ring() {
    let mut user = open_explore();
    assert_eq!(user.session.active_run().layout(), LayoutName::Chart);
    user.dispatch(Intent::Layout(LayoutName::Ring));
    let later_visit = user.open_tab(&[("view", "explore")]);
    assert_eq!(later_visit.session.active_run().layout(), LayoutName::Ring);
}

#[test]
fn selected_nodes_become_one_side_and_other_cuts_stay() {
    let mut user = open_explore();
    let from = NodeId(0).into();
    let to = CLIENT_A.into();
    let both = false;
    user.dispatch(Intent::ApplyAction(Action::Cut { from, to, both }));
    user.press_keys(&["s", "1", "2", "Enter", "s", "1", "2", "3", "Enter"]);
    let sides = [NodeSet::all(3), NodeSet::all(5).difference(NodeSet::all(3))];
    let cluster = cluster(&user);
    assert_eq!(cluster.components, sides);
    assert!(cluster.sides.iter().all(|side| side.clients.len() == 1));
    assert!(
        cluster
            .faults
            .iter()
            .any(|fault| (fault.from, fault.to) == (from, to))
    );
}

#[test]
fn cut_tool_toggles_the_link_between_two_clicked_nodes() {
    let mut user = open_explore();
    user.dispatch(Intent::ArmTool(PendingTool::Cut));
    for cut_directions in [2, 0] {
        user.select_node(1);
        user.select_node(2);
        assert_eq!(cluster(&user).faults.len(), cut_directions);
    }
}
