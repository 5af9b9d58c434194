//! The result of a probe, as data and as a localized message.
//!
//! A probe simulates copies of the current state to find out whether requests would be answered,
//! and which repairs or further failures would change that.

use quorate_core::ids::{Endpoint, NodeId, NodeSet};
use quorate_core::localized::{LocalizedMsg, MsgArg};
use quorate_core::msg;
use quorate_core::op::Command;
use serde::Serialize;

/// Whether the cluster is available, which repairs would help, and which failures it tolerates.
#[derive(Clone, PartialEq, Debug, Default, Serialize)]
pub struct Diagnosis {
    /// The protocol accepts no writes, so there is nothing to diagnose.
    pub not_applicable: bool,
    /// The cluster answers no requests.
    pub blocked: bool,
    /// The cluster is available, but the oldest request is stuck because its client cannot reach a
    /// node that could answer it.
    pub stranded: bool,
    /// The oldest pending request, or `None` if none was pending and the probe sent its own.
    pub request: Option<Command>,
    /// Repairs that each suffice to get the request answered.
    pub repairs: Vec<Repair>,
    /// The node that blocks the others, if there is exactly one.
    pub blocker: Option<Blocker>,
    /// A combination that helps when no single repair does.
    pub combined_repair: Option<CombinedRepair>,
    /// How many more arbitrary node failures are tolerated.
    pub tolerated_failures: u8,
    /// Every node is running.
    pub all_up: bool,
    /// Any single node can serve on its own.
    pub any_node_suffices: bool,
    /// Nodes whose individual failure makes the cluster unavailable.
    pub critical: NodeSet,
    /// The nodes that can serve despite faulty links. Empty if all running nodes can.
    pub serving: NodeSet,
    /// The nodes in `serving` that accept client requests. Empty if every node that accepts
    /// requests can also serve them.
    pub accepting: NodeSet,
    /// The protocol's word for its leader, if the nodes in `accepting` must elect a new one while
    /// the old leader may keep acknowledging writes alone.
    #[serde(skip)]
    pub leader_role: Option<LocalizedMsg>,
}

/// A single repair that may restore availability.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Repair {
    Restart(NodeId),
    Resume(NodeId),
    /// Heals every link of one endpoint.
    Heal(Endpoint),
    HealAll,
    Kill(NodeId),
}

/// A leader or candidate that cannot reach a quorum, but whose messages keep other nodes from
/// making progress.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
pub struct Blocker {
    pub node: NodeId,
    /// The running nodes that receive its messages.
    pub recipients: NodeSet,
}

/// Several repairs that restore availability in combination.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
pub struct CombinedRepair {
    /// All links must be healed as well.
    pub heal: bool,
    /// The number of nodes that must be restarted or resumed. Any members of `candidates` will do.
    pub count: u8,
    /// The crashed or paused nodes to choose from.
    pub candidates: NodeSet,
    /// Some of the candidates are paused rather than down.
    pub paused: bool,
}

/// If healing the links of more nodes than this would help, the message suggests healing all links
/// instead.
const MAX_NAMED_NODES: u8 = 3;

impl Diagnosis {
    /// Returns the subset of `running` that can answer requests.
    pub fn serving_nodes(&self, running: NodeSet) -> NodeSet {
        match (self.blocked, self.serving.is_empty()) {
            (true, _) => NodeSet::EMPTY,
            (false, true) => running,
            (false, false) => self.serving.intersection(running),
        }
    }

    /// Summarizes the diagnosis in one or two sentences.
    pub fn to_message(&self) -> LocalizedMsg {
        if self.blocked {
            return self.describe_repairs();
        }
        if self.stranded {
            let others = if self.accepting.is_empty() {
                msg!("diagnosis.others_succeed")
            } else {
                self.describe_accepting()
            };
            return msg!(
                "diagnosis.both",
                first = self.describe_repairs(),
                second = others
            );
        }
        let tolerance = match self.critical.is_empty() {
            true if self.any_node_suffices => msg!("diagnosis.any_node_suffices"),
            true if self.all_up && self.tolerated_failures == 1 => msg!("diagnosis.tolerates_one"),
            true if self.all_up => msg!("diagnosis.tolerates", count = self.tolerated_failures),
            true if self.tolerated_failures == 1 => msg!("diagnosis.tolerates_one_more"),
            true => msg!("diagnosis.tolerates_more", count = self.tolerated_failures),
            false => msg!(
                "diagnosis.critical_nodes",
                nodes = MsgArg::AnyNode(self.critical)
            ),
        };
        if self.accepting.is_empty() {
            tolerance
        } else {
            msg!(
                "diagnosis.both",
                first = self.describe_accepting(),
                second = tolerance
            )
        }
    }

    fn describe_accepting(&self) -> LocalizedMsg {
        match self.leader_role.clone() {
            Some(role) => msg!(
                "diagnosis.electing_nodes",
                nodes = self.accepting,
                role = role
            ),
            None => msg!("diagnosis.accepting_nodes", nodes = self.accepting),
        }
    }

    fn describe_repairs(&self) -> LocalizedMsg {
        let subject = match self.request {
            Some(write @ Command::Write { .. }) => msg!("diagnosis.write", command = write),
            Some(request) => msg!("diagnosis.request", command = request),
            None => msg!("diagnosis.any_request"),
        };
        let advice = self.repair_phrases().into_iter();
        let advice =
            advice.reduce(|first, second| msg!("diagnosis.or", first = first, second = second));
        let advice = advice.or(self.combined_repair.map(CombinedRepair::to_message));
        let blocked = match advice {
            Some(advice) => msg!("diagnosis.blocked", request = subject, repairs = advice),
            None => subject,
        };
        match self.blocker {
            Some(Blocker { node, recipients }) => {
                let reason = msg!(
                    "diagnosis.one_way_leader",
                    node = node,
                    heard_by = recipients
                );
                msg!("diagnosis.both", first = reason, second = blocked)
            }
            None => blocked,
        }
    }

    /// Returns one phrase for each kind of repair.
    fn repair_phrases(&self) -> Vec<LocalizedMsg> {
        let nodes = |select: fn(&Repair) -> Option<NodeId>| -> NodeSet {
            self.repairs.iter().filter_map(select).collect()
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
        let healed = nodes(|repair| match repair {
            Repair::Heal(Endpoint::Node(node)) => Some(*node),
            _ => None,
        });
        let heals_all = self.repairs.contains(&Repair::HealAll);
        let names_links = (1..=MAX_NAMED_NODES).contains(&healed.len());
        let phrases = [
            (!restarted.is_empty())
                .then(|| msg!("diagnosis.restart", nodes = MsgArg::AnyNode(restarted))),
            (!resumed.is_empty())
                .then(|| msg!("diagnosis.resume", nodes = MsgArg::AnyNode(resumed))),
            (!killed.is_empty()).then(|| msg!("diagnosis.kill", nodes = MsgArg::AnyNode(killed))),
            names_links.then(|| {
                if healed == killed {
                    msg!("diagnosis.heal_its_links")
                } else {
                    msg!("diagnosis.heal", nodes = MsgArg::AnyNode(healed))
                }
            }),
            (heals_all && !names_links).then(|| msg!("diagnosis.heal_all")),
        ];
        phrases.into_iter().flatten().collect()
    }
}

impl CombinedRepair {
    fn to_message(self) -> LocalizedMsg {
        let (count, nodes) = (self.count, self.candidates);
        let revival = match (self.paused, count == nodes.len()) {
            (false, true) => msg!("diagnosis.restart_all", nodes = nodes),
            (false, false) => msg!("diagnosis.restart_any", count = count, nodes = nodes),
            (true, true) => msg!("diagnosis.recover", nodes = nodes),
            (true, false) => msg!("diagnosis.recover_any", count = count, nodes = nodes),
        };
        if self.heal {
            msg!(
                "diagnosis.and",
                first = msg!("diagnosis.heal_all"),
                second = revival
            )
        } else {
            revival
        }
    }
}
