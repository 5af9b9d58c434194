//! What a probe found out, as data and as a note.

use quorate_core::ids::{NodeId, NodeSet, Peer};
use quorate_core::localized::Say;
use quorate_core::op::Command;
use quorate_core::say;
use serde::Serialize;

/// What is to be said of the future of a cluster as things are.
#[derive(Clone, PartialEq, Debug, Default, Serialize)]
pub struct Advice {
    /// Clients have nothing to ask for here, so there is nothing to say.
    pub unasked: bool,
    /// Requests stay unanswered.
    pub blocked: bool,
    /// Only the one that has waited longest does: its client reaches nobody who could answer it.
    pub stranded: bool,
    /// The request that has waited longest; `None` where nobody waits, and one was made up.
    pub request: Option<Command>,
    /// Where one is: whatever is enough by itself to have the request answered.
    pub repairs: Vec<Repair>,
    /// Who is to blame, where one node is.
    pub held_up: Option<HeldUp>,
    /// Where nothing is enough by itself.
    pub together: Option<Together>,
    /// Any so many more nodes can fail, and requests are answered all the same.
    pub spare: u8,
    /// None has failed so far.
    pub all_up: bool,
    /// These are all but one, whichever that is.
    pub alone: bool,
    /// Where there is none to spare: without any of these requests stay unanswered.
    pub vital: NodeSet,
    /// Where links are cut and only some nodes can go on: those.
    pub able: NodeSet,
    /// Where clients have to turn to one of these: not those that only serve others.
    pub accept: NodeSet,
    /// What they have to choose first, while the old one may go on alone.
    #[serde(skip)]
    pub leader: Option<Say>,
}

/// A single thing that can be put right.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Repair {
    Restart(NodeId),
    Resume(NodeId),
    /// Every link of one peer.
    Mend(Peer),
    MendAll,
    Kill(NodeId),
}

/// A node that is not in touch with enough others to get anywhere. But these still hear it, as a leader or
/// as a candidate without hope, and so nobody gets anywhere.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
pub struct HeldUp {
    pub by: NodeId,
    pub heard_by: NodeSet,
}

/// Several things that are enough together.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
pub struct Together {
    /// All links have to be mended as well.
    pub mend: bool,
    /// So many of these have to come back, whichever they are.
    pub count: u8,
    pub of: NodeSet,
    /// Some of them are only paused.
    pub paused: bool,
}

/// So many nodes whose links have to be mended are named; where there are more, all links are meant.
const NAMED_MAX: u8 = 3;

impl Advice {
    /// Those of the nodes that run at which requests are answered.
    pub fn can_go_on(&self, up: NodeSet) -> NodeSet {
        match (self.blocked, self.able.is_empty()) {
            (true, _) => NodeSet::EMPTY,
            (false, true) => up,
            (false, false) => self.able.intersection(up),
        }
    }

    /// One or two sentences.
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

    /// Each kind of repair once.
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
