//! Distinguishes a run that the user drives from one that an author has prepared.
//!
//! The mode depends only on the run. The top-level view and an extension's constraints can turn off some of
//! its behavior, such as holds, but never add any.

use quorate_core::i18n::TextKey;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_sim::action::Action;
use quorate_sim::scenario::Scenario;

use crate::ActiveRun;

/// How playback treats the user's actions.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum PlaybackMode {
    /// The cluster started idle. An action starts playback, which [holds](crate::Hold) before a
    /// blocked request times out.
    Sandbox,
    /// A sandbox is playing a counterexample, so there are no holds. The mode ends when the user
    /// acts.
    Counterexample,
    /// The run has a schedule, a load or captions. A presenter's action starts a what-if.
    Prepared,
    /// The presenter has acted on a prepared run or switched a rule, for example to answer a question
    /// from the audience. Playback holds as in a sandbox.
    WhatIf,
}

/// How a what-if departs from the presented run.
#[derive(Clone, Copy, PartialEq, Debug)]
pub enum WhatIf {
    /// The presenter's first action.
    Action(Action),
    /// A rule has been switched. Its `name` and `hint` describe the protocol without it.
    Rule {
        name: TextKey,
        hint: TextKey,
        disabled: bool,
    },
}

impl WhatIf {
    pub fn describe(self) -> LocalizedMsg {
        match self {
            WhatIf::Action(action) => {
                let action = quorate_run::describe_action(&action);
                msg!("presentation.what_if", action = action)
            }
            WhatIf::Rule { name, disabled, .. } if disabled => {
                msg!("presentation.what_if", action = name)
            }
            WhatIf::Rule { name, .. } => msg!("presentation.what_if_not", rule = name),
        }
    }

    /// If the what-if has disabled a rule, returns the text that says what can go wrong without it. This
    /// particular run may not show that failure.
    pub fn warning(self) -> Option<TextKey> {
        match self {
            WhatIf::Rule { hint, disabled, .. } => disabled.then_some(hint),
            WhatIf::Action(_) => None,
        }
    }
}

impl ActiveRun {
    pub(crate) fn mode(&self) -> PlaybackMode {
        let replay = self.counterexample();
        if self.document().presented.is_some() {
            PlaybackMode::WhatIf
        } else if self.is_prepared() {
            PlaybackMode::Prepared
        } else if replay.is_some_and(|replay| replay.action_count == self.run().schedule().len()) {
            PlaybackMode::Counterexample
        } else {
            PlaybackMode::Sandbox
        }
    }

    /// In a what-if, returns the rule that has been switched, or else the first action by which the current branch
    /// departs from the presented one.
    pub fn what_if(&self) -> Option<WhatIf> {
        let presented = self.document().presented.as_ref()?;
        let switched = self.panels().protocol.rules.iter().find_map(|rule| {
            let disables =
                |scenario: &Scenario| scenario.disabled_rules.iter().any(|id| id == rule.id);
            let disabled = disables(&self.document().scenario);
            (disabled != disables(&presented.document.scenario)).then_some(WhatIf::Rule {
                name: rule.name,
                hint: rule.hint,
                disabled,
            })
        });
        switched.or_else(|| Some(WhatIf::Action(self.first_what_if_action()?.action)))
    }
}
