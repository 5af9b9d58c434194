//! What the screen is about: the requests and attempts in focus, their prospects, and the order of
//! their outcomes.
//!
//! The stage, the status, the client cards, the top bar and the exporters all read the [`Spotlight`],
//! and never each other, so they cannot tell different stories.
//!
//! It is built in one direction: the requests in focus, the tallies that go with them (`choice`), an
//! account of each request (`account`, `progress`), and last their order (`order`).

mod account;
mod caveat;
mod choice;
mod order;
mod progress;
mod quorum;
mod tally;

use quorate_core::ids::ClientId;
use quorate_protocol_api::view_model::TallyView;
use quorate_run::probe::Diagnosis;
use quorate_run::tallies::Tallies;
use quorate_run::{Fate, RequestState, Run};

use crate::Side;
pub use account::RequestAccount;
pub use caveat::Caveat;
use choice::TallyChooser;
pub use order::Succession;
pub use progress::{Commit, DiscardCause, Progress};
pub use quorum::QuorumSize;
pub use tally::{ShownTally, Verdict};

/// The number of requests that can be in focus.
const MAX_REQUESTS: usize = 2;

#[derive(Clone, PartialEq, Debug, Default)]
pub struct Spotlight {
    /// At most two. Those that have taken effect come first, in the order in which they did.
    pub requests: Vec<RequestAccount>,
    /// At most two for each side of a partition. Within a side, they are ordered like `requests`,
    /// and votes that no client asked for come last.
    pub tallies: Vec<ShownTally>,
    /// What qualifies the last result of a client, for the clients that have such a result.
    pub caveats: Vec<(ClientId, Caveat)>,
    /// The votes that a decision takes now. There are several sizes if nodes disagree about the
    /// membership, and none if the protocol has no quorums.
    pub quorum_sizes: Vec<QuorumSize>,
    /// The probe's result, if the prospects rest on one.
    pub diagnosis: Option<Diagnosis>,
}

impl Spotlight {
    /// Returns the spotlight at the cursor. `recent` are the recent requests, newest first.
    pub(crate) fn new(
        tallies: &Tallies,
        sides: &[Side],
        recent: &[RequestState],
        diagnosis: Option<&Diagnosis>,
    ) -> Spotlight {
        let run = tallies.run;
        let diagnosis = diagnosis.filter(|diagnosis| !diagnosis.not_applicable);
        let lost = run.newly_lost_write();
        let mut in_focus = requests_in_focus(run, lost);
        let background = match in_focus.as_slice() {
            [only] => run.rival_before_heal(only),
            _ => None,
        };
        in_focus.extend(background);
        let mut shown = TallyChooser::new(tallies).choose_all(sides, recent, &in_focus);
        let caveats = caveat::of_all_clients(run);
        let account = |state: &RequestState| RequestAccount {
            is_new_loss: Some(*state) == lost,
            is_background: Some(*state) == background,
            ..RequestAccount::new(run, *state, &shown, diagnosis)
        };
        let mut requests: Vec<RequestAccount> = in_focus.iter().map(account).collect();
        order::arrange_requests(run, &mut requests);
        for tally in &mut shown {
            tally.adopt(&requests);
        }
        order::arrange_tallies(run, &requests, &mut shown);
        Spotlight {
            requests,
            quorum_sizes: quorum::sizes(run, &shown),
            tallies: shown,
            caveats,
            diagnosis: diagnosis.cloned(),
        }
    }

    /// Returns the most relevant tally: one that is under way, or else the latest. An election that
    /// cannot be won comes last.
    pub fn current_tally(&self) -> Option<&TallyView> {
        let views = self.tallies.iter().map(|shown| &shown.view);
        views.max_by_key(|view| {
            let is_futile = view.tally.subject.is_election() && !view.tally.outcome.is_success();
            (is_under_way(view), !is_futile, view.step)
        })
    }

    /// Returns a vote that belongs to no request and can still succeed, such as an election.
    pub fn internal_vote(&self) -> Option<&ShownTally> {
        let mut tallies = self.tallies.iter();
        tallies.find(|shown| shown.tally.request.is_none() && is_under_way(shown))
    }

    pub fn caveat(&self, client: ClientId) -> Option<Caveat> {
        let found = self.caveats.iter().find(|(owner, _)| *owner == client);
        found.map(|(_, caveat)| *caveat)
    }
}

/// Returns the latest requests, after a write that has just been `lost`.
fn requests_in_focus(run: &Run, lost: Option<RequestState>) -> Vec<RequestState> {
    let mut latest = run.reported_requests();
    if let Some(lost) = lost {
        latest.retain(|request| request.id != lost.id);
        // What has survived says most about a loss.
        latest.sort_by_key(|request| request.write_fate() != Some(Fate::Committed));
    }
    lost.into_iter().chain(latest).take(MAX_REQUESTS).collect()
}

fn is_under_way(view: &TallyView) -> bool {
    view.tally.outcome.is_open() && view.is_reachable()
}
