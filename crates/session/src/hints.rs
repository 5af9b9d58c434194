//! The hints of a first visit, which suggest one thing at a time to try in the default sandbox.
//!
//! They tell one story: the majority commits, the minority's write times out and fails, and after the
//! heal a read returns the majority's value. A hint that states a fact is derived from the run, so it
//! stays true whatever the user does instead.

use quorate_core::i18n::TextKey;
use quorate_core::key;
use quorate_core::op::Response;
use quorate_run::{RequestState, Run};
use quorate_view::Side;
use quorate_view::spotlight::SideAvailability;

use crate::ActiveRun;

/// The hints, in the order in which they appear.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Hint {
    Write,
    Kill,
    Restart,
    Partition,
    /// The partition lacks a side that can commit, or one that cannot.
    Repartition,
    WriteOnMajority,
    WriteOnMinority,
    TimeOut,
    Heal,
    Read,
    VoteNo,
    Lesson,
}

impl Hint {
    pub fn text(self) -> TextKey {
        match self {
            Hint::Write => key!("hint.write"),
            Hint::Kill => key!("hint.kill"),
            Hint::Restart => key!("hint.restart"),
            Hint::Partition => key!("hint.partition"),
            Hint::Repartition => key!("hint.repartition"),
            Hint::WriteOnMajority => key!("hint.write_majority"),
            Hint::WriteOnMinority => key!("hint.write_minority"),
            Hint::TimeOut => key!("hint.time_out"),
            Hint::Heal => key!("hint.heal"),
            Hint::Read => key!("hint.read"),
            Hint::VoteNo => key!("hint.vote_no"),
            Hint::Lesson => key!("hint.lesson"),
        }
    }

    /// Returns the hint for the state that the user has reached.
    pub(crate) fn advance(self, active: &ActiveRun) -> Hint {
        let cluster = &active.panels().cluster;
        let running = usize::from(cluster.running_nodes().len());
        let has_majority = 2 * running > cluster.nodes.len();
        let has_refuser = cluster.nodes.iter().any(|node| node.is_refusing);
        let answered = || requests_since_change(active.run()).filter(|it| it.answered.is_some());
        let has_written = || answered().any(|request| request.command.is_write());
        let has_read = || answered().any(|request| !request.command.is_write());
        match self {
            _ if self <= Hint::Read && cluster.is_partitioned() => self.during_partition(active),
            Hint::Kill if active.hold().is_some() && !has_majority => Hint::Restart,
            Hint::Restart if running == cluster.nodes.len() => Hint::Partition,
            Hint::Repartition | Hint::WriteOnMajority => Hint::Partition,
            Hint::WriteOnMinority | Hint::TimeOut | Hint::Heal => Hint::Read,
            Hint::Read | Hint::VoteNo if has_refuser && has_written() => Hint::Lesson,
            Hint::Read if has_read() => Hint::VoteNo,
            _ => self,
        }
    }

    fn during_partition(self, active: &ActiveRun) -> Hint {
        let majority = sides_with(active, SideAvailability::Quorum);
        let minority = sides_with(active, SideAvailability::NoQuorum);
        let has_written = |sides: &[&Side], response| {
            requests_since_change(active.run()).any(|request| {
                request.command.is_write()
                    && request.answered.is_some_and(|(_, told)| told == response)
                    && sides
                        .iter()
                        .any(|side| side.contains(request.id.client.into()))
            })
        };
        let is_minority_waiting = active.panels().cluster.clients.iter().any(|client| {
            client.pending.is_some() && minority.iter().any(|side| side.contains(client.id.into()))
        });
        if majority.is_empty() || minority.is_empty() {
            Hint::Repartition
        } else if !has_written(&majority, Response::Done { value: None }) {
            Hint::WriteOnMajority
        } else if is_minority_waiting && (active.hold().is_some() || self == Hint::TimeOut) {
            Hint::TimeOut
        } else if has_written(&minority, Response::Failed) {
            Hint::Heal
        } else {
            Hint::WriteOnMinority
        }
    }
}

/// Returns the sides with this availability on which a client can reach a running node.
fn sides_with(active: &ActiveRun, availability: SideAvailability) -> Vec<&Side> {
    let cluster = &active.panels().cluster;
    let sides = cluster.sides.iter().zip(&cluster.spotlight.scenes);
    sides
        .filter_map(|(side, scene)| {
            let condition = scene.condition?;
            let is_usable = !condition.running.is_empty() && !side.clients.is_empty();
            (is_usable && condition.availability == availability).then_some(side)
        })
        .collect()
}

/// Returns the requests that were made since the last fault or repair, newest first.
fn requests_since_change(run: &Run) -> impl Iterator<Item = RequestState> {
    let since = run.cursor().faults.last_change.map(|change| change.step);
    run.requests()
        .rev()
        .take_while(move |request| Some(request.invoke_step) > since)
}
