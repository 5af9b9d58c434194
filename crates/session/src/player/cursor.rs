//! Moves the cursor within what has been simulated.

use quorate_core::ids::ClientId;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::RequestId;

use quorate_view::diagram::message_detail;

use super::Player;
use crate::{Announcement, BrowserEffect, Seek, Selection};

impl Player {
    /// Pauses and moves the cursor to an event of the focused run. A compared run follows to the same
    /// time.
    pub(crate) fn seek_event(&mut self, seek: Seek) {
        match self.active_run.seek_focused_second(seek) {
            Some(time) => self.jump_to(time),
            None => self.active_run.seek(seek),
        }
    }

    pub(crate) fn step(&mut self, step: Seek) {
        self.seek_event(step);
        self.effects
            .push(BrowserEffect::Announce(Announcement::LastEvents(1)));
    }

    /// Seeks to the time at which a client received the response to a request, and selects that
    /// message. If the client gave up without one, seeks to that time.
    pub(crate) fn show_response(
        &mut self,
        client: ClientId,
        request: u32,
    ) -> Result<(), LocalizedMsg> {
        let run = self.active_run.focused().run();
        let message = run.response_message(client, request);
        let found = message.and_then(|message| Some((message, message_detail(run, message)?.due?)));
        if let Some((message, due)) = found {
            self.active_run.seek(Seek::Time(due));
            self.select(Selection::Message(message));
            return Ok(());
        }
        let id = RequestId {
            client,
            number: request,
        };
        let answered = run.request(id).and_then(|request| request.answered);
        let (ended_at, _) = answered
            .filter(|(at, _)| *at >= run.earliest_position().at)
            .ok_or_else(|| msg!("toast.response_evicted"))?;
        self.active_run.seek(Seek::Time(ended_at));
        Ok(())
    }
}
