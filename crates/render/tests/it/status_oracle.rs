//! Compares the status shown for a run with a naive recomputation from node and link state, at the
//! end of random runs of the built-in protocols.

use proptest::prelude::*;
use quorate_core::i18n::TextKey;
use quorate_core::ids::{Micros, NodeId, NodeSet};
use quorate_core::key;
use quorate_protocols::view_model::Condition;
use quorate_protocols::{Held, PropertyId, Protocol};
use quorate_render::layout::logs::{ShownSlot, SlotState};
use quorate_run::probe::advice_on;
use quorate_run::view_model::{Band, Fate, MessageNo, NodeDetail, PromiseState, Stage, Standing};
use quorate_run::{PROTOCOLS, Run, open};
use quorate_sim::action::Action;
use quorate_test_support::any_action::any_action;
use quorate_test_support::any_scenario::any_scenario;
use quorate_test_support::tier;

/// Starts a run of the protocol with this index, with random parameters, busy clients and 5%
/// message loss.
fn opened(number: usize, seed: u64) -> Run {
    let (protocol, ..) = PROTOCOLS[number];
    let mut scenario = any_scenario(protocol, seed, &[]);
    scenario.clients.busy_every = Some(Micros::from_millis(100));
    scenario.network.loss_permille = 50;
    open(&scenario).expect("the scenario is valid")
}

/// Returns the faults that the timeline shows as still active.
fn lasting(run: &Run) -> Vec<Band> {
    let bands = run.timeline(Micros::ZERO, run.end().at).bands.into_iter();
    bands.filter(|band| band.to.is_none()).collect()
}

fn is_wrong(bands: &[Band], node: Option<NodeId>, what: &[TextKey]) -> bool {
    let is_it = |band: &Band| band.peer == node.map(Into::into) && what.contains(&band.what.key);
    bands.iter().any(is_it)
}

/// Returns the log cells whose displayed state contradicts an entry that some node has committed.
fn wrong_signs(stage: &Stage) -> Vec<ShownSlot> {
    let logs = || stage.nodes.iter().filter_map(|node| node.face.log.as_ref());
    let wrong = |shown: &ShownSlot| {
        let mut knowing = logs().filter(|log| log.commit > shown.slot);
        let Some(decided) = knowing.find_map(|log| log.get(shown.slot)) else {
            return false;
        };
        let same = decided.command == shown.command;
        match shown.state {
            SlotState::Committed | SlotState::Coming => !same,
            SlotState::Doomed => same && decided.attempt == shown.attempt,
            SlotState::Open => false,
        }
    };
    let shown = quorate_render::layout::logs::logs(stage, 32)
        .slots
        .into_iter();
    shown.filter(wrong).collect()
}

/// Returns the nodes that store the latest decision, first according to the monitor and then
/// according to their durable state.
fn holders(run: &Run) -> Option<(NodeSet, NodeSet)> {
    let here = run.here();
    let last = here.monitor.last(&here.world)?;
    let slot = last.slot?;
    let holds = |(_, node): &(NodeId, &_)| {
        let node: &quorate_sim::world::NodeSlot<_> = node;
        match here.world.protocol.held(&node.durable, slot) {
            Held::Nothing => false,
            Held::Value(decree) => decree == last.decree,
            Held::Forgotten => true,
        }
    };
    let nodes = (0..).map(NodeId).zip(&here.world.nodes);
    Some((
        last.holders,
        nodes.filter(holds).map(|(id, _)| id).collect(),
    ))
}

proptest! {
    #![proptest_config(tier::proptest_config(100, 600))]

    #[test]
    fn what_is_said_is_so(
        number in 0..PROTOCOLS.len() - 1,
        seed in 0u64..1_000,
        deeds in proptest::collection::vec((any_action(), 0u64..400), 1..12),
    ) {
        let mut run = opened(number, seed);
        for (action, millis) in deeds {
            run.advance_to(run.moment().at.plus(Micros::from_millis(millis)));
            let _ = run.act(action);
        }
        let (bands, stage) = (lasting(&run), run.stage());
        for NodeDetail { id, condition, .. } in &stage.nodes {
            let (id, condition) = (*id, *condition);
            let down = is_wrong(&bands, Some(id), &[key!("did.kill"), key!("did.lose_disk")]);
            prop_assert_eq!(down, condition == Condition::Down, "{:?}: {:?}", id, bands);
            let paused = is_wrong(&bands, Some(id), &[key!("did.pause")]);
            prop_assert_eq!(paused, condition == Condition::Paused, "{:?}: {:?}", id, bands);
        }
        let cuts = [key!("did.cut"), key!("did.cut_one_way"), key!("did.split"), key!("did.isolate")];
        let cut = stage.faults.iter().any(|fault| fault.cut);
        prop_assert_eq!(is_wrong(&bands, None, &cuts), cut, "{:?}", bands);
        let agree = |it: &PromiseState| it.promise.id == PropertyId::Agreement && it.standing == Standing::Holds;
        if run.promises().iter().any(agree) && stage.blocktree.is_none() {
            prop_assert_eq!(wrong_signs(&stage), []);
        }
        if let Some((said, found)) = holders(&run) {
            prop_assert_eq!(said, found);
        }
        // A message shown as in flight can be dropped.
        let numbers = (0..run.messages_sent()).map(MessageNo);
        let under_way = numbers.filter_map(|no| run.message(no).filter(|it| it.fate == Fate::UnderWay));
        if let Some(message) = under_way.last() {
            prop_assert!(run.act(Action::Drop(message.key)).is_ok());
        }
    }
}

/// Random message loss must not be diagnosed as unavailability, since a retry can succeed.
#[test]
fn a_lossy_network_blocks_nobody() {
    for protocol in ["register", "broadcast"] {
        let number = PROTOCOLS.iter().position(|(id, ..)| *id == protocol);
        for seed in 0..30 {
            let mut run = opened(number.expect("the protocol is registered"), seed);
            run.advance_to(Micros::from_millis(1_000));
            assert!(!advice_on(&run).blocked, "{protocol}, seed {seed}");
        }
    }
}
