//! Probabilities that keep their precision arbitrarily close to 0 and to 1.

use std::f64::consts::LN_10;
use std::fmt;
use std::iter::Sum;
use std::ops::{Add, Mul};

/// The number of significant digits that a probability is displayed with.
const DIGITS: usize = 10;

/// A probability that is closer than this to 0 or 1 is displayed with an exponent.
const MIN_DECIMAL: f64 = 1e-5;

/// A non-negative number, stored as its natural logarithm so that products cannot underflow.
#[derive(Clone, Copy, PartialEq, PartialOrd, Debug)]
pub(super) struct Weight(f64);

impl Weight {
    pub(super) const ZERO: Weight = Weight(f64::NEG_INFINITY);
    pub(super) const ONE: Weight = Weight(0.0);

    pub(super) fn new(value: f64) -> Weight {
        Weight(libm::log(value))
    }

    /// Returns e to the power of `exponent`.
    pub(super) fn exp(exponent: f64) -> Weight {
        Weight(exponent)
    }

    /// Returns the number of ways to choose `k` items out of `n`.
    pub(super) fn binomial(n: u32, k: u32) -> Weight {
        let ln_factorial = |n: u32| libm::lgamma(f64::from(n) + 1.0);
        Weight(ln_factorial(n) - ln_factorial(k) - ln_factorial(n - k))
    }

    pub(super) fn pow(self, exponent: u32) -> Weight {
        match exponent {
            0 => Weight::ONE,
            _ => Weight(self.0 * f64::from(exponent)),
        }
    }

    /// Returns 1 minus this number, which must not exceed 1.
    pub(super) fn one_minus(self) -> Weight {
        Weight::new(-libm::expm1(self.0))
    }

    fn value(self) -> f64 {
        libm::exp(self.0)
    }

    /// Formats a positive number with an exponent, even if it is too small for an `f64`.
    fn to_scientific(self) -> String {
        let exponent = libm::floor(self.0 / LN_10);
        let mantissa = round(libm::exp(self.0 - exponent * LN_10));
        if mantissa < 10.0 {
            format!("{mantissa}e{exponent}")
        } else {
            format!("1e{}", exponent + 1.0)
        }
    }
}

impl Add for Weight {
    type Output = Weight;

    fn add(self, other: Weight) -> Weight {
        let (low, high) = (self.0.min(other.0), self.0.max(other.0));
        if low == f64::NEG_INFINITY {
            return Weight(high);
        }
        Weight(high + libm::log1p(libm::exp(low - high)))
    }
}

impl Mul for Weight {
    type Output = Weight;

    #[expect(clippy::suspicious_arithmetic_impl, reason = "these are logarithms")]
    fn mul(self, other: Weight) -> Weight {
        Weight(self.0 + other.0)
    }
}

impl Sum for Weight {
    fn sum<I: Iterator<Item = Weight>>(weights: I) -> Weight {
        weights.fold(Weight::ZERO, Add::add)
    }
}

/// The probabilities that an event happens and that it does not.
///
/// Each must be computed from its own cases. Subtracting the other from 1 would lose a small one.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Probability {
    pub(super) yes: Weight,
    pub(super) no: Weight,
}

impl Probability {
    pub(super) const CERTAIN: Probability = Probability {
        yes: Weight::ONE,
        no: Weight::ZERO,
    };

    pub(super) fn new(value: f64) -> Probability {
        Probability {
            yes: Weight::new(value),
            no: Weight::new(1.0 - value),
        }
    }

    /// Returns the probability that the event happens in exactly `count` of `trials` independent
    /// trials.
    pub(super) fn exactly(self, count: u32, trials: u32) -> Weight {
        Weight::binomial(trials, count) * self.yes.pow(count) * self.no.pow(trials - count)
    }

    /// Returns the probability that the event happens in at least `count` of `trials` independent
    /// trials.
    pub(super) fn at_least(self, count: u32, trials: u32) -> Probability {
        let exactly = |count| self.exactly(count, trials);
        Probability {
            yes: (count..=trials).map(exactly).sum(),
            no: (0..count.min(trials + 1)).map(exactly).sum(),
        }
    }

    pub fn complement(self) -> Probability {
        Probability {
            yes: self.no,
            no: self.yes,
        }
    }

    /// Returns an approximation that is 0 or 1 only if the probability is.
    pub fn value(self) -> f64 {
        if self.yes == Weight::ZERO {
            0.0
        } else if self.no == Weight::ZERO {
            1.0
        } else if self.yes < self.no {
            self.yes.value().max(f64::MIN_POSITIVE)
        } else {
            // Some JSON parsers read the very last number below 1 as 1.
            (1.0 - self.no.value()).min(1.0 - f64::EPSILON)
        }
    }
}

impl fmt::Display for Probability {
    /// Writes a probability such as `0.99144`, `3.7e-9` or `1 - 9.8506e-6`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let is_tiny = |weight: Weight| weight > Weight::ZERO && weight.value() < MIN_DECIMAL;
        if is_tiny(self.yes) {
            f.write_str(&self.yes.to_scientific())
        } else if is_tiny(self.no) {
            write!(f, "1 - {}", self.no.to_scientific())
        } else {
            write!(f, "{}", round(self.value()))
        }
    }
}

/// Rounds to [`DIGITS`] significant digits.
fn round(value: f64) -> f64 {
    let text = format!("{value:.*e}", DIGITS - 1);
    text.parse().expect("a formatted number can be parsed")
}
