//! Says who has gained or lost the leadership in a what-if.

use quorate_core::ids::NodeSet;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_protocol_api::inspect::Inspect as _;
use quorate_run::Run;

use crate::outcome::electors_since;
use crate::status::{Status, StatusLine};
use crate::wording::sentences;

/// The running nodes that act as leaders at one moment.
#[derive(Clone, Copy)]
pub(super) struct Leadership {
    leaders: NodeSet,
    step: u64,
}

impl Leadership {
    pub(super) fn at_cursor(run: &Run) -> Leadership {
        let running = run.running_nodes().iter();
        Leadership {
            leaders: running.filter(|node| run.acts_as_leader(*node)).collect(),
            step: run.position().step,
        }
    }

    /// Returns a line about the leaders that have stepped down since, and about the election of a new one.
    /// Returns `None` if there is no such change, or if `status` reports an election.
    pub(super) fn describe_change(self, run: &Run, status: &Status) -> Option<LocalizedMsg> {
        let info = run.protocol().info();
        let mut lines = status.lines.iter();
        if !info.has_leader || lines.any(|line| matches!(line, StatusLine::Elected { .. })) {
            return None;
        }
        let role = info.leader_name;
        let former = self.leaders.difference(Leadership::at_cursor(run).leaders);
        // A leader that has crashed has not stepped down, even if it has restarted.
        let effects = run.trace().faults.during(self.step..run.position().step);
        let deposed = effects
            .iter()
            .fold(former, |nodes, it| nodes.difference(it.crashed()));
        let deposed = deposed.intersection(run.running_nodes());
        let resignation = (!deposed.is_empty())
            .then(|| msg!("what_if.stepped_down", nodes = deposed, role = role));
        let successor = run
            .newest_leader()
            .filter(|node| !self.leaders.contains(*node));
        let election = successor.and_then(|node| {
            let voters = electors_since(run, node, self.step)?;
            Some(msg!(
                "what_if.elected",
                node = node,
                role = role,
                nodes = voters
            ))
        });
        resignation.into_iter().chain(election).reduce(sentences)
    }
}
