//! The `postMessage` API for running inside an `<iframe>`: the commands that the embedding page can
//! send, and which of the two pages handles each key press.

use quorate_core::i18n::Lang;
use quorate_core::ids::Micros;
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_run::{BranchId, BranchSummary};
use quorate_sim::action::Action;
use quorate_sim::scenario::tree::MAX_STEPS;
use quorate_sim::scenario::validate::MAX_TIME;

use super::url::UrlFragment;
use crate::playback::speed::Speed;
use crate::{Intent, Player, PresentIntent};

/// The protocol version, sent in the `quorate` field of every message.
pub const VERSION: u32 = 2;

/// A command from the embedding page.
#[derive(Clone, PartialEq, Debug)]
pub enum EmbedCommand {
    Apply(Intent),
    /// Moves the cursor to a time. Unlike [`Intent::GoToTime`], it also reaches one that has not been simulated
    /// yet.
    GoToTime(Micros),
    /// Switches to a branch. Unlike [`Intent::SwitchBranch`], it fails if there is no such branch.
    SwitchBranch(BranchId),
    Open(Box<UrlFragment>),
}

/// Parses the command called `name`. The two closures look up the message's numeric and string
/// fields.
pub fn parse_command(
    name: &str,
    number_field: impl Fn(&str) -> Option<f64>,
    string_field: impl Fn(&str) -> Option<String>,
) -> Result<EmbedCommand, LocalizedMsg> {
    let integer_field = |field: &'static str, max: u64| {
        let value = number_field(field).filter(|value| (0.0..=max as f64).contains(value));
        let value = value.map(|value| value as u64);
        value.ok_or_else(|| msg!("embed.number", field = field, max = max))
    };
    let intent = match name {
        "play" => Intent::Play(true),
        "pause" => Intent::Play(false),
        "stepForward" => Intent::StepForward,
        "stepBack" => Intent::StepBack,
        "next" => Intent::Present(PresentIntent::Forward),
        "previous" => Intent::Present(PresentIntent::Back),
        "toStart" => Intent::GoToStart,
        "toEnd" => Intent::GoToEnd,
        "goTo" if number_field("step").is_some() => {
            Intent::GoToStep(integer_field("step", MAX_STEPS)?)
        }
        "goTo" => {
            let max = MAX_TIME.0 / 1_000;
            integer_field("ms", max)?;
            // Keep the fractional part: events have microsecond timestamps.
            let micros = (number_field("ms").unwrap_or_default() * 1_000.0).round() as u64;
            return Ok(EmbedCommand::GoToTime(Micros(micros)));
        }
        "switchBranch" => {
            let branch = integer_field("branch", u32::MAX.into())? as u32;
            return Ok(EmbedCommand::SwitchBranch(BranchId(branch)));
        }
        "setSpeed" => {
            let index = integer_field("speed", Speed::ALL.len() as u64 - 1)?;
            Intent::Speed(Speed::ALL[index as usize])
        }
        "setLanguage" => {
            let tag = string_field("lang");
            let lang = Lang::ALL
                .into_iter()
                .find(|lang| tag.as_deref() == Some(lang.file_stem()));
            Intent::OverrideLanguage(lang.ok_or_else(|| msg!("embed.lang"))?)
        }
        "open" => {
            let fragment = string_field("run").and_then(|run| UrlFragment::parse(&run));
            let fragment = fragment.filter(UrlFragment::has_run);
            let fragment = fragment.ok_or_else(|| msg!("embed.run"))?;
            return Ok(EmbedCommand::Open(Box::new(fragment)));
        }
        _ => return Err(msg!("embed.unknown")),
    };
    Ok(EmbedCommand::Apply(intent))
}

/// Settings of an embedded page.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct EmbedConfig {
    /// Whether clicker keys control the run instead of being forwarded to the embedding page.
    pub captures_keys: bool,
}

/// Returns `branch` if it is one of `branches`.
pub(crate) fn check_branch(
    branch: BranchId,
    branches: &[BranchSummary],
) -> Result<BranchId, LocalizedMsg> {
    if branches.iter().any(|known| known.id == branch) {
        return Ok(branch);
    }
    let max = branches.len().saturating_sub(1) as u32;
    Err(msg!("embed.number", field = "branch", max = max))
}

/// Returns the intent for a key in an embedded page, or `None` if the page does not handle the key.
/// `intent` is what the key means in the full app.
///
/// Clicker keys are left to the embedding page when the run cannot move any further in their
/// direction.
pub(crate) fn filter_key(
    config: EmbedConfig,
    key: &str,
    intent: Option<Intent>,
    player: &Player,
) -> Option<Intent> {
    let Some(click) = clicker_intent(key) else {
        return intent.filter(|intent| match intent {
            Intent::Present(PresentIntent::DiscardChanges) => {
                player.active_run().what_if().is_some()
            }
            _ => is_allowed_when_embedded(intent),
        });
    };
    let narrator = player.narrator();
    let can_move = match click {
        PresentIntent::Back => narrator.can_go_back(),
        _ => narrator.can_go_forward(),
    };
    (config.captures_keys && can_move).then_some(Intent::Present(click))
}

/// Returns `true` if a key may trigger `intent` in an embedded page. Such a page has no dialogs,
/// side-by-side comparison, partition prompt or manual mode, and the embedding page controls its
/// language and theme, and blanks the screen.
fn is_allowed_when_embedded(intent: &Intent) -> bool {
    !matches!(
        intent,
        Intent::OpenTool(_)
            | Intent::View(_)
            | Intent::Panel(_)
            | Intent::Menu(_)
            | Intent::Present(_)
            | Intent::Blackout(_)
            | Intent::PartitionMode(_)
            | Intent::ApplyAction(Action::Manual(_))
            | Intent::Language(_)
            | Intent::Theme(_)
    )
}

/// Maps clicker and arrow keys to navigation. These keys go to the embedding page, which may be a
/// slide deck, unless [`EmbedConfig::captures_keys`] is set.
pub fn clicker_intent(key: &str) -> Option<PresentIntent> {
    match key {
        "PageDown" | "ArrowRight" => Some(PresentIntent::Forward),
        "PageUp" | "ArrowLeft" => Some(PresentIntent::Back),
        _ => None,
    }
}

/// The message that blanks a reveal.js deck, or shows it again.
pub const TOGGLE_BLANK_DECK: &str = r#"{"method":"togglePause"}"#;
pub const UNBLANK_DECK: &str = r#"{"method":"togglePause","args":[false]}"#;

/// Returns the message with which a reveal.js deck acts on a key that the frame has not handled, if it needs one.
pub fn deck_message(key: &str) -> Option<&'static str> {
    Some(match (clicker_intent(key), key) {
        (Some(PresentIntent::Back), _) => r#"{"method":"prev"}"#,
        (Some(_), _) => r#"{"method":"next"}"#,
        (None, "b" | "B" | ".") => TOGGLE_BLANK_DECK,
        (None, "Escape") => r#"{"method":"triggerKey","args":[27]}"#,
        (None, "f" | "F") => r#"{"method":"triggerKey","args":[70]}"#,
        (None, "s" | "S") => r#"{"method":"triggerKey","args":[83]}"#,
        (None, _) => return None,
    })
}

/// Returns the origin to exchange messages with, or `None` if the query has no `embed` parameter.
///
/// A parameter without a value means this page's own origin. An invalid or opaque origin yields an
/// empty string, which matches no sender.
pub fn parent_origin(
    query: &str,
    own_origin: &str,
    parse_origin: impl Fn(&str) -> Option<String>,
) -> Option<String> {
    let parts = query.trim_start_matches('?').split('&');
    let mut values = parts.filter_map(|part| match part.split_once('=') {
        Some(("embed", value)) => Some(value),
        None if part == "embed" => Some(""),
        _ => None,
    });
    let value = values.next()?;
    let origin = match value {
        "" => Some(own_origin.to_owned()),
        value => parse_origin(value),
    };
    // Sandboxed pages and local files all have the origin "null", so it identifies no particular
    // page.
    Some(origin.filter(|origin| origin != "null").unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use serde_json::{Value, json};

    use super::EmbedCommand::Apply;
    use super::*;
    use crate::share::ShareTab;
    use crate::{Theme, Tool};

    /// Parses a message whose `command` field names the command.
    fn parse(message: &Value) -> Result<EmbedCommand, LocalizedMsg> {
        let string_field = |field: &str| message[field].as_str().map(str::to_owned);
        let name = string_field("command").unwrap_or_default();
        parse_command(&name, |field| message[field].as_f64(), string_field)
    }

    #[test]
    fn valid_commands_parse() {
        for (message, expected) in [
            (json!({"command": "play"}), Apply(Intent::Play(true))),
            (json!({"command": "pause"}), Apply(Intent::Play(false))),
            (
                json!({"command": "goTo", "ms": 318.25}),
                EmbedCommand::GoToTime(Micros(318_250)),
            ),
            (
                json!({"command": "goTo", "ms": 1024.003}),
                EmbedCommand::GoToTime(Micros(1_024_003)),
            ),
            (
                json!({"command": "goTo", "step": 17}),
                Apply(Intent::GoToStep(17)),
            ),
            (
                json!({"command": "switchBranch", "branch": 2}),
                EmbedCommand::SwitchBranch(BranchId(2)),
            ),
            (
                json!({"command": "setSpeed", "speed": 5}),
                Apply(Intent::Speed(Speed::Max)),
            ),
            (
                json!({"command": "setLanguage", "lang": "zh"}),
                Apply(Intent::OverrideLanguage(Lang::Zh)),
            ),
        ] {
            assert_eq!(parse(&message), Ok(expected), "{message}");
        }
        let opened = parse(&json!({"command": "open", "run": "s=BQ&at=1.2"}));
        assert_matches!(opened, Ok(EmbedCommand::Open(fragment)) if fragment.scenario == "BQ");
    }

    #[test]
    fn invalid_commands_are_rejected() {
        for message in [
            json!({}),
            json!({"command": "<b>"}),
            json!({"command": "goTo"}),
            json!({"command": "goTo", "ms": -1}),
            json!({"command": "goTo", "step": 1e300}),
            json!({"command": "switchBranch", "branch": -0.5}),
            json!({"command": "setSpeed", "speed": 6}),
            json!({"command": "setLanguage", "lang": "fr"}),
            json!({"command": "open", "run": "javascript:alert(1)"}),
        ] {
            assert!(parse(&message).is_err(), "{message}");
        }
        // JSON cannot express these numbers, but `postMessage` can.
        for time_ms in [f64::NAN, f64::INFINITY] {
            let number_field = |field: &str| (field == "ms").then_some(time_ms);
            assert!(parse_command("goTo", number_field, |_| None).is_err());
        }
    }

    #[test]
    fn embed_parameter_sets_parent_origin() {
        let own_origin = "https://quorate.example";
        let origin = |query| {
            parent_origin(query, own_origin, |value| {
                value
                    .starts_with("https%3A")
                    .then(|| "https://a.example".to_owned())
            })
        };
        assert_eq!(origin(""), None);
        assert_eq!(origin("?embedded"), None);
        assert_eq!(origin("?embed").as_deref(), Some(own_origin));
        assert_eq!(origin("?x=1&embed=").as_deref(), Some(own_origin));
        assert_eq!(
            origin("?embed=https%3A%2F%2Fa.example").as_deref(),
            Some("https://a.example")
        );
        assert_eq!(origin("?embed=*").as_deref(), Some(""));
    }

    #[test]
    fn unsupported_intents_are_filtered_when_embedded() {
        for (intent, expected) in [
            (Intent::TogglePlay, true),
            (Intent::StepForward, true),
            (Intent::Undo, true),
            (Intent::OpenTool(Tool::Share(ShareTab::Files)), false),
            (Intent::OpenTool(Tool::Help), false),
            (Intent::PartitionMode(true), false),
            (Intent::Language(Lang::Zh), false),
            (Intent::Theme(Theme::Dark), false),
        ] {
            assert_eq!(is_allowed_when_embedded(&intent), expected, "{intent:?}");
        }
    }

    #[test]
    fn null_origin_is_not_trusted() {
        let null = |_: &str| Some("null".to_owned());
        let https = "https://quorate.example";
        assert_eq!(
            parent_origin("?embed=data:,a", https, null).as_deref(),
            Some("")
        );
        assert_eq!(parent_origin("?embed", "null", null).as_deref(), Some(""));
    }
}
