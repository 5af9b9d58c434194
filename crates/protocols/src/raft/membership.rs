//! Cluster configurations and membership changes (dissertation chapter 4).

use quorate_core::ids::{NodeId, NodeSet};
use quorate_core::op::{Command, Decree, Order};

use super::{Change, Config, Raft, Role, Turn};
use crate::common::quorum::majority;

/// A cluster configuration.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Members {
    pub voters: NodeSet,
    /// In a joint configuration, the new voters (C_new), while `voters` is C_old. Otherwise empty.
    pub joining: NodeSet,
    /// Non-voting members, which receive the log but do not count toward quorums.
    pub learners: NodeSet,
}

impl Members {
    pub fn initial(config: &Config) -> Members {
        let all = NodeSet::all(config.nodes);
        Members {
            voters: NodeSet::all(config.voters),
            joining: NodeSet::EMPTY,
            learners: all.difference(NodeSet::all(config.nodes - config.learners)),
        }
    }

    pub fn is_joint(&self) -> bool {
        !self.joining.is_empty()
    }

    pub fn votes(&self, node: NodeId) -> bool {
        self.all_voters().contains(node)
    }

    pub fn all_voters(&self) -> NodeSet {
        self.voters.union(self.joining)
    }

    /// Returns all nodes that receive the log.
    pub fn everyone(&self) -> NodeSet {
        self.all_voters().union(self.learners)
    }

    /// Returns whether `yes` contains a majority of the voters, and of the new voters if joint.
    pub fn quorum(&self, yes: NodeSet) -> bool {
        let enough = |voters: NodeSet| yes.intersection(voters).len() >= majority(voters.len());
        enough(self.voters) && (self.joining.is_empty() || enough(self.joining))
    }

    /// Returns an identifier for this configuration: a bitmap if it consists of voters only and
    /// they fit, and otherwise an FNV-1a hash.
    fn mark(&self) -> u32 {
        if let Some(mark) = Command::mark_of_voters(self.voters)
            && self.everyone() == self.voters
        {
            return mark;
        }
        let sets = [self.voters, self.joining, self.learners];
        let sets = sets.into_iter();
        let nodes = sets.flat_map(|set| set.iter().map(|node| node.0).chain([255]));
        let mixed = nodes.fold(0x811c_9dc5, |mark: u32, byte| {
            (mark ^ u32::from(byte)).wrapping_mul(0x0100_0193)
        });
        mixed & !Command::VOTERS
    }

    /// Returns the log command that represents this configuration.
    pub fn decree(&self) -> Decree {
        Decree {
            request: None,
            command: Command::Members { mark: self.mark() },
        }
    }

    /// Returns the next configuration on the way to `goal`, or `None` while new voters are still
    /// catching up. A new voter first joins as a learner, so that quorums never wait for an empty
    /// log.
    fn towards(
        &self,
        goal: &Members,
        caught_up: NodeSet,
        change: Change,
        me: NodeId,
    ) -> Option<Members> {
        let newcomers = goal.voters.difference(self.voters);
        let strangers = newcomers.union(goal.learners).difference(self.everyone());
        if !strangers.is_empty() {
            let learners = self.learners.union(strangers);
            return Some(Members { learners, ..*self });
        }
        if self.voters == goal.voters {
            return Some(*goal);
        }
        if change == Change::Joint {
            let ready = newcomers.difference(caught_up).is_empty();
            return ready.then_some(Members {
                joining: goal.voters,
                ..*self
            });
        }
        if !newcomers.is_empty() {
            let node = newcomers.intersection(caught_up).iter().next()?;
            return Some(Members {
                voters: self.voters.with(node),
                learners: self.learners.without(node),
                ..*self
            });
        }
        // Remove the leader last.
        let leaving = self.voters.difference(goal.voters);
        let node = leaving.without(me).iter().next().unwrap_or(me);
        Some(Members {
            voters: self.voters.without(node),
            ..*self
        })
    }

    /// Returns the configuration that follows this joint configuration.
    fn settled(&self) -> Members {
        Members {
            voters: self.joining,
            joining: NodeSet::EMPTY,
            learners: self.learners.difference(self.joining),
        }
    }

    /// Returns the configuration that an admin command asks for.
    fn ordered(&self, order: Order) -> Members {
        let (mut voters, mut learners) = (self.voters, self.learners);
        match order {
            Order::AddLearner(node) if !voters.contains(node) => {
                learners.insert(node);
            }
            Order::AddVoter(node) => {
                voters.insert(node);
            }
            Order::Remove(node) => {
                voters.remove(node);
                learners.remove(node);
            }
            Order::Voters(set) => voters = set,
            Order::AddLearner(_) | Order::HandOver(_) => {}
        }
        Members {
            voters,
            joining: NodeSet::EMPTY,
            learners: learners.difference(voters),
        }
    }
}

impl Turn<'_, Raft> {
    /// Sets the leader's target configuration. It replaces any previous target and is lost when the
    /// leader changes.
    pub(super) fn on_change_of_members(&mut self, order: Order) {
        let members = *self.durable.log.members();
        let now = if members.is_joint() {
            members.settled()
        } else {
            members
        };
        let goal = now.ordered(order);
        let Role::Leader(leader) = &mut self.volatile.role else {
            return;
        };
        if goal.voters.is_empty() {
            return; // a cluster needs at least one voter
        }
        leader.goal = (goal != now).then(|| Box::new(goal));
        self.pursue_goal();
    }

    /// Appends the next configuration toward the target, once the previous one is committed.
    pub(super) fn pursue_goal(&mut self) {
        let log = &self.durable.log;
        let members = *log.members();
        let Role::Leader(leader) = &mut self.volatile.role else {
            return;
        };
        if log.members_end() > self.volatile.commit {
            return; // only one change may be uncommitted
        }
        if members.is_joint() {
            return self.change_to(members.settled());
        }
        // Until it commits an entry of its own term, a leader cannot rule out an uncommitted change
        // by an earlier leader. The dissertation originally omitted this rule.
        let knows = self.volatile.commit > leader.begins;
        if !knows && !self.config.0.broken.change_uncommitted {
            return;
        }
        let Some(goal) = leader.goal.as_deref().copied() else {
            return;
        };
        if goal == members {
            leader.goal = None;
            return;
        }
        let commit = self.volatile.commit;
        let caught_up = |node: &NodeId| {
            let peer = leader.peers[node.index()];
            peer.sure && peer.matched >= commit
        };
        let learning = members.learners.iter().filter(caught_up).collect();
        if let Some(next) = members.towards(&goal, learning, self.config.0.change, self.me) {
            self.change_to(next);
        }
    }

    /// Appends and replicates a configuration. It takes effect immediately, but can be overwritten
    /// until it is committed.
    fn change_to(&mut self, members: Members) {
        debug_assert!(
            !members.voters.is_empty(),
            "a cluster needs at least one voter"
        );
        debug_assert_ne!(
            members,
            *self.durable.log.members(),
            "the configuration must change"
        );
        self.append(members.decree(), Some(Box::new(members)));
        self.spread();
        self.commit_what_a_quorum_has();
    }
}
