//! What the inspector says about each voter of a tally.

use quorate_core::ids::{ClientId, NodeId, NodeSet};
use quorate_core::op::{Command, Key};
use quorate_sim::action::{Action, TimedAction};
use quorate_test_support::{millis, open_scenario, scenario_with};
use quorate_view::outcome::{Absence, VoterState};
use quorate_view::stage::cluster_view;

#[test]
fn voter_is_cut_off_exactly_if_its_link_to_the_collector_is() {
    let [collector, down, far] = [NodeId(0), NodeId(1), NodeId(2)];
    let cut = Action::Cut {
        from: far.into(),
        to: collector.into(),
        both: false,
    };
    let write = Action::RequestOnce {
        client: ClientId(0),
        node: Some(collector),
        command: Command::Write {
            key: Key(0),
            value: 1,
        },
        replicas: None,
    };
    for fault in [cut, Action::Partition(NodeSet::EMPTY.with(far))] {
        let mut scenario = scenario_with("vote", &[("mode", "leaderless"), ("nodes", "3")]);
        let at = millis(10);
        let actions = [Action::Kill(down), fault, write];
        scenario.schedule = actions.map(|action| TimedAction { at, action }).into();
        let mut run = open_scenario(&scenario);
        run.advance_to(millis(200));
        let cluster = cluster_view(&run);
        let tally = cluster.nodes[0].tally.as_ref().expect("node 1 counts");
        assert_eq!(
            [collector, down, far].map(|node| cluster.voter_state(tally, node)),
            [
                VoterState::Yes,
                VoterState::Absent(Absence::Down),
                VoterState::Absent(Absence::CutOff)
            ],
            "{fault:?}"
        );
    }
}
