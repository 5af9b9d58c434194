//! The name and the color of an answer, for the client's card, its arrow and the client history.

use quorate_core::i18n::format_assignment;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;

use super::Tone;
use crate::outcome::Answer;

impl Answer {
    /// Returns a word or two, such as "not swapped", or the value that a read has found.
    pub fn name(self) -> LocalizedMsg {
        match self {
            Answer::Acknowledged => msg!("flow.result.acknowledged"),
            Answer::Swapped => msg!("message.swapped"),
            Answer::NotSwapped => msg!("message.not_swapped"),
            Answer::Read {
                key,
                value: Some(value),
            } => msg!("value.text", text = format_assignment(key, value)),
            Answer::Read { value: None, .. } => msg!("client.no_value"),
            Answer::Failed => msg!("client.failed"),
            Answer::Unknown => msg!("client.outcome_unknown"),
        }
    }

    pub fn tone(self) -> Tone {
        match self {
            Answer::Acknowledged | Answer::Swapped | Answer::Read { .. } => Tone::Decided,
            Answer::NotSwapped => Tone::Neutral,
            Answer::Failed => Tone::Failed,
            Answer::Unknown => Tone::Pending,
        }
    }
}
