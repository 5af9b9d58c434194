//! Puts the advice of a status into words.

use quorate_core::ids::{Endpoint, NodeId, NodeSet};
use quorate_core::localized::{LocalizedMsg, MsgArg};
use quorate_core::msg;
use quorate_run::probe::{BlockingNode, CombinedRepair, Remedy, Repair};

use super::{Advice, Tolerance};
use crate::wording::{request_name, sentences};

/// If healing the links of more nodes than this would help, the advice is to heal all links
/// instead.
const MAX_NAMED_NODES: u8 = 3;

impl Advice {
    /// Returns the advice in one or two sentences.
    pub(crate) fn to_message(&self, is_sharded: bool) -> LocalizedMsg {
        match *self {
            Advice::Rescue {
                command,
                ref remedy,
                blocker,
                ..
            } => {
                let request = request_name(command);
                let repairs = describe_remedy(remedy);
                with_blocker(
                    blocker,
                    msg!("diagnosis.rescue", request = request, repairs = repairs),
                )
            }
            Advice::Restore {
                ref remedy,
                ref unreliable,
                blocker,
                write_again,
            } => {
                let repairs = describe_remedy(remedy);
                let advice = if write_again {
                    msg!("diagnosis.write_again", repairs = repairs)
                } else if is_sharded {
                    msg!("diagnosis.restore_keys", repairs = repairs)
                } else {
                    msg!("diagnosis.restore", repairs = repairs)
                };
                let alternative = describe_choice(unreliable)
                    .map(|repairs| msg!("diagnosis.may_help", repairs = repairs));
                with_blocker(blocker, alternative.into_iter().fold(advice, sentences))
            }
            Advice::Resolve(ref remedy) => {
                msg!("diagnosis.resolve", repairs = describe_remedy(remedy))
            }
            Advice::Settled(key) => msg!("diagnosis.settled", key = key.letter().to_string()),
            Advice::Available {
                serving,
                must_select,
                tolerance,
            } => {
                let serving = (!serving.is_empty()).then(|| {
                    if must_select {
                        msg!("diagnosis.accepting_nodes.select", nodes = serving)
                    } else {
                        msg!("diagnosis.accepting_nodes", nodes = serving)
                    }
                });
                let tolerance = tolerance.map(|it| describe_tolerance(it, is_sharded));
                let parts = serving.into_iter().chain(tolerance);
                parts
                    .reduce(sentences)
                    .expect("the advice names serving nodes or a tolerance")
            }
        }
    }
}

fn describe_tolerance(tolerance: Tolerance, is_sharded: bool) -> LocalizedMsg {
    match tolerance {
        Tolerance::Critical(nodes) if is_sharded => {
            msg!("diagnosis.keys_critical", nodes = MsgArg::AnyNode(nodes))
        }
        Tolerance::Failures { count, all_up } => match (count, all_up) {
            (1, true) => msg!("diagnosis.tolerates_one"),
            (_, true) => msg!("diagnosis.tolerates", count = count),
            (1, false) => msg!("diagnosis.tolerates_one_more"),
            (_, false) => msg!("diagnosis.tolerates_more", count = count),
        },
        Tolerance::Critical(nodes) => {
            msg!("diagnosis.critical_nodes", nodes = MsgArg::AnyNode(nodes))
        }
    }
}

fn with_blocker(blocker: Option<BlockingNode>, advice: LocalizedMsg) -> LocalizedMsg {
    match blocker {
        Some(blocker) => sentences(blocker.describe(), advice),
        None => advice,
    }
}

fn describe_remedy(remedy: &Remedy) -> LocalizedMsg {
    match remedy {
        Remedy::AnyOf(repairs) => describe_choice(repairs).expect("every repair has a phrase"),
        Remedy::Combined(repair) => describe_combined(*repair),
    }
}

/// Offers a choice among `repairs`, with one phrase for each kind. Returns `None` if there are none.
fn describe_choice(repairs: &[Repair]) -> Option<LocalizedMsg> {
    let nodes = |select: fn(&Repair) -> Option<NodeId>| -> NodeSet {
        repairs.iter().filter_map(select).collect()
    };
    let restarted = nodes(|repair| match repair {
        Repair::Restart(node) => Some(*node),
        _ => None,
    });
    let resumed = nodes(|repair| match repair {
        Repair::Resume(node) => Some(*node),
        _ => None,
    });
    let killed = nodes(|repair| match repair {
        Repair::Kill(node) => Some(*node),
        _ => None,
    });
    let accepting = nodes(|repair| match repair {
        Repair::VoteYes(node) => Some(*node),
        _ => None,
    });
    let healed = nodes(|repair| match repair {
        Repair::Heal(Endpoint::Node(node)) => Some(*node),
        _ => None,
    });
    let heals_all = repairs.contains(&Repair::HealAll);
    let names_links = !healed.is_empty() && (healed.len() <= MAX_NAMED_NODES || !heals_all);
    let reconnected = repairs.iter().find_map(|repair| match repair {
        Repair::Heal(Endpoint::Client(client)) => Some(*client),
        _ => None,
    });
    let phrases = [
        (!restarted.is_empty())
            .then(|| msg!("diagnosis.restart", nodes = MsgArg::AnyNode(restarted))),
        (!resumed.is_empty()).then(|| msg!("diagnosis.resume", nodes = MsgArg::AnyNode(resumed))),
        (!killed.is_empty()).then(|| msg!("diagnosis.kill", nodes = MsgArg::AnyNode(killed))),
        (!accepting.is_empty())
            .then(|| msg!("diagnosis.vote_yes", nodes = MsgArg::AnyNode(accepting))),
        names_links.then(|| {
            if healed == killed {
                msg!("diagnosis.heal_its_links")
            } else {
                msg!("diagnosis.heal", nodes = MsgArg::AnyNode(healed))
            }
        }),
        (heals_all && !names_links).then(|| msg!("diagnosis.heal_all")),
        reconnected
            .filter(|_| !heals_all)
            .map(|client| msg!("diagnosis.heal_client", client = client)),
    ];
    let join = |first, second| msg!("diagnosis.or", first = first, second = second);
    phrases.into_iter().flatten().reduce(join)
}

fn describe_combined(repair: CombinedRepair) -> LocalizedMsg {
    let count = repair.count;
    let nodes = repair.candidates;
    let revival = match (repair.paused, count == nodes.len()) {
        (false, true) => msg!("diagnosis.restart_all", nodes = nodes),
        (false, false) => msg!("diagnosis.restart_any", count = count, nodes = nodes),
        (true, true) => msg!("diagnosis.recover", nodes = nodes),
        (true, false) => msg!("diagnosis.recover_any", count = count, nodes = nodes),
    };
    let steps = [
        repair.heal.then(|| msg!("diagnosis.heal_all")),
        (count > 0).then(|| revival.clone()),
        (!repair.vote_yes.is_empty())
            .then(|| msg!("diagnosis.vote_yes_all", nodes = repair.vote_yes)),
    ];
    let join = |first, second| msg!("diagnosis.and", first = first, second = second);
    steps.into_iter().flatten().reduce(join).unwrap_or(revival)
}
