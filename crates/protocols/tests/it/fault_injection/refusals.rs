//! The majority vote under random faults, with reads and with nodes that vote no.

use quorate_core::ids::NodeSet;
use quorate_protocol_api::Protocol;
use quorate_protocol_api::dynamic::DynProtocol;
use quorate_protocols::common::LogLimits;
use quorate_protocols::vote::Mode;
use quorate_protocols::vote::coordinator::CoordinatorVote;
use quorate_protocols::vote::leaderless::LeaderlessVote;
use quorate_sim::action::Action;
use quorate_sim::rng::KeyedRng;
use quorate_test_support::fault_harness::FaultHarness;
use quorate_test_support::millis;

use super::configs::vote_config;
use super::driver::{FaultRun, FaultRunOutcome};

/// Consecutive seeds cycle through the modes, the cluster sizes, one or two keys and the log's limits.
pub fn run_refusing_vote(seed: u64) -> FaultRunOutcome {
    // The deadlines are shorter and longer than a retransmission timeout.
    let (mode, give_up_ms) = [
        (Mode::Leaderless, Some(150)),
        (Mode::Leaderless, Some(500)),
        (Mode::Leaderless, None),
        (Mode::Coordinator, None),
        (Mode::AllToAll, None),
    ][(seed % 5) as usize];
    let mut config = vote_config(mode, 3 + (seed % 3) as u8);
    config.give_up_timeout = give_up_ms.map(millis);
    if seed % 4 >= 2 {
        config.limits = LogLimits {
            retained: 2,
            window: 6,
        };
    }
    let protocol = match mode {
        Mode::Coordinator => DynProtocol::new(CoordinatorVote { settings: config }),
        Mode::AllToAll | Mode::Leaderless => DynProtocol::new(LeaderlessVote { settings: config }),
    };
    FaultRun::new(protocol, config, seed)
        .keys(1 + (seed % 2) as u8)
        .fault_sequence(choose_refusers)
        .run_with_faults(1_000)
}

/// Lets a third of the nodes vote no, whatever their roles. Some of the time it first repairs the
/// cluster, so that refusals and not crashes decide the next requests.
fn choose_refusers(harness: &mut FaultHarness<DynProtocol>, rng: &mut KeyedRng) {
    if rng.bernoulli_permille(500) {
        harness.heal();
    }
    for node in NodeSet::all(harness.world.protocol.size()).iter() {
        harness.act(if rng.bernoulli_permille(333) {
            Action::vote_no(node)
        } else {
            Action::vote_yes(node)
        });
    }
}
