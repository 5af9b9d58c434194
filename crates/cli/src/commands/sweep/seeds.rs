//! Inclusive ranges of seeds.

use std::fmt;
use std::num::ParseIntError;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// A non-empty, inclusive range of seeds, written `FIRST..LAST`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(into = "String", try_from = "String")]
pub struct SeedRange {
    first: u64,
    last: u64,
}

#[derive(Debug, thiserror::Error)]
pub enum ParseSeedRangeError {
    #[error("expected N or FIRST..LAST: {0}")]
    Syntax(#[from] ParseIntError),
    #[error("the range is empty")]
    Empty,
    #[error("the range is too large")]
    TooLarge,
}

impl SeedRange {
    pub fn first(self) -> u64 {
        self.first
    }

    pub fn last(self) -> u64 {
        self.last
    }

    pub fn count(self) -> u64 {
        self.last - self.first + 1
    }

    /// Splits the range after `count` seeds. An empty part is `None`.
    pub fn split_at(self, count: u64) -> (Option<SeedRange>, Option<SeedRange>) {
        if count == 0 {
            return (None, Some(self));
        }
        if count >= self.count() {
            return (Some(self), None);
        }
        let (first, last) = (self.first + count, self.first + count - 1);
        (
            Some(SeedRange { last, ..self }),
            Some(SeedRange { first, ..self }),
        )
    }

    /// Appends a range that does not start before this one.
    pub fn join(self, next: SeedRange) -> Result<SeedRange, JoinError> {
        if next.first <= self.last {
            return Err(JoinError::Overlap(SeedRange {
                first: next.first,
                last: self.last.min(next.last),
            }));
        }
        if next.first - self.last > 1 {
            return Err(JoinError::Gap(SeedRange {
                first: self.last + 1,
                last: next.first - 1,
            }));
        }
        Ok(SeedRange {
            last: next.last,
            ..self
        })
    }
}

#[derive(Debug, thiserror::Error)]
pub enum JoinError {
    #[error("seeds {0} are in more than one shard")]
    Overlap(SeedRange),
    #[error("seeds {0} are missing")]
    Gap(SeedRange),
}

impl FromStr for SeedRange {
    type Err = ParseSeedRangeError;

    /// Parses `FIRST..LAST`, or `N` as `1..N`.
    fn from_str(text: &str) -> Result<SeedRange, ParseSeedRangeError> {
        let (first, last) = text.split_once("..").unwrap_or(("1", text));
        let (first, last): (u64, u64) = (first.parse()?, last.parse()?);
        match last.checked_sub(first) {
            None => Err(ParseSeedRangeError::Empty),
            Some(u64::MAX) => Err(ParseSeedRangeError::TooLarge),
            Some(_) => Ok(SeedRange { first, last }),
        }
    }
}

impl fmt::Display for SeedRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}..{}", self.first, self.last)
    }
}

impl TryFrom<String> for SeedRange {
    type Error = ParseSeedRangeError;

    fn try_from(text: String) -> Result<SeedRange, ParseSeedRangeError> {
        text.parse()
    }
}

impl From<SeedRange> for String {
    fn from(range: SeedRange) -> String {
        range.to_string()
    }
}
