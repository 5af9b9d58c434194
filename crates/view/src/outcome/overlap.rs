//! Finds the earlier quorum that a read or an election must overlap.

use quorate_core::ids::NodeId;
use quorate_core::op::Command;
use quorate_protocol_api::tally::{Subject, Tally};
use quorate_run::RequestState;
use quorate_run::record::TallyRecord;
use quorate_run::tallies::Tallies;

use super::ballot::MAX_RECORDS_SEARCHED;

/// Returns two tallies: that of the last write to the same key that was committed before `read` began, and
/// that of the replies to `read` which `collector` has counted.
pub(crate) fn read_quorums<'a>(
    tallies: &Tallies<'a>,
    read: &RequestState,
    collector: NodeId,
) -> Option<[&'a TallyRecord; 2]> {
    let Command::Read { key } = read.command else {
        return None;
    };
    let query = tallies.attempts(collector).find(|record| {
        let tally = &record.tally;
        tally.request == Some(read.id) && matches!(tally.subject, Subject::Query { .. })
    })?;
    // Replies without a value only confirm a leader, which has the write itself.
    if query.tally.replies.len() < query.tally.yes.len().into() {
        return None;
    }
    let write = last_write(tallies, read.invoke_step, |write| {
        write.subject.command().and_then(|command| command.key()) == Some(key)
    })?;
    Some([write, query])
}

/// Returns the tally of the last commit of a write before `step` for which `is_relevant` returns `true`.
pub(crate) fn last_write<'a>(
    tallies: &Tallies<'a>,
    step: u64,
    is_relevant: impl Fn(&Tally) -> bool,
) -> Option<&'a TallyRecord> {
    let records = tallies.run.trace().tallies.before(step);
    records.take(MAX_RECORDS_SEARCHED).find(|record| {
        let tally = &record.tally;
        tally.is_decision()
            && tally.subject.command().is_some_and(Command::is_write)
            && tallies.is_honest(tally.collector)
            && is_relevant(tally)
    })
}
