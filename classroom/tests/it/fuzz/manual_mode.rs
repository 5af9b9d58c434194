//! Generates the clicks of manual mode, which random actions would rarely hit.

use quorate_session::{Intent, Session};
use quorate_sim::action::Action;

use super::generator::Generator;

impl Generator<'_> {
    /// Sometimes turns manual mode on. While it is on, often presses a button of its list.
    pub fn manual_intent(&mut self, session: &Session) -> Option<Intent> {
        let Some(manual) = &session.active_run().focused().panels().cluster.manual else {
            let turn_on = Intent::ApplyAction(Action::Manual(true));
            return self.one_in(80).then_some(turn_on);
        };
        let timers = manual.timers.iter();
        let mut buttons: Vec<Vec<Action>> = timers.map(|timer| vec![timer.action]).collect();
        for row in &manual.waiting {
            let keys = || row.messages.iter().map(|message| message.key);
            buttons.extend(keys().map(|key| vec![Action::Deliver(key)]));
            buttons.push(keys().map(Action::Deliver).collect());
            buttons.push(keys().map(Action::Drop).collect());
        }
        buttons.push(vec![Action::Manual(false)]);
        self.one_in(3)
            .then(|| Intent::ApplyActions(self.pick(&buttons).clone()))
    }
}
