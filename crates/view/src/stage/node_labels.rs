//! What the stage writes on a node: its role, its value and the write that it has not applied.

use quorate_check::monitor::ViolationKind;
use quorate_core::ids::{Micros, NodeId};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, Key};
use quorate_protocol_api::Protocol as _;
use quorate_protocol_api::extensions::AcceptorState;
use quorate_protocol_api::inspect::Inspect as _;
use quorate_protocol_api::tally::Subject;
use quorate_protocol_api::view_model::{NodeViewModel, ProtocolInfo, RoleKind, TallyView};
use quorate_run::countdowns::LeaseCountdown;
use quorate_run::tallies::Tallies;
use quorate_run::{RequestState, Run};

use crate::facts::node::shows_key;
use crate::outcome::is_discarded_copy;
use crate::spotlight::Spotlight;
use crate::stage::count::Hue;
use crate::wording::Wordings;

/// The labels of one node.
#[derive(Clone, PartialEq, Debug)]
pub struct NodeLabels {
    /// The role that the node believes it has.
    pub role: LocalizedMsg,
    pub term: Option<LocalizedMsg>,
    /// What the node has promised and accepted, if the protocol's nodes are acceptors, as in Paxos.
    pub acceptor: Option<AcceptorState>,
    /// Whom the node has voted for, while that election is open or on the stage. The longest wording
    /// comes first.
    pub vote: Vec<LocalizedMsg>,
    /// The value that the node has applied, preferably for the key of the latest request.
    pub value: Option<LocalizedMsg>,
    /// The write command that `value` is the label of.
    pub applied: Option<Command>,
    /// The color of `value`, if the node is an acceptor and has learned that the value is chosen.
    pub learned: Option<Hue>,
    /// The node has learned that `value` is decided, and no other value was decided in its place.
    pub is_decided: bool,
    pub write: Option<UnappliedWrite>,
    /// Whether `write` is undecided, and the later of two that compete for one slot.
    pub holds_rival: bool,
}

/// A write that a node has stored without applying it.
#[derive(Clone, PartialEq, Debug)]
pub enum UnappliedWrite {
    /// The node has yet to learn its outcome, whatever the other nodes know.
    Undecided(LocalizedMsg),
    /// The write was discarded or lost. It is reported only if that happened after the last fault,
    /// repair or request, or if the write is in the spotlight.
    Lost(Command),
}

impl NodeLabels {
    /// Returns whether the node holds a value whose outcome it has yet to learn.
    pub fn is_undecided(&self) -> bool {
        matches!(self.write, Some(UnappliedWrite::Undecided(_)))
    }

    /// Returns what an acceptor has accepted or learned, and then what it has promised.
    pub fn acceptor_notes(&self) -> impl Iterator<Item = Wordings> {
        let learned = self.learned.map(|_| vec![msg!("stage.learned")]);
        let accepted = self.acceptor.iter().flat_map(|it| &it.accepted);
        let accepted = accepted.filter(|_| self.is_undecided()).map(|number| {
            vec![
                msg!("stage.accepted", number = number.clone()),
                msg!("stage.accepted.short", number = number.clone()),
            ]
        });
        accepted.chain(learned).chain(self.promise_note())
    }

    pub fn promise_note(&self) -> Option<Wordings> {
        let number = self.acceptor.as_ref()?.promised.as_ref()?;
        Some(vec![
            msg!("stage.promised", number = number.clone()),
            msg!("stage.promised.short", number = number.clone()),
        ])
    }
}

impl UnappliedWrite {
    /// Returns the value with a mark for its state, such as "x = 7?". A lost write has none.
    pub fn label(&self) -> Option<LocalizedMsg> {
        match self {
            UnappliedWrite::Undecided(value) => {
                Some(msg!("stage.undecided", value = value.clone()))
            }
            UnappliedWrite::Lost(_) => None,
        }
    }
}

/// Says how long a lease has left, in a long and a short wording.
pub fn describe_lease(lease: LeaseCountdown) -> [LocalizedMsg; 2] {
    // Finer steps would change too quickly to be read.
    let step = Micros::from_millis(if lease.duration > Micros::from_millis(500) {
        100
    } else {
        10
    });
    let time = Micros(lease.left.0.next_multiple_of(step.0));
    [
        msg!("stage.lease", time = time),
        msg!("stage.lease.short", time = time),
    ]
}

/// Labels the nodes at a run's cursor.
pub(crate) struct NodeLabeler<'a> {
    pub run: &'a Run,
    pub info: &'a ProtocolInfo,
    pub spotlight: &'a Spotlight,
    /// The recent requests, newest first.
    pub requests: &'a [RequestState],
    pub tallies: &'a Tallies<'a>,
}

impl NodeLabeler<'_> {
    pub(crate) fn labels(&self, node: NodeId, view: &NodeViewModel) -> NodeLabels {
        let run = self.run;
        let latest_key = self
            .requests
            .first()
            .and_then(|request| request.command.key());
        let keys = latest_key.into_iter().chain((0..Key::COUNT).map(Key));
        let durable = &run.cursor().world.nodes[node.index()].durable;
        let mut served = keys.filter(|key| shows_key(run.protocol(), node, durable, *key));
        let applied = served.find_map(|key| {
            let value = run.local_value(node, key)?;
            Some(Command::Write { key, value })
        });
        let lost = || self.lost_write(node).map(UnappliedWrite::Lost);
        let (stored, write) = self.stored_write(node, view).unzip();
        let acceptors = run.protocol().extensions().acceptors;
        let acceptor = acceptors.map(|it| it.acceptor_state(durable));
        let learned = applied.filter(|_| acceptor.as_ref().is_some_and(|it| it.has_learned));
        NodeLabels {
            role: view.role.clone(),
            term: self.term_label(node),
            acceptor,
            vote: self.vote(node, view).unwrap_or_default(),
            value: applied.map(|command| msg!("value.command", command = command)),
            applied,
            learned: learned.map(|write| self.decided_hue(write)),
            is_decided: applied.is_some_and(|command| self.is_decided(command)),
            write: write.or_else(lost),
            holds_rival: stored.is_some() && stored == self.spotlight.rival_write,
        }
    }

    /// Returns whether a node that has applied `write` thereby knows it to be decided. That is not
    /// so for the replicas of a register or a user's program, which apply every write that they
    /// receive, or if nodes have decided conflicting values.
    fn is_decided(&self, write: Command) -> bool {
        let has_decisions = self.info.voters_learn_outcome && self.info.counting.is_some();
        has_decisions && !self.conflicts().any(|both| both.contains(&write))
    }

    /// Returns the color of a decided write: `Rival` if it was the second of two values decided for one slot,
    /// and otherwise `Committed`.
    fn decided_hue(&self, write: Command) -> Hue {
        if self
            .conflicts()
            .any(|[first, second]| second == write && first != write)
        {
            Hue::Rival
        } else {
            Hue::Committed
        }
    }

    /// Returns the pairs of commands that were decided for the same slot.
    fn conflicts(&self) -> impl Iterator<Item = [Command; 2]> {
        let violations = self.run.cursor().monitor.violations().iter();
        violations.filter_map(|violation| match &violation.kind {
            ViolationKind::Disagreement { first, second, .. }
            | ViolationKind::LearnersDisagree { first, second, .. } => {
                Some([first.value.command, second.value.command])
            }
            _ => None,
        })
    }

    fn term_label(&self, node: NodeId) -> Option<LocalizedMsg> {
        let is_service = self.run.protocol().is_external_service(node);
        let term = self.term(node).filter(|_| !is_service)?;
        Some(msg!("flow.term", name = self.info.term_name, term = term))
    }

    fn term(&self, node: NodeId) -> Option<u32> {
        let durable = &self.run.cursor().world.nodes[node.index()].durable;
        self.run.protocol().term(durable)?.try_into().ok()
    }

    fn vote(&self, node: NodeId, view: &NodeViewModel) -> Option<Vec<LocalizedMsg>> {
        let durable = &self.run.cursor().world.nodes[node.index()].durable;
        let candidate = self.run.protocol().voted_for(durable)?;
        let term = self.term(node)?;
        // A candidate that is elected by sentinels has no vote of its own.
        let is_election = |view: &TallyView| {
            view.tally.subject == Subject::Election { term } && view.tally.voters.contains(node)
        };
        let is_on_stage = self
            .spotlight
            .attempts
            .iter()
            .any(|shown| is_election(shown));
        let is_open = self
            .tallies
            .open_at(candidate)
            .is_some_and(|open| is_election(&open));
        if view.kind == RoleKind::Down || !(is_on_stage || is_open) {
            return None;
        }
        let long = if candidate == node {
            msg!("stage.voted_for.itself")
        } else {
            msg!("stage.voted_for.node", node = candidate)
        };
        Some(vec![long, msg!("stage.voted_for", node = candidate)])
    }

    /// Returns the write that the node has stored without knowing its outcome, as a command and as a label.
    fn stored_write(
        &self,
        node: NodeId,
        view: &NodeViewModel,
    ) -> Option<(Command, UnappliedWrite)> {
        let run = self.run;
        let uncommitted = view.log.as_ref().and_then(|log| {
            let slots = (log.commit_index..log.end()).rev();
            let slots = slots.filter(|slot| !log.is_committed(*slot));
            let mut entries = slots.filter_map(|slot| Some((slot, log.get(slot)?.command)));
            entries.find(|(_, command)| command.is_write())
        });
        let state = &run.cursor().world.nodes[node.index()];
        let applied_slots = run
            .protocol()
            .applied_slots(&state.durable, &state.volatile);
        // An earlier write may have had the same value.
        let is_applied = |(slot, command)| {
            applied_slots.map_or_else(|| self.has_applied(node, command), |count| slot < count)
        };
        let (command, label) = match uncommitted.filter(|entry| !is_applied(*entry)) {
            Some((_, command)) => (command, msg!("value.command", command = command)),
            None => {
                let (vote, label) = run.protocol().undecided_vote(&state.durable)?;
                (vote.command, label)
            }
        };
        Some((command, UnappliedWrite::Undecided(label)))
    }

    /// Returns the write for [`UnappliedWrite::Lost`], among those that the node has stored.
    fn lost_write(&self, node: NodeId) -> Option<Command> {
        let last_change = self.run.cursor().faults.last_change;
        let last_action = last_change
            .map_or(0, |change| change.step)
            .max(self.requests.first()?.invoke_step);
        let is_shown = |request: &RequestState| {
            let mut scenes = self.spotlight.scenes.iter();
            scenes.any(|scene| scene.request() == Some(request.id))
        };
        let lost = self.requests.iter().filter(|request| {
            let since = if is_shown(request) { 0 } else { last_action };
            is_discarded_copy(self.run, node, request, since)
                && !self.has_applied(node, request.command)
        });
        lost.min_by_key(|request| !is_shown(request))
            .map(|request| request.command)
    }

    fn has_applied(&self, node: NodeId, command: Command) -> bool {
        match command {
            Command::Write { key, value } => self.run.local_value(node, key) == Some(value),
            _ => false,
        }
    }
}
