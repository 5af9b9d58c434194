//! The hints of a first visit, which suggest one thing at a time to try in the sandbox.

use quorate_core::i18n::TextKey;
use quorate_core::key;

use crate::ActiveRun;

/// The hints, in the order in which they appear.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Hint {
    Write,
    Kill,
    Restart,
    Partition,
    Heal,
    Read,
    Lesson,
}

impl Hint {
    pub fn text(self) -> TextKey {
        match self {
            Hint::Write => key!("hint.write"),
            Hint::Kill => key!("hint.kill"),
            Hint::Restart => key!("hint.restart"),
            Hint::Partition => key!("hint.partition"),
            Hint::Heal => key!("hint.heal"),
            Hint::Read => key!("hint.read"),
            Hint::Lesson => key!("hint.lesson"),
        }
    }

    /// Returns the hint for the state that the user has reached.
    pub(crate) fn advance(self, active: &ActiveRun) -> Hint {
        let cluster = &active.panels.cluster;
        let has_majority = 2 * usize::from(cluster.running_nodes().len()) > cluster.nodes.len();
        let are_all_up = usize::from(cluster.running_nodes().len()) == cluster.nodes.len();
        let latest = active.run.requests().next_back();
        let has_read =
            latest.is_some_and(|request| !request.command.is_write() && request.answered.is_some());
        match self {
            _ if self <= Hint::Heal && cluster.is_partitioned() => Hint::Heal,
            // The first action is the write that plays by itself.
            Hint::Write if active.run.schedule().len() > 1 => Hint::Kill,
            Hint::Kill if active.hold().is_some() && !has_majority => Hint::Restart,
            Hint::Restart if are_all_up => Hint::Partition,
            Hint::Heal | Hint::Read if has_read || !active.panels.protocol.supports_read => {
                Hint::Lesson
            }
            Hint::Heal => Hint::Read,
            _ => self,
        }
    }
}
