//! Decides what has become of each request, attempt and side of the network.
//!
//! This is the only module that turns the raw facts of a run into a verdict. Those facts are the fates of
//! writes, the *tallies* in which nodes report the votes that they have counted, and the result of the
//! *probe*, which tries repairs and failures on a copy of the cluster. The verdicts are data without text.
//! [`wording`](crate::wording) puts each into words, and the sentence, the counts, the clients' cards, the
//! sequence diagram and the captions only present those words.
//!
//! | Question | Answer |
//! |---|---|
//! | What has become of this request, and why? | [`RequestOutcome`], or more briefly [`RequestSummary`] |
//! | What do the votes that one node has counted amount to? | [`AttemptOutcome`] |
//! | What has become of this node's vote? | [`VoterState`] |
//! | Can this side of the network serve requests? | [`Condition`] |
//! | Is this event an election, a decision or a discarded write? | `Milestone` |
//! | What does this client know? | [`ClientOutcome`], from the [`Answer`] that it has got |
//!
//! The verdict on a request is built in three steps: an [`Answer`] classifies a response, a
//! [`RequestSummary`] adds the fate of the write, and a [`RequestOutcome`] adds the circumstances. The
//! attempts of a request are then judged in the light of that outcome. Nothing is adjusted afterward.

mod answer;
mod attempt;
mod attempt_judge;
pub(crate) mod ballot;
mod candidacy;
mod client;
mod contrast;
mod discarded_copy;
pub(crate) mod doubt;
pub(crate) mod first_round;
mod livelock;
mod milestone;
pub(crate) mod order;
pub(crate) mod overlap;
mod progress;
mod reason;
mod remark;
mod request;
mod shortfall;
mod side;
mod stale_read;
mod summary;
mod voter;

use quorate_run::probe::{Diagnosis, diagnose};
use quorate_run::tallies::Tallies;
use quorate_run::{RequestState, Run};

pub use answer::Answer;
pub(crate) use answer::Reception;
pub(crate) use attempt::AttemptState;
pub use attempt::{Attempt, AttemptOutcome, Decider, Discard};
pub use ballot::{NoVote, NoVoteCause};
pub use candidacy::Candidacy;
pub(crate) use candidacy::electors_since;
pub use client::ClientOutcome;
pub(crate) use client::is_refuted;
pub(crate) use contrast::{Contrast, MinorityEnding};
pub(crate) use discarded_copy::is_discarded_copy;
pub use doubt::is_settled;
pub(crate) use livelock::Livelock;
pub(crate) use milestone::Milestone;
pub use progress::{Activity, Commit, DiscardCause, RequestProgress, Severity};
pub use reason::{Evidence, JobState, Reason};
pub use remark::WriteRemark;
pub use request::RequestOutcome;
pub(crate) use shortfall::{Shortfall, uncounted_shortage};
pub(crate) use side::Assessor;
pub use side::{Condition, Share, SideState, Spread, StaleLeader, WriteRule};
pub(crate) use stale_read::missed_command;
pub use summary::RequestSummary;
pub use voter::{Absence, Missing, VoterState};

/// Decides the outcomes of requests and attempts at a run's cursor.
#[derive(Clone, Copy)]
pub(crate) struct Judge<'a> {
    run: &'a Run,
    tallies: &'a Tallies<'a>,
    /// The probe's result. Without it, only the number of reachable nodes says whether a request is blocked.
    diagnosis: Option<&'a Diagnosis>,
}

impl<'a> Judge<'a> {
    pub(crate) fn new(tallies: &'a Tallies<'a>, diagnosis: Option<&'a Diagnosis>) -> Judge<'a> {
        Judge {
            run: tallies.run,
            tallies,
            diagnosis,
        }
    }
}

/// Returns the acknowledged write that has just been lost. The screen reports it before anything else.
pub(crate) fn loss_to_report(run: &Run) -> Option<RequestState> {
    run.newly_lost_write()
}

/// Returns the requests that the screen would call blocked. If a client is waiting, this runs the probe.
pub(crate) fn blocked_requests(run: &Run) -> Vec<RequestState> {
    let clients = run.cursor().world.clients.iter();
    let waiting = clients.filter_map(|state| run.request(state.client.pending?.id));
    let mut waiting: Vec<RequestState> = waiting.collect();
    if !waiting.is_empty() {
        let (tallies, diagnosis) = (Tallies::new(run), diagnose(run));
        let judge = Judge::new(&tallies, Some(&diagnosis));
        waiting.retain(|request| judge.request(*request, None).is_blocked());
    }
    waiting
}
