//! Cluster configurations and membership changes (dissertation chapter 4).

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{AdminCommand, Command, LogCommand};
use quorate_protocol_api::quorum::majority;
use quorate_protocol_api::{ProtocolEvent, Slot};

use super::{Config, Raft, ReconfigMode, Role, StepContext};

const FNV_OFFSET_BASIS: u32 = 0x811c_9dc5;
const FNV_PRIME: u32 = 0x0100_0193;
/// Separates the node sets when a configuration is hashed. No node has this id.
const SET_SEPARATOR: u8 = u8::MAX;

/// A cluster configuration.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Membership {
    pub voters: NodeSet,
    /// In a joint configuration, the new voters (C_new), while `voters` is C_old. Otherwise empty.
    pub new_voters: NodeSet,
    /// Non-voting members, which receive the log but do not count toward quorums.
    pub learners: NodeSet,
}

impl Membership {
    pub(crate) fn initial(config: &Config) -> Membership {
        let all = NodeSet::all(config.nodes);
        Membership {
            voters: NodeSet::all(config.voters),
            new_voters: NodeSet::EMPTY,
            learners: all.difference(NodeSet::all(config.nodes - config.learners)),
        }
    }

    pub fn is_joint(&self) -> bool {
        !self.new_voters.is_empty()
    }

    pub(crate) fn is_voter(&self, node: NodeId) -> bool {
        self.all_voters().contains(node)
    }

    pub(crate) fn all_voters(&self) -> NodeSet {
        self.voters.union(self.new_voters)
    }

    /// Returns all nodes that receive the log.
    pub(crate) fn all_members(&self) -> NodeSet {
        self.all_voters().union(self.learners)
    }

    /// Returns whether `yes` contains a majority of the voters, and of the new voters if joint.
    pub fn is_quorum(&self, yes: NodeSet) -> bool {
        let has_majority =
            |voters: NodeSet| yes.intersection(voters).len() >= majority(voters.len());
        has_majority(self.voters) && (self.new_voters.is_empty() || has_majority(self.new_voters))
    }

    /// Returns the event that reports this configuration as the result of the slots below `below`.
    pub(super) fn to_event(self, below: Slot) -> ProtocolEvent {
        ProtocolEvent::VotersCommitted {
            below,
            voters: self.voters,
            new_voters: self.new_voters,
            learners: self.learners,
        }
    }

    /// Returns an identifier for this configuration. A configuration with only a set of voters is
    /// encoded as a bit mask if their ids fit. Any other configuration is hashed with FNV-1a.
    fn fingerprint(&self) -> u32 {
        if let Some(fingerprint) = Command::encode_voters(self.voters)
            && self.all_members() == self.voters
        {
            return fingerprint;
        }
        let sets = [self.voters, self.new_voters, self.learners];
        let sets = sets.into_iter();
        let nodes = sets.flat_map(|set| set.iter().map(|node| node.0).chain([SET_SEPARATOR]));
        let hash = nodes.fold(FNV_OFFSET_BASIS, |fingerprint: u32, byte| {
            (fingerprint ^ u32::from(byte)).wrapping_mul(FNV_PRIME)
        });
        hash & !Command::VOTER_MASK_FLAG
    }

    /// Returns the log command that represents this configuration.
    pub(crate) fn to_command(self) -> LogCommand {
        LogCommand {
            request: None,
            command: Command::Reconfigure {
                config_tag: self.fingerprint(),
            },
        }
    }

    /// Returns the next configuration on the way to `target`, or `None` while new voters are still
    /// catching up. A new voter first joins as a learner, so that quorums never wait for an empty
    /// log.
    fn next_step_toward(
        &self,
        target: &Membership,
        caught_up: NodeSet,
        mode: ReconfigMode,
        me: NodeId,
    ) -> Option<Membership> {
        let added_voters = target.voters.difference(self.voters);
        let non_members = added_voters
            .union(target.learners)
            .difference(self.all_members());
        if !non_members.is_empty() {
            let learners = self.learners.union(non_members);
            return Some(Membership { learners, ..*self });
        }
        if self.voters == target.voters {
            return Some(*target);
        }
        if mode == ReconfigMode::Joint {
            let ready = added_voters.difference(caught_up).is_empty();
            return ready.then_some(Membership {
                new_voters: target.voters,
                ..*self
            });
        }
        if !added_voters.is_empty() {
            let node = added_voters.intersection(caught_up).iter().next()?;
            return Some(Membership {
                voters: self.voters.with(node),
                learners: self.learners.without(node),
                ..*self
            });
        }
        // Remove the leader last.
        let leaving = self.voters.difference(target.voters);
        let node = leaving.without(me).iter().next().unwrap_or(me);
        Some(Membership {
            voters: self.voters.without(node),
            ..*self
        })
    }

    /// Returns the configuration that follows this joint configuration.
    fn leave_joint(&self) -> Membership {
        Membership {
            voters: self.new_voters,
            new_voters: NodeSet::EMPTY,
            learners: self.learners.difference(self.new_voters),
        }
    }

    /// Returns the configuration that an admin command asks for.
    fn with_command(&self, command: AdminCommand) -> Membership {
        let (mut voters, mut learners) = (self.voters, self.learners);
        match command {
            AdminCommand::AddLearner(node) if !voters.contains(node) => {
                learners.insert(node);
            }
            AdminCommand::AddVoter(node) => {
                voters.insert(node);
            }
            AdminCommand::Remove(node) => {
                voters.remove(node);
                learners.remove(node);
            }
            AdminCommand::SetVoters(set) => voters = set,
            AdminCommand::AddLearner(_)
            | AdminCommand::TransferLeadership(_)
            | AdminCommand::VoteNo
            | AdminCommand::VoteYes => {}
        }
        Membership {
            voters,
            new_voters: NodeSet::EMPTY,
            learners: learners.difference(voters),
        }
    }
}

impl StepContext<'_, Raft> {
    /// Sets the leader's target configuration. It replaces any previous target and is lost when the
    /// leader changes.
    pub(super) fn on_membership_change(&mut self, command: AdminCommand) {
        let members = *self.durable.log.members();
        let current = if members.is_joint() {
            members.leave_joint()
        } else {
            members
        };
        let target = current.with_command(command);
        let Role::Leader(leader) = &mut self.volatile.role else {
            return;
        };
        if target.voters.is_empty() {
            return; // a cluster needs at least one voter
        }
        leader.target_members = (target != current).then(|| Box::new(target));
        self.advance_membership_change();
    }

    /// Appends the next configuration toward the target, once the previous one is committed.
    pub(super) fn advance_membership_change(&mut self) {
        let log = &self.durable.log;
        let members = *log.members();
        let Role::Leader(leader) = &mut self.volatile.role else {
            return;
        };
        if log.members_end() > self.volatile.commit_index {
            return; // only one change may be uncommitted
        }
        if members.is_joint() {
            return self.propose_membership(members.leave_joint());
        }
        // Until it commits an entry of its own term, a leader cannot rule out an uncommitted change
        // by an earlier leader. The dissertation originally omitted this rule.
        let has_committed_in_term = self.volatile.commit_index > leader.term_start;
        if !has_committed_in_term && !self.config.settings.defects.early_reconfig {
            return;
        }
        let Some(target) = leader.target_members.as_deref().copied() else {
            return;
        };
        if target == members {
            leader.target_members = None;
            return;
        }
        let commit_index = self.volatile.commit_index;
        let caught_up = |node: &NodeId| {
            let progress = leader.progress[node.index()];
            progress.is_replicating && progress.match_index >= commit_index
        };
        let ready_learners = members.learners.iter().filter(caught_up).collect();
        if let Some(next) = members.next_step_toward(
            &target,
            ready_learners,
            self.config.settings.reconfig_mode,
            self.me,
        ) {
            self.propose_membership(next);
        }
    }

    /// Appends and replicates a configuration. It takes effect immediately, but can be overwritten
    /// until it is committed.
    fn propose_membership(&mut self, members: Membership) {
        debug_assert!(
            !members.voters.is_empty(),
            "a cluster needs at least one voter"
        );
        debug_assert_ne!(
            members,
            *self.durable.log.members(),
            "the configuration must change"
        );
        self.append_as_leader(members.to_command(), Some(Box::new(members)));
        self.broadcast_append();
        self.advance_commit_index();
    }
}
