//! Range and size validation of scenarios. Files and links are untrusted, so an invalid value is
//! reported with its path and never clamped.

use quorate_core::ids::{MAX_CLIENTS, MAX_NODES, Micros};
use quorate_core::localized::LocalizedMsg;
use quorate_core::msg;
use quorate_core::op::{Command, Key};
use quorate_protocol_api::initial_state::{
    Acceptor, InitialState, MAX_INITIAL_ENTRIES, MAX_INITIAL_TERM,
};

use super::{Scenario, VERSION};
use crate::action::{Action, TimedAction};
use crate::delay::{Delay, MAX_DELAY};

/// The maximum number of actions in a scenario.
pub const MAX_ACTIONS: usize = 5_000;

/// The latest time at which an action may be scheduled: one day.
pub const MAX_TIME: Micros = Micros::from_millis(24 * 3_600_000);

/// The minimum and maximum client timeout.
pub const CLIENT_TIMEOUT_RANGE: (Micros, Micros) =
    (Micros::from_millis(50), Micros::from_millis(60_000));

/// A probability of 1, in thousandths.
const MAX_PERMILLE: u32 = 1_000;
/// The largest spread of a log-normal delay.
const MAX_SPREAD_PERMILLE: u32 = 3_000;
/// A degraded link is at most 100 times slower.
const MAX_SLOW_PERCENT: u32 = 10_000;

impl Scenario {
    /// Validates everything that does not depend on the protocol.
    pub fn validate(&self) -> Result<(), LocalizedMsg> {
        validate_version(self.version)?;
        self.validate_ids()?;
        match &self.initial_state {
            Some(InitialState::Logs(logs)) => validate_logs(logs)?,
            Some(InitialState::Acceptors(acceptors)) => validate_acceptors(acceptors)?,
            None => {}
        }
        ensure_in_range(
            "/clients/count",
            self.clients.count.into(),
            1,
            MAX_CLIENTS.into(),
        )?;
        ensure_in_range(
            "/network/loss_permille",
            self.network.loss_permille.into(),
            0,
            MAX_PERMILLE,
        )?;
        ensure_in_range(
            "/network/duplicate_permille",
            self.network.duplicate_permille.into(),
            0,
            MAX_PERMILLE,
        )?;
        ensure_time_in_range(
            "/clients/timeout",
            self.clients.timeout,
            CLIENT_TIMEOUT_RANGE.0,
            CLIENT_TIMEOUT_RANGE.1,
        )?;
        if let Some(interval) = self.clients.request_interval {
            ensure_time_in_range(
                "/clients/request_interval",
                interval,
                Micros::from_millis(1),
                MAX_TIME,
            )?;
        }
        let reads = self.clients.read_percent;
        let swaps = self.clients.swap_percent;
        let appends = self.clients.append_percent;
        let total = u32::from(reads) + u32::from(swaps) + u32::from(appends);
        ensure_in_range("/clients/read_percent", total, 0, 100)?;
        let keys = self.clients.keys.into();
        ensure_in_range("/clients/keys", keys, 1, Key::COUNT.into())?;
        self.validate_delay()?;
        ensure_at_most("/plan", self.schedule.len(), MAX_ACTIONS)?;
        ensure_field(
            "/plan",
            self.schedule
                .is_sorted_by_key(|timed_action| timed_action.at),
            || msg!("error.not_sorted"),
        )?;
        let mut schedule = self.schedule.iter();
        schedule.try_for_each(validate_timed_action)
    }

    /// Checks the ids of the protocol, parameters and rules. Error messages quote unknown ids, so
    /// their size must be limited. The values of the parameters are left to the protocol.
    fn validate_ids(&self) -> Result<(), LocalizedMsg> {
        const MAX_ID_LEN: usize = 60;
        let check_id = |path: &'static str, text: &str| {
            let is_valid = text.len() <= MAX_ID_LEN && !text.chars().any(char::is_control);
            ensure_field(path, is_valid, || {
                msg!("branch.invalid_name", max = MAX_ID_LEN as u32)
            })
        };
        check_id("/protocol", &self.protocol)?;
        ensure_at_most("/params", self.params.len(), MAX_ID_LEN)?;
        ensure_at_most("/disabled_rules", self.disabled_rules.len(), MAX_ID_LEN)?;
        for id in self.params.keys() {
            check_id("/params", id)?;
        }
        let mut rules = self.disabled_rules.iter();
        rules.try_for_each(|rule| check_id("/disabled_rules", rule))
    }

    fn validate_delay(&self) -> Result<(), LocalizedMsg> {
        let check_delay =
            |micros| ensure_time_in_range("/network/delay", micros, Micros::ZERO, MAX_DELAY);
        match self.network.delay {
            Delay::Fixed(delay) => check_delay(delay),
            Delay::Uniform { min, max } => {
                check_delay(min)?;
                check_delay(max)?;
                ensure_field("/network/delay", min <= max, || msg!("error.min_max"))
            }
            Delay::Exponential { min, mean } => {
                check_delay(min)?;
                check_delay(mean)
            }
            Delay::LogNormal {
                median,
                spread_permille,
            } => {
                check_delay(median)?;
                ensure_in_range("/network/delay", spread_permille, 0, MAX_SPREAD_PERMILLE)
            }
        }
    }
}

fn validate_logs(logs: &[Option<Vec<u32>>]) -> Result<(), LocalizedMsg> {
    ensure_at_most("/initial_state/logs", logs.len(), MAX_NODES.into())?;
    for (row, log) in logs.iter().enumerate() {
        let path = format!("/initial_state/logs/{row}");
        let terms = log.as_deref().unwrap_or_default();
        ensure_at_most(&path, terms.len(), MAX_INITIAL_ENTRIES)?;
        for (column, term) in terms.iter().enumerate() {
            ensure_in_range(&format!("{path}/{column}"), *term, 1, MAX_INITIAL_TERM)?;
        }
    }
    Ok(())
}

fn validate_acceptors(acceptors: &[Acceptor]) -> Result<(), LocalizedMsg> {
    ensure_at_most(
        "/initial_state/acceptors",
        acceptors.len(),
        MAX_NODES.into(),
    )?;
    for (row, acceptor) in acceptors.iter().enumerate() {
        let path = |field| format!("/initial_state/acceptors/{row}/{field}");
        let Some(proposal) = acceptor.accepted else {
            ensure_in_range(&path("promised"), acceptor.promised, 0, MAX_INITIAL_TERM)?;
            continue;
        };
        let number = proposal.number;
        ensure_in_range(&path("accepted/number"), number, 1, MAX_INITIAL_TERM)?;
        ensure_in_range(
            &path("promised"),
            acceptor.promised,
            number,
            MAX_INITIAL_TERM,
        )?;
        let mut earlier = acceptors[..row].iter().filter_map(|other| other.accepted);
        let has_conflict = earlier.any(|other| other.conflicts_with(proposal));
        ensure_field(&path("accepted/value"), !has_conflict, || {
            msg!("error.two_values", number = number)
        })?;
    }
    Ok(())
}

/// Checks that this program supports the format version of a file.
pub fn validate_version(version: u16) -> Result<(), LocalizedMsg> {
    if version == 1 {
        return Err(msg!("file.pre_release"));
    }
    ensure_field("/version", version == VERSION, || {
        msg!("error.unsupported_version", known = u32::from(VERSION))
    })
}

/// Validates the parts of an action that do not depend on the cluster. The simulator checks the
/// rest when it applies the action.
pub(super) fn validate_timed_action(timed_action: &TimedAction) -> Result<(), LocalizedMsg> {
    ensure_time_in_range("/plan/at", timed_action.at, Micros::ZERO, MAX_TIME)?;
    match timed_action.action {
        Action::Request { command, .. } => {
            validate_command("/plan/action/request/command", command)
        }
        Action::RequestOnce { command, .. } => {
            validate_command("/plan/action/request_once/command", command)
        }
        Action::Delay { by, .. } => {
            ensure_time_in_range("/plan/action/delay/by", by, Micros::ZERO, MAX_DELAY)
        }
        Action::Degrade { settings, .. } => {
            let slow = settings.slow_percent.unwrap_or(100);
            ensure_in_range(
                "/plan/action/degrade/settings/slow_percent",
                slow,
                1,
                MAX_SLOW_PERCENT,
            )?;
            let loss = settings.loss_permille.unwrap_or(0).into();
            ensure_in_range(
                "/plan/action/degrade/settings/loss_permille",
                loss,
                0,
                MAX_PERMILLE,
            )
        }
        Action::OverrideRule { message, .. } => ensure_field(
            "/plan/action/override_rule/message/to",
            message.to.node().is_some(),
            || msg!("override.to_client"),
        ),
        _ => Ok(()),
    }
}

fn validate_command(path: &str, command: Command) -> Result<(), LocalizedMsg> {
    if let Command::Append { digit, .. } = command {
        ensure_in_range(&format!("{path}/append/digit"), digit, 1, 9)?;
    }
    ensure_field(path, command.key().is_some(), || {
        msg!("error.invalid_choice")
    })?;
    let key = command.key().map_or(0, |key| key.0.into());
    ensure_in_range(&format!("{path}/key"), key, 0, u32::from(Key::COUNT) - 1)
}

/// Returns an error for the field at the given JSON Pointer unless the condition holds.
pub fn ensure_field(
    path: &str,
    condition: bool,
    reason: impl FnOnce() -> LocalizedMsg,
) -> Result<(), LocalizedMsg> {
    if condition {
        Ok(())
    } else {
        Err(msg!("error.param", field = path, reason = reason()))
    }
}

/// Checks that a list has at most `max` elements.
pub fn ensure_at_most(path: &str, count: usize, max: usize) -> Result<(), LocalizedMsg> {
    ensure_field(path, count <= max, || {
        msg!("error.too_many", max = max as u32)
    })
}

fn ensure_in_range(path: &str, value: u32, min: u32, max: u32) -> Result<(), LocalizedMsg> {
    ensure_field(path, (min..=max).contains(&value), || {
        msg!("field.range", min = min, max = max)
    })
}

/// Checks that a time is within `min..=max`.
pub fn ensure_time_in_range(
    path: &str,
    value: Micros,
    min: Micros,
    max: Micros,
) -> Result<(), LocalizedMsg> {
    ensure_field(path, value >= min && value <= max, || {
        msg!("error.out_of_range", min = min, max = max)
    })
}

#[cfg(test)]
mod tests {
    use quorate_protocol_api::params::ParamValue;

    use super::*;

    fn rejected_path(change: impl FnOnce(&mut Scenario)) -> String {
        let mut scenario = Scenario::new("vote");
        change(&mut scenario);
        let error = scenario.validate().expect_err("the scenario is invalid");
        format!("{:?}", error.args[0].1)
    }

    #[test]
    fn error_names_invalid_field() {
        Scenario::new("vote")
            .validate()
            .expect("the default scenario is valid");
        assert_eq!(
            rejected_path(|scenario| scenario.version = 9),
            "Verbatim(\"/version\")"
        );
        assert_eq!(
            rejected_path(|scenario| scenario.clients.count = 0),
            "Verbatim(\"/clients/count\")"
        );
        assert_eq!(
            rejected_path(|scenario| scenario.network.loss_permille = 1_001),
            "Verbatim(\"/network/loss_permille\")"
        );
        let late = TimedAction {
            at: Micros(u64::MAX),
            action: Action::HealAll,
        };
        assert_eq!(
            rejected_path(|scenario| scenario.schedule.push(late)),
            "Verbatim(\"/plan/at\")"
        );
        let long = "x".repeat(61);
        assert_eq!(
            rejected_path(|scenario| scenario.protocol = long.clone()),
            "Verbatim(\"/protocol\")"
        );
        assert_eq!(
            rejected_path(|scenario| scenario.disabled_rules.push("\n".to_owned())),
            "Verbatim(\"/disabled_rules\")"
        );
        let value = ParamValue::Number(1);
        assert_eq!(
            rejected_path(|scenario| drop(scenario.params.insert(long, value))),
            "Verbatim(\"/params\")"
        );
        let delay = Delay::Uniform {
            min: Micros(2),
            max: Micros(1),
        };
        assert_eq!(
            rejected_path(|scenario| scenario.network.delay = delay),
            "Verbatim(\"/network/delay\")"
        );
    }
}
