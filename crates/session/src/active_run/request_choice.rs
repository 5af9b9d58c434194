//! Shows a request that the user clicks in the list of recent requests, and returns to where they were.
//!
//! All views show the same instant, so showing a request that has already ended rewinds the whole
//! run to its outcome. The position before that click is the *present*, to which the user can
//! return.

use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::RequestId;
use quorate_run::RunPosition;

use quorate_view::outcome::is_settled;
use quorate_view::spotlight::request_row::rewind_to_outcome;

use super::ActiveRun;
use super::play_state::SuspendedPlayback;

/// A request that the user has clicked.
pub(super) struct RequestChoice {
    id: RequestId,

    /// The position of the cursor after the click.
    step: u64,
    next_action_index: usize,
    /// The state to return to, or `None` if neither this click nor an earlier one has rewound the run.
    return_point: Option<ReturnPoint>,
}

/// The state of playback before the first click.
struct ReturnPoint {
    position: RunPosition,
    suspended: SuspendedPlayback,
}

impl ActiveRun {
    /// Puts a request in the spotlight on its side of the network. If it has already taken effect or ended,
    /// also pauses and rewinds to that moment.
    pub(crate) fn show_request(&mut self, id: RequestId) -> Result<(), LocalizedMsg> {
        let request = self
            .run()
            .request(id)
            .ok_or_else(|| msg!("rejected.history_evicted"))?;
        let position = self.run().position();
        let mut left = None;
        if is_settled(self.run(), &request) {
            rewind_to_outcome(self.simulation.run_mut(), &request)?;
            if self.run().position() != position {
                let suspended = self.play_state.suspend();
                left = Some(ReturnPoint {
                    position,
                    suspended,
                });
            }
            self.pause();
        }
        self.transient.request_choice = Some(RequestChoice {
            id,

            step: self.run().position().step,
            next_action_index: self.run().cursor().next_action_index,
            return_point: self.take_return_point().or(left),
        });
        Ok(())
    }

    /// Returns `true` if a click on a request has rewound the run, and the user can still return.
    pub fn can_return_to_present(&self) -> bool {
        let choice = self.transient.request_choice.as_ref();
        choice.is_some_and(|choice| choice.return_point.is_some())
    }

    pub(crate) fn return_to_present(&mut self) {
        let Some(point) = self.take_return_point() else {
            return;
        };
        self.simulation.run_mut().seek_to_position(point.position);
        self.play_state.resume(point.suspended);
        // Otherwise the next refresh would pause at a violation that the user has already seen.
        self.rebuild_panels();
    }

    fn take_return_point(&mut self) -> Option<ReturnPoint> {
        self.transient.request_choice.take()?.return_point
    }

    /// Forgets the request that the user has clicked, and the position from which that click rewound the run.
    pub fn clear_request_choice(&mut self) {
        self.transient.request_choice = None;
    }

    /// Forgets the chosen request once the cursor has reached the position from which the user
    /// rewound. Also forgets it while a question is unanswered, because returning to the present
    /// could skip the question.
    pub(super) fn expire_request_choice(&mut self) {
        let has_question = self.hidden().question_time().is_some();
        let run = self.simulation.run();
        self.transient.request_choice.take_if(|choice| {
            let point = choice.return_point.as_ref();
            has_question || point.is_some_and(|point| run.position().step >= point.position.step)
        });
    }

    /// Returns the request that the user has clicked, while it is still to be shown. One that has taken
    /// effect or ended is shown until the cursor moves to another event, and any other until the cursor
    /// passes an action.
    pub fn chosen_request(&self) -> Option<RequestId> {
        let choice = self.transient.request_choice.as_ref()?;
        let run = self.run();
        let is_current = if is_settled(run, &run.request(choice.id)?) {
            choice.step == run.position().step
        } else {
            choice.next_action_index == run.cursor().next_action_index
        };
        is_current.then_some(choice.id)
    }
}
