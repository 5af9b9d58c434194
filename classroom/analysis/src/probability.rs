//! Probabilities that are read from decimal text without rounding.

use std::str::FromStr;

/// The number of decimal places that a probability has.
const PLACES: usize = 18;
const ONE: u64 = 10u64.pow(PLACES as u32);

/// A number from 0 to 1 in fixed point, so that the complement of 0.999999999999 is exact too.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Probability(u64);

/// The error returned when a text is not a probability.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("expected a decimal number from 0 to 1, with at most {PLACES} decimal places")]
pub struct ParseProbabilityError;

impl Probability {
    /// The number of decimal places that a percentage can have.
    pub const MAX_PERCENT_PLACES: usize = PLACES - 2;

    /// Parses a percentage without its sign, such as `99.9`.
    pub fn from_percent(text: &str) -> Option<Probability> {
        Probability::parse(text, Probability::MAX_PERCENT_PLACES)
    }

    pub fn value(self) -> f64 {
        self.0 as f64 / ONE as f64
    }

    /// Returns 1 minus this probability.
    #[must_use]
    pub fn complement(self) -> Probability {
        Probability(ONE - self.0)
    }

    /// Parses a decimal number in which the last of `places` decimal places is the unit.
    fn parse(text: &str, places: usize) -> Option<Probability> {
        let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
        let digits = format!("{whole}{fraction}");
        if digits.is_empty() || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
            return None;
        }
        let padding = "0".repeat(places.checked_sub(fraction.len())?);
        let units = (digits + &padding).parse().ok()?;
        (units <= ONE).then_some(Probability(units))
    }
}

impl FromStr for Probability {
    type Err = ParseProbabilityError;

    fn from_str(text: &str) -> Result<Probability, ParseProbabilityError> {
        Probability::parse(text, PLACES).ok_or(ParseProbabilityError)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn complement_of_many_nines_is_exact() {
        let uptime: Probability = "0.999999999999999999".parse().unwrap();
        assert_eq!(uptime.complement().value(), 1e-18);
    }

    #[test]
    fn percentage_equals_its_fraction() {
        for (percent, fraction) in [("99.9", "0.999"), ("100", "1."), ("0", "0"), ("50", ".5")] {
            let expected = fraction.parse().unwrap();
            assert_eq!(Probability::from_percent(percent), Some(expected));
        }
    }

    #[test]
    fn anything_but_a_decimal_from_zero_to_one_is_rejected() {
        let too_precise = "0.0000000000000000001";
        for text in [
            "",
            ".",
            "1.01",
            "99",
            "-0.1",
            "+0.1",
            "1e-3",
            "NaN",
            "0.1.2",
            too_precise,
        ] {
            assert!(text.parse::<Probability>().is_err(), "{text}");
        }
    }
}
