//! Compares the faults, log cells and messages that a run shows with node and link state, at the end
//! of random runs of the built-in protocols.

use proptest::prelude::*;
use quorate_core::i18n::TextKey;
use quorate_core::ids::{Micros, NodeId};
use quorate_core::key;
use quorate_protocol_api::PropertyId;
use quorate_protocol_api::host::NodeStatus;
use quorate_run::{MessageId, PropertyState, PropertyStatus, Run, open};
use quorate_sim::action::Action;
use quorate_test_support::any_scenario::random_scenario;
use quorate_test_support::random_actions::{LOST_DISKS, OUTAGES, REQUESTS, RandomActions};
use quorate_test_support::{EXTRA_PROTOCOLS, all_protocols, tier};
use quorate_view::diagram::{FaultInterval, message_detail, timeline};
use quorate_view::facts::DeliveryStatus;
use quorate_view::stage::logs::{EntryState, SlotState};
use quorate_view::stage::{ClusterView, NodeDetail, cluster_view};

/// Starts a run of the protocol with this index, with random parameters, busy clients and 5%
/// message loss.
fn random_run(index: usize, seed: u64) -> Run {
    let protocol = all_protocols()[index].id;
    let mut scenario = random_scenario(protocol, seed, &[]);
    scenario.clients.request_interval = Some(Micros::from_millis(100));
    scenario.network.loss_permille = 50;
    open(&scenario).expect("the scenario is valid")
}

/// Returns the faults that the timeline shows as still active.
fn active_faults(run: &Run) -> Vec<FaultInterval> {
    let faults = timeline(run, Micros::ZERO, run.end().at).faults.into_iter();
    faults.filter(|fault| fault.to.is_none()).collect()
}

fn has_fault(faults: &[FaultInterval], node: Option<NodeId>, keys: &[TextKey]) -> bool {
    let matches = |fault: &FaultInterval| {
        fault.endpoint == node.map(Into::into) && keys.contains(&fault.description.key)
    };
    faults.iter().any(matches)
}

/// Checks that an entry looks committed exactly if its node knows that, and that no slot looks like a
/// conflict if the nodes `agree`.
fn check_logs(cluster: &ClusterView, agree: bool) {
    let logs = cluster
        .nodes
        .iter()
        .filter_map(|node| Some((node.id, node.view.log.as_ref()?)));
    for (node, log) in logs {
        for slot in log.first_slot..log.end() {
            let view = cluster.log_slot(slot);
            assert!(!agree || view.state != SlotState::Conflict, "slot {slot}");
            let Some((_, entry, state)) = view.entries.iter().find(|it| it.0 == node) else {
                assert_eq!(log.get(slot), None);
                continue;
            };
            let is_solid = matches!(
                state,
                EntryState::Committed | EntryState::Conflict { is_known: true }
            );
            assert_eq!(is_solid, slot < log.commit_index, "slot {slot} of {node:?}");
            let has_rival = view.entries.iter().any(|it| it.1.command != entry.command);
            assert!(!has_rival || view.state != SlotState::Open, "slot {slot}");
        }
    }
}

proptest! {
    #![proptest_config(tier::proptest_config(100, 600))]

    #[test]
    fn views_match_the_state(
        index in 0..all_protocols().len() - EXTRA_PROTOCOLS.len(),
        seed in 0u64..1_000,
        delays in proptest::collection::vec(0u64..400, 1..12),
    ) {
        let mut run = random_run(index, seed);
        let mut actions = RandomActions::new(seed, &[OUTAGES, LOST_DISKS, REQUESTS]);
        for millis in delays {
            run.advance_to(run.position().at.saturating_add(Micros::from_millis(millis)));
            actions.act(&mut run);
        }
        let faults = active_faults(&run);
        let cluster = cluster_view(&run);
        for NodeDetail { id, status, .. } in &cluster.nodes {
            let id = *id;
            let status = *status;
            let down = has_fault(&faults, Some(id), &[key!("action.kill"), key!("action.lose_disk")]);
            prop_assert_eq!(down, status == NodeStatus::Down, "{:?}: {:?}", id, faults);
            let paused = has_fault(&faults, Some(id), &[key!("action.pause")]);
            prop_assert_eq!(paused, status == NodeStatus::Paused, "{:?}: {:?}", id, faults);
        }
        let cuts = [key!("action.cut"), key!("action.cut_one_way"), key!("action.partition"), key!("action.isolate")];
        let cut = cluster.faults.iter().any(|fault| fault.cut);
        prop_assert_eq!(has_fault(&faults, None, &cuts), cut, "{:?}", faults);
        let agreement_holds = |state: &PropertyState| state.property.id == PropertyId::Agreement && state.status == PropertyStatus::Holds;
        if cluster.blocktree.is_none() {
            check_logs(&cluster, run.properties().iter().any(agreement_holds));
        }
        // A message shown as in flight can be dropped.
        let ids = (0..run.messages_sent()).map(MessageId);
        let in_flight = ids.filter_map(|id| message_detail(&run, id).filter(|message| message.status == DeliveryStatus::InFlight));
        if let Some(message) = in_flight.last() {
            prop_assert!(run.act(Action::Drop(message.key)).is_ok());
        }
    }
}
