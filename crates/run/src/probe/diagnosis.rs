//! The result of a probe, as data and as a localized message.

use quorate_core::ids::{NodeId, NodeSet, Peer};
use quorate_core::localized::Say;
use quorate_core::op::Command;
use quorate_core::say;
use serde::Serialize;

/// Whether the cluster is available, which repairs would help, and which failures it tolerates.
#[derive(Clone, PartialEq, Debug, Default, Serialize)]
pub struct Advice {
    /// The protocol accepts no writes, so there is nothing to diagnose.
    pub unasked: bool,
    /// The cluster answers no requests.
    pub blocked: bool,
    /// Only the oldest request is stuck: its client cannot reach a node that could answer.
    pub stranded: bool,
    /// The oldest pending request, or `None` if the probe used a synthetic one.
    pub request: Option<Command>,
    /// Repairs that each suffice to get the request answered.
    pub repairs: Vec<Repair>,
    /// The node that blocks the others, if there is exactly one.
    pub held_up: Option<HeldUp>,
    /// A combination that helps when no single repair does.
    pub together: Option<Together>,
    /// How many more arbitrary node failures are tolerated.
    pub spare: u8,
    /// Every node is running.
    pub all_up: bool,
    /// Any single node can serve on its own.
    pub alone: bool,
    /// Nodes whose individual failure makes the cluster unavailable.
    pub vital: NodeSet,
    /// The nodes that can serve despite faulty links. Empty if all running nodes can.
    pub able: NodeSet,
    /// The client-facing subset of the serving nodes. Empty if clients may contact any running
    /// node.
    pub accept: NodeSet,
    /// The role the serving nodes must first elect, if the old leader may keep acting alone.
    #[serde(skip)]
    pub leader: Option<Say>,
}

/// A single repair that may restore availability.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Repair {
    Restart(NodeId),
    Resume(NodeId),
    /// Heals every link of one endpoint.
    Mend(Peer),
    MendAll,
    Kill(NodeId),
}

/// A leader or candidate that cannot reach a quorum, but whose messages keep other nodes from
/// making progress.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
pub struct HeldUp {
    pub by: NodeId,
    pub heard_by: NodeSet,
}

/// Several repairs that restore availability in combination.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
pub struct Together {
    /// All links must be healed as well.
    pub mend: bool,
    /// How many arbitrary members of `of` must be revived.
    pub count: u8,
    pub of: NodeSet,
    /// Some of the candidates are paused rather than down.
    pub paused: bool,
}

/// If healing the links of more nodes than this would help, the message suggests healing all links
/// instead.
const NAMED_MAX: u8 = 3;

impl Advice {
    /// Returns the subset of `up` that can answer requests.
    pub fn can_go_on(&self, up: NodeSet) -> NodeSet {
        match (self.blocked, self.able.is_empty()) {
            (true, _) => NodeSet::EMPTY,
            (false, true) => up,
            (false, false) => self.able.intersection(up),
        }
    }

    /// Summarizes the diagnosis in one or two sentences.
    pub fn say(&self) -> Say {
        if self.blocked {
            return self.say_what_helps();
        }
        if self.stranded {
            let others = match self.accept.is_empty() {
                true => say!("advice.others"),
                false => self.say_who_accepts(),
            };
            return say!("advice.both", one = self.say_what_helps(), other = others);
        }
        let can_fail = match self.vital.is_empty() {
            true if self.alone => say!("advice.alone"),
            true if self.all_up && self.spare == 1 => say!("advice.one_can_fail"),
            true if self.all_up => say!("advice.can_fail", spare = self.spare),
            true if self.spare == 1 => say!("advice.one_spare"),
            true => say!("advice.spare", spare = self.spare),
            false => say!("advice.vital", vital = self.vital),
        };
        match self.accept.is_empty() {
            true => can_fail,
            false => {
                say!(
                    "advice.both",
                    one = self.say_who_accepts(),
                    other = can_fail
                )
            }
        }
    }

    fn say_who_accepts(&self) -> Say {
        match self.leader.clone() {
            Some(role) => say!("advice.able_led", able = self.accept, role = role),
            None => say!("advice.able", able = self.accept),
        }
    }

    fn say_what_helps(&self) -> Say {
        let what = match self.request {
            Some(request) => say!("advice.request", what = request),
            None => say!("advice.any_request"),
        };
        let help = self.repairs_in_words().into_iter();
        let help = help.reduce(|one, other| say!("advice.or", one = one, other = other));
        let help = help.or(self.together.map(Together::say));
        let blocked = match help {
            Some(help) => say!("advice.blocked", what = what, help = help),
            None => say!("advice.hopeless", what = what),
        };
        match self.held_up {
            Some(HeldUp { by, heard_by }) => {
                let why = say!("advice.held_up", who = by, heard_by = heard_by);
                say!("advice.both", one = why, other = blocked)
            }
            None => blocked,
        }
    }

    /// Returns one phrase for each kind of repair.
    fn repairs_in_words(&self) -> Vec<Say> {
        let nodes = |of: fn(&Repair) -> Option<NodeId>| -> NodeSet {
            self.repairs.iter().filter_map(of).collect()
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
        let mended = nodes(|repair| match repair {
            Repair::Mend(Peer::Node(node)) => Some(*node),
            _ => None,
        });
        let mends_all = self.repairs.contains(&Repair::MendAll);
        let names_links = (1..=NAMED_MAX).contains(&mended.len());
        let all = [
            (!restarted.is_empty()).then(|| say!("advice.restart", nodes = restarted)),
            (!resumed.is_empty()).then(|| say!("advice.resume", nodes = resumed)),
            (!killed.is_empty()).then(|| say!("advice.kill", nodes = killed)),
            names_links.then(|| match mended == killed {
                true => say!("advice.mend_its"),
                false => say!("advice.mend", nodes = mended),
            }),
            (mends_all && !names_links).then(|| say!("advice.mend_all")),
        ];
        all.into_iter().flatten().collect()
    }
}

impl Together {
    fn say(self) -> Say {
        let (count, nodes) = (self.count, self.of);
        let back = match (self.paused, count == nodes.len()) {
            (false, true) => say!("advice.restart_all", nodes = nodes),
            (false, false) => say!("advice.restart_any", count = count, nodes = nodes),
            (true, true) => say!("advice.bring_back", nodes = nodes),
            (true, false) => say!("advice.bring_back_any", count = count, nodes = nodes),
        };
        match self.mend {
            true => say!("advice.and", one = say!("advice.mend_all"), other = back),
            false => back,
        }
    }
}
