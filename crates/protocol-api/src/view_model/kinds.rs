//! What nodes and messages do, in terms that apply to every protocol. Their colors follow from it.

use super::SemanticColor;

/// The part that a node believes it plays.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum RoleKind {
    Leader,
    /// The node drives a request in a protocol that has no leader.
    Coordinator,
    /// The node takes part in choosing a new leader and has none meanwhile.
    Candidate,
    /// The node is backing off, lagging or holding data for another node.
    Waiting,
    /// The node has voted for a value that it does not know to be decided.
    Voted,
    /// The node only responds to others. The stage names this role and `Voted` only for a selected node.
    Follower,
    /// The node has a fixed part of its own, like the tail of a chain.
    Specialist,
    /// The node has no vote, like a learner in Raft.
    NonVoter,
    /// The node is outside the cluster's configuration.
    NonMember,
    Attacker,
    Down,
}

impl RoleKind {
    pub fn color(self) -> SemanticColor {
        match self {
            RoleKind::Leader | RoleKind::Coordinator => SemanticColor::Accent,
            RoleKind::Candidate | RoleKind::Waiting => SemanticColor::Pending,
            RoleKind::Voted => SemanticColor::Success,
            RoleKind::Follower
            | RoleKind::Specialist
            | RoleKind::NonVoter
            | RoleKind::NonMember => SemanticColor::Neutral,
            RoleKind::Attacker => SemanticColor::Danger,
            RoleKind::Down => SemanticColor::Inactive,
        }
    }

    /// Returns whether the node is a leader or a coordinator.
    pub fn drives_requests(self) -> bool {
        matches!(self, RoleKind::Leader | RoleKind::Coordinator)
    }
}

/// The purpose of a message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MessageKind {
    /// A client's request, which a node may forward.
    Request,
    /// A value or an instruction from a leader or coordinator.
    Proposal,
    /// Part of a round that precedes a decision, such as an election.
    Poll,
    /// A yes vote, an acknowledgment or a successful response.
    Ack,
    Rejection,
    /// Gives a client no result: it should try again later or elsewhere, or the outcome is unknown.
    Deferral,
    /// Information that needs no vote, such as a heartbeat or a decision.
    Notice,
}

impl MessageKind {
    pub fn color(self) -> SemanticColor {
        match self {
            MessageKind::Request => SemanticColor::Client,
            MessageKind::Proposal => SemanticColor::Accent,
            MessageKind::Poll | MessageKind::Deferral => SemanticColor::Pending,
            MessageKind::Ack => SemanticColor::Success,
            MessageKind::Rejection => SemanticColor::Danger,
            MessageKind::Notice => SemanticColor::Neutral,
        }
    }
}
